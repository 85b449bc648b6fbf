import { truncateSync, writeFileSync } from 'node:fs'
import { pathToFileURL } from 'node:url'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { SERIES_LENGTH_MAX } from '../../../src/apps/bills/series/size.ts'
import { HOUR_MS, Meter, meterKey } from '../../apps/bills/series/meter.ts'
import { DAY_MS, GENESIS, START_MS, seriesText, stateFile } from '../../apps/bills/series/operator.ts'
import { firstDays, household, ofDriver, withForgery, withGap } from '../../cli/bill-support.ts'
import { inProcess, temporaryFolder } from '../../cli/support.ts'
import { isInstalled, launchBrowser, violations } from '../../support/browser.ts'
import { exportXml, IMPORT, inContainer, SmartMeterGateway } from '../../support/smart-meter.ts'

/** A customer checks a bill on a phone. */

const WAIT = { timeout: 120_000 }
const ALONE = new URL('../../../dist/dashboard/verify.html', import.meta.url).href
const at = temporaryFolder()
const GOOD = firstDays(household(3), 3)
let browser: Browser
let page: Page

/** @param script runs before the page does */
async function open(series: string, script = ''): Promise<void> {
  await page?.close()
  page = await browser.newPage({ viewport: { width: 390, height: 800 }, timezoneId: 'Europe/Berlin' })
  page.setDefaultTimeout(WAIT.timeout)
  await page.addInitScript(script)
  await page.goto(ALONE)
  writeFileSync(at('series.json'), series)
  await choose('genesis.json', 'series.json')
}

const choose = (...names: readonly string[]) => page.getByLabel('Choose files').setInputFiles(names.map((it) => at(it)))
const says = (text: RegExp) => expect.poll(() => page.getByRole('heading').first().textContent(), WAIT).toMatch(text)
const verify = (...more: readonly string[]) =>
  inProcess('verify', at('series.json'), '--genesis', at('genesis.json'), '--zone', 'Europe/Berlin', ...more)

async function compare(billed: string, register = ''): Promise<void> {
  await page.getByLabel('Energy on the bill').fill(billed)
  if (await page.getByLabel('Register').isHidden()) await page.getByText('More from the bill').click()
  await page.getByLabel('Register').fill(register)
  await page.getByRole('button', { name: 'Compare' }).click()
}

const oneCharge = () => new Meter().charge(START_MS + 8 * HOUR_MS, START_MS + 9 * HOUR_MS, 18_432, '04A1A1A1A1')

const isTooWide = () => page.evaluate('document.documentElement.scrollWidth > innerWidth')

