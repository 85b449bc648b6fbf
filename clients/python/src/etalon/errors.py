"""Errors with the codes and remedies of docs/reference/errors.md."""

from typing import Any

from .generated.remedies import REMEDIES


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
