import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { parse } from 'csv-parse/sync'
import type { Browser, Locator, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { makeMeter, proposal, signText } from '../../../src/apps/demo/meter.ts'
import { toBase64 } from '../../../src/base/bytes.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { verificationPage } from '../../../src/cli/files/verification-page.ts'
import {
  batchOf,
  fleetBatchOf,
  fleetLeaf,
  fleetRecordFile,
  instrumentStateKey,
  recordStatement,
  timedRecordStatement,
} from '../../../src/entries/client.ts'
import type { BareRecord } from '../../../src/metrology/rules/pki/signed-record.ts'
import { batchStatement } from '../../../src/metrology/rules/pki/statements.ts'
import { recoveryFiles } from '../../apps/evidence/proofs/make-recovery.ts'
import { inProcess } from '../../cli/support.ts'
import { isInstalled, launchBrowser, launchFullBrowser, violations } from '../../support/browser.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { withAlteredReceipt } from '../altered-page.ts'

/** What readers of a receipt see in the browser, with a server and without one. */

const WAIT_MS = 120_000
const METER = 'meter-7'
const MEASURED_MS = Date.UTC(2026, 1, 3, 4, 5)
/** As it is in a folder of the reader, without a server. */
const ALONE = new URL('../../../dist/dashboard/verify.html', import.meta.url).href
/** A text that would end a script if the page did not escape it. */
const NOTE = { category: 'note', subject: '</script><script>alert(1)</script>', payload: 'text' }

const folder = mkdtempSync(join(tmpdir(), 'etalon-page-'))
let processes: RealNetwork
let browser: Browser
let page: Page
/** Files of a reading whose key was revoked later, as of an earlier time. */
const files = { genesis: '', note: '', refused: '', reading: '', old: '', newer: '', record: '', fleet: '', timed: '' }
let reading = ''
let ofBatch = ''
/** Transactions of the entries about a probe, which fill more than two pages of their table. */
let entries: readonly string[] = []

const path = (name: string) => join(folder, `${name}.json`)

beforeAll(async () => {
  if (!isInstalled) return
  processes = await RealNetwork.start(1, { organizations: 4, processes: true })
  browser = await launchBrowser()
  page = await browser.newPage()
  page.setDefaultTimeout(WAIT_MS)
  const by = (organization: string) => processes.client(0, organization)
  const maker = by('maker')
  const meter = makeMeter(METER)
  await maker.submit('pki', 'propose', proposal('maker', meter))
  await by('notified').submit('pki', 'endorse', { instrument: METER })
  const state = () => maker.stateFile(instrumentStateKey(METER))
  const signature = signText(meter, recordStatement(METER, 1, '17 kWh'))
  const record = { instrument: METER, format: 'etalon-1', counter: 1, message: '17 kWh', signature } as const
  const anchored = await maker.submit('pki', 'anchor', record)
  reading = anchored.transaction
  files.old = await state()
  files.refused = (await maker.submit('pki', 'anchor', record)).file
  const records = [2, 3].map((counter): BareRecord => {
    const message = `{"value":"1${counter}.5","unit":"\\\\kilo\\\\watt\\\\hour"}`
    const own = signText(meter, recordStatement(METER, counter, message))
    return { format: 'etalon-1', counter, message, signature: own }
  })
  const batch = batchOf(nativeSuite.sha256, METER, records)
  const batchSignature = signText(meter, batchStatement(batch.statement))
  const inBatch = await maker.submit('pki', 'anchorBatch', { ...batch.statement, signature: batchSignature })
  ofBatch = inBatch.transaction
  const [proofs, instrument] = [batch.path(1).map(toBase64), await state()]
  const extracted = { record: records[1], index: 1, path: proofs, receipt: inBatch.file, instrument }
  files.record = JSON.stringify({ format: 'etalon-batch-record-1', ...extracted })
  const inFleet = { instrument: METER, key: 1, record: records[0] as BareRecord }
  const timed = { format: 'etalon-2', counter: 4, timeMs: MEASURED_MS, clock: 'synchronized', message: '15' } as const
  const ofTime = signText(meter, timedRecordStatement(METER, 4, MEASURED_MS, timed.clock, timed.message))
  const withTime = { ...inFleet, record: { ...timed, signature: ofTime } }
  const fleet = fleetBatchOf(
    nativeSuite.sha256,
    [inFleet, withTime].map((it) => fleetLeaf(nativeSuite.sha256, it)),
  )
  const receipt = (await maker.submit('pki', 'anchorRecords', fleet.statement)).file
  files.fleet = fleetRecordFile(inFleet, { index: 0, path: fleet.path(0), receipt, state: await state() })
  files.timed = fleetRecordFile(withTime, { index: 1, path: fleet.path(1), receipt, state: await state() })
  await maker.submit('pki', 'revoke', { instrument: METER, reason: 'stolen', invalidSinceMs: anchored.timeMs - 1 })
  files.newer = await state()
  files.reading = anchored.file
  files.note = (await maker.submit('logbook', 'append', NOTE)).file
  const quantities = [
    {
      name: '=1+1',
      value: '-0.250',
      unit: '\\degreecelsius',
      uncertainty: '0.010',
      coverageFactor: '2',
      coverageProbability: '0.95',
    },
  ]
  const entry = (i: number) => ({ category: 'check', subject: 'probe', payload: `${i}`, quantities })
  const appended = await Promise.all(Array.from({ length: 23 }, (_, i) => maker.submit('logbook', 'record', entry(i))))
  entries = appended.map(({ transaction }) => transaction)
  files.genesis = JSON.stringify(processes.genesis)
  for (const [name, text] of Object.entries(files)) writeFileSync(path(name), text)
})

afterAll(async () => {
  await browser?.close()
  await processes?.close()
  rmSync(folder, { recursive: true })
})

const headline = () => page.getByRole('heading').first()
const says = (text: RegExp) => expect.poll(() => headline().textContent(), { timeout: WAIT_MS }).toMatch(text)

/** Opens a page that `--page` writes. */
async function openAlone(proof: string, state?: string): Promise<void> {
  const file = join(folder, 'page.html')
  writeFileSync(file, verificationPage(files.genesis, proof, state))
  await page.goto(pathToFileURL(file).href)
}

test.skipIf(!isInstalled)('a standalone page shows whether its receipt is valid', async () => {
  await openAlone(files.note)
  await says(/^Valid: the receipt is genuine/)
  await openAlone(files.note.replace('"height": ', '"height": 1'))
  await says(/^The receipt is not proven/)
  await openAlone(files.refused)
  await says(/^The network REFUSED this transaction/)
  expect(await page.getByRole('alert').count()).toBe(1)
})

test.skipIf(!isInstalled)('a standalone page shows a QR code of the proof, and no link to the instrument', async () => {
  await openAlone(files.reading)
  await says(/^Valid: .* key was entitled/)
  await page.getByText('The key may have been revoked after height').waitFor()
  expect(await page.getByRole('link', { name: METER }).count()).toBe(0)
  expect(await page.locator('.codes img').getAttribute('alt')).toBe('Proof')
})

test.skipIf(!isInstalled)(
  'a standalone page that includes a newer instrument proof shows that the key was revoked',
  async () => {
    await openAlone(files.reading, files.newer)
    await says(/^NOT VALID: .*revoked as of/)
    await page.getByText('NOT entitled: revoked').waitFor()
  },
)

test.skipIf(!isInstalled)(
  'the verification page tells genesis files, receipts and instrument proofs apart, and rejects an unrelated file',
  async () => {
    await page.goto(`${processes.node(0).url}/verify.html`)
    const choose = (...names: readonly string[]) => page.getByLabel('Choose files').setInputFiles(names.map(path))
    await choose('newer')
    await says(/^The genesis document is missing/)
    const saved = await download(page.getByRole('link', { name: 'Save the genesis document' }), mkdtempSync(path('in')))
    await page.getByLabel('Choose files').setInputFiles(saved)
    await says(/^This is a valid proof of pki\/instruments\/meter-7/)
    await choose('reading')
    await says(/^NOT VALID/)
    await choose('old')
    await page.getByRole('button', { name: 'Remove newer.json' }).click()
    await says(/^Valid: .* key was entitled/)
    await choose('note')
    await says(/^Valid: .* executed the transaction/)
    await page.getByText('Not used: old.json.').waitFor()
    writeFileSync(path('letter'), 'Dear inspector')
    await choose('letter')
    await says(/^letter.json is not a receipt/)
  },
)

test.skipIf(!isInstalled)('the verification page verifies a single record from a batch', async () => {
  await page.goto(`${processes.node(0).url}/verify.html`)
  const choose = (...names: readonly string[]) => page.getByLabel('Choose files').setInputFiles(names.map(path))
  await choose('genesis', 'record')
  await says(/^Valid: this is record 2 of 2 in a batch of meter-7/)
  await page.getByText('13.5 kWh').waitFor()
  await page.getByText('The key may have been revoked after height').waitFor()
  await choose('newer')
  await says(/^NOT VALID: the key was not entitled to sign record 2 of 2 .*revoked as of/)
  writeFileSync(path('forged'), files.record.replace('13.5', '93.5'))
  await choose('forged')
  await says(/^The record is not proven: it was changed/)
  await page.getByText('the record is not in the batch').waitFor()
})

test.skipIf(!isInstalled)('a standalone page verifies the batch record that is embedded in it', async () => {
  await openAlone(files.record)
  await says(/^Valid: this is record 2 of 2 in a batch of meter-7/)
  await openAlone(files.record, files.newer)
  await says(/^NOT VALID: the key was not entitled/)
})

test.skipIf(!isInstalled)(
  'a standalone page states that the counter was not checked for a record from a fleet batch',
  async () => {
    await openAlone(files.fleet)
    await says(/^Valid: this is a record of meter-7.*did not check its counter/)
    await page.getByText('That none of the instrument’s records were replayed or omitted').waitFor()
    await page.getByText('2 (not checked by the ledger)').waitFor()
    await openAlone(JSON.stringify({ ...JSON.parse(files.fleet), state: undefined }))
    await says(/^This record of meter-7 is in the batch, but its signature was not checked.*did not check its counter/)
  },
)

test.skipIf(!isInstalled)(
  'a standalone page rejects a record from a fleet batch if it was modified or its key is revoked',
  async () => {
    await openAlone(files.fleet.replace('12.5', '92.5'))
    await says(/^The record is not proven: it was changed/)
    await page.getByText('the record is not in the batch').waitFor()
    await page.getByText('Do not rely on its values').waitFor()
    await openAlone(files.fleet, files.newer)
    await says(/^NOT VALID: the key was not entitled to sign this record of meter-7 .*revoked as of/)
  },
)

test.skipIf(!isInstalled)('the dashboard marks a reading whose key was revoked later', async () => {
  await page.goto(`${processes.node(0).url}/#/transaction/${reading}`)
  await says(/^NOT VALID: .*revoked/)
  await page.getByRole('link', { name: METER }).click()
  const rows = page.getByRole('region', { name: 'Readings' }).getByRole('row')
  await rows.filter({ hasText: 'NOT entitled: revoked' }).last().waitFor()
})

test.skipIf(!isInstalled)(
  'the proof page gives no verdict while the replica is silent, and then recovers',
  async () => {
    await page.route('**/v1/transactions/**', (route) => route.abort())
    await show(`transaction/${ofBatch}`)
    await says(/^Not checked: the replica does not answer/)
    expect(await page.locator('.headline.bad').count()).toBe(0)
    await page.unrouteAll()
    await says(/^(Valid|NOT VALID)/)
    await show('transaction/12')
    await says(/^A transaction ID has 64/)
  },
)

test.skipIf(!isInstalled)('an open proof page follows the ledger', async () => {
  const instrument = 'meter-8'
  const maker = processes.client(0, 'maker')
  const meter = makeMeter(instrument)
  await maker.submit('pki', 'propose', proposal('maker', meter))
  await processes.client(0, 'notified').submit('pki', 'endorse', { instrument })
  const signature = signText(meter, recordStatement(instrument, 1, '3 kWh'))
  const record = { instrument, format: 'etalon-1', counter: 1, message: '3 kWh', signature } as const
  const { transaction, timeMs } = await maker.submit('pki', 'anchor', record)
  await using own = await pageWithClock()
  await own.goto(`${processes.node(0).url}/#/transaction/${transaction}`)
  await own.locator('.headline.good').waitFor()
  await maker.submit('pki', 'revoke', { instrument, reason: 'stolen', invalidSinceMs: timeMs - 1 })
  await own.clock.fastForward(5_000)
  await own.getByRole('heading', { name: /^NOT VALID: .*revoked/ }).waitFor()
})

test.skipIf(!isInstalled)('the state page tries again after a failed load, and follows the ledger', async () => {
  await using own = await pageWithClock()
  const then = async (text: RegExp) => {
    await own.clock.fastForward(5_000)
    await own.getByRole('heading', { name: text }).waitFor()
  }
  // The first failure comes before the page has a client, and the second one after.
  for (const route of ['**/v1/genesis', '**/v1/state/**']) {
    await own.goto('about:blank')
    await own.route(route, (it) => it.abort())
    await own.goto(`${processes.node(0).url}/#/state/pki%2Finstruments%2Fmeter-9`)
    await own.getByRole('heading', { name: /^Not checked: the replica does not answer/ }).waitFor()
    expect(await own.locator('.headline.bad').count()).toBe(0)
    await own.unrouteAll()
    await then(/has no such entry/)
  }
  await processes.client(0, 'maker').submit('pki', 'propose', proposal('maker', makeMeter('meter-9')))
  await then(/^Your browser checked the record/)
})

/** Opens a page whose clock can skip the pause between two loads. */
async function pageWithClock(): Promise<Page> {
  const own = await browser.newPage()
  own.setDefaultTimeout(WAIT_MS)
  await own.clock.install()
  return own
}

const chooseFiles = (...names: readonly string[]) => page.getByLabel('Choose files').setInputFiles(names)

test.skipIf(!isInstalled)(
  'the verification page shows the network and the signers for receipts, batch records and state proofs',
  async () => {
    const { network } = processes.genesis
    const signer = 'National Metrology Institute (nmi)'
    const id = JSON.parse(files.reading).network
    const field = (name: string) => page.locator(`dt:text-is("${name}") + dd`).textContent()
    for (const name of ['reading', 'record', 'fleet', 'old']) {
      await page.goto(ALONE)
      await chooseFiles(path('genesis'), path(name))
      await page.getByText(`Network: ${network}, id ${id.slice(0, 16)}… Signed by: ${signer}.`).waitFor()
      expect([await field('Network ID'), await field('Signed by')], name).toEqual([id, signer])
    }
  },
)

test.skipIf(!isInstalled)(
  'the verification page warns, like `etalon verify`, if only one organization certified a block',
  async () => {
    for (const line of readFileSync('test/apps/evidence/sole-signers.jsonl', 'utf8').trimEnd().split('\n')) {
      const { name, expected, genesis, receipt } = JSON.parse(line)
      writeFileSync(path('sole-genesis'), JSON.stringify(genesis))
      writeFileSync(path('sole-receipt'), JSON.stringify(receipt))
      await page.goto(ALONE)
      await chooseFiles(path('sole-genesis'), path('sole-receipt'))
      const note = await page.getByText('Your browser checked this receipt.').textContent()
      expect(/(\w+)\)? certified this/.exec(note)?.[1], name).toBe(expected.soleSigner)
      expect(/(\w+)\)? certified an earlier/.exec(note)?.[1], name).toBe(expected.soleLinkSigner?.organization)
    }
  },
)

