import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'csv-parse/sync'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { makeMeter, proposal } from '../../../src/apps/demo/meter.ts'
import { inProcess } from '../../cli/support.ts'
import { isInstalled, launchBrowser, violations } from '../../support/browser.ts'
import { RealNetwork } from '../../support/real-network.ts'

const [NMI, NOTIFIED, MAKER, UTILITY] = [0, 1, 2, 3]
const DAY_MS = 86_400_000

describe.skipIf(!isInstalled)('the dashboard', () => {
  let network: RealNetwork
  let browser: Browser
  let page: Page

  const submit = async (organization: number, method: string, args: object) =>
    expect(await network.client(0, organization).submit('pki', method, args as never)).toMatchObject({ code: '' })

  beforeAll(async () => {
    ;[network, browser] = await Promise.all([RealNetwork.start(1, { organizations: 4 }), launchBrowser()])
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
    await network?.close()
  })

  test('finds an instrument by its serial number, and shows its corrections, transfer and verification period', async () => {
    await page.goto(`${network.node(0).url}/#/instruments`)
    await page.getByRole('link', { name: 'old', exact: true }).waitFor()
    await page.getByLabel('Serial number').fill('S/<b>7')
    await page.getByRole('button', { name: 'Find' }).click()
    await page.getByRole('link', { name: 'old', exact: true }).waitFor({ state: 'detached' })
    await page.getByRole('link', { name: 'new', exact: true }).click()
    await page.getByText('Its verification period ended on').waitFor()
    for (const text of [
      'Serial number 42 → S/<b>7',
      'Utility and Market Surveillance → National Metrology Institute',
      'previously endorsed since',
    ]) {
      await page.getByRole('cell', { name: text }).waitFor()
    }
    expect(await violations(page)).toEqual([])
    await page.getByRole('link', { name: 'old', exact: true }).first().click()
    await page.getByText('old may not sign readings: retired').waitFor()
  })

  test('finds an instrument by serial number even if it is missing from the serial number index', async () => {
    await page.route('**/v1/query/pki/bySerial?*', (route) => route.fulfill({ json: { height: 1, value: [] } }))
    await page.goto(`${network.node(0).url}/#/instrument/42`)
    await page.getByRole('heading', { name: 'Instruments with this serial number' }).waitFor()
    await page.getByRole('link', { name: 'old', exact: true }).waitFor()
    expect(await page.getByRole('link', { name: 'new', exact: true }).count()).toBe(0)
  })

  test("shows a withdrawn type on its instruments' pages, and lists them on its own page and in a CSV file", async () => {
    const [approval, reason] = ['DE-27/1', 'reads 4 % <i>high</i>']
    const meter = (id: string) => ({ ...proposal('maker', makeMeter(id)), type: 'heat meter' })
    const type = { type: 'heat meter', manufacturer: 'maker', documentHash: 'a'.repeat(64) }
    for (const id of [approval, 'DE-27/2']) await submit(NOTIFIED, 'approveType', { ...type, approval: id })
    for (const id of ['h-1', 'h-2']) await submit(MAKER, 'propose', { ...meter(id), approval, serial: `=${id}` })
    await submit(MAKER, 'propose', { ...meter('h-3'), approval: 'DE-27/2' })
    await submit(MAKER, 'propose', meter('h-4'))
    await submit(NOTIFIED, 'endorse', { instrument: 'h-1' })
    const client = network.client(0, NOTIFIED)
    const { height } = await client.submit('pki', 'withdrawType', { approval, reason })
    await client.state(`pki/approvals/${approval}`, { minHeight: height })

    await page.goto(`${network.node(0).url}/#/instruments`)
    await page.getByRole('link', { name: 'Type approvals' }).click()
    await page.getByRole('region', { name: 'Type approvals' }).getByRole('row').nth(1).getByText(reason).waitFor()
    await page.goto(`${network.node(0).url}/#/instrument/h-1`)
    await page.getByRole('status').getByText('h-1 may sign readings').waitFor()
    await page
      .getByRole('status')
      .getByText(/withdrawn by Notified Body on .*: reads 4 %/)
      .waitFor()
    await page.getByRole('link', { name: approval }).click()
    await page.getByText('Installed instruments stay valid').waitFor()
    await page.getByRole('link', { name: 'h-2' }).waitFor()
    expect(await page.locator('.figures > div').allTextContents()).toEqual([
      ...['Instruments2', 'active1', 'proposed1'],
      expect.stringMatching(/^Without an approval1same/),
    ])
    expect(await violations(page)).toEqual([])
    const [file] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: 'CSV' }).click()])
    expect(parse(readFileSync(await file.path()), { bom: true, columns: true })).toMatchObject([
      { instrument: 'h-1', serial: "'=h-1", operator: 'maker', status: 'active' },
      { instrument: 'h-2', status: 'proposed' },
    ])
    const key = join(network.folder, 'notified/admin.key.json')
    const target = ['--url', network.node(0).url, '--genesis', network.genesisPath, '--key', key]
    const recall = ['meter', 'suspend', '--list', await file.path(), '--reserved', '--reason', 'recall', ...target]
    expect(await inProcess(...recall)).toMatchObject({ exit: 0 })
    await page.reload()
    await page.getByRole('row', { name: /^h-1 .* suspended/ }).waitFor()
    await page.goto(`${network.node(0).url}/#/approval/none`)
    await page.getByText('There is no type approval none').waitFor()
  })

  test('shows a rejected meter as rejected, and never with a broken seal', async () => {
    const instrument = 'h-3'
    await submit(NOTIFIED, 'endorse', { instrument })
    await submit(NMI, 'inspect', { instrument, passed: false })
    for (const [address, shown] of [
      ['instrument/h-3', /Must not be used: rejected.*h-3 may not sign readings: rejected.*Keys.*rejected/],
      ['approval/DE-27%2F2', /h-3.*rejected/],
      ['instruments', /h-3heat meter[^-]*rejected––rejected/],
    ] as const) {
      await page.goto(`${network.node(0).url}/#/${address}`)
      await page.locator('main', { hasText: shown }).waitFor()
      expect(
        await page
          .getByText(/seal.broken/)
          .and(page.locator(':not(option)'))
          .count(),
      ).toBe(0)
    }
  })

  test('lists the archives, and warns about an archive that has had no recent closing', async () => {
    await page.goto(`${network.node(0).url}/#/network`)
    await page.getByRole('cell', { name: 'current' }).waitFor()
    await page.getByRole('cell', { name: 'ended' }).waitFor()
    expect(await page.getByText('has had no closing').count()).toBe(0)
    await page.clock.setFixedTime(Date.now() + 3 * DAY_MS)
    await page.reload()
    await page
      .getByRole('alert')
      .getByText('Archive 2 of Utility and Market Surveillance has had no closing since')
      .waitFor()
  })
})
