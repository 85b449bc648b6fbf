import type { Height, Regency, WalRecord } from '../../protocol/types/index.ts'

/** Returns the highest height for which the log holds an ACCEPT by this replica, or 0. */
export function highestAccept(records: Iterable<WalRecord>): Height {
  let highest = 0
  for (const record of records) {
    if (record.kind === 'accept') highest = Math.max(highest, record.prepared.cid)
  }
  return highest
}

/**
 * Returns a lower bound on the ledger's height at the time the log was written, or 0. This detects a silent rollback:
 * after bit rot, LevelDB may drop its newest records and present an older but consistent ledger.
 * @param window W, the maximum number of open heights
 */
export function reachedHeight(records: readonly WalRecord[], window: number): Height {
  const marked = records.map((record) => (record.kind === 'mark' ? (record.height ?? 0) : 0))
  return marked.reduce((one, other) => Math.max(one, other), neededHeight(records, window))
}

/**
 * Returns the lowest ledger height at which the log accounts for all of this replica's ACCEPTs, or 0. If the ledger is
 * lower, the replica's votes count as lost (rule T2).
 * @param window W, the maximum number of open heights
 *
 * @example neededHeight([accept(17), accept(18)], 8) // 16
 */
export function neededHeight(records: Iterable<WalRecord>, window: number): Height {
  const accepts = new Map<Height, Regency>()
  let compacted: Height = 0
  let highest: Height = 0
  for (const record of records) {
    if (record.kind === 'view') compacted = Math.max(compacted, record.height ?? 0)
    if (record.kind !== 'accept') continue
    const { cid: height, regency } = record.prepared
    accepts.set(height, Math.max(regency, accepts.get(height) ?? 0))
    highest = Math.max(highest, height)
  }
  // A STOPDATA covers only one window above the ledger, so the ledger must be within a window of the highest ACCEPT.
  return Math.max(compacted, highest - window, heightBelow(highest, accepts))
}

/**
 * Walks down from `highest`, and returns the first height that has no ACCEPT, or whose ACCEPT is from an earlier
 * regency than the ACCEPT one height above. A replica accepts all heights above its ledger tip in the same regency
 * (rule N5), so the returned height must have been in the ledger.
 */
function heightBelow(highest: Height, accepts: ReadonlyMap<Height, Regency>): Height {
  let height = highest
  let regency = 1
  for (
    let accepted = accepts.get(height);
    accepted !== undefined && accepted >= regency;
    accepted = accepts.get(--height)
  ) {
    regency = accepted
  }
  return height
}
