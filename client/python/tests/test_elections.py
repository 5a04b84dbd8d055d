from concurrent.futures import ThreadPoolExecutor

import pytest
from fakes import PATIENCE, eventually, in_loop

import quorate


def test_the_next_candidate_leads_after_a_resignation(client):
    assert client.leader("a/b") is None
    with ThreadPoolExecutor() as threads, client.campaign("a/b", "one", ttl=600) as first:
        with pytest.raises(quorate.NotElectedError):
            client.campaign("a/b", "impatient", ttl=600, wait=0.05)
        waiter = threads.submit(client.campaign, "a/b", b"\xff", ttl=600)
        eventually(lambda: len(list(client.scan("elections/"))) == 2)
        first.proclaim("uno")
        assert client.leader("a/b").text == "uno"

    second, leader = waiter.result(), client.leader("a/b")
    assert (leader.value, leader.lease) == (b"\xff", second.id)
    assert leader.fencing_token == second.fencing_token > first.fencing_token
    assert not client.transaction(when=[first.while_held()])
    with pytest.raises(quorate.LeaseLostError):
        first.proclaim("late")


def test_a_deposed_leader_can_not_proclaim(client):
    term = client.campaign("e", "one", ttl=600)
    client.delete_prefix("elections/")
    with pytest.raises(quorate.LeaseLostError):
        term.proclaim("two")


def test_an_observer_gets_each_leader_and_value_once(client):
    observed = client.observe("e")
    assert next(observed) is None
    with client.campaign("e", "one", ttl=600) as term:
        leader = client.leader("e")
        with pytest.raises(quorate.NotElectedError):
            client.campaign("e", "loser", ttl=600, wait=0.05)
        term.proclaim("two")

    assert next(observed) == leader
    assert next(observed).text == "two"
    assert next(observed) is None
    client.close()
    assert list(observed) == []


@pytest.mark.parametrize("name", ["", "a}b", "x" * 513])
def test_an_observer_rejects_a_name_that_no_election_can_have(client, name):
    with pytest.raises(ValueError, match="invalid election name"):
        next(client.observe(name))


@pytest.mark.parametrize("lease", ["0" * 16, "8" + "0" * 15])
def test_an_observer_ignores_a_key_that_the_server_ignores(client, lease):
    client.put("elections/{e}/" + lease, "nobody")
    assert client.leader("e") is None
    assert next(client.observe("e")) is None


def test_an_observer_continues_after_a_compaction_and_an_outage(client, monkeypatch):
    async def unavailable(*_):
        monkeypatch.undo()
        raise quorate.UnavailableError("unavailable", "no gateway responds")

    def compacted(_):
        monkeypatch.undo()
        term.proclaim("two")
        monkeypatch.setattr(quorate.AsyncScan, "open", unavailable)
        raise quorate.CompactedError("revision_compacted", "the position has left the history")

    term = client.campaign("e", "one", ttl=600)
    observed = client.observe("e")
    assert next(observed).text == "one"
    monkeypatch.setattr(quorate.Watch, "__next__", compacted)
    assert next(observed).text == "two"


@in_loop
async def test_asyncio_campaigns_and_observes(quorate_tenant):
    async with quorate.AsyncClient(timeout=PATIENCE) as client:
        observed = client.observe("e")
        assert await anext(observed) is None
        async with client.campaign("e", "one", ttl=600) as term:
            await term.proclaim("two")
            assert (await client.leader("e")).text == "two"
        leaders = [await anext(observed) for _ in range(3)]
        assert [leader and leader.text for leader in leaders] == ["one", "two", None]
    assert [leader async for leader in observed] == []
