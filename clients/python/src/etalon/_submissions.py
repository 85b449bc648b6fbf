"""Signs and sends transactions, and finds out what became of them. The rules are in docs/explanation/reads.md."""

import contextlib
import secrets
from collections.abc import Mapping
from dataclasses import dataclass

from ._idempotency import check_options, keyed_nonce, with_sorted_keys
from ._personal_data import refuse_personal_data
from ._reads import Reads, encode_arguments
from ._replicas import TRANSIENT, Replicas, most_telling
from ._steps import Answer, Ask, Sleep, Steps
from .errors import EtalonError, OutcomeUnknownError, RefusedError
from .identity import MemberKey, Token, _sign_with
from .transaction import Transaction
from .verify import Block, Receipt
from .verify.transaction import (
    ARGS_BYTES_MAX,
    check_transaction,
    encode_body,
    encode_transaction,
    signing_bytes,
    transaction_id,
)

VALID_MS_DEFAULT = 45_000

# With these, a replica says that it has not taken the transaction.
_DECLINED = {"replica/busy", "api/too-many-requests", "replica/disk-full", "replica/following"}
# These show a mistake in the transaction itself, so no earlier attempt can have executed either.
_INVALID = {"transaction/malformed", "transaction/too-large", "transaction/wrong-network"}
# These refuse a call's arguments, method or role. A vote can change those rules, so an earlier attempt may have passed.
_OF_THE_CALL = ("runtime/", "identity/not-authorized")


@dataclass(frozen=True)
class Packed:
    """The arguments of a transaction to a log, which are not JSON."""

    data: bytes


