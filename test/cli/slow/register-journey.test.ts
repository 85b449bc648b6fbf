import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { promisify } from 'node:util'
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { readReport } from '../../../src/apps/meters/index.ts'
import { Random } from '../../../src/base/random.ts'
import { isInstalled, launchBrowser } from '../../support/browser.ts'
import { isLong, shortOrLong } from '../../support/search.ts'
import { surveyPumps } from '../../support/surveyed-stations.ts'
import { daysAgo, office } from '../office.ts'
import { BUILT, inProcess, lastJson } from '../support.ts'

/** Loads a county's invented register, and follows one dispenser from a suspect pump to its sale. */

const [DEVICES, INSPECTIONS] = shortOrLong([120, 640], [39_000, 210_000])
const TIMEOUT_MS = shortOrLong(120_000, 3_600_000)
const ZONE = ['--zone', 'America/New_York']
/** The devices of the suspect pump 3 of `mg/mixed`. */
const [DIESEL, REGULAR] = ['utility::10000', 'utility::10001']

const { at, json, meter, network } = office({ processes: isLong })
let browser: Browser | undefined

type Status = 'verified' | 'expired' | 'rejected' | 'removed'

/** A device's last inspection decides its status, which is therefore known without any of the code under test. */
const devices = Array.from({ length: DEVICES }, (_, i) => {
  const status: Status = ({ 5: 'expired', 7: 'rejected', 11: 'removed' } as const)[i % 13] ?? 'verified'
  const store = i < 10 ? 'mixed' : String(100 + Math.floor(i / 10))
  const isPump = i % 10 < 6
  const values = isPump ? ['Gas Pump', 'Acme', 'Flow 5', `A${i >> 1}`] : ['Scale', 'Balanz', 'B2', `B${i}`]
  const pump = isPump ? [3 + ((i % 10) >> 1), i % 2 === 0 ? 'Diesel' : '87', ''] : ['', '', '30 lb']
  return { id: 10_000 + i, store, status, cells: [...values, ...pump, 1, status === 'removed' ? 'True' : 'False'] }
})

function devicesFile(name: string, holderOf?: (store: string) => string): string {
  const header = '_id,DeviceID,StoreID,DeviceType,Make,Model,Serial,Pump,Grade,Capacity,Cycle,Deleted,OwnerID'
  const rows = devices.map(({ id, store, cells }, i) => [i + 1, id, store, ...cells, holderOf?.(store) ?? 'K1'].join())
  writeFileSync(at(name), [header, ...rows].join('\r\n'))
  return at(name)
}

/** Each device has a yearly history, in which every other year has a failure and a passed reinspection on one day. */
function inspectionsFile(): string {
  const rows = devices.flatMap(({ id, status }, i) => {
    const count = Math.floor(INSPECTIONS / DEVICES) + Number(i < INSPECTIONS % DEVICES)
    const lastAgo = (status === 'expired' ? 400 : 40) + (i % 200)
    const row = (years: number, result: string, isAgain: number): string =>
      `${id},${daysAgo(lastAgo + 365 * years).replace(/(\d+)-(\d+)-(\d+)/, '$2/$3/$1')},${result},${isAgain}`
    const earlier = [1, 2, 3, 4].flatMap((it) =>
      it % 2 ? [row(it, 'Fail', 0), row(it, 'Pass', 1)] : row(it, 'Pass', 0),
    )
    return [row(0, status === 'rejected' ? 'Fail' : 'Pass', 0), ...earlier].slice(0, count)
  })
  const random = new Random(1)
  const shuffled = rows.map((row) => [random.below(2 ** 30), row] as const).sort(([a], [b]) => a - b)
  const lines = shuffled.map(([, row], i) => `${i + 1},${row}`)
  writeFileSync(at('inspections.csv'), ['ID,DeviceID,Date,Result,Reinspection', ...lines].join('\r\n'))
  return at('inspections.csv')
}

/** Runs a list. A campaign runs it as a process of its own, and prints its time and peak memory. */
async function load(name: string, ...args: string[]): Promise<Record<string, unknown>> {
  if (!isLong) return await json(...args)
  const probe = "data:text/javascript,process.on('exit',()=>console.error(process.resourceUsage().maxRSS))"
  const command = ['--import', probe, BUILT, 'meter', ...args, '--json', '--key', network().adminKeyFile('utility')]
  const startMs = performance.now()
  const { stdout, stderr } = await promisify(execFile)(process.execPath, command, { maxBuffer: 2 ** 28 })
  const [seconds, kib] = [(performance.now() - startMs) / 1_000, Number(stderr.trim().split('\n').at(-1))]
  process.stderr.write(`${name}: ${seconds.toFixed(1)} s, ${Math.round(kib / 1_024)} MiB\n`)
  return JSON.parse(stdout) as Record<string, unknown>
}

