"""Decides which voters see the raw data of one measurement, and how long to wait for them."""

import time
from collections import Counter
from collections.abc import Callable, Iterable
from concurrent.futures import Future
from dataclasses import dataclass
from typing import Protocol

from ._steps import Answer, Request, Sleep, Start, Steps, WaitAny
from .errors import EtalonError
from .measurements import ReplicaAttestation

PATIENCE_SECONDS = 30
"""After this time, another voter is asked as well, unless a second one is just as slow."""


@dataclass(frozen=True)
class Needs:
    """The signatures that a result needs."""

    signatures: int
    independent: frozenset[int]
    """The voters of neither the operator nor the manufacturer."""
    demands_independent: bool
    """Whether the contract refuses a result that none of them signed."""


@dataclass(frozen=True)
class Voter:
    url: str
    replica: int
    timeout: float
    """How long it may take to answer."""


@dataclass(frozen=True)
class Failure:
    error: EtalonError
    is_refusal: bool = False
    """Whether all correct replicas would answer alike, if this one is correct."""
    retry_after: float = 0


class Answers:
    """What the replicas have answered so far."""

    def __init__(self, needs: Needs) -> None:
        self.needs = needs
        self._by_statement: dict[bytes, list[ReplicaAttestation]] = {}
        self.failures: dict[str, Failure] = {}
        """By address."""

    def add(self, statement: bytes, attestation: ReplicaAttestation) -> None:
        if not self.has_signed(attestation.replica):
            self._by_statement.setdefault(statement, []).append(attestation)

    def has_signed(self, replica: int) -> bool:
        return any(it.replica == replica for it in self.agreeing + self.dissent)

    def has_independent(self, voters: Iterable[ReplicaAttestation | Voter]) -> bool:
        return any(it.replica in self.needs.independent for it in voters)

    @property
    def agreeing(self) -> list[ReplicaAttestation]:
        """The most signatures on one result. An independent voter breaks a tie."""
        return max(self._by_statement.values(), key=lambda it: (len(it), self.has_independent(it)), default=[])

    @property
    def dissent(self) -> list[ReplicaAttestation]:
        """The signatures on any other result."""
        return [it for group in self._by_statement.values() if group is not self.agreeing for it in group]

    @property
    def parameters_differ(self) -> bool:
        """Whether voters ran the program with different parameters, as they do around a recalibration."""
        return len({it.parameters_hash for it in self.agreeing + self.dissent}) > 1

    @property
    def lacks_demanded_voter(self) -> bool:
        return self.needs.demands_independent and not self.has_independent(self.agreeing)

    @property
    def suffice(self) -> bool:
        return len(self.agreeing) >= self.needs.signatures and not self.lacks_demanded_voter

    @property
    def refusals(self) -> list[EtalonError]:
        """The most refusals with one code."""
        errors = [it.error for it in self.failures.values() if it.is_refusal]
        codes = [code for code, _ in Counter(it.code for it in errors).most_common(1)]
        return [it for it in errors if it.code in codes]


class Asker(Protocol):
    def voter_at(self, url: str) -> Steps[Voter]:
        """Finds out without the raw data who is behind an address. Raises why it cannot help."""

    def request(self, voter: Voter) -> Steps[Request]: ...

    def read(self, voter: Voter, answer: Answer) -> Steps[tuple[bytes, ReplicaAttestation] | Failure]:
        """Returns the statement that the voter has signed, with its attestation."""


