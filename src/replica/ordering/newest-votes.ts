import { encodeEnvelope, encodeMessageBody } from '../../protocol/codec/consensus.js'
import type { Accept, ReplicaId, Signed, StopData, ViewId } from '../../protocol/types/index.js'

interface Newest {
  accept?: Signed<Accept>
  stopData?: Signed<StopData>
}

/**
 * The newest ACCEPT and STOPDATA of each member, which asks for them after a restart (rule T1). Kept in memory only:
 * two small messages per member.
 */
export class NewestVotes {
  #view: ViewId = 0
  readonly #newest = new Map<ReplicaId, Newest>()

  /** Stores a verified message of the current view, or the STOPDATA in it. */
  note(signed: Signed): void {
    const { message, view } = signed
    const messages = message.kind === 'sync' ? message.stopData : [signed]
    for (const one of messages) if (one.view === view) this.noteDirect(one)
  }

  /**
   * Stores a message of the current view that came directly from its sender. It need not be verified, because only the
   * sender will ask for it. That does not hold for the STOPDATA of others in a SYNC.
   */
  noteDirect(signed: Signed): void {
    const { message, sender, view } = signed
    if (message.kind !== 'accept' && message.kind !== 'stop-data') return
    if (view !== this.#view) this.#newest.clear()
    this.#view = view
    const newest = this.#newest.get(sender) ?? {}
    if (message.kind === 'accept' && isLater(message, newest.accept?.message)) {
      newest.accept = signed as Signed<Accept>
    }
    if (message.kind === 'stop-data' && message.regency > (newest.stopData?.message.regency ?? 0)) {
      newest.stopData = withoutProofs(signed as Signed<StopData>)
    }
    this.#newest.set(sender, newest)
  }

  /** Returns the messages of one member in a view. */
  of(replica: ReplicaId, view: ViewId): Newest {
    return view === this.#view ? (this.#newest.get(replica) ?? {}) : {}
  }
}

/** Regencies only increase, and so do heights within a regency. */
const isLater = (a: Accept, b: Accept | undefined): boolean =>
  b === undefined || a.regency > b.regency || (a.regency === b.regency && a.height > b.height)

/** Drops the proofs. They are large, and the signature does not cover them. */
function withoutProofs({ sender, view, message, signature, bytes, proofs }: Signed<StopData>): Signed<StopData> {
  const envelope =
    proofs === undefined ? bytes : encodeEnvelope('stop-data', sender, view, encodeMessageBody(message), signature)
  return { sender, view, message, signature, bytes: envelope }
}
