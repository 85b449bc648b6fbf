"""What programs do with a receipt."""

from typing import Any

from .errors import EtalonError
from .verify import Receipt


def result_of(receipt: Receipt) -> Any:
    """Returns the result of a transaction. If the contract refused it, raises an `EtalonError` with its code."""
    if receipt.status != "done":
        raise EtalonError(receipt.code, receipt.detail)
    return receipt.result
