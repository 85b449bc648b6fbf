import { expect, it } from 'vitest'
import { compareUtf8, fromUtf8, utf8 } from '../../../src/base/bytes.ts'
import { Random } from '../../../src/base/random.ts'
import { stateKey } from '../../../src/ledger/keyspaces.ts'
import { sealRow } from '../../../src/ledger/level/rows.ts'
import { PinnedStates } from '../../../src/ledger/state/pinned-states.ts'
import type { PinnedState } from '../../../src/protocol/ports.ts'
import { shortOrLong } from '../../support/search.ts'
import { inFolder, nextBlock, openWith } from '../support.ts'

/** The last two sort differently in UTF-8 and in UTF-16. */
const ENDINGS = [...Array.from({ length: 400 }, (_, n) => `${n}`), '\u{1F4CF}', '\uFF21']
const KEYS = ['a/', 'b/'].flatMap((prefix) => ENDINGS.map((ending) => prefix + ending))

async function expectShows(pin: PinnedState, state: ReadonlyMap<string, string>, random: Random): Promise<void> {
  const textOf = (value: Uint8Array | undefined) => value && fromUtf8(value)
  const keys = Array.from({ length: 20 }, () => random.pick(KEYS))
  expect(keys.map((key) => textOf(pin.get(key)))).toEqual(keys.map((key) => state.get(key)))
  const prefix = random.pick(['a/', 'b/1', ''])
  const limit = random.pick([0, 1, 7, 100, 1_000])
  const after = random.chance(0.3) ? undefined : random.pick(KEYS)
  const expected = [...state]
    .filter(([key]) => key.startsWith(prefix) && compareUtf8(key, after ?? '') > 0)
    .sort(([a], [b]) => compareUtf8(a, b))
  const listed = await pin.list(prefix, limit, after)
  expect(listed.map(({ key, value }) => [key, textOf(value)])).toEqual(expected.slice(0, limit))
}

it.each(shortOrLong([1, 2], [1, 2, 3, 4, 5, 6, 7, 8]))(
  'a pinned state is unaffected by later writes, seed %i',
  (seed) =>
    inFolder(async (folder) => {
      const ledger = await openWith({ path: `${folder}/ledger` })
      const random = new Random(seed)
      let state = new Map([['network/name', 'test']])
      const pins: { pin: PinnedState; state: typeof state }[] = []
      const check = () => Promise.all(pins.map((it) => expectShows(it.pin, it.state, random)))
      for (let height = 1; height <= 20; height++) {
        const keys = new Set(Array.from({ length: random.pick([1, 20, 600]) }, () => random.pick(KEYS)))
        const next = new Map(state)
        for (const key of keys) {
          if (state.has(key) && random.chance(0.4)) next.delete(key)
          else next.set(key, `${height}`)
        }
        const changes = [...keys]
          .sort(compareUtf8)
          .map((key) => ({ key, value: next.has(key) ? utf8(`${height}`) : undefined }))
        const writing = ledger.append([nextBlock(ledger, { changes })])
        // The pin begins before the write, or while it is under way.
        if (random.chance(0.5)) await new Promise(setImmediate)
        pins.push({ pin: ledger.pin(), state: ledger.tip().header.height === height ? next : state })
        const during = check()
        await writing
        state = next
        await Promise.all([during, check()])
        if (pins.length > 4) pins.splice(random.below(pins.length), 1)[0]?.pin.release()
      }
      await ledger.close()
    }),
)

function withRows(bytesMax: number) {
  const pins = new PinnedStates({ get: () => utf8('new'), list: async () => [] }, bytesMax)
  const reads: number[] = []
  const before = {
    getSync: (key: Buffer) => sealRow(key, utf8('old')),
    async getMany(keys: Buffer[]) {
      reads.push(keys.length)
      return keys.map((key) => sealRow(key, utf8('old')))
    },
    iterator: expect.fail as never,
  }
  const write = (count: number) =>
    pins.written(
      Array.from({ length: count }, (_, n) => ({ key: `k${n}`, value: undefined })),
      before,
    )
  return { pins, reads, before, write }
}

const overtaken = expect.objectContaining({ code: 'read/overtaken' })

it('the oldest pinned state is evicted when pins use too much memory, and the newer one is kept', async () => {
  const { pins, write } = withRows(1_500)
  const older = pins.pin()
  await write(10)
  const younger = pins.pin()
  expect(older.get('k1')).toEqual(Buffer.from('old'))
  await write(10)
  expect(() => older.get('k1')).toThrow(overtaken)
  await expect(older.list('', 1)).rejects.toEqual(overtaken)
  expect(younger.get('k1')).toEqual(Buffer.from('old'))
})

it('a write reads the values that it overwrites only while a pinned state exists', async () => {
  const { pins, reads, write } = withRows(2 ** 30)
  await write(1_000)
  expect(reads).toEqual([])
  const pin = pins.pin()
  const writing = write(1_000)
  pin.release()
  await writing
  expect(reads).toEqual([256])
})

it('a pinned state throws instead of returning a newer value if the old row is damaged or unreadable', async () => {
  const { pins, before, write } = withRows(2 ** 30)
  const pin = pins.pin()
  before.getMany = async (keys) => keys.map(() => sealRow(stateKey('other'), utf8('old')))
  await write(1)
  expect(() => pin.get('k0')).toThrow(expect.objectContaining({ code: 'ledger/corrupt' }))
  before.getMany = () => Promise.reject(new Error('the disk failed'))
  await write(2)
  expect(() => pin.get('k1')).toThrow(overtaken)
})
