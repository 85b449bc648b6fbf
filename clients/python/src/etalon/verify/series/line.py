"""Selects the charges of a line of a bill by meter, outlet, card and time, and never by its amount."""

import re
from dataclasses import dataclass
from decimal import Decimal

from ..header import TIME_MS_MAX
from .charges import Charge, is_firm
from .findings import Period
from .sources import Placed, Step, rise, rises_steadily
from .values import total

NAME_END_LENGTH_MIN = 6
SESSION_APART_MS = 300_000


def fits_name(name: str, billed: str) -> bool:
    name, billed = (re.sub("[^A-Za-z0-9]", "", it).upper() for it in (name, billed))
    return name.endswith(billed) if len(billed) >= NAME_END_LENGTH_MIN else name == billed


def _is_user(signed: str, user: str) -> bool:
    labelled = re.search(r"(?:rfid|idtag|\bid): *([^\s,;:]+)(?=\Z|[,;])", signed.lower(), re.ASCII)
    return user.lower() in (signed.lower(), labelled and labelled[1])


def _span(charge: Charge) -> tuple[int, int]:
    return charge.low.value.time_ms if charge.low else 0, charge.high.value.time_ms if charge.high else TIME_MS_MAX - 1


@dataclass(frozen=True)
class Line:
    asked: Period
    in_place: Period
    serial: str | None
    outlet: str | None
    user: str | None
    session: int | tuple[int, int] | None
    """`True`, a time, or a begin and an end."""

    def is_of_meter(self, it: Placed) -> bool:
        return self.serial is None or any(fits_name(name, self.serial) for name in it.record.serials)

    def of_party(self, charges: list[Charge]) -> list[Charge]:
        """What no charge names excludes none."""
        outlet, user = self.outlet, self.user
        own = [it for it in charges if self.is_of_meter(it.first) or self.is_of_meter(it.last)]
        if outlet is not None and any(it.outlet for it in charges):
            own = [
                it
                for it in own
                if it.outlet and (fits_name(it.outlet, outlet) or re.split("[* ]", it.outlet)[-1] == outlet)
            ]
        if user is not None and any(it.user for it in charges):
            own = [it for it in own if it.user and _is_user(it.user, user)]
        return own

    def is_due(self, time_ms: int) -> bool:
        return self.in_place.has(time_ms) and time_ms < self.asked.to_ms

    def has_ended(self, charge: Charge) -> bool:
        return any(self.is_due(it.value.time_ms) for it in charge.ends)

    def of_time(self, charges: list[Charge]) -> list[Charge]:
        period, session = self.in_place, self.session
        touching = [
            it
            for it in charges
            if self.has_ended(it) or (_span(it)[0] < period.to_ms and _span(it)[1] >= period.from_ms)
        ]
        if session is None:
            return touching
        near = [
            it for it in touching if (self.has_ended(it) or not it.ends) and (session is True or _is_near(it, session))
        ]
        return [it for it in near if session is not True and _is_exact(it, session)] or near

    def steps_of(self, charge: Charge) -> list[Step]:
        if not charge.is_connected:
            return []
        if self.session is not None:
            return [(charge.first, charge.ends[-1])]
        steps = zip([charge.first, *charge.ends], charge.ends, strict=False)
        return [it for it in steps if self.is_due(it[1].value.time_ms)]

    def least_of(self, charge: Charge) -> Decimal:
        earliest_ms, latest_ms = _span(charge)
        is_certain = self.session is not None or (earliest_ms >= self.in_place.from_ms and self.is_due(latest_ms))
        return total(map(rise, self.steps_of(charge) if is_certain else []))


def _is_near(charge: Charge, when: int | tuple[int, int]) -> bool:
    first, last = charge.first.value, charge.last.value
    begin_ms = first.time_ms if first.mark == "begin" else _span(charge)[0]
    end_ms = last.time_ms if last.mark == "end" else _span(charge)[1]
    if isinstance(when, int):
        return begin_ms - SESSION_APART_MS <= when <= end_ms + SESSION_APART_MS
    begins_near = begin_ms - SESSION_APART_MS <= when[0] <= first.time_ms + SESSION_APART_MS
    return begins_near and last.time_ms - SESSION_APART_MS <= when[1] <= end_ms + SESSION_APART_MS


def _is_exact(charge: Charge, when: int | tuple[int, int]) -> bool:
    seconds = [it.value.time_ms // 1000 for it in (charge.first, charge.last)]
    return (
        when % 60_000 != 0 and when // 1000 in seconds
        if isinstance(when, int)
        else [it // 1000 for it in when] == seconds
    )


def most_across_gaps(charges: list[Charge], period: Period) -> Decimal | None:
    values = [it for charge in charges for it in (charge.first, charge.last)]
    after = max((at for at, it in enumerate(values) if it.value.time_ms < period.to_ms), default=-1)
    low = max((at for at, it in enumerate(values) if is_firm(it) and it.value.time_ms < period.from_ms), default=None)
    high = next((at for at, it in enumerate(values) if at > after and is_firm(it)), None)
    if low is None or high is None or values[low].value.kwh == 0:
        return None
    # One key can sign for several meters or outlets, and the missing records may be of another one.
    if any(it.meter != values[low].meter or it.record.outlet or len(set(it.record.serials)) > 1 for it in values):
        return None
    return rise((values[low], values[high])) if rises_steadily(values[low : high + 1]) else None
