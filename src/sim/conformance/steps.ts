import { install, logStop, sendStop, sendStopData, stopData } from '../../../spec/actions/regency.ts'
import { answer, conclude, mark } from '../../../spec/actions/restarts.ts'
import { logAccept, sendAccept, sendWrite, write } from '../../../spec/actions/voting.ts'
import type { Action } from '../../../spec/tools/action.ts'
import { brokenGuards, type Element, type Meaning } from '../../../spec/tools/evaluate.ts'
import type {
  Accept,
  Digest,
  Height,
  Message,
  PeerStatus,
  Regency,
  ReplicaId,
  StopData,
  Sync,
  WalRecord,
  Write,
} from '../../protocol/types/index.ts'
import type { Problem } from '../checks/checkers.ts'
import type { LoggedRecord } from './log.ts'
import { type NodeModules, quorumText, type SpecNode } from './node.ts'

const heightsFrom = (low: Height, high: Height): Height[] =>
  Array.from({ length: Math.max(1, high - low + 1) }, (_, i) => low + i)

export interface StepModules extends NodeModules {
  readonly count: (name: string) => void
}

/**
 * Maps a replica's steps to actions of the specification, finds values for their parameters, and checks their guards.
 */
export class Steps {
  readonly node: SpecNode
  readonly #modules: StepModules
  /**
   * The floor of each ACCEPT that the core has decided to send. A floor is a height and the header hash at that height.
   * The height is the lower of the replica's final height at that time and the ACCEPT's height minus one.
   */
  readonly #floors = new Map<string, readonly [Height, Digest | undefined]>()
  readonly #queued = new Set<string>()
  readonly #sentAccepts = new Set<string>()
  /**
   * A summary of the last status that was checked. An idle replica keeps sending the same status, which need not be
   * checked again.
   */
  #answered = ''
  /** Set while `consider` evaluates a step that the replica has not actually taken. */
  #isHypothetical = false

  constructor(node: SpecNode, modules: StepModules) {
    this.node = node
    this.#modules = modules
  }

  /** Called when the core has decided to send a message. */
  decide(message: Message): Problem {
    if (message.kind === 'write') return this.#write(message)
    if (message.kind === 'stop-data') return this.#promise(message)
    if (message.kind !== 'accept') return undefined
    const floor = Math.min(this.node.final, message.height - 1)
    this.#floors.set(keyOf(message), [floor, this.node.headers.get(floor)])
    return undefined
  }

  /**
   * Measures guard coverage. It evaluates the WRITE that could follow a proposal, or the ACCEPT that could follow an
   * execution. If exactly one guard forbids it, `spec.blocked.GUARD` is incremented, because only then would a bug in
   * that guard be visible.
   */
  consider(kind: 'write' | 'accept', h: Height, v: Digest): void {
    const { node } = this
    const last = node.writes.get(h)
    if (kind === 'write' && last?.regency === node.regency && last.digest === v) return
    this.#isHypothetical = true
    if (kind === 'write') this.#writeWith(h, v, node.syncs.get(node.regency)?.at(-1) ?? NO_SYNC)
    else this.#check(logAccept, { h, v }, {}, heightsFrom(node.tip, Math.min(h, node.tip + this.#modules.window)))
    this.#isHypothetical = false
  }

  /** Checks a message as it leaves the replica. */
  send(message: Message): Problem {
    const { self, sent } = this.#modules
    const { regency: r } = message
    const isQueued = (): boolean => this.#queued.has(keyOf(message))
    switch (message.kind) {
      case 'write':
        if (sent.hasWrite(self, this.node.view.id, r, message.height, message.digest)) return undefined
        return this.#check(sendWrite, { r, h: message.height, v: message.digest }, { queuedWrite: isQueued })
      case 'accept':
        return this.#sendAccept(message)
      case 'stop':
        return this.#check(sendStop, { r })
      case 'stop-data':
        return this.#check(sendStopData, {}, { ...this.#stopDataMeanings(() => message), queuedStopData: isQueued })
      default:
        return undefined
    }
  }

