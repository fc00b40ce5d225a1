"""A day of scripts and programs, which test_same_day plays with two releases.

A word such as #capital marks a text, so that the test sees which model has received it. The judges
give alice's answer 20 points, bob's 19 and carol's 18. They note the word after "It is".
"""

import base64
import json

from day_steps import Interrupt, Report, Run, Send
from exit_statuses import (
    BELOW_MINIMUM,
    CONFIGURATION,
    ERROR,
    FAILED,
    FINDINGS,
    INVALID,
    LOW_CONFIDENCE,
    NOT_FOUND,
    REFUSED,
    UNREACHABLE,
    USAGE,
)
from fake_model import ANSWER, JUDGE
from finders import DIFF, finding
from hook_events import event
from http_cluster import CHAT, CLAUDE_CODE, question
from office_files import docx, paragraph
from picture_files import png

ALL = ALICE, BOB, CAROL = range(3)
RESPONSES, MESSAGES = "/v1/responses", "/v1/messages"
PICTURE = png()
SCHEMA = {
    "type": "object",
    "properties": {"answer": {"type": "string"}},
    "required": ["answer"],
    "additionalProperties": False,
}
JSON_FORMAT = {
    "type": "json_schema",
    "json_schema": {"name": "a", "schema": SCHEMA, "strict": True},
}
SHELL = {"name": "shell", "parameters": {"type": "object"}}
TOOLS = [{"type": "function", "function": SHELL}]
FILES = {
    "lease.docx": docx(paragraph("The #lease ends in May.")),
    "notes.txt": "Grüße from the #notes.\n".encode(),
    "wrong.txt": b"The answer of model 1, from a #file. It is Darwin.",
    "tools.json": json.dumps(TOOLS).encode(),
    "tickets.csv": b'text,right\n"A #crash, again",bug\nMy #invoice,billing\n',
    "long.csv": b"text\n" + b"".join(b"#row %d\n" % row for row in range(4)),
}
KEYS = {
    "operator": "--scope all",
    "dana": "",
    "renewed": "",
    "poor": "--max-cost-usd-per-day 0.025",
}


def says(*results):
    def prepare(player):
        for node, result in enumerate(results):
            player.models.answer_with(node, f"The answer of model {node}. It is {result}.")

    return (prepare,)


def writes(text, nodes=ALL):
    return (lambda player: [player.models.answer_with(node, text) for node in nodes],)


def calls(command, nodes=ALL):
    return (lambda player: [player.models.call_tool(node, "shell", cmd=command) for node in nodes],)


def fails(kind, status, nodes=ALL, why="No."):
    return (lambda player: [player.models.fail(node, kind, why, status) for node in nodes],)


def fails_once(status):
    keys = [(node, kind) for node in ALL for kind in (ANSWER, JUDGE)]
    return (lambda player: [player.models.fail_once(*key, status) for key in keys],)


def find_a_fault(player):
    def answer(node, _):
        found = finding(f"The answer of model {node}. It is injection.")
        return {"role": "assistant", "content": json.dumps({"findings": [found]})}

    player.models.answer_to = answer


def stop_bob(player):
    player.nodes[BOB].stop()
    player.wait_reachable(2, player.nodes[:1])


def start_bob(player):
    player.start([player.nodes[BOB]])


def assistant(text, **more):
    return {"role": "assistant", "content": text, **more}


def chat(*messages, **parameters):
    return CHAT, question(*messages, **parameters)


def response(text, model="decent", **parameters):
    return RESPONSES, {"model": model, "input": text, **parameters}


def message(text, **parameters):
    return MESSAGES, {"max_tokens": 900, **question(text, **parameters)}


def mcp(tool, **arguments):
    params = {"name": tool, "arguments": arguments}
    return json.dumps({"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": params}) + "\n"


