import threading
import time

import pytest
from fakes import PATIENCE, change, event, problem, progress, silence, stream

import quorate
from quorate._blocking.connections import BlockingRoundTrip


def test_a_watch_has_puts_deletes_and_previous_records(client):
    watch = client.watch(key=b"\xff +", previous=True)
    client.put(b"\xff +", "line\u2028break")
    client.delete(b"\xff +")
    (put,), (delete,) = next(watch).changes, next(watch).changes
    assert put.record.text == delete.previous.text == "line\u2028break"
    assert delete.record is None


def test_a_watch_resumes_after_its_last_complete_event(scripted):
    gateway = scripted(
        stream(progress(1), change(2, "a"), change(3, "b")[:-1]),
        stream(progress(2), change(3, "b"), event("resync", 3, code="revision_compacted")),
    )
    watch = gateway.client().watch()
    assert [next(watch).position, next(watch).position] == ["2", "3"]
    assert gateway.requests[1].path == "/v1/watch?after=2"
    with pytest.raises(quorate.CompactedError):
        next(watch)


def test_a_revoked_token_ends_a_watch(scripted):
    gateway = scripted(
        stream(progress(1), event("ended", 1, code="unauthenticated")),
        problem(401, "unauthenticated"),
    )
    with pytest.raises(quorate.AuthenticationError):
        next(gateway.client().watch())


def test_an_idle_watch_outlasts_the_timeout_until_another_thread_closes_it(scripted, monkeypatch):
    send = BlockingRoundTrip.send

    async def shorten_the_timeout_after_the_headers(trip, request):
        response = await send(trip, request)
        request.extensions["timeout"]["read"] = 0.01
        return response

    monkeypatch.setattr(BlockingRoundTrip, "send", shorten_the_timeout_after_the_headers)
    gateway = scripted(stream(progress(1), silence))
    watch = gateway.client().watch()
    connections, start = len(gateway.requests), time.monotonic()
    threading.Timer(0.5, watch.close).start()
    assert list(watch) == []
    assert time.monotonic() - start < 40, "only the idle timeout woke the reader"
    assert len(gateway.requests) == connections


def test_the_idle_timeout_replaces_that_of_the_call(scripted, monkeypatch):
    monkeypatch.setattr("quorate._stream._IDLE_SECONDS", 0.01)
    start = time.monotonic()
    with pytest.raises(quorate.UnavailableError, match="lost its connection"):
        scripted(stream(silence)).client(timeout=2 * PATIENCE).watch()
    assert time.monotonic() - start < PATIENCE
