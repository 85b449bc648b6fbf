import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { parse } from 'csv-parse/sync'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { hasPostgres, Postgres } from '../../../bench/feed/postgres.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import {
  type FleetEntry,
  fleetBatchOf,
  fleetLeaf,
  fleetRecordFile,
  instrumentStateKey,
} from '../../../src/entries/client.ts'
import type { BareRecord } from '../../../src/metrology/rules/pki/signed-record.ts'
import { type Database, openExport, questions } from '../../apps/export/support.ts'
import { inProcess, lastJson, spawned, temporaryFolder } from '../../cli/support.ts'
import { isInstalled, launchBrowser } from '../../support/browser.ts'
import { eventually } from '../../support/eventually.ts'
import { RealNetwork } from '../../support/real-network.ts'

/** Every program that lists readings gives the same verdicts and times for one history, and says what it leaves out. */

interface Verdict {
  readonly verdict: string
  readonly reason: string
}

interface Reading extends Verdict {
  readonly transaction: string
  readonly entry: FleetEntry
  /** Receipt of a fleet batch with the same record. */
  readonly inFleet: string
}

const ORGANIZATIONS = ['nmi', 'notified', 'maker', 'utility']
const at = temporaryFolder()
const readings: Reading[] = []
let network: RealNetwork
let genesis: string
let source: readonly string[]

const fleetOf = (entry: FleetEntry) => fleetBatchOf(nativeSuite.sha256, [fleetLeaf(nativeSuite.sha256, entry)])

beforeAll(async () => {
  network = await RealNetwork.start(1, { organizations: 4, processes: true })
  genesis = network.genesisPath
  source = ['--url', network.node(0).url, '--genesis', genesis]
  const clients = new Map(ORGANIZATIONS.map((name, index) => [name, network.client(0, index)]))
  let [lastMs, markMs] = [0, 0]
  const submit = async (by: string, method: string, args: object) => {
    const receipt = await clients.get(by)?.submit('pki' as string, method, args, { publishPersonalData: true })
    if (receipt?.status !== 'done') throw new Error(`${method}: ${receipt?.code}: ${receipt?.detail}`)
    lastMs = receipt.timeMs
    return receipt
  }
  for (const line of readFileSync('test/vectors/verdicts/history.jsonl', 'utf8').trim().split('\n')) {
    const { mark, by, method, args, verdict, reason } = JSON.parse(line, (_, it) => (it === 'mark' ? markMs : it))
    if (mark === true) {
      markMs = lastMs + 1
      await eventually(() => Date.now() > markMs, 'a later time')
      continue
    }
    const { transaction } = await submit(by, method, args)
    if (verdict === undefined) continue
    const { instrument, key, ...record } = args
    const entry = { instrument, key, record: record as BareRecord }
    const inFleet = (await submit(by, 'anchorRecords', fleetOf(entry).statement)).file
    readings.push({ verdict, reason, transaction, entry, inFleet })
  }
})
afterAll(() => network?.close())

const instruments = () => [...new Set(readings.map(({ entry }) => entry.instrument))]
const expected = () => readings.map(({ verdict, reason }) => ({ verdict, reason }))
/** Puts verdicts by transaction into the order of the history. */
const inOrder = (found: ReadonlyMap<unknown, Verdict>) => readings.map(({ transaction }) => found.get(transaction))

