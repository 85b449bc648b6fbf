import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { TABLE_NAMES, tablesAfter } from '../../../../src/apps/export/tables/schema.ts'
import { flaggedPumps } from '../../../../src/apps/fuel/reports/figures.ts'
import type { JudgedStation } from '../../../../src/contracts/index.ts'
import type { RegisterRow } from '../../../../src/metrology/rules/pki/register-row.ts'
import { inProcess, temporaryFolder } from '../../../cli/support.ts'
import { RealNetwork } from '../../../support/real-network.ts'
import { ODD_NAME } from '../../../support/surveyed-stations.ts'
import { type Database, hashOf, ODD_CELL, openExport, populate, questions } from '../support.ts'

const at = temporaryFolder()
const ID = expect.stringMatching(/^[0-9a-f]{64}$/)
const TIME = expect.any(Number)
const saying = (words: string) => expect.stringContaining(words)
const KWH = '\\kilo\\watt\\hour'
/** Today, after the results of one organization have expired, and after all. */
const DAYS = [0, 320, 400]
const FIGURES = [
  'product',
  'deviationPpm',
  'uncertaintyPpm',
  'evidenceMilli',
  'loneAccuser',
  'organizations',
  'vehicles',
  'refuels',
] as const

let network: RealNetwork
let parquet: Database
let csv: Database
let due: readonly RegisterRow[]
/** The ranking of the contract, a number of days from now. */
const rankings = new Map<number, readonly JudgedStation[]>()
/** The same for the region whose stations have pumps. */
const pumpRankings = new Map<number, readonly JudgedStation[]>()

async function exported(name: string, ...options: readonly string[]): Promise<Database> {
  const { exit, stderr } = await inProcess('export', '--out', at(name), ...options)
  expect(exit, stderr).toBe(0)
  return openExport(at(name))
}

/** Runs a query on stations as if some days had passed, and returns the rows of one region. */
async function rowsIn(region: string, database: Database, sql: string, days: number) {
  const rows = await database.query(sql.replace('max(block_time)', `max(block_time) + INTERVAL '${days} days'`))
  return rows.filter(([station]) => String(station).startsWith(`${region}/`))
}

beforeAll(async () => {
  network = await RealNetwork.start(1, { organizations: 4 })
  await populate(network)
  const { folder } = network
  parquet = await exported(
    'live',
    '--format=parquet',
    '--url',
    network.node(0).url,
    '--genesis',
    join(folder, 'genesis.json'),
  )
  due = (await network.client(0).query('pki', 'register', { timeMs: Date.now(), onlyDue: true })).instruments
  for (const days of DAYS) {
    const args = { region: 'sp', timeMs: Date.now() + days * 86_400_000 }
    rankings.set(days, (await network.client(0).query('fuel', 'stationRanking', args)).stations)
    const withPumps = await network.client(0).query('fuel', 'stationRanking', { ...args, region: 'mg' })
    pumpRankings.set(days, withPumps.stations)
  }
  await network.stop()
  const last = String((await parquet.query('SELECT max(height) FROM blocks'))[0]?.[0])
  csv = await exported('stopped', '--format=csv', '--to', last, '--config', join(folder, 'nmi/config.json'))
})

afterAll(async () => {
  parquet?.close()
  csv?.close()
  await network.close()
})