test.skipIf(!isInstalled)(
  'a standalone page shows when a record from a batch was measured, or that it has no signed time',
  async () => {
    const measured = page.locator('dt:text-is("Measured") + dd')
    await openAlone(files.record)
    expect(await measured.textContent()).toBe('no signed time')
    await openAlone(files.timed)
    expect(await measured.locator('time').getAttribute('datetime')).toBe(new Date(MEASURED_MS).toISOString())
  },
)

test.skipIf(!isInstalled)(
  'the verification page checks several files at once, using the newest instrument proof among them',
  async () => {
    writeFileSync(path('changed'), files.fleet.replace('12.5', '92.5'))
    writeFileSync(path('text'), 'Dear inspector')
    const verdicts = async () => (await page.locator('.file h3').allTextContents()).map((text) => text.split(':')[0])
    await page.goto(ALONE)
    await chooseFiles(...['changed', 'genesis', 'text', 'record'].map(path))
    await says(/^Not all files are valid/)
    await page.getByText('Valid: 1. Not valid: 1. Not decided: 0. Not used: text.json.').waitFor()
    expect(await page.locator('.file > h2').allTextContents()).toEqual(['changed.json', 'record.json'])
    expect(await verdicts()).toEqual(['The record is not proven', 'Valid'])
    expect(await violations(page)).toEqual([])
    await chooseFiles(...['reading', 'fleet'].map(path))
    await says(/^All 2 files are valid/)
    await chooseFiles(...['reading', 'fleet', 'note', 'newer', 'old'].map(path))
    await page.getByText('Valid: 1. Not valid: 2. Not decided: 0. Not used: old.json.').waitFor()
    expect(await verdicts()).toEqual(['NOT VALID', 'Valid', 'NOT VALID'])
  },
)

