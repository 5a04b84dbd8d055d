import asyncio
import gc
import itertools
import os
import threading
from contextlib import suppress
from unittest.mock import patch

import httpx
import pytest
from fakes import (
    PATIENCE,
    change,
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

# Nothing expires during a test, so only the client can have cleaned up.
TTL = 3600


async def cancel_at(step, work):
    """Cancels at the loop's given callback, and at each later one, as anyio does.

    Returns whether the work lasted until that step.
    """
    loop, steps = asyncio.get_running_loop(), itertools.count()
    task, call_soon = asyncio.create_task(work), loop.call_soon
    accepted = []

    def count(*arguments, **options):
        if next(steps) >= step:
            call_soon(lambda: accepted.append(task.cancel()))
        return call_soon(*arguments, **options)

    with patch.object(loop, "call_soon", count):
        await asyncio.wait([task])
    await other_tasks_end()
    assert task.cancelled() == any(accepted), "a cancellation was swallowed"
    return task.cancelled() or task.result()


async def cancel_at_each_step(call):
    step = 0
    while await cancel_at(step, call()):
        step += 1
    assert step > 10
    return step


@pytest.fixture
def descriptors():
    """Counts open descriptors. The garbage collector would hide a leak."""
    gc.collect()
    gc.disable()
    yield lambda: len(os.listdir("/dev/fd"))
    gc.enable()


@in_loop
async def test_a_thousand_cancelled_waits_leave_nothing(client, quorate_tenant, caplog):
    holder = client.lock("held", ttl=TTL)

    async def wait_in_the_queue():
        with suppress(quorate.LockHeldError):
            await waiter.lock("held", ttl=TTL, wait=0.01)

    async def acquire_and_release():
        async with waiter.lock("free", ttl=TTL, wait=PATIENCE) as lock:
            lock.on_lost(print)

    async def hold_a_lease():
        async with waiter.lease(TTL):
            pass

    async with quorate.AsyncClient(timeout=PATIENCE) as waiter:
        calls = itertools.cycle([wait_in_the_queue, acquire_and_release, hold_a_lease])
        cancelled = 0
        while cancelled < 1000:
            cancelled += await cancel_at_each_step(next(calls))
            assert [record.lease for record in client.scan("locks/")] == [holder.id]
        leases = httpx.get(
            f"{quorate_tenant.url}/v1/leases",
            headers={"Authorization": f"Bearer {quorate_tenant.token}"},
            timeout=PATIENCE,
            trust_env=False,
        )
        assert [int(lease["id"]) for lease in leases.json()["items"]] == [holder.id]
    assert not caplog.records


@in_loop
async def test_a_cancelled_long_poll_leaves_the_queue(client):
    client.lock("job", ttl=TTL)
    async with quorate.AsyncClient(timeout=PATIENCE) as waiter:
        waiting = asyncio.create_task(waiter.lock("job", ttl=TTL))
        await until(lambda: len(list(client.scan("locks/"))) == 2)
        waiting.cancel()
        await other_tasks_end()
        assert len(list(client.scan("locks/"))) == 1


@pytest.mark.parametrize("kind", ["watch", "live_map"])
@in_loop
async def test_a_cancelled_opening_leaves_no_connection(
    scripted, tls, tmp_path, descriptors, kind, caplog
):
    def serve(request):
        (stream(progress(1), silence) if "watch" in request.path else page("1"))(request)

    async def open_and_close():
        async with getattr(client, kind)("a/"):
            pass

    url = scripted(serve, tls=tls).url
    async with quorate.AsyncClient(url, "token", ca=tmp_path / "ca", timeout=PATIENCE) as client:
        before = descriptors()
        await cancel_at_each_step(open_and_close)
        await until(lambda: descriptors() <= before)
    assert not caplog.records


@in_loop
async def test_a_cancellation_does_not_wait_for_the_grant_but_closing_does(scripted):
    cancelled = threading.Event()
    gateway = scripted(stream(lambda _: cancelled.wait(PATIENCE), '{"id": "7"}'), reply({}))
    async with gateway.async_client() as client:
        waiting = asyncio.create_task(client.lock("job", ttl=TTL))
        await until(lambda: gateway.requests)
        waiting.cancel()
        await asyncio.wait([waiting])
        assert len(gateway.requests) == 1
        cancelled.set()
    assert [(r.command, r.path) for r in gateway.requests[1:]] == [("DELETE", "/v1/leases/7")]
    assert len(asyncio.all_tasks()) == 1


@in_loop
async def test_cancelled_reads_of_a_watch_lose_no_event(scripted):
    gateway = scripted(stream(progress(0), *[change(i, "a") for i in range(50)], silence))
    async with gateway.async_client() as client, client.watch() as watch:
        positions = []
        for turns in itertools.cycle(range(8)):
            read = asyncio.ensure_future(anext(watch))
            for _ in range(turns):
                await asyncio.sleep(0)
            read.cancel()
            with suppress(asyncio.CancelledError):
                positions.append(int((await read).position))
            assert positions == list(range(len(positions)))
            if len(positions) == 40:
                break
    assert len(gateway.requests) == 1
