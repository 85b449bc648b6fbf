"""The suspensions that are in force for an instrument and its keys."""

from dataclasses import dataclass
from typing import Any

from .legal_status import instrument_in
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
    case: str = ""
    """The name by which `resume` closes it."""


def suspensions_of(state: State) -> list[Suspension]:
    """Returns the suspensions in force in the state `pki/instruments/<instrument>`, oldest first.

    Those of revoked and retired keys are left out. Raises `proof/not-proven` if the state is not of an instrument.
    """
    history: list[dict[str, Any]] = instrument_in(state)["history"]
    over = {entry["key"] for entry in history if entry["event"] in ("revoked", "retired")}
    closed = {position for entry in history for position in entry.get("closes", ())}
    counted = _counted(history)
    found = []
    for position, entry in counted.items():
        key, reason = entry["key"], entry["reason"]
        # After a vote back, pki 2.3.0 does not know that a case was closed, and keeps the instrument suspended for it.
        are_all_closed = closed.issuperset(at for at, it in counted.items() if it["key"] == key)
        if key not in over and (position not in closed or are_all_closed):
            reserved, case = entry.get("reserved", False), entry.get("case", reason)
            found.append(Suspension(key, entry["by"], reserved, entry["sinceMs"], reason, case))
    return found


def _counted(history: list[dict[str, Any]]) -> dict[int, dict[str, Any]]:
    """Returns the suspensions that no `resumed` or `lifted` entry has ended, by their positions."""
    counted: dict[int, dict[str, Any]] = {}
    for position, entry in enumerate(history):
        ended = [at for at, it in counted.items() if it["key"] == entry["key"]]
        if entry["event"] == "suspended":
            counted[position] = entry
        elif entry["event"] in ("resumed", "lifted"):
            if entry["event"] == "lifted":
                # An organization lifts its own suspensions, or if it has none, the ordinary ones.
                own = [at for at in ended if counted[at]["by"] == entry["by"]]
                ended = own or [at for at in ended if not counted[at].get("reserved")]
            counted = {at: it for at, it in counted.items() if at not in ended}
    return counted
