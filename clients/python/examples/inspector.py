"""Loads the readings of a meter that were anchored alone into pandas, judges their keys, and plots them.

python clients/python/examples/inspector.py meter-1 readings.png
"""

import sys
from typing import Any

import matplotlib.pyplot as plt
import pandas as pd
from network import connect

from etalon import LedgerEvent, State, judge_anchored, signed_time_of

if len(sys.argv) != 3:
    sys.exit("usage: inspector.py INSTRUMENT PLOT")
instrument, plot = sys.argv[1:]


def row_of(event: LedgerEvent, state: State) -> dict[str, Any]:
    # A record of a charger has its register in the last reading.
    quantity = event.result["quantity"] or event.result["readings"]["last"] or {}
    signed, key = signed_time_of(event), judge_anchored(state, event)
    # A time says nothing if the clock was not set, or if no date can hold it.
    dated = signed if signed and signed.clock != "unknown" and signed.time_ms < pd.Timestamp.max.value / 1e6 else None
    return {
        "counter": event.data["counter"],
        "measured": pd.Timestamp(dated.time_ms, unit="ms") if dated else pd.NaT,
        "zone": "none" if dated is None else "local" if dated.is_local else "UTC",
        "anchored (UTC)": pd.Timestamp(event.time_ms, unit="ms"),
        "value": quantity.get("value"),
        "unit": quantity.get("unit"),
        "findings": ", ".join(event.data["findings"]) or "none",
        "verdict": key.verdict,
        "reason": key.reason,
    }


# Every block is verified against the genesis, so no replica can change or omit an event.
with connect("nmi") as client:
    events, in_batches, in_fleets = [], 0, 0
    for event in client.events("pki", follow=False):
        if event.name == "pki/records-anchored":
            in_fleets += event.data["count"]
        elif event.name == "pki/batch-anchored" and event.data["instrument"] == instrument:
            in_batches += event.data["count"]
        elif event.name == "pki/anchored" and event.data["instrument"] == instrument:
            events.append(event)
    # A revocation can date back, so only the current state tells whether a reading is valid.
    state = client.state(f"pki/instruments/{instrument}", min_height=events[-1].position.height if events else 0)

print(f"Records of {instrument} that were anchored alone: {len(events)}, judged at height {state.height}.")
print(f"Not shown: {in_batches} records in its batches, and any of the {in_fleets} records in fleet batches.")
if not events:
    sys.exit(f"{instrument} has no readings that were anchored alone")
readings = pd.DataFrame(row_of(event, state) for event in events)
print(readings.drop(columns="unit").to_string(index=False, na_rep="-"))

readings = readings.dropna(subset="value")
if readings.empty:
    sys.exit(f"the records of {instrument} contain no values")
if readings["unit"].nunique() > 1:
    sys.exit(f"the readings of {instrument} have several units: {', '.join(readings['unit'].dropna().unique())}")
unit = str(readings["unit"].iloc[0]).replace(r"\kilo\watt\hour", "kWh")
# Signed times are used if there are any. They do not share an axis with times of anchoring.
time = "measured" if readings["measured"].notna().any() else "anchored (UTC)"
if undated := readings[time].isna().sum():
    print(f"Readings without a signed time, which the difference and the plot leave out: {undated}.")
readings = readings.dropna(subset=time).sort_values(time, kind="stable")
valid, other = readings[readings["verdict"] == "entitled"], readings[readings["verdict"] != "entitled"]
if valid.empty:
    print("No reading is known to be valid.")
else:
    # The column holds Decimals, so the difference is exact. Only the plot uses floats.
    difference = valid["value"].iloc[-1] - valid["value"].iloc[0]
    print(f"{difference} {unit} between {len(valid)} verified readings of an entitled key")

plt.rcParams["date.converter"] = "concise"
figure, axes = plt.subplots(figsize=(8, 4), layout="constrained")
axes.plot(valid[time], valid["value"].astype(float), marker="o", label="key entitled")
if not other.empty:
    axes.plot(other[time], other["value"].astype(float), "rx", label="not valid, or not decided")
    axes.legend()
xlabel = f"measured ({' or '.join(readings['zone'].unique())} time)" if time == "measured" else time
axes.set(title=f"Readings of {instrument} that were anchored alone", xlabel=xlabel, ylabel=f"register ({unit})")
axes.ticklabel_format(axis="y", useOffset=False)
axes.grid(alpha=0.3)
figure.savefig(plot)
