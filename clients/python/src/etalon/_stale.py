"""Replicas report when they are behind or cut off. The client then refuses to take their state for the network's."""

from ._steps import Answer
from .errors import EtalonError

STALE_WAIT_SECONDS = 3
"""Wait for a replica that is cut off, as one that has just started is. One that catches up gets the whole timeout."""
STALE_RETRY_SECONDS = 0.25

_LASTING = {"", "cut-off", "cut-off-and-behind", "disk-hung", "halted"}
"""The reasons that do not pass by themselves."""


class BehindError(EtalonError):
    """Only replicas that are behind or cut off have answered."""

    def __init__(self, answers: list[Answer]) -> None:
        super().__init__("read/behind", answers[0].stale_text)
        self.remedy = (
            "Add the address of another replica, or wait until this one has caught up. "
            "To read its old state anyway, as in an audit, pass `reject_stale=False`."
        )
        self.answers = answers


def allowing_stale(path: str) -> str:
    """Adds the parameter with which a query, or a read of the state, accepts the answer of a stale replica."""
    return f"{path}{'&' if '?' in path else '?'}allowStale=true"


def stale_wait(answers: list[Answer], timeout: float) -> float:
    """Returns the seconds that a read waits for one of these replicas to become current. It is 0 if none is stale."""
    codes = {it.stale_code for it in answers if it.stale}
    if not codes:
        return 0
    return min(STALE_WAIT_SECONDS, timeout) if codes <= _LASTING else timeout
