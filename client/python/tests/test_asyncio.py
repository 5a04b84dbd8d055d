import asyncio
import inspect
import threading
from unittest.mock import Mock, create_autospec

import pytest
from fakes import (
    PATIENCE,
    drop,
    event,
    in_loop,
    other_tasks_end,
    page,
    progress,
    reply,
    silence,
    stream,
    until,
)

import quorate


def test_both_clients_have_the_same_calls():
    def calls(kind):
        names = ["__init__", *(name for name in dir(kind) if not name.startswith("_"))]
        return {name: dict(inspect.signature(getattr(kind, name)).parameters) for name in names}

    blocking, suspending = calls(quorate.Client), calls(quorate.AsyncClient)
    del blocking["live_map"]["follow_forks"]
    for put in (blocking["put"], suspending["put"]):
        put["lease"] = put["lease"].replace(annotation=None)
    assert blocking == suspending


def test_a_mock_of_the_blocking_client_returns_no_coroutine():
    for mock in (Mock(spec=quorate.Client), create_autospec(quorate.Client, instance=True)):
        assert not inspect.isawaitable(mock.get("k"))


@in_loop
async def test_waiting_watches_need_no_threads_and_end_with_the_client(quorate_tenant):
    threads = set(threading.enumerate())
    async with quorate.AsyncClient(timeout=PATIENCE) as client:
        reads = [asyncio.ensure_future(anext(await client.watch("w/"), None)) for _ in range(40)]
        sums = await asyncio.gather(*(client.increment("n") for _ in range(40)))
        assert sorted(sums) == list(range(1, 41))
        assert set(threading.enumerate()) <= threads
    assert await asyncio.gather(*reads) == [None] * 40
    await other_tasks_end()


@in_loop
async def test_a_listener_can_close_the_client_which_is_a_loss_for_a_holder(client):
    other, results = quorate.AsyncClient(timeout=PATIENCE), asyncio.Queue()

    def cancel(_):
        raise asyncio.CancelledError

    async def close(_):
        await other.close()
        await results.put(config.failure)

    config, lock = await other.live_map("c/"), await other.lock("job", ttl=600)
    lock.on_lost(results.put)
    for listener in (lambda _: 1 / 0, cancel, close):
        config.add_listener(listener)
    client.put("c/a", "1")
    await other_tasks_end()
    assert [results.get_nowait().code for _ in range(2)] == ["lease_lost", "closed"]
    client.lock("job", ttl=600, wait=0)


@in_loop
async def test_a_write_fails_over_with_its_idempotency_key(scripted, tls):
    gateways = [scripted(tls=tls), scripted(drop), scripted(reply(7))]
    async with quorate.AsyncClient([g.url for g in gateways], "token", timeout=PATIENCE) as client:
        assert await client.increment("n") == 7
    lost, retry = (g.requests[0].headers["Idempotency-Key"] for g in gateways[1:])
    assert lost == retry


@in_loop
async def test_a_rejected_certificate_is_named(scripted, tls):
    async with scripted(tls=tls).async_client() as client:
        with pytest.raises(quorate.UnavailableError, match="certificate of https://"):
            await client.get("k")


@in_loop
async def test_an_error_between_two_reads_of_a_watch_is_raised(scripted):
    timed_out = threading.Event()
    end = event("resync", 1, code="revision_compacted")
    gateway = scripted(stream(progress(1), lambda _: timed_out.wait(PATIENCE), end))
    async with gateway.async_client() as client, client.watch() as watch:
        with pytest.raises(asyncio.TimeoutError):
            await asyncio.wait_for(anext(watch), 0.01)
        timed_out.set()
        await other_tasks_end()
        with pytest.raises(quorate.CompactedError):
            await anext(watch)


@in_loop
async def test_closing_the_client_ends_the_loading_of_a_map(scripted):
    gateway = scripted(page("1"), silence)
    async with gateway.async_client() as client:
        loading = asyncio.create_task(client.live_map(""))
        await until(lambda: len(gateway.requests) == 2)
    with pytest.raises(quorate.QuorateError, match="closed"):
        await asyncio.wait_for(loading, PATIENCE / 2)


def test_a_client_outlives_its_loop_and_a_map_reports_its_end(scripted):
    client = scripted(page("1"), stream(progress(1), silence), reply(1)).async_client()
    config = asyncio.run(client.live_map(""))
    assert config.failure.code == "closed"
    assert asyncio.run(client.increment("n")) == 1
    asyncio.run(client.close())


@in_loop
async def test_a_second_running_loop_is_rejected(scripted):
    async with scripted(reply(1)).async_client() as client:
        await client.increment("n")
        with pytest.raises(RuntimeError, match="another event loop"):
            await asyncio.to_thread(asyncio.run, client.increment("n"))
