"""The signed time of a record that was anchored alone, and the verdict on its key by what is known today."""

from dataclasses import dataclass
from typing import Any, Literal

from .errors import EtalonError
from .events import LedgerEvent
from .verify import State
from .verify.coverage import LASTING, is_after_proof, is_in_future
from .verify.key_status import cause_of, key_status

# Local times are between 12 hours behind UTC and 14 hours ahead of it.
_BEHIND_MS_MAX = 12 * 3_600_000
_AHEAD_MS_MAX = 14 * 3_600_000

_REASONS = {
    "active": "the key was entitled at the time of the record",
    "revoked": "the key was already revoked at the time of the record",
    "retired": "the key was already retired at the time of the record",
    "expired": "the key had expired at the time of the record",
    "suspended": "the key was suspended at the time of the record",
    "seal-broken": "the seal was broken at the time of the record",
    "rejected": "the instrument had been rejected at the time of the record",
}
_NOT_YET = "the key was not yet active at the time of the record"
_LATE = "the record is dated before the revocation, but was not anchored by then; a stolen key can state any time"
_NOT_ANCHORED = (
    "the key is revoked, and nothing shows that the record was anchored by then; a stolen key can state any time"
)
_AFTER_PROOF = "the record is dated later than what is known about its key"
_SOME_ZONES = "the time zone is not signed, and the key was entitled only at some of the possible times"
_NO_ZONE = "the time zone is not signed, and the key was entitled at none of the possible times"


@dataclass(frozen=True)
class SignedTime:
    """The time of measurement. Of a record with several readings, it is that of the last one."""

    time_ms: int
    """Since 1970. If `is_local`, it is what the clock of the instrument showed, read as if it were UTC."""
    is_local: bool
    """Whether the signature covers a local time without its zone."""
    clock: str
    """`synchronized`, `relative`, `informative`, or `unknown` if the clock was not set."""


@dataclass(frozen=True)
class KeyVerdict:
    """Whether a key was entitled to sign a record, by the events up to the height of a state."""

    verdict: Literal["entitled", "not-entitled", "undecided"]
    status: str
    reason: str
    """For people. Its words may change."""


def signed_time_of(event: LedgerEvent) -> SignedTime | None:
    """Returns the time that the record of an event `pki/anchored` signs, if it signs one."""
    _require_anchored(event)
    quality, local_ms = event.result["quality"], event.result["legal"].get("localMs")
    if quality["timeMs"] is None:
        return None
    return SignedTime(quality["timeMs"] if local_ms is None else local_ms, local_ms is not None, quality["clock"])


def judge_anchored(state: State, event: LedgerEvent) -> KeyVerdict:
    """Judges the key of an event `pki/anchored` by the state `pki/instruments/<instrument>`.

    An event `measuring/measured` with signed raw data counts as a record without a signed time.
    The verdict in the event does not know later events, such as a revocation that dates back. Raises `proof/too-old` if
    the state is older than the event, and `proof/not-proven` if it is of another instrument.
    """
    signer = event.data.get("signed") if event.name == "measuring/measured" else None
    if signer is None:
        _require_anchored(event)
    named = signer or event.data
    instrument, number, height = named["instrument"], named["key"], event.position.height
    if state.height < height:
        message = f"the state is from height {state.height}, but the record was anchored later, at height {height}"
        raise EtalonError("proof/too-old", message)
    if state.key != f"pki/instruments/{instrument}" or not state.exists:
        raise EtalonError("proof/not-proven", f"{state.key} does not contain key {number} of {instrument}")
    key = state.value["keys"][number - 1]
    legal = event.result["legal"] if signer is None else {"timeMs": event.time_ms}

    times = [legal["timeMs"]]
    if "localMs" in legal:
        first, last = legal["localMs"] - _AHEAD_MS_MAX, min(legal["localMs"] + _BEHIND_MS_MAX, event.time_ms)
        # The status changes only at these times.
        changes = [*(entry["sinceMs"] for entry in state.value["history"]), key["validUntilMs"] or first]
        times = [first, *(time for time in changes if first < time <= last)]
    statuses = [key_status(state.value, number, key, time) for time in times]

    if key_status(state.value, number, key, event.time_ms) == "revoked":
        revocations = (it for it in state.value["history"] if it["event"] == "revoked" and it["key"] == number)
        is_late = times[0] < min(it["sinceMs"] for it in revocations)
        return KeyVerdict("not-entitled", "revoked", _LATE if is_late else _REASONS["revoked"])
    status = next((it for it in statuses if it != "active"), "active")
    if is_after_proof(state, times[0]) and status not in LASTING:
        return KeyVerdict("undecided", status, _AFTER_PROOF)
    if status == "active":
        return KeyVerdict("entitled", status, _REASONS[status])
    if "active" in statuses:
        return KeyVerdict("undecided", status, _SOME_ZONES)
    if "localMs" in legal and status != "revoked":
        return KeyVerdict("not-entitled", status, _NO_ZONE)
    return KeyVerdict("not-entitled", status, _REASONS.get(cause_of(state.value, status, times[0]), _NOT_YET))


def judge_unanchored(answer: dict[str, Any]) -> KeyVerdict:
    """Judges the key of a record by the answer to the query `pki.verify`. Check the signature's verdict too.

    The query believes the record's own time, which a stolen key can choose, so this answers `undecided` for a revoked
    key. If the record was anchored, pass its event to `judge_anchored` instead. For a record without a signed time,
    give the query the present as `timeMs`, because it has no clock, and would overlook that the key has expired.
    """
    legal, quality = answer["legal"], answer["quality"]
    verdict, status = legal["verdict"], legal["status"]
    is_undated = legal["timeMs"] is None and (quality["timeMs"] is None or quality["clock"] == "unknown")
    if "measure" not in legal["usages"]:
        return KeyVerdict("not-entitled", status, "the key may not sign measurements")
    if legal["invalidSinceMs"] is not None and (verdict != "not-entitled" or is_undated):
        return KeyVerdict("undecided", status, _NOT_ANCHORED)
    if status not in LASTING and is_in_future(legal["timeMs"] or 0):
        return KeyVerdict("undecided", status, _AFTER_PROOF)
    return KeyVerdict(verdict, status, _SOME_ZONES if verdict == "undecided" else _REASONS.get(status, _NOT_YET))


def _require_anchored(event: LedgerEvent) -> None:
    if event.name != "pki/anchored":
        raise EtalonError("proof/not-proven", f"the event {event.name} does not belong to a single record")
