import { readFileSync, writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { SERIES_CLOSINGS_MAX, SERIES_ENTRIES_MAX, SERIES_LENGTH_MAX } from '../../../../src/apps/bills/series/size.ts'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { LightClient, parseGenesis, readSeries, SERIES_FINDINGS } from '../../../../src/entries/client.ts'
import { testGenesis } from '../../../support/in-process.ts'
import { shortOrLong } from '../../../support/search.ts'
import { type SeriesVectors, verdictOn } from '../series/cases.ts'
import { seriesVectors } from '../series/make-vectors.ts'
import { ocmfTime, type Signed } from '../series/meter.ts'
import { DAY_MS, GENESIS, Meter, newLight, type SeriesDocument, START_MS, seriesText } from '../series/operator.ts'

const PATH = 'test/vectors/proofs/series.json'
if (process.env.ETALON_REWRITE_VECTORS === 'yes') {
  const { genesis, files } = seriesVectors()
  writeFileSync(
    PATH,
    `{"genesis":${JSON.stringify(genesis)},"files":[\n${files.map((it) => JSON.stringify(it)).join(',\n')}\n]}\n`,
  )
}
const { genesis, files }: SeriesVectors = JSON.parse(readFileSync(PATH, 'utf8'))
const honest = files[0]?.text ?? ''

describe('the series test vectors', () => {
  it.each(files)('get the stated verdict: $name', async ({ text, questions }) => {
    const found = []
    for (const { options } of questions) found.push({ options, verdict: await verdictOn(text, options) })
    expect(found).toMatchObject(questions)
  })

  it("use the test network's genesis, and cover every kind of finding", () => {
    const stated = JSON.stringify(files.map(({ questions }) => questions))
    expect(Object.keys(SERIES_FINDINGS).filter((code) => !stated.includes(`"code":"${code}"`))).toEqual([])
    expect(genesis).toBe(GENESIS)
  })
})

describe('a series is refused', () => {
  const file: SeriesDocument = JSON.parse(honest)
  const [closing] = file.closings
  const withClosings = (closings: unknown[]) => JSON.stringify({ ...file, closings })

  it.each([
    ['characters', () => honest.padEnd(SERIES_LENGTH_MAX + 1)],
    ['closings', () => withClosings(Array(SERIES_CLOSINGS_MAX + 1).fill(closing))],
    ['entries', () => withClosings(Array(2).fill({ ...closing, entries: Array(SERIES_ENTRIES_MAX / 2 + 1).fill(0) }))],
    ['values', () => honest.replace('"entries":[', `$&[${'0,'.repeat(4_000_000)}0]`)],
    ['more than 64 levels of JSON', () => honest.replace('"entries":[', `$&${'['.repeat(100)}${']'.repeat(100)}`)],
  ])('if it exceeds a limit, with an error that mentions "%s"', async (what, text) => {
    await expect(readSeries(newLight(), nativeSuite, text())).rejects.toMatchObject({
      code: 'proof/too-large',
      message: expect.stringContaining(what),
    })
  })

  it("if it is checked against another network's genesis", async () => {
    const light = new LightClient(parseGenesis(JSON.stringify(testGenesis(4))), nativeSuite)
    await expect(readSeries(light, nativeSuite, honest)).rejects.toMatchObject({ code: 'proof/other-network' })
  })
})

describe('a large series', () => {
  const judge = (records: Signed[], toMs: number) => {
    const closings = [{ timeMs: START_MS + DAY_MS, records }]
    const text = seriesText(new Meter(), START_MS, toMs, { closings, form: () => 'shown' })
    return readSeries(newLight(), nativeSuite, text, { checkSignatures: async (checks) => checks.map(() => 'good') })
  }
  const record = (page: number, timeMs: number, readings: string): Signed => {
    const first = `{"TM":"${ocmfTime(timeMs)}","RU":"Wh","ST":"G"${readings}}`
    return { timeMs, key: 1, record: { format: 'ocmf', message: `OCMF|{"PG":"F${page}","RD":[${first}]}|{"SD":"00"}` } }
  }

  it('is checked to the end, even if every record after the first has two findings', async () => {
    const count = shortOrLong(4_096, SERIES_ENTRIES_MAX)
    const records = Array.from({ length: count }, (_, at) => record(2 * at, START_MS + at, `,"RV":${-at}`))
    const { findings, segments } = await judge(records, START_MS + count - 1)
    expect([findings.length, segments.length]).toEqual([2 * (count - 1), count])
  })

  it('may contain thousands of registers', async () => {
    const count = shortOrLong(8, 512)
    const values = (page: number) =>
      Array.from(
        { length: 500 },
        (_, at) => `},{"RV":1,"RI":"1-${page % 256}:1.8.${at % 250}*${(page >> 8) * 2 + Math.floor(at / 250)}"`,
      )
    const records = Array.from({ length: count }, (_, at) => record(at, START_MS + at, values(at).join('')))
    expect((await judge(records, START_MS + count)).registers).toHaveLength(count * 500)
  })
})
