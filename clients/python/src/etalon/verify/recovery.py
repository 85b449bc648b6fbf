"""The link by which administrators replace a view."""

from itertools import pairwise
from typing import Any

from .certificate import Chain
from .exact_json import compact, readable
from .faults import require
from .hashing import tagged
from .header import Header
from .shape import as_base64, as_count, as_hash, as_hex, as_list, as_object, as_text, closed
from .signatures import is_acceptable_ed25519_key, verify_cached
from .state_tree import check_entry
from .text import BLANKS, code_units, length
from .views import Recovery, View

REASON_LENGTH_MAX = 1000


def check_recovery(chain: Chain, member: object, base: Header, new: View) -> Recovery:
    """Checks the recovery from the newest view to `new`. The caller has checked the certificate of `base`."""
    require(not chain.genesis.format_2, "a network of format 2 has no recoveries")
    recovery = closed(member, "the recovery", "reason timeMs signatures")
    reason, time_ms = as_text(recovery["reason"], "reason"), as_count(recovery["timeMs"], "timeMs")
    require(reason.strip(BLANKS) and length(reason) <= REASON_LENGTH_MAX, "the reason is blank or too long")
    require(time_ms >= 1, "the recovery has no time")
    old = chain.views[-1]
    if base.height >= old.first_height:
        require(base.view == old.hash, "the base of the recovery ends the old view")
    else:
        require(base.hash == old.header_hash, "the base of the recovery is from before the old view")
    _check_replicas(chain, new)

    statement = compact([old.number, base.height, base.hash.hex(), new.hash.hex(), reason, time_ms])
    digest = tagged("etalon/recovery/1", chain.genesis.network_id + statement.encode())
    entries = as_list(recovery["signatures"], "the signatures of the recovery")
    require(len(entries) >= old.quorum, f"the recovery has {len(entries)} signatures, and needs {old.quorum}")
    require(len(entries) <= len(old.replicas), "the recovery has more signatures than the old view has replicas")
    signers = tuple(_signer(entry, old, base, b"etalon/recovery-signature/1\0" + digest) for entry in entries)
    require(all(a < b for a, b in pairwise(map(code_units, signers))), "the signers of the recovery do not ascend")
    return Recovery(new.number, base.height, reason, time_ms, signers)


def _check_replicas(chain: Chain, new: View) -> None:
    require(new.replicas, "the recovery leaves no replica")
    seats = {(replica.id, replica.organization) for replica in chain.views[-1].replicas}
    used = {replica.consensus_key for view in chain.views for replica in view.replicas}
    for replica in new.replicas:
        require((replica.id, replica.organization) in seats, f"replica {replica.id} is not in the old view")
        key = as_hash(replica.consensus_key, "a consensusKey")
        require(is_acceptable_ed25519_key(key), f"the key of replica {replica.id} is weak")
        require(replica.consensus_key not in used, f"the key of replica {replica.id} is not new")
    for name in ("id", "consensus_key", "peer_id"):
        values = {getattr(replica, name) for replica in new.replicas}
        require(len(values) == len(new.replicas), f"two replicas have the same {name}")


def _signer(member: object, old: View, base: Header, message: bytes) -> str:
    """Checks one signature, and returns the organization whose administrator made it."""
    entry = closed(member, "a signature of the recovery", "organization keyType publicKey signature key standing")
    organization, key_type = as_text(entry["organization"], "organization"), as_text(entry["keyType"], "keyType")
    who = repr(organization[:64])
    require(any(r.organization == organization for r in old.replicas), f"{who} has no replica in the old view")
    key = as_hex(entry["publicKey"], "publicKey")
    holder = _proven_value(entry["key"], f"identity/keys/{key.hex()}", base)
    claims = (holder.get("organization"), holder.get("keyType"), holder.get("kind"))
    require(claims == (organization, key_type, "admin"), f"the key is not that of an administrator of {who}")
    require(holder.get("retired") is False, f"the key of {who} is retired")
    standing = _proven_value(entry["standing"], f"identity/organizations/{organization}", base)
    require("ended" not in standing, f"{who} has left the network")
    signature = as_base64(entry["signature"], "a signature")
    require(verify_cached(key_type, key, message, signature), f"the signature of {who} is invalid")
    return organization


def _proven_value(member: object, key: str, base: Header) -> dict[str, Any]:
    record = closed(member, "a record of the recovery", "value siblings")
    value = as_base64(record["value"], "value")
    check_entry(base.state_root, key, value, record["siblings"])
    return as_object(readable(value), f"the value of {key}")
