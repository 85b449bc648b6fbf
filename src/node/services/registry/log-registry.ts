import { assert } from '../../../base/assert.ts'
import { isDamage } from '../../../base/damage.ts'
import { defined } from '../../../base/defined.ts'
import type { Runtime } from '../../../contracts/index.ts'
import { ATTESTATIONS_MAX } from '../../../contracts/log/records.ts'
import { ATTEST_METHOD, LOG_METHOD } from '../../../protocol/codec/commands.ts'
import type { Clock, Ledger, Logger } from '../../../protocol/ports.ts'
import {
  type Height,
  type HeightRange,
  heightsFrom,
  intersection,
  REPLICA_CLIENT,
  type Transaction,
  union,
} from '../../../protocol/types/index.ts'
import type { LogHold, LogHolds, Replica, ReplicaEvent } from '../../../replica/index.ts'
import type { LogCheckpoints, LogsStatus, ServiceStatus } from '../../api/index.ts'
import { contractVersionAt } from '../../api/index.ts'
import { checkpointingOf, encodeLogNotes, holdsOf, type LogNote, nextUnquiet, readLogNotes } from './log-notes.ts'
import { type ServiceReport, ServiceSlot } from './service-slot.ts'

/**
 * Maximum number of ranges without commands that a replica remembers for one log, besides those that a service needs.
 * @bound ranges. Beyond the limit: The shortest is forgotten, so a service reads its blocks instead of skipping them.
 */
export const QUIET_RANGES_MAX = 64
/** Interval between two saves of the notes, unless a service starts or blocks are pruned, in ms. */
const SAVE_MS = 10_000
/** Checkpoints count as stalled if a due one is not stable after this time, in ms. */
const STALL_MS = 600_000
/** The same, once so many later checkpoints are due that the services may have replaced their attestations. */
const OVERTAKEN_STALL_MS = 10_000

/** Replaces a damaged note. It holds every block, until a service of the log starts or is released. */
const UNKNOWN: Partial<LogNote> = { position: 0 }

export const isAttestation = ({ method, authentication }: Transaction): boolean =>
  method === ATTEST_METHOD && authentication.mode === 'vouched' && authentication.client === REPLICA_CLIENT

export interface RegistryModules {
  readonly clock: Pick<Clock, 'monotonicMs' | 'nowMs'>
  readonly ledger: Ledger
  readonly logger: Logger
  readonly runtime: Runtime
}

interface Known {
  note: Omit<LogNote, 'position'>
  slots: readonly ServiceSlot[]
}

/**
 * Knows where each log has no commands, and where its services are. Pruning, the readers and the status ask it.
 *
 * Invariants:
 * - A height is quiet only if this replica has seen its block.
 * - A hold starts at the first block above a service's position that is not quiet.
 * - The quiet range that follows a service's position is never forgotten, because its blocks may have been pruned.
 */
export class LogRegistry implements LogHolds {
  readonly #modules: RegistryModules
  readonly #logs = new Map<string, Known>()
  #saved: Uint8Array = encodeLogNotes(new Map())
  #saving: Promise<void> = Promise.resolve()
  #savedMs = Number.NEGATIVE_INFINITY

  constructor(modules: RegistryModules) {
    const { ledger, logger, runtime } = modules
    this.#modules = modules
    const notes = readLogNotes(ledger)
    if (notes === undefined) {
      logger.error({}, 'the positions of the replicated services are damaged, so pruning waits for each to start')
      this.#saved = new Uint8Array()
    }
    for (const [log, versions] of Map.groupBy(runtime.logs, ({ name }) => name)) {
      const { quiet = [], position, due } = notes === undefined ? UNKNOWN : (notes.get(log) ?? {})
      const intervals = Object.fromEntries(
        versions.flatMap(({ version, checkpointEvery }) => (checkpointEvery ? [[version, checkpointEvery]] : [])),
      )
      const note = { quiet, due, intervals, initial: contractVersionAt(runtime, ledger, log, 0) }
      this.#logs.set(log, { note, slots: position === undefined ? [] : [new ServiceSlot(position)] })
    }
  }

