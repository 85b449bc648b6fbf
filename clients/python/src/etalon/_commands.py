"""Submits commands to a log, and fetches the replies of its services. docs/reference/clients.md states the rules."""

import base64
import json
import time
from dataclasses import replace
from urllib.parse import quote

from ._agreement import Rule
from ._replicas import Replicas
from ._service_calls import Bytes, ReplyKey, checked_bytes, need_key, pause_after, summary
from ._service_queries import query_service
from ._steps import Answer, Sleep, Steps
from ._submissions import Packed, Submissions
from .errors import EtalonError
from .receipts import NoReplyError, result_of
from .verify import Receipt

type Command = Bytes


def _pack(command: Command) -> Packed:
    data = checked_bytes("command", command)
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
        need_key(self._replicas, "invoke needs a key: only a command's signer gets its reply")
        receipt = yield from self.submit(log, command, idempotency_key, valid_until)
        result_of(receipt)
        try:
            return (yield from self._reply(log, receipt))
        except NoReplyError:
            raise
        except EtalonError as error:
            raise NoReplyError(receipt, f"its reply is unavailable: {error.message}", []) from error

    def query(self, log: str, request: Bytes) -> Steps[bytes]:
        return query_service(self._replicas, log, request)

    def _reply(self, log: str, receipt: Receipt) -> Steps[bytes]:
        replicas = self._replicas
        end = time.monotonic() + replicas.timeout
        while True:
            # A silent replica can make one round last until the end, so only a round that starts later is the last.
            is_last = time.monotonic() >= end
            yield from replicas.views.refresh()
            rule = Rule("confirmed", replicas.urls, [], replicas.witnesses, receipt.height, reject_stale=False)
            replies = _Round(rule)
            query = f"minHeight={receipt.height}&recipient={replies.key.recipient.hex()}"
            path = f"/v1/logs/{quote(log, safe='')}/replies/{receipt.transaction}?{query}"
            answers = yield from replicas.ask(rule.urls, path, enough=replies.is_enough)
            counted = replies.counted(answers)
            agreed = rule.early(counted) or rule.late(counted)
            if agreed is not None and agreed[0].error is None:
                return base64.b64decode(agreed[0].document["value"])
            pause = pause_after(answers)
            if agreed is not None or is_last or pause is None:
                raise _no_reply(receipt, answers, rule)
            yield Sleep(pause)


class _Round:
    """Turns the encrypted replies to one request into the results of a query, so that the same rule counts them."""

    def __init__(self, rule: Rule) -> None:
        self._rule = rule
        self.key = ReplyKey()
        self._opened: dict[str, Answer] = {}

    def is_enough(self, answers: list[Answer]) -> bool:
        return self._rule.early(self.counted(answers)) is not None

    def counted(self, answers: list[Answer]) -> list[Answer]:
        # Replicas without the reply must not outvote f + 1 that have it.
        return [it if it.error else self._open(it) for it in answers if it.code in ("", "reply/unusable")]

    def _open(self, answer: Answer) -> Answer:
        if answer.url not in self._opened:
            result: dict[str, object] = {"height": answer.count("height"), "observer": answer.is_observer or None}
            if (reply := self.key.decrypt(answer)) is not None:
                result["value"] = base64.b64encode(reply).decode()
            self._opened[answer.url] = replace(answer, body=json.dumps(result).encode())
        return self._opened[answer.url]


def _no_reply(receipt: Receipt, answers: list[Answer], rule: Rule) -> NoReplyError:
    told = "; ".join(f"{it.url}: {summary(it, 'a reply')}" for it in answers)
    codes = sorted({it.code for it in answers if it.code})
    return NoReplyError(receipt, f"no {rule.witnesses} voters gave the same reply ({told})", codes)
