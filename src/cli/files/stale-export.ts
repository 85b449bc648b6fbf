import type { BlockRange } from '../../apps/operations/block-reader.js'
import { say } from '../output.js'

/**
 * Reports that a finished export may be missing the network's newest blocks.
 * @param hasEnd whether the user specified the last block
 * @throws EtalonError `read/behind`, unless `hasEnd` is set or the blocks came from a voter that is merely running
 * alone
 */
export function reportStaleExport({ stale, isAlone }: BlockRange, hasEnd: boolean): void {
  if (stale === undefined) return
  if (!isAlone && !hasEnd) throw stale
  say(`warning: ${stale.message}`)
}
