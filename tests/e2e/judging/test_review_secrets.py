"""Generated secrets reach no model, and masks hide neither code nor commands."""

import base64
import itertools
import random
import re
import uuid

from exit_statuses import FINDINGS, INCOMPLETE
from finders import finding
from generated_secrets import FORMS, generated, issued_token, longest_piece
from review_case import ReviewCase, skipped

CODE = r"""
password_pattern = "^(?=.*[A-Z])(?=.*\d).{8,}$"
TOKEN = re.compile(r"[A-Za-z_]\w*|\d+")
COOKIE_KEY = /\A[!#$%&'*+\-.^_`|~\dA-Fa-f]+\z/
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

    def test_the_key_of_a_secret_file_is_masked_in_code(self):
        [key] = generated(1, 1)["openssl rand -hex"]
        sent = self.sent({"master.key": key + "\n", "a.py": f"use('{key}')\n"})
        self.assertEqual(sent, {"a.py": "use('[secret:1]')"})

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


class PushedKeys(ReviewCase):
    members = 1

    def setUp(self):
        super().setUp()
        self.lot, self.remote_tip = random.Random(1), "0" * 40

    def token(self):
        return f'TOKEN = "{issued_token(self.lot)}"\n'

    def private_key(self):
        body = base64.encodebytes(self.lot.randbytes(600)).decode()
        return f"-----BEGIN PRIVATE KEY-----\n{body}-----END PRIVATE KEY-----\n"

    def tip(self):
        return self.git("rev-parse", "HEAD").stdout.strip()

    def gate(self, expect, *words, found=(), in_hook=True):
        self.models.findings = lambda *_: list(found)
        refs = f"HEAD {self.tip()} refs/heads/main {self.remote_tip}\n"
        change = "--pre-push" if in_hook else f"{self.remote_tip}..HEAD"
        result = self.review("--fail-on=major", change, *words, input=refs, expect=expect)
        self.assertEqual(result["complete"], expect != INCOMPLETE)
        return result

    def dismiss_key(self):
        [key_id] = re.findall(r"--dismiss (\w+)", "\n".join(self.gate(INCOMPLETE)["notes"]))
        self.ctl("review", "--dismiss", key_id)
        self.gate(0)
        return key_id

    def test_a_certain_key_blocks_in_each_file_also_after_its_removal(self):
        self.write({".gitattributes": "api.js linguist-generated\nb.min.js -diff\n"}, "first")
        for name in "k.py", "dist/a.min.js", "b.min.js", "package-lock.json", "api.js":
            with self.subTest(name):
                self.remote_tip = self.tip()
                self.write({name: self.token()}, "token")
                self.gate(0, "--exclude", name)
                self.dismiss_key()
                self.write({name: self.private_key()}, "another key")
                self.git("rm", name)
                self.write({}, "no key")
                self.gate(INCOMPLETE)

    def test_a_key_in_a_secret_file_needs_no_name(self):
        self.write({"a.py": "1\n"}, "first")
        forms = {"config/master.key": "§", "secrets/stripe.txt": "§\n", ".pgpass": "db:5:a:b:§\n"}
        for (generator, [key]), (name, form) in zip(
            generated(1, 1).items(), itertools.cycle(forms.items())
        ):
            with self.subTest(generator):
                self.remote_tip = self.tip()
                self.write({name: form.replace("§", key)}, "key")
                self.gate(INCOMPLETE)
                self.git("rm", name)
                self.write({}, "no key")
                self.gate(INCOMPLETE)
                self.gate(0, "--exclude", name)

    def test_a_secret_file_without_a_key_passes(self):
        certificate = self.private_key().replace("PRIVATE KEY", "CERTIFICATE")
        example = "# Copy it.\nDB_HOST=Db1.internal:5432\nS3_KEY=\n[Section2]\nchangeme\n"
        example += "AWS_SECRET_ACCESS_KEY=wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY\n"
        subnets = 'subnets = [\n  "subnet-0bb1c79de3a4f5e61",\n]\n'
        self.write({"ca.pem": certificate, ".env.example": example, "a.tfvars": subnets}, "first")
        self.gate(0)

    def test_a_key_in_a_message_blocks_unless_it_is_dismissed(self):
        self.write({"a.py": "1\n"}, "first")
        self.git("commit", "--allow-empty", "-m", "Deploy\n\n" + self.token())
        self.ctl("review", "--undismiss", self.dismiss_key())
        self.assertIn(self.tip()[:12], "".join(self.gate(INCOMPLETE)["notes"]))

    def test_a_finding_at_a_key_decides_only_if_it_blocks_or_is_dismissed(self):
        self.write({"a.py": "1\n"}, "first")
        self.remote_tip = self.tip()
        for make in self.token, self.private_key:
            code = "a = 1\n" + make()
            self.write({"db.py": code}, "key")
            found = [finding("beside: a", line=1), finding("key: a", line=2)]
            result = self.gate(FINDINGS, found=found, in_hook=False)
            ids = {one["line"]: one["id"] for one in result["findings"]}
            self.ctl("review", "--dismiss", ids[1])
            self.write({"db.py": code + "b = 2\n"}, "edit")
            self.gate(INCOMPLETE)
            minor = finding("style: a", "minor", line=2)
            self.gate(INCOMPLETE, "--again", found=[minor], in_hook=False)
            self.ctl("review", "--dismiss", ids[2])
            self.gate(0, "--again")
            self.write({"db.py": "a = 1\n" + make()}, "another key")
            self.assertIn(self.tip()[:12], "".join(self.gate(INCOMPLETE, "--again")["notes"]))
            self.write({"db.py": ""}, "no key")
            self.remote_tip = self.tip()

    def test_doubtful_values_and_pushed_keys_pass(self):
        pushed, data = self.token(), issued_token(self.lot)[4:]
        self.write({"old.py": pushed}, "first")
        self.remote_tip = self.tip()
        lines = [
            f'API_KEY = "{data}"',
            f'"integrity": "sha512-{data}+AIza{data}=="',
            f"eyJ{data}.eyJ{data}.{data}",
            f"#sk-{uuid.UUID(bytes=self.lot.randbytes(16))} .sk-toggleable__label-arrow",
            "AKIAIOSFODNN7EXAMPLE sk-ecdsa-sha2-nistp256 ghp_" + "x" * 36,
            pushed,
        ]
        text = "\n".join(lines)
        self.write({"fixture.py": text, "package-lock.json": text}, text)
        self.gate(0)
