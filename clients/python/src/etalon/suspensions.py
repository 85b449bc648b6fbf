"""The suspensions that are in force for an instrument and its keys."""

from dataclasses import dataclass
from typing import Any

from .errors import EtalonError
from .verify import State


@dataclass(frozen=True)
class Suspension:
    """A suspension that has not been lifted."""

    key: int | None
    """The key number, or `None` if the whole instrument is suspended."""
    by: str
    """The organization that imposed it."""
    reserved: bool
    """Whether only that organization or an NMI can lift it."""
    since_ms: int
    reason: str


def suspensions_of(state: State) -> list[Suspension]:
    """Returns the suspensions in force in the state `pki/instruments/<instrument>`, oldest first.

    Those of revoked and retired keys are left out. Raises `proof/not-proven` if the state is not of an instrument.
    """
    if not state.key.startswith("pki/instruments/") or not state.exists:
        raise EtalonError("proof/not-proven", f"{state.key} does not contain an instrument")
    history: list[dict[str, Any]] = state.value["history"]
    found: list[Suspension] = []
    for entry in history:
        event, key, by = entry["event"], entry["key"], entry["by"]
        ended = [it for it in found if it.key == key]
        if event == "suspended":
            found.append(Suspension(key, by, entry.get("reserved", False), entry["sinceMs"], entry["reason"]))
        elif event == "resumed":
            found = [it for it in found if it not in ended]
        elif event == "lifted":
            # An organization lifts its own suspensions, or if it has none, the ordinary one.
            ended = [it for it in ended if it.by == by] or [it for it in ended if not it.reserved]
            found = [it for it in found if it not in ended]
    over = {entry["key"] for entry in history if entry["event"] in ("revoked", "retired")}
    return [it for it in found if it.key not in over]
