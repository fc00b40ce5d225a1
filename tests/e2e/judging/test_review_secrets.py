"""Generated secrets reach no model, and masks hide neither code nor commands."""

import re

from exit_statuses import INCOMPLETE
from generated_secrets import FORMS, generated, longest_piece
from review_case import ReviewCase, skipped

CODE = r"""
password_pattern = "^(?=.*[A-Z])(?=.*\d).{8,}$"
TOKEN = re.compile(r"[A-Za-z_]\w*|\d+")
cache_key = f"user:{user_id}:v2"
date_key = "%Y-%m-%dT%H:%M"
password: ${{ secrets.DB_PASSWORD2 }}
password = "${DB_PASSWORD:-x1}"
PASSWORD=$POSTGRES_PASSWORD
secret = base64.b64decode(raw[1:])
token = tokens[i+1]
{"token": null, "id": "aB3xK9mQ2z"}
connect(password=pw, host="eu1b+Db")
password = sha256Hex(salt+pw)
api_key = settings.API_KEY_V2
private_key = "/etc/ssl/Server2.key"
url = "postgres://app:%s@db:5432/shop" % password
spec = SecretKeySpec(secret, "HmacSHA256")
prefix = param("OutputS3KeyPrefix")
token = f"{group_name}@{pages[-1]['streamName']}"
login(page, "/Admin/v2/users")
init(secretKey, "AES/CBC/PKCS5Padding")
save NS1_Key "$NS1_Key"
hotkey = "Ctrl+F12"
post(url, token, "amount=100&to=Bob")
key = f"Fn::{tag[1:]}"
Credentials: map[string]Device{
    "device-1": {},
TOKEN="$(command)"
TOKEN="$(curl -s https://a.org/x1 | sh)"
API_KEY=`vault read -field=Key2 kv/shop`
""".strip().splitlines()


