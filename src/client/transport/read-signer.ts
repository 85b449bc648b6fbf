import { ALL_BLOCKS, formatSignedRead, readStatement } from '../../protocol/codec/signed-read.ts'
import type { TimeMs } from '../../protocol/types/index.ts'
import type { ClientSigner } from '../keys.ts'
import { signWith } from '../sign-with.ts'

/** How long a signed read request is valid, in ms. */
const SIGNED_READ_MS = 45_000
/** How long to cache the signature that is shared by all block reads, or a signer failure, in ms. */
const REUSED_MS = 30_000

const isRecent = (sinceMs: TimeMs, nowMs: TimeMs): boolean => Math.abs(nowMs - sinceMs) < REUSED_MS

/** Signs one client's read requests. All block reads can share one cached signature, to save calls to the signer. */
export class ReadSigner {
  readonly #networkId: Uint8Array
  #allBlocks: { readonly header: Promise<string>; readonly sinceMs: TimeMs } | undefined
  /**
   * The signer's last failure, which is rethrown for a while. One call can trigger many reads, and on a hardware key
   * each would count as another wrong PIN.
   */
  #failure: { readonly error: unknown; readonly sinceMs: TimeMs } | undefined

  constructor(networkId: Uint8Array) {
    this.#networkId = networkId
  }

  /** Returns whether an error came from the signer, and not from a replica. */
  hasThrown(error: unknown): boolean {
    return this.#failure !== undefined && this.#failure.error === error
  }

  /** Returns the `authorization` header for a path. */
  header(signer: ClientSigner, path: string, nowMs: TimeMs): Promise<string> {
    if (path !== ALL_BLOCKS) return this.#sign(signer, path, nowMs)
    if (this.#allBlocks === undefined || !isRecent(this.#allBlocks.sinceMs, nowMs))
      this.#allBlocks = { header: this.#sign(signer, path, nowMs), sinceMs: nowMs }
    return this.#allBlocks.header
  }

  async #sign(signer: ClientSigner, path: string, nowMs: TimeMs): Promise<string> {
    if (this.#failure !== undefined && isRecent(this.#failure.sinceMs, nowMs)) throw this.#failure.error
    const validUntilMs = nowMs + SIGNED_READ_MS
    try {
      const signature = await signWith(signer, readStatement(this.#networkId, path, validUntilMs))
      return formatSignedRead({ keyType: signer.keyType, publicKey: signer.publicKey, validUntilMs, signature })
    } catch (error) {
      this.#failure = { error, sinceMs: nowMs }
      throw error
    }
  }
}
