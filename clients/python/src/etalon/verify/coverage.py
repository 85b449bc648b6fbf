"""How far a proof reaches: up to the time of its block, or up to now if a replica has just served it."""

import time

from .state import State

CLOCK_MARGIN_MS = 300_000
"""How far a time may lie after a proof's block, and still be covered. It allows for clocks that differ."""

LASTING = frozenset(("revoked", "retired", "removed", "expired"))
"""The statuses that rule out later times too. A suspension, a rejection or a broken seal may have ended since."""


def is_after_proof(state: State, time_ms: int) -> bool:
    return time_ms > state.time_ms + CLOCK_MARGIN_MS and (not state.is_current or is_in_future(time_ms))


def is_in_future(time_ms: int) -> bool:
    return time_ms > time.time_ns() // 1_000_000 + CLOCK_MARGIN_MS
