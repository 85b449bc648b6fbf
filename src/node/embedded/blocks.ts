import { setImmediate } from 'node:timers/promises'
import { fromUtf8 } from '../../base/bytes.js'
import { EtalonError } from '../../base/errors.js'
import { receiptContent } from '../../client/calls/verified-receipt.js'
import type { Runtime } from '../../contracts/index.js'
import { openBody } from '../../protocol/chain/index.js'
import { decodeReceipt } from '../../protocol/codec/block.js'
import type { Ledger } from '../../protocol/ports.js'
import type { Height } from '../../protocol/types/index.js'
import type { ReplicaContext } from '../../replica/index.js'
import { attributionAt } from '../api/index.js'
import type { LedgerTip } from './ledger-tip.js'
import type { FinalCall, NodeBlock, NodeBlocksOptions } from './types.js'

export interface BlockModules {
  readonly context: ReplicaContext
  readonly ledger: Ledger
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
    await tip.reached(height, signal)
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

/** @throws EtalonError `block/pruned`, `ledger/corrupt` */
function readBlock({ context, ledger, runtime }: BlockModules, height: Height, only: string | undefined): NodeBlock {
  const whole = ledger.whole(height)
  if (whole === undefined) {
    const message = `this replica does not have block ${height}, because it pruned the block or caught up from a snapshot; its oldest block is ${ledger.oldest()}`
    throw new EtalonError('block/pruned', message)
  }
  const { header, hash } = whole.record.sealed
  const damaged = (problem: string) => new EtalonError('ledger/corrupt', `block ${height} is damaged: ${problem}`)
  const body = openBody(context, whole.record)
  if ('problem' in body) throw damaged(body.problem)
  // The body also has transactions that were skipped, such as duplicates. Only executed ones have a receipt.
  const transactions = new Map(body.batches.flatMap(({ batch }) => batch.transactions.map((it) => [it.id, it])))
  const attribute = attributionAt(runtime, ledger, height)
  const calls = whole.receipts.flatMap((bytes): readonly FinalCall[] => {
    const receipt = decodeReceipt(bytes)
    const transaction = receipt && transactions.get(receipt.transaction)
    if (receipt === undefined || transaction === undefined) throw damaged('a receipt has no transaction')
    const { contract, method, organization, authentication } = transaction
    if (only !== undefined && contract !== only) return []
    return [
      {
        contract,
        method,
        organization,
        mode: authentication.mode,
        ...attribute(transaction),
        args: argsOf(transaction.args),
        receipt: receiptContent(receipt, header),
      },
    ]
  })
  return { height, hash, timeMs: header.timeMs, calls }
}

/**
 * Parses a call's arguments, or returns `null` if they are not JSON. A faulty replica can get arbitrary bytes into a
 * block, and the call is then refused.
 */
function argsOf(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(fromUtf8(bytes) ?? 'null')
  } catch {
    return null
  }
}
