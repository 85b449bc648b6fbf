import { setImmediate } from 'node:timers/promises'
import { fromUtf8, toHex, utf8 } from '../../../base/bytes.ts'
import { EtalonError } from '../../../base/errors.ts'
import { openBody } from '../../../protocol/chain/index.ts'
import { withSortedKeys } from '../../../protocol/codec/idempotency.ts'
import { nonceOf, type TransactionFields } from '../../../protocol/codec/transaction.ts'
import {
  type Digest,
  type Height,
  heightsFrom,
  intersection,
  type TimeMs,
  type Transaction,
} from '../../../protocol/types/index.ts'
import type { ReplicaContext } from '../../../replica/index.ts'
import type { SettlementModules } from './settlement.ts'

/** Identifies a vouched call of this organization, regardless of the order of the keys in its arguments. */
export function fingerprintOf({ sha256 }: ReplicaContext, fields: TransactionFields): string {
  const { authentication, contract, method, args, validUntilMs, nonce } = fields
  const client = authentication.mode === 'vouched' && authentication.client
  return toHex(sha256(utf8(JSON.stringify([client, toHex(nonce), validUntilMs, contract, method, sortedText(args)]))))
}

function sortedText(args: Uint8Array): string | undefined {
  try {
    return withSortedKeys(fromUtf8(args) ?? '')
  } catch {
    // Blocks can contain arguments that are not valid JSON. No HTTP call can match those.
    return undefined
  }
}

/**
 * Yields this organization's vouched calls from the blocks of a period, including calls that execution skipped. It
 * ignores blocks that this replica does not hold, and lets the event loop run between blocks.
 * @param nonce if given, blocks that do not contain these bytes are skipped without being decoded
 * @throws EtalonError `ledger/corrupt`
 */
export async function* vouchedCalls(
  modules: SettlementModules,
  period: { readonly fromMs: TimeMs; readonly toMs: TimeMs },
  nonce: Uint8Array = new Uint8Array(0),
): AsyncGenerator<{ readonly id: Digest; readonly height: Height; readonly fingerprint: string }> {
  const { context, ledger, replica } = modules
  const isOwn = ({ authentication, organization }: Transaction): boolean =>
    authentication.mode === 'vouched' && organization === context.organization
  for (const { from, to } of intersection(ledger.held(), heightsFrom(1, ledger.tip().header.height))) {
    for (let height = firstHeightAt(modules, period.fromMs, from, to); height <= to; height++) {
      await setImmediate()
      if (!replica.isRunning()) return
      const record = ledger.record(height)
      if (record === undefined) continue
      if (record.sealed.header.timeMs > period.toMs) return
      if (!asBuffer(record.body).includes(asBuffer(nonce))) continue
      const body = openBody(context, record)
      if ('problem' in body) throw new EtalonError('ledger/corrupt', `block ${height} is damaged: ${body.problem}`)
      for (const transaction of body.batches.flatMap(({ batch }) => batch.transactions).filter(isOwn)) {
        const fields = { ...transaction, nonce: nonceOf(transaction) }
        yield { id: transaction.id, height, fingerprint: fingerprintOf(context, fields) }
      }
    }
  }
}

const asBuffer = ({ buffer, byteOffset, length }: Uint8Array): Buffer => Buffer.from(buffer, byteOffset, length)

/** Finds the first block at or after a time by binary search. Returns `to + 1` if there is none in the range. */
function firstHeightAt({ ledger }: SettlementModules, timeMs: TimeMs, from: Height, to: Height): Height {
  let low = from
  let high = to + 1
  while (low < high) {
    const middle = Math.floor((low + high) / 2)
    if ((ledger.header(middle)?.header.timeMs ?? timeMs) < timeMs) low = middle + 1
    else high = middle
  }
  return low
}