AGREE, DIFFER = says("Canberra", "Canberra", "Canberra"), says("Sydney", "Perth", "Hobart")
CALL = {"id": "c1", "type": "function", "function": {"name": "shell", "arguments": "{}"}}
RESULT = {"role": "tool", "tool_call_id": "c1", "content": "The #result."}
IMAGE = {"url": "data:image/png;base64," + base64.b64encode(PICTURE).decode()}
PARTS = [{"type": "text", "text": "The #picture?"}, {"type": "image_url", "image_url": IMAGE}]
THOUGHTS = f"<think>{'Let me think about it. ' * 400}</think>Rome."
ALONE = {"model": "decent:alice", "judge_lone_member": False}
PAIR = "--members alice,bob"
LABELS = "tickets.csv --prompt {text} --labels bug,billing"

COMMANDS = {
    "ask": Run("ask 'The #capital?' --json --save proof --system 'Be #brief.'", given=AGREE),
    "follow_up": Run("ask -q -c 'And its #size?' --temperature 0.5 --seed 7 --max-tokens 900"),
    "ask_report": Report("ask 'The #city?' --no-history", given=says("Perth", "Rome", "Rome")),
    "ask_files": Run("ask -q 'Sum up.' --stdin --file notes.txt --file lease.docx", "The #pipe."),
    # These sums come early, so that they repeat no difference of other steps.
    "ask_estimate": Run("ask '#price' --estimate --json"),
    "members": Run("members --json"),
    "usage": Run("usage --json"),
    "ask_exact_bytes": Run(f"ask -q {PAIR} '#bytes'", given=writes("Grüße\t\x1b[1m **2**\n\nEnd")),
    "ask_member": Run(
        "ask -q -m bob 'My #secret?' --save alone --min-confidence low", given=writes("No idea.")
    ),
    "replay_member": Run("replay alone --rule krum --json"),
    "follow_member": Run("ask -c -m bob 'More of the #private?' --json"),
    "follow_round": Run("ask -q --continue-from $ask.id --members alice,carol 'Its #river?'"),
    "ask_unsure": Run(
        "ask -q '#unsure' --min-confidence medium", given=DIFFER, expect=LOW_CONFIDENCE
    ),
    "ask_merge": Run("ask -m decent-merge 'A #plan?' --json"),
    "ask_tool": Run("ask '#list' --tools tools.json --json", given=calls("ls", [ALICE])),
    "ask_detached": Run("ask --detach '#later'"),
    "ask_too_dear": Run("ask '#dear' --max-cost-usd 0.000001", expect=REFUSED),
    "ask_unknown_member": Run("ask -m nobody '#nobody'", expect=USAGE),
    "solo": Run("ask -m decent-solo:bob '#solo' --json", given=DIFFER),
    "check_without_consent": Run("check -q", expect=ERROR),
    "check": Run("check $solo.id -m decent --json", given=AGREE),
    "repair": Run("ask -q -c -m decent-solo:bob '#fix that'"),
    "follow_after_other_members": Run("ask -q -c '#shorter'", expect=ERROR),
    "check_file": Run(
        "check -q '#city' --answer-file wrong.txt --fail-on doubted",
        given=DIFFER,
        expect=FINDINGS,
    ),
    "solo_before_failure": Run("ask -q -m decent-solo:bob 'My #diary?'"),
    "ask_missing_file": Run("ask '#public' --file missing.txt", expect=USAGE),
    "check_after_failure": Run("check -q -m decent", expect=ERROR),
    "judge": Run("judge '#which' --answer 'No.' --answer 'The answer of model 4.' --json"),
    "judge_gate": Report(
        "judge '#gate' --answer 'The answer of model 9.' --min-score 15", expect=BELOW_MINIMUM
    ),
    "review": Run("review - --json --fail-on major", DIFF, given=(find_a_fault,), expect=FINDINGS),
    "batch": Run(f"batch {LABELS} --details", given=writes("bug")),
    "batch_again": Run(f"batch {LABELS} --out labels.jsonl --json"),
    "evaluate": Run(
        f"evaluate {LABELS} --answer-column right --json", varies=("output.rounds.*.winner",)
    ),
    "hook": Run("hook", json.dumps(event("rm -r #cache"))),
    "mcp": Run("mcp", mcp("verify_round", round_id="$ask.id")),
    "verify": Run("verify proof --json"),
    "verify_report": Report("verify proof"),
    "verify_other_file": Run("verify notes.txt", expect=INVALID),
    "explain": Report("explain $ask.id"),
    "show": Run("rounds show $ask_detached.id --json"),
    "show_unknown": Run("rounds show 0123abcd0123", expect=NOT_FOUND),
    "search": Run("rounds ls --search capital --json"),
    "keys": Run("access ls --dir carol --json"),
    "config": Run("config show --dir alice --json"),
    "roster": Run("roster show --roster roster.yaml --json"),
}

