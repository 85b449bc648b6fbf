import { EtalonError } from '../../base/errors.ts'
import { decodeBatch, isRefused } from '../../protocol/codec/transaction.ts'
import { decodeLogRecord } from '../../protocol/codec/wal.ts'
import type { Batch, Height, Transaction, ViewId, WalRecord } from '../../protocol/types/index.ts'
import type { ReplicaContext, ReplicaModules } from '../context.ts'
import { neededHeight, reachedHeight } from './rolled-back.ts'

/** The contents of the write-ahead log, interpreted for the ledger's current view. */
export interface RestoredLog {
  /** This replica's votes and promises in the current view. */
  readonly records: readonly WalRecord[]
  /** The logged batches from the current view. */
  readonly batches: readonly Batch[]
  /**
   * Transactions from this replica's clients that were logged in batches of an earlier view. They are repacked at
   * startup.
   */
  readonly transactions: readonly Transaction[]
  /** The log belongs to a later view than the ledger, so the votes were cast on another ledger. */
  readonly ahead: boolean
  /**
   * The log belongs to an earlier view than the ledger. The process died after writing that view's last block, but
   * before starting the new log.
   */
  readonly behind: boolean
  /** The log has no records, as on a new disk. */
  readonly empty: boolean
  /** A height that the ledger must once have reached, according to the log. */
  readonly reached: Height
  /** The lowest ledger height at which the log accounts for all of this replica's votes. */
  readonly needed: Height
}

/** Reads the log. @throws EtalonError `wal/format`: a record of an unknown kind */
export function readLog(context: ReplicaContext, { wal, logger }: Pick<ReplicaModules, 'wal' | 'logger'>): RestoredLog {
  const current = context.views.current.view.id
  const { window } = context.genesis.parameters
  const batches: Batch[] = []
  const transactions: Transaction[] = []
  const ofAllViews: WalRecord[] = []
  let records: WalRecord[] = []
  let lost: WalRecord | undefined
  let view: ViewId = 0
  let empty = true
  for (const bytes of wal.records()) {
    const record = decodeLogRecord(bytes)
    empty = false
    if (record === undefined) {
      throw new EtalonError('wal/format', 'The write-ahead log holds a record that this version cannot read.')
    }
    switch (record.kind) {
      case 'batch': {
        const carried = decodeBatch(context, record.bytes)
        if (isRefused(carried)) break
        if (carried.view === current) batches.push(carried.batch)
        else if (carried.batch.lane === context.self) transactions.push(...carried.batch.transactions)
        break
      }
      case 'view':
        if (record.view !== view) records = []
        view = record.view
        ofAllViews.push(record)
        break
      case 'lost':
        lost = record
        break
      default:
        ofAllViews.push(record)
        records.push(record)
    }
  }
  if (view !== current) records = []
  if (batches.length + records.length > 0) {
    logger.info({ view, batches: batches.length, records: records.length }, 'log read')
  }
  return {
    records: lost === undefined ? records : [lost, ...records],
    batches,
    transactions,
    ahead: view > current,
    behind: view < current,
    empty,
    reached: reachedHeight(ofAllViews, window),
    needed: neededHeight(ofAllViews, window),
  }
}
