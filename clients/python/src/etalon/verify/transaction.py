"""Encoding and checking of transactions."""

import re
from dataclasses import dataclass
from typing import Any

from ..errors import EtalonError
from .faults import reported_as, require
from .hashing import tagged
from .messages import decode_canonical, encode
from .shape import COUNT_MAX
from .signatures import verify_member
from .text import length

ARGS_BYTES_MAX = 49_152
TRANSACTION_BYTES_MAX = 65_536

_CODE = "transaction/malformed"
_NAME = re.compile("[a-z0-9][a-z0-9._-]{0,63}")
_KEY_TYPES = {1: "ed25519", 2: "p256"}
_KEY_BYTES = {1: 32, 2: 33}


@dataclass(frozen=True)
class Transaction:
    """A well-formed transaction: vouched if it has `client`, and else signed by `public_key`."""

    id: bytes
    organization: str
    contract: str
    method: str
    args: bytes
    valid_until_ms: int
    nonce: bytes
    client: str | None
    key_type: str | None
    public_key: bytes | None


def encode_body(
    network_id: bytes,
    *,
    organization: str,
    contract: str,
    method: str,
    args: bytes,
    valid_until_ms: int,
    nonce: bytes,
    client: str | None = None,
    key_type: str | int | None = None,
    public_key: bytes | None = None,
) -> bytes:
    """Encodes a body, with `client` if it is vouched, and else with `key_type` ("ed25519" or 1, "p256" or 2)."""
    with reported_as(_CODE):
        number = next((number for number, name in _KEY_TYPES.items() if key_type in (number, name)), None)
        require(key_type is None or number, "the key type is neither ed25519 nor p256")
        body = encode(
            "TransactionBody",
            network=int.from_bytes(network_id[:4], "big"),
            organization=organization,
            client=client,
            key_type=number,
            public_key=public_key,
            contract=contract,
            method=method,
            args=args,
            valid_until_ms=valid_until_ms,
            nonce=nonce,
        )
        _read_body(network_id, body)
        return body


def transaction_id(network_id: bytes, body: bytes) -> bytes:
    return tagged("etalon/transaction/1", network_id + body)


def signing_bytes(id: bytes) -> bytes:
    """Returns what a member signs for the transaction with this id."""
    return b"etalon/transaction-signature/1\0" + id


def encode_transaction(body: bytes, signature: bytes | None = None) -> bytes:
    """Joins a body and its signature. A vouched transaction has none."""
    with reported_as(_CODE):
        return encode("Transaction", body=body, signature=signature)


def check_transaction(network_id: bytes, encoded: bytes) -> Transaction:
    """Checks the encoding, the network and the signature. Only the state says whether the key is that of a member."""
    with reported_as(_CODE):
        outer = decode_canonical("Transaction", encoded)
        _check_size("the transaction", encoded, TRANSACTION_BYTES_MAX)
        b = _read_body(network_id, outer.body)
        id, key_type = transaction_id(network_id, outer.body), _KEY_TYPES.get(b.key_type)
        if key_type is None:
            require(not outer.signature, "a vouched transaction has a signature")
        elif not verify_member(key_type, b.public_key, signing_bytes(id), outer.signature):
            raise EtalonError("transaction/bad-signature", f"the signature of transaction {id.hex()} is invalid")
        sender = (b.client or None, key_type, b.public_key or None)
        return Transaction(id, b.organization, b.contract, b.method, b.args, b.valid_until_ms, b.nonce, *sender)


def _read_body(network_id: bytes, encoded: bytes) -> Any:
    body = decode_canonical("TransactionBody", encoded)
    if body.network != int.from_bytes(network_id[:4], "big"):
        raise EtalonError("transaction/wrong-network", f"the transaction is for the network {body.network:08x}")
    for member in ("organization", "contract", *(["client"] if body.client else [])):
        name = getattr(body, member)
        require(_NAME.fullmatch(name), f"the {member} {name[:80]!r} is not 1 to 64 of a-z, 0-9, '.', '_' and '-'")
    if body.client:
        require(not body.key_type and not body.public_key, "a transaction has a client or a key, not both")
    else:
        require(len(body.public_key) == _KEY_BYTES.get(body.key_type), "the key is missing or does not fit its type")
    require(1 <= length(body.method) <= 64, "the method does not have 1 to 64 characters")
    _check_size("args", body.args, ARGS_BYTES_MAX)
    require(body.valid_until_ms <= COUNT_MAX, "valid_until_ms is too large")
    require(8 <= len(body.nonce) <= 32, "the nonce does not have 8 to 32 bytes")
    return body


def _check_size(what: str, data: bytes, bytes_max: int) -> None:
    if len(data) > bytes_max:
        raise EtalonError("transaction/too-large", f"{what} has {len(data)} bytes, and the limit is {bytes_max}")
