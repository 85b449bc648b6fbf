import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { RELEASES, releasesSince } from '../../scripts/release/releases.mjs'

/**
 * What every release must have recorded, by the first release that has it. A new kind of stored file gets a line
 * here when it is released.
 */
const KINDS = [
  {
    since: '138621a',
    stored: ['network/nmi/data/ledger', 'receipts/pki.json', 'files/batch-record.json', 'printed/genesis.json'],
  },
  {
    since: '1e5742b',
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
    stored: [
      'damaged/network/utility/data/ledger/DAMAGE',
      'damaged/interrupted/ledger/DAMAGE',
      'network/nmi/data/ledger/SCRUB',
      'programs/expired.json',
      'tables/parquet/measuring_calibration_counters',
      'tables/parquet/measuring_findings',
    ],
  },
  {
    since: 'f575f63',
    stored: [
      'damaged/interrupted/ledger/contents/lost',
      'damaged/network/utility/data/ledger/contents/lost',
      'log/network/nmi/data/ledger',
      'pumps/nmi/statement.csv',
      'pumps/suspect.json',
      'recall/recalled-1.json',
      'tables/parquet/instrument_approvals',
      'tables/parquet/instrument_suspensions',
      'tables/parquet/pump_inspections',
      'tables/parquet/pump_results',
      'tables/parquet/pump_verdicts',
      'tables/parquet/station_credits',
    ],
  },
  {
    since: '63e3b76',
    stored: [
      'checkpoints/network/maker/data/checkpoints',
      'network/nmi/data/ledger/IN-USE',
      'nozzles/report.json',
      'programs/retired.json',
      'register/5101.json',
      'register/due.csv',
      'register/rejected-1.json',
      'tables/parquet/instrument_cases',
      'tables/parquet/instrument_inspections',
      'tables/parquet/instrument_register',
      'tables/parquet/instrument_repairs',
      'tables/parquet/instrument_statuses',
      'tables/parquet/instrument_withdrawals',
      'tables/parquet/measuring_retired_parameters',
      'tables/parquet/repairer_licences',
    ],
  },
]

describe('every release', () => {
  it.each(RELEASES)('has its stored files: %s', (release) => {
    const paths = KINDS.filter(({ since }) => releasesSince(since).includes(release)).flatMap(({ stored }) =>
      stored.map((path) => `test/fixtures/${release}/${path}`),
    )
    expect(paths.filter((path) => !existsSync(path))).toEqual([])
  })

  it('listed on the compatibility page is in scripts/release/releases.mjs', () => {
    const page = readFileSync('docs/reference/compatibility.md', 'utf8')
    const named = [...page.matchAll(/^\| \d+\.\d+\.\d+ \| ([0-9a-f]{7}) \|/gm)].map(([, commit]) => commit)
    expect(named).toContain(RELEASES[0])
    expect(RELEASES).toEqual(expect.arrayContaining(named))
  })
})

it('only the newest release has a snapshot of its interface, with every part', () => {
  const newest = RELEASES.at(-1)
  const parts =
    'answers commands config errors gateway-openapi gateway metrics openapi python tables timestamp types values'
  expect(readdirSync('test/fixtures/interface').sort()).toEqual(['README.md', newest].sort())
  expect(readdirSync(`test/fixtures/interface/${newest}`).sort()).toEqual(parts.split(' ').map((it) => `${it}.txt`))
})
