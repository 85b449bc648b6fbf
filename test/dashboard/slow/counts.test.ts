import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'csv-parse/sync'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { makeMeter, proposal } from '../../../src/apps/demo/meter.ts'
import { BUILT_IN_CONTRACTS, type JudgedStation } from '../../../src/contracts/index.ts'
import { inProcess, lastJson } from '../../cli/support.ts'
import { isInstalled, launchBrowser, violations } from '../../support/browser.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { surveyPumps, surveyStations } from '../../support/surveyed-stations.ts'
import { overflowing, PHONE } from '../page-width.ts'

const INSTRUMENTS = 5_000
const DAY_MS = 86_400_000
const POLL = { timeout: 60_000 }
const MONTH = new Date().toISOString().slice(0, 7)
const TOPICS = {
  'Suspended instruments': ['--status', 'suspended'],
  'Rejected instruments': ['--status', 'rejected'],
  'Broken seals': ['--status', 'seal-broken'],
  'Expired or due': ['--due', MONTH],
} as const
const [SUSPECTS, FAILURES] = ['Suspect stations, pumps and dispensers', 'Failed fuel inspections']
const REGISTER = '**/v1/query/pki/register*'

const serialOf = (i: number): string => `00${700_000 + i}`

describe.skipIf(!isInstalled)("the first page's counts", () => {
  let network: RealNetwork
  let browser: Browser

  async function etalon(at: RealNetwork, ...args: readonly string[]) {
    const outcome = await inProcess(...args, '--url', at.node(0).url, '--genesis', at.genesisPath, '--json')
    expect(outcome.exit, outcome.stderr).toBe(0)
    return lastJson(outcome)
  }
  const asNmi = (...args: readonly string[]) => etalon(network, ...args, '--key', network.adminKeyFile('nmi'))
  const listed = async (...options: readonly string[]): Promise<string[]> =>
    (await etalon(network, 'meter', 'list', ...options)).instruments.map((it: { instrument: string }) => it.instrument)

  async function submit(organization: string, call: string, args: object, at = network): Promise<void> {
    const [contract = '', method = ''] = call.split('.')
    expect(await at.client(0, organization).submit(contract, method, args as never)).toMatchObject({ code: '' })
  }

  function fileWith(lines: readonly string[]): string {
    const path = join(network.folder, 'list.csv')
    writeFileSync(path, `${lines.join('\n')}\n`)
    return path
  }

  async function newPage(options: Parameters<Browser['newPage']>[0] = {}): Promise<Page> {
    const page = await browser.newPage(options)
    page.setDefaultTimeout(POLL.timeout)
    onTestFinished(() => page.unrouteAll({ behavior: 'ignoreErrors' }).then(() => page.close()))
    return page
  }
  const go = (page: Page, address: string, at = network) => page.goto(`${at.node(0).url}/#/${address}`)
  const topic = (page: Page, name: string) => page.getByRole('region', { name })
  const countOf = (page: Page, name: string) => topic(page, name).locator('h2 .state').textContent()
  const rowsOf = (page: Page) => page.locator('tbody tr')

  async function download(page: Page) {
    const [file] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: 'CSV' }).click()])
    const path = await file.path()
    return { path, rows: parse(readFileSync(path), { bom: true, columns: true }) as Record<string, string>[] }
  }
  const downloadedIds = async (page: Page) => (await download(page)).rows.map((it) => it.Instrument?.replace(/^'/, ''))

  beforeAll(async () => {
    ;[network, browser] = await Promise.all([RealNetwork.start(1, { organizations: 4 }), launchBrowser()])
    const rows = Array.from({ length: INSTRUMENTS }, (_, i) => `${serialOf(i)},scale,${serialOf(i)},town/${i % 50}`)
    await asNmi('meter', 'import', fileWith(['instrument,type,serial,place', ...rows]), '--without-keys')
    const suspended = Array.from({ length: 209 }, (_, i) => `nmi::${serialOf(24 * i)}`)
    await asNmi('meter', 'suspend', '--list', fileWith(['instrument', ...suspended]), '--reason', 'recall')

    const pki = (method: string, i: number, args: object) =>
      submit('nmi', `pki.${method}`, { instrument: `nmi::${serialOf(i)}`, ...args })
    const passed = (days: number) => ({
      passed: true,
      sinceMs: Date.now() - 400 * DAY_MS,
      untilMs: Date.now() + days * DAY_MS,
    })
    const meter = { ...proposal('maker', makeMeter('00700123')), type: 'heat meter', approval: 'T-1' }
    await submit('notified', 'pki.approveType', {
      approval: 'T-1',
      type: 'heat meter',
      manufacturer: 'maker',
      documentHash: 'a'.repeat(64),
    })
    await Promise.all([
      ...[24, 4_001, 4_002, 4_003, 4_004, 4_999].map((i) => pki('inspect', i, { passed: false })),
      ...[4_101, 4_102].map((i) => pki('breakSeal', i, { reason: 'cut' })),
      ...[-30, -1, 0.01, 90].map((days, i) =>
        pki('inspect', 4_201 + i, { ...passed(days), untilMs: Math.round(passed(days).untilMs) }),
      ),
      ...['T-1', 'EU 7'].map((approval, i) =>
        submit('nmi', 'pki.enter', { instrument: `nmi::z${i}`, type: 'scale', approval }),
      ),
      submit('maker', 'pki.propose', meter),
      surveyStations(network),
      surveyPumps(network),
    ])
    await submit('notified', 'pki.endorse', { instrument: '00700123', sinceMs: Date.now() - 900 * DAY_MS })
    await submit('nmi', 'pki.suspend', { instrument: '00700123', reason: 'complaint' })
    await asNmi('fuel', 'inspect', 'sp/unknown', '--failed')
    await submit('nmi', 'fuel.openRegion', { region: 'south', country: 'br' })
    await submit('utility', 'fuel.registerStation', { station: 'valley', region: 'south' })
    await submit('utility', 'fuel.registerDispenser', { dispenser: 'valley-1', station: 'valley' })
    const failure = { errorPpm: -21_000, uncertaintyPpm: 500, passed: false, untilMs: Date.now() + DAY_MS }
    await submit('nmi', 'fuel.inspect', { dispenser: 'valley-1', ...failure })
  }, 300_000)

  afterAll(async () => {
    await browser?.close()
    await network?.close()
  })

  test("equal the command line's among 5,000 instruments, and lead to the same instruments", async () => {
    const page = await newPage()
    const counts = []
    for (const [name, options] of Object.entries(TOPICS)) {
      const ids = await listed(...options)
      counts.push(ids.length)
      await go(page, 'home')
      expect(await countOf(page, name)).toBe(`${ids.length}`)
      await topic(page, name).getByRole('link', { name }).click()
      await page.getByText(`${ids.length} instruments`, { exact: true }).waitFor()
      expect(await downloadedIds(page)).toEqual(ids)
    }
    expect(counts.slice(0, 3)).toEqual([210, 5, 2])
    expect(counts[3]).toBeGreaterThanOrEqual(10)

    await page.getByLabel('Legal status').selectOption('expired')
    await page.getByText('2 instruments', { exact: true }).waitFor()
    await page.getByLabel('Place').fill('town/1')
    await page.getByRole('button', { name: 'Find' }).click()
    await page.getByText('1 instrument', { exact: true }).waitFor()
    expect(await downloadedIds(page)).toEqual(await listed('--due', MONTH, '--status', 'expired', '--place', 'town/1'))
    expect(await violations(page)).toEqual([])
    await go(page, 'instruments?place=no such place')
    await page.getByText('Nothing matches this search.').waitFor()
  })

  test("equal the command line's for stations, pumps and dispensers, or say “at least”", async () => {
    const rankings = [await etalon(network, 'fuel', 'ranking', 'mg'), await etalon(network, 'fuel', 'ranking', 'sp')]
    const stations: JudgedStation[] = rankings.flatMap((it) => it.stations)
    const places = stations.flatMap((it) => [it, ...(it.pumps ?? [])])
    const { status } = await network.client(0).query('fuel', 'dispenser', { dispenser: 'valley-1' })
    const suspects = places.filter((it) => it.finding?.stationVerdict === 'suspect').length
    const failures = places.filter((it) => it.failedInspection).length + Number(status === 'condemned')
    expect([suspects, failures]).toEqual([2, 3])
    const page = await newPage()
    await go(page, 'home')
    expect([await countOf(page, SUSPECTS), await countOf(page, FAILURES)]).toEqual([`${suspects}`, `${failures}`])
    await page.getByRole('link', { name: FAILURES }).click()
    expect((await download(page)).rows.map((it) => [it.Station, it.Pump, it.Dispenser].join())).toEqual([
      ...['valley,,valley-1', 'sp/unknown,,', 'mg/sealed,2,'],
    ])
    await page.getByLabel('Contains').fill('betim')
    await expect.poll(() => rowsOf(page).getByRole('link').allTextContents(), POLL).toEqual(['Posto sealed, Pump 2'])

    const cut = await newPage()
    await cut.route('**/v1/query/fuel/stationRanking?*', async (route) => {
      const { value } = await (await route.fetch()).json()
      const stations = value.stations.filter((it: JudgedStation) => it.station === 'sp/short')
      await route.fulfill({ json: { height: 1, value: { ...value, stations, complete: false } } })
    })
    await go(cut, 'home')
    expect(await countOf(cut, SUSPECTS)).toBe('at least 1')
    await topic(cut, SUSPECTS).getByRole('link', { name: 'Search the rest' }).click()
    await cut.getByText(`Found: ${suspects}.`).waitFor()
  })

  test('are complete within ten round trips on a slow link, and are repeated once a minute', async () => {
    const page = await newPage()
    await page.clock.install()
    const held: (() => void)[] = []
    let [scans, isSlow] = [0, true]
    await page.route(/\/v1\/(?:query|entries|genesis)/, async (route) => {
      if (route.request().url().includes('pki/register')) scans += 1
      if (isSlow) await new Promise<void>((resolve) => held.push(resolve))
      await route.continue()
    })
    await go(page, 'home')
    // Every round trip takes eleven seconds of the page's time.
    const isCounted = async () => (await page.locator('.topics h2 .state').count()) === 6
    let trips = 0
    for (; ; trips++) {
      await expect.poll(async () => held.length > 0 || isCounted(), POLL).toBe(true)
      if (await isCounted()) break
      await page.clock.fastForward(11_000)
      for (const release of held.splice(0)) release()
      await page.waitForTimeout(300)
    }
    isSlow = false
    expect(trips).toBeLessThanOrEqual(10)
    expect(await countOf(page, 'Suspended instruments')).toBe('210')
    expect(scans).toBe(5)

    await go(page, 'organizations')
    await rowsOf(page).first().waitFor()
    await page.clock.fastForward(10_000)
    await page.goBack()
    expect(await countOf(page, 'Suspended instruments')).toBe('210')
    await page.getByText('The page recounts once a minute.').waitFor()
    expect(scans).toBe(5)
    await page.clock.fastForward(55_000)
    await expect.poll(() => scans, POLL).toBe(10)
  })

  test('lead to a list that keeps its rows after a failure, and after Back', async () => {
    const page = await newPage()
    const more = page.getByRole('button', { name: 'Show more' })
    await go(page, 'instruments?status=suspended')
    await page.getByText('210 instruments').waitFor()
    await more.waitFor()
    await page.route(REGISTER, (route) => route.fulfill({ status: 400, body: '' }))
    await more.click()
    await page.getByRole('alert').getByText('Could not load the rows').waitFor()
    expect(await rowsOf(page).count()).toBe(100)
    await page.unroute(REGISTER)
    await more.click()
    const link = rowsOf(page).nth(180).getByRole('link')
    await link.click()
    await page.getByRole('heading', { name: 'Must not be used: suspended' }).waitFor()
    await page.goBack()
    await more.waitFor()
    expect(await rowsOf(page).count()).toBe(200)
    await expect.poll(async () => Math.abs(((await link.boundingBox())?.y ?? 0) - 360), POLL).toBeLessThan(400)
  })

  test.each([
    ['de', 'Gesperrte Messgeräte', '00700123 darf keine Messwerte unterschreiben: gesperrt.', ['aktiv', 'gesperrt']],
    ['pt', 'Instrumentos suspensos', '00700123 não pode assinar leituras: suspenso.', ['ativo', 'suspenso']],
  ])('give a file in the language %s that meter suspend --list reads back', async (locale, name, sentence, periods) => {
    const page = await newPage({ locale, viewport: PHONE })
    await go(page, 'home')
    await countOf(page, name)
    expect(await overflowing(page)).toEqual([])
    await page.getByRole('link', { name }).click()
    const { path, rows } = await download(page)
    expect(Object.values(rows[0] ?? {})[0]).toBe("'00700123")
    expect(await overflowing(page)).toEqual([])
    const tally = await asNmi('meter', 'suspend', '--list', path, '--reason', 'second case', '--dry-run')
    expect(tally).toMatchObject({ rows: 210, done: 210 })

    await page.getByRole('link', { name: '00700123', exact: true }).click()
    await page.getByText(sentence).waitFor()
    const shown = await page
      .locator('.period')
      .evaluateAll((all) => all.filter((it) => it.clientWidth > 20).map((it) => it.textContent))
    expect(shown).toEqual(periods)
    expect(await page.locator('main').innerText()).not.toMatch(/suspended|active|measure/)
  })

  test("an approval's page lists the instruments without keys too, even if the ledger lacks the approval", async () => {
    const page = await newPage()
    for (const [approval, ids] of [
      ['T-1', ['00700123', 'nmi::z0']],
      ['EU 7', ['nmi::z1']],
    ] as const) {
      expect(await listed('--approval', approval)).toEqual(ids)
      await go(page, `approval/${encodeURIComponent(approval)}`)
      await expect.poll(() => rowsOf(page).getByRole('link').allTextContents(), POLL).toEqual(ids)
    }
  })

  test('say “at least” if a large network cannot count, while its lists are whole', async () => {
    const page = await newPage()
    const json = { status: 404, code: 'runtime/unknown-query', detail: 'pki has no query register' }
    await page.route(REGISTER, (route) => route.fulfill({ status: 404, contentType: 'application/problem+json', json }))
    await go(page, 'home')
    expect(await countOf(page, 'Suspended instruments')).toBe('at least 85')
    const rejected = topic(page, 'Rejected instruments')
    await rejected.getByText('None in the part that was searched.').waitFor()
    await rejected.getByRole('link', { name: 'Search the rest' }).click()
    await rowsOf(page).first().waitFor()
    expect(await rowsOf(page).getByRole('link').allTextContents()).toEqual(await listed('--status', 'rejected'))
  })

  test('are exact on a small network with an older pki, whose history shows the seal numbers', async () => {
    const contracts = BUILT_IN_CONTRACTS.filter(({ name, version }) => name !== 'pki' || version < '2.4.0')
    const older = await RealNetwork.start(1, { organizations: 4, contracts })
    onTestFinished(() => older.close())
    for (const instrument of ['cut', 'stopped']) {
      await submit('maker', 'pki.propose', { ...proposal('maker', makeMeter(instrument)), seals: ['S-1'] }, older)
      await submit('notified', 'pki.endorse', { instrument }, older)
      await submit('nmi', 'pki.breakSeal', { instrument, reason: 'cut' }, older)
    }
    await submit('nmi', 'pki.renewSeal', { instrument: 'stopped', seals: ['S-2'] }, older)
    await submit('nmi', 'pki.suspend', { instrument: 'stopped', reason: 'complaint' }, older)
    const page = await newPage()
    await go(page, 'home', older)
    for (const name of ['Suspended instruments', 'Broken seals']) expect(await countOf(page, name)).toBe('1')
    await topic(page, 'Rejected instruments').getByText('None found.').waitFor()
    await topic(page, 'Suspended instruments').getByRole('link', { name: 'stopped' }).click()
    await page.getByRole('row', { name: /^seals renewed .* Seals S-1 → S-2 / }).waitFor()
    await page.getByRole('row', { name: /^seal broken .* Seals S-1 / }).waitFor()
  })
})
