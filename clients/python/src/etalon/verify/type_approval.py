"""The type approval that an instrument's proof names."""

from dataclasses import dataclass
from typing import Literal

from .state import State


@dataclass(frozen=True)
class UncheckedApproval:
    """The proof does not show whether it was withdrawn. The `typeApproval` query of `pki` does."""

    approval: str
    status: Literal["not-checked"] = "not-checked"


def unchecked_approval(state: State | None) -> UncheckedApproval | None:
    approval = state.value.get("approval") if state is not None and isinstance(state.value, dict) else None
    return UncheckedApproval(approval) if isinstance(approval, str) else None
