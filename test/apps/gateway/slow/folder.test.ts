import { mkdirSync, readdirSync, readFileSync, truncateSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { DELIVERY_BYTES_MAX } from '../../../../src/apps/gateway/inbox.ts'
import { FILE_BYTES_MAX, fileDeliveries } from '../../../../src/apps/gateway/inputs/file-deliveries.ts'
import type { Delivery } from '../../../../src/apps/gateway/store/rows.ts'
import { unpack } from '../../../../src/apps/gateway/unpack.ts'
import { isProblem } from '../../../../src/metrology/formats/frozen/problem.ts'
import { eventually } from '../../../support/eventually.ts'
import { at, newMeter, reading, World } from '../support.ts'

const world = new World()

/** Creates a folder with files. @param files name, content, and time of the last change in seconds */
function folderWith(files: readonly (readonly [string, string, number?])[]): string {
  const path = world.newFolder()
  mkdirSync(path)
  for (const [name, text, seconds = 1_700_000_000] of files) {
    writeFileSync(join(path, name), text)
    utimesSync(join(path, name), seconds, seconds)
  }
  return path
}

const upTo = (count: number): number[] => Array.from({ length: count }, (_, i) => i + 1)

describe('files waiting in the input folder', () => {
  it.each([
    ['regardless of their modification times', 1_000, (counter: number) => [`${counter}`, 100 - counter] as const],
    [
      'going by their modification times if the backlog is full',
      2,
      (counter: number) => [`${100 - counter}`, counter] as const,
    ],
    [
      'going by their names if their modification times are equal',
      2,
      (counter: number) => [`day-${counter}`, 1] as const,
    ],
  ])('are anchored individually and in counter order, %s', async (_, backlogMax, fileOf) => {
    const meter = await world.enrol()
    const path = folderWith(upTo(11).map((it) => [fileOf(it)[0], reading(meter, it), fileOf(it)[1]]))
    const settled = Date.now() + 40
    await eventually(() => Date.now() > settled, 'settled files')
    const gateway = await world.start({ mode: 'single', backlogMax, folder: { path, settledMs: 20, scanSize: 2 } })
    const anchored = (): Promise<number> => gateway.metric('records_total{outcome="anchored"}')
    await eventually(async () => (await anchored()) + (await gateway.health()).aside === 11, 'all files')
    expect(await gateway.aside()).toEqual([])
  })

  it("are counted in the health report and the metrics while the gateway's backlog is full", async () => {
    const meter = await world.enrol()
    const path = folderWith(upTo(3).map((it) => [`${it}`, reading(meter, it)]))
    mkdirSync(join(path, 'monday'))
    const gateway = await world.start({
      backlogMax: 1,
      waitMs: 3_600_000,
      folder: { path, settledMs: 20, scanSize: 1 },
    })
    await gateway.warning('paused')
    await eventually(async () => (await gateway.health()).waitingFiles === 2, 'the waiting files')
    expect(await gateway.metric('waiting_files')).toBe(2)
    expect(await gateway.warning('subfolder')).toContain(path)
  })
})

describe('the input folder watcher', () => {
  it('moves every file to done/, including files with similar long names and files left by 0.2.0', async () => {
    const texts = upTo(20).map((it) => `text ${it + 10}`)
    const path = folderWith(texts.map((text) => [`${text} ${'Зарядная станция '.repeat(6)}.ocmf`, text]))
    mkdirSync(join(path, 'taken'))
    const old = join(path, 'taken', '1700000001000-3-1700000000000_old')
    writeFileSync(old, 'old')
    utimesSync(old, 1_700_000_000, 1_700_000_000)
    const gateway = await world.start({ folder: { path, settledMs: 20, watchedMs: 0 } })
    const filesIn = (name: string): string[] => readdirSync(join(path, name)).map((it) => join(path, name, it))
    await eventually(
      () => filesIn('').length === 2 && filesIn('taken').length === 0 && filesIn('done').length > 1,
      'the moves',
    )
    expect(
      filesIn('done')
        .map((it) => readFileSync(it, 'utf8'))
        .sort(),
    ).toEqual(['old', ...texts])
    expect(await gateway.metric('deliveries_total{input="folder"}')).toBe(20)
  })

  it('logs each quarantined file with the reason', async () => {
    const stranger = newMeter()
    const path = folderWith([
      ['letter', 'hello'],
      [
        'day',
        upTo(3)
          .map((it) => reading(stranger, it))
          .join('\n'),
      ],
      ['huge', ''],
    ])
    truncateSync(join(path, 'huge'), FILE_BYTES_MAX + 1)
    const gateway = await world.start({ folder: { path, settledMs: 20 } })
    const lines = () => gateway.log.filter(({ message }) => message === 'set records aside')
    await eventually(() => lines().length === 3, 'three lines')
    expect(Object.fromEntries(lines().map((line) => [line.source, line]))).toMatchObject({
      'file day': { code: 'gateway/unknown-instrument', records: 3, detail: expect.stringContaining(stranger.serial) },
      'file letter': { code: 'gateway/unreadable', records: 1, detail: 'it is in no supported format' },
      'file huge': { detail: expect.stringContaining(`at most ${FILE_BYTES_MAX}`) },
    })
  })

  it('reads all records from a file that is larger than the size limit for one delivery', async () => {
    const meter = await world.enrol()
    const repeated = `${reading(meter, 1)}${' '.repeat(8_000)}\n`.repeat(600)
    expect(repeated.length).toBeGreaterThan(DELIVERY_BYTES_MAX)
    const path = folderWith([['day', repeated + reading(meter, 2)]])
    const gateway = await world.start({ backlogMax: 100, folder: { path, settledMs: 20 } })
    await gateway.proof(at(meter.instrument, 2))
    expect([await gateway.metric('records_total{outcome="duplicate"}'), await gateway.aside()]).toEqual([599, []])
  })
})

describe('a large file of records', () => {
  const sample = reading(newMeter({ serial: 'SERIAL' }), 1)
  const records = (count: number): string[] => upTo(count).map((it) => sample.replace('SERIAL', `M${it}`))
  const base64 = (text: string): string => Buffer.from(text).toString('base64')
  const KEY = 'ab'.repeat(65)
  const value = (it: string): string => `<value><signedData>${it}</signedData><publicKey>${KEY}</publicKey></value>`
  const values = (all: readonly string[]): string =>
    `<?xml version="1.0"?>\n<values>${all.map(value).join('\n')}</values>`
  const delivered = (text: string): Delivery => ({ source: 'test', receivedMs: 0, text })
  const messagesOf = (deliveries: Iterable<Delivery>): string[] =>
    [...deliveries].flatMap(unpack).map(({ read }) => (isProblem(read) ? read.problem : read.record.message))

  it.each<[string, (all: readonly string[]) => string]>([
    ['lines', (all) => `# export\r\n${all.join('\r\n')}`],
    ['lines in base64', (all) => all.map(base64).join('\n')],
    ['a table', (all) => all.map((it, row) => `${row};"${it.replaceAll('"', '""')}"`).join('\n')],
    ['lines of JSON', (all) => all.map((message) => JSON.stringify({ format: 'ocmf', message })).join('\n')],
    [
      'a message in JSON',
      (all) => JSON.stringify({ note: 'x '.repeat(50), day: all.map((it) => ({ signedMeterData: it })) }),
    ],
    ['XML', values],
    ['XML in base64', (all) => base64(values(all))],
  ])('yields the records of all 2,000 meters if it is written as %s', (_, write) => {
    expect(messagesOf([delivered(write(records(2_000)))])).toEqual(records(2_000))
  })

  it('in truncated XML yields all complete records with their public keys and then an error, even if it exceeds the XML element limit', async () => {
    const all = records(7_000)
    const text = `${values(all).replace('</values>', '')}${' '.repeat(DELIVERY_BYTES_MAX)}<value>`
    const path = Buffer.from(join(folderWith([['day', text]]), 'day'))
    const deliveries = [...(await fileDeliveries(path, 'file day', text.length))]
    expect(deliveries.map((it) => it.problem ?? it.text)).toEqual([...all, 'the XML ends too early'])
    expect(deliveries.slice(0, 1).flatMap(unpack)).toMatchObject([{ delivery: { publicKey: KEY } }])
  })

  it('is rejected if it has more than 32,768 records', () => {
    expect(messagesOf([delivered('AP;0;3;\n'.repeat(33_000))])).toEqual(['it has more than 32768 records'])
  })
})
