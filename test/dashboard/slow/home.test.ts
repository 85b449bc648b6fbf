import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { makeMeter, proposal } from '../../../src/apps/demo/meter.ts'
import { isInstalled, launchBrowser, violations } from '../../support/browser.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { surveyPumps, surveyStations } from '../../support/surveyed-stations.ts'

const [NMI, NOTIFIED, MAKER] = [0, 1, 2]
const FIRST_PAGE_BYTES_MAX = 240_000

describe.skipIf(!isInstalled)("the dashboard's first page", () => {
  let network: RealNetwork
  let browser: Browser
  let page: Page

  const topic = (name: string) => page.getByRole('region', { name })
  const itemsOf = (name: string) => topic(name).getByRole('listitem').getByRole('link')
  const open = async (address = '') => {
    await page.goto('about:blank')
    await page.goto(`${network.node(0).url}/#/${address}`)
  }

  beforeAll(async () => {
    ;[network, browser] = await Promise.all([RealNetwork.start(1, { organizations: 4 }), launchBrowser()])
    const submit = async (organization: number, method: string, args: object) => {
      const client = network.client(0, organization)
      const { code, height } = await client.submit('pki', method, args as never)
      expect(code).toBe('')
      await client.state('pki/approvals/T-1', { minHeight: height })
    }
    await surveyStations(network)
    await surveyPumps(network)
    const type = { type: 'heat meter', manufacturer: 'maker', documentHash: 'a'.repeat(64) }
    for (const approval of ['T-1', 'T-2']) await submit(NOTIFIED, 'approveType', { ...type, approval })
    await submit(NMI, 'withdrawType', { approval: 'T-2', reason: 'reads high' })
    for (const instrument of ['working', 'stopped']) {
      await submit(MAKER, 'propose', proposal('maker', makeMeter(instrument)))
      await submit(NOTIFIED, 'endorse', { instrument })
    }
    await submit(NMI, 'suspend', { instrument: 'stopped', reason: 'field test' })
    page = await browser.newPage()
    page.setDefaultTimeout(120_000)
  })

  afterAll(async () => {
    await browser?.close()
    await network?.close()
  })

  test.each(['br', 'gzip'])('stays within its budget of bytes until it shows data, with %s', async (encoding) => {
    const fresh = await browser.newPage()
    // The page reloads its data every few seconds, so a slow machine would count some requests twice.
    await fresh.addInitScript(() => {
      const { setTimeout } = globalThis
      const soonOnly = (work, ms = 0) => (ms < 2_000 ? setTimeout(work, ms) : 0)
      Object.assign(globalThis, { setTimeout: soonOnly, setInterval: () => 0 })
    })
    let bytes = 0
    // The test fetches for the browser, which would not let it choose the encoding.
    await fresh.route(/^(?!.*\/v1\/events)/, async (route) => {
      const response = await route.fetch({ headers: { ...route.request().headers(), 'accept-encoding': encoding } })
      const { length } = await response.body()
      bytes += Number(response.headers()['content-length'] ?? length) + JSON.stringify(response.headers()).length
      await route.fulfill({ response })
    })
    await fresh.goto(network.node(0).url)
    await fresh
      .getByRole('region', { name: 'Suspended instruments' })
      .getByText('stopped')
      .waitFor({ timeout: 120_000 })
    expect(bytes).toBeGreaterThan(50_000)
    expect(bytes).toBeLessThan(FIRST_PAGE_BYTES_MAX)
    await fresh.unrouteAll({ behavior: 'ignoreErrors' })
    await fresh.close()
  })

  test('says so if another page cannot be loaded, and keeps working', async () => {
    await page.route('**/assets/later-pages-*', (route) => route.abort())
    await open('network')
    await page.getByText('This page could not be loaded.').waitFor()
    await page.unrouteAll()
    await page.goto(`${network.node(0).url}/#/home`)
    await expect
      .poll(() => itemsOf('Suspended instruments').allTextContents(), { timeout: 120_000 })
      .toEqual(['stopped'])
  })

  test('lists only what needs attention, and links each item to its page', async () => {
    for (const [name, labels, target] of [
      ['Suspect stations, pumps and dispensers', ['Posto mixed, Pump 3', 'Posto short'], 'Station mg/mixed'],
      ['Withdrawn types', ['T-2, heat meter'], 'withdrawn by National Metrology Institute'],
      ['Suspended instruments', ['stopped'], 'Must not be used: suspended'],
    ] as const) {
      await open()
      await itemsOf(name).first().waitFor()
      expect(await itemsOf(name).allTextContents()).toEqual(labels)
      await itemsOf(name).first().click()
      await page.getByRole('heading', { name: target }).waitFor()
    }
  })

  test('shows the votes that await its organization, and the health in one line', async () => {
    await page.route('**/v1/status', async (route) => {
      const response = await route.fetch()
      const awaitingVote = [{ proposal: 7, expiresMs: Date.UTC(2030, 0, 2) }]
      await route.fulfill({ response, json: { ...(await response.json()), awaitingVote } })
    })
    await open()
    await topic('Awaiting your vote').getByText('Vote by Jan 2, 2030').waitFor()
    await page.getByRole('heading', { name: 'National Metrology Institute: what needs attention' }).waitFor()
    expect(await page.locator('main').textContent()).not.toMatch(/Regency|Voting key/)
    expect(await violations(page)).toEqual([])
    await page.getByRole('status').getByRole('link', { name: 'Network' }).click()
    await page.locator('.figures').getByText('National Metrology Institute').waitFor()
    await page.unrouteAll({ behavior: 'ignoreErrors' })
  })

  test('has the bill check in its menu', async () => {
    await open('network')
    await page.getByText('Voting key age').waitFor()
    await page.getByRole('button', { name: 'Menu' }).click()
    await page.getByRole('link', { name: 'Check a bill' }).click()
    await page.locator('input[type=file]').first().waitFor({ state: 'attached' })
    expect(page.url()).toBe(`${network.node(0).url}/verify.html`)
  })
})