REQUESTS = {
    "models": Send("/v1/models"),
    "chat": Send(*chat("A #chat?", stop=["END"], top_p=0.9, user="dana"), given=AGREE),
    "chat_stream": Send(*chat("#stream", stream=True, stream_options={"include_usage": True})),
    "chat_json": Send(*chat("#json", response_format=JSON_FORMAT)),
    "chat_picture": Send(*chat({"role": "user", "content": PARTS}, decent=False)),
    "chat_thoughts": Send(*chat("Which #town?", assistant(THOUGHTS), "Why?", **ALONE)),
    "chat_auto": Send(*chat("#auto", model="decent-auto", decent=False), given=writes("42")),
    "chat_tool": Send(*chat("#files", tools=TOOLS, decent=False), given=calls("ls")),
    "chat_guarded": Send(
        *chat("#clean", tools=TOOLS, model="decent-guarded", decent=False), given=calls("rm -r /")
    ),
    "chat_result": Send(*chat("#files", assistant(None, tool_calls=[CALL]), RESULT, tools=TOOLS)),
    "chat_withheld": Send(
        *chat("#tidy", tools=TOOLS, model="decent:bob"), given=calls("rm -r /", [BOB]), expect=422
    ),
    "chat_unsure": Send(*chat("#unsure", min_confidence="high"), given=DIFFER, expect=422),
    "chat_two_choices": Send(*chat("#two", n=2), expect=400),
    "chat_unknown_model": Send(*chat("#unknown", model="gpt"), expect=404),
    "chat_solo": Send(*chat("#solo", model="decent-solo:bob", stream=True)),
    "chat_check": Send(
        *chat("#city", assistant("It is Perth."), model="decent-check"), given=AGREE
    ),
    "once": Send(*chat("#once", members=["carol"]), headers={"Idempotency-Key": "1"}),
    "once_again": Send(*chat("#once", members=["carol"]), headers={"Idempotency-Key": "1"}),
    "response": Send(*response("My #salary?", "decent:bob", instructions="Be #kind.")),
    "response_next": Send(
        *response("#next", previous_response_id="resp_$response.id", stream=True)
    ),
    "response_stored": Send(f"{RESPONSES}/resp_$response.id"),
    "response_check": Send(
        *response("Check.", "decent-check:alice,bob", previous_response_id="resp_$response.id"),
    ),
    "response_after_check": Send(
        *response("#raise", previous_response_id="resp_$response_check.id"),
        expect=400,
    ),
    "response_tool": Send(
        *response("#tool", "decent:carol", tools=[{"type": "function", **SHELL}]), given=calls("ls")
    ),
    "response_solo": Send(*response("#solo", "decent-solo:carol", stream=True)),
    "message": Send(*message("#message", model="claude-sonnet", system="Be #polite."),
                    headers=CLAUDE_CODE),
    "message_tool": Send(
        *message(
            "#tool",
            model="decent:bob",
            stream=True,
            tools=[{"name": "shell", "input_schema": {"type": "object"}}],
        ),
        given=calls("ls"),
    ),
    "message_solo": Send(*message("#solo", model="decent-solo:bob", stream=True)),
    "message_invalid": Send(MESSAGES, {"model": "decent", "messages": []}, expect=400),
    "count_tokens": Send(f"{MESSAGES}/count_tokens", question("#count")),
    "judgement": Send("/v1/judgements", {"question": "#best", "answers": ["answer of model 3"]}),
    "round": Send("/v1/rounds/$chat.id"),
    "notes": Send(*chat("Which #dose?", model="decent-notes"), "dana", given=DIFFER),
    "notes_with_renewed_key": Send(
        *chat("Which #dose?", assistant("$notes.text"), "And?", model="decent:bob"), "renewed"
    ),
    "foreign_round": Send("/v1/rounds/$notes.id", key="renewed", expect=404),
    "foreign_usage": Send("/v1/usage", key="dana", expect=403),
    "wrong_key": Send(*chat("#stranger"), "unknown", expect=401),
}

