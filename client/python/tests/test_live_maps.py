import asyncio
import math
import threading
from queue import Queue

import pytest
from fakes import PATIENCE, change, event, eventually, page, problem, progress, silence, stream

import quorate
from quorate import op


def test_listeners_get_the_differences_of_a_whole_transaction(client):
    client.transaction(then=[op.put("c/old", "1"), op.put("c/same", "1")])
    config, updates = client.live_map("c/"), Queue()
    before = config.snapshot()
    config.add_listener(lambda _: 1 / 0)
    config.add_listener(updates.put)
    client.transaction(then=[op.delete("c/old"), op.put("c/same", "1"), op.put(b"c/\xff", "2")])
    assert updates.get(timeout=PATIENCE).differences == (
        quorate.Difference("old", before["old"], None),
        quorate.Difference("\udcff", None, client.get("c/\udcff")),
    )
    assert config["same"].version == 2


@pytest.mark.parametrize("bound", [{"max_keys": 1}, {"max_bytes": 3}])
def test_a_map_above_its_bound_keeps_its_state_and_recovers(client, bound):
    client.put("a", "1")
    config = client.live_map("", **bound)
    client.put("b", "2")
    eventually(lambda: config.failure and config.failure.code == "range_too_large")
    assert set(config) == {"a"}
    with pytest.raises(quorate.QuorateError, match="range_too_large"):
        client.live_map("", **bound)
    client.delete("a")
    eventually(lambda: set(config) == {"b"} and not config.failure)


def test_the_steps_of_a_restore_stay_hidden(scripted):
    loaded = threading.Event()
    gateway = scripted(
        page("1", "a"),
        stream(
            progress(1), lambda _: loaded.wait(), change(2, "b"), progress(2, "restoring"), silence
        ),
    )
    with gateway.client().live_map("") as config:
        loaded.set()
        eventually(lambda: config.failure)
        assert set(config) == {"a"}


@pytest.mark.parametrize(
    "resumed", [problem(410, "revision_compacted"), stream(progress(1, data_id="other"), silence)]
)
def test_a_map_scans_again_if_its_position_is_lost(scripted, resumed):
    gateway = scripted(
        page("1", "a"), stream(progress(1)), resumed, page("9", "b"), stream(progress(9), silence)
    )
    with gateway.client().live_map("") as config:
        eventually(lambda: set(config) == {"b"})


def test_a_rejected_watch_fails_the_load(scripted):
    with pytest.raises(quorate.PermissionDeniedError):
        scripted(page("1"), problem(403, "permission_denied")).client().live_map("")


def test_a_map_outlives_unexpected_exceptions(scripted):
    def cancel(_):
        raise asyncio.CancelledError

    loaded = threading.Event()
    overflow = event("progress", 2, state="current", lag_ms=10**400)
    gateway = scripted(
        page("1"),
        stream(progress(1), lambda _: loaded.wait(), change(2, "a"), progress(2), overflow),
        page("9", "b"),
        stream(progress(9), silence),
    )
    with gateway.client().live_map("") as config:
        config.add_listener(cancel)
        loaded.set()
        eventually(lambda: set(config) == {"b"})


def test_a_wait_ends_with_the_state_the_timeout_or_the_map(scripted):
    waiting = threading.Event()
    events = stream(progress(1), lambda _: waiting.wait(), change(2, "a"), progress(2), silence)
    with scripted(page("1"), events).client().live_map("") as config:
        with pytest.raises(TimeoutError):
            config.wait_for(lambda state: "a" in state, 0.01)
        snapshot = config.wait_for(lambda state: waiting.set() or "a" in state, math.inf)
        assert config.get(b"a") == snapshot.get(b"a") == config["a"]
        with pytest.raises(quorate.QuorateError, match="closed"):
            config.wait_for(lambda _: threading.Timer(0.01, config.close).start(), math.inf)


def test_a_map_leaves_a_gateway_that_stays_unavailable(scripted):
    first = scripted(
        page("1", "a"),
        stream(progress(1), progress(2, "unavailable"), progress(3, "unavailable"), silence),
    )
    second = scripted(stream(change(4, "b"), progress(4), silence))
    with quorate.Client([first.url, second.url], "token", timeout=PATIENCE) as client:
        client.live_map("").wait_for(lambda state: set(state) == {"a", "b"}, PATIENCE)
    assert second.requests[0].path.endswith("after=3")