class Round:
    """`patience` is infinite if the caller has set its own timeout."""

    def __init__(self, urls: list[str], needs: Needs, witnesses: int, patience: float, asker: Asker) -> None:
        self._answers = Answers(needs)
        self._unasked = urls
        self._witnesses = witnesses
        self._patience = patience
        self._asker = asker
        self._start = time.monotonic()
        self._open: dict[Voter, tuple[float, Future[Answer]]] = {}
        self._busy: list[Voter] = []
        self._slowest = 0.0

    def run(self, is_outdated: Callable[[Answers], bool]) -> Steps[Answers]:
        """Returns when enough voters agree, when f + 1 refuse alike, when outdated, or when no address is left."""
        answers = self._answers
        while not is_outdated(answers) and len(answers.refusals) < self._witnesses:
            if not (yield from self._step()):
                break
        for voter, (sent, _) in self._open.items():
            if time.monotonic() - sent >= self._patience:
                answers.failures[voter.url] = Failure(EtalonError("client/unreachable", "it took too long"))
        return answers

    def _step(self) -> Steps[bool]:
        """Asks more voters only if the open requests could not settle the outcome. Returns whether to go on."""
        answers, needs = self._answers, self._answers.needs
        to_agree = needs.signatures - len(answers.agreeing)
        has_signed = answers.has_independent(answers.agreeing)
        if to_agree <= 0 and (has_signed or not needs.independent):
            return False
        missing = min(to_agree, self._witnesses - len(answers.refusals)) if answers.refusals else to_agree
        awaited = [it for it in self._open if self._is_program_to_blame() or self._until_overdue(it) > 0]
        lacking = missing - len(awaited)
        chosen: list[Voter] = []

        if not has_signed and not answers.has_independent(awaited) and (lacking > 0 or to_agree <= 0):
            if needs.independent:
                chosen = yield from self._next_voters(1, awaited, needs.independent)
            busy = [it for it in self._busy if it.replica in needs.independent]
            seconds_max = float("inf") if needs.demands_independent else PATIENCE_SECONDS
            if not chosen and (yield from self._wait_for_busy(busy, seconds_max)):
                return True
            if not chosen and needs.demands_independent:
                return answers.has_independent(self._open) and (yield from self._take_answer([]))

        chosen += yield from self._next_voters(lacking - len(chosen), awaited + chosen)
        if chosen and len(self._open) + len(chosen) >= missing:
            for voter in chosen:
                yield from self._ask(voter)
            return True
        if lacking > 0 and not self._arrived() and (yield from self._wait_for_busy(self._busy, float("inf"))):
            return True
        may_help = bool(self._open) if to_agree > 0 else answers.has_independent(awaited)
        return may_help and (yield from self._take_answer(awaited))

    def _until_overdue(self, voter: Voter) -> float:
        """A replica may need twice as long as the slowest one that has signed."""
        return self._open[voter][0] + max(self._patience, 2 * self._slowest) - time.monotonic()

    def _is_program_to_blame(self) -> bool:
        """Of f + 1 silent replicas one is correct, so another would only repeat a long run. f = 0 takes two."""
        return len(self._open) >= max(2, self._witnesses)

    def _arrived(self) -> list[Voter]:
        return [voter for voter, (_, answer) in self._open.items() if answer.done()]

    def _next_voters(self, count: int, taken: list[Voter], among: frozenset[int] | None = None) -> Steps[list[Voter]]:
        """Returns the first distinct voters that are not taken. Notes the addresses that cannot help."""
        found: list[Voter] = []
        for url in list(self._unasked):
            if len(found) >= count:
                break
            try:
                voter = yield from self._asker.voter_at(url)
                if self._answers.has_signed(voter.replica):
                    raise EtalonError("measure/not-attesting", f"replica {voter.replica} has already signed")
            except EtalonError as error:
                self._unasked.remove(url)
                self._answers.failures[url] = Failure(error)
                continue
            # Either of two addresses that claim one id may be lying, so the second one stays in line.
            if (among is None or voter.replica in among) and all(it.replica != voter.replica for it in taken + found):
                found.append(voter)
        return found

    def _ask(self, voter: Voter) -> Steps[None]:
        answer: Future[Answer] = Future()
        yield Start((yield from self._asker.request(voter)), answer)
        self._unasked.remove(voter.url)
        self._open[voter] = (time.monotonic(), answer)

    def _take_answer(self, awaited: list[Voter]) -> Steps[bool]:
        """Waits until a request ends, or an awaited one becomes overdue."""
        left = [] if self._is_program_to_blame() else [self._until_overdue(it) for it in awaited]
        seconds = min(left, default=float("inf"))
        yield WaitAny([it for _, it in self._open.values()], None if seconds == float("inf") else max(seconds, 0))
        for voter in self._arrived()[:1]:
            sent, answer = self._open.pop(voter)
            outcome = yield from self._asker.read(voter, answer.result())
            if isinstance(outcome, Failure):
                self._answers.failures[voter.url] = outcome
                if outcome.error.code == "replica/busy":
                    self._busy.append(voter)
            else:
                self._answers.add(*outcome)
                self._slowest = max(self._slowest, time.monotonic() - sent)
        return True

    def _wait_for_busy(self, voters: list[Voter], seconds_max: float) -> Steps[bool]:
        """Returns False if there are none, or their time is over. Otherwise they are next."""
        if not voters:
            return False
        pause = min(self._answers.failures[it.url].retry_after for it in voters)
        if time.monotonic() + pause >= self._start + min(seconds_max, max(it.timeout for it in voters)):
            return False
        yield Sleep(pause)
        for voter in voters:
            del self._answers.failures[voter.url]
        self._unasked = [it.url for it in voters] + self._unasked
        self._busy = [it for it in self._busy if it not in voters]
        return True
