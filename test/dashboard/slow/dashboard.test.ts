import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { gzipSync } from 'node:zlib'
import type { Browser, Locator, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { surveyScene } from '../../../src/apps/demo/survey.ts'
import { DemoWorld } from '../../../src/apps/demo/world.ts'
import type { ApprovalRecord } from '../../../src/contracts/pki/records.ts'
import type { InstrumentRecord } from '../../../src/metrology/rules/pki/key-status.ts'
import type { LocalCluster } from '../../../src/node/cluster/local-cluster.ts'
import { inProcess, lastJson } from '../../cli/support.ts'
import { isInstalled, launchBrowser, violations } from '../../support/browser.ts'
import { eventually } from '../../support/eventually.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { checksumOf } from '../../support/wasi-program.ts'
import { withAlteredReceipt } from '../altered-page.ts'
import { overflowing, PHONE } from '../page-width.ts'
import { recordPrograms } from '../programs.ts'
import { BROWSER_STEPS, COMMANDS, VERDICTS } from '../tour.ts'

const PAGES = [
  ...['home', 'network', 'blocks', 'block/1', 'instruments', 'organizations', 'contracts', 'api'],
  ...['fuel', 'fuel/refuels', 'measuring', 'logbook', 'privacy', 'governance', 'state/fuel%2Fanalyses%2Fnorth'],
]
/** A quarter above their size, to notice an accident. */
const BUNDLE_BYTES_MAX = 395_000
const WAIT_MS = 120_000
const NO_MATCH = 'Nothing matches this search.'

let processes: RealNetwork
let demo: DemoWorld
let browser: Browser
const demoProblems: string[] = []

beforeAll(async () => {
  if (!isInstalled) return
  processes = await RealNetwork.start(1, { organizations: 4, processes: true })
  // Without the survey, which would come before the refuels and could be what gets interrupted.
  demo = startDemo([])
  const launched = launchBrowser()
  // All tests see a demo that was interrupted among the refuels, and then started again.
  await eventually(() => demo.transactions > 100, 'the first refuels')
  await demo.stop()
  demo = startDemo()
  browser = await launched
})

function startDemo(added = [surveyScene]): DemoWorld {
  // The demo needs only the files, the tokens and the running nodes, which both classes provide alike.
  const started = new DemoWorld(processes as unknown as LocalCluster, (problem) => demoProblems.push(problem), added)
  started.start()
  return started
}

afterAll(async () => {
  await browser?.close()
  await demo?.stop()
  await processes?.close()
})

/** Opens a page, and fails the test on any error or request to another host. */
async function open(address: string): Promise<Page> {
  const page = await browser.newPage()
  page.setDefaultTimeout(WAIT_MS)
  const faults: string[] = []
  page.on('pageerror', (error) => faults.push(error.message))
  page.on('console', (message) => message.type() === 'error' && faults.push(message.text()))
  page.on('request', (request) => {
    if (!request.url().startsWith(processes.node(0).url) && !request.url().startsWith('data:'))
      faults.push(request.url())
  })
  page.on('close', () => expect(faults).toEqual([]))
  await page.goto(`${processes.node(0).url}/#/${address}`)
  return page
}

/** A route may still be answering a request of the page. */
async function close(page: Page): Promise<void> {
  await page.unrouteAll({ behavior: 'ignoreErrors' })
  await page.close()
}

/** Follows a result's link and waits for its form. A file chosen earlier would be lost with the previous form. */
async function chooseResult(link: Locator): Promise<void> {
  const result = /result=(\w+)/.exec((await link.getAttribute('href')) ?? '')?.[1]
  await link.click()
  const values = () =>
    link
      .page()
      .locator('input')
      .evaluateAll((all) => all.map((it) => (it as HTMLInputElement).value))
  await expect.poll(values, { timeout: WAIT_MS }).toContain(result)
}

async function keys(prefix: string): Promise<readonly string[]> {
  const { entries } = await (await fetch(`${processes.node(0).url}/v1/entries?prefix=${prefix}`)).json()
  return entries.map(({ key }: { readonly key: string }) => key.slice(prefix.length))
}

const lastScene = (): Promise<void> =>
  eventually(async () => (await keys('privacy/cohorts/')).length === 2, 'the last scene')

/** Returns where this test keeps a file that the tour names. Leaves other words as they are. */
const inDemo = (word: string): string =>
  word.endsWith('.json') ? join(processes.folder, word.replace('.etalon/up/', '')) : word

test.skipIf(!isInstalled)('a newcomer can follow the browser steps of the demo tour', async () => {
  expect(BROWSER_STEPS.map((names) => names.length)).toEqual([3, 3, 6])
  const [reading = [], survey = [], brakeTest = []] = BROWSER_STEPS
  await lastScene()
  const page = await open('')
  const link = (name: string) => page.getByRole('link', { name, exact: true }).first()
  await page.getByText('Healthy: 1 of 1 replicas are voting (1 needed).').waitFor()
  const findings = page.getByRole('region', { name: 'Recent findings' })
  await findings.getByText('Records with counters before this one are missing.').waitFor()
  const ranking = await inProcess('fuel', 'ranking', 'north', '--up', processes.folder, '--json')
  const accused = lastJson(ranking).dispensers.filter(({ verdict }: { verdict: string }) => verdict === 'suspect')
  const dispensers = page.getByRole('region', { name: /^Suspect/ }).getByRole('link', { name: /^Dispenser / })
  await dispensers.first().waitFor()
  expect(await dispensers.allTextContents()).toEqual(
    accused.map(({ dispenser }: { dispenser: string }) => `Dispenser ${dispenser}`),
  )
  await link('Recent findings').click()
  await page.getByRole('row', { name: /^meter-.* Records with counters before this one are missing/ }).waitFor()

  const [instruments = '', prefix = '', proof = ''] = reading
  await link(instruments).click()
  await page
    .getByRole('link', { name: new RegExp(`^${prefix}`) })
    .first()
    .click()
  await page.getByText('may sign readings').waitFor()
  await page.getByRole('region', { name: 'Readings' }).getByRole('link', { name: proof, exact: true }).first().click()
  await page
    .getByText(/Your browser checked this receipt\. Network: .* Signed by: National Metrology Institute \(nmi\)\./)
    .waitFor()
  await page.getByText('Warning: only National Metrology Institute (nmi) certified this receipt').waitFor()

  const [fuel = '', verdict = '', pumpVerdict = ''] = survey
  await link(fuel).click()
  const ranked = page.getByRole('region', { name: 'Which stations to inspect first' }).locator('tbody tr')
  const top = ranked.first()
  expect(await top.locator('[data-label=Verdict]').textContent()).toBe(verdict)
  expect(await top.textContent()).toContain('3 organizations, ')
  expect(await ranked.nth(1).locator('[data-label=Verdict]').textContent()).toContain(pumpVerdict)
  await ranked.nth(1).getByRole('link').first().click()
  const suspect = page.getByRole('region', { name: 'Instruments at this station' }).locator('tbody tr').first()
  expect(await suspect.textContent()).toMatch(/^Pump 3: suspect.*repaired, awaiting verification$/)
  await suspect.getByRole('link').click()
  await page.getByRole('heading', { name: 'Repaired: may be used' }).waitFor()
  await page.getByRole('cell', { name: 'rejected', exact: true }).waitFor()

  const [measuring = '', version = '', choose = '', file = '', field = '', compute = ''] = brakeTest
  await link(measuring).click()
  const result = page.getByRole('row').filter({ has: page.getByRole('cell', { name: version, exact: true }) })
  await chooseResult(result.getByRole('link', { name: choose, exact: true }))
  await page.getByLabel(field, { exact: true }).setInputFiles(inDemo(file))
  await page.getByRole('button', { name: compute, exact: true }).click()
  await page.getByText('Your browser computed the same result.').waitFor()
  await close(page)
})

test.skipIf(!isInstalled)(
  "a newcomer can run the tour's commands, and verification fails once the receipt is tampered with",
  async () => {
    expect([COMMANDS.length, VERDICTS.length]).toEqual([2, 2])
    const [append = [], verify = []] = COMMANDS.map((words) => [...words.map(inDemo), '--up', processes.folder])
    const appended = await inProcess(...append)
    expect(appended.exit, appended.stderr).toBe(0)
    expect((await inProcess(...verify)).stdout.split('\n')[0]).toBe(VERDICTS[0])

    const [, receipt = ''] = verify
    const changed = readFileSync(receipt, 'utf8').replace(/(?<="payloadHash": ?")\w/, (digit) =>
      digit === '0' ? '1' : '0',
    )
    writeFileSync(receipt, changed)
    const refused = await inProcess(...verify)
    expect([refused.exit, refused.stdout + refused.stderr]).toEqual([1, expect.stringContaining(VERDICTS[1] ?? '')])
  },
)

test.skipIf(!isInstalled)("the network page shows the replica's build hash in full", async () => {
  const { hash } = JSON.parse(readFileSync('dist/build.json', 'utf8'))
  const page = await open('network')
  const card = page.locator('.card', { hasText: 'Software of this replica' })
  expect(await card.locator('code').first().textContent()).toBe(hash)
  await page.close()
})

test.skipIf(!isInstalled)("a stale replica's proven state is shown under a notice", async () => {
  const page = await open('network')
  await page.route(/\/v1\/(status|state\/.*)$/, async (route) => {
    const response = await route.fetch()
    const stale = route.request().url().endsWith('status') ? { stale: 'it is cut off' } : {}
    const headers = { 'etalon-stale': 'it is cut off', 'etalon-stale-code': 'cut-off' }
    await route.fulfill({ headers, json: { ...(await response.json()), ...stale } })
  })
  await page.goto(`${processes.node(0).url}/#/state/identity%2Forganizations%2Fnmi`)
  await page.getByText('This replica may be behind the network.').waitFor()
  await page.getByText('enroller').first().waitFor()
  await close(page)
})

test.skipIf(!isInstalled)('a reader can page through the list of blocks back to the first block', async () => {
  await expect.poll(async () => (await processes.node(0).status()).finalized, { timeout: WAIT_MS }).toBeGreaterThan(2)
  const page = await open('blocks/103')
  await page.getByRole('link', { name: 'Older blocks' }).click()
  await page.getByRole('link', { name: '2', exact: true }).waitFor()
  expect(await page.getByRole('row').count()).toBe(3)
  expect(await page.getByRole('link', { name: 'Older blocks' }).count()).toBe(0)
  await close(page)
})

test.skipIf(!isInstalled)('the list of blocks uses short pages on a phone, and paging skips no block', async () => {
  await expect.poll(async () => (await processes.node(0).status()).finalized, { timeout: WAIT_MS }).toBeGreaterThan(12)
  const page = await open('network')
  await page.setViewportSize(PHONE)
  await page.goto(`${processes.node(0).url}/#/blocks/13`)
  const heights = async () => (await page.locator('[data-label=Height]').allTextContents()).join(' ')
  await expect.poll(heights, { timeout: WAIT_MS }).toBe('12 11 10 9 8 7 6 5 4 3')
  expect(await page.evaluate(() => document.documentElement.scrollHeight)).toBeLessThan(6 * PHONE.height)
  await page.getByRole('link', { name: 'Older blocks' }).click()
  await expect.poll(heights, { timeout: WAIT_MS }).toBe('2 1')
  await close(page)
})

test.skipIf(!isInstalled)('the browser rejects a receipt that was modified in transit', async () => {
  const page = await open('instruments')
  await page.route('**/v1/chains/*', withAlteredReceipt)
  await page
    .getByRole('link', { name: /^meter-/ })
    .first()
    .click()
  await page.getByRole('alert').waitFor()
  await close(page)
})

test.skipIf(!isInstalled)(
  'the declared refuels page ranks the cheating dispenser first, and reruns the analysis in the browser',
  async () => {
    const page = await open('fuel')
    const refuels = page.getByRole('link', { name: 'Declared refuels' })
    await refuels.click()
    await page.getByText('Your browser reran the analysis and found the same evidence as this replica.').waitFor()
    await page.getByRole('combobox', { name: 'Dispenser' }).selectOption('market-1')
    await page.getByText('An inspection settles the verdict on market-1:').waitFor()
    await page.getByRole('combobox', { name: 'Dispenser' }).selectOption('market-2')
    const ranking = page.getByRole('region', { name: 'Which dispensers to inspect first' }).getByRole('row')
    expect(await ranking.nth(1).textContent()).toMatch(/market-2.*suspect/)
    await page.getByLabel('Verdict').selectOption('suspect')
    await expect.poll(() => ranking.count(), { timeout: WAIT_MS }).toBe(2)
    expect(page.url()).toMatch(/#\/fuel\/refuels\?dispenser=market-2&verdict=suspect$/)
    await ranking.getByRole('link', { name: 'Proof' }).click()
    await page.getByText('Your browser checked the record against the state').waitFor()

    // The region with the suspect is also the first by name, so the replica now lists it last.
    await page.route('**/v1/entries?prefix=fuel%2Fregions*', async (route) => {
      const response = await route.fetch()
      await route.fulfill({ response, json: { entries: (await response.json()).entries.toReversed() } })
    })
    await page.getByRole('link', { name: 'Fuel', exact: true }).click()
    await refuels.click()
    const regions = page.getByRole('region', { name: 'Regions' })
    expect(await regions.locator('[aria-current]').textContent()).toBe('north')
    expect(await regions.getByRole('link').first().textContent()).toBe('south')
    await close(page)
  },
)

test.skipIf(!isInstalled)('the fuel page stays compact on a phone, and shows more stations on request', async () => {
  const page = await open('fuel')
  await page.setViewportSize(PHONE)
  const ranking = page.getByRole('region', { name: 'Which stations to inspect first' })
  const verdicts = ranking.locator('[data-label=Verdict]')
  await page.getByText('2 stations need attention in this ranking.').waitFor()
  await page.getByRole('heading', { name: 'Station exampleton/1004' }).waitFor()
  expect(await verdicts.allTextContents()).toEqual(['suspect', expect.stringContaining('Pump 3: suspect')])
  expect(await page.getByRole('heading', { name: 'Regions' }).count()).toBe(0)
  expect(await page.evaluate(() => document.documentElement.scrollHeight)).toBeLessThan(5 * PHONE.height)

  const download = page.waitForEvent('download')
  await ranking.getByRole('button', { name: 'CSV' }).click()
  expect(readFileSync(await (await download).path(), 'utf8').match(/"exampleton\/\d+"/g)).toHaveLength(24)
  for (const remaining of [22, 12, 2])
    await ranking.getByRole('button', { name: `Show more (${remaining} remaining)` }).click()
  await expect.poll(() => verdicts.count(), { timeout: WAIT_MS }).toBe(24)
  expect(await ranking.getByRole('button', { name: 'Show more' }).count()).toBe(0)
  await close(page)
})

test.skipIf(!isInstalled)('a link to the fuel page keeps its filters', async () => {
  const page = await open('fuel/refuels?verdict=suspect')
  const dispensers = page.getByRole('region', { name: 'Which dispensers to inspect first' }).locator('tbody tr')
  await expect
    .poll(() => dispensers.allTextContents(), { timeout: WAIT_MS })
    .toEqual([expect.stringContaining('market-2')])
  await page.getByLabel('Verdict').selectOption('')
  await expect.poll(() => dispensers.count(), { timeout: WAIT_MS }).toBe(5)

  await page.goto(`${processes.node(0).url}/#/fuel?region=south&station=exampleton/1007`)
  await page.getByRole('heading', { name: 'Station exampleton/1007' }).waitFor()
  await page.getByRole('link', { name: 'Declared refuels' }).click()
  expect(await page.getByRole('region', { name: 'Regions' }).locator('[aria-current]').textContent()).toBe('south')

  // A network that lists no stations.
  await page.route('**/v1/entries?prefix=fuel%2Fregisters*', (route) => route.fulfill({ json: { entries: [] } }))
  await show(page, 'fuel')
  await dispensers.filter({ hasText: 'market-2' }).waitFor()
  expect(await page.getByRole('link', { name: 'Declared refuels' }).count()).toBe(0)
  await close(page)
})

test.skipIf(!isInstalled)('the measuring page recomputes an old result from its raw data', async () => {
  const page = await open('measuring')
  await page.getByText('superseded by 2.0.0').waitFor()
  const faulty = page.getByRole('row').filter({ hasText: '1.0.0' }).filter({ hasText: 'measured' })
  const values = faulty.locator('[data-label="Measured values"]')
  expect(await values.textContent()).toMatch(/total-efficiency 212\.68 ± 4\.76 % \(k\s=\s2\)/)
  const receipt = await open(((await faulty.getByRole('link', { name: 'Proof' }).getAttribute('href')) ?? '').slice(2))
  await receipt.getByText('212.68 ± 4.76 % (k = 2)').waitFor()
  const rawField = receipt.locator('dt[title=findingHash]').first()
  expect(await rawField.isVisible()).toBe(false)
  await receipt.getByText('Raw fields of the result').click()
  await rawField.waitFor()
  await close(receipt)
  await chooseResult(faulty.getByRole('link', { name: 'Compute again' }))
  const compute = page.getByRole('button', { name: 'Compute again' })
  await page.getByLabel('Or paste JSON').fill('{"brake":{}}')
  await compute.click()
  await page.getByText('This raw data does not belong to the result').waitFor()
  const [file, transaction] = [page.getByLabel('Raw data file'), page.getByLabel('Result transaction ID')]
  const rawData = readFileSync(join(processes.folder, 'brake-test.json'), 'utf8')
  const id = await transaction.inputValue()
  await transaction.fill('')
  await file.setInputFiles(upload(Buffer.from(`\ufeff${rawData}`, 'utf16le')))
  expect(await computeAgain(page)).toBe('A transaction ID has 64 hexadecimal digits.')
  await transaction.fill(` ${id.toUpperCase()}`)
  expect(await transaction.evaluate((it) => it === document.activeElement)).toBe(true)
  expect(await computeAgain(page)).toMatch(/^Your browser computed the same result/)
  for (const [content, cause] of [
    ['id,name\n1,a', /^The raw data is not JSON/],
    [rawData.slice(0, 99), /^The raw data is cut off/],
    ['', /^The raw data is empty/],
  ] as const) {
    await file.setInputFiles(upload(content))
    expect(await page.getByText(/^(Your browser computed|The raw data is)/).count()).toBe(0)
    expect(await computeAgain(page)).toMatch(cause)
  }
  await page.getByRole('button', { name: 'Remove' }).click()
  expect(await computeAgain(page)).toMatch(/^This raw data does not belong/)
  await close(page)
})

test.skipIf(!isInstalled)('the measuring page runs deployed code in the sandbox', async () => {
  const { folder } = processes
  const file = join(folder, 'taximeter.js')
  const measure = async (organization: string, ...args: readonly string[]): Promise<void> => {
    const { exit, stderr } = await inProcess(
      'measure',
      ...args,
      '--key',
      processes.adminKeyFile(organization),
      '--up',
      folder,
    )
    expect(exit, stderr).toBe(0)
  }
  await inProcess('code', 'build', 'examples/taximeter/algorithm.ts', '--out', file)
  await measure(
    'maker',
    'propose',
    'fare',
    '1.0.0',
    '@examples/taximeter/tariff.json',
    '--code',
    file,
    '--certificate',
    'X',
  )
  await measure('notified', 'approve', 'fare', '1.0.0', '--code', file)
  await measure('utility', 'register', 'taxi-7', 'fare')
  await measure('utility', 'run', 'taxi-7', '1.0.0', '@examples/taximeter/trip.json')
  const page = await open('measuring?system=taxi-7')
  const row = page.getByRole('row').filter({ hasText: 'not signed by an instrument' })
  expect(await row.locator('[data-label=Computation]').textContent()).toBe('computed by all replicas')
  await chooseResult(row.getByRole('link', { name: 'Compute again' }))
  await page.getByLabel('Raw data file').setInputFiles('examples/taximeter/trip.json')
  await page.getByRole('button', { name: 'Compute again' }).click()
  await page.getByText('Your browser computed the same result.').waitFor()
  await page.getByRole('definition').getByText('24.17 EUR').waitFor()
  await row.getByText('24.17 EUR').waitFor()
  expect(await page.getByLabel('Or type the salt').isVisible()).toBe(false)
  // The first columns keep their positions, because programs read these files.
  for (const [title, header] of [
    ['Software', /^\W*Software\W+Version\W+Status\W+Algorithm\W+Hash of the code\W+Hash of the parameters\W/],
    ['Measuring systems', /^\W*System\W+Software\W+Operator\W+Registered\W[^\n]*Instrument\W*$/],
    [
      'Results of taxi-7',
      /^\W*Number\W+Time\W+Event\W+Version\W+Result\W+Transaction\W+Raw data\W+Computation\W+Device values\W+Remarks\W+Value .distance\W+Unit .distance\W+Expanded uncertainty .distance\W+fare .EUR\W*$/,
    ],
  ] as const) {
    const download = page.waitForEvent('download')
    const card = page.locator('.card').filter({ has: page.getByRole('heading', { name: title }) })
    await card.getByRole('button', { name: 'CSV' }).click()
    expect(readFileSync(await (await download).path(), 'utf8').split('\n')[0]).toMatch(header)
  }
  await close(page)
})

let recordedPrograms: ReturnType<typeof recordPrograms> | undefined
const programs = () => {
  recordedPrograms ??= recordPrograms(processes)
  return recordedPrograms
}

/** Recomputes the chosen result, and returns the verdict or the error. */
async function computeAgain(page: Page): Promise<string | null> {
  await page.getByRole('button', { name: 'Compute again' }).click()
  const card = page.locator('.card').filter({ has: page.getByRole('heading', { name: 'Re-evaluation' }) })
  return card.locator('[role=status], [role=alert]').textContent()
}

const upload = (content: string | Uint8Array) => ({ name: 'file', mimeType: '', buffer: Buffer.from(content) })

test.skipIf(!isInstalled)(
  "the dashboard shows a measuring program's hashes and test vectors, and which replicas attested a result",
  async () => {
    const { wasi, version, genesis } = await programs()
    const page = await open('measuring?system=tank')
    await page.getByRole('link', { name: 'program:wasi' }).click()
    const program = page.getByRole('region', { name: 'Program volume 1.0.0' })
    await program.waitFor()
    expect(await program.getByRole('definition').allTextContents()).toEqual([
      ...['WebAssembly (WASI)', version.codeHash, version.sourceHash, '1'],
      ...[version.vectors[0].rawData, expect.stringMatching(/^0/)],
    ])
    const row = page.getByRole('row').filter({ has: page.locator(`a[href$="transaction/${wasi.transaction}"]`) })
    expect(await row.locator('[data-label=Computation]').textContent()).toBe(
      'attested by replica 0 of National Metrology Institute (nmi)An independent voter signed.',
    )

    const attested =
      'The result was attested by replica 0 of National Metrology Institute (nmi); the other replicas checked only their signatures. An independent voter signed.'
    await row.getByRole('link', { name: 'Proof' }).click()
    await page.getByText(attested).waitFor()
    await page.goto(`${processes.node(0).url}/verify.html`)
    await page.getByLabel('Choose files').setInputFiles([genesis, wasi.receipt])
    await page.getByText(attested).waitFor()
    await page.getByText('without running the program').waitFor()
    expect(await page.getByText(/replicas computed|computed by/).count()).toBe(0)
    await page.setViewportSize(PHONE)
    expect(await overflowing(page)).toEqual([])
    await close(page)
  },
)

test.skipIf(!isInstalled)(
  'the browser reruns a measuring program, even a withdrawn one, without uploading the raw data or the salt',
  async () => {
    const { wasi, js, secret } = await programs()
    const page = await open('api')
    const requests: string[] = []
    page.context().on('request', (it) => requests.push(JSON.stringify([it.method(), it.url(), it.headers()])))
    await show(page, `measuring?system=tank&program=volume+1.0.0&result=${wasi.transaction}`)
    await page.getByRole('row').filter({ hasText: 'program:wasi' }).getByText('withdrawn').waitFor()
    const [rawData, salt] = [page.getByLabel('Raw data file'), page.getByLabel('Or type the salt')]
    expect(await computeAgain(page)).toBe('Choose the raw data file.')
    const mismatch = 'This raw data or salt does not belong to the result: the hashes differ.'
    for (const [bytes, typed, error] of [
      [wasi.rawData, wasi.salt.slice(2), 'The salt must have 64 hexadecimal digits.'],
      [wasi.rawData, '0'.repeat(64), mismatch],
      [wasi.rawData.subarray(0, -1), wasi.salt, mismatch],
      [Buffer.alloc(8 * 1024 * 1024 + 1), wasi.salt, 'The raw data is larger than 8 MiB.'],
    ] as const) {
      await rawData.setInputFiles(upload(bytes))
      await salt.fill(typed)
      expect(await computeAgain(page)).toBe(error)
    }
    expect(requests.filter((it) => /program-|file-parts/.test(it))).toEqual([])

    await rawData.setInputFiles(wasi.rawDataFile)
    await salt.fill(wasi.salt.toUpperCase())
    const { value } = checksumOf(wasi.rawData).values[0]
    expect(await computeAgain(page)).toMatch(
      new RegExp(
        `^Your browser computed the same result.checksum${value}.*of National Metrology Institute .nmi.RemarksAn independent voter signed.$`,
      ),
    )
    expect(await violations(page)).toEqual([])
    await page.setViewportSize(PHONE)
    expect(await overflowing(page)).toEqual([])

    await page.getByRole('row').filter({ hasText: '2.0.0' }).getByRole('link', { name: 'Compute again' }).click()
    await page.getByRole('status').filter({ hasText: 'the same result' }).waitFor({ state: 'detached' })
    await rawData.setInputFiles(js.rawDataFile)
    await page.getByLabel('Salt file').setInputFiles(js.saltFile)
    expect(await computeAgain(page)).toMatch(/^Your browser computed the same result.net500/)
    expect(requests.join()).toMatch(/file-parts.*program-worker/)
    const isPrivate = (request: string) => [secret, wasi.salt, js.salt].some((it) => request.toLowerCase().includes(it))
    expect(requests.filter((it) => !it.startsWith('["GET"') || isPrivate(it))).toEqual([])
    await close(page)
  },
)

test.skipIf(!isInstalled)(
  'rerunning a measuring program in the browser exposes a forged result, and gives no verdict after a trap or an endless loop',
  async () => {
    const { wasi, falseResults } = await programs()
    const page = await open('measuring')
    const choose = async (rawData: string): Promise<void> => {
      const transaction = page.getByLabel('Result transaction ID')
      await transaction.fill(falseResults[rawData])
      // The page renders again while the user is typing, as it does after each block.
      await page.evaluate((name) => {
        location.hash = `#/measuring?${new URLSearchParams(location.hash.split('?')[1])}&software=${name}`
      }, `v${rawData[0]}`)
      await expect
        .poll(() => page.getByLabel('Software, hash or certificate').inputValue(), { timeout: WAIT_MS })
        .toBe(`v${rawData[0]}`)
      expect(await transaction.inputValue()).toBe(falseResults[rawData])
      await page.getByLabel('Raw data file').setInputFiles(upload(rawData))
      await page.getByLabel('Salt file').setInputFiles(wasi.saltFile)
    }
    const failed = 'The program failed in your browser, which says nothing about the recorded result: '
    for (const [rawData, expected] of [
      ['123', 'Your browser computed a different result.checksum0'],
      ['~', 'Your browser computed a different result.checksum4'],
      ['!too cold', 'Your browser computed a different result.Raw data rejectedtoo cold'],
      ['T', `${failed}it stopped: unreachable`],
    ]) {
      await choose(rawData)
      expect(await computeAgain(page)).toContain(expected)
    }

    await choose('L')
    const noWorkers = () => expect.poll(() => page.workers(), { timeout: 30_000 }).toEqual([])
    await noWorkers()
    await Promise.all([page.waitForEvent('worker'), page.getByRole('button', { name: 'Compute again' }).click()])
    await page.getByRole('button', { name: 'Cancel' }).click()
    await noWorkers()
    expect(await page.getByText(/Computing|Your browser computed|The program failed|abort/).count()).toBe(0)

    // Only the time limit passes sooner.
    await page.evaluate(() => {
      const original = setTimeout
      Object.assign(globalThis, { setTimeout: (run, ms) => original(run, ms === 600_000 ? 300 : ms) })
    })
    expect(await computeAgain(page)).toBe(`${failed}it ran for more than 10 minutes`)
    await noWorkers()
    await close(page)
  },
)

test.skipIf(!isInstalled)(
  'the browser mentions a NaN as a possible cause of a different result when it reruns a measuring program that has no WebAssembly profile',
  async () => {
    const { wasi, withoutProfile } = await programs()
    for (const [rawData, result] of Object.entries(await withoutProfile())) {
      const page = await open(`measuring?result=${result}`)
      await page.getByLabel('Raw data file').setInputFiles(upload(rawData))
      await page.getByLabel('Salt file').setInputFiles(wasi.saltFile)
      const remark = rawData === '~' ? 'A NaN arose' : 'checksum0'
      expect(await computeAgain(page)).toContain(`Your browser computed a different result.${remark}`)
      await close(page)
    }
  },
)

test.skipIf(!isInstalled)(
  "the logbook page searches entries, and shows the command that retrieves an entry's payload",
  async () => {
    const page = await open('logbook')
    await page.getByText('DCC-26-0017').waitFor()
    await page.getByLabel('Name starts with').fill('weigh')
    const entries = page.getByRole('region', { name: 'Entries of weighbridge-2' }).getByRole('row')
    await entries.getByRole('link', { name: 'calibration' }).click()
    const calibrations = page.getByRole('region', { name: 'Entries of calibration' }).getByRole('row')
    await calibrations.nth(3).waitFor()
    await page.getByLabel('Search these entries').fill('20000 kg')
    await expect.poll(() => calibrations.count(), { timeout: WAIT_MS }).toBe(2)
    await page.getByLabel('Search these entries').fill('30000 kg')
    await page.getByText(NO_MATCH).waitFor()
    await page.getByLabel('Name starts with').fill('thermometer')
    await page.getByText(NO_MATCH).nth(1).waitFor()
    expect(await page.getByText('Nothing is registered yet.').count()).toBe(0)

    await page.goto(`${processes.node(0).url}/#/logbook?name=scale-1`)
    const repair = page.getByRole('row').filter({ hasText: 'repair' })
    await repair.getByText('How to read it').click()
    const command = (await repair.getByText('etalon tx content').textContent()) ?? ''
    const [, transaction = ''] = /^etalon tx content (\w{64}) --key FILE$/.exec(command) ?? []
    expect((await processes.client(0).content(transaction)).args).toMatchObject({
      payload: 'load cell replaced',
    })
    await repair.getByRole('link', { name: 'Proof' }).click()
    await page.getByText('Your browser checked this receipt').waitFor()
    expect(await page.getByText(command).isVisible()).toBe(true)
    await close(page)
  },
)

test.skipIf(!isInstalled)('a reader bookmarks a page with its filters, and opens it again', async () => {
  const page = await open('governance?status=approved')
  const bookmarks = page.getByLabel('Bookmarks')
  page.once('dialog', (dialog) => void dialog.accept('What was approved'))
  const menu = page.getByRole('button', { name: 'Menu' })
  await menu.click()
  await Promise.all([page.waitForEvent('load'), bookmarks.selectOption('Bookmark this page …')])
  await page.getByRole('button', { name: 'Menu' }).click()
  await page.getByRole('link', { name: 'Blocks', exact: true }).click()
  await menu.click()
  await bookmarks.selectOption('What was approved')
  await page.getByRole('row').filter({ hasText: 'Every organization may enroll vehicles' }).waitFor()
  expect(page.url()).toMatch(/#\/governance\?status=approved$/)
  await close(page)
})

test.skipIf(!isInstalled)('the governance page shows missing votes, and links to those already cast', async () => {
  const page = await open('governance')
  await page.getByText('Approvals: 0 of 1 needed. Yet to vote: National Metrology Institute.').waitFor()
  const description = page.getByRole('article').filter({ hasText: 'Awaits the vote of National Metrology Institute' })
  await description.getByText("Title, in the proposer's own words:").waitFor()
  expect(await description.locator('strong').count()).toBeGreaterThan(0)
  expect(await page.getByText('Approvals: ').count()).toBe(1)
  const proposal = page.getByRole('row').filter({ hasText: 'Every organization may enroll vehicles' })
  await proposal.getByRole('link', { name: 'National Metrology Institute' }).click()
  await page.getByText('Event governance/voted').waitFor()
  await close(page)
})

test.skipIf(!isInstalled)('the privacy page lets the browser verify a sum', async () => {
  const page = await open('privacy')
  await page.getByRole('link', { name: 'Check the sum' }).click()
  await page.getByText(/Your browser checked the sum of street-7: [0-9]+ Wh from 6 meters/).waitFor()
  await close(page)
})

test.skipIf(!isInstalled)(
  'a restarted demo sends new readings, and creates no duplicate instruments, regions or proposals',
  async () => {
    await lastScene()
    await demo.stop()
    demo = startDemo()
    await eventually(() => demo.lastReceipt !== undefined, 'a reading')
    expect(demo.lastReceipt?.result).toMatchObject({ previous: expect.any(Number) })
    expect((await keys('pki/instruments/')).map((id) => id.replace(/-\w{6}-/, '-'))).toEqual([
      ...['heat-meter-1', 'heat-meter-2'],
      ...['house-1', 'house-2', 'house-3', 'house-4', 'house-5', 'house-6'],
      ...['meter-1', 'meter-2', 'meter-3', 'meter-4'],
      ...[1, 2, 3, 4].map((pump) => `nmi::dispenser-${pump}`),
    ])
    expect(await keys('fuel/regions/')).toEqual(['north', 'south'])
    expect(await keys('governance/proposals/')).toHaveLength(3)
    expect(demoProblems).toEqual([])
  },
)

test.skipIf(!isInstalled)("the demo's meters are approved, sealed and verified, and one type is recalled", async () => {
  await lastScene()
  const valuesOf = async <T>(prefix: string): Promise<readonly T[]> => {
    const { entries } = await (await fetch(`${processes.node(0).url}/v1/entries?prefix=${prefix}`)).json()
    return entries.map(({ value }: { readonly value: T }) => value)
  }
  const meters = (await valuesOf<InstrumentRecord>('pki/instruments/')).filter(({ keys }) => keys.length > 0)
  const having = (event: string) => meters.filter(({ history }) => history.some((it) => it.event === event))
  expect(meters.filter(({ approval, serial, seals }) => approval && serial && seals.length > 0)).toHaveLength(12)
  expect(new Set(meters.map(({ serial }) => serial)).size).toBe(12)
  expect(having('verified')).toHaveLength(12)
  const withdrawn = (await valuesOf<ApprovalRecord>('pki/approvals/')).filter((it) => it.withdrawn !== null)
  expect(withdrawn).toHaveLength(1)
  expect(having('suspended')).toMatchObject([{ instrument: 'heat-meter-1', approval: withdrawn[0]?.approval }])
})

test.skipIf(!isInstalled)(
  "an instrument's page charts the readings for a period, and describes findings in plain language",
  async () => {
    const page = await open('instruments')
    await page.getByRole('link', { name: /^meter-.*-4$/ }).click()
    const chart = page.getByRole('img', { name: /^Readings of 1-0:1.8.0\*255 \(Wh\)/ })
    await chart.locator('circle').first().waitFor()
    const rows = page.getByRole('region', { name: 'Readings' }).locator('tbody tr')
    const values = await rows.locator('[data-label=Reading]').allTextContents()
    expect(await chart.getAttribute('aria-label')).toContain(
      `: ${values.length}, from ${values.at(-1)} to ${values[0]}`,
    )
    await rows.getByText('Records with counters before this one are missing.').first().waitFor()
    const day = (await rows.locator('[data-label=Anchored] time').first().getAttribute('datetime'))?.slice(0, 10) ?? ''
    for (const [from, to, expected] of [
      ['2999-01-01', '', page.getByText(NO_MATCH)],
      [day, day, chart],
      ['', '2020-01-01', page.getByText(NO_MATCH)],
    ] as const) {
      await page.getByLabel('Anchored from').fill(from)
      await page.getByLabel('Anchored until').fill(to)
      await expected.waitFor()
    }
    expect(page.url()).toMatch(/\?to=2020-01-01$/)
    await close(page)
  },
)

test.skipIf(!isInstalled)(
  "the block explorer shows each transaction's instrument and submitter, and can filter by both",
  async () => {
    // A later scene proposes the heat meters, at a height that depends on the speed of the machine.
    const receipts = async (height: number) =>
      (await fetch(`${processes.node(0).url}/v1/blocks/${height}/receipts`)).text()
    let below = 1
    while (below < 60 && !(await receipts(below)).includes('heat-meter-')) below++
    const page = await open(`blocks/${below}`)
    const column = (name: string) => page.locator(`td[data-label="${name}"]`)
    await page.getByLabel('Submitted by').fill('maker')
    await page.getByLabel('Event').fill('pki/proposed')
    const submitters = () => column('Submitted by').allTextContents()
    await expect.poll(submitters, { timeout: WAIT_MS }).toEqual(Array(4).fill('Meter Manufacturer'))
    const [instrument = ''] = await column('Instrument').allTextContents()
    expect(instrument).toMatch(/^meter-\w{6}-4$/)
    await page.getByLabel('Instrument', { exact: true }).fill(instrument)
    await page.getByLabel('Event').fill('pki/endorsed')
    await page.getByText(NO_MATCH).waitFor()
    await page.getByLabel('Submitted by').fill('')
    await expect.poll(submitters, { timeout: WAIT_MS }).toEqual(['Notified Body'])
    await column('Height').getByRole('link').click()
    const row = page.getByRole('region', { name: 'Transactions' }).getByRole('row').nth(1)
    expect(await row.textContent()).toMatch(new RegExp(`executedpki/endorsed.*${instrument}Notified Body$`))
    await close(page)
  },
)

test.skipIf(!isInstalled)('a table applies a filter that is typed while it is loading', async () => {
  const page = await open('api')
  await page.evaluate(() => {
    const observer = new MutationObserver(() => {
      if (document.querySelector('td[data-label="Submitted by"]') === null) return
      observer.disconnect()
      const input = document.querySelector('.query input') as HTMLInputElement
      input.value = 'no such event'
      input.dispatchEvent(new Event('input'))
    })
    observer.observe(document.body, { childList: true, subtree: true })
    location.hash = '#/blocks/5'
  })
  await page.getByText(NO_MATCH).waitFor({ timeout: 20_000 })
  expect(page.url()).toMatch(/\?event=no\+such\+event$/)
  await close(page)
})

test.skipIf(!isInstalled)(
  'the dashboard stops showing a green status while its replica is not responding',
  async () => {
    const page = await open('network')
    const green = () =>
      page.evaluate(() => {
        const probe = document.body.appendChild(Object.assign(document.createElement('i'), { className: 'mark good' }))
        const colour = getComputedStyle(probe).backgroundColor
        probe.remove()
        const styles = Array.from(document.querySelectorAll('main *'), (element) => getComputedStyle(element))
        return styles.filter((style) => [style.backgroundColor, style.borderLeftColor].includes(colour)).length
      })
    await page.getByText('Healthy: 1 of 1 replicas are voting (1 needed).').waitFor()
    expect(await green()).toBeGreaterThan(0)
    // A replica that hangs, for a page whose time-outs pass at once.
    await page.route('**/v1/status', () => undefined)
    await page.evaluate(() => {
      const { timeout } = AbortSignal
      AbortSignal.timeout = (ms) => timeout.call(AbortSignal, ms / 100)
    })
    const alert = page.getByRole('alert').filter({ hasText: 'This replica is not responding' })
    await alert.waitFor()
    expect(await green()).toBe(0)
    expect(await page.getByRole('region', { name: 'Replicas' }).textContent()).toContain(
      'National Metrology Instituteunknown',
    )
    await page.getByRole('link', { name: 'Governance', exact: true }).click()
    await page.getByRole('cell', { name: 'approved' }).first().waitFor()
    expect([await alert.count(), await green()]).toEqual([1, 0])
    await close(page)
  },
)

test.skipIf(!isInstalled)(
  'the header stays one row high from 320 to 1,440 pixels wide, and its menu has 13 page links',
  async () => {
    const page = await open('')
    await page.getByText('As reported by the replica of National Metrology Institute').waitFor()
    for (const width of [1_440, 1_024, 700, 320]) {
      await page.setViewportSize({ width, height: 800 })
      const header = await page.locator('header').evaluate((it) => [it.clientHeight < 64, it.scrollWidth])
      expect(header).toEqual([true, width])
    }
    await page.getByRole('button', { name: 'Menu' }).click()
    const links = page.getByRole('navigation', { name: 'Menu' }).getByRole('link')
    expect(await links.count()).toBe(13)
    await links.getByText('Organizations').click()
    await page.getByRole('heading', { name: 'Organizations' }).waitFor()
    expect(await links.count()).toBe(0)
    await close(page)
  },
)

/** Lets the replica answer as a member of a larger network, in which the last member has been silent for an hour. */
async function pretendMembers(page: Page, count: number): Promise<void> {
  const others = Array.from({ length: count - 1 }, (_, i) => i + 1)
  const peers = others.map((replica) => ({
    ...{ replica, organization: `laboratory-${replica}`, connected: true, finalized: 7, roundTripMs: 10 * replica },
    silentForMs: replica === count - 1 ? 3_600_000 : 400,
    roundTrips: [0, ...others].filter((id) => id !== replica).map((id) => ({ replica: id, ms: (replica + id) ** 2 })),
  }))
  const silentMembers = [{ replica: count - 1, organization: `laboratory-${count - 1}`, why: 'away' }]
  await page.route('**/v1/status', async (route) => {
    const response = await route.fetch()
    await route.fulfill({ response, json: { ...(await response.json()), peers, silentMembers } })
  })
}

test.skipIf(!isInstalled)(
  'the network page shows the round-trip times between all replicas, and how long a replica has been silent',
  async () => {
    for (const [count, colorScheme] of [
      [4, 'light'],
      [16, 'dark'],
    ] as const) {
      const page = await open('blocks')
      await pretendMembers(page, count)
      await page.goto(`${processes.node(0).url}/#/network`)
      const matrix = page.getByRole('region', { name: 'Round trips between replicas' })
      const last = matrix.getByRole('row', { name: `${count - 1} laboratory-${count - 1}` })
      await last.waitFor()
      expect(await matrix.getByRole('columnheader').count()).toBe(count + 2)
      const cells = await last.getByRole('cell').allTextContents()
      expect(cells.slice(0, 2)).toEqual([`${(count - 1) ** 2}`, `${count ** 2}`])
      expect(cells.at(-1)).toBe('60m ago')
      const headline = (await page.getByRole('status').textContent()) ?? ''
      const silentMs = Date.now() - Date.parse(/silent since (.* UTC)/.exec(headline)?.[1] ?? '')
      expect(Math.floor(silentMs / 3_600_000)).toBe(1)
      await page.emulateMedia({ colorScheme })
      expect(await violations(page), colorScheme).toEqual([])
      await close(page)
    }
  },
)

test.skipIf(!isInstalled)(
  'the network page shows pending version switches and admin takeovers, and warns if too few replicas have installed the new version',
  async () => {
    const page = await open('blocks')
    const fuel = { name: 'fuel', version: '9.0.0', from: 100_000, proposal: 7, approved: true }
    const lacking = [{ replica: 1, organization: 'maker', release: '0.4.0' }]
    const takeovers = [{ organization: 'utility', proposal: 8, dueMs: 1_790_000_000_000 }]
    await page.route('**/v1/status', async (route) => {
      const response = await route.fetch()
      const network = { finalized: 1_000, voting: 4, votesNeeded: 3, silentMembers: [] }
      const pending = { pendingSwitches: [fuel], missingVersions: [{ ...fuel, lacking }], takeovers }
      await route.fulfill({ response, json: { ...(await response.json()), ...network, ...pending } })
    })
    await page.goto(`${processes.node(0).url}/#/network`)
    await page.getByText('Proposal 7 switches to fuel 9.0.0 at height 100,000, in 99,000 blocks.').waitFor()
    const alert = page
      .getByRole('alert')
      .filter({ hasText: 'Proposal 8 gives Utility and Market Surveillance a new admin' })
    expect(await alert.textContent()).toMatch(/not installed at Meter Manufacturer \(0.4.0\)\. .* at height 100,000\.$/)
    lacking.push({ replica: 2, organization: 'notified', release: '0.4.0' })
    await alert.getByText('the whole network stops').waitFor()
    await close(page)
  },
)

test.skipIf(!isInstalled)("the network page shows its replica's statistics, and why the leader changed", async () => {
  const page = await open('blocks')
  let leaderChanges: readonly object[] = []
  await page.route('**/v1/status', async (route) => {
    const response = await route.fetch()
    const json = { ...(await response.json()), clockAheadMs: -3, latencyMs: { p50: 120, p99: 400 }, leaderChanges }
    await route.fulfill({ response, json: { ...json, waiting: 700, queued: 1_500 } })
  })
  await page.goto(`${processes.node(0).url}/#/network`)
  const figure = (term: string) => page.locator('.figures > div').filter({ has: page.getByText(term, { exact: true }) })
  await figure('Time to receipt').getByText('99 % within 400 ms').waitFor()
  await figure('Round trip').getByText('clock 3 ms behind').waitFor()
  expect(await figure('Pending transactions').textContent()).toBe('Pending transactions2,200')
  expect(await figure('Free disk space').textContent()).toMatch(/[0-9] ?GB$/)
  expect(await figure('View').textContent()).toMatch(/^View0started .* ago$/)
  expect(await figure('Voting key age').textContent()).toMatch(/^Voting key age\d+ (s|min)$/)
  const changes = page.getByRole('region', { name: 'Leader changes' })
  expect(await changes.count()).toBe(0)
  leaderChanges = [{ regency: 4, leader: 0, timeMs: 1_790_000_000_000, cause: 'resign' }]
  await changes.getByRole('row').filter({ hasText: 'the previous leader shut down gracefully' }).waitFor()
  await close(page)
})

/** Moves to another page, and waits until all its parts have loaded. */
async function show(page: Page, address: string): Promise<void> {
  const previous = await page.locator('main').elementHandle()
  await page.goto(`${processes.node(0).url}/#/${address}`)
  await previous?.waitForElementState('hidden')
  await page.locator('.card').first().waitFor()
  await page.locator('main').getByText(/ …$/).first().waitFor({ state: 'detached' })
}

test.skipIf(!isInstalled)(
  'the measuring page shows calibrations, and recomputes a result with its original device values',
  async () => {
    const folder = await (await programs()).withDeviceValues()
    const page = await open('measuring?system=shop&program=scale+1.0.0')
    const program = page.getByRole('region', { name: 'Program scale 1.0.0' })
    expect(await program.textContent()).toMatch(/Profile1Device parameter tare0 to 500.*Device valuestare\s=\s50/)
    await page.getByRole('definition').filter({ hasText: 'tare = 210 (revision 2, from counter 4)' }).waitFor()
    const log = page.getByRole('region', { name: 'Results of shop' })
    await log.getByRole('cell', { name: 'registered' }).waitFor()
    const cells = await log.locator('[data-label="Device values"]').allTextContents()
    expect(cells.map((it) => it.replaceAll('\u00a0', ' '))).toEqual([
      'tare: 200 → 210; from counter 4 (Notified Body)',
      ...Array(3).fill('tare = 200 (revision 1)'),
      'tare: – → 200 (Meter Manufacturer)',
      '–',
    ])

    const late = log.getByRole('row').filter({ hasText: 'This late result fills a gap.' })
    const expired = /period of verification of the instrument had ended/
    expect(await late.locator('[data-label="Verdict"]').textContent()).toMatch(expired)
    await (await programs()).revokeScale()
    await chooseResult(late.getByRole('link', { name: 'Compute again' }))
    await page.getByLabel('Salt file').setInputFiles(join(folder, 'salt.txt'))
    await page.getByLabel('Raw data file').setInputFiles(join(folder, 'raw-data'))
    const again = await computeAgain(page)
    expect(again).toMatch(/^Your browser computed the same result.net500.*tare\s=\s200.*revoked.*fills a gap/)
    expect(again).toMatch(expired)
    expect(await violations(page)).toEqual([])
    await page.setViewportSize(PHONE)
    expect(await overflowing(page)).toEqual([])

    await page.goto(`${processes.node(0).url}/#/transaction/${/result=(\w+)/.exec(page.url())?.[1]}`)
    await page.getByText(/^NOT VALID: the key was not entitled/).waitFor()
    await page.getByRole('definition').filter({ hasText: expired }).waitFor()
    await close(page)
  },
)

test.skipIf(!isInstalled)(
  'on a phone, the main pages do not overflow, hide a table column or let a label overlap its value',
  async () => {
    const page = await open('api')
    await page.setViewportSize(PHONE)
    await page.locator('.card').first().waitFor()
    await eventually(() => demo.lastReceipt !== undefined, 'a reading')
    const { transaction, events } = demo.lastReceipt ?? expect.unreachable()
    const details = [`instrument/${events[0]?.data.instrument}`, `transaction/${transaction}`]
    const menu = await page
      .locator('#menu a[href^="#"]')
      .evaluateAll((links) => links.map((it) => it.getAttribute('href')))
    expect(PAGES.map((address) => `#/${address}`)).toEqual(expect.arrayContaining(menu))
    for (const address of ['contracts/pki', ...PAGES, ...details]) {
      await show(page, address)
      if (address === 'contracts/pki') await page.getByText('correctEndorsement', { exact: true }).waitFor()
      expect.soft(await overflowing(page), address).toEqual([])
    }
    await page.goto(`${processes.node(0).url}/verify.html`)
    await page.locator('.card').first().waitFor()
    expect(await overflowing(page), 'verify.html').toEqual([])
    await close(page)
  },
)

test.skipIf(!isInstalled)(
  'the pages in the menu, a block page and a state page have no serious accessibility violations',
  async () => {
    const page = await open('')
    for (const address of PAGES) {
      await page.goto(`${processes.node(0).url}/#/${address}`)
      await page.locator('.card').first().waitFor()
      expect(await violations(page), address).toEqual([])
    }
    await page.emulateMedia({ colorScheme: 'dark' })
    expect(await violations(page), 'dark').toEqual([])
    await close(page)
  },
)

test("the dashboard's compressed assets stay within their size budget", () => {
  const folder = fileURLToPath(new URL('../../../dist/dashboard/assets/', import.meta.url))
  const bytes = readdirSync(folder).reduce((sum, name) => sum + gzipSync(readFileSync(folder + name)).length, 0)
  expect(bytes).toBeGreaterThan(0)
  expect(bytes).toBeLessThan(BUNDLE_BYTES_MAX)
})

test("the dashboard's pages include the licenses of their bundled packages", () => {
  for (const name of ['licenses.txt', 'verify.html']) {
    const text = readFileSync(new URL(`../../../dist/dashboard/${name}`, import.meta.url), 'utf8')
    const licensed = Array.from(text.matchAll(/(?:^|>)(\S+) [0-9.]+ \(.*MIT.*\)$/gm), ([, part]) => part)
    expect(licensed).toEqual(expect.arrayContaining(['preact', '@noble/curves', 'qr']))
  }
})
