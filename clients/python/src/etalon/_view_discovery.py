"""Brings the verifier up to the network's current view.

Whoever counts replicas must do this first: in a network that has grown, an old view's f + 1 may be a single liar. View
links prove themselves, so one correct answer is enough.
"""

import contextlib
import time
from collections.abc import Sequence
from concurrent.futures import Future
from dataclasses import replace

from ._shared_rounds import SharedRounds
from ._steps import Answer, Ask, Request, Start, Steps, WaitAny
from ._view_links import LAST_VIEW, LinkDownload, RequestBuilder, page_request
from .errors import EtalonError
from .verify import Verifier

HEAD_START_SECONDS = 1
"""Time that one replica has to deliver the links before the next is asked as well."""
SILENT_WAIT_SECONDS_MAX = 0.5
"""Wait for the view of an address that has timed out within the last `SILENT_FOR_SECONDS`."""
SILENT_FOR_SECONDS = 60


class ViewDiscovery:
    def __init__(self, verifier: Verifier, urls: Sequence[str], build: RequestBuilder, timeout: float) -> None:
        self._verifier = verifier
        self._build = build
        self._timeout = timeout
        self._silent_until: dict[str, float] = {}
        self._rounds = SharedRounds(lambda: _Round(self, verifier, urls).run())

    def refresh(self) -> Steps[int]:
        """Asks all addresses. Returns the newest proven view when enough have answered, or the rest have failed."""
        return self._rounds.join()

    def follow(self, url: str) -> Steps[None]:
        """Follows one replica's links. Raises if it fails, is too slow, or sends a bad link."""
        download, has_more = self.download(url), True
        while has_more:
            [page] = yield Ask([download.next_request()])
            has_more = download.take(page)

    def download(self, url: str) -> LinkDownload:
        return LinkDownload(self._verifier, self._build, url, self._timeout)

    def claim_request(self, url: str) -> Request:
        request = page_request(self._build, url, LAST_VIEW)
        was_silent = time.monotonic() < self._silent_until.get(url, float("-inf"))
        return replace(request, timeout=min(self._timeout, SILENT_WAIT_SECONDS_MAX)) if was_silent else request

    def read_claim(self, request: Request, answer: Answer) -> int | None:
        """Returns the view that a replica claims to be in, and remembers whether it was silent."""
        if answer.error is None:
            self._silent_until.pop(answer.url, None)
            return answer.count("view")
        # Missing the short wait does not count, or a correct but distant replica would never be heard again.
        if answer.timed_out and request.timeout == self._timeout:
            self._silent_until[answer.url] = time.monotonic() + SILENT_FOR_SECONDS
        return None


class _Round:
    def __init__(self, discovery: ViewDiscovery, verifier: Verifier, urls: Sequence[str]) -> None:
        self._discovery = discovery
        self._verifier = verifier
        self._urls = urls
        self._open: dict[Future[Answer], Request] = {}
        self._claims: dict[str, int] = {}
        self._stale: set[str] = set()
        self._downloads: dict[str, LinkDownload] = {}
        self._next_turn = float("-inf")
        self._ended: Future[None] = Future()

    def run(self) -> Steps[int]:
        try:
            for url in self._urls:
                yield from self._send(self._discovery.claim_request(url))
            while not self._has_enough():
                # Replicas take turns, because the same links from dozens of them would all time out on a slow line.
                queued = [url for url in self._claims if not self._is_proven(url) and url not in self._downloads]
                awaited = [answer for answer, request in self._open.items() if not self._is_proven(request.url)]
                until_turn = self._next_turn - time.monotonic()
                is_downloading = any(self._open[it].url in self._downloads for it in awaited)
                if queued and (until_turn <= 0 or not is_downloading):
                    yield from self._start_download(queued[0])
                elif awaited:
                    yield WaitAny(awaited, until_turn if queued else None)
                    for answer in [it for it in awaited if it.done()]:
                        yield from self._take(self._open.pop(answer), answer.result())
                else:
                    break
            return self._verifier.newest_view
        finally:
            self._ended.set_result(None)

    def _is_proven(self, url: str) -> bool:
        return url in self._claims and self._claims[url] <= self._verifier.newest_view

    def _has_enough(self) -> bool:
        """Fewer than a third of the addresses may be faulty, so that many can stay silent."""
        good = sum(self._is_proven(url) and url not in self._stale for url in self._urls)
        return good >= len(self._urls) - (len(self._urls) - 1) // 3

    def _send(self, request: Request) -> Steps[None]:
        answer: Future[Answer] = Future()
        self._open[answer] = request
        yield Start(request, answer, self._ended)

    def _start_download(self, url: str) -> Steps[None]:
        self._downloads[url] = self._discovery.download(url)
        self._next_turn = time.monotonic() + HEAD_START_SECONDS
        yield from self._send(self._downloads[url].next_request())

    def _take(self, request: Request, answer: Answer) -> Steps[None]:
        url = answer.url
        if (download := self._downloads.get(url)) is not None:
            with contextlib.suppress(EtalonError):
                if download.take(answer) and not self._is_proven(url):
                    yield from self._send(download.next_request())
        elif (view := self._discovery.read_claim(request, answer)) is not None:
            self._claims[url] = view
            if answer.stale:
                self._stale.add(url)
