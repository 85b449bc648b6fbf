"""Decides how much of a response to read, so that a faulty replica cannot exhaust the client's memory."""

from collections.abc import Collection

from ._steps import Answer

LONG_ANSWER_BYTES_MAX = 256 * 2**20
"""Replaces the usual limit if the client has one address, or the answer is `plausibly_long`."""

# These errors tell nothing about whether an answer exists.
_NO_OPINION = {
    "api/unauthorized",
    "block/pruned",
    "client/unexpected-answer",
    "client/unreachable",
    "transaction/not-held",
}


def plausibly_long(answers: Collection[Answer]) -> list[str]:
    """Returns the addresses whose oversized responses are worth reading after all.

    There are none if more replicas contradict them. A liar could otherwise send hundreds of MiB for any missing block.
    """
    long = [it.url for it in answers if it.is_too_long]
    contrary = sum(not it.is_too_long and it.code not in _NO_OPINION for it in answers)
    return long if len(long) >= contrary else []