describe('etalon meter readings', () => {
  interface Listed {
    readonly records: readonly (Record<string, unknown> & { reason: string; legal: { verdict: string } })[]
    readonly coverage: unknown
  }
  const run = (...args: readonly string[]) => inProcess('meter', 'readings', ...args, ...source)
  const listed = async (...args: readonly string[]) => lastJson(await run(...args, '--json')) as unknown as Listed
  const counters = async (...args: readonly string[]) =>
    (await listed(...args)).records.map(({ counter }) => counter ?? 'batch')

  it('lists each reading with the expected verdict and reason', async () => {
    const found = new Map<unknown, Verdict>()
    for (const instrument of instruments()) {
      for (const { transaction, legal, reason } of (await listed(instrument)).records)
        found.set(transaction, { verdict: legal?.verdict, reason })
    }
    expect(inOrder(found)).toEqual(expected())
    const { stdout, stderr } = await run('stolen')
    expect(stdout).toMatch(
      /Z +2026-02-21T10:00:00.000Z +counter 4: .* NOT VALID: key revoked .* dated before the revocation/,
    )
    expect(stderr).toContain('5 NOT VALID')
  })

  it('states that batched records are not listed, and never claims that the list is complete', async () => {
    const [some, none] = [await run('stolen'), await run('in-fleet')]
    expect(some.stderr).toMatch(
      /individually anchored records: 6, .*\nbatches: 1, with 718 records that are not listed/,
    )
    expect(none.stdout).toBe('no individually anchored records\n')
    for (const { stderr } of [some, none]) {
      expect(stderr).toContain('records in fleet batches are not listed')
      expect(stderr).not.toContain('complete')
    }
    expect((await listed('stolen')).coverage).toMatchObject({
      ...{ single: 6, batches: 1, recordsInBatches: 718, limitReached: false },
      fleetBatches: { listed: false },
    })
  })

  it('shows the signed time, with any caveats about the clock or time zone', async () => {
    const [, unset, unsigned, signed] = (await listed('stolen')).records
    expect([unset, unsigned, signed, ...(await listed('local-new')).records]).toMatchObject([
      { signedTime: '2026-02-22T10:00:00.000Z', signedLocalTime: null, clock: 'unknown' },
      { signedTime: null, signedLocalTime: null, clock: null },
      { signedTime: '2026-02-21T10:00:00.000Z', signedLocalTime: null, clock: 'synchronized' },
      { signedTime: null, signedLocalTime: '2026-03-01T10:00:00.000', clock: 'informative' },
    ])
    expect((await run('stolen')).stdout).toMatch(/00Z, clock not set +counter 6.*\n.* no signed time +counter 5/)
    expect((await run('local-new')).stdout).toContain(' 2026-03-01T10:00:00.000 local time, zone not signed ')
  })

  it('filters by signed time with --signed-from and --signed-to, and by anchoring time with --to', async () => {
    const february = ['--signed-from', '2026-02-11', '--signed-to', '2026-02-28']
    expect(await counters('stolen', ...february)).toEqual(['batch', 4, 2])
    expect(await counters('stolen', ...february, '--limit', '2')).toEqual(['batch', 4])
    expect((await run('stolen', ...february)).stderr).toMatch(/records left out because .*: 2\n/)
    expect(await counters('stolen', '--to', '2026-02-28')).toEqual([])
    expect(await counters('local-new', '--signed-to', '2026-02-28T20:00:00Z')).toEqual([1])
    expect(await counters('local-new', '--signed-to', '2026-02-28T19:59:59Z')).toEqual([])
    expect(await counters('local-new', '--signed-from', '2026-03-01T22:00:00Z')).toEqual([1])
    expect(await counters('local-new', '--signed-from', '2026-03-01T22:00:01Z')).toEqual([])
    expect(await run('stolen', '--signed-to', 'soon')).toMatchObject({
      exit: 2,
      stderr: expect.stringContaining('invalid --signed-to "soon"'),
    })
  })
})

describe('the SQL query for invalid readings', () => {
  async function expectVerdicts({ query }: Pick<Database, 'query'>): Promise<void> {
    const rows = await query(questions()[1] ?? '')
    // A reading that is not listed is valid.
    const found = new Map<unknown, Verdict>(readings.map((it) => [it.transaction, expected()[0] as Verdict]))
    for (const [, , , , , invalid, transaction, reason] of rows) {
      const verdict = invalid === null ? 'undecided' : invalid ? 'not-entitled' : 'entitled'
      found.set(transaction, { verdict, reason: String(reason) })
    }
    expect(inOrder(found)).toEqual(expected())
    expect(rows.filter((row) => row[10] !== 1).map((row) => [row[0], row[5], row[7], row[10]])).toEqual([
      ['stolen', true, 'the key was already revoked when the batch was anchored', 718],
      ['paused', null, 'each record of a batch has a verdict of its own', 5],
      [null, null, expect.stringContaining('fleet batches are not judged'), readings.length],
    ])
    expect(await query(questions()[2] ?? '')).toEqual([
      [null, null, readings.length, null, expect.stringContaining('fleet batches are not checked')],
    ])
  }

  it('gives each reading its expected verdict in DuckDB', async () => {
    expect(await inProcess('export', '--format=csv', '--out', at('tables'), ...source)).toMatchObject({ exit: 0 })
    const database = await openExport(at('tables'))
    onTestFinished(() => database.close())
    await expectVerdicts(database)
  })

  it.skipIf(!hasPostgres)('gives each reading its expected verdict in PostgreSQL', async () => {
    const postgres = await Postgres.start()
    onTestFinished(() => postgres.remove())
    const { exit, stderr } = await spawned(['feed', postgres.url(), '--once', ...source])
    expect(exit, stderr).toBe(0)
    await expectVerdicts({ query: (sql) => postgres.query(sql) })
  })
})

