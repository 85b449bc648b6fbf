import { randomBytes } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, it } from 'vitest'
import { Random } from '../../src/base/random.ts'
import { encodeLog, readLog, rowsOf } from '../../src/ledger/level/log-records.ts'
import { temporaryFolder } from '../cli/support.ts'
import { rawDatabase } from './support.ts'

const at = temporaryFolder()
const PAGE = 32_768
/** The first write leaves three bytes of its page, and the third one exactly the room for a header. */
const SIZES = [PAGE - 28, 40, PAGE - 95, 500, 70_000, 0, 900, 3_000, 3_000, 3_000, 200]

/** Returns the log that LevelDB writes for one row with each value. */
async function logOf(name, values) {
  const level = rawDatabase(at(name))
  for (const [i, value] of values.entries()) await level.put(Buffer.of(i), value)
  await level.close()
  return readFileSync(
    join(
      at(name),
      readdirSync(at(name)).find((it) => it.endsWith('.log')),
    ),
  )
}

const keysOf = (writes) => writes.flatMap((write) => [...rowsOf(write)].map(({ key }) => key[0]))
const found = (bytes) => {
  const { before, after } = readLog(bytes)
  return { before: keysOf(before), after: keysOf(after) }
}

let log: Buffer
/** The bytes that each write occupies. */
let extents: (readonly [number, number])[]
beforeAll(async () => {
  log = await logOf(
    'plain',
    SIZES.map((size) => randomBytes(size)),
  )
  const ends = readLog(log).before.map((_, i, writes) => encodeLog(writes.slice(0, i + 1)).length)
  extents = ends.map((end, i) => [i === 1 ? PAGE : (ends[i - 1] ?? 0), end])
})

/** The result if exactly the writes that overlap a range are lost. */
function without(from, to) {
  const before = extents.flatMap(([, end], i) => (end <= from ? [i] : []))
  const after = extents.flatMap(([start], i) => (start >= to ? [i] : []))
  const isUnharmed = before.length + after.length === SIZES.length
  return isUnharmed ? { before: [...before, ...after], after: [] } : { before, after }
}

it('reads what LevelDB wrote, and encodes it to the same bytes', () => {
  const { before, after, badAt } = readLog(log)
  expect(before.map((write) => [...rowsOf(write)][0].value.length)).toEqual(SIZES)
  expect([after, badAt, extents[0][1], extents[2][1]]).toEqual([[], undefined, PAGE - 3, 2 * PAGE - 7])
  expect(encodeLog(before).equals(log)).toBe(true)
})

it('a flipped bit in any header, or in any data, loses only its own write', () => {
  const headers = [...extents.map(([start]) => start), 2 * PAGE, 3 * PAGE, 4 * PAGE]
  for (const offset of headers.flatMap((start) => [0, 4, 5, 6, 7, 15].map((it) => start + it))) {
    for (const bit of [1, 2, 16, 128]) {
      const damaged = Buffer.from(log)
      damaged[offset] ^= bit
      expect(found(damaged), `bit ${bit} at ${offset}`).toEqual(without(offset, offset + 1))
    }
  }
})

it.each(['zeros', 'noise'])('a sector of %s loses only the writes in it', (kind) => {
  const random = new Random(1)
  for (let from = 0; from < log.length; from += 512) {
    const damaged = Buffer.from(log)
    for (let i = from; i < Math.min(from + 512, log.length); i++) damaged[i] = kind === 'zeros' ? 0 : random.below(256)
    expect(found(damaged), `at ${from}`).toEqual(without(from, from + 512))
  }
})

it('a log that is cut off anywhere, or ends in zeros, has no write behind its bad record', () => {
  for (const length of extents.flatMap(([start, end]) => [start + 1, start + 7, (start + end) >> 1, end - 1])) {
    const expected = { before: without(length, Infinity).before, after: [] }
    expect(found(log.subarray(0, length))).toEqual(expected)
    expect(readLog(log.subarray(0, length)).badAt).toBeDefined()
    expect(found(Buffer.concat([log.subarray(0, length), Buffer.alloc(9_000)])).after).toEqual([])
  }
})

it.each([
  ['first', 100],
  ['last', PAGE],
])('data that looks like a write is not taken for one in the %s fragment of a torn write', async (name, offset) => {
  const forged = encodeLog([readLog(log).before[1]])
  const bytes = await logOf(name, [Buffer.of(1), Buffer.concat([Buffer.alloc(offset), forged, randomBytes(5_000)])])
  expect(bytes.includes(forged)).toBe(true)
  expect(found(bytes.subarray(0, -1_000))).toEqual({ before: [0], after: [] })
  expect(found(Buffer.from(bytes).fill(0, bytes.length - 1_000))).toEqual({ before: [0], after: [] })
})
