"""Merkle trees of lists (RFC 9162, section 2.1)."""

from .hashing import sha256


def list_root(entries: list[bytes]) -> bytes:
    level = [sha256(b"\0" + entry) for entry in entries]
    while len(level) > 1:
        odd = level[-1:] if len(level) % 2 else []
        level = [sha256(b"\1" + level[i] + level[i + 1]) for i in range(0, len(level) - 1, 2)] + odd
    return level[0] if level else sha256(b"")


def path_proves(entry: bytes, index: int, size: int, path: list[bytes], root: bytes) -> bool:
    if index >= size:
        return False
    node, last = sha256(b"\0" + entry), size - 1
    for sibling in path:
        if last == 0 or len(sibling) != 32:
            return False
        if index % 2 or index == last:
            node = sha256(b"\1" + sibling + node)
            while index and index % 2 == 0:
                index, last = index >> 1, last >> 1
        else:
            node = sha256(b"\1" + node + sibling)
        index, last = index >> 1, last >> 1
    return last == 0 and node == root
