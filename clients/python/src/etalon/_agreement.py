"""Decides which of the replicas' answers to a query is accepted. docs/explanation/reads.md states the rule."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal

from ._query_results import have_same_result
from ._replicas import TRANSIENT
from ._steps import Answer
from .errors import EtalonError

type Trust = Literal["usual", "confirmed", "fresh"]
"""`usual` takes what the client's addresses allow. The others require f + 1 voters."""


@dataclass(frozen=True)
class Rule:
    trust: Trust
    urls: Sequence[str]
    """All addresses, in order of preference."""
    believed: Sequence[str]
    """The addresses whose word is enough: those of the token's replica."""
    witnesses: int
    min_height: int
    reject_stale: bool

    @property
    def needs_no_witness(self) -> bool:
        """Whether one answer is accepted unless another contradicts it: there are too few addresses, or f is 0."""
        return self.trust == "usual" and (len(self.urls) < self.witnesses or self.witnesses == 1)

    def error_of(self, answer: Answer) -> EtalonError | None:
        height = answer.count("height")
        if answer.error is not None:
            return answer.error
        if height is None or "value" not in answer.document:
            return EtalonError("client/unexpected-answer", f"{answer.url} did not answer with the result of a query")
        if height < self.min_height:
            return EtalonError("read/behind", f"{answer.url} answered for height {height}, not {self.min_height}")
        return None

    def ran_query(self, answer: Answer) -> bool:
        """Returns whether it is a result or a refusal, and not a failure that another replica might not share."""
        error = self.error_of(answer)
        return error is None or error.code not in {*TRANSIENT, "read/overtaken", "api/unauthorized"}

    def current(self, answers: list[Answer]) -> list[Answer]:
        # An answer at the certified height of a fresh read is current, whatever its replica says about itself.
        return [it for it in answers if self.ran_query(it) and (self.trust == "fresh" or not it.stale)]

    def early(self, answers: list[Answer]) -> list[Answer] | None:
        """Returns an agreement that no further answer can overturn. The answers may include earlier rounds."""
        current = self.current(answers)
        if own := [it for it in current if it.url in self.believed]:
            return own[:1]
        return None if self.needs_no_witness else self._witnessed(current, answers)

    def late(self, answers: list[Answer]) -> list[Answer] | None:
        """Returns the agreement of a round that has ended without an early one."""
        current, ran = self.current(answers), [it for it in answers if self.ran_query(it)]
        if not current and self.reject_stale:
            return None
        if not current and (own := [it for it in ran if it.url in self.believed]):
            return own[:1]
        if self.needs_no_witness:
            return self._uncontradicted(current or ran)
        # A stale replica may confirm what the current ones say. If it could outvote one, a liar could revive old state.
        return self._witnessed([it for it in ran if all(self._says_same(it, other) for other in current)], answers)

    def may_agree_later(self, answers: list[Answer]) -> bool:
        """Returns whether enough replicas have run the query, and may differ only because the state is changing."""
        counted = [it for it in self.current(answers) if self.trust == "usual" or not it.is_observer]
        heights = {it.count("height") for it in counted}
        is_changing = self.trust == "fresh" or len(heights) > 1 or None in heights
        return is_changing and len(counted) >= (1 if self.needs_no_witness else self.witnesses)

    def _says_same(self, one: Answer, other: Answer) -> bool:
        a, b = one.error, other.error
        if a is None or b is None:
            return a is b and have_same_result(one, other)
        # The text of a refusal says as much about the state as a result does, so a fresh read compares it too.
        return a.code == b.code and (self.trust != "fresh" or (a.message, a.remedy) == (b.message, b.remedy))

    def _witnessed(self, candidates: list[Answer], answers: list[Answer]) -> list[Answer] | None:
        # Observers count only if too few voters remain. It still takes f + 1, so a liar gains nothing by posing as one.
        voters = len(self.urls) - len({it.url for it in answers if it.is_observer})
        counts_observers = self.trust == "usual" and voters < self.witnesses
        counted = [it for it in candidates if counts_observers or not it.is_observer]
        for answer in counted:
            others = {it.url: it for it in counted if it.url != answer.url and self._says_same(answer, it)}
            if len(others) + 1 >= self.witnesses:
                return [answer, *others.values()]
        return None

    def _uncontradicted(self, answers: list[Answer]) -> list[Answer] | None:
        """Returns the preferred address's answer, unless two answers cannot both be true."""

        def contradicts(one: Answer, other: Answer) -> bool:
            if one.error is not None or one is other:
                return False
            # A contract's refusal names no height, so it may be from the same one.
            if other.error is not None:
                return not other.code.startswith(("api/", "client/"))
            return one.count("height") == other.count("height") and not self._says_same(one, other)

        if not answers or any(contradicts(one, other) for one in answers for other in answers):
            return None
        return [min(answers, key=lambda it: self.urls.index(it.url))]
