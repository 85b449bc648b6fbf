"""An instrument's condition at a time, from its verifications, rejections, repairs and seals."""

from dataclasses import dataclass
from typing import Any, NamedTuple

# Simultaneous events apply in this order.
_EVENTS = ("rejected", "seal-broken", "repaired", "seal-renewed", "passed", "verified")
_MENDS = ("repaired", "seal-renewed", "passed")


class Condition(NamedTuple):
    name: str
    since_ms: int | None = None
    until_ms: int | None = None
    due_ms: int | None = None


@dataclass(frozen=True)
class _Fact:
    position: int
    event: str
    since_ms: int
    latest_ms: int
    order: int
    is_undated: bool
    entry: dict[str, Any]

    def follows(self, other: _Fact) -> bool:
        """Returns whether the data shows that this happened after the other."""
        if self.since_ms > other.latest_ms or (self.is_undated and self.position > other.position):
            return True
        return self.latest_ms >= other.since_ms and self.order > other.order


def condition_at(history: list[dict[str, Any]], time_ms: int) -> Condition:
    facts = _facts(history)
    current = _after([(at_ms, fact) for at_ms, fact in _steps(facts) if at_ms <= time_ms], facts)
    if current.name == "rejected":
        return current
    begun = [it for it in facts if it.since_ms <= time_ms]
    for broken in (it for it in begun if it.event == "seal-broken"):
        later = (it for it in begun if it.position > broken.position and it.latest_ms >= broken.since_ms)
        if not any(it.event in _MENDS for it in later):
            return Condition("seal-broken", broken.since_ms, current.until_ms)
    if current.until_ms is not None and current.until_ms <= time_ms:
        return Condition("expired", current.until_ms, current.until_ms, current.due_ms)
    return current


def earlier_of(first: int | None, second: int | None) -> int | None:
    return min((it for it in (first, second) if it is not None), default=None)


def _facts(history: list[dict[str, Any]]) -> list[_Fact]:
    withdrawn = {entry.get("withdraws") for entry in history}
    facts = []
    for position, entry in enumerate(history):
        if entry["event"] in _EVENTS and not entry.get("derived") and position not in withdrawn:
            since_ms = entry["sinceMs"]
            latest_ms, order = entry.get("latestMs", since_ms), entry.get("order", 0)
            facts.append(
                _Fact(position, entry["event"], since_ms, latest_ms, order, since_ms == entry.get("timeMs"), entry)
            )
    return facts


def _steps(facts: list[_Fact]) -> list[tuple[int, _Fact]]:
    """Returns the facts with the times at which they apply, in order. A rejection cancels what does not follow it."""
    rejections = [it for it in facts if it.event == "rejected"]
    steps = [(it.since_ms, it) for it in facts if it.event in ("rejected", "verified")]
    for mend in (it for it in facts if it.event in _MENDS):
        before = [it for it in rejections if mend.follows(it)]
        if mend.event == "passed":
            before += [it for it in facts if it.event == "repaired" and not it.follows(mend)]
        at_ms = max(it.since_ms for it in (mend, *before))
        if all(it.since_ms > at_ms or mend.follows(it) for it in rejections):
            steps.append((at_ms, mend))

    def turn(step: tuple[int, _Fact]) -> tuple[int, ...]:
        at_ms, it = step
        return (at_ms, it.event != "rejected", it.order, _EVENTS.index(it.event), it.position)

    return sorted(steps, key=turn)


def _after(steps: list[tuple[int, _Fact]], facts: list[_Fact]) -> Condition:
    overriding = [it for it in facts if it.event == "verified" and not it.entry.get("past")]
    period_end_ms: int | None = None
    rejection: Condition | None = None
    use = Condition("unknown")
    for at_ms, fact in steps:
        due_ms = fact.entry.get("dueMs")
        if fact.event in ("passed", "verified"):
            later = [it for it in overriding if it.position > fact.position and it.since_ms <= at_ms]
            period_end_ms = (later[-1] if later else fact).entry.get("untilMs")
            use = Condition("verified", at_ms, period_end_ms)
        elif fact.event == "rejected":
            use = Condition("verified", at_ms, earlier_of(use.until_ms, at_ms))
            rejection = Condition("rejected", at_ms, use.until_ms, due_ms)
        elif fact.event == "repaired":
            until_ms = earlier_of(due_ms, use.until_ms)
            if rejection is not None:
                until_ms = period_end_ms if due_ms is None else due_ms
            use = Condition("repaired", at_ms, until_ms, until_ms)
        if fact.event in _MENDS:
            rejection = None
    return rejection or use
