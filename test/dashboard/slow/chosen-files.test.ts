import { writeFileSync } from 'node:fs'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { DAY_MS, GENESIS, START_MS, seriesText, stateFile } from '../../apps/bills/series/operator.ts'
import { recoveryFiles } from '../../apps/evidence/proofs/make-recovery.ts'
import { firstDays, household, ofDriver, withForgery, withGap } from '../../cli/bill-support.ts'
import { inProcess, temporaryFolder } from '../../cli/support.ts'
import { isInstalled, launchBrowser, violations } from '../../support/browser.ts'
import { exportXml, IMPORT, SmartMeterGateway } from '../../support/smart-meter.ts'
import { overflowing, PHONE } from '../page-width.ts'

/** "Check a bill" shows what follows from the listed files and the form, and agrees with `etalon verify`. */

const ALONE = new URL('../../../dist/dashboard/verify.html', import.meta.url).href
const at = temporaryFolder()
let browser: Browser
let page: Page

const cut = (text: string): string => text.slice(0, text.length * 0.6)

/** `genesis` is the network of the series and the gateway, and `founded` that of the receipts. */
async function writeFiles(): Promise<void> {
  const { genesis, kept, lost } = await recoveryFiles()
  const gateway = new SmartMeterGateway()
  const xml = exportXml({ [IMPORT]: [0, 12, 24].map((it) => gateway.reading(it)) })
  const series = firstDays(household(1), 1)
  const meter = household(0)
  const proofOf = (height: number) => stateFile(`pki/instruments/${meter.id}`, meter.state, height, Date.UTC(2026, 5))
  const active = proofOf(1_500)
  meter.event('revoked', 0, { key: 1 })
  const files = {
    genesis: GENESIS,
    founded: JSON.stringify(genesis),
    series,
    next: seriesText(household(2), START_MS + DAY_MS, START_MS + 2 * DAY_MS),
    gap: withGap(),
    forged: withForgery(),
    sessions: ofDriver(),
    active,
    revoked: proofOf(2_000),
    export: xml,
    gateway: gateway.proof(),
    'other-gateway': new SmartMeterGateway().proof(),
    receipt: kept.receipt,
    later: lost.receipt,
    state: kept.state,
    record: kept.batchRecord(kept.state),
    fleet: kept.fleetRecord(kept.state),
    'altered-series': series.replace(/"RV\\":(\d)/, '"RV\\":1$1'),
    'altered-receipt': kept.receipt.replace('"height": ', '"height": 1'),
    'altered-record': kept.batchRecord(kept.state).replace('"42"', '"43"'),
    'altered-proof': active.replace('"height":1500', '"height":1501'),
    'altered-export': xml.replace('41230000', '41230900'),
    'altered-middle': xml.replace('41290000', '41290900'),
    'newer-receipt': kept.receipt.replace('etalon-receipt-1', 'etalon-receipt-2'),
    'bill.pdf': '%PDF-1.7',
    empty: '',
    'cut-ocmf': cut(meter.records[0]?.record.message ?? ''),
  }
  for (const [name, text] of Object.entries(files)) writeFileSync(at(name), text)
  for (const name of ['genesis', 'series', 'active', 'export', 'receipt', 'record'] as const)
    writeFileSync(at(`cut-${name}`), cut(files[name]))
}

const choose = (...names: readonly string[]) =>
  page.locator('input[type=file]').setInputFiles(names.map((it) => at(it)))
const listed = () => page.locator('.chosen b').allTextContents()
const remove = (name: string) => page.getByRole('button', { name: `Remove ${name}`, exact: true }).click()
const clear = () => page.locator('.chosen button').evaluateAll((all) => all.map((it) => (it as HTMLElement).click()))

/** Waits for the verdict, which unlike a progress message does not end in an ellipsis. */
async function verdict(): Promise<{ readonly tone: string; readonly text: string; readonly note: string }> {
  const found = await page.waitForFunction(() => {
    const { className, children } = document.querySelector('.headline') as Element
    const [text = '', note = ''] = Array.from(children, (it) => it.textContent)
    return !text.endsWith('…') && { tone: className.split(' ')[1] || 'open', text, note }
  })
  return (await found.jsonValue()) as Awaited<ReturnType<typeof verdict>>
}

async function compare(billed: string): Promise<void> {
  await page.locator('[name=billed]').fill(billed)
  await page.locator('[name=billed]').press('Enter')
}

async function open(language = 'en'): Promise<void> {
  await page.goto('about:blank')
  await page.goto(`${ALONE}#lang=${language}`)
}

const orders = (names: readonly string[]): readonly string[][] =>
  names.length === 0 ? [[]] : names.flatMap((it) => orders(names.filter((o) => o !== it)).map((rest) => [it, ...rest]))

