"""How checks fail, and how a failure becomes an error with a code."""

from collections.abc import Iterator
from contextlib import contextmanager

from ..errors import EtalonError


class UnknownView(EtalonError):
    """The proof is certified by a view that the verifier does not know. Give it more links and try again."""


class Fault(Exception):
    """A failed check. It has no code, because the code depends on what the caller is verifying."""


class MissingView(Fault):
    """The check needs view links that the verifier lacks."""


class OtherNetwork(Fault):
    """The document names another network."""


class OtherKind(Fault):
    """The document is of no known kind, or not of the expected one."""


class NewerFormat(Fault):
    """The document has a higher format number than this release knows."""


class TooLarge(Fault):
    """The document is beyond its bounds."""


def require(condition: object, message: str) -> None:
    if not condition:
        raise Fault(message)


@contextmanager
def reported_as(code: str, special: dict[type[Fault], str] | None = None) -> Iterator[None]:
    """Turns a fault into an error with `code`, or with the code that `special` has for its class."""
    try:
        yield
    except MissingView as fault:
        raise UnknownView(code, str(fault)) from None
    except Fault as fault:
        raise EtalonError((special or {}).get(type(fault), code), str(fault)) from None
