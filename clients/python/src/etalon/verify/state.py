"""Proven values of the state, from a file or from the answer of a replica."""

from dataclasses import dataclass, field, replace
from datetime import datetime
from typing import Any

from .certificate import Chain, final_header, view_named_by
from .document import check_network
from .exact_json import compact, readable
from .faults import require
from .header import datetime_of
from .links import follow_file
from .shape import as_base64, as_count, as_integer, as_object, as_text, closed
from .state_tree import check_entry
from .views import Recovery


@dataclass(frozen=True)
class State:
    """What a key held after the block at `height`. Show `recoveries` to the reader."""

    key: str
    height: int
    value: Any
    """None if the key does not exist."""
    exists: bool
    time_ms: int
    recoveries: tuple[Recovery, ...]
    file: str = field(repr=False, compare=False)
    """The text of a state file, which anyone with the genesis can verify."""
    is_current: bool = field(default=False, compare=False)
    """Whether a replica served it as its newest state. Otherwise it answers only up to `time_ms`."""

    @property
    def time(self) -> datetime:
        return datetime_of(self.time_ms)


def prove_state_file(chain: Chain, text: str, document: dict[str, Any]) -> tuple[State, Chain]:
    """Returns the state, and the chain with the links of its file."""
    check_network(document, chain.genesis.network_id)
    closed(document, "the state file", "format network key views answer")
    answer = as_object(document["answer"], "answer")
    if chain.genesis.format_2 and "replica" in answer:
        as_integer(answer["replica"], "replica")
        answer = _without_replica(answer)
    chain = follow_file(chain, document["views"], answer.get("certificate"))
    return _prove(chain, as_text(document["key"], "key"), answer, text), chain


def prove_state_answer(chain: Chain, key: str, member: object) -> State:
    answer = _without_replica(as_object(member, "the answer"))
    state = _prove(chain, as_text(key, "key"), answer, "")
    links = [view.link for view in chain.views[1 : view_named_by(answer["certificate"]) + 1]]
    network = chain.genesis.network_id.hex()
    file = {"format": "etalon-state-1", "network": network, "key": key, "views": links, "answer": answer}
    return replace(state, file=compact(file) + "\n", is_current=True)


def _without_replica(answer: dict[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in answer.items() if name != "replica"}


def _prove(chain: Chain, key: str, answer: dict[str, Any], text: str) -> State:
    require(answer.get("certificate") is not None, "the answer has no certificate, as before the first block")
    closed(answer, "the answer", "height key value proof header certificate", "headers")
    require(as_text(answer["key"], "the key of the answer") == key, "the answer is about another key")
    header = final_header(chain, answer)
    require(as_count(answer["height"], "height") == header.height, "the height is not that of the header")
    value = None if answer["value"] is None else as_base64(answer["value"], "value")
    proof = closed(answer["proof"], "proof", "siblings", "other")
    check_entry(header.state_root, key, value, proof["siblings"], proof.get("other"))
    recoveries = chain.recoveries(view_named_by(answer["certificate"]))
    return State(key, header.height, readable(value or b""), value is not None, header.time_ms, recoveries, text)
