"""A transaction that is ready to be sent."""

from dataclasses import dataclass, field


@dataclass(frozen=True)
class Transaction:
    """Signed bytes, which the network executes at most once, however often they are sent."""

    id: str
    valid_until_ms: int
    """The latest block time at which it can be executed, ms since 1970."""
    data: bytes = field(repr=False)
