from concurrent.futures import ThreadPoolExecutor

import pytest
from fakes import eventually, page

import quorate
from quorate import compare, op


def test_any_bytes_are_a_key(client):
    keys = [b".", b"..", b"a//b", b"a/../b", b"/", b"a/", b"a b+c", b"%2F?#&", bytes(range(256))]
    for key in keys:
        client.put(key, key)
        assert client.get(key).value == key
        assert next(client.scan(key)).key == key
        assert client.transaction(then=[op.get(key)]).results == (client.get(key),)
    assert [record.key for record in client.scan()] == sorted(keys)
    assert all(client.delete(key) for key in keys)
    assert not client.delete("..")


def test_conditions(client):
    first = client.put("k", "1", if_revision=0)
    second = client.put("k", "", if_revision=first.mod_revision)
    for condition in ({"if_absent": True}, {"if_revision": 0}, {"if_revision": first.mod_revision}):
        with pytest.raises(quorate.PreconditionFailedError) as raised:
            client.put("k", "3", **condition)
        assert raised.value.current_revision == second.mod_revision
    with pytest.raises(quorate.PreconditionFailedError):
        client.put("absent", "", if_exists=True)
    assert client.get("k", revision=first.mod_revision).text == "1"
    assert client.get("k", stale=True).value == b""


def test_a_key_expires(client):
    client.put("k", "v", ttl=1)
    client.transaction(then=[op.put("t", "v", ttl=1)])
    eventually(lambda: not list(client.scan()))


def test_a_ttl_changes_without_the_value(client):
    lease = client.lease(600)
    first = client.put("k", "v", lease=lease)
    client.expire("k", 300, if_revision=first.mod_revision)
    assert 200 < client.ttl("k").seconds <= 300
    with pytest.raises(quorate.PreconditionFailedError):
        client.persist("k", if_revision=first.mod_revision)
    assert client.persist("k").version == 3
    assert client.ttl("k") == quorate.Expiry(None, lease.id)
    assert client.get("k").text == "v"
    client.transaction(then=[op.persist("k"), op.expire("k", 1)])
    eventually(lambda: client.ttl("k") is None)
    with pytest.raises(quorate.QuorateError, match="no such key"):
        client.expire("k", 1)


def test_the_callers_idempotency_key_is_used(client):
    for _ in range(2):
        client.append("log", "x", idempotency_key="first")
    assert client.get("log").text == "x"


def test_threads_share_a_client(client):
    with ThreadPoolExecutor(8) as threads:
        assert sorted(threads.map(client.increment, ["n"] * 40)) == list(range(1, 41))


def test_scans(client):
    keys = [b"k/%04d" % i for i in range(1100)]
    for i in range(0, len(keys), 100):
        client.transaction(then=(op.put(key, "v") for key in keys[i : i + 100]))
    assert [record.key for record in client.scan("k/", limit=1001, snapshot=True)] == keys[:1001]
    backwards = client.scan(start=keys[1], end=keys[3], reverse=True, keys_only=True)
    assert [(r.key, r.value) for r in backwards] == [(keys[2], b""), (keys[1], b"")]
    assert client.delete_prefix("k/") == len(keys)


def test_a_scan_continues_after_an_empty_page(scripted):
    gateway = scripted(page("1", next_page_token="next"), page("1", "a"))
    assert [record.key for record in gateway.client().scan()] == [b"a"]


def test_each_comparison_and_operation(client):
    lease = client.lease(600)
    _, written, number, rows = client.transaction(
        then=[
            op.put("a", "1", lease=lease),
            op.append("a", "0"),
            op.increment("a", 2),
            op.scan("a", limit=5),
        ]
    ).results
    assert (number, rows.count) == (12, 1)
    when = [
        compare.exists("a"),
        compare.absent("b"),
        compare.value("a", "<", "9"),
        compare.number("a", ">", 9),
        compare.version("a", ">=", 1),
        compare.create_revision("a", "=", written.create_revision),
        compare.mod_revision("a", "=", written.mod_revision),
        compare.lease("a", lease.id),
        compare.lease("a", lease),
        compare.count("a", "=", 1),
        compare.digest("a", rows.digest),
    ]
    assert client.transaction(when=when, then=[op.delete("b"), op.delete_prefix("a")]).results == (
        0,
        1,
    )
    failed = client.transaction(when=when, otherwise=[op.get("a")])
    assert not failed
    assert failed.results == (None,)


def test_a_number_with_a_line_break_fails_every_comparison(client):
    client.put("n", "10\n")
    for relation in ("=", "!="):
        assert not client.transaction(when=[compare.number("n", relation, 10)], then=[op.get("n")])


def test_a_transaction_reads_a_large_value(client):
    client.put("large", "x" * 100_000)
    assert len(client.transaction(then=[op.get("large")]).results[0].value) == 100_000
