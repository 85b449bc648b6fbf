import { describe, expect, it } from 'vitest'
import { fromHex, utf8 } from '../../src/base/bytes.ts'
import { verifyStateProof } from '../../src/base/crypto/sparse-merkle.ts'
import { Random } from '../../src/base/random.ts'
import { type Database, type LevelLedger, verifyLedger } from '../../src/ledger/index.ts'
import { heightKey, metaKey, spaceRange } from '../../src/ledger/keyspaces.ts'
import { readRow } from '../../src/ledger/level/rows.ts'
import type { StateChange } from '../../src/protocol/ports.ts'
import { shortOrLong } from '../support/search.ts'
import { fetch, memoryDatabase, nextBlock, nextRun, openWith, sha256, suite, watched } from './support.ts'

const ALWAYS = { journalSizes: { pagesMin: 1, bytesMax: 20_000 } }
const NEVER = { journalSizes: { pagesMin: Number.POSITIVE_INFINITY, bytesMax: 0 } }

const formatOf = (database: Database): number | undefined => readRow(database, metaKey('format'))?.readUInt32BE(0)
const rowsOf = (database: Database, space: 'tree' | 'journal') => database.iterator(spaceRange(space)).all()
const problemsOf = async (database: Database) => (await verifyLedger({ database }, { suite })).problems

/** The rows as a crash would leave them. */
async function copyOf(database: Database): Promise<Database> {
  const copy = memoryDatabase()
  await copy.batch((await database.iterator().all()).map(([key, value]) => ({ type: 'put', key, value })))
  return copy
}

/** Grows and shrinks a state, so that pages appear and vanish on every level. */
function changesOf(random: Random, round: number): StateChange[] {
  const removed = round % 16 < 10 ? 0.1 : 0.97
  const keys = new Set(Array.from({ length: 1 + random.below(300) }, () => `k/${random.below(600)}`))
  return [...keys].map((key) => ({ key, value: random.chance(removed) ? undefined : utf8(`${round}`) }))
}

const append = (ledger: LevelLedger, ...blocks: readonly StateChange[][]): Promise<void> =>
  ledger.append(
    nextRun(
      ledger,
      blocks.map((changes) => ({ changes })),
    ),
  )

const many = (count: number, value: string): StateChange[] =>
  Array.from({ length: count }, (_, i) => ({ key: `k/${i}`, value: utf8(value) }))

async function scrubbed(ledger: LevelLedger): Promise<readonly unknown[]> {
  const damage: unknown[] = []
  for (let step = await ledger.scrub(1_000); !step.wrapped; step = await ledger.scrub(1_000))
    damage.push(...step.damage)
  return damage
}

describe('the page journal', () => {
  it.each(shortOrLong([1], [1, 2, 3, 4]))(
    'survives crashes between writes, and yields the same tree pages as a ledger without a journal: seed %i',
    async (seed) => {
      const random = new Random(seed)
      const plain = memoryDatabase()
      const reference = await openWith({ database: plain }, NEVER)
      let database = memoryDatabase()
      const options = () => ({ ...ALWAYS, treeCacheBytesMax: random.pick([1_000, 2 ** 25]) })
      let ledger = await openWith({ database }, options())
      const formats = new Set<number | undefined>()
      for (let round = 0; round < 32; round++) {
        const blocks = Array.from({ length: 1 + random.below(2) }, () => changesOf(random, round))
        await append(ledger, ...blocks)
        await append(reference, ...blocks)
        formats.add(formatOf(database))
        expect(formatOf(database)).toBe((await rowsOf(database, 'journal')).length > 0 ? 6 : 5)
        if (random.chance(0.6)) continue
        database = await copyOf(database)
        expect(await problemsOf(database)).toEqual([])
        ledger = await openWith({ database }, options())
        const { value, proof } = ledger.prove(`k/${round}`)
        const root = fromHex(ledger.tip().header.stateRoot) as Uint8Array
        expect(verifyStateProof(sha256, root, `k/${round}`, value, proof)).toBe(true)
      }
      expect(formats).toEqual(new Set([5, 6]))
      // With these sizes, the next write folds the journal into the pages.
      database = await copyOf(database)
      ledger = await openWith({ database }, { journalSizes: { pagesMin: Number.POSITIVE_INFINITY, bytesMax: 0 } })
      await append(ledger, many(50, 'last'))
      await append(reference, many(50, 'last'))
      expect([formatOf(database), await rowsOf(database, 'journal')]).toEqual([5, []])
      expect(await rowsOf(database, 'tree')).toEqual(await rowsOf(plain, 'tree'))
    },
  )

  it('writes far fewer bytes than writing the full pages would', async () => {
    const database = memoryDatabase()
    const ledger = await openWith({ database }, { journalSizes: { pagesMin: 32, bytesMax: 2 ** 22 } })
    await append(ledger, many(5_000, 'first'))
    await append(ledger, many(100, 'second'))
    const [first, second] = (await rowsOf(database, 'journal')).map(([, row]) => row.length)
    expect(first).toBeGreaterThan(5_000 * 64 * 0.9)
    // Each key changes a slot on at most four levels. Its whole pages would have over 1,000 bytes.
    expect(second).toBeLessThan(100 * 4 * 45)
  })

  it('causes no false alarm if the scrub runs during an unacknowledged write', async () => {
    let during: Promise<readonly unknown[]> | undefined
    let ledger: LevelLedger | undefined
    const database = watched(
      memoryDatabase(),
      () => {},
      () => {
        if (ledger?.tip().header.height === 1 && during === undefined && readRow(database, heightKey('journal', 1)))
          during = ledger.scrub(10_000).then(({ damage }) => damage)
      },
    )
    ledger = await openWith({ database }, { journalSizes: { pagesMin: 1, bytesMax: 2 ** 22 } })
    await append(ledger, many(300, 'first'))
    expect(await scrubbed(ledger)).toEqual([])
    await append(ledger, many(300, 'second'))
    expect(await during).toEqual([])
  })

  it('is included in the state that a snapshot serves, and is cleared when the ledger adopts a snapshot', async () => {
    const database = memoryDatabase()
    const [from, to] = [await openWith({ database: memoryDatabase() }, ALWAYS), await openWith({ database }, ALWAYS)]
    await append(to, many(60, 'first'))
    await append(from, many(60, 'first'), many(20, 'second'))
    expect(formatOf(database)).toBe(6)
    await to.adopt(await fetch(from, to, 1), 1)
    expect([formatOf(database), await rowsOf(database, 'journal')]).toEqual([5, []])
    await to.append([nextBlock(to)])
    expect([await problemsOf(database), await scrubbed(to)]).toEqual([[], []])
  })

  it.each([0, 1, 2])('is reported as damaged if row %i is missing', async (row) => {
    const database = memoryDatabase()
    const ledger = await openWith({ database }, ALWAYS)
    for (const value of ['a', 'b', 'c']) await append(ledger, many(30, value))
    const copy = await copyOf(database)
    await copy.del(heightKey('journal', row))
    expect((await problemsOf(copy)).map(({ code }) => code)).toContain('ledger/wrong-state')
    await expect(openWith({ database: copy })).rejects.toMatchObject({ code: 'ledger/corrupt' })
  })
})
