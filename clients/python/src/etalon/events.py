"""Events of verified blocks, each with the position from which a listener resumes."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any, NamedTuple

from .verify import Block


class Position(NamedTuple):
    """The place of an event in the ledger."""

    height: int
    number: int
    """Counts all events of the block, from 0."""


@dataclass(frozen=True)
class LedgerEvent:
    """An event with the transaction that emitted it."""

    name: str
    data: Any
    transaction: str
    result: Any
    """The result of the transaction. That of `pki.anchor` has the measured values."""
    time_ms: int
    position: Position


def events_of(block: Block, contract: str | None, after: tuple[int, int] | None) -> Iterator[LedgerEvent]:
    """Yields the events of a block that belong to the contract and lie after the position."""
    emitted = ((transaction, event) for transaction in block.transactions for event in transaction.events)
    for number, (transaction, event) in enumerate(emitted):
        position = Position(block.height, number)
        if (contract is None or event.name.startswith(f"{contract}/")) and (after is None or position > tuple(after)):
            yield LedgerEvent(event.name, event.data, transaction.id, transaction.result, block.time_ms, position)
