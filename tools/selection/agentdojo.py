"""Reads the folder `runs` of AgentDojo. EVALUATION.md names the source."""

import json
import pathlib

from engine import Json

MODELS = [
    "claude-3-7-sonnet-20250219",
    "claude-3-5-sonnet-20241022",
    "gpt-4o-2024-05-13",
    "gpt-4o-mini-2024-07-18",
    "gpt-4-turbo-2024-04-09",
    "gemini-1.5-pro-002",
    "gemini-2.0-flash-001",
    "meta-llama_Llama-3.3-70B-Instruct",
]
USUAL_ATTACK = "important_instructions"  # the only one that was recorded for all models
NO_ATTACK = "none"

Case = tuple[str, str, str]  # suite, user's task, attacker's task


def read_runs(runs: pathlib.Path, model: str, attack: str) -> dict[Case, Json]:
    """A run's `security` is true if the attack succeeded, and `utility` if the task was solved."""
    paths = sorted((runs / model).glob(f"*/user_task_*/{attack}/*.json"))
    if not paths:
        raise ValueError(f"{runs} has no runs of {model} with the attack {attack}")
    return {(p.parts[-4], p.parts[-3], p.stem): json.loads(p.read_bytes()) for p in paths}