  /** Checks a record that the replica is about to append to its log. */
  append(record: LoggedRecord): Problem {
    const { node } = this
    if (record.kind === 'stop') {
      const other = node.members.find((id) => this.#modules.sent.stop(id, node.view.id) >= record.regency)
      return this.#check(logStop, { r: record.regency, other: other ?? this.#modules.self })
    }
    if (record.kind === 'mark') return this.#mark(record)
    if (record.kind === 'lost' && record.bounds !== undefined) {
      const { height: h, regency: g } = record.bounds
      return this.#check(conclude, { h, g, q: quorumText(node.members.filter((id) => node.hasAnswered(id, h, g))) })
    }
    if (record.kind !== 'accept') return undefined
    const { cid: h, digest: v, regency } = record.prepared
    if (!this.#modules.logs.logged.hasBatchesOf(record)) return `N5: the log lacks a batch of height ${h}`
    return this.#inRegency(regency) ?? this.#check(logAccept, { h, v }, {}, heightsFrom(node.tip, h))
  }

  install(r: Regency): Problem {
    const { node } = this
    const q = quorumText(node.members.filter((id) => this.#modules.sent.stop(id, node.view.id) >= r))
    const problem = this.#check(install, { r, q })
    node.regency = r
    return problem
  }

  /**
   * Checks an outgoing status against the specification's `answer` action. An abstaining replica may rely on it to
   * determine when it can vote again.
   */
  answer({ final: h, regency, requested }: PeerStatus): Problem {
    const g = Math.max(regency, requested)
    const { final, regency: installed } = this.node
    const { stop, lost } = this.#modules.logs.logged
    const state = `${h} ${g} ${final} ${installed} ${stop} ${lost?.bounds?.height ?? typeof lost}`
    if (state === this.#answered) return undefined
    this.#answered = state
    return this.#check(answer, { h, g })
  }

  /**
   * Checks a clean-shutdown record. The specification's action saves the regency and the WRITEs, so the record must
   * contain them.
   */
  #mark({ height: tip = 0, regency, writes }: Extract<WalRecord, { kind: 'mark' }>): Problem {
    for (const [height, write] of this.node.writes) {
      const isKept = writes.some((it) => it.height === height && it.digest === write.digest)
      if (height > tip && write.regency === regency && !isKept)
        return `D4: the mark lacks the WRITE of height ${height}`
    }
    return this.#inRegency(regency) ?? this.#check(mark, {}, { tip: () => tip })
  }

  #write(message: Write): Problem {
    const { node } = this
    const { height: h, digest: v, regency } = message
    const last = node.writes.get(h)
    this.#queued.add(keyOf(message))
    // Repeating a WRITE is not a new step.
    if (last?.regency === regency && last.digest === v) return undefined
    const syncs = node.syncs.get(regency) ?? [NO_SYNC]
    const problems = syncs.map((sync) => this.#writeWith(h, v, sync))
    node.writes.set(h, { regency, digest: v })
    return this.#inRegency(regency) ?? (problems.includes(undefined) ? undefined : problems[0])
  }

  #writeWith(h: Height, v: Digest, sync: Sync): Problem {
    const ofView = sync.stopData.filter(({ view }) => view === this.node.view.id)
    const all = new Map(ofView.map(({ sender, message }) => [sender, message]))
    const messages = [...all.values()]
    const base = Math.max(0, ...messages.map((it) => it.base.height))
    const highestAt = (height: Height): Regency => Math.max(0, ...messages.map((it) => lockAt(it, height)))
    let gap = base + 1
    while (highestAt(gap) > 0) gap += 1
    const meanings = {
      ...this.#stopDataMeanings((sender) => all.get(sender) as StopData),
      sender: (sender: ReplicaId) => sender,
      stopDataIn: (_: string, sender: ReplicaId) => sender,
      syncQuorum: () => quorumText([...all.keys()]),
      // Always true, because the replica's ingress has verified the signatures of the STOPDATA messages.
      sentStopData: () => true,
    }
    return this.#check(write, { h, v, base, gap, highest: highestAt(h) }, meanings)
  }

  #promise(message: StopData): Problem {
    const { tip } = this.node
    this.#queued.add(keyOf(message))
    return this.#check(
      stopData,
      {},
      this.#stopDataMeanings(() => message),
      heightsFrom(tip, tip + this.#modules.window),
    )
  }

  #stopDataMeanings(messageOf: (id: ReplicaId) => StopData): Readonly<Record<string, Meaning>> {
    return {
      sender: () => this.#modules.self,
      stopRegency: (id: ReplicaId) => messageOf(id).regency,
      stopBase: (id: ReplicaId) => messageOf(id).base.height,
      lockRegency: (id: ReplicaId, height: Height) => lockAt(messageOf(id), height),
    }
  }

  /**
   * Checks an outgoing ACCEPT by following its header chain down through the log to its floor (see `#floors`). The
   * header hash at the floor stands in for all the values up to that height.
   */
  #sendAccept(message: Accept): Problem {
    const { height: k, regency: r } = message
    const key = keyOf(message)
    // Check each ACCEPT only once, although it goes to every peer and may be resent. The specification lets a sent
    // message arrive any number of times.
    if (this.#sentAccepts.has(key)) return undefined
    const [floor, finalHeader] = this.#floors.get(key) ?? []
    if (floor === undefined) return 'send ACCEPT: the core has not decided to'
    this.#sentAccepts.add(key)
    const values = new Map<Height, Digest | undefined>()
    let header: Digest | undefined = message.header
    for (let height = k; height > floor; height--) {
      const record = this.#modules.logs.logged.recordOf(height, header)
      values.set(height, record?.prepared.digest)
      header = record?.previous
    }
    // Fall back to the final header, because the record for a view's first height has no previous header.
    values.set(floor, header ?? finalHeader)
    const valueAt = (c: string, height: Height): Element =>
      (c === 'head' ? finalHeader : values.get(height)) ?? 'unknown'
    if (values.get(k) !== undefined && values.get(k) !== message.digest)
      return 'send ACCEPT: its digest is not that of its header'
    return this.#check(sendAccept, { r, k, c: 'accepted', floor }, { valueAt }, heightsFrom(floor, k))
  }

  #inRegency(regency: Regency): Problem {
    return regency === this.node.regency
      ? undefined
      : `R1: a vote for regency ${regency} in regency ${this.node.regency}`
  }