const idsWith = (...statuses: Status[]): string[] =>
  devices.filter(({ status }) => statuses.includes(status)).map(({ id }) => `utility::${id}`)

/** Checks the due list, the citizen's page and the verdict on the pump. */
async function expectState(isDue: boolean, headline: RegExp, pump: object): Promise<void> {
  const { instruments } = lastJson(await inProcess('meter', 'list', '--due', daysAgo(0), '--json'))
  const due = (instruments as { instrument: string }[]).map(({ instrument }) => instrument)
  expect(due).toEqual([...(isDue ? [DIESEL] : []), ...idsWith('expired', 'rejected')])
  const { pumps } = await network()
    .client(0, 0)
    .query('fuel', 'stationVerdict', { station: 'mg/mixed', timeMs: Date.now() })
  expect(pumps?.find((it) => it.pump === '3')).toMatchObject(pump)
  const page = await browser?.newPage()
  await page?.goto(`${network().urls()[0]}/#/instrument/${encodeURIComponent(DIESEL)}`)
  await page?.getByRole('heading', { level: 1, name: headline }).waitFor({ timeout: 60_000 })
  await page?.close()
}

beforeAll(async () => {
  await surveyPumps(network())
})
afterAll(() => browser?.close())

it(`loads ${DEVICES} devices and ${INSPECTIONS} inspections, and only once`, { timeout: TIMEOUT_MS }, async () => {
  const entering = ['import', devicesFile('devices.csv'), '--without-keys', '--region', 'mg', '--public']
  const inspecting = ['inspect', '--list', inspectionsFile(), '--valid-for', '1y', ...ZONE]
  const statuses = Object.fromEntries(
    (['verified', 'expired', 'rejected', 'removed'] as const).map((it) => [it, idsWith(it).length]),
  )
  expect(await load('devices', ...entering)).toMatchObject({ done: DEVICES, missing: [] })
  expect(await load('inspections', ...inspecting)).toMatchObject({ done: INSPECTIONS, statuses, pumps: [] })
  expect(await load('inspections again', ...inspecting)).toMatchObject({ already: INSPECTIONS, statuses })
  const client = network().client(0, 0)
  const query = vi.spyOn(client, 'query')
  const { inspections } = await readReport(client, { fromMs: 0, toMs: Date.now() })
  expect(inspections.reduce((sum, { count }) => sum + count, 0)).toBe(INSPECTIONS)
  expect(query.mock.calls.length).toBeLessThanOrEqual(6)
})

it('follows a suspect pump through its rejection, repair, verification and sale', { timeout: TIMEOUT_MS }, async () => {
  if (isInstalled) browser = await launchBrowser()
  const { stdout } = await inProcess('fuel', 'verdict', 'mg/mixed')
  for (const id of [DIESEL, REGULAR]) expect(stdout).toContain(id)
  await expectState(false, /^Verified until/, { verdict: 'suspect', inspection: null })

  await meter('inspect', '10000', '--failed', '--error', '-11.4', '--deadline-in', '30d', ...ZONE)
  const failed = { failedInspection: true, earlier: { stationVerdict: 'suspect' } }
  await expectState(true, /^Must not be used: rejected/, failed)

  await meter('license', 'R-17', '--kind', 'Gas Pump', '--valid-for', '5y', '--verify-within', '30d')
  await meter('repair', '10000', '--repairer', 'R-17', '--seal', 'S-1')
  await expectState(true, /^Repaired/, failed)

  await meter('inspect', '10000', '--passed', '--valid-for', '1y', ...ZONE)
  const passed = { failedInspection: false, inspection: { passed: true } }
  await expectState(false, /^Verified until/, passed)

  const edition = devicesFile('later.csv', (store) => (store === 'mixed' ? 'K2' : 'K1'))
  expect(await load('later edition', 'import', edition, '--without-keys', '--close-missing')).toMatchObject({
    done: 10,
    changes: { sold: devices.slice(0, 10).map(() => expect.stringMatching(/^utility::1000\d$/)), moved: [] },
    closed: 0,
  })
  await expectState(false, /^Verified until/, passed)
  if (!isLong) return
  const peak = /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${network().node(0).child?.pid}/status`, 'utf8'))?.[1]
  process.stderr.write(`replica: ${Math.round(Number(peak) / 1_024)} MiB\n`)
})
