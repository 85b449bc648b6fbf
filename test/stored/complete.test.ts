import { existsSync, readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { RELEASES, releasesSince } from '../../scripts/releases.mjs'

/**
 * What every release must have recorded, by the first release that has it. A new kind of snapshot or of stored file gets
 * a line here when it is released.
 */
const KINDS = [
  {
    since: '138621a',
    snapshots: ['answers', 'commands', 'config', 'errors', 'metrics', 'openapi', 'types', 'values'],
    stored: ['network/nmi/data/ledger', 'receipts/pki.json', 'files/batch-record.json', 'printed/genesis.json'],
  },
  {
    since: '1e5742b',
    snapshots: [],
    stored: [
      'crashed/nmi/data/wal',
      'backup/manifest.json',
      'home/etalon',
      'files/snapshot.bin',
      'files/recovery.json',
    ],
  },
  {
    since: '33160e8',
    snapshots: ['gateway', 'python', 'tables'],
    stored: [
      'files/fleet-record.json',
      'gateway/batch/data/store',
      'gateway/single/data/store',
      'tables/csv/tables.json',
      'tables/parquet/tables.json',
      'tables/feed.sql',
    ],
  },
  {
    since: 'f2da1a4',
    snapshots: ['timestamp'],
    stored: [
      'files/exchanged.proof.json',
      'archives/folder/data/store',
      'archives/folder/backup/manifest.json',
      'archives/folder/export/readings',
      'archives/folder/series.json',
      'archives/postgres/data.sql',
      'timestamps/folder/rounds',
      'timestamps/attached',
    ],
  },
  {
    since: '26fc2e1',
    snapshots: ['gateway-openapi'],
    stored: [
      'surveys/nmi/report.json',
      'surveys/nmi/matches.csv',
      'surveys/suspect.json',
      'surveys/dispenser.json',
      'receipts/fuel-inspection.json',
      'tables/parquet/station_results',
      'bills/run/progress.json',
      'benchmark/results.json',
    ],
  },
  {
    since: '7129efe',
    snapshots: [],
    stored: [
      'code/weights-1.0.0.js',
      'code/weights-1.1.0.js',
      'code/taximeter.js',
      'code/fare.json',
      'printed/code-runs.json',
      'deployed/network/nmi/data/ledger',
      'deployed/notified-admin.json',
      'tables/parquet/measuring_signatures',
    ],
  },
  {
    since: '5a07349',
    snapshots: [],
    stored: [
      'programs/heat.json.data/program.wasm',
      'programs/fare.json',
      'club/pool.csv',
      'club/report.json',
      'observed/network/observer/data/ledger',
      'observed/network/late/data/ledger',
      'observed/halted/data/divergence.json',
      'tables/parquet/measuring_attestations',
    ],
  },
  {
    since: '7b6623d',
    snapshots: [],
    stored: [
      'gap/network/utility/data/ledger',
      'gap/filled/ledger',
      'profile/accepted.json',
      'profile/probe.wasm',
      'programs/recalibrated.json.data/approval.json',
      'tables/parquet/measuring_calibrations',
    ],
  },
  {
    since: '86d0d8d',
    snapshots: [],
    stored: [
      'damaged/network/utility/data/ledger/DAMAGE',
      'damaged/interrupted/ledger/contents/damaged-tables',
      'network/nmi/data/ledger/SCRUB',
      'programs/expired.json',
      'tables/parquet/measuring_calibration_counters',
      'tables/parquet/measuring_findings',
    ],
  },
]

describe('every release', () => {
  it.each(RELEASES)('has its interface snapshots and stored files: %s', (release) => {
    const paths = KINDS.filter(({ since }) => releasesSince(since).includes(release)).flatMap(
      ({ snapshots, stored }) => [
        ...snapshots.map((name) => `test/fixtures/interface/${release}/${name}.txt`),
        ...stored.map((path) => `test/fixtures/${release}/${path}`),
      ],
    )
    expect(paths.filter((path) => !existsSync(path))).toEqual([])
  })

  it('listed on the compatibility page is in scripts/releases.mjs', () => {
    const page = readFileSync('docs/reference/compatibility.md', 'utf8')
    const named = [...page.matchAll(/^\| \d+\.\d+\.\d+ \| ([0-9a-f]{7}) \|/gm)].map(([, commit]) => commit)
    expect(named).toContain(RELEASES[0])
    expect(RELEASES).toEqual(expect.arrayContaining(named))
  })
})
