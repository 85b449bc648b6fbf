"""Submits commands to a log, and fetches the replies of its services. docs/reference/clients.md states the rules."""

import base64
import json
import time
from dataclasses import replace
from urllib.parse import quote

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey, X25519PublicKey
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF

from ._agreement import Rule
from ._replicas import BUSY, Replicas
from ._steps import Answer, Sleep, Steps
from ._submissions import Packed, Submissions
from .errors import EtalonError
from .identity import MemberKey
from .receipts import NoReplyError, result_of
from .verify import Receipt

COMMAND_BYTES_MAX = 32 * 1024

type Command = bytes | bytearray | memoryview

# After these failures, the same replica may still give the reply.
_PASSING = {*BUSY, "reply/pending", "read/behind"}


def _pack(command: Command) -> Packed:
    if not isinstance(command, bytes | bytearray | memoryview):
        raise EtalonError("client/bad-arguments", f"a command must be bytes, not {type(command).__name__}")
    data = bytes(command)
    if len(data) > COMMAND_BYTES_MAX:
        excess = f"the command has {len(data)} bytes, and the limit is {COMMAND_BYTES_MAX}"
        raise EtalonError("transaction/too-large", excess)
    return Packed(b"\xff" + len(data).to_bytes(2) + data)


class Commands:
    def __init__(self, replicas: Replicas, submissions: Submissions) -> None:
        self._replicas = replicas
        self._submissions = submissions

    def submit(
        self, log: str, command: Command, idempotency_key: str | None, valid_until: int | None
    ) -> Steps[Receipt]:
        return (yield from self._submissions.submit(log, "append", _pack(command), idempotency_key, valid_until))

    def invoke(self, log: str, command: Command, idempotency_key: str | None, valid_until: int | None) -> Steps[bytes]:
        if not isinstance(self._replicas.identity, MemberKey):
            error = EtalonError("client/no-identity", "invoke needs a key: only a command's signer gets its reply")
            error.remedy = "Pass a `MemberKey`. A client with a token can only `submit`."
            raise error
        receipt = yield from self.submit(log, command, idempotency_key, valid_until)
        result_of(receipt)
        try:
            return (yield from self._reply(log, receipt))
        except NoReplyError:
            raise
        except EtalonError as error:
            raise NoReplyError(receipt, f"its reply is unavailable: {error.message}", []) from error

    def _reply(self, log: str, receipt: Receipt) -> Steps[bytes]:
        replicas = self._replicas
        end = time.monotonic() + replicas.timeout
        while True:
            # A silent replica can make one round last until the end, so only a round that starts later is the last.
            is_last = time.monotonic() >= end
            yield from replicas.views.refresh()
            rule = Rule("confirmed", replicas.urls, [], replicas.witnesses, receipt.height, reject_stale=False)
            replies = _Round(rule)
            query = f"minHeight={receipt.height}&recipient={replies.recipient.hex()}"
            path = f"/v1/logs/{quote(log, safe='')}/replies/{receipt.transaction}?{query}"
            answers = yield from replicas.ask(rule.urls, path, enough=replies.is_enough)
            counted = replies.counted(answers)
            agreed = rule.early(counted) or rule.late(counted)
            if agreed is not None and agreed[0].error is None:
                return base64.b64decode(agreed[0].document["value"])
            pauses = [it.retry_after for it in answers if it.code in _PASSING]
            if agreed is not None or is_last or not pauses:
                raise _no_reply(receipt, answers, rule)
            yield Sleep(min(pauses))


class _Round:
    """Turns the encrypted replies to one request into the results of a query, so that the same rule counts them."""

    def __init__(self, rule: Rule) -> None:
        self._rule = rule
        self._key = X25519PrivateKey.generate()
        self._opened: dict[str, Answer] = {}
        self.recipient = self._key.public_key().public_bytes_raw()

    def is_enough(self, answers: list[Answer]) -> bool:
        return self._rule.early(self.counted(answers)) is not None

    def counted(self, answers: list[Answer]) -> list[Answer]:
        # Replicas without the reply must not outvote f + 1 that have it.
        return [it if it.error else self._open(it) for it in answers if it.code in ("", "reply/unusable")]

    def _open(self, answer: Answer) -> Answer:
        if answer.url not in self._opened:
            result: dict[str, object] = {"height": answer.count("height"), "observer": answer.is_observer or None}
            if (reply := self._decrypt(answer)) is not None:
                result["value"] = base64.b64encode(reply).decode()
            self._opened[answer.url] = replace(answer, body=json.dumps(result).encode())
        return self._opened[answer.url]

    def _decrypt(self, answer: Answer) -> bytes | None:
        try:
            ephemeral = bytes.fromhex(answer.document["ephemeral"])
            secret = self._key.exchange(X25519PublicKey.from_public_bytes(ephemeral))
            key = HKDF(SHA256(), 32, None, b"etalon/reply/1\0" + ephemeral + self.recipient).derive(secret)
            ciphertext = base64.b64decode(answer.document["ciphertext"], validate=True)
            return ChaCha20Poly1305(key).decrypt(bytes(12), ciphertext, None)
        except KeyError, TypeError, ValueError, InvalidTag:
            return None


def _no_reply(receipt: Receipt, answers: list[Answer], rule: Rule) -> NoReplyError:
    told = "; ".join(f"{it.url}: {_summary(it)}" for it in answers)
    codes = sorted({it.code for it in answers if it.code})
    return NoReplyError(receipt, f"no {rule.witnesses} voters gave the same reply ({told})", codes)


def _summary(answer: Answer) -> str:
    if answer.is_observer:
        return "an observer, which does not count"
    return "a reply" if answer.error is None else answer.error.message
