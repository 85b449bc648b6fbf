"""The parts that `Client` and `AsyncClient` share."""

from collections.abc import Mapping, Sequence
from typing import Any

from ._fresh import FreshHeights
from ._programs import Programs
from ._reads import Reads
from ._replicas import Replicas
from ._steps import Steps
from ._submissions import Submissions
from .identity import MemberKey, Token
from .verify import Genesis, Receipt, State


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
        self._fresh = FreshHeights(replicas)
        self.reads = Reads(replicas)
        self.submissions = Submissions(replicas, self.reads, valid_for)
        self.programs = Programs(replicas, self.reads, self.submissions)

    def floor(self, min_height: int) -> int:
        """Returns the least height of a read. A client reads its own writes, at any replica."""
        return max(min_height, self.submissions.newest_height)

    def _least(self, min_height: int, fresh: bool) -> Steps[int]:
        certified = (yield from self._fresh.height()) if fresh else 0
        return self.floor(max(min_height, certified))

    def receipt(self, transaction: str, fresh: bool) -> Steps[Receipt]:
        least = (yield from self._fresh.height()) if fresh else 0
        return (yield from self.reads.receipt(transaction, least))

    def state(self, key: str, min_height: int, fresh: bool) -> Steps[State]:
        return (yield from self.reads.state(key, (yield from self._least(min_height, fresh))))

    def query(
        self,
        contract: str,
        query: str,
        args: Mapping[str, object] | None,
        min_height: int,
        confirmed: bool,
        fresh: bool,
    ) -> Steps[Any]:
        read = self.reads.fresh_query if fresh else self.reads.confirmed_query if confirmed else self.reads.query
        return (yield from read(contract, query, args, (yield from self._least(min_height, fresh))))

    def height(self, reject_stale: bool) -> Steps[int]:
        block = yield from self.reads.newest_block(of_network=True, may_be_alone=not reject_stale)
        return self.floor(0 if block is None else block.height)
