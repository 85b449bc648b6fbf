import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { gzipSync } from 'node:zlib'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { DemoWorld } from '../../dist/src/cli/demo-world.js'
import { isInstalled, launchBrowser, violations } from '../support/browser.js'
import { Processes } from '../support/processes.js'

const PAGES = [
  ...['overview', 'blocks', 'block/1', 'instruments', 'organizations', 'contracts', 'api'],
  ...['fuel', 'measuring', 'logbook', 'privacy', 'governance', 'state/fuel%2Fanalyses%2Fnorth'],
]
const BUNDLE_BYTES_MAX = 200 * 1024
const WAIT_MS = 120_000

let processes: Processes
let demo: DemoWorld
let browser: Browser

beforeAll(async () => {
  if (!isInstalled) return
  processes = await Processes.start(1, { organizations: 4 })
  demo = new DemoWorld(processes.cluster, 1)
  demo.start()
  browser = await launchBrowser()
})

afterAll(async () => {
  await browser?.close()
  await demo?.stop()
  await processes?.close(false)
})

/** Opens a page, and fails the test on any error or request to another host. */
async function open(address: string): Promise<Page> {
  const page = await browser.newPage()
  page.setDefaultTimeout(WAIT_MS)
  const faults: string[] = []
  page.on('pageerror', (error) => faults.push(error.message))
  page.on('console', (message) => message.type() === 'error' && faults.push(message.text()))
  page.on('request', (request) => {
    if (!request.url().startsWith(processes.url(0)) && !request.url().startsWith('data:')) faults.push(request.url())
  })
  page.on('close', () => expect(faults).toEqual([]))
  await page.goto(`${processes.url(0)}/#/${address}`)
  return page
}

test.skipIf(!isInstalled)('a newcomer opens the dashboard and lets the browser verify a reading', async () => {
  const page = await open('')
  await page.getByText('Blocks become final').waitFor()
  await page.getByRole('link', { name: 'Instruments' }).click()
  await page
    .getByRole('link', { name: /^meter-/ })
    .first()
    .click()
  await page.getByText('may sign readings').waitFor()
  await page.getByRole('link', { name: 'Proof' }).first().click()
  await page.getByText('Your browser checked this receipt. Replicas that signed its block: 1').waitFor()
  await page.close()
})

test.skipIf(!isInstalled)('a reader follows the list of blocks down to the first one', async () => {
  await expect.poll(async () => (await processes.status(0)).finalized, { timeout: WAIT_MS }).toBeGreaterThan(2)
  const page = await open('blocks/103')
  await page.getByRole('link', { name: 'Older blocks' }).click()
  await page.getByRole('link', { name: '2', exact: true }).waitFor()
  expect(await page.getByRole('row').count()).toBe(3)
  expect(await page.getByRole('link', { name: 'Older blocks' }).count()).toBe(0)
  await page.close()
})

test.skipIf(!isInstalled)('the browser rejects a receipt that was changed on its way', async () => {
  const page = await open('instruments')
  await page.route('**/v1/transactions/*', async (route) => {
    const response = await route.fetch()
    await route.fulfill({ response, body: (await response.text()).replace('"status": "done"', '"status": "refused"') })
  })
  await page
    .getByRole('link', { name: /^meter-/ })
    .first()
    .click()
  await page.getByRole('alert').waitFor()
  await page.close()
})

