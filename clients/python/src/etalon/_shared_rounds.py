"""Lets concurrent calls share one round of requests."""

import threading
from collections.abc import Callable
from concurrent.futures import Future

from ._steps import Steps, Wait
from .errors import EtalonError


class SharedRounds:
    def __init__(self, ask: Callable[[], Steps[int]]) -> None:
        self._ask = ask
        self._lock = threading.Lock()
        self._round: Future[int | EtalonError | None] = Future()
        """The newest round. Its result is `None` if the call that ran it was cancelled."""
        self._round.set_result(None)

    def join(self) -> Steps[int]:
        """Returns the result of a round that began after this call, because earlier answers may be too old."""
        unusable = self._round
        while True:
            with self._lock:
                is_mine = self._round is unusable and unusable.done()
                if is_mine:
                    self._round = Future()
                current = self._round
            outcome: int | EtalonError | None = None
            if is_mine:
                try:
                    outcome = yield from self._ask()
                except EtalonError as error:
                    outcome = error
                finally:
                    current.set_result(outcome)
            else:
                yield Wait(current)
                outcome = None if current is unusable else current.result()
            if isinstance(outcome, EtalonError):
                raise outcome
            if outcome is not None:
                return outcome
            unusable = current
