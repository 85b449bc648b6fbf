"""Reads. docs/explanation/reads.md says whom each of them trusts."""

import logging
import re
import time
from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Any
from urllib.parse import quote

from ._fresh import RETRY_SECONDS
from ._query_results import have_same_result, result_in
from ._replicas import BUSY, BUSY_ROUNDS_MAX, TRANSIENT, Replicas, most_telling, unproven
from ._steps import Answer, Sleep, Steps
from .content import TransactionContent, _read_content
from .errors import EtalonError
from .values import to_json, with_decimals
from .verify import Block, Receipt, State

_log = logging.getLogger("etalon")

STALE_WAIT_SECONDS = 3
"""Wait for a replica that is not behind or cut off, when the newest block is needed."""


def _from(height: int) -> str:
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
        path = f"/v1/transactions/{transaction}{_from(min_height)}"
        return self._replicas.first(path, lambda it: self.receipt_in(it, transaction))

    def content(self, transaction: str) -> Steps[TransactionContent]:
        replicas, transaction = self._replicas, _checked_id(transaction)

        def accept(answer: Answer) -> Steps[TransactionContent]:
            return replicas.proven(
                answer, lambda: _read_content(replicas.genesis.network_id, transaction, answer.document)
            )

        return replicas.first(f"/v1/transactions/{transaction}/content", accept)

    def block(self, height: int, *, wait: bool = False) -> Steps[Block]:
        def verify(answer: Answer) -> Block:
            block = self._verifier.block(answer.document)
            if block.height != height:
                raise EtalonError("client/unproven", f"it is block {block.height}, not {height}")
            return replace(block, transactions=tuple(map(_measured, block.transactions)))

        path = f"/v1/blocks/{height}/receipts{_from(height if wait else 0)}"
        return self._replicas.first(path, lambda it: self._replicas.proven(it, lambda: verify(it)))

    def newest_block(self, *, of_network: bool = False, may_be_alone: bool = False) -> Steps[Block | None]:
        """Returns the newest proven block of the first quorum that answers, or `None` before the first block.

        With `of_network`, it raises `read/behind` if all replicas that answer are behind or cut off. With
        `may_be_alone` as well, it only warns if one of them is a voter that merely hears too few others.
        """
        replicas = self._replicas

        def usable(answers: list[Answer]) -> list[Answer]:
            return [it for it in answers if it.code == "block/unknown" or (not it.code and it.count("height"))]

        def is_quorum(answers: list[Answer]) -> bool:
            return sum(not it.stale for it in _of_voters(usable(answers))) >= replicas.quorum

        # With no more addresses than a quorum, the client waits for all of them anyway.
        if len(replicas.urls) > replicas.quorum:
            yield from replicas.views.refresh()
        # A replica that has just started hears no peers yet.
        end = time.monotonic() + STALE_WAIT_SECONDS
        while True:
            answers = yield from replicas.ask(replicas.urls, "/v1/blocks/latest", enough=is_quorum)
            tips = usable(answers)
            if not (of_network and tips and all(it.stale for it in tips)):
                break
            if time.monotonic() >= end:
                lone = next((it for it in tips if it.is_lone_voter), None)
                if lone is None or not may_be_alone:
                    raise EtalonError("read/behind", tips[0].stale_text)
                replicas.warn_stale(lone)
                break
            yield Sleep(0.5)
        errors = []
        for height in sorted({it.count("height") or 0 for it in usable(answers)}, reverse=True):
            try:
                return None if height == 0 else (yield from self.block(height))
            except EtalonError as error:
                errors.append(error)
        raise most_telling(errors or [it.error or unproven(it, "it names no height") for it in answers])

    def next_block(self, height: int) -> Steps[Block]:
        """Waits for a block, also while no replica answers. Raises an error only if all replicas refuse the read."""
        replicas, pause, has_warned = self._replicas, 0.1, False

        def may_come(answers: list[Answer]) -> bool:
            return any(it.code in {"", "block/unknown", *TRANSIENT} for it in answers)

        while True:
            try:
                return (yield from self.block(height, wait=True))
            except EtalonError as error:
                answers = yield from replicas.ask(replicas.urls, f"/v1/blocks/{height}/receipts", enough=may_come)
                if not may_come(answers):
                    raise most_telling([it.error for it in answers if it.error]) from None
                if error.code != "read/behind" and not has_warned:
                    _log.warning("waiting for block %d: %s: %s", height, error.code, error.message)
                    has_warned = True
            yield Sleep(pause)
            pause = min(2 * pause, 2)

    def state(self, key: str, min_height: int) -> Steps[State]:
        def accept(answer: Answer) -> Steps[State]:
            state = yield from self._replicas.proven(answer, lambda: self._verifier.state_answer(key, answer.document))
            if state.height < min_height:
                self._replicas.blame(answer.url, "read/behind")
                raise EtalonError("read/behind", f"{answer.url} answered for height {state.height}, not {min_height}")
            return replace(state, value=with_decimals(state.value))

        return self._replicas.first(f"/v1/state/{quote(key, safe='')}{_from(min_height)}", accept)

    def query(self, contract: str, query: str, args: Mapping[str, object] | None, min_height: int) -> Steps[Any]:
        def accept(answer: Answer) -> Steps[Any]:
            yield from ()
            try:
                if (refusal := _query_error(answer, min_height)) is not None:
                    raise refusal
                return result_in(answer)
            except EtalonError as error:
                self._replicas.blame(answer.url, error.code)
                raise

        path = _query_path(contract, query, min_height)
        return self._replicas.first(path, accept, encode_arguments(args), lambda code: not _is_local(code))

    def confirmed_query(
        self, contract: str, query: str, args: Mapping[str, object] | None, min_height: int
    ) -> Steps[Any]:
        replicas, body = self._replicas, encode_arguments(args)
        yield from replicas.views.refresh()
        if len(replicas.urls) < replicas.witnesses:
            raise EtalonError("client/no-quorum", f"a confirmed query needs {replicas.witnesses} addresses")

        def confirmed(answers: list[Answer]) -> Answer | None:
            groups = _alike(answers, min_height, lambda error: error.code)
            return next((it[0] for it in groups if len(it) >= replicas.witnesses), None)

        path = _query_path(contract, query, min_height)
        # Correct replicas differ while one of them is a block ahead.
        for attempt in range(BUSY_ROUNDS_MAX):
            yield Sleep(0.1 * attempt)
            answers = yield from replicas.ask_all(path, body, lambda it: confirmed(it) is not None)
            if (answer := confirmed(answers)) is not None:
                if answer.error is not None:
                    raise answer.error
                if all(it.stale for it in answers if not it.code):
                    replicas.warn_stale(answer)
                return result_in(answer)
        raise _no_agreement(answers, replicas.witnesses)

    def fresh_query(self, contract: str, query: str, args: Mapping[str, object] | None, height: int) -> Steps[Any]:
        """Like `confirmed_query` at a certified height. It asks until the timeout while the state is changing."""
        replicas, body, path = self._replicas, encode_arguments(args), _query_path(contract, query, height)
        end, needed = time.monotonic() + replicas.timeout, replicas.witnesses

        def groups_of(answers: list[Answer]) -> list[list[Answer]]:
            # A refusal tells as much about the state as a result, so it must be equal word for word.
            finished = [it for it in answers if it.code != "read/overtaken"]
            return _alike(finished, height, lambda it: repr((it.code, it.message, it.remedy)))

        def is_enough(answers: list[Answer]) -> bool:
            # 2f + 1 answers include f + 1 correct ones, so a silent replica need not delay the next attempt.
            sizes = [len(it) for it in groups_of(answers)]
            return max(sizes, default=0) >= needed or sum(sizes) >= 2 * needed - 1

        while True:
            answers = yield from replicas.ask_all(path, body, is_enough)
            groups = groups_of(answers)
            if (answer := next((it[0] for it in groups if len(it) >= needed), None)) is not None:
                if answer.error is not None:
                    raise answer.error
                return result_in(answer)
            pauses = [it.retry_after for it in answers if it.code in {*BUSY, "read/overtaken"}]
            pauses += [RETRY_SECONDS] if len(groups) > 1 else []
            if not pauses or time.monotonic() + min(pauses) >= end:
                raise _no_agreement(answers, needed)
            yield Sleep(min(pauses))


