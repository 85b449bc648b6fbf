"""The steps of a proof that only one organization signed. Its keys are enough to forge such a proof."""

from collections.abc import Iterable, Sequence
from typing import Any, NamedTuple

from .certificate import Chain, view_named_by


class SoleLinkSigner(NamedTuple):
    """Only `organization` signed the link to `view`, so it could have invented that view and all later ones."""

    view: int
    organization: str


def sole_signer(chain: Chain, certificate: dict[str, Any]) -> str | None:
    """Returns the organization that made every signature of a verified certificate, if there is one."""
    signers = {entry["replica"] for entry in certificate["signatures"]}
    replicas = chain.views[view_named_by(certificate)].replicas
    return _only(replica.organization for replica in replicas if replica.id in signers)


def sole_link_signer(chain: Chain, links: Sequence[dict[str, Any]]) -> SoleLinkSigner | None:
    """Returns the first of a file's verified links that only one organization signed."""
    for view, link in enumerate(links, 1):
        organization = sole_signer(chain, link["certificate"])
        if organization is None and "recovery" in link:
            organization = _only(entry["organization"] for entry in link["recovery"]["signatures"])
        if organization is not None:
            return SoleLinkSigner(view, organization)
    return None


def _only(names: Iterable[str]) -> str | None:
    distinct = set(names)
    return distinct.pop() if len(distinct) == 1 else None
