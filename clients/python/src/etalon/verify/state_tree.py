"""Proofs in the sparse Merkle tree of the state."""

from .faults import require
from .hashing import sha256
from .shape import as_hash, as_list, closed
from .text import utf8

_EMPTY = bytes(32)


def check_entry(root: bytes, key: str, value: bytes | None, siblings: object, other: object = None) -> None:
    """Checks that `key` has `value` under `root`. `siblings` and `other` are the members of the proof."""
    entries = as_list(siblings, "siblings")
    require(len(entries) <= 256, "the proof has more than 256 siblings")
    path = [_EMPTY if entry is None else as_hash(entry, "a sibling") for entry in entries]
    key_hash = sha256(b"\4" + utf8(key))
    bits = int.from_bytes(key_hash, "big")
    if value is not None:
        require(other is None, "the proof of a value has the member other")
        node = sha256(b"\2" + key_hash + sha256(b"\5" + value))
    elif other is None:
        node = _EMPTY
    else:
        entry = closed(other, "other", "keyHash valueHash")
        other_hash = as_hash(entry["keyHash"], "keyHash")
        difference = bits ^ int.from_bytes(other_hash, "big")
        require(difference and not difference >> (256 - len(path)), "the other entry is not in the place of the key")
        node = sha256(b"\2" + other_hash + as_hash(entry["valueHash"], "valueHash"))
    for depth in reversed(range(len(path))):
        on_the_right = bits >> (255 - depth) & 1
        node = sha256(b"\3" + (path[depth] + node if on_the_right else node + path[depth]))
    require(node == root, f"the proof of {key[:200]!r} does not lead to the state root")