test.skipIf(!isInstalled)('the page about fuel finds the cheating dispenser, and repeats the analysis', async () => {
  const page = await open('fuel')
  await page
    .getByText('Your browser repeated the analysis and found the same evidence as this replica reports.')
    .waitFor()
  await page.getByRole('combobox', { name: 'Dispenser' }).selectOption('market-1')
  await page.getByText('An inspection decides about market-1 itself.').waitFor()
  await page.getByRole('combobox', { name: 'Dispenser' }).selectOption('market-2')
  const ranking = page.getByRole('region', { name: 'Which dispensers to inspect first' }).getByRole('row')
  expect(await ranking.nth(1).textContent()).toMatch(/market-2.*suspect/)
  await page.getByLabel('Verdict').selectOption('suspect')
  await expect.poll(() => ranking.count(), { timeout: WAIT_MS }).toBe(2)
  expect(page.url()).toMatch(/#\/fuel\?dispenser=market-2&verdict=suspect$/)
  await ranking.getByRole('link', { name: 'Proof' }).click()
  await page.getByText('Your browser checked the record against the state').waitFor()
  await page.close()
})

test.skipIf(!isInstalled)('the page about measuring computes an old result again from its raw data', async () => {
  const page = await open('measuring')
  await page.getByText('superseded by 2.0.0').waitFor()
  const faulty = page.getByRole('row').filter({ hasText: '1.0.0' }).filter({ hasText: 'measured' })
  await faulty.getByRole('link', { name: 'Compute again' }).click()
  const compute = page.getByRole('button', { name: 'Compute again' })
  await page.getByLabel('or as JSON text').fill('{"brake":{}}')
  await compute.click()
  await page.getByText('These are not the raw data of this result').waitFor()
  await page.getByLabel('Raw data, as a file').setInputFiles(join(processes.cluster.folder, 'brake-test.json'))
  await compute.click()
  await page.getByText('Your browser computed the same result.').waitFor()
  await page.close()
})

test.skipIf(!isInstalled)('the page about the logbook finds entries by subject, category and text', async () => {
  const page = await open('logbook')
  await page.getByText('DCC-26-0017').waitFor()
  await page.getByLabel('Search: start of the name').fill('weigh')
  const entries = page.getByRole('region', { name: 'Entries of weighbridge-2' }).getByRole('row')
  await entries.getByRole('link', { name: 'calibration' }).click()
  const calibrations = page.getByRole('region', { name: 'Entries of calibration' }).getByRole('row')
  await calibrations.nth(3).waitFor()
  await page.getByLabel('Search in the entries below').fill('20000 kg')
  await expect.poll(() => calibrations.count(), { timeout: WAIT_MS }).toBe(2)
  await page.close()
})

test.skipIf(!isInstalled)('a reader saves a page with its filters, and opens it again', async () => {
  const page = await open('governance?status=approved')
  const bookmarks = page.getByLabel('Bookmarks')
  page.once('dialog', (dialog) => void dialog.accept('What was approved'))
  await bookmarks.selectOption('Save this page …')
  await page.getByRole('link', { name: 'Blocks' }).click()
  await bookmarks.selectOption('What was approved')
  await page.getByRole('row').filter({ hasText: 'Every organization may enroll vehicles' }).waitFor()
  expect(page.url()).toMatch(/#\/governance\?status=approved$/)
  await page.close()
})

test.skipIf(!isInstalled)('the page about governance links each vote to its transaction', async () => {
  const page = await open('governance?status=approved')
  const proposal = page.getByRole('row').filter({ hasText: 'Every organization may enroll vehicles' })
  await proposal.getByRole('link', { name: 'nmi' }).click()
  await page.getByText('Event governance/voted').waitFor()
  await page.close()
})

test.skipIf(!isInstalled)('the page about privacy lets the browser check a sum', async () => {
  const page = await open('privacy')
  await page.getByRole('link', { name: 'Check the sum' }).click()
  await page.getByText(/Your browser checked the sum of street-7: [0-9]+ W h from 6 meters/).waitFor()
  await page.close()
})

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
  'the overview shows the round trips between all replicas, and since when one is silent',
  async () => {
    for (const [count, colorScheme] of [
      [4, 'light'],
      [16, 'dark'],
    ] as const) {
      const page = await open('blocks')
      await pretendMembers(page, count)
      await page.goto(`${processes.url(0)}/#/overview`)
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
      await page.close()
    }
  },
)

test.skipIf(!isInstalled)('the overview shows the figures of its replica, and why the leader changed', async () => {
  const page = await open('blocks')
  let leaderChanges: readonly object[] = []
  await page.route('**/v1/status', async (route) => {
    const response = await route.fetch()
    const json = { ...(await response.json()), clockAheadMs: -3, latencyMs: { p50: 120, p99: 400 }, leaderChanges }
    await route.fulfill({ response, json })
  })
  await page.goto(`${processes.url(0)}/#/overview`)
  const figure = (term: string) => page.locator('.figures > div').filter({ has: page.getByText(term, { exact: true }) })
  await figure('Time to receipt').getByText('99 % within 400 ms').waitFor()
  await figure('Round trip').getByText('clock 3 ms behind').waitFor()
  expect(await figure('Free disk space').textContent()).toMatch(/[0-9] ?GB$/)
  expect(await figure('View').textContent()).toMatch(/^View0began .* ago$/)
  expect(await figure('Voting key').textContent()).toMatch(/ agoentered the view$/)
  const changes = page.getByRole('region', { name: 'Changes of the leader' })
  expect(await changes.count()).toBe(0)
  leaderChanges = [{ regency: 4, leader: 0, timeMs: 1_790_000_000_000, cause: 'resign' }]
  await changes.getByRole('row').filter({ hasText: 'the old leader stopped in order' }).waitFor()
  await page.close()
})

test.skipIf(!isInstalled)('no page is wider than a phone, and no table hides a column there', async () => {
  const page = await open('')
  await page.setViewportSize({ width: 390, height: 800 })
  for (const address of PAGES) {
    await page.goto(`${processes.url(0)}/#/${address}`)
    await page.locator('.card').first().waitFor()
    const wide = () =>
      page.evaluate(() =>
        [document.documentElement, ...document.querySelectorAll('.scroll:has(> .narrow-cards)')]
          .filter(({ scrollWidth, clientWidth }) => scrollWidth > clientWidth)
          .map((element) => element.getAttribute('aria-label') ?? 'page'),
      )
    expect(await wide(), address).toEqual([])
  }
  await page.close()
})

test.skipIf(!isInstalled)('no page has serious accessibility violations', async () => {
  const page = await open('')
  for (const address of PAGES) {
    await page.goto(`${processes.url(0)}/#/${address}`)
    await page.locator('.card').first().waitFor()
    expect(await violations(page), address).toEqual([])
  }
  await page.emulateMedia({ colorScheme: 'dark' })
  expect(await violations(page), 'dark').toEqual([])
  await page.close()
})

test('the pages stay small', () => {
  const folder = fileURLToPath(new URL('../../dist/dashboard/assets/', import.meta.url))
  const bytes = readdirSync(folder).reduce((sum, name) => sum + gzipSync(readFileSync(folder + name)).length, 0)
  expect(bytes).toBeGreaterThan(0)
  expect(bytes).toBeLessThan(BUNDLE_BYTES_MAX)
})

test('the pages come with the licenses of the packages in them', () => {
  for (const name of ['licenses.txt', 'verify.html']) {
    const text = readFileSync(new URL(`../../dist/dashboard/${name}`, import.meta.url), 'utf8')
    const licensed = Array.from(text.matchAll(/(?:^|>)(\S+) [0-9.]+ \(.*MIT.*\)$/gm), ([, part]) => part)
    expect(licensed).toEqual(expect.arrayContaining(['preact', '@noble/curves', 'qr']))
  }
})
