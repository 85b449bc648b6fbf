import { assert } from '../../base/assert.ts'
import type { Effect, Input, Timer } from '../../consensus/index.ts'
import { decodeValue } from '../../protocol/codec/block.ts'
import { encodeEnvelope, encodeMessageBody, messageStatement } from '../../protocol/codec/consensus.ts'
import type { Frame } from '../../protocol/codec/frame.ts'
import { batchRecordParts, encodeLogRecord } from '../../protocol/codec/wal.ts'
import type { TrafficClass } from '../../protocol/ports.ts'
import type { WalRecord } from '../../protocol/types/index.ts'
import { CoalescedTask } from '../common/scheduling.ts'
import { sendFrame } from '../common/send-frame.ts'
import type { BatchIntake } from './batch-intake.ts'
import type { CurrentCore } from './current-core.ts'
import type { Dependencies } from './dependencies.ts'
import type { Uplink } from './flow/uplink.ts'
import { liveRecords } from './live-records.ts'

type Send = Extract<Effect, { kind: 'send' }>

export interface EffectRunnerModules extends Dependencies {
  readonly cores: CurrentCore
  readonly batchIntake: BatchIntake
  readonly uplink: Uplink
}

/** The log is compacted after it has grown by this many bytes. */
export const WAL_BYTES_MAX = 64 * 1024 * 1024
/** The compaction threshold while the disk is nearly full, in bytes. */
const WAL_SHORT_BYTES_MAX = 1024 * 1024

/** A queued effect, with the sequence number of the log record that must be durable before it runs. */
interface Waiting {
  readonly effect: Effect
  readonly after: number
}

/**
 * Performs the core's effects: logging, signing, sending and timers. Log records are appended immediately, and
 * concurrent ones share a sync (group commit).
 *
 * Invariants:
 * - An ACCEPT or STOPDATA is sent only after every earlier record is durable.
 * - This replica's other consensus messages wait for all earlier records except ACCEPT records, so an ACCEPT record
 *   alone never delays a WRITE.
 * - At most one sync is in progress, apart from the one in `reset`, and nothing is sent after one fails.
 */
export class EffectRunner {
  readonly #modules: EffectRunnerModules
  readonly #timers = new Map<Timer, () => void>()
  #waiting: Waiting[] = []
  readonly #pumping = new CoalescedTask(() => this.#pump())
  #syncing: Promise<void> | undefined
  #stopped = false
  /** Sequence numbers of the last appended record, the last non-ACCEPT record, and the last durable record. */
  #appended = 0
  #promised = 0
  #durable = 0
  #sizeAfterCompaction: number

  constructor(modules: EffectRunnerModules) {
    this.#modules = modules
    // Count an oversized log from earlier runs as growth, or a replica that restarts often would never compact it.
    const size = modules.wal.size()
    this.#sizeAfterCompaction = size < WAL_BYTES_MAX ? size : 0
  }

  run(effects: readonly Effect[]): void {
    if (effects.length === 0 || this.#stopped) return
    this.#modules.report({ kind: 'decided', core: this.#modules.cores.core, effects })
    for (const effect of effects) {
      if (effect.kind === 'persist') this.#append(effect.record)
      else this.#waiting.push({ effect, after: this.#needs(effect) })
    }
    this.#pumping.schedule(this.#modules.clock)
  }

  /**
   * Appends a record to the log. An ACCEPT's batches are logged before it, because the ACCEPT promises that this
   * replica can supply them.
   */
  #append(record: WalRecord): void {
    const { execution, wal } = this.#modules
    const { sha256 } = this.#modules.context
    const batchesOf = (value: Uint8Array) => decodeValue(sha256, value)?.batches ?? []
    if (record.kind === 'accept') {
      for (const batch of execution.store.toLog(batchesOf(record.value))) {
        wal.append(batchRecordParts(batch.bytes))
      }
    }
    wal.append(encodeLogRecord(record))
    this.#appended += 1
    if (record.kind !== 'accept') this.#promised = this.#appended
  }

