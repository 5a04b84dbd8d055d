import multiprocessing

from fakes import PATIENCE, eventually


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
