import { fromUtf8, toHex } from '../../base/bytes.ts'
import { EtalonError } from '../../base/errors.ts'
import {
  type CandidatesRecord,
  governanceKeys,
  scheduledView,
  type ViewRecord,
} from '../../contracts/governance/model.ts'
import {
  isRecovery,
  linkProblem,
  type Members,
  membersOf,
  type RecoveryChecks,
  type RecoveryLink,
} from '../../protocol/chain/index.ts'
import { viewHash } from '../../protocol/codec/block.ts'
import { genesisView } from '../../protocol/codec/genesis.ts'
import type { Sha256 } from '../../protocol/codec/statements.ts'
import type { StateChange, StateReader } from '../../protocol/ports.ts'
import type {
  Digest,
  Genesis,
  Height,
  ReplicaId,
  ReplicaInfo,
  ScheduledView,
  View,
  ViewId,
  ViewLink,
} from '../../protocol/types/index.ts'
import { genesisBounds } from '../../protocol/types/proposal-bounds.ts'

/** A view with the data that replicas derive from it. */
export interface ViewInForce extends ScheduledView {
  /** The view's hash. The last header before the view commits to it, unless a recovery started the view. */
  readonly hash: Digest
  readonly members: Members
  /** The recovery statement that started this view, if any (rule T3). */
  readonly recovery?: RecoveryLink
}

/**
 * Maps each height to the view that orders it. A change in block h takes effect at h + W + 1 (rule V1), so once h is
 * final, the views up to that height are known.
 *
 * Invariants:
 * - Views are added only from the final state or from verified view links, never from speculative blocks.
 * - A view passed to `learn` affects `newest`, but never which view orders a height.
 */
export class ViewSchedule {
  readonly #sha256: Sha256
  /** The known views, in ascending order of id and therefore of first height. */
  #views: ViewInForce[]
  #candidates: readonly ReplicaInfo[] = []
  #current: ViewInForce
  #learned: View | undefined

  constructor(sha256: Sha256, genesis: Genesis) {
    this.#sha256 = sha256
    this.#current = this.#inForce({ view: genesisView(genesis), from: 1, bounds: genesisBounds(genesis.parameters) })
    this.#views = [this.#current]
  }

  /** The view in which this replica operates. */
  get current(): ViewInForce {
    return this.#current
  }

  /** Returns the ids of the current view's other members. */
  othersThan(self: ReplicaId): ReplicaId[] {
    return this.#current.view.replicas.map(({ id }) => id).filter((id) => id !== self)
  }

  /** All views since the genesis, including scheduled ones. */
  get all(): readonly ViewInForce[] {
    return this.#views
  }

  /** The newest view known to have started. It is ahead of `current` while this replica catches up (rule V5). */
  get newest(): View {
    const { view } = this.#current
    return this.#learned !== undefined && this.#learned.id > view.id ? this.#learned : view
  }

  /** Whether links have proven a view that the ledger has not reached. */
  get isOutdated(): boolean {
    return this.newest !== this.#current.view
  }

  /**
   * Records a view that view links have proven. It affects which peers to connect to, but never which blocks are valid.
   */
  learn(view: View): void {
    if (view.id > this.newest.id) this.#learned = view
  }

