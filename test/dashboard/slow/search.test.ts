import { execFile } from 'node:child_process'
import { copyFileSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { makeMeter, proposal } from '../../../src/apps/demo/meter.ts'
import { isInstalled, launchBrowser, violations } from '../../support/browser.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { surveyStations } from '../../support/surveyed-stations.ts'
import { overflowing, PHONE } from '../page-width.ts'

const [NMI, NOTIFIED, MAKER] = [0, 1, 2]
const PROGRAM = join(import.meta.dirname, '../../../dist/bundle/cli/main.js')

let network: RealNetwork
let browser: Browser
let page: Page
let transaction: string

async function submit(organization: number, contract: string, method: string, args: object) {
  const receipt = await network.client(0, organization).submit(contract as 'pki', method, args as never)
  expect(receipt.code).toBe('')
  await network.node(0).reaches(receipt.height)
  return receipt
}

async function open(address: string): Promise<void> {
  await page.goto('about:blank')
  await page.goto(`${network.node(0).url}/#/${address}`)
}

async function search(text: string): Promise<void> {
  const box = page.getByRole('searchbox', { name: 'Search by id' })
  await box.fill(text)
  await box.press('Enter')
}

/** Returns the matches of a search that offers a choice. */
async function offered(text: string): Promise<string[]> {
  await search(text)
  await page.getByRole('heading', { name: `Search for “${text}”` }).waitFor()
  await page.getByText('Still searching').waitFor({ state: 'detached' })
  return page.locator('.matches a').allTextContents()
}

/** Changes the replica's status for the pages that are opened next. */
const withStatus = (changes: object) =>
  page.route('**/v1/status', async (route) => {
    const response = await route.fetch()
    await route.fulfill({ response, json: { ...(await response.json()), ...changes } })
  })

describe.skipIf(!isInstalled)('the dashboard', () => {
  beforeAll(async () => {
    ;[network, browser] = await Promise.all([RealNetwork.start(1, { organizations: 4 }), launchBrowser()])
    await surveyStations(network)
    const type = { type: 'heat meter', manufacturer: 'maker', documentHash: 'a'.repeat(64) }
    ;({ transaction } = await submit(NOTIFIED, 'pki', 'approveType', { ...type, approval: 'DE-27/T1' }))
    for (const [id, serial] of [
      ['87654321', 'SN-001499'],
      ['2', '0042'],
      ['a-2', 'Ä-7'],
    ] as const)
      await submit(MAKER, 'pki', 'propose', { ...proposal('maker', makeMeter(id)), serial })
    await submit(NMI, 'pki', 'enter', { instrument: 'nmi::4711', type: 'scale', serial: '60012345' })
    page = await browser.newPage()
    page.setDefaultTimeout(120_000)
  })

  afterAll(async () => {
    await browser?.close()
    await network?.close()
  })

  test('opens the one thing that a search can mean', async () => {
    await open('organizations')
    for (const [text, address] of [
      ['87654321', 'instrument/87654321'],
      ['0042', 'instrument/2'],
      [' sn-001499 ', 'instrument/87654321'],
      ['ä-7', 'instrument/a-2'],
      ['4711', 'instrument/nmi%3A%3A4711'],
      ['de-27/t1', 'approval/DE-27%2FT1'],
      ['posto  HILLY', 'fuel/stations?register=sp&station=sp%2Fhilly'],
      [transaction.toUpperCase(), `transaction/${transaction}`],
      ['pki/instruments/a-2', 'state/pki%2Finstruments%2Fa-2'],
    ] as const) {
      await search(text)
      await page.waitForURL(`${network.node(0).url}/#/${address}`)
    }
    await page.goBack()
    expect(page.url()).toContain(transaction)
  })

  test('offers each of several matches, the exact ones first', async () => {
    await open('organizations')
    expect(await offered('2')).toEqual(['2', '87654321', 'a-2', 'nmi::4711', 'DE-27/T1', 'Posto hilly', 'Block 2'])
    expect(await violations(page)).toEqual([])
    expect(await offered('"100%\\')).toEqual([])
    await page.getByText('Nothing matches this search.').waitFor()
    await open('fuel/stations?place=campin')
    await page.locator('.matches').getByRole('link', { name: 'Posto hilly' }).click()
    await page.getByRole('heading', { name: 'Station sp/hilly' }).waitFor()
  })

  test('says what a search left out, and then neither opens a match nor denies one', async () => {
    await page.route('**/v1/query/fuel/listedStations?*', (route) => route.fulfill({ status: 502 }))
    await open('organizations')
    expect(await offered('87654321')).toEqual(['87654321'])
    await page.getByText('Not searched: HTTP 502').waitFor()
    expect(await offered('nowhere')).toEqual([])
    expect(await page.getByText('Nothing matches').count()).toBe(0)
    await page.unrouteAll()
  })

  test('finds an exact id among more matches than it loads, also before pki 2.4.0', async () => {
    const many = (count: number, from = 0) =>
      Array.from({ length: count }, (_, i) => ({ instrument: `1-2-${from + i}`, type: 'scale' }))
    await page.route('**/v1/query/pki/register*', async (route) => {
      const answer = await (await route.fetch()).json()
      await route.fulfill({ json: { ...answer, value: { ...answer.value, instruments: many(1_001) } } })
    })
    await open('organizations')
    expect((await offered('2'))[0]).toBe('2')
    await page.getByText('More than 1,000 instruments match').waitFor()

    const json = { status: 404, code: 'runtime/unknown-query', detail: 'pki has no query register' }
    await page.route('**/v1/query/pki/register*', (route) =>
      route.fulfill({ status: 404, contentType: 'application/problem+json', json }),
    )
    expect(await offered('sn-0014')).toEqual(['87654321'])
    let pages = 0
    await page.route(/v1\/entries\?prefix=pki%2Finstruments/, (route) => {
      const entries = many(100, 100 * pages++).map((value) => ({ key: value.instrument, value }))
      return route.fulfill({ json: { height: 1, entries } })
    })
    expect(await offered('sn-001499')).toEqual(['87654321'])
    await page.getByText('Only the first 5,000 instruments were searched').waitFor()
    expect(pages).toBe(51)
    await page.unrouteAll()
  })

  test('says what a proposal changes, leads to it, and shows a command that votes', async () => {
    const changes = [{ kind: 'expel', organization: 'maker' }]
    const admin = network.client(0, NMI)
    const args = { title: 'housekeeping', changes, expiresMs: Date.now() + 3_600_000 }
    const { result } = await admin.submit('governance', 'propose', args as never)
    const id = (result as { readonly proposal: number }).proposal
    await open('home')
    const item = page.getByRole('region', { name: 'Awaiting your vote' }).getByRole('listitem')
    await item.getByText(/^National Metrology Institute proposes: expel .+ \(maker\)\.$/).waitFor()
    const [approve = '', reject] = await item.locator('code').allTextContents()
    expect(reject).toBe(approve.replace('--approve', '--reject'))
    await item.getByRole('link', { name: `Proposal ${id}` }).click()
    await page.getByRole('heading', { name: `Proposal ${id} by National Metrology Institute, open until` }).waitFor()
    await page.getByText('Approvals: 0 of 1 needed.').waitFor()
    await page.setViewportSize(PHONE)
    expect(await overflowing(page)).toEqual([])
    await page.setViewportSize({ width: 1_280, height: 720 })

    const cwd = join(network.folder, 'voter')
    mkdirSync(cwd)
    copyFileSync(network.genesisPath, join(cwd, 'genesis.json'))
    copyFileSync(network.adminKeyFile('nmi'), join(cwd, 'admin.key.json'))
    await promisify(execFile)(process.execPath, [PROGRAM, ...String(reject).split(' ').slice(1)], { cwd })
    await page.getByText('rejected', { exact: true }).waitFor()
    expect(await page.locator('.command').count()).toBe(0)
  })

  test('calls an open proposal expired once its time has passed', async () => {
    const args = {
      title: 'late',
      changes: [{ kind: 'expel', organization: 'utility' }],
      expiresMs: Date.now() + 60_000,
    }
    await submit(NMI, 'governance', 'propose', args)
    await withStatus({ timeMs: Date.now() + 120_000 })
    await open('governance?status=expired')
    await page
      .getByRole('row')
      .filter({ hasText: /late.*expired/ })
      .waitFor()
    expect(await page.locator('.command').count()).toBe(0)
    await page.unrouteAll({ behavior: 'ignoreErrors' })
  })

  test('explains every malformed address', async () => {
    for (const [address, text] of [
      ['state/100%', /100%|not proven/],
      ['instrument/100%', '100%'],
      ['block/..%2Fstatus', 'is not a block height'],
      ['governance/x', 'There is no proposal x.'],
      ['contracts/nope', 'There is no contract nope.'],
    ] as const) {
      await open(address)
      await page.locator('main').getByText(text).first().waitFor()
    }
  })

  test("shows developers working examples and methods' arguments, and names a mistyped argument", async () => {
    await open('api')
    const example = await page.locator('pre', { hasText: '/v1/entries' }).textContent()
    expect((await fetch(String(/"(.*)"/.exec(example ?? '')?.[1]))).status).toBe(200)
    await open('contracts/pki')
    const operation = (name: string) => page.locator('details', { has: page.locator(`strong:text-is("${name}")`) })
    expect(await operation('withdrawType').textContent()).toContain('reason: string (required)')
    await operation('instruments').locator('summary').click()
    await operation('instruments').getByLabel('limit').fill('two')
    await operation('instruments').getByRole('button').click()
    await page.getByText('limit must be a number').waitFor()
  })

  test('keeps the list of blocks still while it is paused', async () => {
    await open('blocks')
    const block = (height: number) => page.getByRole('link', { name: String(height), exact: true })
    await block(1).waitFor()
    await page.getByRole('button', { name: 'Pause' }).click()
    const { height } = await submit(NMI, 'logbook', 'record', { category: 'c', subject: 's', payload: 'p' })
    await page.waitForResponse(async (it) => it.url().endsWith('/status') && (await it.json()).finalized >= height)
    expect(await block(height).count()).toBe(0)
    await page.getByRole('button', { name: 'Show new blocks' }).click()
    await block(height).waitFor()
    await open('logbook')
    await page.getByRole('cell', { name: 'National Metrology Institute, ' }).waitFor()
  })

  test('warns when the network can spare no replica, and drops the round trips of a silent one', async () => {
    const peers = ['notified', 'maker', 'utility'].map((organization, i) => ({
      ...{ replica: i + 1, organization, connected: true, accepted: 1 },
      ...{ roundTripMs: 771 + i, roundTrips: [{ replica: 3, ms: 773 }] },
    }))
    const silentMembers = [{ replica: 3, organization: 'utility', why: 'away' }]
    await withStatus({ peers, silentMembers, voting: 3, votesNeeded: 3 })
    await open('network')
    await page.locator('.headline.warning').getByText('One more failure stalls the network: 3 of 4').waitFor()
    const cells = await page.getByRole('cell', { name: /^77\d( ms)?$/ }).allTextContents()
    expect(cells).toEqual(['771 ms', '772 ms', '771', '772'])
    await page.unrouteAll({ behavior: 'ignoreErrors' })
  })
})
