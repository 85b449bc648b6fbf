import { initialCounts } from '../../../../src/apps/gateway/store/counts.ts'
import type { Engine } from '../../../../src/apps/gateway/store/engine.ts'

/** Rows in memory. Histories run many times faster on it, so a search can try more of them. */
export function memoryEngine(): Engine {
  const rows = new Map()
  const keysOf = ({ gt, lt }) => [...rows.keys()].filter((key) => key > gt && key < lt).sort()
  const nothing = async () => undefined
  const engine = {
    counts: initialCounts(),
    getSync: (key) => rows.get(key),
    getMany: async (keys) => keys.map((key) => rows.get(key)),
    keys: async (range, limit) => keysOf(range).slice(0, limit),
    list: async (range, limit) => (await engine.keys(range, limit)).map((key) => [key, rows.get(key)]),
    read: (task) => task(engine),
    async write(task) {
      const result = await task(engine)
      for (const [key, value] of result.written) {
        if (value === undefined) rows.delete(key)
        else rows.set(key, value)
      }
      engine.counts = result.counts
      return result
    },
    async clear(range, kept) {
      for (const key of keysOf(range)) if (!kept.has(key)) rows.delete(key)
    },
    compact: nothing,
    purge: nothing,
    close: nothing,
  }
  return engine
}
