"""Downloads and verifies one replica's view links, page by page."""

import time
from collections.abc import Callable
from dataclasses import replace

from ._steps import Answer, Request
from .verify import Verifier
from .verify.faults import reported_as, require
from .verify.links import follow
from .verify.shape import as_list, as_object

LAST_VIEW = 999_999_999
"""No view follows this one, so a replica responds with only the number of its current view."""
PAGE_LINKS_MAX = 100
PAGE_BYTES_MAX = 4 * 2**20
"""Enough for a full page of the largest views."""
LINKS_PER_TIMEOUT = 32
"""Each time this many links are proven, a download gets one more timeout. A full page has more."""

type RequestBuilder = Callable[[str, str], Request]
"""Takes an address and a path."""


def page_request(build: RequestBuilder, url: str, after: int) -> Request:
    return replace(build(url, f"/v1/views?after={after}"), bytes_max=PAGE_BYTES_MAX)


class LinkDownload:
    def __init__(self, verifier: Verifier, build: RequestBuilder, url: str, timeout: float) -> None:
        self._verifier = verifier
        self._build = build
        self._url = url
        self._timeout = timeout
        self._after = verifier.newest_view
        # Without an overall deadline, a replica could stall for one timeout per view.
        self._end = time.monotonic() + timeout

    def next_request(self) -> Request:
        self._after = self._verifier.newest_view
        return page_request(self._build, self._url, self._after)

    def take(self, page: Answer) -> bool:
        """Returns whether to request another page. Raises at the first bad link, and keeps those before it."""
        if page.error is not None:
            raise page.error
        received = time.monotonic()
        with reported_as("client/unproven"):
            self._verify(as_list(page.document.get("links"), "links"))
            newest = self._verifier.newest_view
            has_more = self._after < newest < (page.count("view") or 0)
            verifying = time.monotonic() - received
            self._end += verifying + self._timeout * (newest - self._after) / LINKS_PER_TIMEOUT
            require(not has_more or time.monotonic() <= self._end, "it sends its view links too slowly")
        return has_more

    def _verify(self, links: list[object]) -> None:
        require(len(links) <= PAGE_LINKS_MAX, f"a page has more than {PAGE_LINKS_MAX} view links")
        chain = self._verifier._chain
        try:
            for number, link in enumerate(links, self._after + 1):
                require(as_object(link, "a view link").get("view") == number, "the view links are not consecutive")
                if number >= len(chain.views):
                    chain = follow(chain, [link])
        finally:
            self._verifier._keep(chain)