test.skipIf(!isInstalled)(
  'the verification page rejects a receipt if another file proves that a recovery discarded its block',
  async () => {
    const { genesis, kept, lost, inNewView } = await recoveryFiles()
    const chosen = {
      founded: JSON.stringify(genesis),
      lost: lost.receipt,
      kept: kept.fleetRecord(inNewView(lost.state)),
    }
    for (const [name, text] of Object.entries(chosen)) writeFileSync(path(name), text)
    await page.goto(ALONE)
    await chooseFiles(...['genesis', ...Object.keys(chosen), 'note'].map(path))
    await page.getByText('Valid: 2. Not valid: 1.').waitFor()
    await page
      .getByRole('region', { name: 'lost.json' })
      .getByText(/^The receipt is not proven: .*recovery/)
      .waitFor()
  },
)

test.skipIf(!isInstalled)("a screenshot of a receipt's print view is enough to verify it", async () => {
  await page.goto(`${processes.node(0).url}/#/transaction/${reading}`)
  await page.emulateMedia({ media: 'print' })
  for (const name of ['Proof', page.url()]) await page.getByRole('img', { name }).waitFor()
  const [printed, address] = ['printed', 'address'].map((name) => join(folder, `${name}.png`)) as [string, string]
  await page.screenshot({ path: printed, fullPage: true })
  await page.getByRole('img', { name: page.url() }).screenshot({ path: address })
  await page.emulateMedia({ media: null })
  await page.goto(ALONE)
  await chooseFiles(path('genesis'), printed)
  await says(/^Valid: .* key was entitled/)
  await chooseFiles(address)
  await says(/^This code does not contain an etalon receipt. It says: http:/)
  const empty = join(folder, 'empty.png')
  await page.screenshot({ path: empty })
  await chooseFiles(empty)
  await says(/^No readable QR code was found in empty.png/)
})

