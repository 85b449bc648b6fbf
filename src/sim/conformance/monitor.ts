import { joinParts } from '../../base/parts.ts'
import type { Effect, Input, ReplicaCore } from '../../consensus/index.ts'
import type { CodecContext } from '../../protocol/codec/transaction.ts'
import type { WriteAheadLog } from '../../protocol/ports.ts'
import type { Abstention, Height, Message, ReplicaId } from '../../protocol/types/index.ts'
import type { ReplicaEvent } from '../../replica/index.ts'
import type { Problem } from '../checks/checkers.ts'
import type { Running } from '../machine.ts'
import { type LoggedRecord, LogState, recordsIn } from './log.ts'
import { SpecNode } from './node.ts'
import type { Sent } from './sent.ts'
import { Steps } from './steps.ts'

/**
 * A peer that abstains for one of these reasons cannot help another replica to vote again: its status does not count
 * towards the quorum of answers in rule T2.
 */
const NO_ANSWER: readonly (Abstention | undefined)[] = ['lost', 'following', 'twin']

export interface MonitorModules {
  readonly self: ReplicaId
  readonly window: number
  readonly sent: Sent
  readonly codec: CodecContext
  readonly running: () => Running | undefined
  /** Returns whether the machine's disk may have lost synced data. */
  readonly isFaulty: () => boolean
  readonly report: (problem: Problem) => void
  readonly count: (name: string) => void
}

/**
 * Checks one machine against the specification in spec/. Every step that its replica takes must be an action whose
 * guards hold.
 */
export class Monitor {
  readonly #modules: MonitorModules
  readonly #logs = { logged: new LogState(), synced: new LogState() }
  /** Changes to the log that have not reached the disk, oldest first. */
  #unsynced: ((state: LogState) => void)[] = []
  /**
   * The log state that the previous process had synced. It is kept until the next process has read its log and ledger.
   */
  #before: LogState | undefined
  #core: ReplicaCore | undefined
  #steps: Steps | undefined
  /**
   * The message objects that this machine's core has decided to send. This distinguishes them from copies of the same
   * messages that peers send back.
   */
  readonly #own = new WeakSet<Message>()
  /** The WRITEs that the specification required the last clean-shutdown record to contain. */
  #markWrites: SpecNode['writes'] | undefined

  constructor(modules: MonitorModules) {
    this.#modules = modules
  }

