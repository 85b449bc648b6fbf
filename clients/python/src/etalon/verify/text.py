"""Texts as the specification measures and encodes them."""

import base64
import re

from .faults import Fault

BLANKS = (
    "\t\n\v\f\r \u00a0\u1680\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2007\u2008\u2009\u200a"
    "\u2028\u2029\u202f\u205f\u3000\ufeff"
)
SURROGATE = re.compile("[\ud800-\udfff]")


def utf8(text: str) -> bytes:
    """Encodes a text, with U+FFFD for half of a surrogate pair."""
    return SURROGATE.sub("\ufffd", text).encode()


def code_units(text: str) -> bytes:
    """Returns the UTF-16 code units, in a form that sorts as they do."""
    return text.encode("utf-16-be", "surrogatepass")


def length(text: str) -> int:
    return len(code_units(text)) // 2


def to_base64(data: bytes) -> str:
    return base64.b64encode(data).decode()


def from_base64(text: str) -> bytes | None:
    """Decodes the one valid spelling of base64, and returns None for any other."""
    try:
        data = base64.b64decode(text)
    except ValueError:
        return None
    return data if to_base64(data) == text else None


def from_base64url(text: str) -> bytes | None:
    """Like `from_base64`, for the URL alphabet without padding."""
    if any(character in text for character in "+/="):
        return None
    return from_base64(text.replace("-", "+").replace("_", "/") + "=" * (-len(text) % 4))


def file_text(file: object) -> str:
    """Decodes a file in UTF-8, or in UTF-16 with a byte order mark, and skips one mark."""
    if isinstance(file, bytes | bytearray):
        encoding = {b"\xff\xfe": "utf-16-le", b"\xfe\xff": "utf-16-be"}.get(bytes(file[:2]), "utf-8")
        try:
            file = file.decode(encoding)
        except UnicodeDecodeError as error:
            raise Fault(f"the file is not valid {encoding.upper()} at byte {error.start}") from None
    if not isinstance(file, str):
        raise Fault(f"expected the content of a file as str or bytes, not {type(file).__name__}")
    return file.removeprefix("\ufeff")
