import { readFileSync } from 'node:fs'
import type { Browser, Locator, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { isInstalled, launchBrowser, violations } from '../../support/browser.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { ODD_NAME, surveyPumps, surveyStations } from '../../support/surveyed-stations.ts'

const POLL = { timeout: 120_000 }

describe.skipIf(!isInstalled)('the fuel station dashboard', () => {
  let network: RealNetwork
  let browser: Browser

  beforeAll(async () => {
    ;[network, browser] = await Promise.all([RealNetwork.start(1, { organizations: 4 }), launchBrowser()])
    await Promise.all([surveyStations(network), surveyPumps(network)])
  })

  afterAll(async () => {
    await browser?.close()
    await network?.close()
  })

  async function open(path: string, locale = 'en', width = 1_280): Promise<Page> {
    const page = await browser.newPage({ locale, viewport: { width, height: 800 } })
    page.setDefaultTimeout(POLL.timeout)
    await page.goto(`${network.node(0).url}/${path}`)
    return page
  }

  const rankingOf = (page: Page) => page.getByRole('region', { name: 'Which stations to inspect first' })
  const cardOf = (page: Page, title: string) =>
    page.locator('.card', { has: page.getByRole('heading', { name: title }) })
  const oneLine = (text: string): string => text.replaceAll(/\s+/g, ' ')
  async function shownIn(card: Locator): Promise<string> {
    await card.waitFor()
    return oneLine((await card.allInnerTexts()).join())
  }

  test("shows the ranking first, and shows each organization's survey result for a station", async () => {
    const page = await open('#/fuel')
    const first = cardOf(page, 'Station sp/short')
    expect(await shownIn(first)).toMatch(
      /suspect.* National Metrology Institute .*-10\.00 ± 1\.00 %.* Utility and Market Surveillance .*-9\.00 ± 1\.80 %/,
    )
    expect(await shownIn(first)).toMatch(/Deviation -9\.00 ± 1\.80 % \(k = 1\), diesel.* Deviation \(k = 1\) /)
    expect(await first.locator('svg.interval').count()).toBe(2)
    expect(await page.getByRole('heading', { level: 2 }).first().textContent()).toBe('Which stations to inspect first')
    const rows = rankingOf(page).locator('tbody tr')
    await page
      .getByText('3 stations need attention in this ranking. A lead or suspect is a reason to test the pump')
      .waitFor()
    expect(await rows.count()).toBe(3)
    await page.getByRole('button', { name: 'Show more (2 remaining)' }).click()
    await rows.nth(4).waitFor()
    expect((await rows.allInnerTexts()).map(oneLine)).toEqual([
      expect.stringMatching(/^1 Posto short Avenida Brasil 1, Santos, SP suspect diesel -9\.00 .* 2 organizations, /),
      expect.stringMatching(/^2 Posto hilly .* lead /),
      expect.stringMatching(
        /^3 .* lead Without the credit for saturated sensors: -10\.00 %\. Only National Metrology Institute reports a shortage/,
      ),
      expect.stringMatching(
        /^4 Posto visited .* inconclusive Earlier: suspect.*admin \(Utility and Market Surveillance\), passed/,
      ),
      expect.stringMatching(/^5 Posto fair .* inconclusive .* 1 : \d/),
    ])
    await page.getByText('6 of 7 stations').waitFor()
    expect(await violations(page)).toEqual([])

    await page.getByRole('link', { name: 'Posto visited' }).click()
    await cardOf(page, 'Station sp/visited').getByText('started before the inspection').first().waitFor()
    await page.getByLabel('City or area').fill('campinas')
    await expect.poll(() => rows.allInnerTexts(), POLL).toEqual([expect.stringContaining('Posto hilly')])
    await rows.getByRole('link', { name: 'Proof' }).click()
    await page.getByText('Your browser checked the record against the state').waitFor()
    await cardOf(page, 'Station sp/hilly').getByText('lead', { exact: true }).waitFor()
  })

  test('escapes names and notes, including in spreadsheet downloads', async () => {
    const page = await open('#/fuel?station=sp/visited')
    expect(await cardOf(page, 'Station sp/visited').textContent()).toContain(ODD_NAME.replace('\u202e', '\ufffd'))
    // The ranking is a query of its own, which may be answered after that of the station.
    await expect.poll(() => rankingOf(page).locator('.mark.warning').count(), POLL).toBe(2)
    expect(await rankingOf(page).textContent()).toContain(ODD_NAME.replace('\u202e', '\ufffd'))
    expect(await page.locator('main img').count()).toBe(0)
    const download = page.waitForEvent('download')
    await rankingOf(page).getByRole('button', { name: 'CSV' }).click()
    expect(readFileSync(await (await download).path(), 'utf8')).toContain(`"sp/accused","'=1+1 <img`)
  })

  test('names the pumps that need attention in the ranking, its download and the station', async () => {
    const page = await open('#/fuel?register=mg')
    await page.getByText('3 stations need attention in this ranking.').waitFor()
    expect((await rankingOf(page).locator('tbody tr').allInnerTexts()).map(oneLine)).toEqual([
      expect.stringMatching(
        /^1 Posto mixed Betim Pump 3: suspect -11\.00 .* Pump 12: lead .* Only National Metrology Institute .* Whole station: inconclusive/,
      ),
      expect.stringMatching(/^2 Posto sealed .* Pump 2: failed on .* Before an inspection: suspect/),
      expect.stringMatching(/^3 Posto framed Betim Pump 1: lead /),
    ])
    expect(await shownIn(cardOf(page, 'Station mg/mixed'))).toMatch(
      / Pumps .* 3 suspect diesel .* 12 lead diesel .* 1 inconclusive diesel .* easier to frame.* 3 National Metrology Institute .*-12\.00 ± 1\.50 %/,
    )
    expect(await violations(page)).toEqual([])
    const download = page.waitForEvent('download')
    await rankingOf(page).getByRole('button', { name: 'CSV' }).click()
    const [titles, first] = readFileSync(await (await download).path(), 'utf8').split('\r\n')
    expect(titles).toMatch(/"Period","Suspect pumps","Pumps with a lead"$/)
    expect(first).toMatch(/"inconclusive","Pump 3: suspect\. .*,"3","12"$/)
  })

  test('says that a pump has passed, and no longer lists it among those that need attention', async () => {
    const inspection = { station: 'mg/framed', pump: '1', passed: true }
    expect(await network.client(0, 3).submit('fuel', 'inspectStation', inspection)).toMatchObject({ code: '' })
    const card = cardOf(await open('#/fuel?register=mg&station=mg/framed'), 'Station mg/framed')
    await card.getByText(/^Pump 1: passed on /).waitFor()
    expect(await shownIn(card)).toMatch(/Last inspection Pump 1: .* passed\..* that have since passed an inspection/)
    expect(await shownIn(card)).not.toMatch(/need attention|Pump 1: inconclusive/)
  })

  test('indicates when the ranking is incomplete', async () => {
    const page = await open('#/blocks')
    const value = { register: { region: 'sp', stations: 9, surveyed: 9 }, stations: [], complete: false }
    await page.route('**/v1/query/fuel/stationRanking?*', (route) => route.fulfill({ json: { height: 1, value } }))
    await page.getByRole('link', { name: 'Fuel', exact: true }).click()
    await expect
      .poll(() => page.locator('.problem').allTextContents(), POLL)
      .toEqual([expect.stringMatching(/not complete/)])
  })

  test.each([
    ['de', 'Tankstelle sp/short', 'verdächtig'],
    ['pt', 'Posto sp/short', 'suspeita'],
  ])('fits a phone screen in the locale %s', async (locale, title, verdict) => {
    const page = await open('#/fuel', locale, 360)
    expect(await cardOf(page, title).textContent()).toContain(verdict)
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(360)
    await page.goto(`${network.node(0).url}/#/fuel?station=mg/sealed`)
    expect(await cardOf(page, title.replace('sp/short', 'mg/sealed')).textContent()).toMatch(/(Säule|Bomba) 2: /)
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(360)
  })

  test("verifies an evidence file, and shows the verdict as of the time of the file's block", async () => {
    const page = await open('verify.html')
    await page.clock.setFixedTime(Date.now() + 1_000 * 86_400_000)
    const files = [
      readFileSync(network.genesisPath),
      Buffer.from(await network.client(0).stateFile('fuel/station-evidence/sp/short')),
    ].map((buffer, i) => ({ name: `${i}.json`, mimeType: 'application/json', buffer }))
    await page.locator('input[type=file]').first().setInputFiles(files)
    expect(await shownIn(cardOf(page, 'Station sp/short'))).toMatch(/no evidence of fraud.* Verdict suspect /)
    expect(await page.getByRole('heading', { level: 1 }).textContent()).toMatch(/^Valid: /)
  })

  test("lists a pump's withdrawn inspection beside its verdict", async () => {
    const [client, pump] = [network.client(0, 3), { station: 'mg/mixed', pump: '3' }]
    const { height } = await client.submit('fuel', 'inspectStation', { ...pump, passed: true })
    await client.submit('fuel', 'withdrawInspection', { ...pump, height, reason: 'another pump' })
    const page = await open('#/fuel?station=mg/mixed')
    expect(await shownIn(cardOf(page, 'Station mg/mixed'))).toMatch(
      /Pump 3: suspect.* Withdrawn inspections Pump 3: .* Withdrawn on .* \(another pump\)/,
    )
  })
})