  /**
   * Starts monitoring a new process.
   * @returns a wrapper around `log` that reports every change to this monitor
   */
  start(log: WriteAheadLog, votesLost: boolean): WriteAheadLog {
    const { codec } = this.#modules
    const records = recordsIn(codec, log.records())
    const isIntact = !votesLost && !this.#modules.isFaulty()
    this.#before = isIntact ? (this.#before ?? this.#logs.synced) : undefined
    if (!isIntact) this.#markWrites = undefined
    Object.assign(this.#logs, { logged: LogState.of(records), synced: LogState.of(records) })
    // Record the loss, whether or not the replica notices it.
    if (votesLost) this.#logs.logged.lost = {}
    this.#unsynced = []
    this.#core = undefined
    this.#steps = undefined
    return {
      records: () => log.records(),
      size: () => log.size(),
      close: () => log.close(),
      append: (bytes) => {
        for (const record of recordsIn(codec, [joinParts(bytes)])) this.#append(record)
        log.append(bytes)
      },
      sync: () => this.#whileSyncing(log.sync()),
      rewrite: (encoded) => {
        this.#rewrite(recordsIn(codec, encoded))
        return this.#whileSyncing(log.rewrite(encoded))
      },
    }
  }

  observe(event: ReplicaEvent): void {
    if (event.kind === 'input') this.#onInput(event.input)
    if (event.kind !== 'decided') return
    if (event.core !== this.#core) this.#beginCore(event.core)
    for (const effect of event.effects) this.#modules.report(this.#onEffect(effect))
  }

  /** Checks and records a message that this replica has sent. */
  sent(view: number, message: Message): void {
    if (view === this.#steps?.node.view.id) this.#modules.report(this.#steps.send(message))
    this.#modules.sent.note(this.#modules.self, view, message)
  }

  #change(change: (state: LogState) => void): void {
    change(this.#logs.logged)
    this.#unsynced.push(change)
  }

  #append(record: LoggedRecord): void {
    this.#modules.report(this.#steps?.append(record))
    if (record.kind === 'mark') this.#markWrites = this.#steps?.node.writes
    if (record.kind === 'lost' && record.bounds === undefined) this.#change((state) => state.forget())
    this.#change((state) => state.apply(record))
  }

  /**
   * Checks and records a log compaction. The specification has no compaction, so the new log must keep everything that
   * a guard reads (rule D5).
   */
  #rewrite(records: readonly LoggedRecord[]): void {
    // A process that was killed during one compaction may still begin another. Ignore that second compaction, because
    // it never reaches the disk.
    if (this.#core !== undefined && this.#modules.running() === undefined) return
    const next = LogState.of(records)
    if (next.view === this.#logs.logged.view) this.#mustKeep(next, this.#logs.logged, 'D5: a compaction')
    this.#change((state) => state.dropBatches())
    for (const record of records) this.#change((state) => state.apply(record))
  }

  #mustKeep(now: LogState, before: LogState, what: string): void {
    const missing = now.missing(before, this.#modules.running()?.ledger.tip().header.height ?? 0)
    this.#modules.report(missing && `${what} has dropped ${missing} from the log`)
  }

  async #whileSyncing(done: Promise<void>): Promise<void> {
    const unsynced = this.#unsynced
    const covered = [...unsynced]
    await done
    // If `#unsynced` is a different list by now, the process has restarted and this sync no longer counts. Otherwise,
    // apply the covered changes that no other sync has applied yet.
    if (unsynced !== this.#unsynced) return
    while (unsynced[0] !== undefined && covered.includes(unsynced[0])) unsynced.shift()?.(this.#logs.synced)
  }

  /** Called when the replica creates a new core: at startup, after adopting a snapshot, or on entering a view. */
  #beginCore(core: ReplicaCore): void {
    const { context, ledger } = this.#modules.running() as Running
    const { view } = context.views.current
    const { header, hash } = ledger.tip()
    if (this.#before !== undefined) this.#mustKeep(this.#logs.synced, this.#before, 'D2: a restart')
    this.#before = undefined
    this.#core = core
    if (view.id !== this.#steps?.node.view.id) {
      const viewAt = (height: Height): number => context.views.at(height).view.id
      const modules = { ...this.#modules, logs: this.#logs, viewAt }
      this.#steps = new Steps(this.#restored(new SpecNode(view, modules)), modules)
    }
    const { node } = this.#steps
    node.tip = header.height
    node.final = header.height
    node.headers.set(header.height, hash)
    // The new core may start in a later regency than its log shows, because the certificate at the ledger's tip can
    // prove one.
    const { regency } = core.status()
    if (regency > node.regency) this.#modules.report(this.#steps.install(regency))
  }

  /** Applies the specification's action `crash` or `restart from the mark`, depending on how the log ends. */
  #restored(node: SpecNode): SpecNode {
    const { logged } = this.#logs
    if (logged.view !== node.view.id) return node
    const { mark } = logged
    node.regency = Math.max(1, logged.regency, mark?.regency ?? 0)
    node.barredIn = mark === undefined ? logged.regency : 0
    if (mark === undefined) return node
    const inMark = mark.writes.map(({ height, digest }) => [height, { regency: mark.regency, digest }] as const)
    for (const [height, write] of this.#markWrites ?? inMark) node.writes.set(height, write)
    return node
  }

  #onInput(input: Input): void {
    const node = this.#steps?.node
    if (node === undefined) return
    if (input.kind === 'written') node.tip = Math.max(node.tip, input.certificate.cid)
    if (input.kind === 'executed' && input.block.height > node.final)
      node.headers.set(input.block.height, input.block.header)
    if (input.kind === 'executed') this.#steps?.consider('accept', input.block.height, input.block.digest)
    if (input.kind === 'adopted') {
      for (const { height, header } of input.blocks) node.headers.set(height, header)
      node.final = Math.max(node.final, input.blocks.at(-1)?.height ?? 0)
    }
    if (input.kind === 'status') this.#onStatus(node, input)
    if (input.kind !== 'message') return
    const { message, sender, view } = input.message
    // Record a replica's message to itself as sent here, because it may never pass through the network.
    if (sender === this.#modules.self && this.#own.has(message)) this.sent(view, message)
    if (message.kind === 'propose' && view === node.view.id && message.regency === node.regency)
      this.#steps?.consider('write', message.height, message.value.digest)
    if (message.kind === 'sync' && view === node.view.id)
      node.syncs.set(message.regency, [...(node.syncs.get(message.regency) ?? []).slice(-3), message])
  }

  #onStatus(node: SpecNode, { from, status }: Extract<Input, { kind: 'status' }>): void {
    if (status.view !== node.view.id || !node.members.includes(from) || NO_ANSWER.includes(status.abstention)) return
    const { height = Number.POSITIVE_INFINITY, regency = Number.POSITIVE_INFINITY } = node.answers.get(from) ?? {}
    const requested = Math.max(status.requested, status.regency)
    node.answers.set(from, { height: Math.min(height, status.final), regency: Math.min(regency, requested) })
  }

  #onEffect(effect: Effect): Problem {
    const steps = this.#steps as Steps
    if (effect.kind === 'send') {
      this.#own.add(effect.message)
      return steps.decide(effect.message)
    }
    if (effect.kind === 'regency-installed') return steps.install(effect.regency)
    if (effect.kind === 'send-status' && !NO_ANSWER.includes(effect.status.abstention))
      return steps.answer(effect.status)
    if (effect.kind === 'final') {
      steps.node.final = effect.certificate.cid
      steps.node.headers.set(effect.certificate.cid, effect.certificate.header)
    }
    return undefined
  }
}
