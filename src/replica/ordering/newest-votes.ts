import { encodeEnvelope, encodeMessageBody } from '../../protocol/codec/consensus.ts'
import type { Accept, ReplicaId, Signed, StopData, ViewId } from '../../protocol/types/index.ts'

interface Newest {
  accept?: Signed<Accept>
  stopData?: Signed<StopData>
}

/**
 * Remembers each member's newest ACCEPT and STOPDATA, so that the member can ask for them after a restart (rule T1).
 *
 * Invariant: it holds at most two small messages per member, all from one view, and only in memory.
 */
export class NewestVotes {
  #view: ViewId = 0
  readonly #newest = new Map<ReplicaId, Newest>()

  /** Stores a verified message from the current view. For a SYNC, stores the STOPDATA that it contains. */
  note(signed: Signed): void {
    const { message, view } = signed
    const messages = message.kind === 'sync' ? message.stopData : [signed]
    for (const one of messages) if (one.view === view) this.noteDirect(one)
  }

  /**
   * Stores an ACCEPT or STOPDATA from the current view, if it is its signer's newest. A message that came directly from
   * its signer need not be verified first, because it is only ever returned to that signer. The STOPDATA inside a SYNC
   * must be verified.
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

/** Orders a replica's ACCEPTs by regency and then by height, which is the order in which it casts them. */
const isLater = (a: Accept, b: Accept | undefined): boolean =>
  b === undefined || a.regency > b.regency || (a.regency === b.regency && a.height > b.height)

/** Drops the proofs. They are large, and the signature does not cover them. */
function withoutProofs({ sender, view, message, signature, bytes, proofs }: Signed<StopData>): Signed<StopData> {
  const envelope =
    proofs === undefined ? bytes : encodeEnvelope('stop-data', sender, view, encodeMessageBody(message), signature)
  return { sender, view, message, signature, bytes: envelope }
}
