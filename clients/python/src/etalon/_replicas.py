"""The replicas as one client sees them: their order, the credentials that each gets, their views and their time."""

import contextlib
import logging
import time
from collections.abc import Callable, Sequence
from dataclasses import replace

import httpx

from ._answer_sizes import LONG_ANSWER_BYTES_MAX, plausibly_long
from ._names import is_unresolved
from ._shared_rounds import SharedRounds
from ._stale import BehindError
from ._steps import ANSWER_BYTES_MAX, Answer, Ask, Request, Sleep, Steps, TokenWithheldError
from ._view_discovery import ViewDiscovery
from .errors import EtalonError
from .identity import MemberKey, Token, _sign_with
from .verify import Genesis, UnknownView, Verifier

_log = logging.getLogger("etalon")

FAILED_SECONDS = 60
"""An address that failed is tried last for this long."""
HEIGHT_WAIT_SECONDS = 5
"""A replica waits this long for `minHeight`."""
BUSY_ROUNDS_MAX = 4
"""Rounds of a read through replicas that are busy."""
TIME_SECONDS_MAX = 2
"""Wait for the time of a replica. A slower answer would be too inexact."""
TIME_TOLERANCE_MS = 1_000
# While block time is ahead of the replicas' clocks, the network's time stands still, so an offset soon becomes wrong.
STANDSTILL_SECONDS_MAX = 1
"""A smaller change of the clock offset is ignored."""
READ_VALID_MS = 60_000

BUSY = {"replica/busy", "api/too-many-requests", "state/not-final"}
FAILING = {
    *("client/unreachable", "client/unexpected-answer", "client/unproven", "api/internal", "api/request-timeout"),
    *("replica/disk-full", "replica/following", "replica/halted", "replica/stopping", "transaction/outcome-unknown"),
}
TRANSIENT = BUSY | FAILING | {"read/behind"}
"""These codes say something about one replica, and nothing about the request."""


def _addresses(urls: Sequence[str]) -> list[str]:
    """Two spellings of one address must not count as two replicas."""
    addresses = []
    for text in [urls] if isinstance(urls, str) else urls:
        try:
            url = httpx.URL(text.strip())
        except httpx.InvalidURL:
            url = httpx.URL()
        if url.scheme not in ("http", "https") or not url.host or url.query or url.fragment or url.userinfo:
            raise EtalonError("client/unreachable", f"{text!r} is not an address such as https://replica.example")
        addresses.append(str(httpx.URL(str(url))).rstrip("/"))
    return list(dict.fromkeys(addresses))


def unproven(answer: Answer, reason: str) -> EtalonError:
    return EtalonError("client/unproven", f"the answer of {answer.url} is not proven: {reason}")


def most_telling(errors: Sequence[EtalonError]) -> EtalonError:
    """Returns the error to raise if no replica gave an answer."""
    # The failure of the token's own replica decides whether waiting helps, so the other refusals are only mentioned.
    withheld = [it for it in errors if isinstance(it, TokenWithheldError)]
    if 0 < len(withheld) < len(errors):
        own = most_telling([it for it in errors if it not in withheld])
        error = EtalonError(own.code, "; ".join(it.message for it in [own, *withheld]))
        error.remedy = own.remedy
        return error
    if all(it.code == "client/unreachable" for it in errors):
        return EtalonError("client/unreachable", "; ".join(it.message for it in errors))
    return min(errors, key=lambda it: (it.code != "client/unproven", it.code in TRANSIENT, it.code in FAILING))


