"""Sends requests to the HTTP API with the standard library, as a user's program would."""

import json
import urllib.error
import urllib.request

from programs import PATIENCE_SECONDS

# Ignores the proxies of the environment.
_OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def get(url, key=None, body=None, headers=()):
    """Returns status, headers and body as text. With `body`, it sends a POST of JSON."""
    headers = dict(headers) | ({"Authorization": f"Bearer {key}"} if key else {})
    if body is not None:
        headers["Content-Type"] = "application/json"
    request = urllib.request.Request(
        url, None if body is None else json.dumps(body).encode(), headers)
    try:
        with _OPENER.open(request, timeout=5 * PATIENCE_SECONDS) as reply:
            return reply.status, reply.headers, reply.read().decode()
    except urllib.error.HTTPError as error:
        with error:
            return error.code, error.headers, error.read().decode()


def ask(url, question, key=None, model="decent"):
    """Returns the council's answer. Fails if the status is not 200."""
    status, _, text = get(f"{url}/v1/chat/completions", key, {
        "model": model, "messages": [{"role": "user", "content": question}]})
    assert status == 200, f"{status} {text}"
    return json.loads(text)["choices"][0]["message"]["content"]


def check_dashboard(url):
    """Checks that the first page exists, and can run only scripts of this server."""
    status, headers, page = get(f"{url}/")
    assert status == 200, f"{status} {page}"
    assert headers["Content-Type"].startswith("text/html"), headers
    assert "script-src 'self'" in headers["Content-Security-Policy"], headers
