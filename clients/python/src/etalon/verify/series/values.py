"""The values of energy in a record."""

import re
from collections.abc import Iterable
from dataclasses import dataclass, field
from decimal import Context, Decimal
from functools import reduce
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
_SHORT_CODE = re.compile(r"\d{1,3}\.\d{1,3}\.\d{1,3}", re.ASCII)
_IMPORT_OR_EXPORT = re.compile(r"1-\w+:(?!(?:16|36|56|76)\.)\d+\.8\..*")
_INHERITED = ("TM", "TX", "ST", "EF", "RI", "RU")


@dataclass(frozen=True)
class Value:
    register: str
    time_ms: int
    kwh: Decimal
    mark: Literal["begin", "end"] | None = None
    is_plain: bool = True
    """Whether it belongs to no transaction."""
    is_interrupted: bool = False
    """Whether it ends a transaction at a power failure, after which the transaction may go on."""


@dataclass
class Content:
    """What a record says about energy."""

    values: list[Value] = field(default_factory=list)
    has_error: bool = False
    has_time_flag: bool = False
    errors_ms: list[int] = field(default_factory=list)
    begins_ms: list[int | None] = field(default_factory=list)
    ends_ms: list[int | None] = field(default_factory=list)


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


def content_of(record: Record, reading: Reading) -> Content:
    if record.format == "ocmf":
        return _ocmf_content(reading.content.get("RD"))
    begins = record.format == "etalon-2" and record.message.startswith("{")
    members = (message_object(record.message) if begins else None) or reading.content
    register = obis_code(members.get("obis"))
    kwh = _kwh(members.get("value"), members.get("unit"), r"\kilo\watt\hour", r"\watt\hour")
    time_ms = record.time_ms if record.format == "etalon-2" else reading.time_ms
    if register is None or kwh is None or time_ms is None or not _IMPORT_OR_EXPORT.fullmatch(register):
        return Content()
    return Content([Value(register, time_ms, kwh)])


def _ocmf_content(readings: object) -> Content:
    content = Content()
    known: dict[str, Any] = {}
    for reading in readings[:READINGS_MAX] if isinstance(readings, list) else []:
        if not isinstance(reading, dict):
            continue
        for name in reading.keys() & _INHERITED:
            member = reading[name]
            known[name] = "?" if isinstance(member, str) and length(member) > TEXT_LENGTH_MAX else member
        state, flags, reason = known.get("ST"), known.get("EF"), known.get("TX")
        has_error = state not in ("G", "unread", "", None) or flags not in ("t", "", None)
        content.has_time_flag |= flags == "t"
        number = reading.get("RV")
        kwh = _kwh(number.strip(BLANKS) if isinstance(number, str) else number, known.get("RU"), "kWh", "Wh")
        time_ms = time_of(known["TM"].partition(" ")[0])
        code = known.get("RI")
        register = obis_code(f"1-0:{code}" if isinstance(code, str) and _SHORT_CODE.fullmatch(code) else code) or ""
        is_energy = not register or _IMPORT_OR_EXPORT.fullmatch(register) is not None
        # An event needs no state of the meter, but a value does.
        has_error |= state in ("", None) and kwh is not None and time_ms is not None and is_energy
        content.has_error |= has_error
        content.errors_ms += [time_ms] if has_error and time_ms is not None else []
        mark: Any = "begin" if reason == "B" else "end" if reason in ("E", "L", "R", "A", "P") else None
        if mark is not None:
            (content.begins_ms if mark == "begin" else content.ends_ms).append(time_ms)
        if kwh is not None and time_ms is not None and is_energy:
            content.values.append(Value(register, time_ms, kwh, mark, reason in ("", None), reason == "P"))
    content.values.sort(key=lambda it: it.time_ms)
    return content


def total(parts: Iterable[Decimal]) -> Decimal:
    return reduce(EXACT.add, parts, Decimal(0))


def _kwh(member: object, unit: object, kwh: str, wh: str) -> Decimal | None:
    text = member.literal if isinstance(member, Number) else member
    if not isinstance(text, str) or len(text) > NUMBER_LENGTH_MAX or unit not in (kwh, wh):
        return None
    match = _NUMBER.fullmatch(text)
    if match is None or abs(int(match[1] or 0)) > EXPONENT_MAX:
        return None
    return EXACT.scaleb(Decimal(text), -3 if unit == wh else 0)
