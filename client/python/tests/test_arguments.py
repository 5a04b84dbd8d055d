from datetime import timedelta

import pytest
from fakes import problem

import quorate
from quorate import op


@pytest.mark.parametrize(
    ("call", "message"),
    [
        (lambda c: c.put("k", "v", ttl="5m"), "ttl must be a number of seconds"),
        (lambda c: op.put("k", "v", ttl=timedelta(1)), "total_seconds"),
        (lambda c: c.lease("5m"), "ttl must be a number of seconds"),
        (lambda c: c.lock("job", wait="5m"), "wait must be a number of seconds"),
        (lambda c: c.put("k", "v", lease=c.lease), "a Lease or its id"),
        (lambda c: c.put("k", "v", idempotency_key=b"1"), "must be a str"),
        (lambda c: c.transaction(then=[quorate.WriteResult(1, 1, 1)]), "quorate.op"),
        (lambda c: c.transaction(when=[True]), "quorate.compare"),
        (lambda c: quorate.Client("http://127.0.0.1", b"token"), "token must be a str"),
    ],
)
def test_a_wrong_type_is_explained_before_any_request(scripted, call, message):
    gateway = scripted(problem(400, "invalid_argument"))
    with pytest.raises(TypeError, match=message):
        call(gateway.client())
    assert not gateway.requests
