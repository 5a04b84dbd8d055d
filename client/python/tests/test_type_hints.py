import inspect
from typing import get_type_hints

import pytest

import quorate


@pytest.mark.parametrize(
    ("call", "result"),
    [(quorate.Client.get, quorate.Record | None), (quorate.Client.scan, quorate.Scan)],
)
def test_a_program_can_read_the_hints_of_a_call(call, result):
    hints = get_type_hints(call)
    assert hints.pop("return") == result
    assert ["self", *hints] == list(inspect.signature(call).parameters)


def test_a_subclass_can_override_put_with_public_types():
    assert get_type_hints(quorate.Client.put)["lease"] == quorate.Lease | int | None