def _alike(answers: list[Answer], min_height: int, text_of: Callable[[EtalonError], str]) -> list[list[Answer]]:
    """Groups the voters' results and refusals of a query. Refusals with the same text are alike."""
    results: list[list[Answer]] = []
    refusals: dict[str, list[Answer]] = {}
    for answer in _of_voters(answers):
        error = _query_error(answer, min_height)
        if error is None:
            group = next((it for it in results if have_same_result(it[0], answer)), None)
            if group is None:
                results.append([answer])
            else:
                group.append(answer)
        elif error.code not in TRANSIENT:
            refusals.setdefault(text_of(error), []).append(answer)
    return [*results, *refusals.values()]


def _no_agreement(answers: list[Answer], needed: int) -> EtalonError:
    told = ", ".join(f"{it.url}: {_summary(it)}" for it in answers)
    return EtalonError("client/no-quorum", f"no {needed} replicas gave the same answer ({told})")


def _of_voters(answers: list[Answer]) -> list[Answer]:
    return [it for it in answers if not it.is_observer]


def _summary(answer: Answer) -> str:
    if answer.is_observer:
        return "an observer, which does not count"
    return f"{answer.code} ({answer.error.message})" if answer.error else "a result"


def _is_local(code: str) -> bool:
    """Returns whether another replica may answer a query that got this error."""
    return code in TRANSIENT or code.startswith("api/")


def _query_path(contract: str, query: str, min_height: int) -> str:
    return f"/v1/query/{quote(contract, safe='')}/{quote(query, safe='')}{_from(min_height)}"


def _query_error(answer: Answer, min_height: int) -> EtalonError | None:
    height = answer.count("height")
    if answer.error is not None:
        return answer.error
    if height is None or "value" not in answer.document:
        return EtalonError("client/unexpected-answer", f"{answer.url} did not answer with the result of a query")
    if height < min_height:
        return EtalonError("read/behind", f"{answer.url} answered for height {height}, not {min_height}")
    return None
