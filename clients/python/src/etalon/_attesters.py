"""Collects the voters' signatures on a program's result. Each replica that is asked sees the raw data."""

import time
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial
from urllib.parse import quote

from ._attestation_round import PATIENCE_SECONDS, Answers, Failure, Needs, Round, Voter
from ._replicas import Replicas
from ._steps import Answer, Ask, Request, Steps
from .errors import EtalonError
from .measurements import ReplicaAttestation
from .statements import _lines
from .verify.exact_json import compact, parse_file
from .verify.faults import MissingView, reported_as, require
from .verify.shape import as_base64, as_count, as_hash, as_object
from .verify.signatures import verify_ed25519
from .verify.text import file_text

PROGRAM_SECONDS_MAX = 600
"""The highest time limit that a replica can have for a program. It is assumed for one that reports none."""
ATTESTATION_SECONDS_MAX = 3_600
"""The longest wait for one replica, whatever its time limit and its queue."""
ATTESTATION_BYTES_MAX = 256 * 2**10
"""Size of a response. The result in it has at most 32 KiB."""
STATUS_SECONDS = 10
"""How long a replica's status is reused."""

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
    """With `PATIENCE_SECONDS`, each replica gets the time that its status calls for."""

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
class _Status:
    """What a replica says about itself. Its signature proves the id later."""

    replica: int
    seconds_max: float
    waiting: int
    until: float


def _is_refusal(answer: Answer) -> bool:
    return 300 <= answer.status < 500 and answer.status not in (408, 410, 429) and answer.code not in _LOCAL_CODES


def _count_or(value: object, otherwise: int) -> int:
    return value if type(value) is int and 0 <= value < 2**53 else otherwise


class Attesters:
    def __init__(self, replicas: Replicas) -> None:
        self.replicas = replicas
        self.statuses: dict[str, _Status] = {}
        """By address."""
        self.rounds: set[Round] = set()
        """Those that are under way."""

    def collect(
        self, question: Question, needs: Needs, min_height: int, is_useless: Callable[[Answers], bool]
    ) -> Steps[Answers]:
        """`is_useless` ends the collection early, as a view change does."""
        replicas, view = self.replicas, self.replicas.verifier.newest_view
        patience = PATIENCE_SECONDS if question.timeout == PATIENCE_SECONDS else float("inf")
        asking = Round(replicas.urls, needs, replicas.witnesses, patience, _Asker(self, question, min_height))
        self.rounds.add(asking)
        try:
            answers = yield from asking.run(lambda it: replicas.verifier.newest_view != view or is_useless(it))
        finally:
            self.rounds.remove(asking)
        if answers.agreeing and not is_useless(answers):
            # Asking these first again would show the raw data to more replicas than necessary.
            failed = [url for url, it in answers.failures.items() if it.error.code not in _PASSING_CODES]
            for url in failed + [it.url for it in answers.dissent]:
                replicas.avoid(url)
        return answers

    def error_of(self, answers: Answers) -> EtalonError:
        """Returns the refusal of f + 1 replicas, or else an error that tells what each address answered."""
        if len(answers.refusals) >= self.replicas.witnesses:
            return answers.refusals[0]
        addresses, needed = len(self.replicas.urls), answers.needs.signatures
        details = [
            "the network demands a voter of neither the operator nor the manufacturer, but none signed"
            if answers.lacks_demanded_voter
            else f"{len(answers.agreeing)} of {needed} required voters signed the same result",
            *([f"this needs at least {needed} addresses, not {addresses}"] if addresses < needed else []),
            *(f"{it.url} signed a different result" for it in answers.dissent),
            *(f"{url}: {it.error.message}" for url, it in answers.failures.items()),
        ]
        error = EtalonError("measure/too-few-attesters", "; ".join(details))
        if answers.lacks_demanded_voter:
            voters = self.replicas.verifier.replicas
            names = ", ".join(it.organization for it in voters if it.id in answers.needs.independent)
            error.remedy = (
                f"Add the address of a working replica of one of these organizations: {names}."
                if names
                else "Add a voter of another organization, or vote to turn off the setting `independentAttester`."
            )
        return error


class _Asker:
    """Builds the requests of one round, and verifies their answers."""

    def __init__(self, attesters: Attesters, question: Question, min_height: int) -> None:
        self._attesters = attesters
        self._replicas = attesters.replicas
        self._verifier = attesters.replicas.verifier
        self._question = question
        self._min_height = min_height

    def voter_at(self, url: str) -> Steps[Voter]:
        status = self._attesters.statuses.get(url)
        if status is None or time.monotonic() >= status.until:
            status = self._attesters.statuses[url] = yield from self._read_status(url)
        if all(it.id != status.replica for it in self._verifier.replicas):
            raise EtalonError("measure/not-attesting", f"replica {status.replica} is not a voter")
        timeout = self._question.timeout
        if timeout == PATIENCE_SECONDS:
            # Its queue, this client's other measurements and a run that is under way may all come first.
            runs = status.waiting + len(self._attesters.rounds) + 1
            timeout = min(timeout + runs * status.seconds_max, ATTESTATION_SECONDS_MAX)
        return Voter(url, status.replica, timeout)

    def _read_status(self, url: str) -> Steps[_Status]:
        [status] = yield Ask([self._replicas.request(url, "/v1/status")])
        self._replicas.blame(url, status.code)
        if status.error is not None:
            raise status.error
        service, replica = status.document.get("attestation"), status.count("replica")
        if not isinstance(service, dict) or service.get("enabled") is not True or replica is None:
            raise EtalonError("measure/not-attesting", "it has attestation turned off")
        seconds_max = _count_or(service.get("timeMsMax"), PROGRAM_SECONDS_MAX * 1_000) / 1_000
        return _Status(replica, seconds_max, _count_or(service.get("waiting"), 0), time.monotonic() + STATUS_SECONDS)

    def request(self, voter: Voter) -> Steps[Request]:
        path = self._question.path(voter.replica, self._min_height)
        headers = {"content-type": "application/octet-stream", **(yield from self._replicas.signed_headers(path))}
        return Request(voter.url, path, voter.timeout, headers, self._question.body, ATTESTATION_BYTES_MAX)

    def read(self, voter: Voter, answer: Answer) -> Steps[tuple[bytes, ReplicaAttestation] | Failure]:
        self._replicas.blame(answer.url, answer.code)
        try:
            verify = partial(self._verify, answer, voter.replica, self._question)
            return (yield from self._replicas.proven(answer, verify))
        except EtalonError as error:
            self._attesters.statuses.pop(answer.url, None)
            return Failure(error, _is_refusal(answer), answer.retry_after)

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
