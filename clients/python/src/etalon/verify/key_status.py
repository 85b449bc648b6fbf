"""The status of the key of an instrument at a time."""

from typing import Any

from .shape import as_integer, as_list, as_object


def key_status(instrument: dict[str, Any], number: int, key: dict[str, Any], time_ms: int) -> str:
    history = [as_object(entry, "an entry of the history") for entry in as_list(instrument.get("history"), "history")]
    past = [entry for entry in history if as_integer(entry.get("sinceMs"), "sinceMs") <= time_ms]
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
    if _still(of_key, "suspended", "resumed") or _still(of_instrument, "suspended", "resumed"):
        return "suspended"
    if measures(key) and _still(of_instrument, "seal-broken", "seal-renewed"):
        return "seal-broken"
    return "active"


def measures(key: dict[str, Any]) -> bool:
    return "measure" in as_list(key.get("usages"), "usages")


def _still(events: list[Any], begin: str, end: str) -> bool:
    return [event for event in events if event in (begin, end)][-1:] == [begin]
