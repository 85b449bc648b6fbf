"""Step 3: whether the counters run unbroken from one boundary of the period to the other."""

from dataclasses import dataclass, field, replace
from itertools import pairwise

from .findings import Period, SeriesFinding
from .records import Counted


@dataclass(frozen=True)
class Segment:
    """Records with one key and unbroken counters."""

    stream: str
    key: int
    first_counter: int
    last_counter: int
    first_ms: int
    last_ms: int


@dataclass
class Counters:
    streams: list[list[Counted]] = field(default_factory=list)
    segments: list[Segment] = field(default_factory=list)
    findings: list[SeriesFinding] = field(default_factory=list)
    opening_ms: list[int] = field(default_factory=list)
    """For each stream, the time of its opening record or else the begin."""
    closing_ms: list[int] = field(default_factory=list)


def _is_next_charge(before: Counted, record: Counted) -> bool:
    """Some meters write the same counter into every record. Each then has a whole charge, after the one before."""
    times = [
        ms for it in (before.content, record.content) for ms in it.begins_ms[:1] + it.ends_ms[-1:] if ms is not None
    ]
    return len(times) == 4 and times[0] < times[2] and times[1] <= times[2] <= times[3]


def follows(before: Counted, record: Counted) -> bool:
    is_same = (record.key, record.counter) == (before.key, before.counter)
    return record.counter == before.counter + 1 or (is_same and not _is_next_charge(before, record))


def last_until(times: list[int], time_ms: int) -> int:
    """Returns the position before the first time that is later, or the last position if none is."""
    return next((at for at, it in enumerate(times) if it > time_ms), len(times)) - 1


def enclosing(stream: list[Counted], period: Period) -> tuple[int, int]:
    """Returns the positions of the opening and the closing record. One that is missing is just outside the list."""
    times = [it.time_ms for it in stream]
    earlier = max((at for at, it in enumerate(times) if it < period.to_ms), default=-1)
    return last_until(times, period.from_ms), earlier + 1


def judge_counters(counted: list[Counted], period: Period) -> Counters:
    result = Counters()
    ordered = sorted(counted, key=lambda it: (it.stream, it.key, it.counter, it.time_ms))
    moving = {a.stream for a, b in pairwise(ordered) if a.stream == b.stream and a.counter != b.counter}
    for before, record in zip([None, *ordered], ordered, strict=False):
        if before is None or before.stream != record.stream:
            result.streams.append([])
        elif (before.key, before.counter) == (record.key, record.counter):
            code = "record-repeated" if before.signed == record.signed else "counter-conflict"
            if record.stream in moving or not _is_next_charge(before, record):
                result.findings.append(SeriesFinding(code, record.time_ms, record.counter))
            if code == "record-repeated":
                continue
        result.streams[-1].append(record)
    for stream in result.streams or [[]]:
        _judge_stream(stream, period, result)
    return result


def _judge_stream(stream: list[Counted], period: Period, result: Counters) -> None:
    opening, closing = enclosing(stream, period)
    result.opening_ms.append(stream[opening].time_ms if opening >= 0 else period.from_ms)
    result.closing_ms.append(stream[closing].time_ms if closing < len(stream) else period.to_ms)
    if opening < 0:
        result.findings.append(SeriesFinding("begin-unproven", period.from_ms))
    if closing == len(stream):
        result.findings.append(SeriesFinding("end-unproven", period.to_ms))
    before = None
    for it in stream[max(opening, 0) : closing + 1]:
        seam = before and _seam(before, it, period)
        result.findings += [seam] if seam else []
        if before is None or seam:
            result.segments.append(Segment(it.stream, it.key, it.counter, it.counter, it.time_ms, it.time_ms))
        else:
            result.segments[-1] = replace(result.segments[-1], last_counter=it.counter, last_ms=it.time_ms)
        before = it


def _seam(before: Counted, record: Counted, period: Period) -> SeriesFinding | None:
    if before.time_ms > period.to_ms >= record.time_ms:
        return SeriesFinding("counter-restarted", record.time_ms, record.counter)
    if follows(before, record):
        return None if record.key == before.key else SeriesFinding("key-changed", record.time_ms, record.counter)
    if record.counter > before.counter and record.time_ms >= before.time_ms:
        return SeriesFinding("counter-gap", before.time_ms, before.counter + 1, record.counter - before.counter - 1)
    return SeriesFinding("counter-restarted", record.time_ms, record.counter)
