/** The faults of `etalon bench run --fault`. Times count from the start of the measurement. */

export const FAULT_KINDS = ['kill', 'restart', 'partition', 'heal'] as const

export interface ScheduledFault {
  readonly kind: (typeof FAULT_KINDS)[number]
  /** The affected replicas. Empty for `heal`, which ends all partitions. */
  readonly replicas: readonly number[]
  readonly atMs: number
  /** When a partition heals by itself. */
  readonly untilMs?: number | undefined
}

/** An event that is marked on the timeline plot. */
export interface TimelineEvent {
  readonly atMs: number
  readonly text: string
}

/** How a replica caught up after a restart or a partition. */
export interface CatchUp {
  readonly replica: number
  /**
   * Time until the replica had caught up and was voting again. `null` if the measurement ended or another fault hit the
   * replica before that.
   */
  readonly ms: number | null
  /** Samples of the rate at which the replica finalized transactions while catching up. */
  readonly rates: readonly (readonly [atMs: number, perSecond: number])[]
}

export interface FaultReport {
  readonly events: readonly TimelineEvent[]
  readonly catchUps: readonly CatchUp[]
}

/** Formats faults as one cell of results.csv, in time order, such as `kill:2@4s partition:0+1@5s-9s`. */
export function scheduleText(faults: readonly ScheduledFault[]): string {
  const textOf = ({ kind, replicas, atMs, untilMs }: ScheduledFault): string => {
    const whom = replicas.length === 0 ? '' : `:${replicas.join('+')}`
    return `${kind}${whom}@${atMs / 1_000}s${untilMs === undefined ? '' : `-${untilMs / 1_000}s`}`
  }
  return faults
    .toSorted((a, b) => a.atMs - b.atMs)
    .map(textOf)
    .join(' ')
}

const FAULT = /^([a-z]+)(?::(\d+(?:[+,]\d+)*))?@([^-\s]+)(?:-([^-\s]+))?$/

/** Parses a fault, or returns `undefined` if the text is invalid. @param msOf parses a time into ms */
export function parseFault(text: string, msOf: (time: string) => number): ScheduledFault | undefined {
  const [, name, whom, at = '', until] = FAULT.exec(text.trim()) ?? []
  const kind = FAULT_KINDS.find((it) => it === name)
  if (kind === undefined || (kind === 'heal') !== (whom === undefined)) return undefined
  if (until !== undefined && (kind !== 'partition' || msOf(until) <= msOf(at))) return undefined
  const replicas = [...new Set(whom?.split(/[+,]/).map(Number))]
  return { kind, replicas, atMs: msOf(at), untilMs: until === undefined ? undefined : msOf(until) }
}

/** Parses the output of `scheduleText`. */
export const scheduleOf = (text = ''): readonly ScheduledFault[] =>
  text.split(' ').flatMap((it) => parseFault(it, (time) => Math.round(Number.parseFloat(time) * 1_000)) ?? [])
