import asyncio
import multiprocessing
import threading

import pytest
from fakes import PATIENCE, eventually, in_loop, page, progress, silence, stream

import quorate


def run_in_child(function):
    child = multiprocessing.get_context("fork").Process(target=function, daemon=True)
    child.start()
    child.join(2 * PATIENCE)
    assert child.exitcode == 0


def test_a_child_uses_the_client_and_leaves_the_parent_its_lock_and_watch(client):
    config, watch, lock = client.live_map("c/"), client.watch("c/"), client.lock("job", ttl=600)

    def count(key):
        assert [client.increment(key) for _ in range(20)] == list(range(1, 21))

    def in_child():
        count("c/child")
        eventually(lambda: "child" in config)
        assert lock.lost
        assert list(watch) == []
        client.close()

    child = multiprocessing.get_context("fork").Process(target=in_child, daemon=True)
    child.start()
    count("parent")
    child.join(PATIENCE)

    assert child.exitcode == 0
    assert client.transaction(when=[lock.while_held()])
    assert next(watch).changes[0].key == b"c/child"
    eventually(lambda: "child" in config)


def test_a_map_notifies_a_child_that_has_not_used_it(client):
    notified = threading.Event()
    config = client.live_map("c/")
    config.add_listener(lambda _: "a" in config and notified.set())

    def in_child():
        client.put("c/a", "1")
        assert notified.wait(PATIENCE)

    run_in_child(in_child)


def test_the_first_read_of_a_child_is_current(scripted):
    def in_child():
        assert list(config) == ["new"]
        assert config.failure is None

    of_parent = page("1", "old"), stream(progress(1), silence)
    of_child = page("2", "new"), stream(progress(2), silence)
    with scripted(*of_parent, *of_child).client().live_map("", follow_forks=True) as config:
        run_in_child(in_child)


def test_in_an_outage_a_child_reads_the_state_of_the_fork_as_not_current(scripted):
    def in_child():
        with pytest.raises(TimeoutError, match="not current"):
            config.wait_for(lambda state: "b" in state, 0)
        assert "a" in config
        assert isinstance(config.failure, quorate.UnavailableError)

    client = scripted(page("1", "a"), stream(progress(1), silence), silence).client()
    with client.live_map("") as config:
        # On a busy machine, the parent's load could exceed this timeout.
        object.__setattr__(client._session.transport, "timeout", 1)
        run_in_child(in_child)


@in_loop
async def test_a_child_uses_the_async_client_in_its_own_loop(quorate_tenant):
    async def in_child():
        await client.put("c/a", "1")
        assert lock.lost
        assert config.failure.code == "closed"
        assert [event async for event in watch] == []
        await client.close()

    async with (
        quorate.AsyncClient(timeout=PATIENCE) as client,
        client.live_map("c/") as config,
        client.watch("c/") as watch,
        client.lock("job", ttl=600) as lock,
    ):
        run_in_child(lambda: asyncio.run(in_child()))
        assert await client.transaction(when=[lock.while_held()])
        assert (await anext(watch)).changes[0].key == b"c/a"
        await config.wait_for(lambda state: "a" in state, PATIENCE)
