"""SHA-256, plain and with a tag."""

import hashlib


def sha256(data: bytes) -> bytes:
    return hashlib.sha256(data).digest()


def tagged(tag: str, data: bytes) -> bytes:
    return sha256(tag.encode() + b"\0" + data)
