"""Signs queries as a client does (SPEC.md, section 2), for settings that decentctl lacks."""

import pathlib
import subprocess
import tempfile
import time

from http_cluster import HttpClient

_QUERY, _CLIENT = 1, 0xFFFFFFFF


def _number(field: int, value: int) -> bytes:
    if value == 0:
        return b""
    data = [field << 3]
    while value > 127:
        data.append(value & 127 | 128)
        value >>= 7
    return bytes([*data, value])


def _block(field: int, data: bytes) -> bytes:
    assert len(data) < 128
    return bytes([field << 3 | 2, len(data)]) + data


def sign_query(cluster_id: str, answer_hard_ms: int = 0, lifetime_ms: int = 1_800_000) -> bytes:
    """The envelope of a short question that waits for all members, signed with a new key."""
    with tempfile.TemporaryDirectory() as folder:

        def openssl(arguments: str) -> bytes:
            return subprocess.check_output(["openssl", *arguments.split()], cwd=folder)

        openssl("genpkey -algorithm ed25519 -out key")
        query = _block(1, openssl("pkey -in key -pubout -outform DER")[-32:])
        query += _block(2, _block(1, b"user") + _block(2, b"Why?"))
        query += _number(5, answer_hard_ms) + _block(8, bytes(range(16)))
        query += _number(9, int(time.time() * 1000) + lifetime_ms) + _number(15, 1)
        signed = b"decentd/v1/query\0" + bytes.fromhex(cluster_id) + query
        pathlib.Path(folder, "signed").write_bytes(signed)
        signature = openssl("pkeyutl -sign -rawin -inkey key -in signed")
    return _number(1, _QUERY) + _number(2, _CLIENT) + _block(3, query) + _block(4, signature)


def submit(node: HttpClient, envelope: bytes, **headers: str) -> str:
    """Returns the id of the round."""
    status, _, reply = node.call(
        "POST", "/v1/queries", envelope, Content_Type="application/octet-stream", **headers
    )
    assert status == 202, reply
    return str(reply["id"])
