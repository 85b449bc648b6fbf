import type { Context } from '@opentelemetry/api'
import { EtalonError } from '../../base/errors.ts'
import { evictOldest } from '../../base/evict-oldest.ts'
import type { Logger } from '../../protocol/ports.ts'
import type { Digest, Height, ReplicaInfo } from '../../protocol/types/index.ts'
import type { ReplicaEvent } from '../../replica/index.ts'
import type { BlockTimes } from '../api/index.ts'

type OpenTelemetry = typeof import('@opentelemetry/api')

/** The maximum number of traced transactions that are not final yet. The oldest is evicted first. */
const TRACED_MAX = 10_000

/** The phases that a transaction goes through, in order. Each ends when the next one starts. */
const PHASES = ['order', 'execute', 'accept', 'write'] as const

/** A traced transaction, with the time at which its batch was verified. */
interface Traced {
  readonly id: Digest
  readonly received?: number
}

/** Handles a replica event. `written` holds the blocks that the event reports as written. */
export type Observer = (event: ReplicaEvent, now: number, written: ReadonlyMap<Height, BlockTimes>) => void

async function loadOpenTelemetry(): Promise<OpenTelemetry> {
  // Only a `try` tells webpack that the package is optional.
  try {
    return await import('@opentelemetry/api')
  } catch (cause) {
    throw new EtalonError('config/no-opentelemetry', 'cannot load @opentelemetry/api', { cause })
  }
}

/**
 * Returns an observer that writes spans of sampled transactions, or `undefined` if the config does not ask for traces.
 * @throws EtalonError `config/no-opentelemetry`
 */
export async function createTracing(
  { tracing: { share } = { share: 0 } }: { readonly tracing?: { readonly share: number } },
  { id, organization }: Pick<ReplicaInfo, 'id' | 'organization'>,
  logger: Logger,
): Promise<Observer | undefined> {
  if (share === 0) return undefined
  const api = await loadOpenTelemetry()
  const probe = api.trace.getTracer('etalon').startSpan('probe')
  if (!api.isSpanContextValid(probe.spanContext())) {
    logger.warn({}, 'no OpenTelemetry SDK is registered, so no traces are written; see docs/how-to/monitor.md')
  }
  const tracing = new Tracing(api, share, { 'etalon.replica': id, 'etalon.organization': organization })
  return (event, now, written) => {
    try {
      tracing.observe(event, now, written)
    } catch (error) {
      // The exporter is third-party code, and must not be able to stop the replica.
      logger.warn({ problem: String(error) }, 'a trace could not be written')
    }
  }
}

/** Notes when a transaction reaches each phase, and writes its spans once its block is in the ledger. */
class Tracing {
  readonly #api: OpenTelemetry
  readonly #share: number
  readonly #replica: Readonly<Record<string, string | number>>
  readonly #received = new Map<Digest, number>()
  /** Transactions of final blocks that are not written yet. */
  readonly #final = new Map<Height, readonly Traced[]>()

  constructor(api: OpenTelemetry, share: number, replica: Readonly<Record<string, string | number>>) {
    this.#api = api
    this.#share = share
    this.#replica = replica
  }

  observe(event: ReplicaEvent, now: number, written: ReadonlyMap<Height, BlockTimes>): void {
    if (event.kind === 'input' && event.input.kind === 'batch') {
      for (const { id } of event.input.batch.transactions) this.#receive(id, now)
    } else if (event.kind === 'final') {
      const traced = event.block.transactions.filter((id) => this.#isTraced(id)).map((id) => this.#take(id))
      if (traced.length > 0) this.#final.set(event.block.sealed.header.height, traced)
    }
    for (const [height, times] of written) this.#write(height, times)
  }

  /** Samples by transaction id, so that all replicas trace the same transactions. */
  #isTraced(id: Digest): boolean {
    return Number.parseInt(id.slice(-8), 16) < this.#share * 2 ** 32
  }

  #receive(id: Digest, now: number): void {
    if (!this.#isTraced(id) || this.#received.has(id)) return
    this.#received.set(id, now)
    evictOldest(this.#received, TRACED_MAX)
  }

  #take(id: Digest): Traced {
    const received = this.#received.get(id)
    this.#received.delete(id)
    return { id, ...(received === undefined ? {} : { received }) }
  }

  #write(height: Height, { executing, executed, final, written }: BlockTimes): void {
    for (const { id, received } of this.#final.get(height) ?? []) {
      this.#writeSpans(id, height, [received, executing, executed, final, written])
    }
    this.#final.delete(height)
  }

  /**
   * Writes one span for the transaction's time on this replica, with a child span for each phase.
   * @param times the start time of each phase, followed by the end time of the last one
   */
  #writeSpans(id: Digest, height: Height, times: readonly (number | undefined)[]): void {
    const { trace } = this.#api
    const tracer = trace.getTracer('etalon')
    // Convert to wall-clock time, so that spans from different machines line up.
    const epochMs = Date.now() - performance.now()
    const write = (name: string, parent: Context, startMs = 0, endMs = 0) => {
      const attributes = { ...this.#replica, 'etalon.height': height, 'etalon.transaction': id }
      const span = tracer.startSpan(name, { startTime: epochMs + startMs, attributes }, parent)
      span.end(epochMs + endMs)
      return trace.setSpan(parent, span)
    }
    const known = times.filter((time) => time !== undefined)
    const replica = write('transaction', this.#traceOf(id), known[0], known.at(-1))
    for (const [i, phase] of PHASES.entries()) {
      const [start, end] = [times[i], times[i + 1]]
      if (start !== undefined && end !== undefined) write(phase, replica, start, end)
    }
  }

  /** Derives the trace and parent span from the transaction id, so that they are the same on all replicas. */
  #traceOf(id: Digest): Context {
    const { ROOT_CONTEXT, trace, TraceFlags } = this.#api
    const [traceId, spanId] = [id.slice(0, 32), id.slice(32, 48)]
    return trace.setSpanContext(ROOT_CONTEXT, { traceId, spanId, traceFlags: TraceFlags.SAMPLED, isRemote: true })
  }
}
