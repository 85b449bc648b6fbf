"""What the commands and the queries of a replicated service share: their bounds, their key and encrypted replies."""

import base64
from collections.abc import Iterable

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey, X25519PublicKey
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF

from ._replicas import BUSY, Replicas
from ._steps import Answer
from .errors import EtalonError
from .identity import MemberKey

REQUEST_BYTES_MAX = 32 * 1024
"""Maximum size of a command, or of a query's request."""

PASSING = {*BUSY, "reply/pending", "read/behind"}
"""After these failures, the same replica may still give the reply."""

type Bytes = bytes | bytearray | memoryview


def checked_bytes(noun: str, given: Bytes) -> bytes:
    if not isinstance(given, bytes | bytearray | memoryview):
        raise EtalonError("client/bad-arguments", f"a {noun} must be bytes, not {type(given).__name__}")
    data = bytes(given)
    if len(data) > REQUEST_BYTES_MAX:
        excess = f"the {noun} has {len(data)} bytes, and the limit is {REQUEST_BYTES_MAX}"
        raise EtalonError("transaction/too-large", excess)
    return data


def need_key(replicas: Replicas, problem: str) -> None:
    if not isinstance(replicas.identity, MemberKey):
        error = EtalonError("client/no-identity", problem)
        error.remedy = "Pass a `MemberKey`. A client with a token can only `submit`."
        raise error


class ReplyKey:
    """The key to which replicas encrypt their replies in one round."""

    def __init__(self) -> None:
        self._key = X25519PrivateKey.generate()
        self.recipient = self._key.public_key().public_bytes_raw()

    def decrypt(self, answer: Answer) -> bytes | None:
        """Returns the plaintext, or `None` if the response is not a reply for this key."""
        try:
            ephemeral = bytes.fromhex(answer.document["ephemeral"])
            secret = self._key.exchange(X25519PublicKey.from_public_bytes(ephemeral))
            key = HKDF(SHA256(), 32, None, b"etalon/reply/1\0" + ephemeral + self.recipient).derive(secret)
            ciphertext = base64.b64decode(answer.document["ciphertext"], validate=True)
            return ChaCha20Poly1305(key).decrypt(bytes(12), ciphertext, None)
        except KeyError, TypeError, ValueError, InvalidTag:
            return None


def pause_after(answers: Iterable[Answer]) -> float | None:
    """Returns the seconds after which a failure may have passed, or `None` if none will."""
    return min((it.retry_after for it in answers if it.code in PASSING), default=None)


def summary(answer: Answer, success: str) -> str:
    """Describes one replica's response, for the error of a call that found no agreement."""
    if answer.is_observer:
        return "an observer, which does not count"
    return success if answer.error is None else answer.error.message
