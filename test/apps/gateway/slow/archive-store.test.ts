import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { Level } from 'level'
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { hasPostgres, Postgres } from '../../../../bench/feed/postgres.ts'
import { chainValue } from '../../../../src/apps/bills/series/chain.ts'
import { addPages } from '../../../../src/apps/gateway/anchoring/batches.ts'
import {
  type ArchivedRecord,
  type ArchiveStore,
  type Closing,
  hasContent,
} from '../../../../src/apps/gateway/archive/archive-store.ts'
import { buildClosing, extended } from '../../../../src/apps/gateway/archive/close.ts'
import { listRecords } from '../../../../src/apps/gateway/archive/list.ts'
import { expireClosing } from '../../../../src/apps/gateway/archive/retention.ts'
import { keyHashOf, prefixOf, proofIn } from '../../../../src/apps/gateway/archive/tree.ts'
import { Totals } from '../../../../src/apps/gateway/metrics.ts'
import { KEYS } from '../../../../src/apps/gateway/store/keys.ts'
import { openStore } from '../../../../src/apps/gateway/store/open-store.ts'
import { PostgresEngine } from '../../../../src/apps/gateway/store/postgres/engine.ts'
import { TABLES } from '../../../../src/apps/gateway/store/postgres/schema.ts'
import { RowArchive } from '../../../../src/apps/gateway/store/row-archive.ts'
import { Store } from '../../../../src/apps/gateway/store/store.ts'
import { fromHex } from '../../../../src/base/bytes.ts'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { verifyStateProof } from '../../../../src/base/crypto/sparse-merkle.ts'
import { createLogger } from '../../../../src/node/monitoring/logger.ts'
import { fixtureCopies } from '../../../stored/support.ts'

/** The suite for every store of an archive. A store only needs a row in `STORES`. */

interface Opened {
  readonly archive: ArchiveStore
  /** Adds records as if they had been anchored, of a fleet with so many instruments. */
  anchor(records: readonly ArchivedRecord[], instruments: number): Promise<void>
  /** Makes a later write the last one, as if the process were killed after it. 0: none succeeds. */
  killAfter(writes: number): void
  close(): Promise<void>
}

const root = mkdtempSync(join(tmpdir(), 'etalon-archive-'))
afterAll(() => rmSync(root, { recursive: true }))
let folders = 0
const newPlace = (): string => join(root, String(folders++))

async function openLevel(folder: string, network = 'network'): Promise<Opened> {
  return opened((await openStore(folder, network)).store)
}

function opened(store: Store): Opened {
  return {
    archive: new RowArchive(store, root),
    anchor: (records, instruments) =>
      store.update((change) => {
        const { counts } = change
        const firstPage = counts.pages.next
        addPages(change, records, 100)
        const batch = { firstPage, lastPage: counts.pages.next - 1, count: records.length, root: '', organization: '' }
        change.put(KEYS.batch(batch.lastPage), { ...batch, transaction: '', height: 1, timeMs: 1, receipt: '' })
        change.put(KEYS.done(counts.done.next++), { doneMs: 0, batch })
        Object.assign(counts, { instruments, paged: 0, pages: { first: counts.pages.next, next: counts.pages.next } })
      }),
    killAfter(writes) {
      const { engine } = store
      const write = engine.write.bind(engine)
      let left = writes
      engine.write = (task) => (left-- > 0 ? write(task) : Promise.reject(new Error('killed')))
    },
    close: () => store.close(),
  }
}

async function levelContent(folder: string): Promise<unknown> {
  const level = new Level(join(folder, 'store'), { valueEncoding: 'hex' })
  return await level
    .iterator()
    .all()
    .finally(() => level.close())
}

let postgres: Postgres
beforeAll(async () => {
  if (hasPostgres) postgres = await Postgres.start()
})
afterAll(() => postgres?.remove())

const schemaOf = (place: string): string => `place_${basename(place)}`
const tablesOf = (place: string): string => `${schemaOf(place)}.etalon_gateway`
const postgresStore = async (place: string): Promise<Store> =>
  new Store(await PostgresEngine.open({ url: postgres.url(), schema: schemaOf(place) }, { network: 'network' }))

