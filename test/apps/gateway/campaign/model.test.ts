import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { hasPostgres, Postgres } from '../../../../bench/feed/postgres.ts'
import { openStore } from '../../../../src/apps/gateway/store/open-store.ts'
import { PostgresEngine } from '../../../../src/apps/gateway/store/postgres/engine.ts'
import { Store } from '../../../../src/apps/gateway/store/store.ts'
import { shortOrLong } from '../../../support/search.ts'
import { History } from '../model/history.ts'
import { memoryEngine } from '../model/memory-engine.ts'

/** ETALON_FIRST_SEED and ETALON_SEEDS select further histories. */
const FIRST_SEED = Number(process.env.ETALON_FIRST_SEED ?? 0)

let postgres: Postgres
beforeAll(async () => {
  if (hasPostgres) postgres = await Postgres.start()
})
afterAll(() => postgres?.remove())

let memory = memoryEngine()

const STORES = [
  {
    name: 'memory',
    isThere: true,
    seeds: shortOrLong(20, 60),
    open: async () => new Store(memory),
    remove() {
      memory = memoryEngine()
    },
  },
  {
    name: 'LevelDB',
    isThere: true,
    seeds: shortOrLong(4, 10),
    open: async (folder: string) => (await openStore(folder, 'network')).store,
    remove() {},
  },
  {
    name: 'PostgreSQL',
    isThere: hasPostgres,
    seeds: shortOrLong(2, 4),
    open: async () =>
      new Store(await PostgresEngine.open({ url: postgres.url(), schema: 'model' }, { network: 'network' })),
    remove: () => postgres.query('DROP SCHEMA model CASCADE'),
  },
]

describe.each(STORES)('an archive in $name', ({ isThere, seeds, open, remove }) => {
  const count = Number(process.env.ETALON_SEEDS ?? seeds)

  it(`matches a simple reference model in ${count} histories`, { timeout: count * 60_000 }, async ({ skip }) => {
    skip(!isThere, 'it is not installed')
    const seen = new Set<string>()
    for (let seed = FIRST_SEED; seed < FIRST_SEED + count; seed++) {
      const folder = mkdtempSync(join(tmpdir(), 'etalon-model-'))
      const history = new History(seed, () => open(join(folder, 'data')), folder, seen)
      try {
        await history.run()
      } catch (error) {
        error.message = `seed ${seed}: ${error.message}\n${history.log.join('\n')}`
        throw error
      } finally {
        rmSync(folder, { recursive: true })
      }
      await remove()
    }
    const situations = [
      'held',
      'held beyond --keep',
      'again: trimmed',
      'failed: close',
      'failed: erase',
      'failed: trim',
    ]
    expect([...seen]).toEqual(expect.arrayContaining(situations))
  })
})
