import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { makeMeter, proposal } from '../../../src/apps/demo/meter.js'
import { isInstalled, launchBrowser, violations } from '../../support/browser.js'
import { Nodes } from '../../support/processes.js'

const [NMI, NOTIFIED, MAKER, UTILITY] = [0, 1, 2, 3]
const DAY_MS = 86_400_000

describe.skipIf(!isInstalled)('with pki 2.2.0, the dashboard', () => {
  let network: Nodes
  let browser: Browser
  let page: Page

  beforeAll(async () => {
    ;[network, browser] = await Promise.all([Nodes.start(1, { organizations: 4 }), launchBrowser()])
    const submit = async (organization: number, method: string, args: object) =>
      expect(await network.client(0, organization).submit('pki', method, args as never)).toMatchObject({ code: '' })
    const ago = (days: number) => Date.now() - days * DAY_MS
    for (const instrument of ['old', 'new']) {
      await submit(MAKER, 'propose', { ...proposal('maker', makeMeter(instrument)), operator: 'utility', serial: '42' })
      await submit(NOTIFIED, 'endorse', { instrument })
    }
    const instrument = 'new'
    await submit(NOTIFIED, 'correctEndorsement', { instrument, sinceMs: ago(30), reason: 'in use before' })
    await submit(NMI, 'correctSerial', { instrument, serial: 'S/<b>7', reason: 'misread' })
    await submit(NMI, 'setVerification', { instrument, sinceMs: ago(30), untilMs: ago(1) })
    await submit(UTILITY, 'exchange', { instrument: 'old', successor: instrument, sinceMs: ago(10) })
    await submit(UTILITY, 'transfer', { instrument, operator: 'nmi' })
    for (const archive of [1, 2]) await submit(UTILITY, 'openArchive', { archive, id: `${archive}`.repeat(64) })
    page = await browser.newPage()
    page.setDefaultTimeout(120_000)
  })

  afterAll(async () => {
    await browser?.close()
    await network?.close(false)
  })

  test('finds an instrument by its serial number, and shows its corrections, transfer and verification period', async () => {
    await page.goto(`${network.url(0)}/#/instruments`)
    await page.getByRole('link', { name: 'old', exact: true }).waitFor()
    await page.getByLabel('Serial number').fill('S/<b>7')
    await page.getByRole('button', { name: 'Find' }).click()
    await page.getByRole('link', { name: 'old', exact: true }).waitFor({ state: 'detached' })
    await page.getByRole('link', { name: 'new', exact: true }).click()
    await page.getByText('Its verification period ended on').waitFor()
    for (const text of ['Serial number 42 → S/<b>7', 'utility → nmi', 'previously endorsed since']) {
      await page.getByRole('cell', { name: text }).waitFor()
    }
    expect(await violations(page)).toEqual([])
    await page.getByRole('link', { name: 'old', exact: true }).first().click()
    await page.getByText('old may not sign readings: retired').waitFor()
  })

  test('finds an instrument by serial number even if it is missing from the serial number index', async () => {
    await page.route('**/v1/query/pki/bySerial', (route) => route.fulfill({ json: { height: 1, value: [] } }))
    await page.goto(`${network.url(0)}/#/instrument/42`)
    await page.getByRole('heading', { name: 'Instruments with this serial number' }).waitFor()
    await page.getByRole('link', { name: 'old', exact: true }).waitFor()
    expect(await page.getByRole('link', { name: 'new', exact: true }).count()).toBe(0)
  })

  test('lists the archives, and warns about an archive that has had no recent closing', async () => {
    await page.goto(`${network.url(0)}/#/overview`)
    await page.getByRole('cell', { name: 'current' }).waitFor()
    await page.getByRole('cell', { name: 'ended' }).waitFor()
    expect(await page.getByText('has had no closing').count()).toBe(0)
    await page.clock.setFixedTime(Date.now() + 3 * DAY_MS)
    await page.reload()
    await page.getByRole('alert').getByText('Archive 2 of utility has had no closing since').waitFor()
  })
})
