"""The energy of a register with transactions: the sum of those that end in a period, each counted once."""

from decimal import Decimal
from itertools import pairwise

from .findings import Period
from .increase import Bounds, first_from
from .sources import Placed, Report, Step, rise, rises_steadily
from .values import total

SESSION_APART_MS = 300_000


def transactions(
    values: list[Placed], asked: Period, period: Period, report: Report
) -> tuple[list[Step], Bounds, list[Step]]:
    """Returns the steps, the bounds that hold if no record is missing, and each session up to its last end."""

    def is_due(it: Placed) -> bool:
        return period.has(it.value.time_ms) and it.value.time_ms < asked.to_ms

    steps: list[Step] = []
    of_register: list[Step] = []
    arguable: list[Step | None] = []
    open_by_meter: dict[int, Placed] = {}
    end_by_begin: dict[object, Placed] = {}
    ends = set()
    sessions: dict[object, Step] = {}
    for it in values:
        if it.value.mark == "begin":
            open_by_meter[it.meter] = it
        if it.value.mark != "end":
            continue
        opened = open_by_meter.pop(it.meter, None)
        if it.key in ends:
            continue
        ends.add(it.key)
        begin = opened if opened and opened.run == it.run else None
        earlier = end_by_begin.get(begin.key) if begin else None
        if begin:
            end_by_begin[begin.key] = it
        if not is_due(it):
            if period.has(it.value.time_ms):
                arguable.append((begin, it) if begin else None)
        elif begin is None:
            report("begin-missing", it)
        else:
            steps.append((earlier or begin, it))
            sessions[begin.key] = (begin, it)
            # Transactions that each count from zero claim no part of a common register.
            if begin.value.kwh > 0:
                of_register.append(steps[-1])
            if earlier and not is_due(earlier):
                arguable.append((begin, earlier))
    for it in _overlapping(of_register):
        report("value-decreasing", it)
    least = total(rise(step) for step in steps if step[1].value.time_ms != asked.from_ms)
    known = [step for step in arguable if step]
    most = total(map(rise, steps + known)) if len(known) == len(arguable) else None
    return steps, (least, most), list(sessions.values())


def sessions_at(sessions: list[Step], when: int) -> list[Step]:
    """Returns the sessions that `True` or a time can mean. One that includes the time goes before those near it."""

    def within(margin_ms: int) -> list[Step]:
        return [it for it in sessions if it[0].value.time_ms - margin_ms <= when <= it[1].value.time_ms + margin_ms]

    return sessions if when is True else within(0) or within(SESSION_APART_MS)


def _overlapping(steps: list[Step]) -> list[Placed]:
    """Returns the first value of each step that begins within another one of its meter."""
    rising = sorted((it for it in steps if rise(it) > 0), key=lambda it: it[0].key[::2])
    return [it for (_, end), (it, _) in pairwise(rising) if end.meter == it.meter and it.value.kwh < end.value.kwh]


def most_across_gaps(values: list[Placed], period: Period) -> Decimal | None:
    low = max((at for at, it in enumerate(values) if it.value.mark and it.value.time_ms < period.from_ms), default=-1)
    high = first_from(values, period.to_ms)
    if low < 0 or high == len(values) or values[low].value.kwh == 0:
        return None
    # A controller can sign for several meters, and the missing records may be of another one.
    if any(it.meter != values[low].meter or len(set(it.record.serials)) > 1 for it in values):
        return None
    distinct = list({it.key: it for it in values[low : high + 1]}.values())
    return rise((values[low], distinct[-1])) if rises_steadily(distinct) else None
