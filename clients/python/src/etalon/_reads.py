"""Reads. docs/explanation/reads.md says whom each of them trusts."""

import re
import time
from collections.abc import Mapping
from dataclasses import replace
from typing import Any
from urllib.parse import quote

from ._replicas import Replicas, most_telling, unproven
from ._stale import STALE_RETRY_SECONDS, BehindError, allowing_stale, stale_wait
from ._steps import Answer, Sleep, Steps
from .content import TransactionContent, _read_content
from .errors import EtalonError
from .values import to_json, with_decimals
from .verify import Block, Receipt, State


def from_height(height: int) -> str:
    return f"?minHeight={height}" if height > 0 else ""


def _measured(outcome: Any) -> Any:
    """Returns a receipt or a transaction of a block with its measured values as `Decimal`."""
    events = tuple(event._replace(data=with_decimals(event.data)) for event in outcome.events)
    return replace(outcome, result=with_decimals(outcome.result), events=events)


def _checked_id(transaction: str) -> str:
    transaction = transaction.strip().lower()
    if not re.fullmatch("[0-9a-f]{64}", transaction):
        raise EtalonError("api/invalid-request", "the id of a transaction has 64 hexadecimal characters")
    return transaction


def encode_arguments(args: Mapping[str, object] | None) -> bytes:
    if args is not None and not isinstance(args, Mapping):
        raise EtalonError("client/bad-arguments", f"the arguments are a {type(args).__name__}, not a mapping")
    return to_json(args or {}).encode()


class Reads:
    def __init__(self, replicas: Replicas) -> None:
        self._replicas = replicas
        self._verifier = replicas.verifier

    def receipt_in(self, answer: Answer, transaction: str) -> Steps[Receipt]:
        def verify() -> Receipt:
            receipt = self._verifier.receipt(answer.body)
            if receipt.transaction != transaction:
                raise EtalonError("client/unproven", f"it is the receipt of {receipt.transaction}")
            measured: Receipt = _measured(receipt)
            return measured

        return self._replicas.proven(answer, verify)

    def receipt(self, transaction: str, min_height: int = 0) -> Steps[Receipt]:
        transaction = _checked_id(transaction)
        path = f"/v1/transactions/{transaction}{from_height(min_height)}"
        return self._replicas.first(path, lambda it: self.receipt_in(it, transaction))

    def content(self, transaction: str) -> Steps[TransactionContent]:
        replicas, transaction = self._replicas, _checked_id(transaction)

        def accept(answer: Answer) -> Steps[TransactionContent]:
            return replicas.proven(
                answer, lambda: _read_content(replicas.genesis.network_id, transaction, answer.document)
            )

        return replicas.first(f"/v1/transactions/{transaction}/content", accept)

    def block_in(self, document: Any, height: int) -> Block:
        block = self._verifier.block(document)
        if block.height != height:
            raise EtalonError("client/unproven", f"it is block {block.height}, not {height}")
        return replace(block, transactions=tuple(map(_measured, block.transactions)))

    def block(self, height: int) -> Steps[Block]:
        replicas, path = self._replicas, f"/v1/blocks/{height}/receipts"
        return replicas.first(path, lambda it: replicas.proven(it, lambda: self.block_in(it.document, height)))

    def newest_block(self, *, of_network: bool = False, reject_stale: bool = True) -> Steps[Block | None]:
        """Returns the newest proven block of the first quorum that answers, or `None` before the first block.

        With `of_network`, it raises `read/behind` if all replicas that answer are behind or cut off. Without
        `reject_stale`, it only warns.
        """
        replicas = self._replicas

        def usable(answers: list[Answer]) -> list[Answer]:
            return [it for it in answers if it.code == "block/unknown" or (not it.code and it.count("height"))]

        def is_quorum(answers: list[Answer]) -> bool:
            return sum(not it.stale for it in _of_voters(usable(answers))) >= replicas.quorum

        # With no more addresses than a quorum, the client waits for all of them anyway.
        if len(replicas.urls) > replicas.quorum:
            yield from replicas.views.refresh()
        start = time.monotonic()
        while True:
            answers = yield from replicas.ask(replicas.urls, "/v1/blocks/latest", enough=is_quorum)
            tips = usable(answers)
            if not (of_network and tips and all(it.stale for it in tips)):
                break
            if not reject_stale:
                replicas.warn_stale(tips[0])
                break
            if time.monotonic() - start >= stale_wait(tips, replicas.timeout):
                raise BehindError(tips)
            yield Sleep(STALE_RETRY_SECONDS)
        errors = []
        for height in sorted({it.count("height") or 0 for it in usable(answers)}, reverse=True):
            try:
                return None if height == 0 else (yield from self.block(height))
            except EtalonError as error:
                errors.append(error)
        raise most_telling(errors or [it.error or unproven(it, "it names no height") for it in answers])

    def state(self, key: str, min_height: int, reject_stale: bool = True) -> Steps[State]:
        def accept(answer: Answer) -> Steps[State]:
            state = yield from self._replicas.proven(answer, lambda: self._verifier.state_answer(key, answer.document))
            if state.height < min_height:
                self._replicas.blame(answer.url, "read/behind")
                raise EtalonError("read/behind", f"{answer.url} answered for height {state.height}, not {min_height}")
            return replace(state, value=with_decimals(state.value))

        path, start = f"/v1/state/{quote(key, safe='')}{from_height(min_height)}", time.monotonic()
        path = path if reject_stale else allowing_stale(path)
        while True:
            try:
                return (yield from self._replicas.first(path, accept, reject_stale=reject_stale))
            except BehindError as error:
                if time.monotonic() - start >= stale_wait(error.answers, self._replicas.timeout):
                    raise
            yield Sleep(STALE_RETRY_SECONDS)


def _of_voters(answers: list[Answer]) -> list[Answer]:
    return [it for it in answers if not it.is_observer]
