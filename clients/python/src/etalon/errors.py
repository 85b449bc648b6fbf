"""Errors with the codes and remedies of docs/reference/errors.md."""

from typing import Any

from .generated.remedies import REMEDIES
from .transaction import Transaction


def remedy_of(code: str) -> str:
    """Returns what to do about an error or the refusal of a built-in contract, or "" for an unknown code."""
    return REMEDIES.get(code, "")


class EtalonError(Exception):
    """A foreseeable failure. `code` is stable, `message` names the values, and `remedy` says what to do."""

    def __init__(self, code: str, message: str) -> None:
        super().__init__(code, message)
        self.code = code
        self.message = message
        self.remedy = remedy_of(code)

    def __str__(self) -> str:
        return f"{self.code}: {self.message}" + (f"\n  what to do: {self.remedy}" if self.remedy else "")

    def __reduce__(self) -> tuple[Any, ...]:
        # Subclasses have other constructors, and errors must survive the way out of a worker process.
        return type(self).__new__, (type(self), *self.args), self.__dict__


class RefusedError(EtalonError):
    """Replicas did not accept a transaction.

    If `unconfirmed`, fewer than f + 1 of them said so, and only `Client.outcome` has evidence.
    """

    def __init__(self, cause: EtalonError, transaction: Transaction, *, unconfirmed: bool) -> None:
        super().__init__(cause.code, cause.message)
        self.remedy = cause.remedy
        self.transaction = transaction
        self.unconfirmed = unconfirmed


class OutcomeUnknownError(EtalonError):
    """The transaction may have been executed. Do not submit the call again: ask `Client.outcome(error.transaction)`.

    `reported_code` is the code with which a replica refused it. That replica may be faulty.
    """

    def __init__(self, transaction: Transaction, reason: str, reported_code: str | None = None) -> None:
        super().__init__("transaction/outcome-unknown", f"the outcome of {transaction.id} is unknown: {reason}")
        self.remedy = "Do not submit the call again. Ask `client.outcome(error.transaction)` until it has an answer."
        self.transaction = transaction
        self.reported_code = reported_code
