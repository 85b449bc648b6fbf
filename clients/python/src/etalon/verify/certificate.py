"""Certificates, and the finality of headers."""

import struct
from dataclasses import dataclass
from typing import Any

from .faults import Fault, MissingView, require
from .genesis import Genesis
from .header import Header, read_header
from .shape import as_base64, as_count, as_hash, as_list, as_object, closed
from .signatures import verify_cached
from .views import Recovery, View

HEADERS_MAX = 64
"""The most headers between a header and its certificate."""


@dataclass(frozen=True)
class Chain:
    """A genesis and the proven views from 0 on, without a gap."""

    genesis: Genesis
    views: tuple[View, ...]

    def recoveries(self, view: int) -> tuple[Recovery, ...]:
        """Returns the recoveries on the way from the genesis to a view."""
        return tuple(known.recovery for known in self.views[: view + 1] if known.recovery)


def view_named_by(certificate: object) -> int:
    return as_count(as_object(certificate, "the certificate").get("view"), "the view of the certificate")


def check_certificate(chain: Chain, member: object, header: Header) -> None:
    members = "view signatures" if chain.genesis.format_2 else "view regency signatures"
    certificate = closed(member, "the certificate", members)
    view = _ordering_view(chain, view_named_by(certificate), header.height)
    message = _signed_bytes(chain.genesis, view.number, certificate, header)
    keys = {replica.id: replica.consensus_key for replica in view.replicas}
    entries = as_list(certificate["signatures"], "signatures")
    require(len(entries) >= view.quorum, f"the certificate has {len(entries)} signatures, and needs {view.quorum}")
    previous = -1
    for entry in entries:
        replica = as_count(closed(entry, "a signature", "replica signature")["replica"], "replica")
        require(replica > previous, "the replicas of the certificate do not ascend")
        require(replica in keys, f"replica {replica} is not a member of view {view.number}")
        key, signature = as_hash(keys[replica], "a consensusKey"), as_base64(entry["signature"], "a signature")
        require(verify_cached("ed25519", key, message, signature), f"the signature of replica {replica} is invalid")
        previous = replica


def final_header(chain: Chain, proof: dict[str, Any]) -> Header:
    """Returns the member `header`, if `certificate` and `headers` make it final."""
    header = last = read_header(proof["header"])
    if "headers" in proof:
        above = as_list(proof["headers"], "headers")
        require(1 <= len(above) <= HEADERS_MAX, f"headers does not have 1 to {HEADERS_MAX} entries")
        for following in map(read_header, above):
            require(following.height == last.height + 1 and following.previous == last.hash, "headers is not a chain")
            last = following
    check_certificate(chain, proof["certificate"], last)
    return header


def _ordering_view(chain: Chain, number: int, height: int) -> View:
    if number >= len(chain.views):
        raise MissingView(f"the certificate is of view {number}, and the newest known one is {len(chain.views) - 1}")
    view, later = chain.views[number], chain.views[number + 1 : number + 2]
    if height < view.first_height or (later and height >= later[0].first_height):
        raise Fault(f"view {number} does not order height {height}")
    return view


def _signed_bytes(genesis: Genesis, view: int, certificate: dict[str, Any], header: Header) -> bytes:
    if genesis.format_2:
        numbers = struct.pack(">IBQQ", view, 4, 0, header.height)
        return b"etalon/consensus/1" + genesis.network_id + numbers + header.hash
    regency = as_count(certificate["regency"], "the regency")
    require(regency >= 1, "the regency is 0")
    numbers = struct.pack(">IBQQ", view, 3, regency, header.height)
    return b"etalon/consensus/2" + genesis.network_id + numbers + header.value + header.hash
