from datetime import UTC, datetime

import httpx
import pytest
from fakes import reply

import quorate
from quorate._records import record_from_response


def test_every_read_of_a_change_has_its_time_and_author(client):
    with client.watch("k") as watch:
        client.put("k", "v")
        client.delete("k")
        client.put("k", "w")
        changes = []
        while len(changes) < 3:
            changes += next(watch).changes

    record = client.get("k")
    assert record.modified_by.user
    assert record.modified_at.tzinfo == UTC
    for other in (next(client.scan("k")), changes[2].record, client.history("k")[0].record):
        assert (other.modified_at, other.modified_by) == (record.modified_at, record.modified_by)
    assert (changes[1].record, changes[1].modified_by) == (None, record.modified_by)


def test_a_record_equals_one_that_was_built_without_an_author(client):
    write = client.put("k", "v")
    assert client.get("k") == quorate.Record(b"k", b"v", write.mod_revision, write.mod_revision, 1)


def test_the_history_has_writes_and_deletions_over_several_pages(client, monkeypatch):
    monkeypatch.setattr("quorate._keys._PAGE_VERSIONS", 2)
    for value in "abc":
        client.put(b"\xff k", value)
    client.delete(b"\xff k")

    def values(**options):
        return [one.record and one.record.text for one in client.history(b"\xff k", **options)]

    assert values() == [None, "c", "b", "a"]
    assert values(limit=3) == [None, "c", "b"]
    assert client.history("absent") == []
    with pytest.raises(ValueError, match="limit"):
        client.history("k", limit=0)


def test_expiries_jobs_and_kept_versions_are_decoded(scripted):
    at = "2026-12-31T14:05:00.120Z"
    record = {"key": "k", "value": "v", "mod_revision": 7, "create_revision": 7, "version": 1}
    items = [
        {"type": "delete", "revision": 9, "modified_at": at, "modified_by": {"expiry": True}},
        {"type": "put", "revision": 7, "record": record, "kept": True, "gap_after": True},
    ]
    items[1] |= {"time": at, "modified_by": {"user": "system/admin", "job": "12"}}

    with quorate.Client(scripted(reply({"items": items})).url, "token") as client:
        expired, restored = client.history("k")

    time = datetime(2026, 12, 31, 14, 5, 0, 120_000, UTC)
    assert expired == quorate.Version(9, None, time, quorate.Author(None), False, False)
    assert restored.modified_by == quorate.Author("system/admin", job=12)
    assert (restored.modified_at, restored.kept, restored.gap_after) == (time, True, True)


def test_the_name_in_a_header_is_percent_decoded():
    headers = {"ETag": '"2"', "Quorate-Create-Revision": "2", "Quorate-Version": "1"}
    headers |= {"Quorate-Modified-By": "zo%C3%AB+1", "Quorate-Modified-By-Api-Key": "2k5f"}
    record = record_from_response(b"k", httpx.Response(200, headers=headers))
    assert record.modified_by == quorate.Author("zoë+1", "2k5f")
