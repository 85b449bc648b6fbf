"""Collects the voters' signatures on a program's result. Each replica that is asked sees the raw data."""

import time
from collections import Counter
from dataclasses import dataclass, field
from functools import partial
from urllib.parse import quote

from ._replicas import Replicas
from ._steps import Answer, Ask, Request, Sleep, Steps
from .errors import EtalonError
from .measurements import ReplicaAttestation
from .statements import _lines
from .verify.exact_json import compact, parse_file
from .verify.faults import MissingView, reported_as, require
from .verify.shape import as_base64, as_count, as_hash, as_object
from .verify.signatures import verify_ed25519
from .verify.text import file_text

# Another machine may have more time or memory. A refused signature may only mean that this one is behind.
_LOCAL_CODES = {"measure/program-failed", "api/unauthorized"}
# A replica that answers with these works well, and stays preferred.
_PASSING_CODES = {"replica/busy", "api/unauthorized"}


@dataclass(frozen=True)
class Question:
    system: str
    version: str
    counter: int | None
    input_hash: str
    body: bytes = field(repr=False)
    """The salt, followed by the raw data."""
    timeout: float

    def path(self, replica: int, min_height: int) -> str:
        counter = "" if self.counter is None else f"&counter={self.counter}"
        query = f"replica={replica}&inputHash={self.input_hash}{counter}&minHeight={min_height}"
        return f"/v1/attestations/{quote(self.system, safe='')}/{quote(self.version, safe='')}?{query}"

    def statement(self, network: str, attested: ReplicaAttestation) -> bytes:
        """Returns what a replica signs with its consensus key."""
        measurement = (self.system, self.version, "-" if self.counter is None else self.counter)
        hashes = (attested.code_hash, attested.parameters_hash, self.input_hash)
        tag = "etalon measuring attestation 1"
        return _lines(tag, network, attested.view, *measurement, *hashes, compact(attested.result))


@dataclass(frozen=True)
class Failure:
    error: EtalonError
    is_refusal: bool = False
    """Whether all correct replicas would answer alike, if this one is correct."""
    retry_after: float = 0


def _is_refusal(answer: Answer) -> bool:
    return 300 <= answer.status < 500 and answer.status not in (408, 410, 429) and answer.code not in _LOCAL_CODES


class Answers:
    """What the replicas have answered so far."""

    def __init__(self) -> None:
        self._by_statement: dict[bytes, list[ReplicaAttestation]] = {}
        self.failures: dict[str, Failure] = {}
        """By address."""

    def add(self, statement: bytes, attestation: ReplicaAttestation) -> None:
        self._by_statement.setdefault(statement, []).append(attestation)

    @property
    def agreeing(self) -> list[ReplicaAttestation]:
        """The most signatures on one result."""
        return max(self._by_statement.values(), key=len, default=[])

    @property
    def dissent(self) -> list[ReplicaAttestation]:
        """The signatures on any other result."""
        return [it for group in self._by_statement.values() if group is not self.agreeing for it in group]

    @property
    def refusals(self) -> list[EtalonError]:
        """The most refusals with one code."""
        errors = [it.error for it in self.failures.values() if it.is_refusal]
        codes = [code for code, _ in Counter(it.code for it in errors).most_common(1)]
        return [it for it in errors if it.code in codes]


