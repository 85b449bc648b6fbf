"""The values of energy in a record."""

import re
from dataclasses import dataclass
from decimal import Context, Decimal
from typing import Any, Literal

from ..jws import EXPONENT_MAX, NUMBER_LENGTH_MAX
from ..message_json import Number, message_object
from ..ocmf import READINGS_MAX, time_of
from ..reading import Reading, Record
from ..text import BLANKS, length

EXACT = Context(prec=400)
"""Sums of numbers within the bounds have fewer digits, so nothing is rounded."""

TEXT_LENGTH_MAX = 64
OBIS_LENGTH_MAX = 24

_NUMBER = re.compile(r"[+-]?\d+(?:\.\d+)?(?:[eE]([+-]?\d\d?))?", re.ASCII)
_HEX = "([0-9A-Fa-f]{2})"
_OBIS_HEX = (re.compile(rf"{_HEX}-{_HEX}:{_HEX}\.{_HEX}\.{_HEX}(?:[*.]{_HEX})?"), re.compile(_HEX * 6))
_OBIS = re.compile(r"(\d{1,3})-(\d{1,3}|b):(\d{1,3})\.(\d{1,3})\.(\d{1,3}|e)(?:[*.](\d{1,3}|FF))?", re.ASCII)
_IMPORT_OR_EXPORT = re.compile(r"1-\w+:(?!(?:16|36|56|76)\.)\d+\.8\..*")
_INHERITED = ("TM", "TX", "ST", "EF", "RI", "RU")


@dataclass(frozen=True)
class Value:
    register: str
    time_ms: int
    kwh: Decimal
    mark: Literal["begin", "end"] | None = None
    has_error: bool = False


def obis_code(text: object) -> str | None:
    """Returns a code with all its groups in decimal, or None for anything else."""
    if not isinstance(text, str) or len(text) > OBIS_LENGTH_MAX:
        return None
    groups: list[int | str]
    if match := _OBIS_HEX[0].fullmatch(text) or _OBIS_HEX[1].fullmatch(text):
        groups = [int(it, 16) for it in match.groups("FF")]
    elif match := _OBIS.fullmatch(text):
        groups = [255 if it == "FF" else int(it) if it.isdigit() else it for it in match.groups("FF")]
    else:
        return None
    return None if any(isinstance(it, int) and it > 255 for it in groups) else "{}-{}:{}.{}.{}*{}".format(*groups)


def values_of(record: Record, reading: Reading) -> list[Value]:
    if record.format == "ocmf":
        values = _ocmf_values(reading.content.get("RD"))
    else:
        begins = record.format == "etalon-2" and record.message.startswith("{")
        members = (message_object(record.message) if begins else None) or reading.content
        register = obis_code(members.get("obis"))
        kwh = _kwh(members.get("value"), members.get("unit"), r"\kilo\watt\hour", r"\watt\hour")
        values = [] if register is None or kwh is None else [Value(register, reading.time_ms or 0, kwh)]
    kept = (it for it in values if not it.register or _IMPORT_OR_EXPORT.fullmatch(it.register))
    return sorted(kept, key=lambda it: it.time_ms)


def _ocmf_values(readings: object) -> list[Value]:
    values = []
    known: dict[str, Any] = {}
    for reading in readings[:READINGS_MAX] if isinstance(readings, list) else []:
        if not isinstance(reading, dict):
            continue
        for name in reading.keys() & _INHERITED:
            member = reading[name]
            known[name] = "?" if isinstance(member, str) and length(member) > TEXT_LENGTH_MAX else member
        number = reading.get("RV")
        kwh = _kwh(number.strip(BLANKS) if isinstance(number, str) else number, known.get("RU"), "kWh", "Wh")
        time_ms = time_of(known["TM"].partition(" ")[0])
        if kwh is not None and time_ms is not None:
            reason = known.get("TX")
            mark: Any = "begin" if reason == "B" else "end" if reason in ("E", "L", "R", "A", "P") else None
            has_error = known.get("ST") not in ("G", "unread") or known.get("EF") not in (None, "")
            values.append(Value(obis_code(known.get("RI")) or "", time_ms, kwh, mark, has_error))
    return values


def _kwh(member: object, unit: object, kwh: str, wh: str) -> Decimal | None:
    text = member.literal if isinstance(member, Number) else member
    if not isinstance(text, str) or len(text) > NUMBER_LENGTH_MAX or unit not in (kwh, wh):
        return None
    match = _NUMBER.fullmatch(text)
    if match is None or abs(int(match[1] or 0)) > EXPONENT_MAX:
        return None
    return EXACT.scaleb(Decimal(text), -3 if unit == wh else 0)