  /**
   * Loads the views from the state, and enters the one that orders `height`.
   * @param recoveries links to views started by a recovery, which the state may not contain yet. Other links are
   * ignored
   * @throws EtalonError `replica/left-behind` if a recovery abandoned any block below `height`
   */
  load(state: StateReader, height: Height, recoveries: readonly ViewLink[] = []): void {
    const views: ViewInForce[] = []
    for (;;) {
      const record = readRecord<ViewRecord>(state.get(governanceKeys.view(views.length)))
      if (record === undefined) break
      views.push(this.#inForce(scheduledView(record)))
    }
    if (views.length > 0) this.#views = views
    for (const link of recoveries.filter(isRecovery)) this.#recover(link, height)
    this.#candidates = candidatesOf(state.get(governanceKeys.candidates))
    this.#current = this.at(height)
  }

  /**
   * Inserts a recovered view in place of the scheduled successors of the old one. Ignores it if the old view is
   * unknown, or starts at a later height than the recovered one.
   */
  #recover(link: RecoveryLink, height: Height): void {
    const { id } = link.view
    const from = link.sealed.header.height + 1
    const old = this.byId(id - 1)
    if (old === undefined || old.from > from) return
    const known = this.byId(id)
    const hash = toHex(viewHash(this.#sha256, link.view))
    if (known?.hash === hash && known.from === from) {
      this.#views = this.#views.map((view) => (view === known ? { ...known, recovery: link } : view))
      return
    }
    if (height > from) throw leftBehindError(height - 1, link)
    this.#replaceFrom(link, old)
  }

  #replaceFrom(link: RecoveryLink, old: ViewInForce): void {
    const { id, replicas } = link.view
    const view = { id, replicas: replicas.map((info) => withAddresses(info, old.members.get(info.id)?.info)) }
    const from = link.sealed.header.height + 1
    const recovered = { ...this.#inForce({ view, from, bounds: old.bounds }), recovery: link }
    this.#views = [...this.#views.filter((other) => other.view.id < id), recovered]
  }

  /** Whether a recovery has replaced the current view, so that votes in it have no effect. */
  get isLeftBehind(): boolean {
    return this.byId(this.#current.view.id + 1)?.recovery !== undefined
  }

  /** Returns the recovery whose view begins at a height. */
  recoveryAt(height: Height): RecoveryLink | undefined {
    const { from, recovery } = this.at(height)
    return from === height ? recovery : undefined
  }

  /** Returns whether a consensus key is used in any view whose id is less than `below`. */
  isKnownKey(consensusKey: string, below: ViewId): boolean {
    return this.#views.some(
      ({ view }) => view.id < below && view.replicas.some((replica) => replica.consensusKey === consensusKey),
    )
  }

  /**
   * Returns the view hash that the header at `height` must contain. That is normally the next height's view, but a
   * recovery's base block still refers to the abandoned view.
   */
  namedBy(height: Height): Digest {
    let view = this.at(height + 1)
    while (view.recovery !== undefined && view.from === height + 1) {
      const old = this.byId(view.view.id - 1)
      if (old === undefined) break
      view = old
    }
    return view.hash
  }

  /** Applies the changes of a final block. @returns whether views or candidates changed */
  note(changes: readonly StateChange[]): boolean {
    let noted = false
    for (const { key, value } of changes) {
      if (key === governanceKeys.candidates) {
        this.#candidates = candidatesOf(value)
        noted = true
      } else if (key.startsWith(governanceKeys.views)) {
        const record = readRecord<ViewRecord>(value)
        if (record === undefined || this.#isVoid(record.id)) continue
        this.put(record)
        noted = true
      }
    }
    return noted
  }

  /** Returns whether a scheduled view was cancelled by a recovery, and so will never start. */
  #isVoid(id: ViewId): boolean {
    const { id: current } = this.#current.view
    return this.#views.some(({ view, recovery }) => recovery !== undefined && view.id > current && view.id <= id)
  }

  /**
   * Returns the current view's last height if these state changes schedule the next view. That height is binding only
   * once the block with these changes is final (rule V2).
   */
  endSetBy(changes: readonly StateChange[]): Height | undefined {
    if (this.isLeftBehind) return undefined
    const key = governanceKeys.view(this.#current.view.id + 1)
    const change = changes.find((other) => other.key === key)
    const record = readRecord<ViewRecord>(change?.value)
    return record && scheduledView(record).from - 1
  }

  /** Adds a view. Replaces one with the same id. */
  put(record: ViewRecord): void {
    const made = this.#inForce(scheduledView(record))
    const known = this.byId(record.id)
    const recovery = known?.hash === made.hash ? known.recovery : undefined
    const put = recovery === undefined ? made : { ...made, recovery }
    this.#views = [...this.#views.filter((other) => other.view.id !== record.id), put]
  }

  /**
   * Adds the views that links prove, in order. Links to known views are verified too, because a snapshot stores them.
   * @param checksOf returns the checks for a link to the view with this id
   * @returns false at the first link that is invalid
   */
  follow(links: readonly ViewLink[], checksOf: (view: ViewId) => RecoveryChecks): boolean {
    for (const link of links) {
      const { view, sealed } = link
      const { height } = sealed.header
      const old = this.byId(view.id - 1)
      if (old === undefined) return false
      const hash = toHex(viewHash(this.#sha256, view))
      if (linkProblem(link, hash, old, checksOf(view.id)) !== undefined) return false
      const known = this.byId(view.id)
      if (known !== undefined && isSame(known, link, hash)) continue
      // A known view can be replaced only by a recovery, and only if it has not started yet.
      if (known !== undefined && (!isRecovery(link) || view.id <= this.#current.view.id)) return false
      // A link does not carry the proposal bounds, so the previous ones serve as a placeholder. Execution and voting
      // read the real bounds from the state, which has them before the view starts.
      if (isRecovery(link)) this.#replaceFrom(link, old)
      else this.put({ id: view.id, from: height + 1, replicas: view.replicas, bounds: this.at(height).bounds })
    }
    return true
  }

  /** Returns the view that orders a height. */
  at(height: Height): ViewInForce {
    for (let i = this.#views.length - 1; i > 0; i--) {
      const view = this.#views[i]
      if (view !== undefined && view.from <= height) return view
    }
    return this.#views[0] as ViewInForce
  }

  /** Returns the view that orders a height, according to a state that may include blocks that are not final. */
  inState(height: Height, state: StateReader): ViewInForce {
    let inForce = this.#current
    for (;;) {
      const record = readRecord<ViewRecord>(state.get(governanceKeys.view(inForce.view.id + 1)))
      const next = record && scheduledView(record)
      if (next === undefined || next.from > height) return inForce
      inForce = this.#inForce(next)
    }
  }

  byId(id: ViewId): ViewInForce | undefined {
    return this.#views.find(({ view }) => view.id === id)
  }

  /** Returns the last height of the current view, once a final block, a view link or a recovery has determined it. */
  lastHeight(): Height | undefined {
    const next = this.byId(this.#current.view.id + 1)
    return next && next.from - 1
  }

  /** Enters the view that orders a height. */
  enter(height: Height): void {
    this.#current = this.at(height)
  }

  /**
   * Returns the replicas to connect with: members of the current view, of the previous one (so that replicas that left
   * can serve others that lag), of scheduled views, and candidates.
   */
  peers(): readonly ReplicaInfo[] {
    const oldest = this.#current.view.id - 1
    const replicas = this.#views.filter(({ view }) => view.id >= oldest).flatMap(({ view }) => view.replicas)
    return [...new Map([...this.#candidates, ...replicas].map((info) => [info.id, info])).values()]
  }

  /** Returns the replicas that left before the previous view, in the order in which they left. */
  former(): readonly ReplicaInfo[] {
    const known = new Set(this.peers().map(({ id }) => id))
    const replicas = this.#views.flatMap(({ view }) => view.replicas).reverse()
    const last = new Map<ReplicaId, ReplicaInfo>()
    for (const info of replicas) if (!known.has(info.id) && !last.has(info.id)) last.set(info.id, info)
    return [...last.values()].reverse()
  }

  /** Returns the id of the newest view that contained a replica, up to the current one. */
  lastViewOf(replica: ReplicaId): ViewId | undefined {
    const { id: current } = this.#current.view
    return this.#views.findLast(({ view, members }) => view.id <= current && members.has(replica))?.view.id
  }

  /** Returns whether a replica is a member of the current view or of a later one. */
  isVoter(replica: ReplicaId): boolean {
    if (this.#current.members.has(replica)) return true
    if (this.isOutdated && this.newest.replicas.some(({ id }) => id === replica)) return true
    return this.#views.some(({ view, members }) => view.id > this.#current.view.id && members.has(replica))
  }

  /** Returns the consensus keys of a replica in the current and all scheduled views. */
  keysOf(replica: ReplicaId): readonly string[] {
    return this.#views
      .filter(({ view }) => view.id >= this.#current.view.id)
      .flatMap(({ members }) => members.get(replica)?.info.consensusKey ?? [])
  }

  /**
   * Returns the height since which a replica has been a member without interruption, using its current key. Returns
   * `undefined` if it is not a member of the current view.
   */
  keySince(replica: ReplicaId): Height | undefined {
    const keyIn = ({ members }: ViewInForce) => members.get(replica)?.info.consensusKey
    const key = keyIn(this.#current)
    if (key === undefined) return undefined
    const past = this.#views.filter(({ view }) => view.id <= this.#current.view.id)
    return past[past.findLastIndex((view) => keyIn(view) !== key) + 1]?.from
  }

  #inForce(scheduled: ScheduledView): ViewInForce {
    const hash = toHex(viewHash(this.#sha256, scheduled.view))
    return { ...scheduled, hash, members: membersOf(scheduled.view) }
  }
}

/**
 * Returns whether a link matches a known view. The first height must match too, because two recoveries can start the
 * same view from different bases.
 */
const isSame = ({ hash, from }: ViewInForce, { sealed }: ViewLink, other: Digest): boolean =>
  hash === other && from === sealed.header.height + 1

/** Copies a replica's known addresses, because a recovery statement contains none. */
const withAddresses = (info: ReplicaInfo, known: ReplicaInfo | undefined): ReplicaInfo => ({
  ...info,
  addresses: known?.addresses ?? info.addresses,
})

/** Returns the error for a ledger that contains blocks which a recovery has abandoned. */
export function leftBehindError(height: Height, { view, sealed }: RecoveryLink): EtalonError {
  const base = sealed.header.height
  return new EtalonError(
    'replica/left-behind',
    `The ledger reaches height ${height} in view ${view.id - 1}, but the recovery at height ${base} left that view behind.`,
  )
}

export function readRecord<T>(value: Uint8Array | undefined): T | undefined {
  const text = value && fromUtf8(value)
  return text === undefined ? undefined : (JSON.parse(text) as T)
}

const candidatesOf = (value: Uint8Array | undefined): readonly ReplicaInfo[] =>
  (readRecord<CandidatesRecord>(value) ?? []).map(({ replica }) => replica)
