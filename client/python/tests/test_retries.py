import pickle
import socket
import time

import pytest
from fakes import PATIENCE, drop, eventually, problem, reply, silence, stream

import quorate
from quorate._blocking.connections import BlockingRoundTrip
from quorate._blocking.runtime import run
from quorate._request import Request


@pytest.mark.parametrize(
    "failure", [drop, silence, reply("<html>", 502), problem(504, "outcome_unknown")]
)
def test_a_write_fails_over_with_its_idempotency_key(scripted, failure, monkeypatch):
    first, second = scripted(failure), scripted(reply(7))
    send = BlockingRoundTrip.send

    async def skip_the_silence(trip, request):
        assert request.extensions["timeout"]["read"] <= PATIENCE / 2
        if failure is silence and request.url.port == first.server_port:
            request.extensions["timeout"]["read"] = 0.01
        return await send(trip, request)

    monkeypatch.setattr(BlockingRoundTrip, "send", skip_the_silence)
    with quorate.Client(f"{first.url}, {second.url}/", "token", timeout=PATIENCE) as client:
        assert client.increment("n") == 7
        client.increment("n")
    eventually(lambda: first.requests)
    lost, retry, other = (r.headers["Idempotency-Key"] for r in first.requests + second.requests)
    assert lost == retry != other


@pytest.mark.parametrize(
    "rejection",
    [problem(401, "unauthenticated"), problem(507, "key_quota_exceeded"), reply("", 404)],
)
def test_a_rejected_retry_leaves_the_outcome_unknown(scripted, rejection):
    gateway = scripted(drop, rejection)
    with pytest.raises(quorate.OutcomeUnknownError) as raised:
        gateway.client().delete("k")
    error = pickle.loads(pickle.dumps(raised.value))
    assert error.outcome_unknown
    assert error.idempotency_key == gateway.requests[0].headers["Idempotency-Key"]


def test_a_write_without_an_idempotency_key_is_resent_only_until_it_may_be_applied(scripted):
    gateway = scripted(problem(503, "unavailable"), drop, reply(1))
    with gateway.client() as client, pytest.raises(quorate.OutcomeUnknownError):
        run(client._session.transport.call(Request("PUT", "/v1/kv/k"), lambda _: None))
    assert len(gateway.requests) == 2


def test_a_deduplicated_error_settles_the_outcome(scripted):
    with pytest.raises(quorate.PreconditionFailedError):
        scripted(drop, problem(412, "precondition_failed")).client().put("k", "v", if_absent=True)


def test_a_write_that_was_never_sent_has_a_known_outcome():
    with socket.socket() as not_listening:
        not_listening.bind(("127.0.0.1", 0))
        url = f"http://127.0.0.1:{not_listening.getsockname()[1]}"
        with pytest.raises(quorate.UnavailableError) as raised:
            quorate.Client(url, "token", timeout=0.2).put("k", "v")
    assert not raised.value.outcome_unknown


def test_the_deadline_ends_a_slow_response(scripted):
    gateway = scripted(stream(*["x", lambda _: time.sleep(0.02)] * 1000))
    with pytest.raises(quorate.UnavailableError):
        gateway.client(timeout=0.3).get("k")


@pytest.mark.parametrize(("status", "code"), [(404, "http_404"), (200, "invalid_response")])
def test_the_page_of_a_proxy_is_no_result(scripted, status, code):
    with pytest.raises(quorate.QuorateError, match=code):
        scripted(reply("<html>", status)).client().get("k")


def test_a_write_is_not_resent_after_its_response_may_have_expired(scripted, monkeypatch):
    gateway = scripted(drop, reply(2))
    monkeypatch.setattr("quorate._transport.now", lambda: 600 * len(gateway.requests))
    with pytest.raises(quorate.OutcomeUnknownError):
        gateway.client(timeout=3600).increment("n")
    assert len(gateway.requests) == 1