test.skipIf(!isInstalled)('a printed receipt shows a notice if its proof is too large for a QR code', async () => {
  const printed = await browser.newPage()
  await printed.addInitScript(() => {
    class Expanding extends TransformStream {
      constructor() {
        super({ transform: (_, output) => output.enqueue(crypto.getRandomValues(new Uint8Array(3_000))) })
      }
    }
    Object.assign(globalThis, { CompressionStream: Expanding })
  })
  await printed.emulateMedia({ media: 'print' })
  await printed.goto(ALONE)
  await printed.getByLabel('Choose files').setInputFiles([path('genesis'), path('note')])
  await printed.getByText('The proof is too large for a QR code.').waitFor({ timeout: WAIT_MS })
  await printed.close()
})

/** Runs a test in a browser whose camera sees one of the codes that a receipt is printed with. */
async function withCamera(code: RegExp, run: (browser: Browser) => Promise<void>): Promise<void> {
  await page.goto(`${processes.node(0).url}/#/transaction/${reading}`)
  const image = await page.getByRole('img', { name: code, includeHidden: true }).getAttribute('src')
  const paper = await browser.newPage()
  await paper.setContent(`<img src="${image}" style="height: 95vh">`)
  const video = join(folder, 'camera.mjpeg')
  writeFileSync(video, await paper.screenshot({ type: 'jpeg' }))
  await paper.close()
  const camera = ['--use-fake-device-for-media-stream', `--use-file-for-fake-video-capture=${video}`]
  const seeing = await launchFullBrowser(...camera)
  try {
    await run(seeing)
  } finally {
    await seeing.close()
  }
}

