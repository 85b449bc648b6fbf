"""Builds charges from the values of one register. Broken charges are kept."""

from dataclasses import dataclass, field
from decimal import Decimal

from .sources import Placed, rise

PARALLEL_CHARGES_MAX = 16


@dataclass(eq=False)
class Charge:
    first: Placed
    """Its first and last shown value need not be its begin and its end."""
    last: Placed
    user: str | None = None
    outlet: str | None = None
    ends: list[Placed] = field(default_factory=list)
    begin: Placed | None = None
    """The latest copy of its begin."""
    is_connected: bool = False
    low: Placed | None = None
    """It lies between `low` and `high` for certain: its own values, or those of its neighbours at the outlet."""
    high: Placed | None = None
    most: Decimal | None = None
    overlap: Placed | None = None


def is_firm(it: Placed) -> bool:
    return it.value.mark is not None and not it.value.is_interrupted


def charges_of(values: list[Placed]) -> list[Charge]:
    charges = _paired([it for it in values if not it.value.is_plain])
    outlets: dict[object, list[Charge]] = {}
    for charge in charges:
        outlets.setdefault((charge.first.meter, charge.outlet), []).append(charge)
    for at_outlet in outlets.values():
        _add_bounds(at_outlet)
        _mark_overlaps(at_outlet)
    return charges


def _fits(charge: Charge, it: Placed) -> bool:
    pairs = (charge.user, it.record.user), (charge.outlet, it.record.outlet)
    return all(a is None or b is None or a == b for a, b in pairs)


def _paired(values: list[Placed]) -> list[Charge]:
    charges: dict[Charge, None] = {}
    by_value: dict[object, list[Charge]] = {}
    open_by_meter: dict[int, list[Charge]] = {}
    for it in values:
        mark = it.value.mark
        key = it.meter, mark, it.stated_ms, it.value.kwh
        twins, opened = by_value.get(key, []), open_by_meter.get(it.meter, [])
        repeated = [charge for charge in twins if _fits(charge, it)]
        known = repeated or [charge for charge in opened if mark != "begin" and _fits(charge, it)]
        charge = known[-1] if known else Charge(it, it)
        charges[charge] = None
        charge.user = charge.user or it.record.user
        charge.outlet = charge.outlet or it.record.outlet
        if not repeated:
            by_value[key] = [*twins, charge][-PARALLEL_CHARGES_MAX:]
            charge.last = it
            charge.is_connected &= mark != "end"
            charge.ends += [it] if mark == "end" else []
        if mark == "begin":
            charge.begin = it
        if mark == "end" and charge.begin:
            charge.is_connected |= charge.begin.run == it.run
        others = [other for other in opened if not _fits(other, it)]
        open_by_meter[it.meter] = others if mark == "end" else [*others, charge][-PARALLEL_CHARGES_MAX:]
    return list(charges)


def _add_bounds(charges: list[Charge]) -> None:
    begins = [it.begin.value.kwh for it in charges if it.begin]
    is_cumulative = min(begins, default=0) > 0
    for before, charge, after in zip([None, *charges], charges, [*charges[1:], None], strict=False):
        first, last = charge.first, charge.last
        low = charge.low = first if first.value.mark == "begin" else (before.last if before else None)
        high = charge.high = last if last.value.mark == "end" and is_firm(last) else (after.first if after else None)
        is_bounded = is_cumulative or (low is first and high is last)
        if low and high and is_bounded and low.value.kwh <= first.value.kwh <= last.value.kwh <= high.value.kwh:
            charge.most = rise((low, high))


def _mark_overlaps(charges: list[Charge]) -> None:
    claiming = [it for it in charges if it.first.value.kwh > 0 and (it.is_connected or not it.ends)]
    highest = None
    for charge in sorted(claiming, key=lambda it: (it.first.value.kwh, it.last.value.kwh)):
        if highest and charge.first.value.kwh < highest.last.value.kwh:
            charge.overlap = charge.first
            highest.overlap = highest.overlap or charge.first
        if highest is None or charge.last.value.kwh > highest.last.value.kwh:
            highest = charge
