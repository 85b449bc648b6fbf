import { MIB } from '../../../base/units.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'

/**
 * How long a replica serves the reply to a signed command, from the time of its block.
 * @limit ms. Beyond the limit: `reply/not-kept`
 */
export const REPLY_KEPT_MS_MAX = 120_000
/**
 * Maximum size of a reply that a replica keeps for remote clients.
 * @limit bytes. Beyond the limit: `reply/unusable`
 */
export const REPLY_BYTES_MAX = MIB
/**
 * Maximum size of the replies that a replica keeps for one organization. Each counts 256 bytes more than its length.
 * @bound bytes. Beyond the limit: That organization's oldest replies are dropped.
 */
export const ORGANIZATION_REPLY_BYTES_MAX = 16 * MIB
/**
 * Maximum size of all replies that a replica keeps.
 * @bound bytes. Beyond the limit: The oldest replies of the organization that holds the most are dropped.
 */
export const REPLIES_BYTES_MAX = 128 * MIB
/** Size charged for each reply besides its bytes, to cap their number. */
const OVERHEAD_BYTES = 256
/** Eviction frees this share of an organization's replies, so that it need not run for each new one. */
const EVICTED_SHARE = 1 / 16

/** What a service replied to a signed command. */
export interface KeptReply {
  /** The public key that signed the command. */
  readonly signer: string
  /** The time of the command's block. */
  readonly timeMs: TimeMs
  readonly content: Uint8Array | 'not-bytes' | 'too-large'
}

/** One organization's replies, oldest first. */
interface Share {
  readonly replies: Map<string, KeptReply>
  bytes: number
}

const sizeOf = ({ content }: KeptReply): number => OVERHEAD_BYTES + (typeof content === 'string' ? 0 : content.length)

export const hasExpired = (timeMs: TimeMs, nowMs: TimeMs): boolean => nowMs - timeMs > REPLY_KEPT_MS_MAX

/**
 * Keeps recent replies in memory.
 *
 * Invariant: before it expires, a reply is dropped only if its organization is over its limit, or holds the most.
 */
export class ReplyCache {
  readonly #shares = new Map<string, Share>()
  #bytes = 0

  get bytes(): number {
    return this.#bytes
  }

  get(organization: string, key: string, nowMs: TimeMs): KeptReply | undefined {
    const reply = this.#shares.get(organization)?.replies.get(key)
    return reply === undefined || hasExpired(reply.timeMs, nowMs) ? undefined : reply
  }

  /** @param key must be new */
  add(organization: string, key: string, reply: KeptReply): void {
    const share = this.#shares.get(organization) ?? { replies: new Map(), bytes: 0 }
    this.#shares.set(organization, share)
    share.replies.set(key, reply)
    share.bytes += sizeOf(reply)
    this.#bytes += sizeOf(reply)
    while (share.bytes > ORGANIZATION_REPLY_BYTES_MAX) this.#evict(share)
    while (this.#bytes > REPLIES_BYTES_MAX)
      this.#evict(this.#shares.values().reduce((largest, it) => (it.bytes > largest.bytes ? it : largest)))
  }

  /** Frees the memory of expired replies. */
  expire(nowMs: TimeMs): void {
    for (const [organization, share] of this.#shares) {
      this.#dropWhile(share, ({ timeMs }) => hasExpired(timeMs, nowMs))
      if (share.bytes === 0) this.#shares.delete(organization)
    }
  }

  #evict(share: Share): void {
    const target = share.bytes * (1 - EVICTED_SHARE)
    this.#dropWhile(share, () => share.bytes > target)
  }

  #dropWhile(share: Share, isDropped: (oldest: KeptReply) => boolean): void {
    for (const [key, reply] of share.replies) {
      if (!isDropped(reply)) return
      share.replies.delete(key)
      share.bytes -= sizeOf(reply)
      this.#bytes -= sizeOf(reply)
    }
  }
}