it('examples/inspector.mjs gives the expected verdict and reason for records in a fleet batch', async () => {
  const titles = { entitled: 'VALID', 'not-entitled': 'NOT VALID', undecided: 'NOT DECIDED' } as Record<string, string>
  for (const { verdict, reason, entry, inFleet } of new Map(readings.map((it) => [it.reason, it])).values()) {
    const state = await network.client(0).stateFile(instrumentStateKey(entry.instrument))
    const proof = fleetRecordFile(entry, { index: 0, path: [], receipt: inFleet, state })
    // Only the last file knows the events.
    const files = [entry.record.message, JSON.stringify({ ...JSON.parse(proof), state: undefined }), state]
    for (const [index, text] of files.entries()) writeFileSync(at(`${index}`), text)
    const stdout = await new Promise<string>((resolve) => {
      execFile(process.execPath, ['examples/inspector.mjs', genesis, at('0'), at('1'), at('2')], (_, out) =>
        resolve(out),
      )
    })
    expect([stdout.split('\n')[0], /^reason +(.*)/m.exec(stdout)?.[1]]).toEqual([titles[verdict], reason])
  }
})

describe.skipIf(!isInstalled)('the dashboard', () => {
  let browser: Browser
  let page: Page
  beforeAll(async () => {
    browser = await launchBrowser()
    page = await browser.newPage({ timezoneId: 'Asia/Tokyo' })
    page.setDefaultTimeout(120_000)
  })
  afterAll(() => browser?.close())

  const table = () => page.getByRole('region', { name: 'Readings' })
  async function show(address: string): Promise<void> {
    await page.goto('about:blank')
    await page.goto(`${network.node(0).url}/#/${address}`)
  }
  async function csvOf(address: string) {
    await show(`instrument/${address}`)
    const [file] = await Promise.all([
      page.waitForEvent('download'),
      table().getByRole('button', { name: 'CSV' }).click(),
    ])
    return parse<Record<string, string>>(readFileSync(await file.path()), { bom: true, columns: true })
  }

  it('gives each reading its expected verdict', async () => {
    const verdicts = { entitled: 'entitled', 'not decided': 'undecided', 'NOT entitled': 'not-entitled' }
    const found = new Map<unknown, Verdict>()
    for (const instrument of instruments()) {
      for (const { Transaction, Reason = '', 'Key at that time': key = '' } of await csvOf(instrument))
        found.set(Transaction, { verdict: verdicts[key.split(':')[0] as keyof typeof verdicts], reason: Reason })
    }
    expect(inOrder(found)).toEqual(expected())
    await table().getByText('the record is dated before the revocation').waitFor()
  })

  it('exports a CSV file that keeps its first columns in place, and appends columns for the signed time and for a note on omitted records', async () => {
    const rows = await csvOf('stolen?signedFrom=2026-02-11&signedTo=2026-02-28')
    expect(Object.keys(rows[0] ?? {}).join()).toBe(
      'Time,Counter,Last counter of the batch,Value,Unit,Expanded uncertainty,Key at that time,Findings,Transaction,' +
        'Signed time of measurement,Signed local time without zone,Clock of the instrument,Reason,Covers',
    )
    expect(rows.map((row) => [row.Counter, row['Signed time of measurement'], row.Covers])).toEqual([
      ['7', '', expect.stringMatching(/^a batch of 718 records; this file lacks all records in batches/)],
      ['4', '2026-02-21T10:00:00.000Z', expect.stringMatching(/anchored alone; this file lacks/)],
      ['2', '2026-02-11T10:00:00.000Z', expect.stringMatching(/anchored alone; this file lacks/)],
    ])
    expect(await csvOf('local-new')).toMatchObject([
      { 'Signed time of measurement': '', 'Signed local time without zone': '2026-03-01T10:00:00.000' },
    ])
  })

  it('plots readings by their signed time, and uses a separate chart for readings that have no signed time', async () => {
    await show('instrument/stolen')
    await page.getByRole('img', { name: /by signed measurement time: 4, from 1012.5 kWh to 1036.5 kWh$/ }).waitFor()
    await page.getByRole('img', { name: /by anchoring time.*: 2, from 1060.5/ }).waitFor()
  })

  it('does not claim that a meter has no records if all of them are batched', async () => {
    await show('instrument/in-fleet')
    await page
      .getByText(
        'This instrument has no individually anchored records and no batches of its own. Its records may be in fleet',
      )
      .waitFor()
  })

  it("shows the signed time on a receipt's page", async () => {
    await show(`transaction/${readings.at(-1)?.transaction}`)
    const measured = page.locator('dt:text-is("Measured") + dd')
    expect(await measured.textContent()).toMatch(/^Mar 10, 2026, 10:00:00\sAMlocal time; time zone not signed$/)
  })
})
