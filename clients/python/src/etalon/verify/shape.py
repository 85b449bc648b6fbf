"""Checks of the form of JSON values. Each returns the value with its type, or names the member that is wrong."""

import re
from typing import Any

from .exact_json import number_of
from .faults import Fault
from .text import from_base64

COUNT_MAX = 2**53 - 1
_HEX = re.compile("[0-9a-f]*")


def as_object(value: object, what: str) -> dict[str, Any]:
    if not isinstance(value, dict):
        raise Fault(f"{what} is not an object")
    return value


def closed(value: object, what: str, required: str, optional: str = "") -> dict[str, Any]:
    """Checks an object against the names of its members, which are separated by spaces."""
    members = as_object(value, what)
    names = required.split()
    for name in names:
        if name not in members:
            raise Fault(f"{what} lacks the member {name}")
    if len(members) > len(names):
        for name in members.keys() - names:
            if name not in optional.split():
                raise Fault(f"{what} has the unknown member {str(name)[:40]!r}")
            if members[name] is None:
                raise Fault(f"the member {name} of {what} is null")
    return members


def as_list(value: object, what: str) -> list[Any]:
    if not isinstance(value, list):
        raise Fault(f"{what} is not a list")
    return value


def as_text(value: object, what: str) -> str:
    if not isinstance(value, str):
        raise Fault(f"{what} is not a text")
    return value


def as_integer(value: object, what: str, least: int = -COUNT_MAX) -> int:
    number = number_of(value)
    if number is None or not least <= number <= COUNT_MAX or number != int(number):
        raise Fault(f"{what} is not an integer from {least} to {COUNT_MAX}")
    return int(number)


def as_count(value: object, what: str) -> int:
    return as_integer(value, what, 0)


def as_hex(value: object, what: str) -> bytes:
    if not isinstance(value, str) or len(value) % 2 or not _HEX.fullmatch(value):
        raise Fault(f"{what} is not lower-case hexadecimal")
    return bytes.fromhex(value)


def as_hash(value: object, what: str) -> bytes:
    data = as_hex(value, what)
    if len(data) != 32:
        raise Fault(f"{what} does not have 32 bytes")
    return data


def as_base64(value: object, what: str) -> bytes:
    data = from_base64(as_text(value, what))
    if data is None:
        raise Fault(f"{what} is not base64")
    return data
