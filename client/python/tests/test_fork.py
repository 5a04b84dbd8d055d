import asyncio
import multiprocessing
import threading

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


def test_only_a_map_that_follows_forks_notifies_a_child_that_has_not_used_it(client):
    following, lazy = threading.Event(), threading.Event()
    client.live_map("c/").add_listener(lambda _: lazy.set())
    client.live_map("c/", follow_forks=True).add_listener(lambda _: following.set())

    def in_child():
        client.put("c/a", "1")
        assert following.wait(PATIENCE)
        assert not lazy.is_set()

    run_in_child(in_child)


def test_a_child_reports_the_state_of_the_fork_as_not_current(scripted):
    def in_child():
        assert "after a fork" in str(config.failure)
        assert "a" in config

    gateway = scripted(page("1", "a"), stream(progress(1), silence), silence)
    with gateway.client().live_map("") as config:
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
