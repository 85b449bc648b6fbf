import type { Actor, Tools } from '../../adversary/actor.ts'
import { neededProofs } from '../../consensus/regency-choice.ts'
import { makeValue } from '../../protocol/codec/block.ts'
import { decodeEnvelope } from '../../protocol/codec/consensus.ts'
import { decodeFrame, type Frame } from '../../protocol/codec/frame.ts'
import type {
  Accept,
  Message,
  Propose,
  Regency,
  ReplicaId,
  Signed,
  StopData,
  Sync,
  TimeMs,
} from '../../protocol/types/index.ts'
import { quorumOf } from '../../protocol/types/quorum.ts'

/**
 * The start counter in the coalition's STOPs. It is higher than any machine's real one, so these STOPs supersede the
 * ones that the members send themselves (rule R2).
 */
const START = 1_000_000
/** Time for which a leader waits for more STOPDATA to choose from, ms. */
const CHOOSE_MS = 100

/** What the coalition has agreed on for a regency that one of its members leads. */
interface Plot {
  readonly leader: Tools
  /**
   * Just enough correct replicas to form a quorum together with the coalition. The leader proposes one value to them,
   * and a different value to all other replicas.
   */
  readonly favoured: readonly ReplicaId[]
  /** The replicas that receive the coalition's ACCEPTs: none, one, or all of `favoured`. */
  readonly told: readonly ReplicaId[]
  readonly stopData: Map<ReplicaId, Signed<StopData>>
  readonly accepted: Set<string>
  hasSync: boolean
}

/**
 * Byzantine replicas in a fixed view that share their keys and every message they receive, and try to overturn a
 * decision.
 *
 * Under a correct leader, they never vote, and always request a leader change. When a member leads, it usually gets a
 * value decided without most replicas learning of the decision, and then resigns. The next member to lead builds a
 * valid SYNC from the STOPDATA messages that claim the lowest heights, and proposes a different value.
 */
export class Coalition {
  readonly #members = new Map<ReplicaId, Tools>()
  readonly #plots = new Map<Regency, Plot>()
  #stops = 0

  join(tools: Tools): Actor {
    this.#members.set(tools.self, tools)
    return {
      own: ({ message }, to, _, nowMs) => this.#instead(tools, message, to, nowMs),
      other: (frame, _, bytes) =>
        frame?.kind === 'status' ? [bytes, this.#stop(tools, frame.status.regency + 1, 'unserved')] : [bytes],
      heard: (frame) => {
        const signed = signedIn(tools, frame)
        if (signed !== undefined && !this.#members.has(signed.sender)) this.#hear(tools, signed)
        return []
      },
    }
  }

  #plot({ members, random }: Tools, regency: Regency): Plot | undefined {
    const leader = this.#members.get(members[regency % members.length] ?? -1)
    if (leader === undefined || this.#plots.has(regency)) return this.#plots.get(regency)
    const favoured = members.filter((id) => !this.#members.has(id))
    while (favoured.length + this.#members.size > quorumOf(members.length).votes)
      favoured.splice(random.below(favoured.length), 1)
    const told = favoured.slice(0, random.pick([0, 0, 1, favoured.length]))
    const plot: Plot = { leader, favoured, told, stopData: new Map(), accepted: new Set(), hasSync: false }
    this.#plots.set(regency, plot)
    return plot
  }

  #instead(tools: Tools, message: Message, to: ReplicaId, nowMs: TimeMs): readonly Uint8Array[] {
    tools.acted()
    if (message.kind === 'stop-data') return [tools.sign({ ...message, base: NO_BASE, locks: [] }, 0)]
    const plot = this.#plot(tools, message.regency)
    if (plot === undefined) return []
    if (message.kind === 'propose') return plot.hasSync ? [] : this.#propose(plot, message, to)
    if (message.kind === 'sync' && !plot.hasSync) {
      plot.hasSync = true
      tools.after(CHOOSE_MS, () => this.#sync(plot, message, nowMs))
    }
    return []
  }

  #propose({ leader, favoured }: Plot, propose: Propose, to: ReplicaId): readonly Uint8Array[] {
    const { height, regency, value: first } = propose
    const value = favoured.includes(to) ? first : makeValue(leader.codec.sha256, first.timestampMs + 1, first.batches)
    const writes = this.#signAll({ kind: 'write', height, regency, digest: value.digest })
    return [leader.sign({ ...propose, value }, 0), ...writes]
  }

  #sync(plot: Plot, sync: Sync, nowMs: TimeMs): void {
    const { leader } = plot
    const { regency } = sync
    const empty = this.#signAll({ kind: 'stop-data', regency, base: NO_BASE, locks: [] }).map(
      (bytes) => signedIn(leader, decodeFrame(leader.codec.sha256, bytes)) as Signed<StopData>,
    )
    const heard = [...plot.stopData.values()].sort((a, b) => reachOf(a.message) - reachOf(b.message))
    const stopData = [...empty, ...heard].slice(0, sync.stopData.length).sort((a, b) => a.sender - b.sender)
    const claims = stopData.map(({ message }) => message)
    const known = heard.flatMap(({ proofs = [] }) => proofs)
    const chosen = leader.sign({ ...sync, stopData, proofs: neededProofs(claims, known, 1) }, 0)
    const base = Math.max(...claims.map((claim) => claim.base.height))
    const value = makeValue(leader.codec.sha256, nowMs, [])
    leader.count('coalition.syncs')
    for (const to of leader.members) {
      leader.send(to, chosen)
      // Also propose the new value for the heights that the SYNC binds to other values.
      for (let height = base + 1; height <= Math.max(...claims.map(reachOf)) + 1; height++)
        for (const bytes of this.#propose(plot, { kind: 'propose', height, regency, value }, to)) leader.send(to, bytes)
    }
  }

  #hear(tools: Tools, signed: Signed): void {
    const { message, sender } = signed
    const plot = this.#plot(tools, message.regency)
    if (message.kind === 'stop-data') plot?.stopData.set(sender, { ...signed, message })
    if (message.kind === 'accept' && plot !== undefined) this.#accept(plot, message)
  }

  #accept({ leader, favoured, told, accepted }: Plot, accept: Accept): void {
    if (accepted.has(accept.header)) return
    accepted.add(accept.header)
    // Always send the ACCEPTs to the leader itself, so that the simulator's checks see them even if no other replica
    // does. They must count towards a decision, because the coalition could reveal the certificate at any time.
    for (const bytes of this.#signAll(accept)) for (const to of [leader.self, ...told]) leader.send(to, bytes)
    if (told.length === favoured.length) return
    leader.count('coalition.hidden-votes')
    const resignation = this.#stop(leader, accept.regency + 1, 'resign')
    for (const to of leader.members) leader.send(to, resignation)
  }

  #stop({ sign }: Tools, regency: Regency, reason: 'unserved' | 'resign'): Uint8Array {
    this.#stops += 1
    return sign({ kind: 'stop', regency, reason, start: START, number: this.#stops }, 0)
  }

  #signAll(message: Message): readonly Uint8Array[] {
    return [...this.#members.values()].map(({ sign }) => sign(message, 0))
  }
}

/** A STOPDATA base at height 0. That height lies below the first view, so the base needs no proof (rule R4). */
const NO_BASE = { height: 0, regency: 0, digest: '00'.repeat(32), header: '00'.repeat(32) }

const reachOf = ({ base, locks }: StopData): number => locks.at(-1)?.height ?? base.height

const signedIn = ({ codec }: Tools, frame: Frame | undefined): Signed | undefined =>
  frame?.kind === 'envelope' ? decodeEnvelope(codec, frame.bytes)?.signed : undefined
