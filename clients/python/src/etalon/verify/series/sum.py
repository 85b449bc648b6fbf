"""The verdict on several series that belong to one bill, such as those of a meter and its successor."""

from dataclasses import dataclass
from decimal import Decimal
from itertools import combinations

from ..faults import require
from .bill import Billed, BillVerdict, compare_bill, is_export, total_of, unless_import_is_lost
from .findings import Period
from .verdict import SeriesVerdict


@dataclass(frozen=True)
class SeriesSum:
    valid: bool
    complete: bool
    """Each series is complete, and each meter has series for all the time in which it was in place."""
    from_ms: int
    to_ms: int
    series: tuple[SeriesVerdict, ...]
    """The verdict on each series, for its part of the period."""
    missing: tuple[str, ...]
    """Instruments that took over from one of the meters, or handed over to it, and whose series is missing."""
    kwh: Decimal | None
    """The sum of the signed energies. None if one is undecided, or if they mix import and export."""
    bill: BillVerdict | None


def add_up(series: list[SeriesVerdict], period: Period, billed: Billed | None, register: str | None) -> SeriesSum:
    for a, b in combinations(series, 2):
        overlap = a.instrument == b.instrument and a.from_ms < b.to_ms and b.from_ms < a.to_ms
        require(not overlap, f"two series of {a.instrument} overlap, so their energy would count twice")
    named = dict.fromkeys(it.instrument for one in series for it in one.findings if it.instrument is not None)
    missing = tuple(it for it in named if all(one.instrument != it for one in series))
    parts = [(it, it.in_place) for it in series if it.in_place]
    seams = [
        (a, b)
        for a, x in parts
        for b, y in parts
        if x.to_ms == y.from_ms and b.instrument in (a.instrument, a.successor)
    ]
    is_covered = not missing and all(
        (part.from_ms == period.from_ms or any(b is it for _, b in seams))
        and (part.to_ms == period.to_ms or any(a is it for a, _ in seams))
        for it, part in parts
    )
    energies = [it.energy for it in series]
    if register is None:
        energies = [unless_import_is_lost(it.energy, (found.code for found in it.findings)) for it in series]
    if len({is_export(it.energy.register) for it in series if it.energy}) > 1:
        energies = [None]
    return SeriesSum(
        valid=all(it.valid for it in series),
        complete=is_covered and all(it.complete for it in series),
        from_ms=period.from_ms,
        to_ms=period.to_ms,
        series=tuple(series),
        missing=missing,
        kwh=total_of(energies, "kwh"),
        bill=None if billed is None else compare_bill(billed, energies, is_covered),
    )