class Attesters:
    def __init__(self, replicas: Replicas) -> None:
        self._replicas = replicas
        self._verifier = replicas.verifier
        self._claimed_ids: dict[str, int] = {}
        """The replica behind each address, by its own account. Its signature proves that later."""

    def collect(self, question: Question, needed: int, min_height: int) -> Steps[Answers]:
        """Asks only as many replicas at a time as could settle the outcome.

        Returns when enough voters agree, when f + 1 refuse alike, when the view changes, or when no address is left.
        """
        view, end = self._verifier.newest_view, time.monotonic() + question.timeout
        answers, unasked = Answers(), self._replicas.urls
        while self._verifier.newest_view == view:
            to_agree, to_refuse = needed - len(answers.agreeing), self._replicas.witnesses - len(answers.refusals)
            missing = min(to_agree, to_refuse) if answers.refusals else to_agree
            if missing <= 0:
                break
            voters = (yield from self._next_voters(unasked, missing, answers)) if len(unasked) >= missing else {}
            unasked = [url for url in unasked if url not in answers.failures]
            if len(voters) >= min(to_agree, to_refuse):
                unasked = [url for url in unasked if url not in voters]
                yield from self._ask(voters, question, min_height, answers)
                continue
            busy = {url: it.retry_after for url, it in answers.failures.items() if it.error.code == "replica/busy"}
            if not busy or time.monotonic() + min(busy.values()) >= end:
                break
            yield Sleep(min(busy.values()))
            answers.failures = {url: it for url, it in answers.failures.items() if url not in busy}
            unasked = [*busy, *unasked]
        if answers.agreeing:
            # Asking these first again would show the raw data to more replicas than necessary.
            failed = [url for url, it in answers.failures.items() if it.error.code not in _PASSING_CODES]
            for url in failed + [it.url for it in answers.dissent]:
                self._replicas.avoid(url)
        return answers

    def _next_voters(self, urls: list[str], count: int, answers: Answers) -> Steps[dict[str, int]]:
        """Returns up to `count` addresses of distinct voters, with their ids. Notes those that cannot help."""
        voters: dict[str, int] = {}
        for url in urls:
            try:
                replica = yield from self._voter_at(url, answers)
            except EtalonError as error:
                self._fail(url, Failure(error), answers)
                continue
            # Either of two addresses that claim one id may be lying, so the second one stays in line.
            if replica not in voters.values():
                voters[url] = replica
            if len(voters) == count:
                break
        return voters

    def _voter_at(self, url: str, answers: Answers) -> Steps[int]:
        """Finds out without the raw data whether an address can help."""
        replica = self._claimed_ids.get(url)
        if replica is None:
            [status] = yield Ask([self._replicas.request(url, "/v1/status")])
            self._replicas.blame(url, status.code)
            if status.error is not None:
                raise status.error
            service, replica = status.document.get("attestation"), status.count("replica")
            if not isinstance(service, dict) or service.get("enabled") is not True or replica is None:
                raise EtalonError("measure/not-attesting", "it has attestation turned off, or runs an older release")
            self._claimed_ids[url] = replica
        if all(it.id != replica for it in self._verifier.replicas):
            raise EtalonError("measure/not-attesting", f"replica {replica} is not a voter")
        if any(it.replica == replica for it in answers.agreeing + answers.dissent):
            raise EtalonError("measure/not-attesting", f"replica {replica} has already signed")
        return replica

    def _ask(self, voters: dict[str, int], question: Question, min_height: int, answers: Answers) -> Steps[None]:
        replicas, view, requests = self._replicas, self._verifier.newest_view, []
        for url, replica in voters.items():
            path = question.path(replica, min_height)
            headers = {"content-type": "application/octet-stream", **(yield from replicas.signed_headers(path))}
            requests.append(Request(url, path, question.timeout, headers, question.body))

        def is_refused(arrived: list[Answer]) -> bool:
            codes = Counter(it.code for it in arrived if _is_refusal(it))
            return any(count >= replicas.witnesses for count in codes.values())

        for answer in (yield Ask(requests, is_refused)):
            # The remaining answers may be correct ones from the view that has ended.
            if self._verifier.newest_view != view:
                return
            replicas.blame(answer.url, answer.code)
            try:
                verify = partial(self._verify, answer, voters[answer.url], question)
                answers.add(*(yield from replicas.proven(answer, verify)))
            except EtalonError as error:
                self._fail(answer.url, Failure(error, _is_refusal(answer), answer.retry_after), answers)

    def _fail(self, url: str, failure: Failure, answers: Answers) -> None:
        self._claimed_ids.pop(url, None)
        answers.failures[url] = failure

    def _verify(self, answer: Answer, replica: int, question: Question) -> tuple[bytes, ReplicaAttestation]:
        with reported_as("client/unproven"):
            document = as_object(parse_file(file_text(answer.body)), "the answer")
            view = as_count(document.get("view"), "view")
            if view > self._verifier.newest_view:
                raise MissingView(f"there is no link to view {view}")
            require(view == self._verifier.newest_view, f"replica {replica} signed in view {view}, which has ended")
            signature = as_base64(document.get("signature"), "signature")
            attestation = ReplicaAttestation(
                answer.url,
                replica,
                view,
                as_hash(document.get("codeHash"), "codeHash").hex(),
                as_hash(document.get("parametersHash"), "parametersHash").hex(),
                as_object(document.get("result"), "result"),
                document["signature"],
            )
            statement = question.statement(self._replicas.genesis.network_id.hex(), attestation)
            key = next((bytes.fromhex(it.consensus_key) for it in self._verifier.replicas if it.id == replica), b"")
            require(verify_ed25519(key, statement, signature), f"replica {replica} did not sign its answer")
            return statement, attestation

    def error_of(self, answers: Answers, needed: int) -> EtalonError:
        """Returns the refusal of f + 1 replicas, or else an error that tells what each address answered."""
        if len(answers.refusals) >= self._replicas.witnesses:
            return answers.refusals[0]
        addresses = len(self._replicas.urls)
        details = [
            f"{len(answers.agreeing)} of {needed} required voters signed the same result",
            *([f"this needs at least {needed} addresses, not {addresses}"] if addresses < needed else []),
            *(f"{it.url} signed a different result" for it in answers.dissent),
            *(f"{url}: {it.error.message}" for url, it in answers.failures.items()),
        ]
        return EtalonError("measure/too-few-attesters", "; ".join(details))
