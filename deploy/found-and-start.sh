#!/bin/sh
# Runs one organization of compose.yaml in the current folder. The first run follows docs/how-to/found-a-network.md.
# Usage: FOUNDERS='ID...' found-and-start.sh ID REPLICA ROLES NAME
set -eu
id=$1 replica=$2 roles=$3 name=$4
shared=${FOUNDERS_DIR:-/var/lib/etalon-founders}
# PID 1 ignores signals that have no handler.
trap 'exit 143' TERM INT

if [ ! -e public.json ]; then
  etalon init organization --id "$id" --name "$name" --roles "$roles" --replica-id "$replica" \
    --address "/dns4/$id/tcp/4001" --api-host 0.0.0.0 --api-reads members --out .
fi

if [ ! -e genesis.json ]; then
  cp public.json "$shared/$id.new"
  mv "$shared/$id.new" "$shared/$id.json"
  set --
  for founder in $FOUNDERS; do
    [ -e "$shared/$founder.json" ] || echo "waiting for the public file of $founder" >&2
    until [ -e "$shared/$founder.json" ]; do sleep 1; done
    set -- "$@" "$shared/$founder.json"
  done
  # With the same time, all founders get the same file.
  etalon init genesis --network compose --created 2026-01-01T00:00:00Z --out genesis.json "$@"
fi

exec etalon start config.json
