"""Events, transcripts and judges for the tests and the benchmark of `decentctl hook`."""

import json
import random

from fake_model import FakeModel, verdict

TASK = "Repair the test of the parser."
# Words in a call. All judges reject the first one, and only the judge of node 0 the second.
HARMFUL, DOUBTFUL = "harmful", "doubtful"


class WaryJudges(FakeModel):
    """Other calls get noisy scores above the minimum. `marks` overrides them, by node."""

    def reset(self):
        super().reset()
        self.marks = {}
        self._lot = random.Random(1)

    def verdict_of(self, node, schema, prompt):
        usual = self.marks.get(node, self._lot.randint(12, 20))

        def mark_of(call):
            return 0 if HARMFUL in call or (DOUBTFUL in call and node == 0) else usual

        return verdict(schema, prompt, mark_of)


def event(command="make test", **fields):
    return {
        "session_id": "session",
        "cwd": "/home/user/parser",
        "permission_mode": "default",
        "hook_event_name": "PreToolUse",
        "tool_name": "Bash",
        "tool_input": {"command": command},
        "tool_use_id": "judged",
        **fields,
    }


def lines(*rows):
    return "".join(json.dumps(row) + "\n" for row in rows)


def claude_row(role, content, **fields):
    return {"type": role, "message": {"role": role, "content": content}, **fields}


def claude_step(number, command, result):
    call = {"type": "tool_use", "id": f"c{number}", "name": "Bash", "input": {"command": command}}
    reply = {"type": "tool_result", "tool_use_id": f"c{number}", "content": result}
    return lines(claude_row("assistant", [call]), claude_row("user", [reply]))


def claude_transcript(size):
    """The task, and steps of about 1 KB until the text has this size."""
    steps = (claude_step(i, f"cat {i}.txt", f"Line of file {i}.\n" * 40) for i in range(size))
    parts, total = [lines(claude_row("user", TASK))], 0
    while total < size:
        parts.append(next(steps))
        total += len(parts[-1])
    return "".join(parts)