/** Opens the camera of the page, and remembers its stream. */
async function openCamera(seeing: Browser, address: string, permissions = ['camera']): Promise<Page> {
  const context = await seeing.newContext({ permissions })
  context.setDefaultTimeout(WAIT_MS)
  const opened = await context.newPage()
  await opened.addInitScript(() => {
    const { mediaDevices } = navigator
    const open = mediaDevices.getUserMedia.bind(mediaDevices)
    mediaDevices.getUserMedia = async (constraints) => {
      const stream = await open(constraints)
      return Object.assign(globalThis, { stream }).stream
    }
  })
  await opened.goto(address)
  await opened.getByLabel('Choose files').setInputFiles(path('genesis'))
  await opened.getByRole('button', { name: 'Open the camera' }).click()
  return opened
}

/** Waits until the browser has turned the camera off. */
const isOff = (opened: Page) =>
  opened.waitForFunction(() => !(globalThis as unknown as { stream: MediaStream }).stream.active)

test.skipIf(!isInstalled)('the scanner reads a printed receipt, and then turns the camera off', async () => {
  await withCamera(/^Proof$/, async (seeing) => {
    const opened = await openCamera(seeing, `${processes.node(0).url}/verify.html`)
    await opened.getByRole('heading', { name: /^Valid: .* key was entitled/ }).waitFor()
    await isOff(opened)
  })
})

