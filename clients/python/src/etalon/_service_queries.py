"""Reads from a replicated service without a block. docs/reference/clients.md states the rules."""

import time
from collections import Counter, defaultdict
from concurrent.futures import Future
from dataclasses import dataclass, field
from typing import NamedTuple
from urllib.parse import quote

from ._replicas import Replicas
from ._service_calls import PASSING, Bytes, ReplyKey, checked_bytes, need_key, pause_after, summary
from ._steps import Answer, Sleep, Start, Steps, WaitAny
from .errors import EtalonError
from .verify.hashing import sha256

WINDOW_MS_MIN = 20
"""The window after the first disagreement. Until then, there is none."""
WINDOW_MS_MAX = 1_280
WINDOW_GROWTH = 4
RESULTS_MAX = 3
"""A service answers so often in one round, and takes up to as many windows."""
STRAGGLER_SECONDS = 1
"""Wait for the remaining voters of the first round. Each later round adds as much, and its windows."""

_HEADER_BYTES = 5
_FAILURES = {
    1: ("reply/query-failed", "threw, or took too long"),
    2: ("reply/unusable", "returned a result that is not a `Uint8Array`, or exceeds 1 MiB"),
}


class _Result(NamedTuple):
    kind: int
    """0 for bytes, or a key of `_FAILURES`."""
    data: bytes


def _parse(plaintext: bytes) -> list[_Result]:
    """Returns the results in a response, or none if it is malformed."""
    results: list[_Result] = []
    at = 0
    while at + _HEADER_BYTES <= len(plaintext) and len(results) < RESULTS_MAX:
        kind, start = plaintext[at], at + _HEADER_BYTES
        at = start + int.from_bytes(plaintext[at + 1 : start])
        if kind != 0 and (kind not in _FAILURES or at > start):
            return []
        results.append(_Result(kind, plaintext[start:at]))
    return results if at == len(plaintext) else []


@dataclass
class _Round:
    number: int
    window_ms: int
    key: ReplyKey = field(default_factory=ReplyKey)
    responses: list[Answer] = field(default_factory=list)
    voters: int = 0
    """The number of voters that gave results."""


def query_service(replicas: Replicas, log: str, request: Bytes) -> Steps[bytes]:
    body = checked_bytes("query", request)
    need_key(replicas, "query needs a key: a service answers only a member's signed request")
    result = yield from _Query(replicas, log, body).run()
    if result.kind == 0:
        return result.data
    code, problem = _FAILURES[result.kind]
    raise EtalonError(code, f"`query` of the service of {log} {problem}")


class _Query:
    """One call. Every replica makes its read fresh, so results count together whichever round they belong to."""

    def __init__(self, replicas: Replicas, log: str, body: bytes) -> None:
        self._replicas = replicas
        self._urls = replicas.urls
        self._path = f"/v1/logs/{quote(log, safe='')}/query?digest={sha256(body).hex()}"
        self._body = body
        self._deadline = time.monotonic() + replicas.timeout
        self._open: dict[Future[Answer], _Round] = {}
        self._witnesses: defaultdict[tuple[int, bytes], set[str]] = defaultdict(set)
        """The voters that gave each result, by its kind and hash."""
        self._reasons = dict.fromkeys(self._urls, "no response")
        self._ended: Future[None] = Future()

    def run(self) -> Steps[_Result]:
        try:
            current = yield from self._start(_Round(1, window_ms=0))
            yield from self._replicas.views.refresh()
            while (result := (yield from self._collect(current))) is None:
                window_ms = current.window_ms
                if current.voters >= self._replicas.witnesses:
                    window_ms = min(max(window_ms * WINDOW_GROWTH, WINDOW_MS_MIN), WINDOW_MS_MAX)
                elif self._seconds_left() > 0:
                    yield from self._pause(current)
                if self._seconds_left() == 0:
                    raise self._no_quorum()
                current = yield from self._start(_Round(current.number + 1, window_ms))
            return result
        finally:
            self._ended.set_result(None)

    def _start(self, started: _Round) -> Steps[_Round]:
        path = f"{self._path}&recipient={started.key.recipient.hex()}&windowMs={started.window_ms}"
        requests = yield from self._replicas.signed_requests(self._urls, path, self._body, "application/octet-stream")
        for request in requests:
            answer: Future[Answer] = Future()
            self._open[answer] = started
            yield Start(request, answer, self._ended)
        return started

    def _collect(self, current: _Round) -> Steps[_Result | None]:
        """Takes responses until f + 1 voters agree, or the round ends."""
        witnesses, end = self._replicas.witnesses, self._deadline
        while current.voters < 2 * witnesses - 1 and len(current.responses) < len(self._urls):
            # Busy replicas count too, or one silent replica could keep them from being asked again.
            if current.voters + sum(it.code in PASSING for it in current.responses) >= witnesses:
                grace = current.number * STRAGGLER_SECONDS + RESULTS_MAX * current.window_ms / 1_000
                end = min(end, time.monotonic() + grace)
            yield WaitAny(list(self._open), max(end - time.monotonic(), 0))
            arrived = [it for it in self._open if it.done()]
            if not arrived:
                break
            for answer in arrived:
                if (result := self._take(self._open.pop(answer), answer.result())) is not None:
                    return result
        return None

    def _take(self, asked: _Round, answer: Answer) -> _Result | None:
        """Counts a response. Returns the result that has reached f + 1 voters, if any."""
        self._replicas.blame(answer.url, answer.code)
        asked.responses.append(answer)
        counts = answer.error is None and not answer.is_observer
        results = _parse(asked.key.decrypt(answer) or b"") if counts else []
        self._reasons[answer.url] = summary(answer, "an answer" if results else "a malformed response")
        asked.voters += bool(results)
        for result in results:
            voters = self._witnesses[result.kind, sha256(result.data)]
            voters.add(answer.url)
            if len(voters) >= self._replicas.witnesses:
                return result
        return None

    def _pause(self, ended: _Round) -> Steps[None]:
        """Waits for the failures of a round to pass. Raises if none will."""
        if (pause := pause_after(ended.responses)) is None:
            raise self._refusal(ended) or self._no_quorum()
        yield Sleep(min(pause, self._seconds_left()))

    def _seconds_left(self) -> float:
        return max(self._deadline - time.monotonic(), 0)

    def _refusal(self, ended: _Round) -> EtalonError | None:
        """Returns the error that f + 1 addresses gave. Voters need not run the service, so other refusals say more."""
        errors = [it.error for it in ended.responses if it.error is not None]
        counts = Counter(it.code for it in errors)
        shared = [it for it in errors if counts[it.code] >= self._replicas.witnesses]
        return min(shared, key=lambda it: it.code == "reply/no-service", default=None)

    def _no_quorum(self) -> EtalonError:
        told = "; ".join(f"{url}: {reason}" for url, reason in self._reasons.items())
        return EtalonError("client/no-quorum", f"no {self._replicas.witnesses} voters gave the same answer ({told})")
