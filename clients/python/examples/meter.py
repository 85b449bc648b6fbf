"""Registers an energy meter, and anchors its hourly readings.

python clients/python/examples/meter.py meter-1
"""

import base64
import sys
import time
from decimal import Decimal

from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat
from network import connect

from etalon import result_of, statements, to_json

HOUR_MS = 3_600_000
USED_KWH = ["0.210", "0.185", "0.420", "1.350", "0.905", "0.330", "0.760", "1.640"]

instrument = sys.argv[1] if len(sys.argv) > 1 else "meter-1"
key = ec.generate_private_key(ec.SECP256R1())
point = key.public_key().public_bytes(Encoding.X962, PublicFormat.UncompressedPoint).hex()
since_ms = int(time.time() * 1_000) - (len(USED_KWH) + 1) * HOUR_MS


def sign(statement: bytes) -> str:
    return base64.b64encode(key.sign(statement, ec.ECDSA(hashes.SHA256()))).decode()


with connect("maker") as maker, connect("notified") as notified, connect("utility") as utility:
    # The manufacturer registers the key, and the meter proves that it has it.
    possession = sign(statements.possession("maker", instrument, point))
    proposal = maker.pki.propose(
        instrument=instrument,
        type="energy meter",
        operator="utility",
        public_key=point,
        curve="p256",
        possession=possession,
    )
    result_of(proposal)
    # A notified body attests that the meter has had this key since it was installed.
    result_of(notified.pki.endorse(instrument=instrument, attested="instrument", since_ms=since_ms))

    register = Decimal("1000.000")
    for counter, used in enumerate(USED_KWH, start=1):
        register += Decimal(used)
        time_ms = since_ms + counter * HOUR_MS
        message = to_json({"value": register, "unit": r"\kilo\watt\hour"})
        receipt = utility.pki.anchor(
            instrument=instrument,
            format="etalon-2",
            counter=counter,
            time_ms=time_ms,
            clock="synchronized",
            message=message,
            signature=sign(statements.record(instrument, counter, time_ms, "synchronized", message)),
        )
        print(f"{result_of(receipt)['quantity']['value']} kWh anchored at height {receipt.height}")
