import { sizesOf } from '../../../spec/quorums.ts'
import { evaluate, type Meaning } from '../../../spec/tools/evaluate.ts'
import type { Digest, Height, Regency, ReplicaId, Sync, View, ViewId } from '../../protocol/types/index.ts'
import type { LogState } from './log.ts'
import type { Sent } from './sent.ts'

/** A replica's log: everything appended, and the part that is known to be on disk. */
export interface Logs {
  readonly logged: LogState
  readonly synced: LogState
}

export interface NodeModules {
  readonly self: ReplicaId
  readonly window: number
  readonly logs: Logs
  readonly sent: Sent
  /** Returns the view that orders a height, according to the replica's final blocks. */
  readonly viewAt: (height: Height) => ViewId
}

/** Encodes a quorum as a string of its members' ids, such as ` 0 1 3 `. */
export const quorumText = (members: readonly ReplicaId[]): string => ` ${members.join(' ')} `

/**
 * The specification's variables for one process in one view. Their values are derived from the replica's inputs,
 * effects, log records and ledger tip. The only value read from the core's own state is the regency in which a new core
 * starts.
 */
export class SpecNode {
  readonly view: View
  readonly members: readonly ReplicaId[]
  readonly votes: number
  regency: Regency = 1
  tip: Height = 0
  final: Height = 0
  barredIn: Regency = 0
  /** The header of each executed height, and of the tip. */
  readonly headers = new Map<Height, Digest>()
  /** The last WRITE at each height that this process must remember. */
  readonly writes = new Map<Height, { readonly regency: Regency; readonly digest: Digest }>()
  /** The last four SYNCs that have arrived for each regency. A Byzantine leader may send several. */
  readonly syncs = new Map<Regency, Sync[]>()
  /** The lowest height and regency that each member has reported to this process. */
  readonly answers = new Map<ReplicaId, { readonly height: Height; readonly regency: Regency }>()
  /** Implementations of the specification's functions that the guards use. */
  readonly meanings: Readonly<Record<string, Meaning>>

  constructor(view: View, { self, window, logs, sent, viewAt }: NodeModules) {
    this.view = view
    this.members = view.replicas.map(({ id }) => id)
    this.votes = evaluate({ domains: {}, meanings: {} }, sizesOf(view.replicas.length).votes) as number
    const bounds = () => (logs.logged.lost?.bounds?.view === view.id ? logs.logged.lost.bounds : undefined)
    const isMember = (replica: ReplicaId, quorum: string): boolean => quorum.includes(` ${replica} `)
    this.meanings = {
      W: () => window,
      // A replica cannot tell who is correct, so it must check every member's message.
      correct: () => true,
      viewOf: () => view.id,
      head: () => 'head',
      viewAt: (_: string, height: Height) => viewAt(height),
      member: isMember,
      quorumView: (quorum: string) =>
        this.members.filter((id) => isMember(id, quorum)).length >= this.votes ? view.id : -1,
      prepared: (_: number, r: Regency, h: Height, v: Digest) =>
        this.members.filter((id) => sent.hasWrite(id, view.id, r, h, v)).length >= this.votes,
      sentStop: (replica: ReplicaId) => sent.stop(replica, view.id),
      answered: (_: number, replica: ReplicaId, h: Height, g: Regency) => this.hasAnswered(replica, h, g),
      entered: () => this.members.includes(self),
      tip: () => this.tip,
      final: () => this.final,
      regency: () => this.regency,
      wroteIn: (_: number, h: Height) => this.writes.get(h)?.regency ?? 0,
      barredIn: () => this.barredIn,
      barKnown: () => this.answers.size >= this.votes,
      // The lowest height H such that a quorum of the answers report a final height of at most H.
      barHeight: () =>
        [...this.answers.values()].map(({ height }) => height).sort((a, b) => a - b)[this.votes - 1] ?? 0,
      lost: () => logs.logged.lost !== undefined,
      bounded: () => bounds() !== undefined,
      lostHeight: () => bounds()?.height ?? 0,
      lostRegency: () => bounds()?.regency ?? 0,
      loggedStop: () => logs.logged.stop,
      loggedAccept: (_: number, r: Regency, h: Height, v: Digest) => logs.logged.hasAccept(r, h, v),
      recordRegency: (_: number, h: Height) => logs.logged.acceptedIn(h),
      marked: () => logs.synced.mark !== undefined,
      syncedRegency: () => logs.synced.regency,
      syncedStop: () => logs.synced.stop,
      syncedRecordRegency: (_: number, h: Height) => logs.synced.acceptedIn(h),
    }
  }

  hasAnswered(replica: ReplicaId, height: Height, regency: Regency): boolean {
    const answer = this.answers.get(replica)
    return answer !== undefined && answer.height <= height && answer.regency <= regency
  }
}
