"""Loads the verified readings of a meter into pandas, and plots them.

python clients/python/examples/inspector.py meter-1 readings.png
"""

import sys

import matplotlib.pyplot as plt
import pandas as pd
from network import connect

if len(sys.argv) != 3:
    sys.exit("usage: inspector.py INSTRUMENT PLOT")
instrument, plot = sys.argv[1:]

# Every block is verified against the genesis, so no replica can change or omit a reading.
with connect("nmi") as client:
    rows = [
        {
            "time": pd.Timestamp(event.result["legal"]["timeMs"], unit="ms", tz="UTC"),
            "value": quantity["value"],
            "unit": quantity["unit"],
            "findings": ", ".join(event.data["findings"]) or "none",
            "transaction": event.transaction,
        }
        for event in client.events("pki", follow=False)
        if event.name == "pki/anchored" and event.data["instrument"] == instrument
        # A record of a charger has its register in the last reading.
        if (quantity := event.result["quantity"] or event.result["readings"]["last"]) and quantity["value"] is not None
    ]
if not rows:
    sys.exit(f"{instrument} has no readings")

readings = pd.DataFrame(rows)
if readings["unit"].nunique() > 1:
    sys.exit(f"the readings of {instrument} have several units: {', '.join(readings['unit'].dropna().unique())}")
unit = str(readings["unit"].iloc[0]).replace(r"\kilo\watt\hour", "kWh")
print(readings[["time", "value", "findings"]].to_string(index=False))
# The column holds Decimals, so the difference is exact. Only the plot uses floats.
print(f"{readings['value'].iloc[-1] - readings['value'].iloc[0]} {unit} between {len(readings)} verified readings")

plt.rcParams["date.converter"] = "concise"
figure, axes = plt.subplots(figsize=(8, 4), layout="constrained")
axes.plot(readings["time"], readings["value"].astype(float), marker="o")
axes.set(title=f"Verified readings of {instrument}", xlabel="time (UTC)", ylabel=f"register ({unit})")
axes.ticklabel_format(axis="y", useOffset=False)
axes.grid(alpha=0.3)
figure.savefig(plot)