class Submissions:
    def __init__(self, replicas: Replicas, reads: Reads, valid_for: float | None, publishes: bool) -> None:
        """`publishes` allows calls that put personal data on the ledger."""
        self._publishes = publishes
        self._replicas = replicas
        self._reads = reads
        default_ms = min(VALID_MS_DEFAULT, replicas.dedup_window_ms * 3 // 4)
        self._valid_ms = default_ms if valid_for is None else int(valid_for * 1_000)
        self.newest_height = 0
        """Height of the newest receipt of a submission."""

    def prepare(
        self,
        contract: str,
        method: str,
        args: Mapping[str, object] | Packed | None,
        idempotency_key: str | None = None,
        valid_until: int | None = None,
    ) -> Steps[Transaction]:
        check_options(idempotency_key, valid_until)
        identity, network_id = self._replicas.identity, self._replicas.genesis.network_id
        if identity is None:
            raise EtalonError("client/no-identity", f"{contract}.{method} needs a key or a token")
        is_keyed = idempotency_key is not None
        encoded = args.data if isinstance(args, Packed) else self._encode(contract, method, args, is_keyed)
        until = (yield from self._replicas.now_ms()) + self._valid_ms if valid_until is None else valid_until
        client = identity.client if isinstance(identity, Token) else None
        key = identity if isinstance(identity, MemberKey) else None
        body = encode_body(
            network_id,
            organization=identity.organization,
            contract=contract,
            method=method,
            args=encoded,
            valid_until_ms=until,
            nonce=secrets.token_bytes(16) if idempotency_key is None else keyed_nonce(client or "", idempotency_key),
            client=client,
            key_type=key.key_type if key else None,
            public_key=key.public_key if key else None,
        )
        digest = transaction_id(network_id, body)
        return Transaction(
            digest.hex(), until, encode_transaction(body, _sign_with(key, signing_bytes(digest)) if key else b"")
        )

    def _encode(self, contract: str, method: str, args: Mapping[str, object] | None, is_keyed: bool) -> bytes:
        encoded = encode_arguments(args)
        if len(encoded) > ARGS_BYTES_MAX:
            excess = f"the arguments have {len(encoded)} bytes, and the limit is {ARGS_BYTES_MAX}"
            raise EtalonError("transaction/too-large", excess)
        if not self._publishes:
            refuse_personal_data(contract, method, args or {})
        return with_sorted_keys(encoded) if is_keyed else encoded

    def submit(
        self,
        contract: str,
        method: str,
        args: Mapping[str, object] | Packed | None,
        idempotency_key: str | None = None,
        valid_until: int | None = None,
    ) -> Steps[Receipt]:
        transaction = yield from self.prepare(contract, method, args, idempotency_key, valid_until)
        if idempotency_key is None:
            return (yield from self.send(transaction, is_new=True))
        try:
            return (yield from self._resubmit(transaction))
        except RefusedError as error:
            if error.code != "transaction/expired":
                raise
            expired = error
        return (yield from self._explain_expiry(transaction, expired))

    def _explain_expiry(self, transaction: Transaction, expired: RefusedError) -> Steps[Receipt]:
        """Raises an invalid call's refusal in place of its proven expiry, because a new deadline would not help."""
        replicas = self._replicas
        can_confirm = not replicas.token_urls and len(replicas.urls) >= replicas.witnesses
        codes: list[str] = []
        for url in self._targets():
            answer = yield from self._post(url, transaction, "?settle=true")
            try:
                return (yield from self._receipt_in(answer, transaction))
            except EtalonError as error:
                if not answer.is_observer:
                    codes.append(error.code)
                is_confirmed = codes.count(error.code) >= replicas.witnesses
                if error.code.startswith(_OF_THE_CALL) and (is_confirmed or not can_confirm):
                    raise RefusedError(error, transaction, unconfirmed=not is_confirmed) from None
                if is_confirmed:
                    break
        raise expired

    def _resubmit(self, transaction: Transaction) -> Steps[Receipt]:
        """Submits a transaction that may have been sent before. A refusal proves nothing about the earlier attempt."""
        try:
            return (yield from self.send(transaction))
        except RefusedError as error:
            if error.code in _INVALID or error.code == "transaction/expired":
                raise
            return (yield from self._settle(transaction, {"the replicas": error}))

    def _restored(self, transaction: Transaction | bytes) -> Transaction:
        if isinstance(transaction, Transaction):
            return transaction
        decoded = check_transaction(self._replicas.genesis.network_id, transaction)
        return Transaction(decoded.id.hex(), decoded.valid_until_ms, transaction)

    def _targets(self) -> list[str]:
        replicas = self._replicas
        return [url for url in replicas.urls if not replicas.token_urls or url in replicas.token_urls]

    def _post(self, url: str, transaction: Transaction, query: str = "") -> Steps[Answer]:
        path = f"/v1/transactions{query}"
        [answer] = yield Ask([self._replicas.request(url, path, transaction.data, "application/octet-stream")])
        self._replicas.blame(url, answer.code)
        return answer

    def _receipt_in(self, answer: Answer, transaction: Transaction) -> Steps[Receipt]:
        receipt = yield from self._reads.receipt_in(answer, transaction.id)
        self.newest_height = max(self.newest_height, receipt.height)
        return receipt

    def send(self, transaction: Transaction | bytes, *, is_new: bool = False) -> Steps[Receipt]:
        """`is_new`: nobody has sent these bytes before."""
        replicas, transaction = self._replicas, self._restored(transaction)
        needs_view = not replicas.token_urls
        errors: dict[str, EtalonError] = {}
        observers: set[str] = set()
        was_sent, may_be_taken = not is_new, False
        # A mistaken deadline must not keep the client retrying for years.
        end_ms = min(transaction.valid_until_ms, (yield from replicas.now_ms()) + replicas.dedup_window_ms)
        while urls := [url for url in self._targets() if url not in errors or errors[url].code in TRANSIENT]:
            pause = float("inf")
            for url in urls:
                answer = yield from self._post(url, transaction)
                try:
                    return (yield from self._receipt_in(answer, transaction))
                except EtalonError as raised:
                    error = errors[url] = raised
                if answer.is_observer:
                    observers.add(url)
                was_sent |= answer.was_sent
                pause = min(pause, answer.retry_after)
                if error.code in TRANSIENT:
                    may_be_taken |= answer.was_sent and error.code not in _DECLINED
                elif error.code == "identity/over-budget" and (may_be_taken or not is_new):
                    continue  # Execution ignores budgets, so a replica with a lower count may still have it ordered.
                elif error.code != "transaction/expired":
                    if needs_view:
                        yield from replicas.views.refresh()
                        needs_view = False
                    can_confirm = not replicas.token_urls and len(replicas.urls) >= replicas.witnesses
                    alike = sum(it.code == error.code for at, it in errors.items() if at not in observers)
                    is_conclusive = not may_be_taken and (is_new or error.code in _INVALID)
                    if (alike >= replicas.witnesses) if can_confirm else is_conclusive:
                        raise RefusedError(error, transaction, unconfirmed=not can_confirm)
            if not was_sent:
                raise most_telling(list(errors.values()))
            if (yield from replicas.now_ms()) > end_ms:
                break
            if any(it.code in TRANSIENT for it in errors.values()):
                yield Sleep(pause)
        return (yield from self._settle(transaction, errors))

    def _settle(self, transaction: Transaction, errors: Mapping[str, EtalonError]) -> Steps[Receipt]:
        """Finds the outcome of a submission that failed with these errors, by source."""
        told = "; ".join(f"{url} gave {it.code} ({it.message})" for url, it in errors.items())
        try:
            receipt = yield from self.outcome(transaction)
        except OutcomeUnknownError as unknown:
            refusals = (it.code for it in errors.values() if it.code not in TRANSIENT or it.code in _DECLINED)
            if isinstance(cause := unknown.__cause__, EtalonError) and cause.code == "read/behind":
                told += f"; {cause.message}"
            raise OutcomeUnknownError(transaction, told, next(refusals, None)) from unknown
        if receipt is None:
            expired = EtalonError("transaction/expired", f"{transaction.id} was not executed before it expired: {told}")
            raise RefusedError(expired, transaction, unconfirmed=False)
        return receipt

    def outcome(self, transaction: Transaction | bytes) -> Steps[Receipt | None]:
        transaction = self._restored(transaction)
        try:
            return (yield from self._outcome(transaction))
        except OutcomeUnknownError:
            raise
        except EtalonError as error:
            raise OutcomeUnknownError(transaction, f"{error.code}: {error.message}") from error

    def _outcome(self, transaction: Transaction) -> Steps[Receipt | None]:
        with contextlib.suppress(EtalonError):
            receipt = yield from self._reads.receipt(transaction.id)
            self.newest_height = max(self.newest_height, receipt.height)
            return receipt
        # The clock only decides whether settling can help. The evidence is the time of a verified block.
        has_expired = (yield from self._replicas.now_ms()) > transaction.valid_until_ms
        settlers = self._targets() if has_expired else []
        while (later := (yield from self._reads.newest_block())) is None or later.time_ms <= transaction.valid_until_ms:
            if not settlers:
                # Raises the reason if the replicas cannot know of a later block.
                yield from self._reads.newest_block(of_network=True)
                raise OutcomeUnknownError(transaction, "no block is later than its expiry")
            answer = yield from self._post(settlers.pop(0), transaction, "?settle=true")
            with contextlib.suppress(EtalonError):
                return (yield from self._receipt_in(answer, transaction))

        replicas = self._replicas
        yield from replicas.views.refresh()

        def deniers(answers: list[Answer]) -> int:
            # A replica that has pruned blocks answers `transaction/not-held`, which does not count.
            return sum(it.code == "transaction/unknown" and not it.is_observer for it in answers)

        path = f"/v1/transactions/{transaction.id}?minHeight={later.height}"
        answers = yield from replicas.ask(replicas.urls, path, enough=lambda it: deniers(it) >= replicas.witnesses)
        for answer in answers:
            with contextlib.suppress(EtalonError):
                return (yield from self._receipt_in(answer, transaction))
        if deniers(answers) < replicas.witnesses:
            yield from self._require_absence(transaction, later)
        return None

    def _require_absence(self, transaction: Transaction, later: Block) -> Steps[None]:
        """Verifies all blocks that could have executed the transaction. `later` is above them."""
        # Steps down with growing strides, so that the search stays among the newest blocks, which are not pruned.
        height, stride = later.height, 1
        while stride > 0:
            is_later = False
            with contextlib.suppress(EtalonError):
                if height > stride:
                    is_later = (yield from self._reads.block(height - stride)).time_ms > transaction.valid_until_ms
            height, stride = (height - stride, stride * 2) if is_later else (height, stride // 2)
        for below in range(height - 1, 0, -1):
            block = yield from self._reads.block(below)
            if any(it.id == transaction.id for it in block.transactions):
                raise OutcomeUnknownError(transaction, f"block {below} has it, but no replica returned its receipt")
            if block.time_ms < transaction.valid_until_ms - self._replicas.dedup_window_ms:
                return
