"""View links, which lead from the genesis to the view of a certificate."""

from dataclasses import replace

from .certificate import Chain, check_certificate, view_named_by
from .faults import require
from .header import read_header
from .recovery import check_recovery
from .shape import as_count, as_list, as_object, closed
from .views import View, read_replica

REPLICAS_MAX = 100


def follow(chain: Chain, links: object) -> Chain:
    """Returns the chain with the links added. A link to a known view must be valid too, and agree with it."""
    for link in as_list(links, "views"):
        number = as_count(as_object(link, "a view link").get("view"), "the view of a link")
        require(1 <= number <= len(chain.views), f"the link to view {number} does not follow a known view")
        view = _next_view(Chain(chain.genesis, chain.views[:number]), link)
        chain = with_view(chain, view)
    return chain


def follow_file(chain: Chain, links: object, certificate: object) -> Chain:
    """Like `follow` for the links in a file, which lead from view 1 to exactly the view of its certificate."""
    view, entries = view_named_by(certificate), as_list(links, "views")
    require(len(entries) == view, f"the certificate is of view {view}, but the file has {len(entries)} view links")
    for number, link in enumerate(entries, 1):
        found = as_count(as_object(link, "a view link").get("view"), "the view of a link")
        require(found == number, "the view links are out of order")
    return follow(chain, entries)


def with_view(chain: Chain, view: View) -> Chain:
    """Adds a proven view that is known already or the next one."""
    if view.number == len(chain.views):
        return Chain(chain.genesis, (*chain.views, view))
    known = chain.views[view.number]
    require(
        (view.hash, view.header_hash, not view.recovery) == (known.hash, known.header_hash, not known.recovery),
        f"the link to view {view.number} contradicts the one that is known",
    )
    return chain


def _next_view(chain: Chain, member: object) -> View:
    link = closed(member, "a view link", "view replicas header certificate", "recovery")
    entries = as_list(link["replicas"], "replicas")
    require(len(entries) <= REPLICAS_MAX, f"a view has more than {REPLICAS_MAX} replicas")
    replicas = tuple(read_replica(closed(e, "a replica", "id organization consensusKey peerId")) for e in entries)
    header, old = read_header(link["header"]), chain.views[-1]
    view = View(old.number + 1, replicas, header.height + 1, header.hash, link=link)
    certifier = view_named_by(link["certificate"])
    require(
        certifier <= old.number if "recovery" in link else certifier == old.number,
        f"the link to view {view.number} is certified by view {certifier}",
    )
    check_certificate(chain, link["certificate"], header)
    if "recovery" in link:
        return replace(view, recovery=check_recovery(chain, link["recovery"], header, view))
    require(header.view == view.hash, f"the header of the link does not name these replicas as view {view.number}")
    return view
