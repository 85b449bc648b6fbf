"""What programs do with a receipt."""

from typing import Any

from .errors import EtalonError
from .verify import Receipt


def result_of(receipt: Receipt) -> Any:
    """Returns the result of a transaction. If the contract refused it, raises an `EtalonError` with its code."""
    if receipt.status != "done":
        raise EtalonError(receipt.code, receipt.detail)
    return receipt.result


class NoReplyError(EtalonError):
    """The command was ordered, as `receipt` proves, but f + 1 voters did not give the same reply.

    Do not submit it again. `reported_codes` say why replicas gave no reply. They are unconfirmed.
    """

    def __init__(self, receipt: Receipt, reason: str, reported_codes: list[str]) -> None:
        super().__init__("client/no-reply", f"the command was ordered in block {receipt.height}, but {reason}")
        self.receipt = receipt
        self.reported_codes = reported_codes
