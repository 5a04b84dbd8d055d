"""The parts and the result of a transaction."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any

import httpx

from ._encoding import Json
from ._records import Record, WriteResult
from ._request import Request, once
from ._transport import Transport


@dataclass(frozen=True)
class Rows:
    """The first records of a range. `digest` is None if `count` exceeds their number."""

    records: tuple[Record, ...]
    count: int
    digest: str | None


type Result = Record | WriteResult | Rows | int | None


@dataclass(frozen=True)
class Comparison:
    """A condition of a transaction, from `quorate.compare`."""

    members: Json


@dataclass(frozen=True)
class Operation:
    """A step of a transaction, from `quorate.op`."""

    name: str
    members: Json
    decode: Callable[[Any], Result]


@dataclass(frozen=True)
class TransactionResult:
    """True if all comparisons held. It has a result for each operation of the branch that ran."""

    succeeded: bool
    results: tuple[Result, ...]

    def __bool__(self) -> bool:
        return self.succeeded


async def commit(
    transport: Transport,
    when: Sequence[Comparison],
    then: Sequence[Operation],
    otherwise: Sequence[Operation],
    idempotency_key: str | None,
) -> TransactionResult:
    def decode(response: httpx.Response) -> TransactionResult:
        reply = response.json()
        steps = zip(then if reply["succeeded"] else otherwise, reply["results"], strict=True)
        results = tuple(step.decode(result[step.name]) for step, result in steps)
        return TransactionResult(reply["succeeded"], results)

    _require_all("when", when, Comparison, "compare")
    _require_all("then", then, Operation, "op")
    _require_all("otherwise", otherwise, Operation, "op")
    body = {
        "compare": [comparison.members for comparison in when],
        "success": [{step.name: step.members} for step in then],
        "failure": [{step.name: step.members} for step in otherwise],
    }
    # A transaction with an idempotency key can return only 64 KiB, and reads need no key.
    writes = any(step.name not in ("get", "range") for step in (*then, *otherwise))
    key = once(idempotency_key) if writes else None
    return await transport.call(Request("POST", "/v1/txn", body=body, idempotency_key=key), decode)


def _require_all(name: str, items: Sequence[object], kind: type, module: str) -> None:
    for index, item in enumerate(items):
        if not isinstance(item, kind):
            raise TypeError(
                f"{name}[{index}] must come from quorate.{module}, but is {type(item).__name__};"
                " a method of the client runs at once, outside the transaction"
            )
