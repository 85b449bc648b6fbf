import type { Digest, Height } from '../protocol/types/index.js'
import type { SimMs } from './scheduler.js'

/** The final receipt that a client was given. */
export interface Acknowledged {
  readonly id: Digest
  readonly height: Height
  readonly index: number
  readonly receipt: Uint8Array
  readonly at: SimMs
}
