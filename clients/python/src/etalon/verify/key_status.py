"""What the history of an instrument says about a time: the status of a key, the verification and the operators."""

from typing import Any

from .condition import condition_at
from .shape import as_integer, as_list, as_object


def key_status(instrument: dict[str, Any], number: int, key: dict[str, Any], time_ms: int) -> str:
    past = _past(instrument, time_ms)
    of_key = [entry.get("event") for entry in past if entry.get("key") == number]
    of_instrument = [entry.get("event") for entry in past if entry.get("key") is None]
    if "proposed" not in of_key and "activated" not in of_key:
        return "unknown"
    if "revoked" in of_key:
        return "revoked"
    if "retired" in of_key:
        return "retired"
    if "activated" not in of_key:
        return "proposed"
    if key.get("validUntilMs") is not None and as_integer(key["validUntilMs"], "validUntilMs") <= time_ms:
        return "expired"
    if is_suspended(instrument, number, time_ms) or is_suspended(instrument, None, time_ms):
        return "suspended"
    if measures(key) and _still(of_instrument, "seal-broken", "seal-renewed"):
        return "seal-broken"
    return "active"


def is_suspended(instrument: dict[str, Any], number: int | None, time_ms: int) -> bool:
    """Returns whether a key was suspended by itself, or with `None`, the whole instrument."""
    events = [entry.get("event") for entry in _past(instrument, time_ms) if entry.get("key") == number]
    return _still(events, "suspended", "resumed")


def cause_of(instrument: dict[str, Any], status: str, time_ms: int) -> str:
    """Returns a key's status, or `rejected` if that is why it counts as `seal-broken`."""
    is_rejected = status == "seal-broken" and condition_at(_history(instrument), time_ms).name == "rejected"
    return "rejected" if is_rejected else status


def is_verification_over(instrument: dict[str, Any], time_ms: int) -> bool:
    """Returns whether the period of verification had ended. Of those that had begun, the last one recorded counts."""
    periods = [entry for entry in _past(instrument, time_ms) if entry.get("event") == "verified"]
    return bool(periods) and as_integer(periods[-1].get("untilMs"), "untilMs") <= time_ms


def operators_since(instrument: dict[str, Any], height: int) -> list[object]:
    """Returns the organizations that operated the instrument in the block at a height, or later."""
    transfers = [entry for entry in _history(instrument) if entry.get("event") == "transferred"]
    later = [entry for entry in transfers if as_integer(entry.get("height"), "height") >= height]
    return [*(entry.get("from") for entry in later), instrument.get("operator")]


def _history(instrument: dict[str, Any]) -> list[dict[str, Any]]:
    return [as_object(entry, "an entry of the history") for entry in as_list(instrument.get("history"), "history")]


def _past(instrument: dict[str, Any], time_ms: int) -> list[dict[str, Any]]:
    return [entry for entry in _history(instrument) if as_integer(entry.get("sinceMs"), "sinceMs") <= time_ms]


def measures(key: dict[str, Any]) -> bool:
    return "measure" in as_list(key.get("usages"), "usages")


def _still(events: list[Any], begin: str, end: str) -> bool:
    return [event for event in events if event in (begin, end)][-1:] == [begin]
