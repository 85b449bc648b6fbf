import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from etalon import result_of

PACKAGE = Path(__file__).parents[2]


def run(network, *arguments):
    environment = {**os.environ, "ETALON_NETWORK": str(network.folder), "MPLBACKEND": "agg"}
    done = subprocess.run(
        [sys.executable, "-W", "error", *arguments], env=environment, capture_output=True, text=True, timeout=180
    )
    assert done.returncode == 0, done.stderr
    return done.stdout


def test_an_inspector_plots_what_a_meter_anchored(network, tmp_path):
    assert "1005.800 kWh anchored" in run(network, PACKAGE / "examples/meter.py", "meter-1")
    pytest.importorskip("pandas", reason="the inspector needs the extra `examples`")
    output = run(network, PACKAGE / "examples/inspector.py", "meter-1", tmp_path / "readings.png")
    assert "5.590 kWh between 8 verified readings" in output
    assert (tmp_path / "readings.png").read_bytes().startswith(b"\x89PNG")


def test_a_vehicle_reports_a_refuel(network):
    result_of(network.client().fuel.open_region(region="north", country="br"))
    owner = network.client(identity=network.admin("utility"))
    result_of(owner.fuel.register_station(station="market", region="north"))
    result_of(owner.fuel.register_dispenser(dispenser="market-1", station="market"))
    assert run(network, PACKAGE / "examples/vehicle.py").endswith("measured 29.750 L at market-1: counted\n")


def test_the_first_program_of_the_readme_runs(network):
    program = re.search("```python\n(.*?)```", (PACKAGE / "README.md").read_text(), re.S)[1]
    program = program.replace(".etalon/up", str(network.folder))
    program = re.sub(r"urls = .*", f"urls = {network.urls}", program)
    assert run(network, "-c", program) == "done Decimal('12.50')\n"