class Replicas:
    def __init__(
        self, genesis: Genesis, urls: Sequence[str], identity: MemberKey | Token | None, timeout: float
    ) -> None:
        self.genesis = genesis
        self.identity = identity
        self.timeout = timeout
        self.verifier = Verifier(genesis)
        self.token_urls = _addresses(identity.urls) if isinstance(identity, Token) else []
        self._urls = list(dict.fromkeys(self.token_urls + _addresses(urls)))
        if not self._urls or (isinstance(identity, Token) and not self.token_urls):
            raise EtalonError("client/unreachable", "the list of addresses is empty")
        self._hosts = {url: httpx.URL(url).raw_host.decode() for url in self._urls}
        self.views = ViewDiscovery(self.verifier, self._urls, self.request, timeout)
        parameters = genesis.document["parameters"]
        self.dedup_window_ms: int = parameters["dedupWindowMs"]
        self._drift_ms: int = parameters["clockDriftMsMax"]
        self._signer_failure: tuple[EtalonError, float] | None = None
        self._failed_at: dict[str, float] = {}
        self._behind_at: dict[str, float] = {}
        self._warned_at = float("-inf")
        self._ahead_ms = 0.0
        self._time_valid_until = float("-inf")
        self._clock_base = 0.0
        self._time_rounds = SharedRounds(self._time_round)

    @property
    def urls(self) -> list[str]:
        """The addresses in the order in which to try them."""
        return self.ranked(lambda _: False)

    def ranked(self, is_demoted: Callable[[str], bool]) -> list[str]:
        """Like `urls`, with some addresses after the others, but before those that failed or were behind."""
        forgiven = time.monotonic() - FAILED_SECONDS
        faults = (self._failed_at, self._behind_at)
        preferred = sorted(self._urls, key=is_demoted)
        ranked = sorted(preferred, key=lambda url: [max(at.get(url, forgiven), forgiven) for at in faults])
        return sorted(ranked, key=lambda url: is_unresolved(self._hosts[url]))

    @property
    def witnesses(self) -> int:
        """f + 1: so many replicas include a correct one. Run `views.refresh()` before relying on that."""
        return (len(self.verifier.replicas) - 1) // 3 + 1

    @property
    def quorum(self) -> int:
        return (len(self.verifier.replicas) + self.witnesses + 1) // 2

    def avoid(self, url: str) -> None:
        """Tries an address last for a while."""
        self._failed_at[url] = time.monotonic()

    def is_avoided(self, url: str) -> bool:
        return time.monotonic() - self._failed_at.get(url, float("-inf")) < FAILED_SECONDS

    def blame(self, url: str, code: str) -> None:
        if code in FAILING:
            self.avoid(url)
        elif code == "read/behind":
            # In an idle network, all replicas say this to a listener. They still come before one that failed.
            self._behind_at[url] = time.monotonic()

    def warn_stale(self, answer: Answer) -> None:
        """Logs that a result rests on a replica that is behind or cut off, at most once a minute."""
        if time.monotonic() - self._warned_at >= FAILED_SECONDS:
            self._warned_at = time.monotonic()
            _log.warning("%s", answer.stale_text)

    def request(self, url: str, path: str, body: bytes | None = None, content_type: str = "") -> Request:
        """Returns a request with the token, if this address may have it."""
        headers = {"content-type": content_type} if content_type else {}
        if isinstance(self.identity, Token) and url in self.token_urls:
            headers["authorization"] = f"Bearer {self.identity.secret}"
        may_wait = "minHeight=" in path or "settled=" in path
        bytes_max = LONG_ANSWER_BYTES_MAX if len(self._urls) == 1 else ANSWER_BYTES_MAX
        return Request(url, path, self.timeout + (HEIGHT_WAIT_SECONDS if may_wait else 0), headers, body, bytes_max)

    def signed_headers(self, path: str) -> Steps[dict[str, str]]:
        """Returns the header with a member's signature of a path. Other identities sign nothing."""
        if not isinstance(key := self.identity, MemberKey):
            return {}
        until = (yield from self.now_ms()) + READ_VALID_MS
        # Callers repeat a read after an EtalonError, and a device locks after a few wrong PINs.
        if self._signer_failure is not None and time.monotonic() < self._signer_failure[1]:
            raise self._signer_failure[0]
        try:
            signature = _sign_with(key, b"etalon/read/1\0" + self.genesis.network_id + f"{until} {path}".encode())
        except EtalonError as error:
            self._signer_failure = (error, time.monotonic() + FAILED_SECONDS)
            raise
        value = f"Etalon key={key.public_key.hex()}, type={key.key_type}, until={until}, signature={signature.hex()}"
        return {"authorization": value}

    def signed_requests(
        self, urls: Sequence[str], path: str, body: bytes | None, content_type: str
    ) -> Steps[list[Request]]:
        """Returns the same read for several replicas. A member signs it."""
        requests = [self.request(url, path, body, content_type) for url in urls]
        signed = yield from self.signed_headers(path)
        return [replace(it, headers={**it.headers, **signed}) for it in requests]

    def ask(
        self,
        urls: Sequence[str],
        path: str,
        body: bytes | None = None,
        enough: Callable[[list[Answer]], bool] = lambda _: False,
        *,
        may_be_long: bool = False,
    ) -> Steps[list[Answer]]:
        """Sends a read to several replicas at once. A member signs it."""
        requests = yield from self.signed_requests(urls, path, body, "" if body is None else "application/json")
        if may_be_long:
            requests = [replace(it, bytes_max=LONG_ANSWER_BYTES_MAX) for it in requests]
        answers = yield Ask(requests, enough)
        for answer in answers:
            self.blame(answer.url, answer.code)
        return [replace(it, lacked_token=True) if self._lacked_token(it) else it for it in answers]

    def _lacked_token(self, answer: Answer) -> bool:
        return answer.code == "api/unauthorized" and bool(self.token_urls) and answer.url not in self.token_urls

    def ask_all(
        self, path: str, body: bytes, enough: Callable[[list[Answer]], bool], urls: list[str]
    ) -> Steps[list[Answer]]:
        """Like `ask`, but it also reads oversized answers, if they are needed and plausible."""
        answers = yield from self.ask(urls, path, body, enough)
        if enough(answers) or not (long := self._worth_rereading(answers)):
            return answers
        short = [it for it in answers if not it.is_too_long]
        return short + (yield from self.ask(long, path, body, lambda it: enough(short + it), may_be_long=True))

    def _worth_rereading(self, answers: list[Answer]) -> list[str]:
        # A single address has had the higher limit already.
        return plausibly_long(answers) if len(self._urls) > 1 else []

    def first[T](
        self,
        path: str,
        accept: Callable[[Answer], Steps[T]],
        urls: Sequence[str] = (),
        *,
        reject_stale: bool = False,
    ) -> Steps[T]:
        """Asks one replica after the other, until `accept` takes an answer. `urls` overrides the usual order.

        The answer of a replica that is behind or cut off is used only if no other has one. With `reject_stale`, that
        raises `BehindError` instead.
        """
        errors: dict[str, EtalonError] = {}
        stale: list[Answer] = []
        latest: dict[str, Answer] = {}
        urls, pause = urls or self.urls, 0.0
        for attempt in range(BUSY_ROUNDS_MAX):
            if attempt > 0 and urls:
                yield Sleep(pause)
            for url in urls:
                [answer] = yield from self.ask([url], path)
                latest[url] = answer
                if answer.stale:
                    self.avoid(url)
                    stale.append(answer)
                    continue
                try:
                    return (yield from accept(answer))
                except EtalonError as error:
                    errors[url], pause = error, max(pause, answer.retry_after)
            urls = [url for url in urls if url in errors and errors[url].code in BUSY]
        for url in self._worth_rereading(list(latest.values())):
            [answer] = yield from self.ask([url], path, may_be_long=True)
            if answer.stale:
                stale.append(answer)
                continue
            try:
                return (yield from accept(answer))
            except EtalonError as error:
                errors[url] = error
        if reject_stale and (behind := [it for it in stale if it.code != "api/unauthorized"]):
            raise BehindError(behind)
        for answer in stale:
            if all(it.code in FAILING for it in errors.values()) or answer.error is None:
                self.warn_stale(answer)
            try:
                return (yield from accept(answer))
            except EtalonError as error:
                errors[answer.url] = error
        raise most_telling(list(errors.values()))

    def proven[T](self, answer: Answer, verify: Callable[[], T]) -> Steps[T]:
        """Verifies an answer, with the links of further views if it needs them. Raises the error of a failed answer."""
        if answer.error is not None:
            raise answer.error
        try:
            with contextlib.suppress(UnknownView):
                return verify()
            yield from self.views.follow(answer.url)
            return verify()
        except EtalonError as error:
            self.blame(answer.url, "client/unproven")
            raise unproven(answer, error.message) from error

    def now_ms(self) -> Steps[int]:
        """Returns the time of the network: the one on which f + 1 voters agree, or else that of this machine."""
        if self._is_time_old():
            yield from self._time_rounds.join()
        return int(time.time() * 1_000 + self._ahead_ms)

    def _is_time_old(self) -> bool:
        # The two clocks part if the machine was suspended, or if its time was set.
        return time.monotonic() > self._time_valid_until or abs(time.time() - time.monotonic() - self._clock_base) > 1

    def _time_round(self) -> Steps[int]:
        # Callers that arrived during a measurement get a round of their own, which then has nothing to ask.
        if self._is_time_old():
            yield from self._learn_time()
        return 0

    def _learn_time(self) -> Steps[None]:
        ahead: dict[str, float] = {}

        def agreed(answers: list[Answer]) -> float | None:
            for answer in answers:
                if (time_ms := answer.count("timeMs")) is not None and not answer.is_observer:
                    ahead.setdefault(answer.url, time_ms - time.time() * 1_000)
            values, n = sorted(ahead.values()), self.witnesses
            groups = (values[i : i + n] for i in range(len(values) - n + 1))
            return next((it[(n - 1) // 2] for it in groups if it[-1] - it[0] <= self._drift_ms), None)

        def measure(urls: list[str]) -> Steps[list[Answer]]:
            requests = [Request(url, "/v1/status", min(self.timeout, TIME_SECONDS_MAX), {}, None) for url in urls]
            answers = yield Ask(requests, lambda answers: agreed(answers) is not None)
            for answer in answers:
                self.blame(answer.url, answer.code)
            return answers

        answers = yield from measure(self._urls)
        found = agreed(answers)
        # Keeping the offset takes no trust, so most clients never wait for the view here.
        if found is not None and abs(found - self._ahead_ms) >= TIME_TOLERANCE_MS:
            yield from self.views.refresh()
            if agreed(answers) is None:
                answers += yield from measure([url for url in self._urls if all(it.url != url for it in answers)])
            found = agreed(answers)
        if found is None or abs(found - self._ahead_ms) >= TIME_TOLERANCE_MS:
            self._ahead_ms = found or 0.0
        self._clock_base = time.time() - time.monotonic()
        self._time_valid_until = time.monotonic() + (10 if found is None else 60)
        if self._ahead_ms > 0 and any(answer.count("blockTimeAheadMs") for answer in answers):
            self._time_valid_until = time.monotonic() + STANDSTILL_SECONDS_MAX
