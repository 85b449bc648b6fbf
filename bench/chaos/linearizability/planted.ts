// A module hook that plants a bug while the replica loads: one confirmation ends a fresh read, even the node's own.
import type { LoadHookSync } from 'node:module'
import { variantsOf } from '../../../src/sim/planted/anchor.ts'

const SMALL_QUORUM = { in: 'FreshReads.check', find: 'quorumOf($N).votes', replace: '1' }

export const load: LoadHookSync = (url, context, next) => {
  const loaded = next(url, context)
  if (!url.endsWith('/replica/intake/fresh-reads.js')) return loaded
  const variants = variantsOf(String(loaded.source), SMALL_QUORUM)
  if (variants.length !== 1) throw new Error(`the planted bug fits ${variants.length} places, not one`)
  return { ...loaded, source: variants[0] }
}
