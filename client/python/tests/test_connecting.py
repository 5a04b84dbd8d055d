import pytest
from fakes import PATIENCE, reply

import quorate
from quorate import testing


@pytest.mark.parametrize("url", ["", [], "127.0.0.1:8080", "ftp://127.0.0.1", "http://127.0.0.1:x"])
def test_an_invalid_url_is_rejected(url):
    with pytest.raises(ValueError, match="URL"):
        quorate.Client(url, "token")


def test_an_invalid_token_is_not_quoted(scripted):
    with pytest.raises(quorate.AuthenticationError) as raised:
        quorate.Client(scripted().url, "secret\nsecret").get("k")
    assert "secret" not in str(raised.value)


def test_the_token_of_the_environment_goes_only_to_its_gateways(scripted, monkeypatch):
    own, other = scripted(reply(1)), scripted()
    monkeypatch.setenv("QUORATE_URL", f"{own.url}/")
    monkeypatch.setenv("QUORATE_TOKEN", "key")
    with pytest.raises(ValueError, match="is for QUORATE_URL"):
        quorate.Client([own.url, other.url])
    assert quorate.Client(own.url, timeout=PATIENCE).increment("n") == 1


@pytest.mark.parametrize("name", ["QUORATE_TOKEN", "QUORATE_TENANT"])
def test_an_empty_variable_selects_no_default(scripted, monkeypatch, name):
    monkeypatch.setenv("QUORATE_ISSUER_TOKEN_FILE", "token")
    monkeypatch.setenv(name, "")
    with pytest.raises(ValueError, match=f"{name} is empty"):
        quorate.Client(scripted().url)


def test_a_token_must_be_of_the_named_tenant(scripted, monkeypatch):
    gateway = scripted(*[reply({"tenant": "production"})] * 2, reply(1))
    monkeypatch.setenv("QUORATE_URL", gateway.url)
    monkeypatch.setenv("QUORATE_TOKEN", "key")
    monkeypatch.setenv("QUORATE_TENANT", "staging")
    with pytest.raises(quorate.PermissionDeniedError, match="production, not for staging"):
        quorate.Client(timeout=PATIENCE).increment("n")
    client = quorate.Client(tenant="production", timeout=PATIENCE)
    assert client.increment("n") == client.increment("n") == 1
    assert [request.command for request in gateway.requests] == ["GET", "GET", "POST", "POST"]


def test_a_rejected_certificate_is_not_retried(scripted, tls, monkeypatch):
    monkeypatch.setattr("time.sleep", lambda _: pytest.fail("the call was retried"))
    with pytest.raises(quorate.UnavailableError, match="certificate of https://"):
        scripted(reply(1), tls=tls).client().increment("n")


def test_another_gateway_is_tried_after_a_rejected_certificate(scripted, tls):
    urls = [scripted(tls=tls).url, scripted(reply(1)).url]
    with quorate.Client(urls, "token") as client:
        assert client.increment("n") == 1


def test_only_the_given_authority_is_trusted(scripted, tls, tmp_path, monkeypatch):
    gateway = scripted(reply(1), tls=tls)
    with pytest.raises(quorate.UnavailableError):
        gateway.client(timeout=0.5).increment("n")
    monkeypatch.setenv("QUORATE_CA", str(tmp_path / "ca"))
    assert gateway.client().increment("n") == 1
    assert len(gateway.requests) == 1


def test_a_server_that_fails_to_start_shows_its_log(tmp_path, monkeypatch):
    program = tmp_path / "broken"
    program.write_text("#!/bin/sh\necho no Java >&2\nexit 7\n")
    program.chmod(0o755)
    monkeypatch.setenv("QUORATE_COMMAND", str(program))
    with pytest.raises(RuntimeError, match="status 7\nno Java"), testing.server():
        pass


def test_a_directory_is_no_launcher(tmp_path, monkeypatch):
    monkeypatch.setenv("QUORATE_COMMAND", str(tmp_path))
    with pytest.raises(RuntimeError, match="is a directory"), testing.server():
        pass


def test_a_wrong_path_is_no_empty_store(quorate_tenant):
    url = quorate_tenant.url + "/v1"
    with quorate.Client(url, quorate_tenant.token, timeout=PATIENCE) as client:
        for call in (client.get, client.delete):
            with pytest.raises(quorate.QuorateError, match="check the gateway's URL"):
                call("a")


def test_tenants_are_separate(client, quorate_server):
    client.put("k", "v")
    with (
        quorate_server.tenant() as tenant,
        quorate.Client(token=tenant.token, timeout=PATIENCE) as other,
    ):
        assert other.get("k") is None


def test_closing_the_client_closes_what_it_opened(client):
    with quorate.Client(timeout=PATIENCE) as other:
        other.lock("job", ttl=600)
        watch, config = other.watch("a/"), other.live_map("a/")
    client.lock("job", ttl=600, wait=0)
    assert list(watch) == []
    assert config.failure.code == "closed"
    with pytest.raises(quorate.QuorateError, match="closed"):
        other.get("k")


@pytest.mark.parametrize("url", ["secret", "http://secret@127.0.0.1", "http://127.0.0.1?t=secret"])
def test_an_invalid_url_is_not_quoted(url):
    with pytest.raises(ValueError, match="URL") as raised:
        quorate.Client(url, "token")
    assert "secret" not in str(raised.value)
