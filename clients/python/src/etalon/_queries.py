"""Queries. Their answers have no proof, so they rest on the replicas' agreement."""

import time
from collections import deque
from collections.abc import Mapping
from typing import Any
from urllib.parse import quote

from ._agreement import Rule, Trust
from ._fresh import RETRY_SECONDS
from ._query_results import result_in
from ._reads import encode_arguments, from_height
from ._replicas import BUSY, Replicas, most_telling
from ._stale import STALE_RETRY_SECONDS, BehindError, allowing_stale, stale_wait
from ._steps import Answer, Sleep, Steps
from .errors import EtalonError

VIEW_VALID_SECONDS = 1
"""A usual query relies on the last check for a newer view for this long. Replicas may lag by more than that."""
ROUNDS_KEPT = 3
"""Earlier rounds whose results still count. While the state changes, replicas pass a height at different moments."""


class Queries:
    def __init__(self, replicas: Replicas) -> None:
        self._replicas = replicas
        self._view_checked_at = float("-inf")

    def run(
        self,
        contract: str,
        query: str,
        args: Mapping[str, object] | None,
        trust: Trust,
        min_height: int,
        reject_stale: bool,
    ) -> Steps[Any]:
        replicas, body = self._replicas, encode_arguments(args)
        path = f"/v1/query/{quote(contract, safe='')}/{quote(query, safe='')}{from_height(min_height)}"
        # A stale replica may confirm the answer of a current one.
        if not reject_stale or trust == "fresh" or len(replicas.urls) > 1:
            path = allowing_stale(path)

        def rule() -> Rule:
            believed = replicas.token_urls if trust == "usual" else []
            return Rule(trust, replicas.urls, believed, replicas.witnesses, min_height, reject_stale)

        start = time.monotonic()
        rounds: deque[list[Answer]] = deque(maxlen=ROUNDS_KEPT)
        while True:
            # A believed replica makes the others unnecessary. One that has just failed is asked together with them.
            answers: list[Answer] = []
            for url in rule().believed:
                if not replicas.is_avoided(url) and rule().early(answers) is None:
                    answers += yield from replicas.ask_all(path, body, lambda _: False, [url])
            earlier = [it for results in rounds for it in results]
            if rule().early(answers) is None:
                yield from self._check_view(trust)
                answers += yield from self._ask_others(path, body, rule(), answers, earlier)
            for answer in answers:
                error = rule().error_of(answer)
                if answer.stale:
                    replicas.avoid(answer.url)
                elif error is not None and answer.error is None:
                    replicas.blame(answer.url, error.code)
            if (agreed := rule().early(answers + earlier) or rule().late(answers)) is not None:
                return self._accept(agreed, trust)
            pause = self._pause(answers, rule(), time.monotonic() - start)
            if pause is None:
                raise _failure(answers, rule())
            rounds.append([it for it in answers if rule().error_of(it) is None])
            yield Sleep(pause)

    def _check_view(self, trust: Trust) -> Steps[None]:
        replicas = self._replicas
        is_recent = time.monotonic() - self._view_checked_at < VIEW_VALID_SECONDS
        # A fresh read has just done it for the certified height.
        if trust == "fresh" or (trust == "usual" and (is_recent or len(replicas.urls) == 1)):
            return
        yield from replicas.views.refresh()
        self._view_checked_at = time.monotonic()
        if trust == "confirmed" and len(replicas.urls) < replicas.witnesses:
            raise EtalonError("client/no-quorum", f"a confirmed query needs {replicas.witnesses} addresses")

    def _ask_others(
        self, path: str, body: bytes, rule: Rule, known: list[Answer], earlier: list[Answer]
    ) -> Steps[list[Answer]]:
        urls = [url for url in rule.urls if all(it.url != url for it in known)]
        awaited = {url for url in urls if not self._replicas.is_avoided(url)}

        def is_enough(more: list[Answer]) -> bool:
            current = rule.current(known + more)
            if rule.early(known + more + earlier) is not None:
                return True
            if rule.needs_no_witness:
                return bool(current) and awaited <= {it.url for it in more}
            # 2f + 1 answers include f + 1 correct ones, so a silent replica need not delay the next round.
            return sum(not it.is_observer for it in current) >= 2 * rule.witnesses - 1

        return (yield from self._replicas.ask_all(path, body, is_enough, urls)) if urls else []

    def _accept(self, agreed: list[Answer], trust: Trust) -> Any:
        first = agreed[0]
        if trust != "fresh" and all(it.stale for it in agreed):
            self._replicas.warn_stale(first)
        if first.error is not None:
            raise first.error
        return result_in(first)

    def _pause(self, answers: list[Answer], rule: Rule, waited: float) -> float | None:
        """Returns the seconds before the next round, or `None` if there is none."""
        timeout = self._replicas.timeout
        pauses = [it.retry_after for it in answers if it.code in {*BUSY, "read/overtaken"}]
        pauses += [RETRY_SECONDS] if rule.may_agree_later(answers) else []
        if pauses and waited + min(pauses) < timeout:
            return min(pauses)
        return STALE_RETRY_SECONDS if rule.reject_stale and waited < stale_wait(answers, timeout) else None


def _failure(answers: list[Answer], rule: Rule) -> EtalonError:
    ran = [it for it in answers if rule.ran_query(it)]
    behind = ran or [it for it in answers if it.stale and it.code == "read/behind"]
    if behind and rule.reject_stale and not rule.current(answers):
        return BehindError(behind)
    errors = [error for it in answers if (error := rule.error_of(it)) is not None]
    if not ran and (rule.trust == "usual" or all(it.code == "api/unauthorized" for it in errors)):
        return most_telling(errors)
    told = ", ".join(f"{it.url}: {_summary(it)}" for it in answers)
    what = "the replicas contradict each other"
    if not rule.needs_no_witness:
        what = f"no {rule.witnesses} replicas gave the same answer"
        if rule.trust == "usual" and len(ran) < len(rule.urls) == rule.witnesses:
            what += f"; with exactly f + 1 = {rule.witnesses} addresses, all must answer"
    error = EtalonError("client/no-quorum", f"{what} ({told})")
    if rule.trust == "usual":
        error.remedy = "Pass the addresses of all voters. To trust one replica, give only its address."
    return error


def _summary(answer: Answer) -> str:
    if answer.is_observer:
        return "an observer, which does not count"
    if answer.error is not None:
        return f"{answer.code} ({answer.error.message})"
    return "a stale result" if answer.stale else "a result"
