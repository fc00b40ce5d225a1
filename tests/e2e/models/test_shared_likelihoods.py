"""The front of the local model's server, before a stand-in for llama.cpp."""

import asyncio
import importlib
import json
import secrets
import sys
import unittest

from programs import PATIENCE_SECONDS, ROOT

sys.path.append(str(ROOT / "deploy" / "models"))
shared = importlib.import_module("shared_likelihoods")


def likelihood(token, question="Why?"):
    return {"messages": [question], "grammar": f"root ::= <[{token}]> <[2]>"}


class Front(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        self.requests, self.status = [], 200
        self.abandoned = asyncio.Event()
        name = "\0" + secrets.token_hex(8)
        model = await asyncio.start_unix_server(self.model, name)
        front = await asyncio.start_server(shared.Front(name).serve, "127.0.0.1", 0)
        self.addCleanup(model.close)
        self.addCleanup(front.close)
        self.address = front.sockets[0].getsockname()

    async def model(self, source, client):
        """Each reply has its own number. A stream lasts until its client leaves."""
        await source.readuntil(b"\r\n\r\n")
        self.requests.append(json.loads(await source.readline()))
        client.write(f"HTTP/1.1 {self.status} OK\r\n\r\n{len(self.requests)}\n".encode())
        if self.requests[-1].get("stream"):
            await source.read()
            self.abandoned.set()
        client.close()

    async def send(self, request):
        reply, server = await asyncio.open_connection(*self.address)
        self.addCleanup(server.close)
        body = json.dumps(request) + "\n"
        server.write(f"POST /v1 HTTP/1.1\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        await reply.readuntil(b"\r\n\r\n")
        return int(await reply.readline()), server

    async def numbers(self, *requests):
        replies = asyncio.gather(*map(self.send, requests))
        return [number for number, _ in await asyncio.wait_for(replies, PATIENCE_SECONDS)]

    async def test_equal_likelihoods_are_computed_once(self):
        self.assertEqual(await self.numbers(*[likelihood(1)] * 4), [1] * 4)
        self.assertEqual(await self.numbers(likelihood(1)), [1])
        self.assertEqual(await self.numbers(likelihood(7)), [2])
        self.assertEqual(await self.numbers(likelihood(1, "How?")), [3])

    async def test_equal_questions_get_their_own_answers(self):
        for request in {"messages": ["Why?"]}, {"grammar": 'root ::= "yes" | "no"'}:
            self.assertEqual(len(set(await self.numbers(request, request))), 2)

    async def test_a_failure_is_not_kept(self):
        self.status = 503
        await self.numbers(likelihood(1))
        self.status = 200
        self.assertEqual(await self.numbers(likelihood(1), likelihood(1)), [2, 2])

    async def test_only_the_newest_replies_are_kept(self):
        for token in range(shared.MAX_REPLIES + 1):
            await self.numbers(likelihood(token))
        self.assertEqual(await self.numbers(likelihood(1)), [2])
        self.assertEqual(await self.numbers(likelihood(0)), [shared.MAX_REPLIES + 2])

    async def test_a_stream_arrives_early_and_ends_with_its_client(self):
        _, server = await asyncio.wait_for(self.send({"stream": True}), PATIENCE_SECONDS)
        server.close()
        await asyncio.wait_for(self.abandoned.wait(), PATIENCE_SECONDS)


if __name__ == "__main__":
    unittest.main()
