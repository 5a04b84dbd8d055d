import os

import pytest
from fakes import PATIENCE, OnLoop, reply

import quorate
from quorate._proxies import proxy_for


@pytest.fixture
def proxy(scripted, monkeypatch):
    """A proxy that rejects everything. The name localhost counts as a remote host."""
    proxy = scripted(reply("", 403))
    for name in list(os.environ):
        if name.lower().endswith("_proxy"):
            monkeypatch.delenv(name)
    monkeypatch.setenv("all_proxy", proxy.url)
    monkeypatch.setattr("quorate._proxies._is_loopback", lambda host: host != "localhost")
    return proxy


def test_only_remote_gateways_use_the_proxy_and_a_denied_tunnel_writes_nothing(scripted, proxy):
    sidecar = scripted(reply("", 401))
    urls = [f"https://localhost:{sidecar.server_port}", sidecar.url]
    with pytest.raises(quorate.AuthenticationError):
        quorate.Client(urls, "token", timeout=PATIENCE).put("k", "v")
    assert {request.command for request in proxy.requests} == {"CONNECT"}


@pytest.mark.parametrize("kind", [quorate.Client, OnLoop])
def test_settings_for_other_hosts_fail_no_call(scripted, proxy, monkeypatch, kind):
    monkeypatch.setenv("no_proxy", "fd00::/8,[,*.internal:x,localhost")
    monkeypatch.setenv("all_proxy", proxy.url.replace("http", "socks5"))
    url = f"http://localhost:{scripted(reply(1)).server_port}"
    with kind(url, "token", timeout=PATIENCE) as client:
        assert client.increment("n") == 1


@pytest.mark.parametrize("kind", [quorate.Client, OnLoop])
@pytest.mark.parametrize("scheme", ["socks5", "ftp"])
def test_an_unusable_proxy_is_explained_and_not_quoted(proxy, monkeypatch, kind, scheme):
    monkeypatch.setenv("all_proxy", proxy.url.replace("http://", f"{scheme}://secret@"))
    with (
        kind(f"http://localhost:{proxy.server_port}", "token") as client,
        pytest.raises(quorate.QuorateError, match="NO_PROXY") as raised,
    ):
        client.get("k")
    assert "secret" not in str(raised.value)


@pytest.mark.parametrize(
    ("host", "matching", "other"),
    [
        ("kv.example", "* KV.example example .example *.example", "v.example .kv.example kv . /"),
        ("kv.example", "kv.example:443 https://kv.example", "kv.example:80 http://kv.example"),
        ("192.0.2.7:8080", "192.0.2.7 192.0.2.7:8080 192.0.2.0/24", "192.0.2.8/30 ::/0"),
        ("[2001:db8::7]", "2001:db8::7 [2001:db8::7]:443 2001:db8::/32", "::1 fd00::/8"),
    ],
)
def test_the_entries_of_no_proxy(proxy, monkeypatch, host, matching, other):
    monkeypatch.setattr("quorate._proxies._is_loopback", lambda _: False)
    for entries, expected in ((matching, None), (other, proxy.url)):
        for entry in entries.split():
            monkeypatch.setenv("no_proxy", f"unrelated, {entry}")
            assert proxy_for(f"https://{host}") == expected, entry
