import type { Height, Regency, WalRecord } from '../../protocol/types/index.js'

/** Returns the highest instance with an ACCEPT of this replica in the log, or 0. */
export function highestAccept(records: Iterable<WalRecord>): Height {
  let highest = 0
  for (const record of records) {
    if (record.kind === 'accept') highest = Math.max(highest, record.prepared.cid)
  }
  return highest
}

/**
 * Returns a height that the ledger had reached when the log was written, or 0. LevelDB may silently lose its newest
 * records to bit rot and then show an earlier, consistent ledger. The log reveals this.
 * @param window W, the number of instances that may be open
 */
export function reachedHeight(records: readonly WalRecord[], window: number): Height {
  const marked = records.map((record) => (record.kind === 'mark' ? (record.height ?? 0) : 0))
  return marked.reduce((one, other) => Math.max(one, other), neededHeight(records, window))
}

/**
 * Returns the height below which the log does not show what this replica accepted, or 0. Beside a lower ledger, its
 * votes count as lost (rule T2).
 * @param window W, the number of instances that may be open
 *
 * @example
 * neededHeight([accept(17), accept(18)], 8) // 16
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
  // A STOPDATA names the locks of one window.
  return Math.max(compacted, highest - window, heightBelow(highest, accepts))
}

/**
 * Returns the next lower height without an ACCEPT of the same or a later regency. A replica accepts all heights above
 * its ledger in one regency (rule N5), so the ledger contained this one.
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
