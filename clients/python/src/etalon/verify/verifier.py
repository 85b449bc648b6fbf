"""The verifier, which keeps the views that it has learned."""

import threading
from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from .certificate import Chain
from .document import kind_of, open_file
from .faults import Fault, NewerFormat, OtherKind, OtherNetwork, TooLarge, reported_as, require
from .genesis import Genesis
from .links import follow, with_view
from .receipts import Block, Receipt, prove_block, prove_receipt
from .records import RecordVerdict, prove_record
from .series.bill import parse_billed
from .series.findings import Period
from .series.proof import as_time, check_size, prove_series
from .series.sum import SeriesSum, add_up
from .series.verdict import Question, SeriesVerdict, judge_series
from .state import State, prove_state_answer, prove_state_file
from .views import Recovery, Replica, View

_RECEIPT_CODES: dict[type[Fault], str] = {
    OtherKind: "receipt/not-a-receipt",
    OtherNetwork: "receipt/other-network",
    NewerFormat: "release/newer",
    TooLarge: "proof/too-large",
}
_PROOF_CODES: dict[type[Fault], str] = {
    OtherKind: "proof/not-a-proof",
    OtherNetwork: "proof/other-network",
    NewerFormat: "release/newer",
    TooLarge: "proof/too-large",
}
_RECORD_KINDS = ("batch-record", "fleet-record")
_KINDS = ("receipt", "state", "block", *_RECORD_KINDS)


