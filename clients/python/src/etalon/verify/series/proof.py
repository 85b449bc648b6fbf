"""The form of a series, and the proof that its entries are those of the closings."""

import re
from dataclasses import dataclass
from typing import Any

from ..batch import fleet_leaf
from ..certificate import Chain
from ..exact_json import TooDeep, check_depth
from ..faults import Fault, TooLarge, require
from ..hashing import sha256, tagged
from ..header import TIME_MS_MAX
from ..reading import Record
from ..record_formats import parse_record
from ..records import open_part
from ..shape import as_count, as_hash, as_list, as_object, as_text, closed
from ..state import State, prove_state_file
from ..state_tree import check_entry
from ..text import file_text, length

DEPTH_MAX = 64
CHARACTERS_MAX = 33_554_432
CLOSINGS_MAX = 8192
ENTRIES_MAX = 131_072

_ID = re.compile("[A-Za-z0-9][A-Za-z0-9._:-]{0,95}")
_ZEROS = bytes(32)


@dataclass(frozen=True)
class Archive:
    """The closings that a series covers. Later ones may have added records."""

    organization: str
    archive: int
    opened_ms: int
    first_closing: int
    last_closing: int
    closed_ms: int
    """The time of the last closing."""


@dataclass(frozen=True)
class Shown:
    time_ms: int
    key: int
    record: Record
    closed_ms: int


@dataclass(frozen=True)
class ProvenSeries:
    instrument: str
    from_ms: int
    to_ms: int
    state: State
    archive: Archive
    closing_height: int
    start_ms: int | None
    """The time of the first closing, if the file leaves out what came before it."""
    shown: list[Shown]
    hidden: list[int | None]
    """The times of the hidden entries."""


def check_size(file: object) -> None:
    """Refuses a long or deep file before its JSON is read."""
    try:
        text = file_text(file)
    except Fault:
        return  # `open_file` reports it.
    if length(text) > CHARACTERS_MAX:
        raise TooLarge(f"a series has at most {CHARACTERS_MAX} characters")
    try:
        check_depth(text, DEPTH_MAX)
    except TooDeep as excess:
        raise TooLarge(f"the series has {excess}") from None


def as_time(value: object, what: str) -> int:
    time_ms = as_count(value, what)
    require(time_ms <= TIME_MS_MAX, f"{what} is after the year 9999")
    return time_ms


def prove_series(chain: Chain, document: dict[str, Any], newer_state: object) -> tuple[ProvenSeries, Chain]:
    """Returns what the file proves, and the chain with the links of its state files."""
    closed(document, "the series", "format instrument fromMs toMs states closings", "start")
    instrument = as_text(document["instrument"], "instrument")
    require(_ID.fullmatch(instrument), "instrument is not the id of an instrument")
    from_ms, to_ms = as_time(document["fromMs"], "fromMs"), as_time(document["toMs"], "toMs")
    require(from_ms < to_ms, "fromMs is not below toMs")
    closings = _closings(document["closings"])

    texts = closed(document["states"], "states", "instrument closing")
    files: list[object] = [as_text(texts[name], f"the state of the {name}") for name in ("closing", "instrument")]
    files += [] if newer_state is None else [newer_state]
    (closing, *states), learned = _prove_states(chain, files)
    if len(learned.views) > len(chain.views):
        # A later file may contain the recovery that left an earlier one behind.
        _prove_states(learned, files)
    require(closing.exists and closing.key.startswith("pki/closings/"), "the state file has no value for a closing")
    for state in states:
        require(
            state.exists and state.key == f"pki/instruments/{instrument}",
            f"the state file has no value for the instrument {instrument!r}",
        )

    last = as_object(closing.value, "the last closing")
    number, opened_ms, height = (as_count(last.get(name), name) for name in ("closing", "openedMs", "height"))
    first = number - len(closings) + 1
    require(first >= 1, "the series has more closings than its archive")
    digest = link = _ZEROS
    if "start" in document:
        start = closed(document["start"], "start", "digest link")
        digest, link = as_hash(start["digest"], "digest"), as_hash(start["link"], "link")
        require(not closings[0]["entries"], "the closing at the start has entries")
    times = [as_time(it["timeMs"], "the time of a closing") for it in closings]
    for it, time_ms in zip(closings, times, strict=True):
        digest = tagged("etalon/closing/1", digest + as_hash(it["root"], "root") + _u64(time_ms))
    require(digest == as_hash(last.get("digest"), "digest"), "the closings do not lead to the digest on the ledger")

    shown: list[Shown] = []
    hidden: list[int | None] = []
    for at, it in enumerate(closings):
        for member in it["entries"]:
            link = tagged("etalon/chain-link/1", link + _read_entry(member, instrument, times[at], shown, hidden))
        proof = closed(it["proof"], "proof", "siblings", "other")
        value = None if link == _ZEROS else _u64(first + at) + link
        try:
            check_entry(as_hash(it["root"], "root"), instrument, value, proof["siblings"], proof.get("other"))
        except Fault as fault:
            raise Fault(f"the entries are not those of closing {first + at}: {fault}") from None

    organization = as_text(last.get("organization"), "organization")
    archive = Archive(organization, as_count(last.get("archive"), "archive"), opened_ms, first, number, times[-1])
    newest, start_ms = max(states, key=lambda state: state.height), times[0] if "start" in document else None
    return ProvenSeries(instrument, from_ms, to_ms, newest, archive, height, start_ms, shown, hidden), learned


def _closings(member: object) -> list[dict[str, Any]]:
    closings = as_list(member, "closings")
    require(closings, "the series has no closings")
    if len(closings) > CLOSINGS_MAX:
        raise TooLarge(f"a series has at most {CLOSINGS_MAX} closings")
    lists = (closed(it, "a closing", "root timeMs proof entries")["entries"] for it in closings)
    if sum(len(as_list(entries, "entries")) for entries in lists) > ENTRIES_MAX:
        raise TooLarge(f"a series has at most {ENTRIES_MAX} entries")
    return closings


def _prove_states(chain: Chain, files: list[object]) -> tuple[list[State], Chain]:
    states = []
    for file in files:
        state, chain = prove_state_file(chain, *open_part(file, "state"))
        states.append(state)
    return states, chain


def _read_entry(member: object, instrument: str, closed_ms: int, shown: list[Shown], hidden: list[int | None]) -> bytes:
    """Adds an entry to one of the two lists, and returns its hash."""
    if isinstance(member, str):
        hidden.append(None)
        return as_hash(member, "a hidden entry")
    entry = as_list(member, "an entry")
    require(len(entry) in (2, 3), "an entry has neither two nor three parts")
    time_ms = as_time(entry[0], "the time of an entry")
    if len(entry) == 2:
        hidden.append(time_ms)
        leaf = as_hash(entry[1], "a leaf")
    else:
        key = as_count(entry[1], "the key of an entry")
        record = Record("ocmf", entry[2]) if isinstance(entry[2], str) else parse_record(entry[2])
        shown.append(Shown(time_ms, key, record, closed_ms))
        leaf = sha256(b"\0" + fleet_leaf(instrument, key, record))
    return tagged("etalon/chain-entry/1", _u64(time_ms) + leaf)


def _u64(count: int) -> bytes:
    return count.to_bytes(8, "big")
