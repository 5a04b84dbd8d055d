"""Runs aetcd for system-test/etcd-endurance. aetcd retries nothing, so this program does."""

import asyncio
import sys
from collections.abc import Awaitable, Callable

import aetcd
import grpc

WRITERS = 50
TTL_SECONDS = 45
PAUSE_SECONDS = 0.5
PATIENCE_SECONDS = 30

Check = Callable[[], Awaitable[None]]


def connect() -> aetcd.Client:
    address, user, secret = sys.argv[1:]
    host, port = address.split(":")
    return aetcd.Client(host, int(port), user, secret, connect_wait_timeout=PATIENCE_SECONDS)


class Activity:
    """A client that reports each error under a name."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.client = connect()

    async def retry[T](self, call: Callable[[aetcd.Client], Awaitable[T]]) -> T:
        while True:
            try:
                return await call(self.client)
            except (aetcd.ClientError, grpc.RpcError) as error:
                print(f"error {self.name}: {type(error).__name__}: {' '.join(str(error).split())}")
            await asyncio.sleep(PAUSE_SECONDS)

    async def keep_alive(self, lease: int) -> None:
        while (await self.retry(lambda client: client.refresh_lease(lease))).TTL > 0:
            await asyncio.sleep(TTL_SECONDS / 3)


async def start_watch() -> Check:
    activity = Activity("watch")
    first = await activity.client.put(b"python/quiet", b"first")

    async def next_event(client: aetcd.Client) -> aetcd.Event:
        # aetcd drops progress notifications, so there is no later revision to resume at.
        watch = await client.watch(b"python/quiet", start_revision=first.header.revision + 1)
        return await anext(aiter(watch))

    event = asyncio.create_task(activity.retry(next_event))

    async def check() -> None:
        await connect().put(b"python/quiet", b"last")
        assert (await event).kv.value == b"last"

    return check


async def start_lease() -> Check:
    activity = Activity("lease")
    lease = await activity.client.lease(TTL_SECONDS)
    await activity.client.put(b"python/leased", b"", lease=lease.id)
    renewals = asyncio.create_task(activity.keep_alive(lease.id))

    async def check() -> None:
        assert not renewals.done()
        assert await activity.retry(lambda client: client.get(b"python/leased")) is not None

    return check


async def start_lock() -> Check:
    holder = Activity("lease")
    held = holder.client.lock(b"python/lock", TTL_SECONDS)
    assert await held.acquire()
    renewals = asyncio.create_task(holder.keep_alive(held.lease.id))
    acquired = asyncio.create_task(Activity("lock").retry(lambda client: client.lock(b"python/lock", TTL_SECONDS).acquire(None)))

    async def check() -> None:
        assert not renewals.done()
        assert not acquired.done()
        await holder.retry(lambda client: client.revoke_lease(held.lease.id))
        assert await acquired

    return check


async def write_until(finish: asyncio.Task[str]) -> int:
    activity = Activity("write")
    rounds = 0

    async def write(writer: int) -> None:
        await activity.retry(lambda client: client.put(b"python/written/%d" % writer, b"%d" % rounds))

    while not finish.done():
        rounds += 1
        await asyncio.gather(*map(write, range(WRITERS)))
        await asyncio.sleep(PAUSE_SECONDS)
    written = await activity.client.get_prefix(b"python/written/")
    assert [int(key.value) for key in written] == [rounds] * WRITERS
    return rounds


async def main() -> None:
    checks = [await start_watch(), await start_lease(), await start_lock()]
    finish = asyncio.create_task(asyncio.to_thread(sys.stdin.read))
    rounds = asyncio.create_task(write_until(finish))
    print("ready")
    await finish
    await asyncio.wait_for(asyncio.gather(rounds, *(check() for check in checks)), PATIENCE_SECONDS)
    print(f"passed after {rounds.result()} rounds of writes")


if __name__ == "__main__":
    asyncio.run(main())
