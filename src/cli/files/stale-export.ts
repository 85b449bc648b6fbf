import type { BlockRange } from '../../apps/operations/block-reader.js'
import { say } from '../output.js'

/**
 * Reports that a finished export may lack the network's newest blocks.
 * @param hasEnd whether the user named the last block
 * @throws EtalonError `read/behind`, unless the blocks came from a voter that merely runs alone
 */
export function reportStaleExport({ stale, isAlone }: BlockRange, hasEnd: boolean): void {
  if (stale === undefined) return
  if (!isAlone && !hasEnd) throw stale
  say(`warning: ${stale.message}`)
}
