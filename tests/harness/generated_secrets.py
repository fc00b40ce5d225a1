"""Secrets as their usual generators write them, in the usual forms of languages and settings."""

import base64
import json
import random
import secrets
import shlex
import string
import subprocess
from unittest import mock
from urllib.parse import quote
from xml.sax.saxutils import escape, quoteattr

OF_DJANGO = string.ascii_lowercase + string.digits + "!@#$%^&*(-_=+)"


def pwgen(seed, count, *options):
    command = ["pwgen", "-1", f"--sha1=/dev/null#{seed}", f"--num-passwords={count}", *options]
    return subprocess.check_output(command, text=True).split()


def generated(seed, count):
    """Lists by generator. Django and `openssl rand` accept no seed, so these imitate them."""
    lot = random.Random(seed)

    def each(make):
        return [make() for _ in range(count)]

    with mock.patch("secrets.token_bytes", lot.randbytes):
        return {
            "django": each(lambda: "".join(lot.choices(OF_DJANGO, k=50))),
            "openssl rand -base64": each(lambda: base64.b64encode(lot.randbytes(32)).decode()),
            "openssl rand -hex": each(lambda: lot.randbytes(16).hex()),
            "pwgen -y": pwgen(seed, count, "-y", "8"),
            "pwgen -y 16": pwgen(seed, count, "-y", "16"),
            "pwgen -sy": pwgen(seed, count, "-sy", "24"),
            "secrets.token_urlsafe": each(lambda: secrets.token_urlsafe(32)),
        }


def single(text):
    return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'"


def doubled(text):
    return "'" + text.replace("'", "''") + "'"


double = json.dumps

# By the end of a file's name. Each function writes the secret with its language's escapes.
FORMS = {
    "settings.py": lambda key: f"SECRET_KEY = {key!r}",
    "default.py": lambda key: f'SECRET_KEY = os.environ.get("SECRET_KEY", {double(key)})',
    "call.py": lambda key: f'db = connect(host="db", password={double(key)}, port=5432)',
    ".js": lambda key: f"const config = {{ clientSecret: {single(key)}, retries: 3 }};",
    ".ts": lambda key: f"export const apiKey: string =\n  {double(key)};",
    ".go": lambda key: f"var dbPassword string = {double(key)}",
    "dsn.go": lambda key: "sql.Open(driver, " + double(f"app:{key}@tcp(db:3306)/shop") + ")",
    ".java": lambda key: f"dataSource.setPassword({double(key)});",
    ".kt": lambda key: f"private const val API_TOKEN = {double(key)}",
    ".cs": lambda key: f"public string Password {{ get; set; }} = {double(key)};",
    ".rs": lambda key: f"const JWT_SECRET: &str = {double(key)};",
    ".rb": lambda key: f"config.secret_key_base = {single(key)}",
    ".php": lambda key: f"define('DB_PASSWORD', {single(key)});",
    ".c": lambda key: f"static const char password[] = {double(key)};",
    ".sh": lambda key: f"export PGPASSWORD={shlex.quote(key)}",
    ".ps1": lambda key: f"$password = {doubled(key)}",
    ".sql": lambda key: f"CREATE USER app WITH PASSWORD {doubled(key)};",
    ".json": lambda key: double({"db": {"user": "app", "password": key}}),
    ".yaml": lambda key: f"db:\n  password: {doubled(key)}",
    "pod.yaml": lambda key: f"env:\n- name: DB_PASSWORD\n  value: {double(key)}",
    ".toml": lambda key: f"api_key = {double(key)}",
    ".tf": lambda key: f"  master_password = {double(key)}",
    ".properties": lambda key: f"spring.datasource.password={key}",
    ".ini": lambda key: f"[db]\npassword = {key}",
    ".xml": lambda key: f"<password>{escape(key)}</password>",
    ".config": lambda key: f'<add key="SmtpPassword" value={quoteattr(key)} />',
    "equals.java": lambda key: f"if ({double(key)}.equals(password)) return;",
    "fallback.js": lambda key: f"const signer = process.env.JWT_SECRET || {single(key)};",
    "fetch.rb": lambda key: f'ENV.fetch("SECRET_KEY_BASE") {{ {single(key)} }}',
    "login.py": lambda key: f"smtp.login(user, {double(key)})",
    "stdin.sh": lambda key: f"echo {shlex.quote(key)} | docker login --password-stdin",
    "url.py": lambda key: "URL = " + double(f"postgres://app:{quote(key, safe='')}@db/shop"),
}


def issued_token(lot):
    return "ghp_" + "".join(lot.choices(string.ascii_letters + string.digits, k=36))


def longest_piece(key, text):
    """The length of the longest part of the key that the text shows."""
    length = 0
    for start in range(len(key)):
        while start + length < len(key) and key[start : start + length + 1] in text:
            length += 1
    return length
