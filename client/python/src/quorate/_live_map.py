"""A copy of a prefix in memory."""

import math
from collections.abc import Callable, ItemsView, Iterator, KeysView, Mapping, ValuesView
from functools import partial

from ._clock import now
from ._draft import Selection, Update
from ._encoding import require_seconds
from ._errors import QuorateError
from ._feed import Feed, State
from ._records import Record
from ._snapshot import Snapshot
from ._transport import Transport


class BaseLiveMap(Mapping[str, Record]):
    """The records below a prefix, by the rest of their keys, in no particular order.

    Each state has only whole transactions, and reads block only after a fork. Names that are not
    UTF-8 are decoded with `surrogateescape`.
    """

    def __init__(self, transport: Transport, selection: Selection) -> None:
        self._listeners: list[Callable[[Update], object]] = []
        self._runtime = transport.runtime
        self._new_feed = partial(Feed, transport, selection, notify=self._notify)
        self._feed = self._new_feed(State(Snapshot({}), now()))

    def snapshot(self) -> Mapping[str, Record]:
        """Returns one immutable state. Two reads of the map itself can see different states."""
        return self._state().records

    @property
    def age(self) -> float:
        """The seconds since the state was last known to be current."""
        current_at = self._state().current_at
        return now() - current_at

    @property
    def failure(self) -> QuorateError | None:
        """Why the map is not being updated, or None if it is."""
        if self._is_closed():
            return QuorateError("closed", "the live map was closed")
        return self._state().failure

    def add_listener(self, listener: Callable[[Update], object]) -> None:
        """Calls the listener after each update. Its exceptions are logged."""
        self._listeners.append(listener)

    def remove_listener(self, listener: Callable[[Update], object]) -> None:
        self._listeners.remove(listener)

    def __getitem__(self, name: str) -> Record:
        return self.snapshot()[name]

    def __iter__(self) -> Iterator[str]:
        return iter(self.snapshot())

    def __len__(self) -> int:
        return len(self.snapshot())

    # The inherited views would look each name up again, possibly in a later state.
    def keys(self) -> KeysView[str]:
        return self.snapshot().keys()

    def values(self) -> ValuesView[Record]:
        return self.snapshot().values()

    def items(self) -> ItemsView[str, Record]:
        return self.snapshot().items()

    def _state(self, patience: float = math.inf) -> State:
        """`patience` limits the seconds that a map may take to catch up after a fork."""
        return self._feed.state

    def _is_closed(self) -> bool:
        return self._feed.closed

    def _stop(self) -> None:
        self._feed.close()

    async def _wait_for(
        self, predicate: Callable[[Mapping[str, Record]], object], timeout: float
    ) -> Mapping[str, Record]:
        require_seconds("timeout", timeout)
        deadline = now() + timeout
        while not predicate((state := self._state(deadline - now())).records):
            if self._is_closed():
                raise QuorateError("closed", "the live map was closed")
            if not now() < deadline:
                reason = f"; it is not current: {state.failure}" if state.failure else ""
                raise TimeoutError(f"the live map did not reach the state in {timeout} s{reason}")
            await self._feed.wait_for_change(state, deadline - now())
        return state.records

    async def _notify(self, update: Update) -> None:
        for listener in self._listeners.copy():
            await self._runtime.notify(listener, update)