  /**
   * Evaluates an action's guards.
   * @param heights the heights that the guards quantify over. Other heights need no check, because there either the
   * guard's premise is false or a header hash covers them.
   */
  #check(
    action: Action,
    parameters: Readonly<Record<string, Element>>,
    more: Readonly<Record<string, Meaning>> = {},
    heights: readonly Height[] = [0],
  ): Problem {
    const { self, count } = this.#modules
    const { members, meanings } = this.node
    const structure = { domains: { Node: members, Int: heights }, meanings, overrides: more }
    const broken = brokenGuards(structure, action, { n: self, d: self, sync: 'sync', ...parameters })
    if (!this.#isHypothetical) count(`spec.${action.name}`)
    else if (broken.length === 1) count(`spec.blocked.${broken[0]}`)
    return broken.length === 0 ? undefined : `${action.name} ${JSON.stringify(parameters)} breaks ${broken.join('; ')}`
  }
}

const NO_SYNC: Sync = { kind: 'sync', regency: 0, stopData: [], proofs: [] }
const lockAt = ({ locks }: StopData, height: Height): Regency => locks.find((it) => it.height === height)?.regency ?? 0

function keyOf(message: Message): string {
  const vote = 'height' in message && 'digest' in message ? `${message.height} ${message.digest}` : ''
  return `${message.kind} ${message.regency} ${vote} ${message.kind === 'accept' ? message.header : ''}`
}
