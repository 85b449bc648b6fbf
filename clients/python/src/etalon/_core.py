"""The parts that `Client` and `AsyncClient` share."""

from collections.abc import Mapping, Sequence
from typing import Any

from ._agreement import Trust
from ._block_pages import BlockPages
from ._commands import Commands
from ._fresh import FreshHeights
from ._programs import Programs
from ._queries import Queries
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
        reject_stale: bool,
        publish_personal_data: bool,
    ) -> None:
        replicas = Replicas(genesis, urls, identity, timeout)
        self.urls = replicas.urls
        self._replicas = replicas
        self._fresh = FreshHeights(replicas)
        self._queries = Queries(replicas)
        self._reject_stale = reject_stale
        self.reads = Reads(replicas)
        self.submissions = Submissions(replicas, self.reads, valid_for, publish_personal_data)
        self.commands = Commands(replicas, self.submissions)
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

    def _rejects_stale(self, reject_stale: bool | None, fresh: bool = False) -> bool:
        # An answer at the certified height of a fresh read is current, whatever its replica says about itself.
        return not fresh and (self._reject_stale if reject_stale is None else reject_stale)

    def state(self, key: str, min_height: int, fresh: bool, reject_stale: bool | None) -> Steps[State]:
        least = yield from self._least(min_height, fresh)
        return (yield from self.reads.state(key, least, self._rejects_stale(reject_stale, fresh)))

    def query(
        self,
        contract: str,
        query: str,
        args: Mapping[str, object] | None,
        min_height: int,
        confirmed: bool,
        fresh: bool,
        reject_stale: bool | None,
    ) -> Steps[Any]:
        trust: Trust = "fresh" if fresh else "confirmed" if confirmed else "usual"
        least = yield from self._least(min_height, fresh)
        rejects = self._rejects_stale(reject_stale, fresh)
        return (yield from self._queries.run(contract, query, args, trust, least, rejects))

    def block_pages(self, start: int, last: int | None) -> BlockPages:
        return BlockPages(self._replicas, self.reads, start, last)

    def height(self, reject_stale: bool | None) -> Steps[int]:
        block = yield from self.reads.newest_block(of_network=True, reject_stale=self._rejects_stale(reject_stale))
        return self.floor(0 if block is None else block.height)