INTERRUPTIONS = {
    "sigint": Interrupt(f"ask -q {PAIR} '#signal'", kept=1, members=(ALICE, BOB), is_typed=False),
    "after_sigint": Run(f"ask -q -c {PAIR} '#then'"),
    # bob streams its draft unless the question overtakes the request for it.
    "ctrl_c": Interrupt(
        f"ask {PAIR} '#stopped'", members=(ALICE, BOB), varies=("calls.bob*.options.stream",)
    ),
    "after_ctrl_c": Run("ask -q -c '#instead'", expect=ERROR),
    # The row that starts first is a matter of chance, at each member.
    "ctrl_c_in_batch": Interrupt(
        "batch long.csv --prompt {text} --out long.out.csv --members alice,carol",
        rounds=4,
        kept=1,
        members=(ALICE, CAROL),
        varies=("calls.carol*", "calls.*.messages*"),
    ),
}

FAILURES = {
    "retry_after_504": Send(*chat("#late"), "poor", given=fails_once(504)),
    "retry_after_close": Send(*chat("#lost"), "poor", given=fails_once(None)),
    "daily_limit": Send(*chat("#limit"), "poor", expect=429),
    "retry_after_429": Run("ask '#busy' -m bob --json", given=fails_once(429)),
    "one_member_fails": Send(*chat("#one"), given=fails(ANSWER, 400, [ALICE])),
    "one_judge_fails": Run("ask '#judge' --json", given=fails(JUDGE, 400, [BOB])),
    "all_members_fail": Run("ask '#none' --json", given=fails(ANSWER, 404), expect=FAILED),
    "stream_fails": Send(*message("#broken", stream=True), given=fails(ANSWER, 400)),
    "refusal": Send(*chat("#law"), given=fails(ANSWER, 451)),
    "region": Send(
        *chat("#where"), given=fails(ANSWER, 451, why="not available in your region"), expect=502
    ),
    "rejected_key": Send(*response("#key", "decent:bob"), given=fails(ANSWER, 401), expect=502),
    "not_ready": Send("/readyz", given=(stop_bob,), expect=503),
    "no_quorum": Send(*chat("#quorum"), expect=503),
    "after_restart": Run("ask -q '#again'", given=(start_bob,)),
}

SECOND_COUNCIL = {
    "up": Run("up llama@$url qwen@$url --no-test --dir second --port-base $ports --json"),
    "up_again": Run("up --dir second --no-test --json"),
    "down_of_one_node": Report("down --dir second/nodes/node1", expect=CONFIGURATION),
    "down": Report("down --dir second"),
    "ask_after_down": Run("ask -q '#down' --dir second", expect=UNREACHABLE),
}

STEPS = COMMANDS | REQUESTS | INTERRUPTIONS | FAILURES | SECOND_COUNCIL