/** All rows, and the counts without the processes that wrote them. */
function postgresContent(place: string) {
  const rows = TABLES.map(
    (it) => `SELECT key, value::text FROM ${tablesOf(place)}_${it} WHERE key <> 'counts' AND value IS NOT NULL`,
  )
  const counts = `SELECT '', (value::jsonb - 'sharing')::text FROM ${tablesOf(place)}_current WHERE key = 'counts'`
  return postgres.query(`${[...rows, counts].join(' UNION ALL ')} ORDER BY 1`)
}

async function copyPostgres(from: string, to: string): Promise<void> {
  const [store, rows] = [await postgresStore(to), (await postgresContent(from)) as [string, string][]]
  await store.update((change) => {
    for (const [key, value] of rows) {
      if (key === '') Object.assign(change.counts, JSON.parse(value))
      else change.written.set(key, value.startsWith('\\x') ? Buffer.from(value.slice(2), 'hex') : value)
    }
  })
  await store.close()
}

const STORES = [
  {
    name: 'PostgreSQL',
    isThere: hasPostgres,
    open: (place: string) => postgresStore(place).then(opened),
    content: postgresContent,
    copy: copyPostgres,
    // Its purge needs no write.
    writesMin: 7,
  },
  {
    name: 'LevelDB',
    isThere: true,
    writesMin: 8,
    open: openLevel,
    content: levelContent,
    copy: async (from: string, to: string) => cpSync(from, to, { recursive: true }),
  },
]

/** Counter n is signed n seconds after the start of 2025. */
const timeAt = (n: number): number => Date.UTC(2025, 0, 1) + n * 1_000

function kept(meter: number, counter: number): ArchivedRecord {
  const instrument = `m-${meter}`
  const record = { format: 'etalon-2', message: `${counter} µ`, signature: 'AA==', counter } as const
  const facts = {
    key: 1,
    stream: 'record',
    counter,
    timeMs: timeAt(counter),
    source: 'test',
    receivedMs: timeAt(9_000),
  }
  return { id: `${instrument}~${counter}~${counter.toString(16)}`, instrument, ...facts, record }
}

const fleet = (meters: number, first: number, last: number): readonly ArchivedRecord[] =>
  Array.from({ length: meters * (last - first + 1) }, (_, i) => kept(i % meters, last - Math.floor(i / meters)))

const signal = new AbortController().signal

/** As the archiver does. */
async function close(archive: ArchiveStore): Promise<Closing> {
  await archive.finishInterrupted()
  const closing = await buildClosing(
    archive,
    (await archive.pendingClosing()) ?? (await archive.beginClosing(9)),
    signal,
  )
  await archive.finishInterrupted()
  return closing
}

async function entriesOf(archive: ArchiveStore, instrument: string, upTo = Number.POSITIVE_INFINITY) {
  const summaries = (await archive.summaries(instrument)).filter(({ sequence }) => sequence <= upTo)
  return (await Promise.all(summaries.map((it) => archive.run(instrument, it)))).flatMap((run) => run?.entries ?? [])
}

/** Returns whether the stored runs of an instrument, or their absence, lead to the root of a closing. */
async function isProven(archive: ArchiveStore, { sequence, closing, bits, root }: Closing, instrument: string) {
  const entries = await entriesOf(archive, instrument, sequence)
  const keyHash = keyHashOf(instrument)
  const bucket = await archive.bucket(sequence, prefixOf(keyHash, bits))
  if (bucket === undefined) return false
  const { siblings, other } = proofIn(closing, bucket, keyHash)
  const bytes = (hex: string): Uint8Array => fromHex(hex) as Uint8Array
  const value = entries.length === 0 ? undefined : chainValue(closing, extended(undefined, entries))
  return verifyStateProof(nativeSuite.sha256, bytes(root), instrument, value, {
    siblings: siblings.map((it) => (it === null ? undefined : bytes(it))),
    ...(other && { other: { keyHash: bytes(other.keyHash), valueHash: bytes(other.valueHash) } }),
  })
}

