import base64
import json
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

import pytest
from fakes import (
    PATIENCE,
    OnLoop,
    change,
    drop,
    event,
    eventually,
    page,
    problem,
    progress,
    reply,
    silence,
    stream,
)

import quorate


@pytest.fixture(params=[quorate.Client, OnLoop])
def pod(request, scripted, tmp_path, monkeypatch):
    """A client whose gateway issues `access-X` for the token `X`, for 900 seconds."""

    def issue(request):
        token = json.loads(request.body)["subject_token"]
        reply({"access_token": f"access-{token}", "expires_in": 900})(request)

    def serve(request):
        if request.path == "/v1/auth/token":
            pod.exchanges.append(json.loads(request.body))
            pod.issue(request)
        else:
            pod.bearers.append(request.headers["Authorization"].removeprefix("Bearer "))
            (pod.replies.pop(0) if pod.replies else reply(1))(request)

    pod = SimpleNamespace(
        file=tmp_path / "token", now=0, issue=issue, replies=[], exchanges=[], bearers=[]
    )
    pod.file.write_text("first\n")
    pod.kind = request.param
    monkeypatch.setattr("quorate._token_exchange.now", lambda: pod.now)
    monkeypatch.delenv("QUORATE_TOKEN", raising=False)
    monkeypatch.delenv("QUORATE_TENANT", raising=False)
    monkeypatch.setenv("QUORATE_URL", scripted(serve).url)
    monkeypatch.setenv("QUORATE_ISSUER_TOKEN_FILE", str(pod.file))
    with pod.kind(timeout=PATIENCE) as pod.client:
        yield pod


def test_concurrent_calls_share_one_exchange(pod):
    with ThreadPoolExecutor(4) as threads:
        list(threads.map(pod.client.increment, "abcd"))
    assert [exchange["tenant"] for exchange in pod.exchanges] == ["default"]
    assert pod.bearers == ["access-first"] * 4


def test_the_rotated_file_is_exchanged_before_the_expiry(pod):
    pod.client.increment("n")
    pod.file.write_text("second")
    pod.now = 700
    eventually(lambda: pod.client.increment("n") and pod.bearers[-1] == "access-second")
    assert len(pod.exchanges) == 2


def test_a_valid_token_outlasts_a_failed_exchange(pod, caplog):
    pod.client.increment("n")
    pod.issue, pod.now = problem(401, "unauthenticated"), 700
    eventually(lambda: pod.client.increment("n") and "not refreshed" in caplog.text)
    pod.client.increment("n")
    assert len(pod.exchanges) == 2
    pod.now = 900
    with pytest.raises(quorate.AuthenticationError, match="can't exchange"):
        pod.client.increment("n")


def test_a_call_works_at_exit_when_no_thread_can_start(pod, monkeypatch):
    def refuse(*_):
        raise RuntimeError("can't create new thread at interpreter shutdown")

    pod.client.increment("n")
    pod.now = 700
    monkeypatch.setattr("quorate._blocking.runtime.start_thread", refuse)
    assert pod.client.increment("n") == 1


def test_the_poll_after_an_expired_token_waits_only_for_the_time_that_is_left(pod, monkeypatch):
    def expire(request):
        pod.now = 15
        problem(401, "token_expired")(request)

    def time_out(request):
        paths.append(request.path)
        problem(409, "lock_held")(request)

    paths = []
    monkeypatch.setattr("quorate._lock.time", SimpleNamespace(monotonic=lambda: pod.now))
    pod.replies += [reply({"id": "7"}), expire, time_out]
    with pytest.raises(quorate.LockHeldError):
        pod.client.lock("job", ttl=600, wait=20)
    assert "wait=5000ms" in paths[0]
    assert len(pod.exchanges) == 2


def test_a_call_outlasts_a_late_rotation(pod):
    issue = pod.issue

    def reject_and_rotate(request):
        pod.file.write_text("second")
        pod.issue = issue
        problem(401, "unauthenticated")(request)

    pod.client.increment("n")
    pod.file.write_bytes(b"header.%b.signature" % base64.urlsafe_b64encode(b'{"exp": 100}'))
    pod.issue, pod.now = reject_and_rotate, 900
    pod.client.increment("n")
    assert pod.bearers == ["access-first", "access-second"]


def test_a_slow_exchange_does_not_extend_the_time_for_resending_a_write(pod, monkeypatch):
    monkeypatch.setattr("quorate._transport.now", lambda: 600 * (len(pod.exchanges) > 1))
    pod.replies += [drop, problem(401, "token_expired")]
    with pytest.raises(quorate.OutcomeUnknownError):
        pod.client.increment("n")
    assert len(pod.bearers) == 2


def test_a_rejected_token_is_exchanged_once(pod):
    pod.client.increment("n")
    pod.file.write_text("second")
    pod.replies += [problem(401, "unauthenticated")] * 2
    with pytest.raises(quorate.AuthenticationError):
        pod.client.increment("n")
    assert pod.bearers[1:] == ["access-first", "access-second"]


def test_the_error_of_an_exchange_is_not_that_of_the_call(pod):
    pod.issue = problem(404, "not_found")
    with pytest.raises(quorate.AuthenticationError):
        pod.client.get("k")
    pod.issue = drop
    with pod.kind(timeout=0.2) as client, pytest.raises(quorate.UnavailableError):
        client.put("k", "v")


def test_a_live_map_reports_no_failure_when_its_token_expires(pod, caplog):
    pod.replies += [
        page("1"),
        stream(progress(1), event("ended", 1, code="token_expired")),
        problem(401, "token_expired"),
        stream(change(2, "a"), progress(2), silence),
    ]
    config = pod.client.live_map("")
    eventually(lambda: "a" in config)
    assert not caplog.records


@pytest.mark.parametrize("content", [None, "", "secret\nsecret", "secret" * 20_000], ids=range(4))
def test_an_unusable_file_is_named_and_not_quoted(pod, content):
    pod.file.unlink()
    if content is not None:
        pod.file.write_text(content)
    with pytest.raises(quorate.AuthenticationError, match=str(pod.file)) as raised:
        pod.client.get("k")
    assert "secret" not in str(raised.value)


def test_an_argument_wins_over_the_token_variable_which_wins_over_the_file(pod, monkeypatch):
    monkeypatch.setenv("QUORATE_TOKEN", "key")
    for arguments in ({}, {"issuer_token_file": pod.file}):
        if arguments:
            monkeypatch.setenv("QUORATE_TENANT", "shop")
        with pod.kind(timeout=PATIENCE, **arguments) as client:
            client.increment("n")
    assert pod.bearers == ["key", "access-first"]
    assert [exchange["tenant"] for exchange in pod.exchanges] == ["shop"]
