"""Members learn the day of a person who asks, and judges that of each question."""

import datetime
import json
import re
import types
import unittest

from fake_model import ANSWER, DAY, JUDGE

from http_cluster import HttpClient, question
from up_home import THREE, Home

QUESTION = "I was born on 2 May 1990. How old am I?"
# The days of these zones always differ. TZ has the opposite sign.
EAST, WEST = 14, -12


def day_at(hours):
    now = datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=hours)))
    return now.strftime("%a, %Y-%m-%d")


class Days(unittest.TestCase):
    def setUp(self):
        self.home = Home(self)
        self.days = {}
        for server in self.home.servers:
            server.observe = self.note_days
        url = self.home.up(*THREE, "--no-test")["nodes"][0]["url"]
        self.http = HttpClient(types.SimpleNamespace(http=url))

    def note_days(self, node, kind, _, body):
        self.days[node, kind] = re.findall(DAY, json.dumps(body))

    def expect(self, ask, hours, kinds=(ANSWER, JUDGE)):
        """Each model of these kinds receives the day of this zone once. Others receive no day."""
        self.days.clear()
        before = day_at(hours)
        result = ask()
        self.assertEqual({kind for _, kind in self.days}, {ANSWER, JUDGE})
        for (node, kind), days in self.days.items():
            self.assertIn(days, ([before], [day_at(hours)]) if kind in kinds else ([],), node)
        return result

    def run_in_zone(self, hours, *words):
        return self.expect(lambda: self.home.json(*words, TZ=f"UTC{-hours:+}"), hours)

    def test_each_turn_has_its_own_day_and_the_conversation_none(self):
        self.run_in_zone(WEST, "ask", QUESTION, "--wait-for-all", "--system", "Be brief.")
        report = self.run_in_zone(EAST, "ask", "-c", "Sure?", "--min-confidence", "low")
        self.assertEqual(len(report["messages"]), 4)
        self.assertNotRegex(json.dumps(report["messages"]), DAY)
        self.run_in_zone(EAST, "ask", QUESTION, "-m", "decent-2")
        self.run_in_zone(WEST, "check")

    def test_an_api_client_gives_the_members_a_day_only_on_request(self):
        def post(query):
            return self.http.call("POST", f"/v1/chat/completions{query}", question(QUESTION))

        self.expect(lambda: post(""), 0, kinds=[JUDGE])
        status, _, reply = self.expect(lambda: post(f"?utc_offset_minutes={60 * WEST}"), WEST)
        self.assertEqual((status, reply["decent"].get("ignored", [])), (200, []))
        for wrong in "", "Berlin", "1.5", "1081", "-1081":
            status, _, reply = post(f"?utc_offset_minutes={wrong}")
            self.assertEqual((status, reply["error"]["param"]), (400, "utc_offset_minutes"))


class OwnSystemPrompts(unittest.TestCase):
    def test_the_day_adds_no_system_message_at_a_server_that_can_have_its_own(self):
        home, asked = Home(self), []
        server = home.servers[0]
        server.observe = lambda _, kind, __, body: asked.append(body) if kind == ANSWER else None
        home.variables["LMSTUDIO_BASE_URL"] = server.url_of(1)
        home.up(f"mario@{server.url_of(0)}", "lmstudio/luigi", "--no-test")
        home.ask("--wait-for-all")
        self.assertEqual(len(asked), 2)
        for body in asked:
            (message,) = body["messages"]
            self.assertEqual(message["role"], "user")
            self.assertRegex(json.dumps(message["content"]), DAY)


if __name__ == "__main__":
    unittest.main()
