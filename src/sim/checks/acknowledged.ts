import { decodeReceipt } from '../../protocol/codec/block.ts'
import type { Digest, Height } from '../../protocol/types/index.ts'
import type { SimMs } from '../scheduler.ts'

/** The final receipt that a client was given. */
export interface Acknowledged {
  readonly id: Digest
  readonly height: Height
  readonly index: number
  readonly receipt: Uint8Array
  readonly at: SimMs
}

/** Returns a receipt's parsed result, or `undefined` if it has none, as after a refusal. */
export function resultOf({ receipt }: Acknowledged): unknown {
  const decoded = decodeReceipt(receipt)
  if (decoded === undefined || decoded.status !== 'done' || decoded.result.length === 0) return undefined
  return JSON.parse(new TextDecoder().decode(decoded.result))
}
