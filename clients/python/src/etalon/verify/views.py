"""Views: the sets of replicas that order the heights."""

from dataclasses import dataclass, field
from functools import cached_property
from typing import Any

from .exact_json import compact
from .hashing import tagged
from .shape import as_count, as_text


@dataclass(frozen=True)
class Replica:
    id: int
    organization: str
    consensus_key: str
    """An Ed25519 key in hex."""
    peer_id: str


@dataclass(frozen=True)
class Recovery:
    """Administrators replaced the replicas above `height`. Blocks that had been final above it are void."""

    view: int
    """The view that the recovery began."""
    height: int
    reason: str
    time_ms: int
    organizations: tuple[str, ...]
    """Those whose administrators signed."""


@dataclass(frozen=True)
class View:
    number: int
    replicas: tuple[Replica, ...]
    first_height: int = 1
    header_hash: bytes | None = None
    """Of the header in the link to this view."""
    recovery: Recovery | None = None
    link: dict[str, Any] | None = field(default=None, repr=False)

    @property
    def quorum(self) -> int:
        n = len(self.replicas)
        return (n + max(n - 1, 0) // 3 + 2) // 2

    @cached_property
    def hash(self) -> bytes:
        rows = [[r.id, r.organization, r.consensus_key, r.peer_id] for r in self.replicas]
        return tagged("etalon/view/1", compact([self.number, rows]).encode())


def read_replica(entry: dict[str, Any]) -> Replica:
    return Replica(
        as_count(entry.get("id"), "the id of a replica"),
        as_text(entry.get("organization"), "the organization of a replica"),
        as_text(entry.get("consensusKey"), "the consensusKey of a replica"),
        as_text(entry.get("peerId"), "the peerId of a replica"),
    )
