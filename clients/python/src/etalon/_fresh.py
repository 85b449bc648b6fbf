"""The certified height of a fresh read. docs/explanation/reads.md explains why it covers every acknowledged write."""

import time

from ._replicas import BUSY, Replicas
from ._shared_rounds import SharedRounds
from ._steps import Answer, Sleep, Steps
from .errors import EtalonError
from .verify import UnknownView
from .verify.certificate import Chain, final_header
from .verify.faults import MissingView, reported_as, require

HEIGHT_PATH = "/v1/state/etalon%2Fheight?settled=true&allowStale=true"
"""Any key would do, because only the header matters. A quorum's newest one is current, even if some are stale."""
RETRY_SECONDS = 0.05


def _height_in(chain: Chain, answer: Answer) -> int:
    """Returns the height of an answer that belongs to the newest view. Raises `UnknownView` if it shows a newer one."""
    if answer.error is not None:
        raise answer.error
    view, document = chain.views[-1], {"header": None, "certificate": None, **answer.document}
    with reported_as("client/unproven"):
        # Height 0 claims nothing, so it needs no proof.
        height = 0
        if document["certificate"] is not None:
            header = final_header(chain, document)
            height = header.height
            if height >= view.first_height and header.view != view.hash:
                raise MissingView(f"block {height} ends view {view.number}")
        require(height >= view.first_height - 1, f"height {height} is from before view {view.number}")
        return height


class _Tally:
    """The answers of one round, judged by the views that were known when it began."""

    def __init__(self, chain: Chain) -> None:
        self._chain = chain
        self.view = chain.views[-1]
        self.heights: dict[int, int] = {}
        """By replica, so that two addresses of one replica count once."""
        self.ahead: list[str] = []
        """The addresses that show a newer view."""
        self.errors: list[EtalonError] = []
        self._judged = 0

    def is_enough(self, answers: list[Answer]) -> bool:
        members = [it.id for it in self.view.replicas]
        for answer in answers[self._judged :]:
            try:
                height, replica = _height_in(self._chain, answer), answer.count("replica")
                if replica is not None and replica in members:
                    self.heights[replica] = max(height, self.heights.get(replica, 0))
            except UnknownView:
                self.ahead.append(answer.url)
            except EtalonError as error:
                self.errors.append(error)
        self._judged = len(answers)
        # Up to f replicas could claim a newer view only to cut the round short.
        return len(self.heights) >= self.view.quorum or len(self.ahead) > (len(members) - 1) // 3


class FreshHeights:
    def __init__(self, replicas: Replicas) -> None:
        self._replicas = replicas
        self._verifier = replicas.verifier
        self._rounds = SharedRounds(self._ask)

    def height(self) -> Steps[int]:
        return self._rounds.join()

    def _ask(self) -> Steps[int]:
        replicas, verifier = self._replicas, self._verifier
        yield from replicas.views.refresh()
        end = time.monotonic() + replicas.timeout
        while True:
            tally = _Tally(verifier._chain)
            path = f"{HEIGHT_PATH}&minHeight={tally.view.first_height - 1}"
            answers = yield from replicas.ask(replicas.urls, path, enough=tally.is_enough)
            tally.is_enough(answers)
            given, needed = len(tally.heights), tally.view.quorum
            if given < needed and tally.ahead:
                yield from replicas.views.refresh()
            if verifier.newest_view != tally.view.number:
                continue
            if given >= needed:
                return max(tally.heights.values())
            # A replica writes the last block of a view a moment before it serves the link.
            pauses = [RETRY_SECONDS] if tally.ahead else [it.retry_after for it in answers if it.code in BUSY]
            if not pauses or time.monotonic() + min(pauses) >= end:
                shortfall = EtalonError("client/no-quorum", f"{given} replicas proved a height, {needed} are needed")
                raise next((it for it in tally.errors if it.code == "api/unauthorized"), shortfall)
            yield Sleep(min(pauses))
