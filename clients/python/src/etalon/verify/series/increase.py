"""The energy of a register without transactions: how much it rose in a period."""

from decimal import Decimal
from itertools import pairwise

from .counters import last_until
from .findings import HOUR_MS, Period
from .sources import Placed, Report, Step, rise, rises_steadily

LATE_MS = 60_000

type Bounds = tuple[Decimal, Decimal | None]


def increase(values: list[Placed], asked: Period, period: Period, report: Report) -> list[Step] | str:
    """Returns the steps from the value of one boundary to that of the other, or the lack."""
    first, last = _boundary(values, period.from_ms), _boundary(values, period.to_ms)
    if first == "begin-unproven" and period.from_ms != asked.from_ms:
        first = 0
    if last == "end-unproven" and period.to_ms != asked.to_ms:
        last = len(values) - 1
    if isinstance(first, str) or isinstance(last, str):
        return first if isinstance(first, str) else str(last)
    if any(period.has(it.value.time_ms) for it in values[last + 1 :]):
        return "counter-restarted"
    for it, time_ms in ((values[first], period.from_ms), (values[last], period.to_ms)):
        if abs(it.value.time_ms - time_ms) > HOUR_MS:
            report("boundary-apart", it)
    return list(pairwise(values[first : last + 1]))


def _boundary(values: list[Placed], time_ms: int) -> int | str:
    """Returns the position of the value that serves for a boundary, or the lack."""
    at = last_until([it.value.time_ms for it in values], time_ms)
    if at >= 0 and values[at].value.time_ms == time_ms:
        return at
    if at + 1 == len(values):
        return "end-unproven" if values else "begin-unproven"
    is_connected = at >= 0 and values[at].run == values[at + 1].run
    late_ms = values[at + 1].value.time_ms - time_ms
    if late_ms <= LATE_MS and (not is_connected or late_ms < time_ms - values[at].value.time_ms):
        return at + 1
    if is_connected:
        return at
    return "begin-unproven" if at < 0 else "counter-gap"


def first_from(values: list[Placed], time_ms: int) -> int:
    """Returns the position after the last value that is earlier than a time."""
    return max((at for at, it in enumerate(values) if it.value.time_ms < time_ms), default=-1) + 1


def bounds_of_increase(values: list[Placed], period: Period) -> Bounds | None:
    low = last_until([it.value.time_ms for it in values], period.from_ms)
    high = first_from(values, period.to_ms)
    around = values[max(0, low) : high + 1]
    if not rises_steadily(around):
        return None
    within = [it for it in around if period.has(it.value.time_ms)]
    least, most = (rise((some[0], some[-1])) if some else Decimal(0) for some in (within, around))
    return least, most if low >= 0 and high < len(values) else None
