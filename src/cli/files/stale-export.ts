import type { BlockRange } from '../../apps/operations/index.ts'
import { say } from '../output.ts'

/**
 * Warns or throws if a finished export may be missing the network's newest blocks.
 * @param hasEnd whether the user specified the last block
 * @throws EtalonError `read/behind`. It only warns if `hasEnd` is set.
 */
export function reportStaleExport({ stale }: BlockRange, hasEnd: boolean): void {
  if (stale === undefined) return
  if (!hasEnd) throw stale
  say(`warning: ${stale.message}`)
}
