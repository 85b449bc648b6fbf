import { setImmediate } from 'node:timers/promises'
import { fromUtf8 } from '../../base/bytes.ts'
import { EtalonError } from '../../base/errors.ts'
import { isTooDeep } from '../../base/json-limits.ts'
import { receiptContent } from '../../client/calls/verified-receipt.ts'
import type { Runtime } from '../../contracts/index.ts'
import { openBody } from '../../protocol/chain/index.ts'
import { decodeReceipt } from '../../protocol/codec/block.ts'
import type { Ledger } from '../../protocol/ports.ts'
import type { Height, Receipt, SealedHeader, Transaction } from '../../protocol/types/index.ts'
import type { Replica, ReplicaContext } from '../../replica/index.ts'
import { attributionAt } from '../api/index.ts'
import type { LedgerTip } from './ledger-tip.ts'
import type { FinalCall, NodeBlock, NodeBlocksOptions } from './types.ts'

export interface BlockModules {
  readonly context: ReplicaContext
  readonly ledger: Ledger
  readonly replica: Pick<Replica, 'finalHeight' | 'flushIfIdle' | 'isRunning'>
  readonly runtime: Runtime
  readonly tip: LedgerTip
}

/**
 * Implements `Node.blocks`. Each block is read from the ledger on demand, so nothing is buffered for a slow consumer,
 * and a block that was yielded cannot be lost in a crash.
 * @param contract if given, only calls to this contract are included
 */
export async function* followBlocks(
  modules: BlockModules,
  { from, to, signal }: NodeBlocksOptions & { readonly from: Height },
  contract?: string,
): AsyncGenerator<NodeBlock, void> {
  if (!Number.isSafeInteger(from) || from < 1 || !Number.isSafeInteger(to ?? 0)) {
    const remedy = 'Pass whole numbers. Heights start at 1; to resume, pass the last height you received plus 1.'
    throw new EtalonError('client/bad-arguments', `\`from\` is ${from}, and \`to\` is ${to}`, { remedy })
  }
  const { tip } = modules
  for (let height = from; to === undefined || height <= to; height++) {
    // Yield to the event loop before each past block, so that a long replay does not starve the replica.
    if (height <= tip.height) await setImmediate()
    else await awaitBlock(modules, height, signal)
    if (signal?.aborted === true) return
    if (tip.isClosed) {
      const hasAll = to === undefined && height > tip.height
      if (hasAll) return
      const remedy = `Start the node again, and continue from height ${height}.`
      throw new EtalonError('replica/stopping', `the node stopped before block ${height} was read`, { remedy })
    }
    yield readBlock(modules, height, contract)
  }
}

/** Waits for a block to be written. Once it is final, its write starts at once, unless a later block can share it. */
async function awaitBlock({ replica, tip }: BlockModules, height: Height, signal?: AbortSignal): Promise<void> {
  const hurry = async (): Promise<void> => {
    // Let the replica finish its step, and take the calls that the receipts prompt.
    await setImmediate()
    if (replica.isRunning() && height > tip.height && height <= replica.finalHeight) replica.flushIfIdle()
  }
  const unlisten = tip.onChange(({ kind }) => kind === 'final' && hurry())
  await Promise.all([hurry(), tip.reached(height, signal)]).finally(unlisten)
}

export function prunedError(ledger: Ledger, height: Height): EtalonError {
  const message = `this replica does not have block ${height}, because it pruned the block or caught up from a snapshot; its oldest block is ${ledger.oldest()}`
  return new EtalonError('block/pruned', message)
}

interface ExecutedCall {
  readonly transaction: Transaction
  readonly receipt: Receipt
}

/**
 * Reads a written block's executed transactions, in order.
 * @throws EtalonError `block/pruned`, `ledger/corrupt`
 */
export function executedCalls(
  { context, ledger }: Pick<BlockModules, 'context' | 'ledger'>,
  height: Height,
): { readonly sealed: SealedHeader; readonly calls: readonly ExecutedCall[] } {
  const whole = ledger.whole(height)
  if (whole === undefined) throw prunedError(ledger, height)
  const damaged = (problem: string) => new EtalonError('ledger/corrupt', `block ${height} is damaged: ${problem}`)
  const body = openBody(context, whole.record)
  if ('problem' in body) throw damaged(body.problem)
  // The body also has transactions that were skipped, such as duplicates. Only executed ones have a receipt.
  const transactions = new Map(body.batches.flatMap(({ batch }) => batch.transactions.map((it) => [it.id, it])))
  const calls = whole.receipts.map((bytes): ExecutedCall => {
    const receipt = decodeReceipt(bytes)
    const transaction = receipt && transactions.get(receipt.transaction)
    if (receipt === undefined || transaction === undefined) throw damaged('a receipt has no transaction')
    return { transaction, receipt }
  })
  return { sealed: whole.record.sealed, calls }
}

/** @throws EtalonError `block/pruned`, `ledger/corrupt` */
function readBlock(modules: BlockModules, height: Height, only: string | undefined): NodeBlock {
  const executed = executedCalls(modules, height)
  const { header, hash } = executed.sealed
  const attribute = attributionAt(modules.runtime, modules.ledger, height)
  const calls = executed.calls.flatMap(({ transaction, receipt }): readonly FinalCall[] => {
    const { contract, method, organization, authentication } = transaction
    if (only !== undefined && contract !== only) return []
    return [
      {
        contract,
        method,
        organization,
        mode: authentication.mode,
        ...attribute(transaction),
        ...argsOf(transaction.args),
        receipt: receiptContent(receipt, header),
      },
    ]
  })
  return { height, hash, timeMs: header.timeMs, calls }
}

/**
 * Parses a call's arguments, or copies them if they are not JSON or too deep. A log's commands are packed as bytes, and a faulty
 * replica can get arbitrary bytes into a block.
 */
function argsOf(bytes: Uint8Array): Pick<FinalCall, 'args' | 'rawArgs'> {
  try {
    const args: unknown = JSON.parse(fromUtf8(bytes) ?? '')
    if (!isTooDeep(args)) return { args }
  } catch {
    // They are not JSON.
  }
  return { args: null, rawArgs: new Uint8Array(bytes) }
}
