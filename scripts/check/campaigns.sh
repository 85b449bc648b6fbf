#!/usr/bin/env bash
# `npm run test:campaigns`: the searches and campaigns that take too long for every commit.
# `npm run test:campaigns -- PART...` runs only some parts.
set -euo pipefail

PARTS=(proof searches releases chaos invoices storage disks postgres links cpu simulations)
[ $# -gt 0 ] || set -- "${PARTS[@]}"
for part in "$@"; do
  if ! printf '%s\n' "${PARTS[@]}" | grep -Fx -- "$part" >/dev/null; then
    echo "unknown part '$part'; the parts are: ${PARTS[*]}" >&2
    exit 2
  fi
done

cd "$(dirname "$0")/../.."
node scripts/setup.mjs

work=$(mktemp -d)
background=
trap '[ -z "$background" ] || kill -- "-$background" 2>/dev/null; rm -rf "$work"' EXIT

step() { echo "== $SECONDS s: $1" >&2; }

# Runs a program that prints JSON, and checks a condition on it.
expect() {
  local result
  result=$(mktemp -p "$work")
  node "${@:2}" | tee "$result"
  node scripts/check/check-json.mjs "$result" "$1"
}

# Installs the optional programs of CI and those that only the campaigns need. From then on, a skipped test fails.
programs() {
  [ -z "${has_programs:-}" ] || return 0
  has_programs=1
  step 'optional programs'
  source .ci/programs
  python3 -m venv "$work/python"
  "$work/python/bin/pip" install --quiet --no-compile schemathesis==4.32.5 wasmtime==51.0.0 >&2
  export WASMTIME_PYTHON="$work/python/bin/python"
  # The linearizability checker is written in Go.
  has go || micromamba create --yes --quiet --prefix "$work/go" --channel conda-forge go-nocgo >&2
  PATH="$PATH:$work/python/bin:$work/go/bin"
  # Results must not depend on the version of Node, so some tests compare this one with the oldest supported one.
  OTHER_NODES=$(node scripts/check/other-node.mjs 26.14.0)
  export OTHER_NODES ETALON_NO_SKIPS=1
}

from_source=(--import ./scripts/from-source.mjs)

simulate() {
  renice -n 19 -p "$BASHPID" >/dev/null
  expect 'violations === 0 && stuck === 0 && simulatedHours >= 40' "${from_source[@]}" src/sim/main.ts --seeds 40 --hours 1 --json
  expect 'violations === 0 && stuck === 0 && counts["views-begun"] > 0 && counts["regency-changes"] > 0' \
    "${from_source[@]}" src/sim/main.ts --seeds 1 --first-seed 2 --hours 0.04 --voters 7 --observers 60 --dense --grows --brief --json
  expect 'violations === 0 && stuck === 0 && faults.congestion > 0' \
    "${from_source[@]}" src/sim/main.ts --seeds 20 --hours 0.1 --dense --limited-links --json
  expect 'violations === 0 && stuck === 0 && counts["operators.restores"] > 0 && counts["bridges-checked"] > 0' \
    "${from_source[@]}" src/sim/main.ts --seeds 40 --hours 0.05 --dense --scenario routine --json
  expect 'violations === 0 && scenarios === 60' "${from_source[@]}" src/sim/main.ts --twins 3 --sample 60 --json
  node "${from_source[@]}" test/model/main.ts cores --first 1000 --size 20
  expect 'worlds.baseline.sensitivity === 1' dist/bench/worlds/main.js fuel --world baseline --seeds 1 --json
  expect 'diskBytes > 0' dist/bench/main.js ledger --blocks 1200 --transactions 50 --keys 100 --retain 400
  expect 'Object.keys(micros).length > 0' dist/bench/main.js micro --quick --json
}

proof() {
  step 'the proof without each guard, and with a second solver'
  expect 'guards > 0 && needed === guards' "${from_source[@]}" spec/main.ts --guards --json
  command -v cvc5 >/dev/null || apt-get install -y --no-install-recommends cvc5 >&2
  expect 'obligations > 0 && proved === obligations' "${from_source[@]}" spec/main.ts --cvc5 cvc5 --json
}

searches() {
  programs
  export ETALON_MUTATIONS="$work/mutations.json"
  step 'searches at their full size'
  node scripts/run.mjs searches
  step 'post-quantum stamps with an OpenSSL that lacks their algorithms'
  NODE_OPTIONS="--import $PWD/test/support/without-post-quantum.mjs" npm test -- test/apps/timestamp/slow/post-quantum.test.ts
  step 'the Python verifier on the same mutations'
  clients/python/check.sh
}

releases() {
  programs
  step 'ledgers and contracts of older releases, and the other ways to install'
  node scripts/run.mjs more-releases
}

chaos() {
  step 'chaos'
  expect 'ackedLost === 0 && divergent === 0 && stuck === 0 && executedTwice === 0 && falseNotExecuted === 0 && transactions > 0' \
    dist/bench/chaos/main.js --minutes 0.5 --json

  step 'chaos with observers'
  expect 'ackedLost === 0 && divergent === 0 && stuck === 0 && executedTwice === 0 && falseNotExecuted === 0 && transactions > 0' \
    dist/bench/chaos/main.js --observers 2 --seed 2 --minutes 1 --json

  step 'chaos with dead names'
  expect 'ackedLost === 0 && stuck === 0 && longestGap.ms <= 10000 && Object.keys(faults).length === 3' \
    dist/bench/chaos/main.js --names --minutes 0.5 --json
}

invoices() {
  step 'invoices paid through crashes'
  python3 -m venv "$work/payer"
  # setuptools writes into the folder that it builds.
  cp -r clients/python "$work/payer/source"
  "$work/payer/bin/pip" install --quiet "$work/payer/source" >&2
  local -x PYTHON="$work/payer/bin/python"
  expect 'paidOnce === 1000 && Object.values(attempts).every((it) => it.killed > 0 && it["transaction/expired"] > 0)' \
    dist/bench/chaos/main.js invoices --json
  expect 'operations.length === 5' dist/bench/main.js distance python --size 50 --only-large --json

  step 'the same without idempotency keys, which must pay twice'
  node dist/bench/chaos/main.js invoices --no-keys --json | tee "$work/no-keys.json" || true
  node scripts/check/check-json.mjs "$work/no-keys.json" 'paidRepeatedly > 0'
}

storage() {
  step 'faults of storage at every point'
  # A trial waits for part of its time, so each injection gets a process. Each must hit 90 % of its third of the points.
  local injection pid pids=() status=0
  for injection in kill EIO ENOSPC; do
    expect 'violations.length === 0 && shadowed === 0 && ran >= 0.9 * points / 3' \
      dist/bench/chaos/main.js storage --match " $injection\$" --json &
    pids+=($!)
  done
  expect 'violations.length === 0 && ran >= 0.9 * readPoints' dist/bench/chaos/main.js storage --episode reading --json &
  pids+=($!)
  expect 'violations.length === 0 && ran >= 0.9 * gatewayPoints' dist/bench/chaos/main.js storage --episode gateway --json &
  pids+=($!)
  for pid in "${pids[@]}"; do wait "$pid" || status=$?; done
  [ "$status" = 0 ]
}

disks() {
  step 'damaged tables'
  expect 'violations.length === 0 && contentsOnly.healedAlone === 20' dist/bench/chaos/main.js disks --seeds 30 --json
}

postgres() {
  programs
  step 'all tests that use PostgreSQL, on its newest version'
  mapfile -t with_postgres < <(grep -rl --include='*.test.ts' hasPostgres test)
  POSTGRES_BIN="$postgres18" npm test -- "${with_postgres[@]}"

  step 'gateways that share PostgreSQL'
  node dist/bench/main.js gateway --failover --minutes 2 --meters 100 --json
  node dist/bench/main.js gateway --inbox --postgres --gateways 2 --json
}

# Only disagreement, failed transactions and leader changes fail these. Each run outlasts a transaction's validity.
links() {
  command -v tc >/dev/null || apt-get install -y --no-install-recommends iproute2 >&2
  step 'shaped links (target: 75 % of the limit, no stall over 2 s)'
  node dist/bench/main.js links --seconds 60 --out "$work/links.json"

  step 'shaped links beside greedy TCP flows (target: 25 % of the limit)'
  node dist/bench/main.js links --seconds 60 --greedy --out "$work/links.json"
}

cpu() {
  # The gateway's benchmark needs Mosquitto.
  programs
  step 'CPU time against the last report'
  node dist/bench/main.js check

  step 'benchmarks in a small size'
  expect 'finalizedTransactions > 0 && divergent === 0' \
    dist/bench/main.js cluster --auth vouched --clients 20 --workers 1 --warm-up 2 --seconds 2 --json
  node dist/bench/main.js gateway --meters 200 --wait 0s --json
  node dist/bench/main.js distance --size 50 --only-large

  step 'alternating bursts against this same build'
  expect 'loads.length === 2 && loads.every(({ cpuMicros }) => cpuMicros.ratio > 0)' \
    dist/bench/main.js bursts . --pairs 2 --warm-up 1 --json
}

simulations() {
  step 'simulator, model and worlds'
  local status=0
  wait "$background" || status=$?
  background=
  cat "$work/simulations.out"
  [ "$status" = 0 ]
}

# Simulations need no real time, so they run whenever the rest leaves a core idle. The trap ends their process group.
if [[ " $* " == *' simulations '* ]]; then
  set -m
  simulate </dev/null >"$work/simulations.out" 2>&1 &
  background=$!
  set +m
fi

for part in "${PARTS[@]}"; do
  if [[ " $* " == *" $part "* ]]; then "$part"; fi
done
step "passed: $*"
