"""Reports a refuel that the sensor of a vehicle measured.

python clients/python/examples/vehicle.py market-1

The dispenser belongs to the demo that `npm start` runs.
"""

import secrets
import sys
from decimal import Decimal

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from network import connect

from etalon import result_of, statements

MICROLITRES = 1_000_000
MEASURED_LITRES = Decimal("29.750")

dispenser = sys.argv[1] if len(sys.argv) > 1 else "market-1"
# The vehicle has a pseudonym with a key of its own.
vehicle = f"car-{secrets.token_hex(4)}"
key = Ed25519PrivateKey.generate()

with connect("nmi") as enroller, connect("utility") as station:
    public_key = key.public_key().public_bytes_raw().hex()
    result_of(
        enroller.fuel.register_vehicle(
            vehicle=vehicle, tank_microlitre=50 * MICROLITRES, sensor_class="obd", key=public_key
        )
    )

    # 1. The vehicle commits to what it measured, without showing it.
    volume, nonce = int(MEASURED_LITRES * MICROLITRES), secrets.token_hex(32)
    commitment = statements.fuel_commitment(
        vehicle,
        dispenser,
        1,
        volume_microlitre=volume,
        samples=31,
        stationary=True,
        nonce=nonce,
        level_after_ppm=715_000,
    )
    signature = key.sign(statements.fuel_commit(vehicle, dispenser, 1, commitment)).hex()
    result_of(
        enroller.fuel.commit(
            vehicle=vehicle, dispenser=dispenser, sequence=1, commitment=commitment, signature=signature
        )
    )

    # 2. The dispenser declares what it sold. In reality, the owner of the station runs this part.
    result_of(station.fuel.declare(dispenser=dispenser, commitment=commitment, volume_microlitre=30 * MICROLITRES))

    # 3. The vehicle opens its commitment. Neither side could adapt its value to the other one.
    receipt = enroller.fuel.reveal(
        commitment=commitment,
        volume_microlitre=volume,
        samples=31,
        stationary=True,
        nonce=nonce,
        level_after_ppm=715_000,
    )
    print(f"{vehicle} measured {MEASURED_LITRES} L at {dispenser}: {result_of(receipt)['counting']}")
