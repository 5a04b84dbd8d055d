"""Uses keys, transactions, watches, leases and locks through two Python clients of etcd."""

import asyncio
import sys

import aetcd
import etcd3gw


def by_json(port: int) -> None:
    client = etcd3gw.client(host="127.0.0.1", port=port)
    events, cancel = client.watch("json")
    assert client.create("json", "one")
    assert not client.create("json", "two")
    assert client.replace("json", "one", "three")
    assert client.get("json") == [b"three"]
    assert [next(events)["kv"]["value"] for _ in range(2)] == [b"one", b"three"]
    cancel()

    lease = client.lease(60)
    client.put("leased", "value", lease=lease)
    assert lease.refresh() == 60
    assert lease.keys() == [b"leased"]
    lease.revoke()
    assert client.get("leased") == []

    with client.lock("json-lock"):
        assert not client.lock("json-lock").acquire()


async def by_grpc(port: int) -> None:
    async with aetcd.Client(host="127.0.0.1", port=port) as client:
        watch = await client.watch(b"grpc")
        lease = await client.lease(60)
        await client.put(b"grpc", b"one", lease=lease.id)
        assert (await client.get(b"grpc")).value == b"one"
        await lease.revoke()
        events = aiter(watch)
        assert [(await anext(events)).kind for _ in range(2)] == ["PUT", "DELETE"]

        async with client.lock(b"grpc-lock") as lock:
            assert await lock.is_acquired()


if __name__ == "__main__":
    by_json(int(sys.argv[1]))
    asyncio.run(by_grpc(int(sys.argv[1])))
