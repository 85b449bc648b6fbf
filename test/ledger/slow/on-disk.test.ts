import { randomBytes } from 'node:crypto'
import { statSync } from 'node:fs'
import { cp, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { AbstractChainedBatch } from 'abstract-level'
import { Level } from 'level'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { filesIn } from '../../../src/apps/operations/backup/files.ts'
import { utf8 } from '../../../src/base/bytes.ts'
import { type Database, verifyLedger } from '../../../src/ledger/index.ts'
import { describeKey, heightKey, metaKey, spaceRange } from '../../../src/ledger/keyspaces.ts'
import { sealRow } from '../../../src/ledger/level/rows.ts'
import {
  appendBlocks,
  fetch,
  inFolder,
  memoryDatabase,
  nextBlock,
  openWith,
  rawDatabase,
  suite,
  watched,
} from '../support.ts'

afterEach(() => vi.restoreAllMocks())

const setting = (text: string | undefined) => ({
  changes: [{ key: 'k', value: text === undefined ? text : utf8(text) }],
})
const problemsOf = async (path: string) => (await verifyLedger({ path }, { suite })).problems

async function contentHeights(database: Database) {
  return (await database.keys(spaceRange('content')).all()).map((key) => describeKey(key).height)
}

/** Creates a ledger of three blocks. @returns path of the table with their contents */
async function withTable(path: string): Promise<string> {
  const ledger = await openWith({ path })
  await appendBlocks(ledger, 3)
  await ledger.close()
  // LevelDB moves its log to a table when it opens the folder again.
  await (await openWith({ path })).close()
  return `${path}/contents/${(await readdir(`${path}/contents`)).find((name) => name.endsWith('.ldb'))}`
}

/** Returns a function that tells the most writes that began during the life of one snapshot or iterator of LevelDB. */
function watchSnapshots(): () => number {
  const open = new Map<unknown, { readonly database: unknown; writes: number }>()
  const { attachResource, detachResource } = Level.prototype
  const { write } = AbstractChainedBatch.prototype
  let most = 0
  vi.spyOn(Level.prototype, 'attachResource').mockImplementation(function (this: Level, resource) {
    if (!(resource instanceof AbstractChainedBatch)) open.set(resource, { database: this, writes: 0 })
    attachResource.call(this, resource)
  })
  vi.spyOn(Level.prototype, 'detachResource').mockImplementation(function (this: Level, resource) {
    open.delete(resource)
    detachResource.call(this, resource)
  })
  vi.spyOn(AbstractChainedBatch.prototype, 'write').mockImplementation(function (this: { db: unknown }, options) {
    for (const held of open.values()) if (held.database === this.db) most = Math.max(most, ++held.writes)
    return write.call(this, options)
  })
  return () => most
}

describe('a LevelDB snapshot', () => {
  it('is never held open for more than one write, so that compaction cannot bring back old values', () =>
    inFolder(async (path) => {
      const source = await openWith({ database: memoryDatabase() })
      await appendBlocks(source, 40)
      const mostWrites = watchSnapshots()
      const ledger = await openWith({ path })
      let isDone = false
      const repeat = async (read: () => Promise<unknown>) => {
        while (!isDone) await read().then(() => new Promise(setImmediate))
      }
      const readers = [repeat(() => ledger.scrub(200)), repeat(() => ledger.list('', 100))]
      await appendBlocks(ledger, 10)
      const served = ledger.snapshot()
      const [manifest] = await Promise.all([
        fetch(source, ledger, 35),
        appendBlocks(ledger, 20),
        served.chunks(),
        ledger.prune(5),
        ledger.repair(7, ledger.whole(7) ?? expect.fail()),
      ])
      await ledger.adopt(manifest, 35)
      await appendBlocks(ledger, 3)
      isDone = true
      await Promise.all(readers)
      await ledger.close()
      expect(mostWrites()).toBe(1)
      expect(await problemsOf(path)).toEqual([])
    }))
})

describe('a checkpoint of the database files', () => {
  it('keeps its state after LevelDB has compacted the original files, and leaves the ledger intact', () =>
    inFolder(async (path) => {
      const ledger = await openWith({ path })
      const taken = []
      // 100 MiB fill enough write buffers for a compaction.
      for (let i = 0; i < 50; i++) {
        const value = randomBytes(2 * 1024 * 1024)
        await appendBlocks(ledger, 1, { changes: [{ key: 'k', value }] })
        if (i % 8 === 0) taken.push({ value, snapshot: ledger.snapshot() })
      }
      for (const { value, snapshot } of taken) {
        const roots = (await snapshot.chunks()) ?? []
        expect(ledger.staging.rootOf(roots)).toBe(snapshot.sealed.header.stateRoot)
        const chunks = await Promise.all(roots.map((root) => snapshot.chunk(root.path)))
        const row = chunks.flatMap((chunk) => chunk?.rows ?? []).find(({ key }) => key === 'k')
        expect(value.equals(row?.value ?? expect.fail())).toBe(true)
        await snapshot.close()
      }
      expect(await readdir(`${path}/checkpoints`)).toEqual([])
      await ledger.close()
      expect(await problemsOf(path)).toEqual([])
    }))

  it('is removed when the ledger closes, and at startup after a crash', () =>
    inFolder(async (folder) => {
      const ledger = await openWith({ path: `${folder}/live` })
      await appendBlocks(ledger, 2)
      const snapshot = ledger.snapshot()
      await cp(`${folder}/live`, `${folder}/crashed`, { recursive: true })
      await ledger.close()
      await expect(snapshot.chunks()).rejects.toThrow('closed')
      expect(await readdir(`${folder}/live`)).not.toContain('checkpoints')
      const again = await openWith({ path: `${folder}/crashed` })
      expect(await readdir(`${folder}/crashed`)).not.toContain('checkpoints')
      await again.close()
    }))

  it('is opened again on the next request if opening it failed', () =>
    inFolder(async (path) => {
      const ledger = await openWith({ path })
      await appendBlocks(ledger, 2)
      const snapshot = ledger.snapshot()
      const obstacle = `${path}/checkpoints/1/LOCK`
      await mkdir(obstacle)
      await expect(snapshot.chunks()).rejects.toMatchObject({ code: 'ledger/unavailable' })
      await rm(obstacle, { recursive: true })
      expect(ledger.staging.rootOf((await snapshot.chunks()) ?? [])).toBe(ledger.tip().header.stateRoot)
      await ledger.close()
    }))

  it('lets readers see the old chain while a snapshot is being adopted', () =>
    inFolder(async (path) => {
      const source = await openWith({ database: memoryDatabase() })
      await appendBlocks(source, 6, setting('new'))
      const ledger = await openWith({ path })
      await appendBlocks(ledger, 2, setting('old'))
      const adopted = ledger.adopt(await fetch(source, ledger, 4), 4)
      while (ledger.tip().header.height === 2) {
        expect([ledger.get('k'), ledger.prove('k').value].join()).toBe('old,old')
        expect(ledger.receipts(1)).toHaveLength(3)
        expect((await ledger.list('k', 1)).map(({ value }) => `${value}`)).toEqual(['old'])
      }
      await adopted
      expect(`${ledger.get('k')}`).toBe('new')
      await ledger.close()
      const contents = rawDatabase(`${path}/contents`)
      expect(await contentHeights(contents)).toEqual([1, 2, 4, 5, 6])
      await contents.close()
    }))
})

describe('the block contents database', () => {
  it('matches the chain after a crash between any two writes', async () => {
    for (let writes = 0; writes <= 4; writes++) {
      const database = memoryDatabase()
      let left = Number.POSITIVE_INFINITY
      const crashing = await openWith({ database: watched(database, () => expect(left--).toBeGreaterThan(0)) })
      await appendBlocks(crashing, 3)
      left = writes
      await Promise.allSettled([appendBlocks(crashing, 1, { transactions: 7 }), crashing.prune(3)])
      await crashing.close()
      const ledger = await openWith({ database })
      expect([ledger.tip().header.height, ledger.oldest()]).toEqual([writes < 2 ? 3 : 4, writes < 3 ? 1 : 3])
      expect((await contentHeights(database))[0]).toBe(ledger.oldest())
      await appendBlocks(ledger, 1)
      expect((await verifyLedger({ database }, { suite })).problems).toEqual([])
    }
  })

  it('is checked by verification and by the scrub, and can be repaired', () =>
    inFolder(async (path) => {
      const first = await openWith({ path })
      await appendBlocks(first, 40)
      const block = first.whole(2) ?? expect.fail()
      await first.close()
      const contents = rawDatabase(`${path}/contents`)
      await contents.put(heightKey('content', 2), Buffer.from('rotten'))
      await contents.close()
      expect(await problemsOf(path)).toMatchObject([{ code: 'ledger/corrupt', height: 2 }])
      const ledger = await openWith({ path })
      const steps = []
      while (!steps.at(-1)?.wrapped) steps.push(await ledger.scrub(1_000))
      expect(steps.flatMap(({ damage }) => damage)).toMatchObject([{ height: 2 }])
      await ledger.repair(2, block)
      await ledger.close()
      expect(await problemsOf(path)).toEqual([])
    }))

  it('releases disk space after pruning', () =>
    inFolder(async (path) => {
      const ledger = await openWith({ path })
      const body = randomBytes(4 * 1024 * 1024)
      for (let i = 0; i < 40; i++) await ledger.append([{ ...nextBlock(ledger), body }])
      await ledger.prune(39)
      await ledger.close()
      const bytes = filesIn(path).reduce((sum, file) => sum + statSync(`${path}/${file}`).size, 0)
      expect(bytes).toBeLessThan(10 * body.length)
      expect(await problemsOf(path)).toEqual([])
    }))

  it('does not prevent the ledger from opening if only pruned blocks are damaged', () =>
    inFolder(async (path) => {
      const table = await withTable(path)
      const ledger = await openWith({ path })
      await appendBlocks(ledger, 2)
      await ledger.prune(4)
      await ledger.close()
      await writeFile(table, (await readFile(table)).fill(0xff, 0, 10))
      await (await openWith({ path })).close()
    }))

  it('keeps its LevelDB table files if its CURRENT file is lost', () =>
    inFolder(async (path) => {
      const table = await withTable(path)
      const before = await readFile(table)
      await rm(`${path}/contents/CURRENT`)
      await (await openWith({ path })).close()
      expect(await problemsOf(path)).toEqual([])
      expect(await readFile(table)).toEqual(before)
    }))

  it('is not created in the folder of a ledger whose format is too old to open', () =>
    inFolder(async (path) => {
      const older = rawDatabase(path)
      await older.put(metaKey('format'), sealRow(metaKey('format'), new Uint8Array(36).with(3, 4)))
      await older.close()
      await expect(openWith({ path })).rejects.toMatchObject({ code: 'ledger/format' })
      expect(await readdir(path)).not.toContain('contents')
    }))

  it("does not hide the loss of the main database's CURRENT file, which the ledger reports as corruption", () =>
    inFolder(async (path) => {
      await withTable(path)
      await rm(`${path}/CURRENT`)
      await expect(openWith({ path })).rejects.toMatchObject({ code: 'ledger/corrupt' })
    }))
})

describe('a cached value', () => {
  it('matches the latest write, even if the key was read during that write', () =>
    inFolder(async (path) => {
      const ledger = await openWith({ path })
      for (const text of ['one', 'two', undefined, 'three']) {
        const { height } = ledger.tip().header
        const appended = appendBlocks(ledger, 1, setting(text))
        while (ledger.tip().header.height === height) await new Promise(setImmediate).then(() => ledger.get('k'))
        await appended
        const value = ledger.get('k')
        expect(value && Buffer.from(value).toString()).toBe(text)
      }
      await ledger.close()
    }))
})