describe.skipIf(!isInstalled)('the series check in the browser', () => {
  beforeAll(async () => {
    writeFileSync(at('genesis.json'), GENESIS)
    browser = await launchBrowser()
  })
  afterAll(() => browser?.close())

  it("checks a smart meter gateway's export, and reports success only after the user or a proof confirms the gateway's key", async () => {
    const gateway = new SmartMeterGateway()
    const xmlOf = (...hours: readonly number[]) => exportXml({ [IMPORT]: hours.map((it) => gateway.reading(it)) })
    writeFileSync(at('export.cms'), inContainer(xmlOf(0, 24, 48), 1_000))
    writeFileSync(at('proof.json'), gateway.proof())
    await open(xmlOf(0, 2))
    await says(/^Not decided: the signatures are good/)
    const confirmation = page.getByLabel('I compared it')
    await confirmation.check()
    await says(/^The signed readings add up to 1 kWh/)
    writeFileSync(at('later.xml'), xmlOf(48, 72))
    await page.locator('input[type=file]').setInputFiles([at('later.xml'), at('export.cms')])
    await says(/^The signed readings add up to 36 kWh/)
    await choose('export.cms')
    await says(/^The signed readings add up to 24 kWh/)
    await page.getByText('More from the bill').click()
    await page.locator('[name=from]').fill('2026-01-15')
    await compare('12')
    await says(/^The bill matches/)
    await confirmation.uncheck()
    await says(/^Not decided/)
    expect(await page.locator('.headline:not(.good)').textContent()).toContain('came from the file and proves nothing')
    await choose('proof.json')
    await says(/^The bill matches the signed readings of 12 kWh/)
    expect(await page.locator('.headline.good').textContent()).toContain('The network attests the key')
    expect([await isTooWide(), await violations(page)]).toEqual([false, []])
    writeFileSync(at('other.json'), new SmartMeterGateway().proof())
    await choose('other.json')
    await page.getByRole('button', { name: 'Remove proof.json' }).click()
    await says(/^Not decided: the key that signed is not in the proof/)
    await page.getByText('Compared with other.json.').waitFor()
  })

  it.each([
    [
      'in workers',
      'const Own = Worker; Worker = class extends Own { postMessage(it) { sent += it.length; super.postMessage(it) } }',
      97,
    ],
    ['by itself if it may start no worker', 'Worker = undefined', 0],
  ])("checks every reading of a smart meter gateway's export %s", async (_, script, sent) => {
    const gateway = new SmartMeterGateway()
    const entries = Array.from({ length: 97 }, (_, i) => gateway.reading(i / 4))
    const altered = entries.map((it, i) => (i % 96 === 0 ? it : { ...it, value: `${Number(it.value) + 1}` }))
    writeFileSync(at('proof.json'), gateway.proof())
    writeFileSync(at('altered.xml'), exportXml({ [IMPORT]: altered }))
    await open(
      GOOD,
      `window.sent = 0; ${script}
      window.shown = []
      new MutationObserver(() => shown.push(document.querySelector('.headline:not(.good)')?.parentElement.textContent))
        .observe(document, { subtree: true, childList: true, characterData: true })`,
    )
    const errors: string[] = []
    page.on('console', (message) => errors.push(message.text()))
    await choose('altered.xml', 'proof.json')
    await says(/^The file is not valid: 95 readings lack a good signature/)
    const interim = /add up to 12 kWh. The other readings in the file are still being checked.*signatures: \d+ of 97/s
    expect(await page.evaluate('shown')).toContainEqual(expect.stringMatching(interim))
    await compare('12')
    await says(/^The file is not valid.* The bill matches the signed readings of 12 kWh/)
    // A confirmed key carries the bill just as the proof does.
    await page.getByRole('button', { name: 'Remove proof.json' }).click()
    await says(/^The file is not valid.*PPC do.$/)
    await page.getByLabel('I compared it').check()
    await says(/^The file is not valid.* The bill matches/)
    expect([await page.evaluate('sent'), errors]).toEqual([2 * sent, []])
  })

  it('compares a series with several billed amounts, and verifies each signature only once, using WebCrypto', async () => {
    await open(
      GOOD,
      `window.checks = 0
      const verify = crypto.subtle.verify.bind(crypto.subtle)
      crypto.subtle.verify = async (...given) => { const isGood = await verify(...given); window.checks += isGood; return isGood }
      window.titles = []
      new MutationObserver(() => titles.push(document.querySelector('h1')?.textContent))
        .observe(document, { subtree: true, childList: true, characterData: true })`,
    )
    await says(/^The signed readings add up to 28.8 kWh, and no record is missing/)
    expect(await page.evaluate('titles')).toContain('Checking the signatures: 1 of 73 …')
    await compare('30')
    await says(/^The bill differs: it states 30 kWh/)
    await compare('28,8', '2.8.0')
    await says(/the billed 28.8 kWh cannot be checked/)
    await compare('28,8', '1.8.0')
    await says(/^The bill matches/)
    await compare('28,800')
    await says(/^The bill matches/)
    await compare('1,234.0')
    await says(/^The bill differs: it states 1234 kWh/)
    await compare('1,23,4')
    await says(/^Not compared/)
    expect(await page.getByRole('alert').textContent()).toMatch(/^Not compared: .* is not a number/)
    expect([await page.evaluate('checks'), await isTooWide(), await violations(page)]).toEqual([73, false, []])
  })

  it.each([
    ['an incomplete series', withGap, ''],
    ['a forged record', withForgery, ''],
    ['a forged record, without WebCrypto', withForgery, 'delete Crypto.prototype.subtle'],
  ])('uses the same wording as `etalon verify` for %s', async (_, series, script) => {
    await open(series(), script)
    await says(/^The (signed|file)/)
    const printed = (await verify()).stdout.replaceAll(/\s+/g, ' ')
    const shown = await page.locator('h1, .bill-report .card > dl dd, .bill-report li').allTextContents()
    expect(shown.length).toBeGreaterThan(9)
    // The command gives only the operator's id.
    expect(shown).toContain('Organization 0 (org0)')
    for (const text of shown) expect(printed).toContain(text.replace('Organization 0 (org0)', 'org0'))
  })

  it("rejects a series if a newer proof shows that the meter's key was revoked", async () => {
    await open(GOOD)
    const meter = household(0).event('revoked', 0, { key: 1 })
    writeFileSync(at('state.json'), stateFile(`pki/instruments/${meter.id}`, meter.state, 2_000, Date.UTC(2026, 5)))
    await choose('state.json')
    await says(/^The file is not valid/)
    expect((await verify('--proof', at('state.json'))).stdout).toMatch(/^NOT VALID.*not-entitled/s)
  })

  it('refuses a series that was modified or is too large', async () => {
    await open(GOOD.replace('4730.6', '4730.5'))
    await says(/^The series is not proven: it was changed/)
    await page.getByText('not those that the operator committed to').waitFor()
    writeFileSync(at('large.json'), GOOD)
    truncateSync(at('large.json'), SERIES_LENGTH_MAX + 1)
    await choose('large.json')
    await says(/^large.json is larger than 32 MiB/)
  })

  it('works in German on a published page, which needs only the series file and ignores a genesis file', async () => {
    await inProcess('genesis', at('genesis.json'), '--page', at('published.html'))
    await page?.close()
    page = await browser.newPage({ viewport: { width: 390, height: 800 }, timezoneId: 'UTC', locale: 'de-DE' })
    await page.goto(pathToFileURL(at('published.html')).href)
    const pick = (name: string) => page.getByLabel('Dateien wählen').setInputFiles(at(name))
    const ask = async (fields: Record<string, string>) => {
      for (const [label, text] of Object.entries(fields)) await page.getByLabel(label).fill(text)
      await page.getByRole('button', { name: 'Vergleichen' }).click()
    }
    await pick('genesis.json')
    await says(/wurde nicht verwendet/)
    writeFileSync(at('series.json'), GOOD)
    await pick('series.json')
    await says(/^Die signierten Messwerte ergeben 28,8 kWh/)
    await page.getByText('Weitere Angaben').click()
    await ask({
      'Erster Tag': '2026-03-02',
      'Letzter Tag': '2026-03-02',
      'Energie laut Rechnung': '9,6',
      Zählernummer: 'M-1',
    })
    await says(/^Die Rechnung stimmt: Die signierten Messwerte ergeben 9,6 kWh/)
    await ask({ Zählernummer: 'M-2' })
    await says(/lassen sich nicht prüfen/)
    writeFileSync(at('changed.json'), GOOD.replace('4730.6', '4730.5'))
    await pick('changed.json')
    await says(/^Die Reihe ist nicht bewiesen: Die Datei wurde nachträglich verändert/)
    expect([await isTooWide(), await violations(page)]).toEqual([false, []])
  })

  it('confirms the energy of one charging session in a series that hides other records', async () => {
    await open(ofDriver())
    await says(/it hides other records/)
    await page.getByLabel('The bill is for').selectOption({ index: 1 })
    await compare('')
    await says(/^The meter signed [\d.]+ kWh for this charging session/)
    expect(await page.locator('.headline.good').count()).toBe(1)
  })

  it('preselects the charging session if there is only one, and shows its times and card number', async () => {
    await open(seriesText(oneCharge(), START_MS, START_MS + DAY_MS))
    const chosen = page.getByLabel('The bill is for').locator('option:checked')
    await expect.poll(() => chosen.textContent(), WAIT).toBe('1 Mar 2026, 09:00–10:00')
    expect(await page.locator('form input:visible').evaluateAll((all) => all.map(({ name }) => name))).toEqual([
      'billed',
    ])
    await compare('18,432')
    await says(/^The bill matches: the meter signed 18.432 kWh for this charging session/)
    expect(await page.getByText('04A1A1A1A1').count()).toBe(1)
    await page.getByLabel('Your card number').fill('04B2')
    await compare('18,432')
    await says(/cannot be checked/)
  })

  it("checks a single OCMF record against a bill, and shows success only with the meter's own public key", async () => {
    await open(GOOD)
    writeFileSync(at('charge.ocmf'), oneCharge().records[1]?.record.message ?? '')
    await choose('charge.ocmf')
    await says(/^Enter the public key/)
    const ask = async (key: number, billed: string) => {
      await page.getByLabel('Meter public key').fill(meterKey(key).key)
      await compare(billed)
    }
    await ask(2, '18.43')
    await says(/without a valid signature/)
    await ask(1, '19.43')
    await says(/^The bill differs/)
    await ask(1, '18.43')
    await says(/^The bill matches/)
    expect([await page.locator('.headline.good').count(), await isTooWide()]).toEqual([1, false])
  })

  it('leaves a charging session undecided until the user confirms the key in its file', async () => {
    await open(GOOD)
    const save = (name: string, message: string, key: string): void =>
      writeFileSync(
        at(name),
        `<values><value><signedData>${message}</signedData><publicKey>${key}</publicKey></value></values>`,
      )
    save('own.xml', oneCharge().records[1]?.record.message ?? '', meterKey(1).key)
    await choose('own.xml')
    await says(/^Not decided: the signatures are good/)
    await compare('19.43')
    await says(/^The bill differs/)
    await compare('18.43')
    await says(/^Not decided/)
    const shown = await page.locator('.file-key code').textContent()
    expect([shown?.replaceAll(' ', '').toLowerCase(), await isTooWide()]).toEqual([meterKey(1).key, false])
    await page.getByLabel('I compared it').check()
    await says(/^The bill matches/)
    expect([await page.locator('.headline.good').count(), await violations(page)]).toEqual([1, []])

    await compare('')
    const values = [{ signed_data: oneCharge().records[1]?.record.message }]
    const signed = {
      id: 'C-1',
      total_energy: 18.432,
      signed_data: { public_key: meterKey(1).key, signed_values: values },
    }
    for (const [records, verdict] of [
      [[{ ...signed, total_energy: 30 }], /^Charge detail records in this file differ/],
      [[signed, { id: 'C-2', total_energy: 80 }], /^Not decided: the signed values do not confirm 1 of the 2/],
    ] as const) {
      writeFileSync(at(`cdr-${records.length}.json`), JSON.stringify(records))
      await choose(`cdr-${records.length}.json`)
      await says(verdict)
    }
  })

  it('adds up several series and compares the total with the billed energy', async () => {
    await open(GOOD)
    writeFileSync(at('next.json'), seriesText(household(4), START_MS + 3 * DAY_MS, START_MS + 4 * DAY_MS))
    await choose('series.json', 'next.json')
    await says(/^All 2 files are valid/)
    await compare('38.4')
    await says(/^The bill matches the signed readings of 38.4 kWh/)
  })

  it('fits a phone screen when it is saved as a page by `etalon verify --page`', async () => {
    await open(withGap())
    await verify('--billed', '30 kWh', '--page', at('page.html'))
    await page.goto(pathToFileURL(at('page.html')).href)
    await says(/^The bill differs.*incomplete/)
    expect([await page.locator('svg rect').count(), await isTooWide(), await violations(page)]).toEqual([4, false, []])
  })
})