/** Runs `etalon verify` on a file, a genesis and perhaps a proof. */
async function verify([file = '', genesis = '', proof]: readonly string[], ...more: readonly string[]) {
  const flags = [...(proof === undefined ? [] : ['--proof', at(proof)]), ...more]
  const run = await inProcess('verify', at(file), '--genesis', at(genesis), ...flags)
  return { exit: run.exit, printed: `${run.stdout} ${run.stderr}`.replaceAll(/\s+/g, ' ') }
}

/** Each cause: how the command reports it, and the page's words in English, German and Portuguese. */
const CAUSES = {
  foreign: [/other-network/, /another network/, /anderen Netz/, /rede diferente/],
  altered: [/not-proven/, /was changed after/, /nachträglich verändert/, /foi alterado depois/],
  cut: [/not (valid )?JSON|cut off|not a state file|malformed/, /cut off/, /abgeschnitten/, /truncado/],
  newer: [/release\/newer/, /newer release/, /neueren Version/, /versão mais recente/],
  old: [/proof\/too-old/, /older than/, /älter als/, /mais antiga/],
  empty: [/it is empty/, /is empty/, /ist leer/, /está vazio/],
} as const

const FAILURES: readonly (readonly [keyof typeof CAUSES, ...string[]])[] = [
  ...['receipt', 'record', 'fleet', 'state'].map((it) => ['foreign', it, 'genesis'] as const),
  ['foreign', 'series', 'founded'],
  ['foreign', 'export', 'founded', 'gateway'],
  ['altered', 'altered-receipt', 'founded'],
  ['altered', 'altered-record', 'founded'],
  ['altered', 'altered-series', 'genesis'],
  ['altered', 'series', 'genesis', 'altered-proof'],
  ...['receipt', 'record'].map((it) => ['cut', `cut-${it}`, 'founded'] as const),
  ['cut', 'cut-series', 'genesis'],
  ['cut', 'cut-export', 'genesis', 'gateway'],
  ['cut', 'series', 'cut-genesis'],
  ['cut', 'series', 'genesis', 'cut-active'],
  ['newer', 'newer-receipt', 'founded'],
  ['old', 'later', 'founded', 'state'],
  ['empty', 'empty', 'genesis'],
]

