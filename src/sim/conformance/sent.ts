import type { Digest, Height, Message, Regency, ReplicaId, ViewId } from '../../protocol/types/index.ts'

/** Records the WRITEs and STOPs that each replica has actually sent. This determines which certificates can exist. */
export class Sent {
  /**
   * Returns whether a replica is Byzantine. In the specification, such a replica counts as having sent every possible
   * message.
   */
  readonly #isByzantine: (replica: ReplicaId) => boolean
  readonly #writes = new Map<string, Set<ReplicaId>>()
  readonly #stops = new Map<string, Regency>()

  constructor(isByzantine: (replica: ReplicaId) => boolean) {
    this.#isByzantine = isByzantine
  }

  note(sender: ReplicaId, view: ViewId, message: Message): void {
    if (message.kind === 'stop')
      this.#stops.set(`${view} ${sender}`, Math.max(message.regency, this.stop(sender, view)))
    if (message.kind !== 'write') return
    const key = `${view} ${message.regency} ${message.height} ${message.digest}`
    this.#writes.set(key, (this.#writes.get(key) ?? new Set()).add(sender))
  }

  hasWrite(sender: ReplicaId, view: ViewId, regency: Regency, height: Height, digest: Digest): boolean {
    return this.#isByzantine(sender) || this.#writes.get(`${view} ${regency} ${height} ${digest}`)?.has(sender) === true
  }

  stop(sender: ReplicaId, view: ViewId): Regency {
    return this.#isByzantine(sender) ? Number.MAX_SAFE_INTEGER : (this.#stops.get(`${view} ${sender}`) ?? 0)
  }
}