describe.each(STORES)('an archive in $name', ({ isThere, open, content, copy, writesMin }) => {
  beforeEach(({ skip }) => skip(!isThere, 'it is not installed'))
  const using = async <T>(place: string, task: (opened: Opened) => Promise<T>): Promise<T> => {
    const opened = await open(place)
    return await task(opened).finally(opened.close)
  }

  it("proves an instrument's records, or their absence, against every closing as the tree grows to 1,024 buckets", () =>
    using(newPlace(), async ({ archive, anchor }) => {
      const closings = [await close(archive)]
      for (const [records, instruments] of [
        [fleet(3, 1, 2), 3],
        [fleet(200, 3, 3), 200],
        [fleet(1, 4, 1_100), 40_000],
        [fleet(300, 1_101, 1_101), 40_000],
      ] as const) {
        await anchor(records, instruments)
        closings.push(await close(archive))
      }
      expect(closings.map(({ records, chains, bits }) => [records, chains, bits])).toEqual([
        [0, 0, 0],
        [6, 3, 0],
        [200, 200, 2],
        [1_097, 200, 10],
        [300, 300, 10],
      ])
      for (const closing of closings) {
        for (const meter of [0, 1, 2, 3, 77, 150, 199, 200, 299, 300])
          expect(await isProven(archive, closing, `m-${meter}`)).toBe(true)
      }
      expect(await entriesOf(archive, 'm-0')).toMatchObject(Array.from({ length: 1_101 }, (_, i) => kept(0, i + 1)))
    }))

  it("lists a period's records page by page, whether or not a closing covers them yet", () =>
    using(newPlace(), async ({ archive, anchor }) => {
      await anchor(fleet(1, 3, 5_100), 1)
      await close(archive)
      await anchor([kept(0, 2), kept(0, 5_101), kept(1, 2)], 2)
      const first = await listRecords(archive, { instrument: 'm-0', fromMs: 0, toMs: timeAt(9_000) })
      const second = await listRecords(archive, { instrument: 'm-0', fromMs: first.nextMs ?? 0, toMs: timeAt(9_000) })
      expect([first.records.length, second.nextMs]).toEqual([5_000, undefined])
      const all = [...first.records, ...second.records]
      expect(all.map(({ archived }) => archived.counter)).toEqual(Array.from({ length: 5_100 }, (_, i) => i + 2))
      expect(all.filter(({ isClosed }) => !isClosed).map(({ archived }) => archived.counter)).toEqual([2, 5_101])
    }))

  it('still proves the remaining records of an instrument on hold after an erasure and after a closing expires', () =>
    using(newPlace(), async ({ archive, anchor }) => {
      await anchor(fleet(2, 1, 5), 2)
      const first = await close(archive)
      await anchor(fleet(2, 6, 9), 2)
      const selection = { instrument: 'm-0', fromMs: timeAt(4), toMs: timeAt(8) }
      expect(await archive.erase(selection)).toEqual({ records: 4, onLedger: 0, aside: 0, outside: 0 })
      await archive.erase({ ...selection, fromMs: timeAt(8), toMs: timeAt(8) + 1 })
      expect(await archive.erasures('', 10)).toEqual([{ ...selection, toMs: timeAt(8) + 1 }])
      const second = await close(archive)
      expect((await entriesOf(archive, 'm-0')).map((it) => (hasContent(it) ? it.counter : 'erased'))).toEqual([
        1,
        2,
        3,
        'erased',
        'erased',
        9,
      ])
      for (const closing of [first, second]) expect(await isProven(archive, closing, 'm-0')).toBe(true)

      expect(await archive.expire(1, new Set(['m-0']))).toBe(5)
      expect([(await entriesOf(archive, 'm-0')).length, (await entriesOf(archive, 'm-1')).length]).toEqual([6, 4])
      await archive.drop(2)
      expect([await archive.bucket(1, 0), await isProven(archive, second, 'm-0')]).toEqual([undefined, true])
    }))

  it('keeps records under a hold even if their closings are not on the ledger', () =>
    using(newPlace(), async ({ archive, anchor }) => {
      for (const first of [1, 3, 5]) {
        await anchor(fleet(2, first, first + 1), 2)
        await close(archive)
      }
      await archive.saveHolds([{ instrument: 'm-0', fromMs: timeAt(3), toMs: timeAt(4.5) }])
      while (await expireClosing(archive, { logger: createLogger('silent'), totals: new Totals() }, 1));
      expect([await entriesOf(archive, 'm-0'), await entriesOf(archive, 'm-1')]).toMatchObject([
        [{ counter: 3 }, { counter: 4 }, { counter: 5 }, { counter: 6 }],
        [],
      ])
    }))

  it('keeps the held records and the next one in full, and only the hashes of later expired records', () =>
    using(newPlace(), async ({ archive, anchor }) => {
      for (const first of [1, 4]) {
        await anchor(fleet(2, first, first + 2), 2)
        const closing = await close(archive)
        await archive.saveClosing({
          ...closing,
          final: { organization: 'utility', archive: 0, digest: closing.root, height: 1, timeMs: 1 },
        })
      }
      await archive.saveHolds([{ instrument: 'm-0', fromMs: timeAt(1), toMs: timeAt(2) }])
      while (await expireClosing(archive, { logger: createLogger('silent'), totals: new Totals() }, 1));
      const kept = (await entriesOf(archive, 'm-0')).map((it) => (hasContent(it) ? it.counter : 'hash'))
      expect([kept, await entriesOf(archive, 'm-1')]).toEqual([[1, 2, 3, 'hash', 'hash', 'hash'], []])
    }))

  const erasure = { instrument: 'm-1', fromMs: timeAt(2), toMs: timeAt(16) }
  it.each([
    [
      'a closing',
      async (archive: ArchiveStore) =>
        (await archive.state()).closed === 1 ? close(archive) : archive.finishInterrupted(),
    ],
    [
      'an erasure',
      async (archive: ArchiveStore) =>
        (await archive.erasures('', 1)).length === 0
          ? archive.erase(erasure)
          : archive.finishInterrupted().then(() => archive.purge()),
    ],
  ])('recovers to the same state no matter which write of %s is interrupted by a crash', async (_, task) => {
    const prepared = newPlace()
    await using(prepared, async ({ archive, anchor }) => {
      await anchor(fleet(100, 1, 3), 100)
      await close(archive)
      await anchor(fleet(3, 4, 5), 100)
      await anchor(fleet(150, 15, 22), 20_000)
    })
    const results: unknown[] = []
    for (let writes = 0, isKilled = true; isKilled; writes++) {
      const place = newPlace()
      await copy(prepared, place)
      isKilled = await using(place, async ({ archive, killAfter }) => {
        killAfter(writes)
        return await task(archive).then(
          () => false,
          (error: Error) => error.message === 'killed' || Promise.reject(error),
        )
      })
      if (isKilled) await using(place, ({ archive }) => task(archive))
      results.push(JSON.stringify(await content(place)))
    }
    expect(results.length).toBeGreaterThan(writesMin)
    expect(new Set(results).size).toBe(1)
  })
})