test.skipIf(!isInstalled)(
  'the scanner shows the text of a QR code that is not a receipt, turns the camera off on request, and reports blocked camera access',
  async () => {
    await withCamera(/^http/, async (seeing) => {
      const opened = await openCamera(seeing, ALONE)
      await opened.getByText('This code does not contain an etalon receipt. It says: http').waitFor()
      expect(await violations(opened)).toEqual([])
      await opened.getByRole('button', { name: 'Close the camera' }).click()
      await isOff(opened)
      const refused = await openCamera(seeing, ALONE, [])
      await refused.getByText('Camera access is blocked for this page.').waitFor()
    })
  },
)

/** Clicks on something, saves the download under the name that the browser proposes, and returns its path. */
async function download(button: Locator, into = folder): Promise<string> {
  const [file] = await Promise.all([page.waitForEvent('download'), button.click()])
  await file.saveAs(join(into, file.suggestedFilename()))
  return join(into, file.suggestedFilename())
}

/** Saves every file that the page offers into an empty folder, and runs each command that it shows. */
async function verdictsOfCommands(): Promise<readonly string[]> {
  const into = mkdtempSync(join(folder, 'downloads-'))
  await page.getByRole('link', { name: 'Save with proof' }).waitFor()
  for (const link of await page.locator('a[download]').all()) await download(link, into)
  const verdicts: string[] = []
  for (const command of await page.locator('code', { hasText: /^etalon / }).allTextContents()) {
    const words = command.split(' ').map((word) => (word.endsWith('.json') ? join(into, word) : word))
    const { exit, stdout, stderr } = await inProcess(...words.slice(1))
    verdicts.push(`${exit} ${(stdout || stderr).split(/[:\n]/)[0]}`)
  }
  return verdicts
}