  /** Must be called with every replica event. */
  observe(event: ReplicaEvent): void {
    if (event.kind !== 'final') return
    const { executed, sealed } = event.staged
    const { height } = sealed.header
    for (const [log, known] of this.#logs) {
      if (!executed.some((it) => it.contract === log && it.method === LOG_METHOD)) this.noteQuiet(log, height)
      if (!executed.every(isAttestation)) unlessDamaged(() => this.#noteBusy(log, known, height))
    }
  }

  /** Adds a service, in the place of one that has ended. */
  register(log: string, after: Height, report: () => ServiceReport): ServiceSlot {
    const known = this.#known(log)
    const ended = known.slots.find((it) => it.hasEnded)
    const slot = new ServiceSlot(after, report, ended)
    known.slots = [...known.slots.filter((it) => it !== ended), slot]
    this.#savedMs = Number.NEGATIVE_INFINITY
    return slot
  }

  /** Notes that a final block has no commands of a log. */
  noteQuiet(log: string, height: Height): void {
    const known = this.#known(log)
    let quiet = union(known.note.quiet, heightsFrom(height, height))
    if (quiet.length > QUIET_RANGES_MAX) {
      const kept = [height, ...known.slots.flatMap(({ marks }) => marks.map((mark) => mark + 1))]
      const isKept = ({ from, to }: HeightRange): boolean => kept.some((it) => from <= it && it <= to)
      const [shortest] = quiet
        .slice(0, -1)
        .filter((it) => !isKept(it))
        .sort((a, b) => a.to - a.from - (b.to - b.from))
      quiet = quiet.filter((it) => it !== shortest)
    }
    known.note = { ...known.note, quiet }
  }

  /** Returns the first height above a position that may have commands of a log. */
  nextUnquiet(log: string, position: Height): Height {
    return nextUnquiet(this.#known(log).note.quiet, position)
  }

  holds(): readonly LogHold[] {
    return [...this.#logs].flatMap(([log, known]) => {
      const running = known.slots.filter((it) => !it.hasEnded).map(({ position }) => position)
      return holdsOf(this.#modules.ledger, log, this.#noteOf(known), lowest(running))
    })
  }

  async save(isUrgent: boolean): Promise<void> {
    const { clock, ledger } = this.#modules
    const nowMs = clock.monotonicMs()
    for (const { slots } of this.#logs.values()) for (const slot of slots) slot.settle(nowMs)
    if (!isUrgent && nowMs - this.#savedMs < SAVE_MS) return
    this.#savedMs = nowMs
    const bytes = encodeLogNotes(new Map([...this.#logs].map(([log, known]) => [log, this.#noteOf(known)])))
    if (Buffer.compare(bytes, this.#saved) !== 0) this.#saving = ledger.saveLogNotes(bytes)
    this.#saved = bytes
    await this.#saving
  }

  status(replica: Pick<Replica, 'finalHeight' | 'isRunning'>): LogsStatus {
    const logs = [...this.#logs]
    const services = logs.flatMap(([log, { note, slots }]) =>
      slots.map((slot): ServiceStatus => {
        const report = slot.report()
        return { log, ...report, lag: Math.max(0, replica.finalHeight + 1 - nextUnquiet(note.quiet, report.applied)) }
      }),
    )
    // The ledger of a replica that is not running may be closed.
    const checkpoints = (replica.isRunning() ? logs : []).flatMap(
      ([log, { note }]) => unlessDamaged(() => this.#checkpointsOf(log, note)) ?? [],
    )
    const unlessEmpty = <T>(list: readonly T[]) => (list.length > 0 ? list : undefined)
    return defined({ services: unlessEmpty(services), checkpoints: unlessEmpty(checkpoints) })
  }

  #checkpointsOf(log: string, note: LogNote): LogCheckpoints | undefined {
    const { clock, ledger } = this.#modules
    const checkpointing = checkpointingOf(ledger, log, note)
    if (checkpointing === undefined) return undefined
    const { every, from } = checkpointing
    const stable = checkpointing.stable.at(-1) ?? 0
    const { due = 0 } = note
    const dueMs = due > stable && due >= from ? ledger.header(due)?.header.timeMs : undefined
    const isOvertaken = ledger.tip().header.height >= due + ATTESTATIONS_MAX * every
    const stalled = dueMs !== undefined && clock.nowMs() - dueMs >= (isOvertaken ? OVERTAKEN_STALL_MS : STALL_MS)
    return { log, every, stable, stalled }
  }

  /** Services skip a checkpoint only if its whole interval had nothing but attestations. */
  #noteBusy(log: string, known: Known, height: Height): void {
    const { due = 0 } = known.note
    if (due >= height) return
    const checkpointing = checkpointingOf(this.#modules.ledger, log, known.note)
    if (checkpointing === undefined) return
    const { every, from, stable } = checkpointing
    if (due > (stable.at(-1) ?? 0) && due >= from) return
    known.note = { ...known.note, due: Math.ceil(height / every) * every }
  }

  #noteOf({ note, slots }: Known): LogNote {
    // A recovery may abandon a final block that is not written.
    const quiet = intersection(note.quiet, heightsFrom(1, this.#modules.ledger.tip().header.height))
    return { ...note, quiet, position: lowest(slots.map(({ settled }) => settled)) }
  }

  #known(log: string): Known {
    const known = this.#logs.get(log)
    assert(known !== undefined, 'the runtime must have the log')
    return known
  }
}

/** The ledger reports its own damage, which must break neither the status nor the handling of an event. */
function unlessDamaged<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    if (isDamage(error)) return undefined
    throw error
  }
}

const lowest = (heights: readonly Height[]): Height | undefined =>
  heights.length === 0 ? undefined : Math.min(...heights)
