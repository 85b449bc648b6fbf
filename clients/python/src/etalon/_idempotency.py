"""Encodes keyed calls exactly as the TypeScript client does. Any change would make a retry a new transaction."""

import hashlib
import json

from .errors import EtalonError
from .values import INTEGER_MAX
from .verify.text import SURROGATE, code_units, length

KEY_LENGTH_MAX = 255
"""UTF-16 code units in an idempotency key."""
_NONCE_BYTES = 12


def _bad_option(name: str, value: object, expected: str) -> EtalonError:
    error = EtalonError("client/bad-arguments", f"invalid {name}: {value!r:.80}")
    error.remedy = f"Pass {expected}."
    return error


def check_options(key: object, valid_until: object) -> None:
    if key is not None and not (isinstance(key, str) and 1 <= length(key) <= KEY_LENGTH_MAX):
        raise _bad_option("idempotency_key", key, f"a string of 1 to {KEY_LENGTH_MAX} characters")
    if key is None and valid_until is None:
        return
    if type(valid_until) is not int or not 0 <= valid_until <= INTEGER_MAX:
        raise _bad_option("valid_until", valid_until, "Unix milliseconds as an int, and repeat them in every retry")


def _stringify(value: object) -> bytes:
    """Matches `JSON.stringify`, which escapes lone surrogates."""
    text = json.dumps(value, ensure_ascii=False, separators=(",", ":"))
    return SURROGATE.sub(lambda it: f"\\u{ord(it[0]):04x}", text).encode()


def keyed_nonce(client: str, key: str) -> bytes:
    """`client` is the name of a vouched client, or empty for a signed transaction."""
    return hashlib.sha256(_stringify(["etalon idempotency key", client, key])).digest()[:_NONCE_BYTES]


def with_sorted_keys(encoded: bytes) -> bytes:
    """Sorts the object keys in JSON by UTF-16 code units. `sort_keys` would compare code points."""

    def sort(pairs: list[tuple[str, object]]) -> dict[str, object]:
        return dict(sorted(pairs, key=lambda pair: code_units(pair[0])))

    return _stringify(json.loads(encoded, object_pairs_hook=sort))