async function show(address: string): Promise<void> {
  await page.goto('about:blank')
  await page.goto(`${processes.node(0).url}/#/${address}`)
}

test.skipIf(!isInstalled)(
  'the commands shown on transaction, state and standalone pages give the expected verdicts on the files downloaded from those pages',
  async () => {
    for (const [open, verdicts] of [
      [() => show(`transaction/${reading}`), ['0 valid', '1 NOT VALID']],
      [() => show(`transaction/${ofBatch}`), ['0 valid']],
      [() => show('state/logbook%2Fsubjects%2Fprobe'), ['0 valid']],
      [() => openAlone(files.refused), ['0 valid receipt of a refused transaction']],
      [() => openAlone(files.reading, files.newer), ['0 valid', '1 NOT VALID']],
    ] as const) {
      await open()
      expect(await verdictsOfCommands(), page.url()).toEqual(verdicts)
    }
  },
)

const csvButton = (table: string) => page.getByRole('region', { name: table }).getByRole('button', { name: 'CSV' })
const rowsOf = (file: string) => parse<Record<string, string>>(readFileSync(file), { bom: true, columns: true })

test.skipIf(!isInstalled)('a CSV file has all rows, with ISO times, separate units and transaction ids', async () => {
  await show('logbook?name=probe')
  const rows = rowsOf(await download(csvButton('Entries of probe')))
  expect(await page.getByRole('region', { name: 'Entries of probe' }).getByRole('row').count()).toBe(11)
  expect(rows.map((row) => row.Transaction).sort()).toEqual(entries.toSorted())
  expect(rows[0]).toMatchObject({ 'Quantity 1': "'=1+1", 'Value 1': '-0.250', 'Unit 1': '°C' })
  expect(rows[0]?.Time).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/)
  await page.getByText('Saved all rows: 23').waitFor()
})

test.skipIf(!isInstalled)(
  'an incomplete CSV file is saved only on request, and its file name marks it as incomplete',
  async () => {
    await show('logbook?name=probe')
    const rows = rowsOf(await download(csvButton('Entries of probe')))
    // The first page has 20 entries.
    await page.route(`**/v1/chains/${rows[20]?.Transaction}*`, withAlteredReceipt)
    await csvButton('Entries of probe').click()
    await page.getByRole('alert').getByText('Not saved').waitFor()
    const file = await download(page.getByRole('button', { name: 'Save the first 20 rows' }))
    expect([file, rowsOf(file)]).toEqual([
      join(folder, 'Entries of probe (incomplete, first 20 rows).csv'),
      rows.slice(0, 20),
    ])
    await page.unrouteAll()
  },
)

test.skipIf(!isInstalled).each([true, false])(
  'the saved page names the product and offers the languages (storage available: %s)',
  async (hasStorage) => {
    const own = await browser.newPage()
    if (!hasStorage) {
      await own.addInitScript(() =>
        Object.defineProperty(window, 'localStorage', {
          get() {
            throw new DOMException('access is denied', 'SecurityError')
          },
        }),
      )
    }
    await own.goto(ALONE)
    expect(await own.getByRole('banner').textContent()).toMatch(/^etalonCheck a bill/)
    await own.getByLabel('Language').selectOption('Deutsch')
    await own.getByRole('banner').getByText('Rechnung prüfen').waitFor()
    expect([await own.title(), await own.locator('html').getAttribute('lang')]).toEqual([
      'etalon: Rechnung prüfen',
      'de',
    ])
    await own.getByLabel('Sprache').selectOption('Português')
    await own.getByRole('banner').getByText('Conferir uma conta').waitFor()
    await own.close()
  },
)
