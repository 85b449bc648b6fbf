"""The members `format` and `network`, with which every file begins."""

import re
from typing import Any

from .exact_json import parse_file
from .faults import Fault, NewerFormat, OtherKind, OtherNetwork
from .shape import as_hash
from .text import file_text

_FORMAT = re.compile("etalon-([a-z-]+)-([1-9][0-9]*)")


def kind_of(document: object, *expected: str) -> str:
    """Returns which of the expected kinds a document has: `receipt` for the format `etalon-receipt-1`."""
    name = document.get("format") if isinstance(document, dict) else None
    match = _FORMAT.fullmatch(name) if isinstance(name, str) else None
    if match is None or match[1] not in expected:
        found = f"the format {name[:60]!r}" if isinstance(name, str) else "no format"
        raise OtherKind(f"the file has {found}; expected {' or '.join(f'etalon-{kind}-1' for kind in expected)}")
    if match[2] != "1":
        raise NewerFormat(f"the format {match[0][:60]} is of a newer release")
    return match[1]


def open_file(file: object, *expected: str) -> tuple[str, dict[str, Any]]:
    """Returns the text and the document of a file of one of the expected kinds."""
    try:
        text = file_text(file)
    except Fault as fault:
        raise OtherKind(str(fault)) from None
    document = parse_file(text)
    kind_of(document, *expected)
    return text, document


def check_network(document: dict[str, Any], network_id: bytes) -> None:
    named = as_hash(document.get("network"), "network")
    if named != network_id:
        raise OtherNetwork(f"the file is of the network {named.hex()}, and the genesis of {network_id.hex()}")