describe.skipIf(!isInstalled)('the files of the verification page', () => {
  beforeAll(async () => {
    ;[browser] = await Promise.all([launchBrowser(), writeFiles()])
    page = await browser.newPage({ viewport: PHONE, timezoneId: 'UTC' })
    page.setDefaultTimeout(120_000)
  })
  afterAll(() => browser?.close())

  it('give the verdict of `etalon verify`', async () => {
    await open()
    for (const [tone, billed, ...names] of [
      ['good', '', 'receipt', 'founded', 'state'],
      ['good', '', 'record', 'founded'],
      ['good', '', 'fleet', 'founded'],
      ['good', '9.6', 'series', 'genesis', 'active'],
      ['bad', '9.6', 'series', 'genesis', 'revoked'],
      ['bad', '12', 'series', 'genesis'],
      ['open', '28.8', 'gap', 'genesis'],
      ['bad', '28.8', 'forged', 'genesis'],
      ['good', '12', 'export', 'genesis', 'gateway'],
      ['bad', '12', 'altered-export', 'genesis', 'gateway'],
    ] as const) {
      await clear()
      await choose(...names)
      if (billed !== '') await compare(billed)
      const shown = await verdict()
      const { exit, printed } = await verify(names, ...(billed === '' ? [] : ['--billed', `${billed} kWh`]))
      expect([shown.tone, exit], names.join()).toEqual([tone, tone === 'bad' ? 1 : 0])
      expect(printed, names.join()).toContain(billed === '' ? 'valid' : shown.text)
    }
  })

  it('leave an export undecided if the proof lacks its key, as `etalon verify` does', async () => {
    await open()
    for (const proof of ['other-gateway', 'active']) {
      const names = ['export', 'genesis', proof]
      await clear()
      await choose(...names)
      const { tone, text, note } = await verdict()
      const { exit, printed } = await verify(names)
      expect([tone, exit, await page.getByLabel('I compared it').count()]).toEqual(['open', 1, 0])
      expect(note).toContain(`Compared with ${proof}.`)
      expect(printed).toMatch(/^NOT DECIDED: the key is not in the proof/)
      expect(printed).toContain(text)
    }
  })

  it('name organizations as the genesis document does', async () => {
    await open()
    for (const names of [['series'], ['export', 'gateway'], ['active']]) {
      await clear()
      await choose('genesis', ...names)
      await verdict()
      const mentions = (await page.locator('main').innerText()).match(/(Organization 0 \()?org0/g)
      expect(new Set(mentions), names.join()).toEqual(new Set(['Organization 0 (org0']))
    }
  })

  it('fail with the cause that `etalon verify` gives, in every language', async () => {
    for (const [cause, ...names] of FAILURES) {
      const { exit, printed } = await verify(names)
      expect.soft([exit > 0, printed], names.join()).toEqual([true, expect.stringMatching(CAUSES[cause][0])])
    }
    for (const [index, language] of ['en', 'de', 'pt'].entries()) {
      await open(language)
      for (const [cause, ...names] of FAILURES) {
        await clear()
        await choose(...names)
        const { tone, text, note } = await verdict()
        const named = Object.entries(CAUSES).filter(([, words]) => words[index + 1]?.test(text))
        expect.soft([tone, ...named.map(([it]) => it)], text).toEqual([cause === 'old' ? 'open' : 'bad', cause])
        expect.soft(note, text).not.toMatch(/Unexpected|position \d|undefined/)
        if (cause === 'foreign') expect.soft(new Set(note.match(/[0-9a-f]{64}/g)).size, text).toBe(2)
      }
    }
    await choose('cut-ocmf')
    expect((await verdict()).text).toMatch(CAUSES.cut[3])
  })

  it.each([
    [['series', 'genesis', 'gateway', 'bill.pdf'], 'good', /^The signed readings add up to 9.6 kWh/],
    [['series', 'genesis', 'active', 'revoked'], 'bad', /^The file is not valid/],
    [['export', 'genesis', 'gateway'], 'good', /^The signed readings add up to 12 kWh/],
  ])('give the same verdict in every order: %j', async (names, tone, text) => {
    await open()
    await choose(...names)
    const together = await verdict()
    expect(together).toMatchObject({ tone, text: expect.stringMatching(text) })
    for (const order of orders(names)) {
      await clear()
      for (const name of order) await choose(name)
      expect([await verdict(), await listed()], order.join()).toEqual([together, names.toSorted()])
    }
  })

  it('use a proof only for its own instrument, and can be removed', async () => {
    await open()
    await choose('genesis', 'export', 'gateway', 'series')
    expect((await verdict()).text).toBe('All 2 files are valid.')
    await remove('export')
    expect(await verdict()).toMatchObject({ tone: 'good', note: expect.stringMatching(/Not used: gateway\.$/) })
    await page.getByText('It is the proof of smgw-1, and no proven reading here is from that instrument.').waitFor()
    expect([await overflowing(page), await violations(page)]).toEqual([[], []])
    await choose('revoked')
    expect((await verdict()).tone).toBe('bad')
    await remove('revoked')
    expect((await verdict()).tone).toBe('good')
    await choose('cut-receipt')
    expect([(await verdict()).tone, await listed()]).toEqual(['bad', ['cut-receipt', 'gateway', 'genesis']])
    await remove('genesis')
    expect((await verdict()).text).toMatch(/^The genesis document is missing/)
  })

  it('state in the headline that an export was altered, although its bill matches', async () => {
    await open()
    await choose('genesis', 'altered-middle', 'gateway')
    await compare('12')
    expect((await verdict()).text).toMatch(
      /^The file is not valid: a reading's signature is wrong.* The bill matches the signed readings of 12 kWh.$/,
    )
  })

  it('keep the billed amount, and never show a verdict beside another amount', async () => {
    await open()
    await choose('export')
    await compare('12')
    await choose('gateway')
    await choose('genesis', 'bill.pdf')
    const matches = { tone: 'good', text: expect.stringMatching(/^The bill matches/) }
    expect(await verdict()).toMatchObject({ ...matches, note: expect.stringContaining('Not used: bill.pdf') })
    await page.locator('[name=billed]').fill('18,')
    expect(await verdict()).toMatchObject({ tone: 'open', text: 'Not compared yet. Press Compare.' })
    await compare('18,')
    expect(await verdict()).toMatchObject({ tone: 'open', text: expect.stringMatching(/^Not compared: "18,"/) })

    await choose('sessions')
    await page.getByLabel('The bill is for').selectOption({ index: 2 })
    await compare('8')
    expect(await verdict()).toMatchObject(matches)
    await compare('19.2')
    await choose('series', 'next')
    expect(await verdict()).toMatchObject(matches)
    await choose('revoked')
    expect((await verdict()).tone).toBe('bad')
    await remove('revoked')
    await Promise.all([page.waitForEvent('load'), page.getByLabel('Language').selectOption('Deutsch')])
    expect((await verdict()).text).toMatch(/^Die Rechnung stimmt.* 19,2 kWh/)
  })

  it('can be dropped anywhere in the window', async () => {
    await open()
    await page.waitForFunction((text) => {
      const dataTransfer = new DataTransfer()
      dataTransfer.items.add(new File([text], 'dropped.json'))
      const drop = new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true })
      return !document.documentElement.dispatchEvent(drop)
    }, GENESIS)
    await expect.poll(listed, { timeout: 120_000 }).toEqual(['dropped.json'])
  })
})