class Verifier:
    """Verifies files and answers of one network, offline. Threads may share it.

    Every method returns what is proven, or raises `EtalonError`. A file is given as its content, in UTF-8 or in UTF-16
    with a byte order mark. The verifier keeps the view links of proven files, and refuses what contradicts them.

        verifier = Verifier(Genesis.parse(Path("genesis.json").read_bytes()))
        receipt = verifier.receipt(Path("receipt.json").read_bytes())
    """

    def __init__(self, genesis: Genesis) -> None:
        self.genesis = genesis
        self._chain = Chain(genesis, (View(0, genesis.replicas),))
        self._lock = threading.Lock()

    @property
    def newest_view(self) -> int:
        return self._chain.views[-1].number

    @property
    def replicas(self) -> tuple[Replica, ...]:
        """The replicas of the newest known view."""
        return self._chain.views[-1].replicas

    @property
    def recoveries(self) -> tuple[Recovery, ...]:
        """All known recoveries, oldest first."""
        return self._chain.recoveries(self.newest_view)

    def follow(self, links: list[Any]) -> None:
        """Adds the links that `GET /v1/views` returned: all of them, or none if one is invalid."""
        with reported_as("client/unproven"):
            self._keep(follow(self._chain, links))

    def receipt(self, text: str | bytes) -> Receipt:
        """Verifies a receipt file. A refusal is proven too, so look at `status`."""
        with reported_as("receipt/not-proven", _RECEIPT_CODES):
            return self._receipt(*open_file(text, "receipt"))

    def state_file(self, text: str | bytes) -> State:
        """Verifies a state file, which proves the value of a key or that it has none."""
        with reported_as("proof/not-proven", _PROOF_CODES):
            return self._state(*open_file(text, "state"))

    def state_answer(self, key: str, answer: dict[str, Any]) -> State:
        """Verifies the answer to `GET /v1/state/KEY`. Raises `UnknownView` if links are missing."""
        with reported_as("client/unproven"):
            return prove_state_answer(self._chain, key, answer)

    def block(self, document: dict[str, Any]) -> Block:
        """Verifies the answer to `GET /v1/blocks/HEIGHT/receipts`. Raises `UnknownView` if links are missing.

        The caller checks that the height is the one that it asked for.
        """
        with reported_as("client/unproven"):
            return prove_block(self._chain, document)

    def record(self, text: str | bytes, newer_state: str | bytes | None = None) -> RecordVerdict:
        """Judges a record of a batch or a fleet batch. `newer_state` is another state file of its instrument."""
        with reported_as("proof/not-proven", _PROOF_CODES):
            return self._record(open_file(text, *_RECORD_KINDS)[1], newer_state)

    def series(
        self,
        text: str | bytes,
        newer_state: str | bytes | None = None,
        *,
        from_ms: int | None = None,
        to_ms: int | None = None,
        register: str | None = None,
        billed: str | None = None,
        serial: str | None = None,
        session: int | tuple[int, int] | None = None,
        outlet: str | None = None,
        user: str | None = None,
    ) -> SeriesVerdict:
        """Judges the series of an instrument. `newer_state` is another state file of that instrument.

        The period is that of the file, unless `from_ms` or `to_ms` replace its begin or end. `register` is the OBIS
        code of the billed register, and `billed` the amount on the bill, such as `30.25 kWh`. `serial`, `outlet` and
        `user` select the charges of the meter, the outlet and the card on the bill. `session` asks about one charging
        session: `True` for the only one, a time within it, or its begin and its end.
        """
        with reported_as("proof/not-proven", _PROOF_CODES):
            check_size(text)
            series, chain = prove_series(self._chain, open_file(text, "series")[1], newer_state)
            with reported_as("verify/bad-option"):
                begin = as_time(series.from_ms if from_ms is None else from_ms, "from_ms")
                end = as_time(series.to_ms if to_ms is None else to_ms, "to_ms")
                require(begin < end, "the period does not begin before its end")
                for name, it in {"register": register, "serial": serial, "outlet": outlet, "user": user}.items():
                    require(it is None or isinstance(it, str), f"{name} is not a text")
                times = session if isinstance(session, tuple) and len(session) == 2 else [session]
                is_time = all(isinstance(it, int) and it is not False for it in times)
                require(session is None or is_time, "session is no time")
                amount = None if billed is None else parse_billed(billed)
            verdict = judge_series(
                series, Question(Period(begin, end), register, amount, serial, session, outlet, user)
            )
            self._keep(chain)
            return replace(verdict, network=self.genesis.network_id.hex())

    def sum_series(
        self,
        texts: Sequence[str | bytes],
        *,
        from_ms: int | None = None,
        to_ms: int | None = None,
        register: str | None = None,
        billed: str | None = None,
        user: str | None = None,
    ) -> SeriesSum:
        """Adds up the series of one bill. By default, the period reaches from the earliest begin to the latest end."""
        whole = [self.series(it, register=register, user=user) for it in texts]
        with reported_as("verify/bad-option"):
            require(whole, "there is no series")
            begin = min(it.from_ms for it in whole) if from_ms is None else as_time(from_ms, "from_ms")
            end = max(it.to_ms for it in whole) if to_ms is None else as_time(to_ms, "to_ms")
            amount = None if billed is None else parse_billed(billed)
        parts = [
            it
            if begin <= it.from_ms and it.to_ms <= end
            else self.series(
                text, from_ms=max(begin, it.from_ms), to_ms=min(end, it.to_ms), register=register, user=user
            )
            for text, it in zip(texts, whole, strict=True)
        ]
        with reported_as("verify/bad-option"):
            return add_up(parts, Period(begin, end), amount, register)

    def verify(self, text: str | bytes) -> Receipt | State | Block | RecordVerdict:
        """Verifies a file of any of these kinds, by its `format`. A series has a method of its own."""
        with reported_as("proof/not-proven", _PROOF_CODES):
            content, document = open_file(text, *_KINDS)
            kind = kind_of(document, *_KINDS)
            if kind == "state":
                return self._state(content, document)
            if kind == "block":
                return prove_block(self._chain, document)
            if kind in _RECORD_KINDS:
                return self._record(document, None)
        with reported_as("receipt/not-proven", _RECEIPT_CODES):
            return self._receipt(content, document)

    def _receipt(self, text: str, document: dict[str, Any]) -> Receipt:
        receipt, chain = prove_receipt(self._chain, text, document)
        self._keep(chain)
        return receipt

    def _state(self, text: str, document: dict[str, Any]) -> State:
        state, chain = prove_state_file(self._chain, text, document)
        self._keep(chain)
        return state

    def _record(self, document: dict[str, Any], newer_state: object) -> RecordVerdict:
        verdict, chain = prove_record(self._chain, document, newer_state)
        self._keep(chain)
        return verdict

    def _keep(self, proven: Chain) -> None:
        # Another thread may have learned views in the meantime, so the chains are merged.
        with self._lock:
            chain = self._chain
            for view in proven.views:
                chain = with_view(chain, view)
            self._chain = chain
