"""Forwards HTTP requests to llama.cpp, and sends equal requests for a likelihood only once.

The members of a local council share one model, so each of their judges asks for the same
likelihoods. All other requests and replies pass unchanged, also streams and disconnects.
"""

import asyncio
import contextlib
import hashlib
import json
import re

# A round's judges ask within seconds of each other, so only the replies of a few rounds matter.
MAX_REPLIES = 64
BLOCK_BYTES = 64 * 1024
# llama.cpp's own limit is higher. Longer requests pass without a comparison.
MAX_COMPARED_BYTES = 1024 * 1024


def asks_for_likelihood(body: bytes) -> bool:
    """Such a request dictates each token of its reply (node/llm/backends/http/likelihood.cc)."""
    try:
        request = json.loads(body)
    except (ValueError, RecursionError):
        return False
    if not isinstance(request, dict) or request.get("stream"):
        return False
    return re.fullmatch(r"root ::=( <\[\d+\]>)+", str(request.get("grammar"))) is not None


async def copy(source: asyncio.StreamReader, target: asyncio.StreamWriter) -> None:
    with contextlib.suppress(OSError):
        while block := await source.read(BLOCK_BYTES):
            target.write(block)
            await target.drain()


class Front:
    """Serves one request on each connection. `socket_path`: the address of llama.cpp."""

    def __init__(self, socket_path: str) -> None:
        self._socket_path = socket_path
        self._replies: dict[bytes, asyncio.Task[bytes]] = {}  # by request, oldest first

    async def serve(self, source: asyncio.StreamReader, client: asyncio.StreamWriter) -> None:
        broken = (OSError, asyncio.IncompleteReadError, asyncio.LimitOverrunError)
        with contextlib.closing(client), contextlib.suppress(*broken):
            head = await source.readuntil(b"\r\n\r\n")
            head = re.sub(rb"(?im)^connection:.*\n", b"", head)[:-2] + b"Connection: close\r\n\r\n"
            length = re.search(rb"(?im)^content-length: *(\d{1,12})\r", head)
            # After "Expect", the client waits for the server before it sends the body.
            waits = re.search(rb"(?im)^expect:", head)
            body = b""
            if length and not waits and int(length[1]) <= MAX_COMPARED_BYTES:
                body = await source.readexactly(int(length[1]))
            if asks_for_likelihood(body):
                client.write(await self._shared_reply(head, body))
                await client.drain()
            else:
                await self._forward(head + body, source, client)

    async def _forward(
        self, start: bytes, source: asyncio.StreamReader, client: asyncio.StreamWriter
    ) -> None:
        """Ends with either side, because the model stops writing if its connection closes."""
        reply, server = await asyncio.open_unix_connection(self._socket_path)
        with contextlib.closing(server):
            server.write(start)
            both = map(asyncio.create_task, (copy(source, server), copy(reply, client)))
            _, unfinished = await asyncio.wait(list(both), return_when=asyncio.FIRST_COMPLETED)
            for task in unfinished:
                task.cancel()

    async def _shared_reply(self, head: bytes, body: bytes) -> bytes:
        key = hashlib.sha256(head.partition(b"\r\n")[0] + body).digest()
        if key not in self._replies:
            self._replies[key] = asyncio.create_task(self._ask(key, head + body))
        if len(self._replies) > MAX_REPLIES:
            del self._replies[next(iter(self._replies))]
        return await self._replies[key]

    async def _ask(self, key: bytes, request: bytes) -> bytes:
        """A failure is forgotten, so that the next request tries again."""
        whole = b""
        with contextlib.suppress(OSError):
            reply, server = await asyncio.open_unix_connection(self._socket_path)
            with contextlib.closing(server):
                server.write(request)
                whole = await reply.read()
        if not whole.startswith(b"HTTP/1.1 200"):
            self._replies.pop(key, None)
        return whole
