#!/usr/bin/env bash
# Checks the Python client in a fresh virtual environment. The last line is the summary of pytest.
# PYTHON selects the interpreter. The tests need `npm run setup`.
set -euo pipefail
cd "$(dirname "$0")"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export PYTHONPYCACHEPREFIX="$work/pycache" MPLCONFIGDIR="$work/matplotlib" PIP_DISABLE_PIP_VERSION_CHECK=1
unset PYTHONPATH

# setuptools writes into the folder that it builds, and would pack what an earlier build left there.
mkdir "$work/source"
tar --create --exclude='*.egg-info' --exclude=__pycache__ pyproject.toml README.md src | tar --extract -C "$work/source"
"${PYTHON:-python3}" -m venv "$work/venv"
PATH="$work/venv/bin:$PATH"

echo '== pip install of the folder, without extras'
pip install --quiet --no-compile "$work/source"
python -I -W error -c 'import etalon, etalon.statements, etalon.verify'
# The tests must run on the libraries that users get, so no extra may replace one.
pip freeze --exclude etalon >"$work/constraints.txt"

echo '== the wheel, on which the tests run'
pip wheel --quiet --no-deps --wheel-dir "$work/wheel" "$work/source"
pip uninstall --quiet --yes etalon
pip install --quiet --no-compile --constraint "$work/constraints.txt" "$(echo "$work"/wheel/etalon-*.whl)[examples,dev]"
python -I -c 'import etalon, importlib.resources as it; assert (it.files(etalon) / "py.typed").is_file()'

echo '== the OpenAPI generator, in its own environment'
python -m venv --without-pip "$work/generator"
pip --python "$work/generator" install --quiet --no-compile --group generator
PATH="$PATH:$work/generator/bin"

echo '== ruff and mypy'
ruff check --no-cache .
ruff format --no-cache --check .
mypy --cache-dir "$work/mypy"

echo '== pytest'
pytest -p no:cacheprovider
