"""Reads consecutive blocks in pages, and prefers the replicas that fill them."""

import logging
import math
import time
from typing import Any, NamedTuple

from ._reads import Reads, from_height
from ._replicas import FAILED_SECONDS, TRANSIENT, Replicas, most_telling
from ._steps import Answer, Sleep, Steps
from .errors import EtalonError
from .verify import Block

_log = logging.getLogger("etalon")

PAGE_BLOCKS_MAX = 100
FIRST_PAGE_BLOCKS = 16
"""The first page is small, so that the first block arrives soon, also over a slow line."""
FULL_PAGE_LENGTH = 2**18
"""Half the length of JSON at which a replica ends a page. The client's measure is only an estimate."""
SPREAD_SECONDS = 10
"""A block is assumed to be final at every correct replica this long after its time."""


class _ShortPage(NamedTuple):
    url: str
    asked_at: float


class BlockPages:
    """One iteration over blocks. Without a `last` height, it follows the network."""

    def __init__(self, replicas: Replicas, reads: Reads, start: int, last: int | None) -> None:
        self._replicas, self._reads = replicas, reads
        self._height, self._last = max(start, 1), last
        self._size = FIRST_PAGE_BLOCKS
        self._demoted_at: dict[str, float] = {}
        self._short: _ShortPage | None = None
        """The previous page, if it ended as if the next block did not exist yet."""

    def next(self) -> Steps[list[Block]]:
        """Returns the next blocks, or none after the last."""
        if self._last is None:
            return (yield from self._awaited())
        return (yield from self._page(self._last - self._height + 1)) if self._height <= self._last else []

    def _awaited(self) -> Steps[list[Block]]:
        """Waits for a block, also while no replica answers. Raises an error only if all replicas refuse the read."""
        replicas, pause, has_warned = self._replicas, 0.1, False

        def may_come(answers: list[Answer]) -> bool:
            return any(it.code in {"", "block/unknown", *TRANSIENT} for it in answers)

        while True:
            try:
                return (yield from self._page(PAGE_BLOCKS_MAX))
            except EtalonError as error:
                answers = yield from replicas.ask(replicas.urls, f"/v1/blocks/{self._height}/receipts", enough=may_come)
                if not may_come(answers):
                    raise most_telling([it.error for it in answers if it.error]) from None
                if error.code != "read/behind" and not has_warned:
                    _log.warning("waiting for block %d: %s: %s", self._height, error.code, error.message)
                    has_warned = True
            yield Sleep(pause)
            pause = min(2 * pause, 2)

    def _page(self, count_max: int) -> Steps[list[Block]]:
        count = min(self._size, count_max)
        try:
            blocks = yield from self._ask(count)
            self._size = min(4 * self._size, PAGE_BLOCKS_MAX)
        except EtalonError as error:
            # The page may be too long for the line, or only one of its later blocks may be bad.
            if count == 1 or error.code not in {"client/unreachable", "client/unproven"}:
                raise
            self._size = 1
            blocks = yield from self._ask(1)
        self._height += len(blocks)
        return blocks

    def _ask(self, count: int) -> Steps[list[Block]]:
        replicas, height, asked_at = self._replicas, self._height, time.time()

        def verify(answer: Answer) -> list[Block]:
            first: dict[str, Any] = dict(answer.document)
            following = first.pop("following", [])
            if not isinstance(following, list) or len(following) >= count:
                raise EtalonError("client/unproven", f"it is not a page of at most {count} blocks")
            documents = [first, *following]
            blocks = [self._reads.block_in(it, height + i) for i, it in enumerate(documents)]
            # Measure the verified blocks, because a replica could pad its answer.
            is_short = len(blocks) < count and len(str(documents)) < FULL_PAGE_LENGTH
            if is_short and self._last is not None:
                self._demoted_at[answer.url] = time.monotonic()
            if self._short is not None and blocks[0].time.timestamp() < self._short.asked_at - SPREAD_SECONDS:
                self._demoted_at[self._short.url] = time.monotonic()
            self._short = _ShortPage(answer.url, asked_at) if is_short else None
            return blocks

        def is_demoted(url: str) -> bool:
            return time.monotonic() - self._demoted_at.get(url, -math.inf) < FAILED_SECONDS

        path = f"/v1/blocks/{height}/receipts{from_height(height)}&following={count - 1}"
        return replicas.first(path, lambda it: replicas.proven(it, lambda: verify(it)), replicas.ranked(is_demoted))
