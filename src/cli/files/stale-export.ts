import type { BlockRange } from '../../apps/operations/block-reader.js'
import { say } from '../output.js'

/**
 * Warns or throws if a finished export may be missing the network's newest blocks.
 * @param hasEnd whether the user specified the last block
 * @throws EtalonError `read/behind`. It warns instead of throwing if `hasEnd` is set, or if one of the replicas is a
 * voter that merely has too few peers, such as one restored for an audit.
 */
export function reportStaleExport({ stale, isAlone }: BlockRange, hasEnd: boolean): void {
  if (stale === undefined) return
  if (!isAlone && !hasEnd) throw stale
  say(`warning: ${stale.message}`)
}
