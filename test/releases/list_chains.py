"""Prints the transactions of each instrument's chain, newest first: `list_chains.py GENESIS URL INSTRUMENT...`."""

import json
import sys
from pathlib import Path

from etalon import Client, Genesis


def chain_of(client, instrument):
    """The client verifies the proof of the chain's end, and that of each receipt."""
    end = client.state(f"pki/records/{instrument}").value
    transaction = end["last"]
    for counter in range(end["counter"], 0, -1):
        (event,) = client.receipt(transaction).events
        assert (event.data["instrument"], event.data["inInstrument"]["counter"]) == (instrument, counter)
        yield transaction
        transaction = event.data["inInstrument"]["previous"]
    assert transaction is None


genesis, url, *instruments = sys.argv[1:]
with Client(Genesis.parse(Path(genesis).read_bytes()), [url], timeout=200) as client:
    print(json.dumps([list(chain_of(client, instrument)) for instrument in instruments]))
