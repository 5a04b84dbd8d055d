"""The comparisons of a transaction. All numbers of an absent key are 0."""

from typing import Literal

from ._encoding import Data, to_json
from ._lease import BaseLease, to_lease_id
from ._transaction import Comparison

type Relation = Literal["=", "!=", "<", "<=", ">", ">="]


def exists(key: Data) -> Comparison:
    return Comparison({"key": to_json(key), "exists": True})


def absent(key: Data) -> Comparison:
    return Comparison({"key": to_json(key), "exists": False})


def value(key: Data, relation: Relation, operand: Data) -> Comparison:
    """Compares the value as unsigned bytes. It is false for an absent key."""
    return Comparison({"key": to_json(key), "op": relation, "value": to_json(operand)})


def number(key: Data, relation: Relation, operand: int) -> Comparison:
    """Compares the value as a decimal integer. It is false for any other value."""
    return Comparison({"key": to_json(key), "op": relation, "number": operand})


def version(key: Data, relation: Relation, operand: int) -> Comparison:
    """Compares the number of writes since the key was created."""
    return Comparison({"key": to_json(key), "op": relation, "version": operand})


def create_revision(key: Data, relation: Relation, operand: int) -> Comparison:
    """Compares the revision at which the key was created."""
    return Comparison({"key": to_json(key), "op": relation, "create_revision": operand})


def mod_revision(key: Data, relation: Relation, operand: int) -> Comparison:
    """Compares the revision of the key's last write."""
    return Comparison({"key": to_json(key), "op": relation, "mod_revision": operand})


def count(prefix: Data, relation: Relation, operand: int) -> Comparison:
    """Compares the number of keys with the prefix."""
    return Comparison({"prefix": to_json(prefix), "op": relation, "count": operand})


def lease(key: Data, lease: BaseLease | int) -> Comparison:
    """Holds if the key is attached to the lease."""
    return Comparison({"key": to_json(key), "lease": str(to_lease_id(lease))})


def digest(prefix: Data, expected: str) -> Comparison:
    """Holds if the keys with the prefix are as they were when `op.scan` returned the digest."""
    return Comparison({"prefix": to_json(prefix), "digest": expected})