  #needs(effect: Effect): number {
    if (effect.kind !== 'send') return 0
    const { kind } = effect.message
    return kind === 'accept' || kind === 'stop-data' ? this.#appended : this.#promised
  }

  /** Stops performing effects. Messages that are waiting for a log sync are never sent. */
  async stop(): Promise<void> {
    this.#stopped = true
    this.#clear()
    await this.#syncing
  }

  /**
   * Prepares for a new core: drops unsent messages and cancels all timers. Appended records are synced, never dropped
   * (rule D2).
   */
  async reset(): Promise<void> {
    this.#clear()
    await this.#syncing
    await this.#modules.host.watchdog.watch('wal-sync', this.#modules.wal.sync())
    this.#durable = this.#appended
  }

  #clear(): void {
    this.#waiting = []
    for (const cancel of this.#timers.values()) cancel()
    this.#timers.clear()
  }

  /** Resets the baseline for log compaction. Called after another component has rewritten the log. */
  compacted(): void {
    this.#sizeAfterCompaction = this.#modules.wal.size()
  }

  #pump(): void {
    if (this.#stopped) return
    assert(this.#durable <= this.#appended, 'a record cannot be durable before it is appended')
    if (this.#durable < this.#appended) this.#syncing ??= this.#sync()
    const ready = this.#waiting.filter(({ after }) => after <= this.#durable)
    if (ready.length === 0) return
    this.#waiting = this.#waiting.filter(({ after }) => after > this.#durable)
    for (const { effect } of ready) this.#carryOut(effect)
  }

  async #sync(): Promise<void> {
    const { clock, wal, counters, host } = this.#modules
    try {
      const appended = this.#appended
      const startMs = clock.monotonicMs()
      await host.watchdog.watch('wal-sync', wal.sync())
      counters.add('wal-syncs')
      counters.add('wal-sync-seconds', (clock.monotonicMs() - startMs) / 1_000)
      this.#durable = appended
      const growthMax = this.#modules.host.disk.isShort ? WAL_SHORT_BYTES_MAX : WAL_BYTES_MAX
      if (wal.size() - this.#sizeAfterCompaction >= growthMax && !this.#stopped) await this.#compact()
      this.#syncing = undefined
      this.#pump()
    } catch (error) {
      this.#stopped = true
      this.#syncing = undefined
      this.#modules.report({ kind: 'failed', error })
    }
  }

  /** Rewrites the log with only the live records, which supersede everything appended so far. */
  async #compact(): Promise<void> {
    const { cores, counters, execution, host, wal } = this.#modules
    const appended = this.#appended
    await host.watchdog.watch('wal-rewrite', wal.rewrite(liveRecords(cores.core, execution.store)))
    counters.add('wal-compactions')
    this.#durable = appended
    this.#sizeAfterCompaction = wal.size()
  }

  #carryOut(effect: Effect): void {
    assert(effect.kind !== 'persist', 'records are appended at once, and never wait')
    switch (effect.kind) {
      case 'send':
        this.#send(effect)
        return
      case 'relay':
        this.#post(effect.to, 'consensus', { kind: 'envelope', bytes: effect.message.bytes })
        return
      case 'send-certificate': {
        const { certificate, to } = effect
        this.#post(to, 'consensus', { kind: 'certificate', certificate })
        return
      }
      case 'send-installation': {
        const stops = effect.stops.map(({ bytes }) => bytes)
        this.#post(effect.to, 'consensus', { kind: 'installation', stops })
        return
      }
      case 'send-evidence':
        this.#post('view', 'consensus', { kind: 'evidence', first: effect.first, second: effect.second })
        return
      case 'send-batch': {
        const batch = this.#modules.execution.store.get(effect.digest)
        if (batch !== undefined) this.#modules.uplink.forward(effect.to, batch)
        return
      }
      case 'fetch':
        this.#fetch(effect)
        return
      case 'set-timer':
        this.#setTimer(effect.timer, effect.afterMs)
        return
      default:
        this.#modules.report({ kind: 'effect', effect })
    }
  }

  #send({ to, message, proofs = [] }: Send): void {
    const { self, views } = this.#modules.context
    const { view } = views.current
    const signer = this.#modules.cores.signer
    assert(signer !== undefined, `expected a key to send as replica ${self} in view ${view.id}`)
    const body = encodeMessageBody(message)
    const signature = signer.sign(messageStatement(this.#modules.context, view.id, message, body))
    this.#modules.counters.add('signatures-made')
    const bytes = encodeEnvelope(message.kind, self, view.id, body, signature, proofs)
    const others = to === 'view' ? views.othersThan(self) : to.filter((replica) => replica !== self)
    // A peer that is catching up would discard proposals and votes, but it takes part in leader changes (rule L9).
    const recipients = 'height' in message ? this.#modules.uplink.recipients(others) : others
    this.#post(recipients, 'consensus', { kind: 'envelope', bytes })
    if (to === 'view' || to.includes(self)) {
      const beside = proofs.length === 0 ? {} : { proofs }
      const signed = { sender: self, view: view.id, message, signature, bytes, ...beside }
      this.#input({ kind: 'message', message: this.#modules.peering.ingress.own(signed) })
    }
  }

  #fetch({ what, from }: Extract<Effect, { kind: 'fetch' }>): void {
    const { values, blocks } = what
    if (blocks !== undefined) this.#modules.report({ kind: 'blocks-wanted', from })
    const batches = what.batches.filter((digest) => !this.#modules.batchIntake.isUnderWay(digest))
    if (batches.length + values.length === 0) return
    const request = { batches, values, fromHeight: 0, toHeight: 0, held: [] }
    this.#post(from, 'transfer', { kind: 'fetch', request })
  }

  #post(to: Send['to'], traffic: TrafficClass, frame: Frame): void {
    const { self, views } = this.#modules.context
    sendFrame(this.#modules, to === 'view' ? views.othersThan(self) : to, traffic, frame)
  }

  #input(input: Input): void {
    this.#modules.report({ kind: 'input', input })
  }

  #setTimer(timer: Timer, afterMs: number): void {
    this.#timers.get(timer)?.()
    const cancel = this.#modules.clock.after(afterMs, () => {
      this.#timers.delete(timer)
      this.#input({ kind: 'timeout', timer })
    })
    this.#timers.set(timer, cancel)
  }
}