describe('the tables exported from a network', () => {
  it('are all non-empty, and match between a live Parquet export and an offline CSV export', async () => {
    const tables = await parquet.tables()
    expect(TABLE_NAMES.filter((name) => tables[name].length === 0)).toEqual([])
    expect(await csv.tables()).toEqual(tables)
  })

  it('record what each member may call', async () => {
    const sql = `SELECT change, CAST(allowed_calls AS text) AS calls, member FROM member_changes
      WHERE name = 'viewer' ORDER BY height`
    expect(await csv.query(sql)).toEqual([
      ['enrolled', '[]', 'admin'],
      ['limited', '["pki.anchor"]', 'admin'],
    ])
  })

  it('give the expected results for the five example queries in the SQL guide', async () => {
    expect(questions()).toHaveLength(5)
    for (const database of [parquet, csv]) {
      const answers = []
      for (const sql of questions()) answers.push(await database.query(sql))
      // The meters anchor at the same time, so the batch has no fixed place among the readings.
      const stolen = [
        ['stolen', 1, 1, '10.5', KWH, false, ID, saying('was entitled'), TIME, TIME, 1],
        ['stolen', 1, 2, '12345678901234567890.123456789012345678', KWH, true, ID, saying('revoked'), TIME, TIME, 1],
      ]
      const batch = ['gaps', 1, 6, null, null, null, ID, saying('a verdict of its own'), null, TIME, 3]
      const ofBothMeters = stolen.toSpliced(answers[1]?.findIndex(([it]) => it === 'gaps') ?? 0, 0, batch)
      expect(answers).toEqual([
        [
          ['lapsed', 'nmi', null, 'expired', 'expired', 2_000, null, null],
          ['opened', 'utility', null, 'seal-broken', 'seal-broken', null, null, null],
          ['rollers', 'utility', null, 'expired', 'expired', 2_000, null, null],
          ['utility::7', null, null, 'rejected', 'rejected', 1_000, null, null],
        ],
        [
          ...ofBothMeters,
          ['exchanged', 1, 1, '1', KWH, true, ID, saying('not yet active'), TIME, TIME, 1],
          ['exchanged', 1, 3, '3', KWH, true, ID, saying('already retired'), TIME, TIME, 1],
          [null, null, null, null, null, null, null, saying('fleet batches are not judged'), null, null, 500],
        ],
        [
          ['gaps', 'utility', 5, 4, saying('neither alone nor in a batch of this meter')],
          [null, null, 500, null, saying('fleet batches are not checked')],
        ],
        [['north', 'short-2', TIME, 9]],
        [[ODD_CELL, '-0.0030', '0.002', '\\kilogram', ID]],
      ])
    }
  })

  it('list as overdue the instruments that the contract lists as due', async () => {
    const rows = await parquet.query(questions()[0] ?? '')
    expect(rows.map(([instrument, , , status]) => ({ instrument, status }))).toMatchObject(
      due.map(({ instrument, status }) => ({ instrument, status })),
    )
  })

  it('can be searched for a meter by its current serial number', async () => {
    const [sql = ''] = questions('Find a meter')
    for (const database of [parquet, csv]) expect(await database.query(sql)).toEqual([['lapsed']])
  })

  it('rank the fuel stations as the contract does, even when results have expired since the last report', async () => {
    const [sql = ''] = questions('Rank the fuel stations')
    expect(DAYS.map((days) => rankings.get(days)?.[0]?.stationVerdict)).toEqual(['suspect', 'lead', undefined])
    for (const [days, stations] of rankings) {
      const expected = stations.map(
        ({ station, name, address, city, stationVerdict, finding, earlier, failedInspection }) => [
          ...[station, name, address, city, stationVerdict],
          ...FIGURES.map((figure) => finding?.[figure] ?? null),
          ...[finding?.from ?? null, finding?.to ?? null, failedInspection],
          ...[earlier?.finding.stationVerdict ?? null, null, null, null, null],
        ],
      )
      for (const database of [parquet, csv]) expect(await rowsIn('sp', database, sql, days)).toEqual(expected)
    }
  })

  it('rank stations by their pumps and list the suspect pumps as the contract does, as results expire', async () => {
    const [ranking = '', suspects = ''] = ['Rank the fuel stations', 'Find the suspect pumps'].flatMap((it) =>
      questions(it),
    )
    const found: string[][] = []
    for (const [days, stations] of pumpRankings) {
      const ranked = await rowsIn('mg', parquet, ranking, days)
      expect(ranked.map((row) => [row[0], ...row.slice(-2)])).toEqual(
        stations.map((it) => [it.station, flaggedPumps(it)[0]?.pump ?? null, flaggedPumps(it)[0]?.verdict ?? null]),
      )
      const expected = stations.flatMap(({ station, pumps = [] }) =>
        pumps
          .filter(({ verdict }) => verdict !== 'inconclusive')
          .map(({ pump, verdict, finding }) => [station, pump, verdict, ...FIGURES.map((it) => finding?.[it])]),
      )
      const rows = await rowsIn('mg', csv, suspects, days)
      expect(rows.toSorted()).toEqual(expected.toSorted())
      found.push(rows.map((row) => row.slice(0, 3).join(' ')))
    }
    expect(found).toEqual([
      ['mg/mixed 3 suspect', 'mg/framed 1 lead', 'mg/mixed 12 lead'],
      ['mg/framed 1 lead', 'mg/mixed 3 lead', 'mg/mixed 12 lead'],
      [],
    ])
  })

  it('tell reserved suspensions from ordinary ones, and a partial lifting from a resumption', async () => {
    const sql = 'SELECT change, organization, reserved, imposed_by FROM instrument_suspensions ORDER BY height'
    expect(await csv.query(sql)).toEqual([
      ['suspended', 'nmi', null, null],
      ['suspended', 'notified', true, null],
      ['suspension-lifted', 'nmi', null, 'nmi'],
      ['resumed', 'notified', null, null],
    ])
  })

  it('keep the results and inspections of pumps apart from those of stations', async () => {
    const results = `SELECT organization, product, method, deviation_ppm, vehicles, refuels, standing FROM pump_results
      WHERE station = 'mg/mixed' AND pump = '3' AND first_month < last_month ORDER BY height`
    expect(await csv.query(results)).toEqual([
      ['nmi', 'diesel', 'level', -127_833, 6, 12, 'counts'],
      ['utility', 'diesel', 'level', -116_534, 6, 12, 'counts'],
    ])
    expect(await csv.query("SELECT count(*) FROM station_results WHERE station = 'mg/mixed'")).toEqual([[2]])
    expect(await csv.query('SELECT station, pump, inspected_at, passed, note FROM pump_inspections')).toEqual([
      ['mg/sealed', '2', TIME, false, ODD_NAME],
      ['mg/cleared', '7', TIME, false, 'mistaken'],
    ])
    const withdrawn = `SELECT i.station, i.pump, w.reason FROM pump_withdrawals w
      JOIN pump_inspections i ON (i.height, i.station, i.pump) = (w.inspection_height, w.station, w.pump)`
    expect(await csv.query(withdrawn)).toEqual([['mg/cleared', '7', 'another pump']])
    const sealed = `SELECT failed_inspection, earlier_verdict FROM pump_verdicts
      WHERE station = 'mg/sealed' AND pump = '2' ORDER BY height DESC, valid_from LIMIT 1`
    expect(await csv.query(sealed)).toEqual([[true, 'suspect']])
  })

  it('give the deviations of leads without the credit', async () => {
    for (const [table, row] of [
      ['station_credits', ['sp/accused', -105_400]],
      ['pump_results', ['mg/framed', -223_100]],
      ['pump_verdicts', ['mg/framed', -223_100]],
    ] as const) {
      const query = `SELECT DISTINCT station, uncredited_ppm FROM ${table} WHERE uncredited_ppm IS NOT NULL`
      expect(await csv.query(query), table).toEqual([row])
    }
  })

  it('contain station results, withdrawals and inspections, with spreadsheet formulas escaped', async () => {
    const results = "SELECT organization, method, deviation_ppm FROM station_results WHERE station = 'sp/mistaken'"
    expect(await csv.query(results)).toEqual([['nmi', 'level', -223_144]])
    expect(await csv.query('SELECT station, organization FROM station_withdrawals')).toEqual([['sp/mistaken', 'nmi']])
    expect(await csv.query('SELECT inspector, passed, note FROM station_inspections')).toEqual([
      ['admin', true, ODD_NAME],
    ])
    for (const table of ['station_listings', 'station_inspections'])
      expect(readFileSync(at('stopped', table, '000000000001.csv'), 'utf8')).toContain(`"'=1+1 <img`)
  })

  it("leave a reading's decimal column empty if the value does not fit, and keep the value as text", async () => {
    expect(
      await parquet.query(
        "SELECT value, value_text, signed_time FROM readings WHERE instrument = 'gaps' ORDER BY counter",
      ),
    ).toEqual([
      [null, '0.0000000000000000001', Date.UTC(2026, 0, 1)],
      ['1500', '1.5e3', Date.UTC(2026, 0, 4)],
    ])
  })

  it("contain a measuring program's versions and attesters, but not its binary", async () => {
    const changes = `SELECT change, organization, member, algorithm, code_hash, source_hash, reason FROM measuring_versions
      WHERE software = 'heat' ORDER BY height, event_index`
    expect(await parquet.query(changes)).toEqual([
      ['proposed', 'maker', null, 'program:wasi', ID, hashOf('sources'), null],
      ['vote', 'notified', 'admin', null, null, null, null],
      ['approved', null, null, null, ID, null, null],
      ['withdrawn', 'nmi', 'admin', null, null, null, 'faulty'],
    ])
    const results = `SELECT r.measuring_system, view_id, replica, a.organization FROM measuring_results r
      LEFT JOIN measuring_attestations a USING (height, transaction_index, event_index)
      WHERE outcome = 'measured' ORDER BY height`
    expect(await parquet.query(results)).toEqual([
      ['lane-3', null, null, null],
      ...Array(3).fill(['lane-4', null, null, null]),
      ['flat-7', 0, 0, 'nmi'],
    ])
    expect(await parquet.query("SELECT name FROM measuring_values WHERE measuring_system = 'flat-7'")).toHaveLength(1)
    // The program's padding, in base64.
    expect(JSON.stringify(await parquet.tables())).not.toContain('BwcHBwcH')
  })

  it("contain a measuring program's profile, parameter ranges and calibrations, and the device values used for each result", async () => {
    expect(await parquet.query('SELECT software, version, profile FROM measuring_profiles')).toEqual([
      ['heat', '1.0.0', 1],
    ])
    expect(await parquet.query('SELECT software, name, minimum, maximum FROM measuring_device_parameters')).toEqual([
      ['heat', 'gain', -5, 5],
    ])
    const changes = `SELECT measuring_system, revision, name, old_value, new_value, organization, reason
      FROM measuring_calibrations ORDER BY height`
    expect(await parquet.query(changes)).toEqual([
      ['flat-7', 1, 'gain', null, 2, 'maker', 'factory'],
      ['flat-7', 2, 'gain', 2, -3, 'notified', 'drift'],
    ])
    const results = `SELECT device_values, c.reason, independent, fills_gap,
        parameters_hash IN (SELECT parameters_hash FROM measuring_versions WHERE change = 'approved')
      FROM measuring_result_details d LEFT JOIN measuring_calibrations c ON c.transaction_id = calibration_id
      ORDER BY d.height`
    expect(await parquet.query(results)).toEqual([
      [null, null, null, null, true],
      ...[false, false, true].map((fillsGap) => [null, null, null, fillsGap, true]),
      ['{"gain":-3}', 'drift', true, null, false],
    ])
  })

  it("contain each calibration's starting counter, and each result's instrument findings", async () => {
    const counters = 'SELECT revision, from_counter FROM measuring_calibration_counters ORDER BY height'
    expect(await parquet.query(counters)).toEqual([
      [1, 0],
      [2, 0],
    ])
    expect(await parquet.query('SELECT software, version, name FROM measuring_retired_parameters')).toEqual([
      ['heat', '1.0.0', 'offset'],
    ])
    expect(await parquet.query('SELECT measuring_system, instrument, finding FROM measuring_findings')).toEqual(
      Array(3).fill(['lane-4', 'rollers', 'verification-expired']),
    )
  })

  const LATER_TABLES = [
    'pump_results',
    'pump_inspections',
    'pump_withdrawals',
    'pump_verdicts',
    'station_credits',
    'instrument_suspensions',
    'instrument_approvals',
    'measuring_retired_parameters',
    ...['register', 'inspections', 'repairs', 'withdrawals', 'cases', 'statuses'].map((it) => `instrument_${it}`),
    'repairer_licences',
    'member_changes',
  ]
  const CHECK_TABLES = ['calibration_counters', 'findings']
  const DEVICE_TABLES = ['profiles', 'device_parameters', 'calibrations', 'result_details', ...CHECK_TABLES]
  it.each([
    ['0.5.0', 4, ['versions', 'attestations', ...DEVICE_TABLES]],
    ['0.6.0', 5, DEVICE_TABLES],
    ['0.7.0', 6, CHECK_TABLES],
    ['0.8.0', 7, []],
  ])(
    'are upgraded from the schema of release %s by adding and backfilling the missing tables',
    async (older, schemaVersion, lacked) => {
      cpSync(at('stopped'), at(older), { recursive: true })
      const manifest = JSON.parse(readFileSync(at(older, 'tables.json'), 'utf8'))
      expect(tablesAfter(schemaVersion)).toEqual([...lacked.map((name) => `measuring_${name}`), ...LATER_TABLES])
      for (const name of tablesAfter(schemaVersion)) {
        rmSync(at(older, name), { recursive: true })
        delete manifest.tables[name]
      }
      writeFileSync(at(older, 'tables.json'), JSON.stringify({ ...manifest, schemaVersion }))
      const config = join(network.folder, 'nmi/config.json')
      const continued = await exported(older, '--format=csv', '--to', `${manifest.to}`, '--config', config)
      expect(await continued.tables().finally(continued.close)).toEqual(await csv.tables())
    },
  )

  it('contain key and certificate histories, measurement attempts, and refused transactions', async () => {
    const ordered = (sql: string) => parquet.query(`${sql} ORDER BY height, transaction_index, event_index`)
    expect(
      await ordered("SELECT change, key_number, replaces FROM instrument_history WHERE instrument = 'opened'"),
    ).toEqual([
      ['proposed', 1, null],
      ['endorsed', 1, null],
      ['activated', 1, null],
      ['rotated', 2, 1],
      ['seal-broken', null, null],
    ])
    expect(await ordered('SELECT issuer, identifier, change, superseded_by, organization FROM certificates')).toEqual([
      ['notified', 'DCC-1', 'dcc-registered', null, 'notified'],
      ['notified', 'DCC-1', 'dcc-superseded', 'DCC-2', 'notified'],
      ['notified', 'DCC-2', 'dcc-registered', null, 'notified'],
      ['notified', 'DCC-2', 'dcc-revoked', null, 'nmi'],
    ])
    expect(await ordered('SELECT outcome, verdict, reason FROM measuring_results')).toEqual([
      ['measured', 'not-conforming', null],
      ['refused-version', null, 'unknown'],
      ...Array(3).fill(['measured', 'not-conforming', null]),
      ['refused-version', null, 'not-approved'],
      ['measured', 'none', null],
    ])
    expect(
      await ordered('SELECT measuring_system, instrument, key_number, counter, gap FROM measuring_signatures'),
    ).toEqual([
      ['lane-4', 'rollers', 1, 7, 0],
      ['lane-4', 'rollers', 1, 10, 2],
      ['lane-4', 'rollers', 1, 8, 0],
    ])
    expect(await ordered("SELECT refers_to ->> 0 FROM logbook_entries WHERE category = '007'")).toEqual([[ODD_CELL]])
    expect(await parquet.query("SELECT code FROM transactions WHERE status = 'refused'")).toEqual([
      ['logbook/dcc-unknown'],
    ])
  })
})

it('a ledger replay reports the attested results that it could not recompute', async () => {
  const config = join(network.folder, 'nmi/config.json')
  const { exit, stdout } = await inProcess('ledger', 'verify', '--replay', '--config', config)
  expect([exit, stdout]).toEqual([0, expect.stringMatching(/attested results +1; .* the programs were not run/)])
})
