import type { Node } from 'etalon'
import { liveAt, store } from './store.js'

/** Yields the current value of a key, and then every write, deletion and expiry, in order. No value is `null`. */
export async function* watch(node: Node, key: string, signal?: AbortSignal): AsyncGenerator<string | null> {
  let { entry, height } = await node.contract(store).get({ key }, { fresh: true, signal })
  yield entry?.value ?? null
  // The query has seen exactly the blocks up to its height, so no change is missed or repeated.
  for await (const { timeMs, calls } of node.blocks({ from: height + 1, contract: store, signal })) {
    if (liveAt(timeMs, entry) !== entry) {
      entry = null
      yield null
    }
    for (const call of calls) {
      if (call.receipt.status !== 'done' || call.method === 'tick' || call.args.key !== key) continue
      entry = call.receipt.result
      yield entry?.value ?? null
    }
  }
}
