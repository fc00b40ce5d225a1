"""Checks a node's reply: check_receipt.py ROSTER.json REQUEST.json REPLY.json (SPEC.md)."""

import io
import json
import struct
import sys
from base64 import b64decode
from hashlib import sha256
from typing import Any

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey


def require(condition: bool, what: str) -> None:
    if not condition:
        raise ValueError(f"not confirmed by the receipt: {what}")


def varint(stream: io.BytesIO) -> int:
    return byte if (byte := stream.read(1)[0]) < 128 else byte - 128 + (varint(stream) << 7)


def decode(data: Any, nested: Any) -> list[Any]:  # protobuf as [(field number, value)]
    stream, fields = io.BytesIO(data), []
    while stream.tell() < len(data):
        number, kind = divmod(varint(stream), 8)
        value = stream.read(8 if kind == 1 else varint(stream)) if kind else varint(stream)
        fields.append((number, decode(value, nested[number]) if number in nested else value))
    return fields


def texts(*values: str | None) -> list[Any]:  # as the fields 1, 2, ...
    return [(number, value.encode()) for number, value in enumerate(values, 1) if value]


def calls(listed: Any) -> list[Any]:
    return [(c["id"], c["function"]["name"], c["function"]["arguments"]) for c in listed or []]


def check(roster: Any, request: Any, reply: Any) -> Any:  # returns the signed result, or raises
    parts = {k: b64decode(v or "") for k, v in reply.get("error", reply)["receipt"].items()}
    cluster, round_id = bytes.fromhex(roster["cluster_id"]), sha256(parts["query"]).digest()
    head, verdict, count = struct.unpack_from("80s139sB", parts["bytes"])
    signers = {one[0]: one for one in struct.iter_unpack(">HBB64s", parts["bytes"][220:])}
    require(head[16:] == cluster + round_id and len(signers) == count > roster["f"], "signers")
    for author, *closed, signature in signers.values():
        body = b"\x0a\x20" + round_id + b"\x12\x8b\x01" + verdict
        body += b"".join(bytes(one) for one in zip(b"\x18\x20", closed, strict=True) if one[1])
        key = Ed25519PublicKey.from_public_bytes(bytes.fromhex(roster["nodes"][author]["key"]))
        key.verify(signature, b"decentd/v1/decision\0" + cluster + body)
    known = {"model", "receipt", "stream", "question", "messages", "seed", "tools", "answers"}
    require(set(request) <= known | {"members"}, "options")
    asked: list[Any] = [(3, [(4, request["seed"] % 2**64)] if "seed" in request else [])]
    for one in request.get("messages") or [{"role": "user", "content": request["question"]}]:
        fields = texts(one["role"], one.get("content"), None, one.get("tool_call_id"))
        asked.insert(-1, (2, fields + [(3, texts(*call)) for call in calls(one.get("tool_calls"))]))
    for tool in (one["function"] for one in request.get("tools", [])):
        form = json.dumps(tool.get("parameters"), separators=(",", ":"), ensure_ascii=False)
        asked.append((11, texts(tool["name"], tool.get("description"), form.removeprefix("null"))))
    asked += [(14, texts(answer)) for answer in request.get("answers", [])]
    asked += [(22, name.encode()) for name in sorted(request.get("members", []))]
    query = decode(parts["query"], {2: {3: {}}, 3: {}, 11: {}, 14: {}})  # the node adds 1, 8, 9
    require([field for field in query if field[0] not in (1, 8, 9)] == asked, "question")
    if verdict[1] != 1:
        return {"failed": {2: "too_few_answers", 3: "too_few_sheets"}[verdict[1]]}
    require("error" not in reply, "outcome")
    if "answers" in request:
        best = sha256(request["answers"][(won := reply["winner"])].encode()).digest()
        require(sha256(bytes([0, 128 + won]) + best).digest() == verdict[2:34], "answer")
        require([one["index"] for one in reply["answers"] if one["rank"] < 2] == [won], "rank")
        return {"winner": won}
    require((message := reply["choices"][0]["message"])["role"] == "assistant", "role")
    text, made = message["content"], [call[1:] for call in calls(message.get("tool_calls"))]
    require(sha256(parts["roster"]).digest() == cluster, "roster")
    if parts["roster"][14:16] >= bytes([0, 4]):  # from version 4 on, the verdict signs the reply
        require(sha256(data := parts.get("delivery", b"")).digest() == verdict[107:], "answer")
        sent = [one.encode() for one in sum(made, (text or "",))]  # a withheld reply has none
        require(data[62 + data[61] :] == b"".join(len(s).to_bytes(4) + s for s in sent), "answer")
        return {"text": text, "calls": made}
    require(sha256(parts["winner"]).digest() == verdict[2:34], "answer")
    signed = [one for one in dict(decode(parts["winner"], {3: {5: {}}}))[3] if one[0] in (1, 5)]
    require(signed == texts(text) + [(5, texts(None, *call)) for call in made], "answer")
    return {"text": text, "calls": made}


if __name__ == "__main__":
    print(json.dumps(check(*(json.loads(io.FileIO(name).read()) for name in sys.argv[1:]))))
