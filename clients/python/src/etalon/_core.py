"""The parts that `Client` and `AsyncClient` share."""

from collections.abc import Sequence

from ._programs import Programs
from ._reads import Reads
from ._replicas import Replicas
from ._steps import Steps
from ._submissions import Submissions
from .identity import MemberKey, Token
from .verify import Genesis


class Core:
    def __init__(
        self,
        genesis: Genesis,
        urls: Sequence[str],
        identity: MemberKey | Token | None,
        timeout: float,
        valid_for: float | None,
    ) -> None:
        replicas = Replicas(genesis, urls, identity, timeout)
        self.urls = replicas.urls
        self.reads = Reads(replicas)
        self.submissions = Submissions(replicas, self.reads, valid_for)
        self.programs = Programs(replicas, self.reads, self.submissions)

    def floor(self, min_height: int) -> int:
        """Returns the least height of a read. A client reads its own writes, at any replica."""
        return max(min_height, self.submissions.newest_height)

    def height(self) -> Steps[int]:
        block = yield from self.reads.newest_block(of_network=True)
        return self.floor(0 if block is None else block.height)
