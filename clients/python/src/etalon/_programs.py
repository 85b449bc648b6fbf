"""Measures with a program: collects signatures and submits them, again if the network has moved on in between."""

import secrets
from collections.abc import Mapping

from ._attestation_round import Answers, Needs
from ._attesters import Attesters, Question
from ._reads import Reads, encode_arguments
from ._replicas import Replicas
from ._steps import Steps
from ._submissions import Submissions
from .errors import EtalonError
from .identity import MemberKey
from .measurements import AttestationFailure, AttestedMeasurement, ReplicaAttestation
from .statements import SALT_BYTES, salted_input_hash

RAW_DATA_BYTES_MAX = 8 * 2**20
ROUNDS_MAX = 4
"""Times that the signatures are collected, if the view, the version or the device values change meanwhile."""
SYSTEMS_MAX = 4_096
"""Systems whose operator and manufacturer a client remembers."""

_SETTINGS_KEY = "governance/parameters/measuring"
_OUTDATED = {"measuring/other-view", "measuring/not-attested"}


def _error(code: str, message: str, remedy: str) -> EtalonError:
    error = EtalonError(code, message)
    error.remedy = remedy
    return error


def _check_raw_data(raw_data: object) -> None:
    if not isinstance(raw_data, bytes | bytearray):
        problem = f"the raw data is a {type(raw_data).__name__}, not bytes"
        raise _error("client/bad-arguments", problem, "Encode text as UTF-8 first.")
    if len(raw_data) > RAW_DATA_BYTES_MAX:
        problem = f"the raw data has {len(raw_data)} bytes, and the limit is {RAW_DATA_BYTES_MAX}"
        raise _error("client/bad-arguments", problem, "Split it up.")


def _counter_of(signed: Mapping[str, object] | None) -> int | None:
    if signed is None:
        return None
    counter = signed.get("counter") if isinstance(signed, Mapping) else None
    if type(counter) is not int:
        remedy = 'Pass {"counter": 42, "signature": "…"}, with the signature in base64.'
        raise _error("client/bad-arguments", "signed has no counter of the type int", remedy)
    return counter


def _attested_by(agreeing: list[ReplicaAttestation]) -> dict[str, object]:
    signatures = [{"replica": it.replica, "signature": it.signature} for it in agreeing]
    return {"view": agreeing[0].view, "result": agreeing[0].result, "signatures": signatures}


def _is_recalibrated(answers: Answers) -> bool:
    return answers.parameters_differ


class Programs:
    def __init__(self, replicas: Replicas, reads: Reads, submissions: Submissions) -> None:
        self._replicas = replicas
        self._reads = reads
        self._submissions = submissions
        self._attesters = Attesters(replicas)
        self._parties: dict[str, tuple[str, str]] = {}

    def _parties_of(self, system: str, min_height: int) -> Steps[tuple[str, ...]]:
        """Returns a system's operator and manufacturer, which never change, or nobody if the system is unknown."""
        if (known := self._parties.get(system)) is not None:
            return known
        record = (yield from self._reads.state(f"measuring/systems/{system}", min_height)).value
        maker = record and (yield from self._reads.state(f"measuring/makers/{record['software']}", min_height)).value
        if not maker:
            return ()
        if len(self._parties) >= SYSTEMS_MAX:
            self._parties.clear()
        parties = self._parties[system] = (record["operator"], maker)
        return parties

    def measure(
        self,
        system: str,
        version: str,
        raw_data: bytes,
        salt: bytes | None,
        signed: Mapping[str, object] | None,
        min_height: int,
        timeout: float,
    ) -> Steps[AttestedMeasurement]:
        if not isinstance(self._replicas.identity, MemberKey):
            remedy = "Use a member's key. Only the organization's own replica knows a token."
            raise _error("client/no-identity", "a request for an attestation must be signed", remedy)
        if not isinstance(system, str) or not isinstance(version, str):
            raise _error("client/bad-arguments", "the system or the version is not a text", "Pass both as str.")
        _check_raw_data(raw_data)
        salt = secrets.token_bytes(SALT_BYTES) if salt is None else salt
        input_hash = salted_input_hash(salt, raw_data)
        question = Question(system, version, _counter_of(signed), input_hash, bytes(salt + raw_data), timeout)
        args: dict[str, object] = {"system": system, "version": version, "inputHash": input_hash}
        if signed is not None:
            args["signed"] = signed
        encode_arguments(args)  # rejects what cannot be submitted, before any replica sees the raw data

        verifier, rounds = self._replicas.verifier, 0
        while True:
            rounds += 1
            yield from self._replicas.views.refresh()
            settings = yield from self._reads.state(_SETTINGS_KEY, min_height)
            values = (settings.value or {}).get("values", {})
            parties = yield from self._parties_of(system, settings.height)
            # A faulty voter could replay a state from before the registration, to pass for an independent one.
            if not parties and (newest := (yield from self._reads.newest_block())) is not None:
                parties = yield from self._parties_of(system, newest.height)
            view = verifier.newest_view
            needs = Needs(
                min(len(verifier.replicas), max(self._replicas.witnesses, values.get("attestersMin", 1))),
                frozenset(it.id for it in verifier.replicas if it.organization not in parties),
                values.get("independentAttester") is True,
            )
            # After a recalibration, the same voters are asked again. Only once, because a faulty one can feign it.
            is_useless = _is_recalibrated if rounds == 1 else lambda _: False
            answers = yield from self._attesters.collect(question, needs, settings.height, is_useless)
            may_retry = rounds < ROUNDS_MAX
            if (verifier.newest_view != view or is_useless(answers)) and may_retry:
                continue
            attested = {"attested": _attested_by(answers.agreeing)} if answers.suffice else {}
            if not attested:
                error = self._attesters.error_of(answers)
                # The system's log must show an attempt with such a version, so it is submitted without a result.
                if error.code != "measure/not-in-force":
                    raise error
            receipt = yield from self._submissions.submit("measuring", "measureAttested", args | attested)
            if receipt.code not in _OUTDATED or not may_retry:
                failures = tuple(AttestationFailure(url, it.error) for url, it in answers.failures.items())
                return AttestedMeasurement(receipt, salt, tuple(answers.dissent), failures)
            min_height = receipt.height
