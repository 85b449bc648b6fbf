"""An instrument's legal status at any time, computed from its proven state."""

import math
from dataclasses import dataclass
from typing import Any

from .errors import EtalonError
from .verify import State
from .verify.condition import condition_at, earlier_of
from .verify.coverage import LASTING, is_after_proof
from .verify.key_status import is_suspended, key_status, measures


@dataclass(frozen=True)
class LegalStanding:
    """An instrument's legal status at one time."""

    status: str
    """`verified` and `repaired` allow its use. The others are `rejected`, `seal-broken`, `expired`, `suspended`,
    `removed` and `unknown`."""
    condition: str
    """What the status would be without a suspension or removal."""
    since_ms: int | None
    """When the condition began."""
    until_ms: int | None
    """When the verification, or the use after a repair, ends or ended (exclusive)."""
    due_ms: int | None
    """The deadline for repairing a rejected instrument, or for verifying a repaired one."""


def instrument_in(state: State) -> dict[str, Any]:
    if not state.key.startswith("pki/instruments/") or not state.exists:
        raise EtalonError("proof/not-proven", f"{state.key} does not contain an instrument")
    instrument: dict[str, Any] = state.value
    return instrument


def legal_status_of(state: State, time_ms: int) -> LegalStanding:
    """Returns the legal status at a time, by the state `pki/instruments/<instrument>`.

    A state from a file answers up to `state.time_ms`, and one from a replica up to now. For a later time, the status is
    `unknown`, unless it is `expired` or `removed`. Raises `proof/not-proven` if the state is not of an instrument.
    """
    instrument = instrument_in(state)
    keys = [key for key in instrument["keys"] if measures(key)] or instrument["keys"]
    statuses = [key_status(instrument, key["number"], key, time_ms) for key in keys]
    out_of_use = ("revoked", "retired", "unknown", "proposed")
    in_use = [key for key, status in zip(keys, statuses, strict=True) if status not in out_of_use]

    condition, since_ms, until_ms, due_ms = condition_at(instrument["history"], time_ms)
    key_end = max(
        (math.inf if key["validUntilMs"] is None else key["validUntilMs"] for key in in_use), default=math.inf
    )
    until_ms = earlier_of(until_ms, None if key_end == math.inf else int(key_end))
    if until_ms is not None and until_ms <= time_ms and condition not in ("rejected", "seal-broken"):
        condition, since_ms = "expired", until_ms

    moves = [
        it["event"]
        for it in instrument["history"]
        if it["event"] in ("entered", "removed") and it["sinceMs"] <= time_ms
    ]
    is_removed = all(it in ("revoked", "retired") for it in statuses) if keys else moves[-1:] == ["removed"]
    are_keys_suspended = bool(in_use) and all(is_suspended(instrument, key["number"], time_ms) for key in in_use)
    status = condition
    if is_removed:
        status = "removed"
    elif are_keys_suspended or is_suspended(instrument, None, time_ms):
        status = "suspended"
    if status not in LASTING and is_after_proof(state, time_ms):
        status = "unknown"
    return LegalStanding(status, condition, since_ms, until_ms, due_ms)