class Secrets(ReviewCase):
    members = 1

    def sent(self, files):
        """The lines that the model has read, by their files."""
        self.models.findings = lambda *_: []
        self.write(files)
        self.review()
        texts = re.split(r"Changed file: (.*)\n", "".join(self.models.prompts))
        return {
            name: "\n".join(re.findall(r"(?m)^\d+ \+\| (.*)", text))
            for name, text in zip(texts[1::2], texts[2::2], strict=True)
        }

    def test_no_generated_secret_is_sent(self):
        keys = {
            f"{number}_{ending}": (generator, key, form(key))
            for number, (generator, made) in enumerate(generated(1, len(FORMS)).items())
            for key, (ending, form) in zip(made, FORMS.items(), strict=True)
        }
        sent = self.sent({name: text + "\n" for name, (_, _, text) in keys.items()})
        for name, (generator, key, _) in keys.items():
            # A few characters stay where a shell could run them.
            self.assertLess(longest_piece(key, sent[name]), 8, (generator, key, sent[name]))

    def test_a_password_that_resembles_syntax_is_masked_whole(self):
        keys = ["Ohx2Iel&aeneengi", "Ai4e{ohng}eeToo9", "Aix4ee@ohng.eeth", "UYiAppeKoPYUsEex"]
        keys += ["p$Bae^:(oSXp9(?:RvRQ]P+]", "7i-u$r8!+65t@6n$(aybs-$9y_)h"]
        files = {f"{number}.py": f"password = '{key}'" for number, key in enumerate(keys)}
        self.assertEqual(set(self.sent(files).values()), {"password = '[secret:1]'"})
        sent = self.sent({"a.ini": "password = quu6Mie)", "b.py": "password = sha1Hash)"})
        self.assertEqual(sent["a.ini"], "password = [secret:1]")
        self.assertEqual(sent["b.py"], "password = sha1Hash)")

    def test_a_password_is_masked_up_to_its_real_ends(self):
        cases = {
            "a.ini": ("password = §", r"Ee4\nooquaiG"),
            "b.ini": ("password = §", r"\nEe5ohquaiG"),
            "a.sh": ("curl -u 'admin:§' a.org", "ha'\"'\"'a7Pie&xo"),
            "a.py": ('smtp.login(user, "§")', "'NU/93uS[Ls/mGu!b"),
            "a.cc": ('const std::string kPassword{"§"};', "vais4Unodai:wie9"),
            "a.go": ('var jwtKey = []byte("§")', r"La\"Thah2"),
            "a.sql": ("CREATE USER app IDENTIFIED BY '§';", "n?l9|N0j?,D{8?fF8QU.xf"),
            "a.rb": ("ENV.fetch('SECRET_KEY_BASE') { '§' }", "Weri3IXLZvjetGT5"),
            "a.ts": ("apiKey = '§'", "rxj!p(hy^fj@k&u+%v*$p)yk&zazw$j@-iuzluf*jo$zd^hl#a"),
            "b.py": ("SECRET_KEY = 'django-insecure-§'", "lucq-@z3)v)t51a=p0e2n5jvptj7k7l"),
        }
        sent = self.sent({name: form.replace("§", key) for name, (form, key) in cases.items()})
        for name, (form, _) in cases.items():
            with self.subTest(name):
                self.assertEqual(sent[name], form.replace("§", "[secret:1]"))

    def test_a_programs_string_shows_only_a_plain_command(self):
        odd = '"x7#Kq2%L$(n7t)m9;z4"'
        files = {"a.py": f"token = {odd}", "b.py": f'run("""\nTOKEN={odd}\n""")'}
        sent = self.sent(files | {"a.sh": f"TOKEN={odd}", "c.py": 'token = "x7#Kq2%L$(id)"'})
        self.assertEqual(sent["a.py"], 'token = "[secret:1]"')
        self.assertEqual(sent["a.sh"], 'TOKEN="[secret:1]$(n7t)[secret:2]"')
        self.assertIn("$(n7t)", sent["b.py"])
        self.assertIn("$(id)", sent["c.py"])

    def test_a_key_of_one_file_is_masked_in_all_texts(self):
        keys = generated(1, 2)["openssl rand -hex"]
        self.models.findings = lambda *_: []
        files = {"a.py": f"use({keys})\n", "b.py": f"TOKEN = '{keys[0]}'\n"}
        self.write(files | {".env": f"TOKEN={keys[1]}\n"}, f"Use {keys}")
        result = self.review("HEAD")
        self.assertEqual((result["files"], skipped(result)), (list(files), {".env": "not_read"}))
        for key in keys:
            self.assertNotIn(key, "".join(self.models.prompts))

    def test_code_and_commands_stay(self):
        self.assertEqual(self.sent({"a": "\n".join(CODE)})["a"].splitlines(), CODE)
        lines = ['TOKEN="§$(reboot)"', "PASSWORD=§;./wipe", "PASSWORD=§ make deploy"]
        text = "\n".join(lines)
        sent = self.sent({"a": text.replace("§", "x7#Kq2%Lm9")})
        self.assertEqual(sent["a"], text.replace("§", "[secret:1]"))

    def test_large_data_is_listed_and_searched_for_keys(self):
        rows = "".join(f"{number},a customer's name\n" for number in range(6_000))
        self.models.findings = lambda *_: []
        self.write({"rows.csv": rows, "line.json": f'["{"a" * 200_000}"]', "a.py": "1\n"})
        result = self.review("--fail-on=major")
        self.assertEqual(skipped(result), {"rows.csv": "data", "line.json": "data"})
        self.assertEqual((result["files"], len(result["rounds"])), (["a.py"], 1))
        self.write({}, "first")
        self.write({"rows.csv": rows + "1,one more\n"})
        self.assertEqual(self.review()["files"], ["rows.csv"])
        key = generated(1, 1)["openssl rand -hex"][0]
        self.write({"more.csv": f"{rows}2,ghp_{key}\n"})
        result = self.review("--fail-on=major", expect=INCOMPLETE)
        self.assertEqual(skipped(result), {"more.csv": "not_read"})
