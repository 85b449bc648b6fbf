import type { Height } from '../../protocol/types/index.ts'
import type { LightClient } from '../light-client.ts'
import type { VerifiedReceipt } from './verified-receipt.ts'

/** Tracks the newest receipt for a client's own calls, not counting those sent through a channel. */
export class OwnReceipts {
  readonly #light: LightClient
  #newest: { readonly view: number; readonly height: Height } = { view: 0, height: 0 }

  constructor(light: LightClient) {
    this.#light = light
  }

  /** @returns the same receipt */
  add(receipt: VerifiedReceipt): VerifiedReceipt {
    const { height, proven } = receipt
    const { view } = proven.finality.certificate
    const before = this.#newest
    // Compare views first, because after a recovery a newer receipt can have a lower height (rule T3).
    if (view === before.view ? height > before.height : view > before.view) this.#newest = { view, height }
    return receipt
  }

  /** The height of the newest receipt. If a known recovery abandoned that block, it is the recovery's base height. */
  get height(): Height {
    const { view, height } = this.#newest
    return Math.min(height, this.#light.recoveries.find((recovery) => recovery.view > view)?.height ?? height)
  }
}
