import threading
from concurrent.futures import ThreadPoolExecutor
from queue import Queue

import httpx
import pytest
from fakes import PATIENCE, eventually, problem, reply, silence

import quorate
from quorate._renewal import Renewal

GRANTED = reply({"id": "7", "ttl_ms": 600_000})


class SkippingClock:
    """Stands still, except that a renewing thread skips its pauses once `running` is set."""

    def __init__(self, monkeypatch):
        self.now, self.running = 0, threading.Event()
        wait = Renewal.wait

        async def skip(renewal, timeout):
            if threading.current_thread().name != "quorate-lease":
                return await wait(renewal, timeout)
            self.running.wait()
            self.now += timeout
            return renewal.loss()

        monkeypatch.setattr("quorate._renewal.now", lambda: self.now)
        monkeypatch.setattr(Renewal, "wait", skip)


def test_a_lease_ends_its_keys(client):
    with client.lease(600) as lease:
        client.put("k", "v", lease=lease.id)
        client.put("l", "v", lease=lease)
        assert client.get("k").lease == client.get("l").lease == lease.id
    assert client.get("k") is None
    assert not lease.wait_lost()


def test_a_waiter_gets_a_higher_token_and_the_old_holder_is_fenced(client):
    with ThreadPoolExecutor() as threads, client.lock("a/../b", ttl=600) as first:
        with pytest.raises(quorate.LockHeldError):
            client.lock("a/../b", ttl=600, wait=0.05)
        waiter = threads.submit(client.lock, "a/../b", ttl=600)
        eventually(lambda: len(list(client.scan("locks/"))) == 2)
    assert waiter.result().fencing_token > first.fencing_token
    assert client.transaction(when=[waiter.result().while_held()])
    assert not client.transaction(when=[first.while_held()])


def test_the_end_of_the_block_reports_a_revoked_lock(client, quorate_tenant):
    headers = {"Authorization": f"Bearer {quorate_tenant.token}"}
    with pytest.raises(quorate.LeaseLostError), client.lock("job", ttl=600) as lock:
        httpx.delete(
            f"{quorate_tenant.url}/v1/leases/{lock.id}",
            headers=headers,
            timeout=PATIENCE,
            trust_env=False,
        )


def test_a_lease_is_renewed_beyond_its_ttl_until_the_server_drops_it(scripted, monkeypatch):
    clock = SkippingClock(monkeypatch)
    gateway, losses = scripted(*[GRANTED] * 4, problem(404, "lease_not_found")), Queue()
    gateway.client().lease(600).on_lost(losses.put)
    clock.running.set()
    assert losses.get(timeout=PATIENCE).code == "lease_not_found"
    assert clock.now > 600


def test_a_lease_is_lost_at_its_deadline_without_any_response(scripted, monkeypatch):
    monkeypatch.setattr("quorate._renewal.now", lambda: 0)
    lease = scripted(GRANTED, silence).client().lease(600)
    assert not lease.lost
    monkeypatch.setattr("quorate._renewal.now", lambda: 600)
    assert lease.lost


def test_a_waiter_shortens_its_polls_and_keeps_its_place(scripted):
    gateway = scripted(
        GRANTED,
        problem(400, "invalid_argument", field="wait"),
        problem(409, "lock_held"),
        reply({"key": "k", "fencing_token": 5}),
    )
    with gateway.client().lock("job", ttl=600):
        assert gateway.requests[-1].path == "/v1/locks/job?lease=7&wait=10000ms&keep=true"


def test_a_wait_outlasts_the_token_of_its_poll(scripted):
    gateway = scripted(
        GRANTED, problem(401, "token_expired"), reply({"key": "k", "fencing_token": 5})
    )
    client = quorate.Client(gateway.url, lambda: f"t{len(gateway.requests)}", timeout=PATIENCE)
    with client, client.lock("job", ttl=600):
        assert gateway.requests[-1].headers["Authorization"] == "Bearer t2"


def test_a_lock_is_lost_with_its_key(client, monkeypatch):
    clock = SkippingClock(monkeypatch)
    lock = client.lock("job", ttl=600)
    clock.running.set()
    eventually(lambda: clock.now > 600)
    lock.check()
    client.delete_prefix("locks/")
    eventually(lambda: lock.lost)
    with pytest.raises(quorate.LeaseLostError, match="lock_not_held"):
        lock.check()


def test_a_released_lock_guards_no_second_block(scripted):
    gateway = scripted(GRANTED, reply({"key": "k", "fencing_token": 5}))
    with gateway.client().lock("job", ttl=600) as lock:
        pass
    with pytest.raises(quorate.LeaseLostError), lock:
        pytest.fail("the block ran without the lock")


def test_closing_the_client_is_a_loss_for_a_holder(scripted):
    with scripted(GRANTED).client() as client:
        lease = client.lease(600)
    assert lease.lost


def test_a_lease_that_is_already_lost_is_not_returned(scripted, monkeypatch):
    gateway = scripted(GRANTED)
    monkeypatch.setattr("quorate._renewal.now", lambda: 600 * len(gateway.requests))
    with pytest.raises(quorate.LeaseLostError):
        gateway.client().lease(600)