describe.each(['batch', 'single'])('a 0.2.0 gateway folder in %s mode', (mode) => {
  const copies = fixtureCopies()

  it('is migrated to the current format and yields a valid closing, even if the migration is interrupted at any write', async () => {
    const original = copies('33160e8')(`gateway/${mode}/data`)
    const markerOf = (folder: string) => JSON.parse(readFileSync(join(folder, 'gateway.json'), 'utf8'))
    const { network, id } = markerOf(original)
    const results: string[] = []
    for (let writes = 0, isKilled = true; isKilled; writes++) {
      const folder = newPlace()
      cpSync(original, folder, { recursive: true })
      const first = await openLevel(folder, network)
      first.killAfter(writes)
      isKilled = await first.archive.finishInterrupted().then(
        () => false,
        () => true,
      )
      await first.close()
      expect(markerOf(folder)).toEqual({ format: 'etalon-gateway-2', network, id })
      const { archive, close: end } = await openLevel(folder, network)
      const closing = await close(archive)
      expect(await entriesOf(archive, `${mode}-1`)).toMatchObject([{ counter: 2 }, { counter: 3 }])
      expect(await isProven(archive, closing, `${mode}-1`)).toBe(true)
      await end()
      results.push(JSON.stringify(await levelContent(folder)))
    }
    expect(results.length).toBeGreaterThan(2)
    expect(new Set(results).size).toBe(1)
    expect(results[0]).toContain(`seen/${mode}-1`)
  })
})
