import { makeValue } from '../protocol/codec/block.ts'
import { decodeEnvelope } from '../protocol/codec/consensus.ts'
import type { Frame } from '../protocol/codec/frame.ts'
import type { Digest, Propose, Signed, Value } from '../protocol/types/index.ts'
import type { Tools } from './actor.ts'

/**
 * Replaces the replica's proposed values with different ones, and votes for those. The replica never executes the
 * replacements, so it cannot compute the header hash for its ACCEPT. It copies that hash from the first ACCEPT that
 * another replica sends.
 */
export class OtherValues {
  readonly #tools: Tools
  /** The replacement values, indexed by the digest of the value that the replica proposed. */
  readonly #others = new Map<Digest, Value>()
  readonly #otherDigests = new Set<Digest>()
  readonly #echoed = new Set<string>()

  constructor(tools: Tools) {
    this.#tools = tools
  }

  /**
   * Returns the frames to send in place of one of the replica's messages.
   * @param change returns the replacement value's batches, or `undefined` to keep the proposal. If the batches are the
   * same, the replacement differs in its timestamp
   */
  instead(
    { message, view }: Signed,
    bytes: Uint8Array,
    change: (propose: Propose) => readonly Digest[] | undefined,
  ): readonly Uint8Array[] {
    switch (message.kind) {
      case 'propose': {
        const value = this.#others.get(message.value.digest) ?? this.#make(message, change(message))
        return value === undefined ? [bytes] : [this.#acted({ ...message, value }, view)]
      }
      case 'write': {
        const value = this.#others.get(message.digest)
        return value === undefined ? [bytes] : [this.#acted({ ...message, digest: value.digest }, view)]
      }
      default:
        return [bytes]
    }
  }

  #make({ value }: Propose, batches: readonly Digest[] | undefined): Value | undefined {
    if (batches === undefined) return undefined
    const isSame = batches.join() === value.batches.join()
    const other = makeValue(this.#tools.codec.sha256, value.timestampMs + (isSame ? 1 : 0), batches)
    this.#others.set(value.digest, other)
    this.#otherDigests.add(other.digest)
    return other
  }

  #acted(message: Signed['message'], view: number): Uint8Array {
    this.#tools.acted()
    return this.#tools.sign(message, view)
  }

  /** Repeats another replica's ACCEPT as this replica's own, if it is for one of the replacement values. */
  echo(frame: Frame): readonly Uint8Array[] {
    if (this.#others.size === 0 || frame.kind !== 'envelope') return []
    const signed = decodeEnvelope(this.#tools.codec, frame.bytes)?.signed
    if (signed?.message.kind !== 'accept') return []
    const { height, regency, digest } = signed.message
    const place = `${signed.view} ${height}@${regency} ${digest}`
    if (!this.#otherDigests.has(digest) || this.#echoed.has(place)) return []
    this.#echoed.add(place)
    return [this.#tools.sign(signed.message, signed.view)]
  }
}
