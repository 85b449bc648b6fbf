import { EtalonError } from '../../base/errors.ts'
import type { Closing, Erasure, Selection } from './archive/archive-store.ts'
import { Archiver, type ArchiverOptions } from './archive/archiver.ts'
import { isKnown } from './directory/known.ts'
import { PASS_MS, Pipeline, type PipelineModules, type PipelineOptions } from './pipeline.ts'

export type LeaderOptions = PipelineOptions & ArchiverOptions
export type LeaderModules = Omit<PipelineModules, 'archiver'>

/** The requests that only the leader can serve. Their arguments and results are JSON. */
export interface LeaderRequests {
  close(): Promise<Closing>
  replace(archive: number): Promise<void>
  /**
   * Erases records. In the result, `unread` is 0 if all earlier deliveries were processed before the erasure ran, and
   * otherwise the number of deliveries that were still queued.
   */
  erase(selection: Selection): Promise<Erasure & { readonly unread: number }>
  setHold(hold: Selection, isHeld: boolean): Promise<boolean>
}

export type AskLeader = <D extends keyof LeaderRequests>(
  name: D,
  ...args: Parameters<LeaderRequests[D]>
) => Promise<Awaited<ReturnType<LeaderRequests[D]>>>

/** Access to the leader, which may run in this process or in another gateway. */
export interface Leadership {
  /**
   * Whether the leader's directory has caught up with the ledger, both since it became the leader and since the last
   * network recovery.
   */
  readonly hasCaughtUp: boolean
  readonly ask: AskLeader
  run(): Promise<unknown>
}

/**
 * Does the work that only one of the gateways sharing an archive may do: following the ledger, anchoring records,
 * making closings and deleting old data.
 */
export class Leader implements Leadership, LeaderRequests {
  readonly #modules: LeaderModules
  readonly #archiver: Archiver
  readonly #pipeline: Pipeline
  readonly #passMs: number
  readonly #signal: AbortSignal

  /** @param signal stops the leader. The next leader resumes its unfinished work */
  constructor(options: LeaderOptions, modules: LeaderModules, signal: AbortSignal) {
    this.#modules = modules
    this.#archiver = new Archiver(options, modules.archive, modules, signal)
    this.#pipeline = new Pipeline(options, { ...modules, archiver: this.#archiver })
    this.#passMs = options.passMs ?? PASS_MS
    this.#signal = signal
  }

  get hasCaughtUp(): boolean {
    return this.#pipeline.hasCaughtUp
  }

  run(): Promise<unknown> {
    return Promise.all([
      this.#pipeline.run(this.#signal),
      this.#archiver.run(this.#pipeline, this.#passMs),
      this.#archiver.reindex(this.#passMs),
    ])
  }

  readonly ask: AskLeader = (name, ...args) => Reflect.apply(this[name], this, args)

  async close(): Promise<Closing> {
    await this.#pipeline.flush()
    return await this.#archiver.close(await this.#pipeline.networkTime()).catch(unavailable)
  }

  replace(archive: number): Promise<void> {
    return this.#archiver.replace(archive).catch(unavailable)
  }

  async erase(selection: Selection): ReturnType<LeaderRequests['erase']> {
    const unread = await this.#pipeline.readInbox()
    await this.#demandKnown(selection)
    return { ...(await this.#archiver.erase(selection)), unread }
  }

  async setHold(hold: Selection, isHeld: boolean): Promise<boolean> {
    if (isHeld) await this.#demandKnown(hold)
    return await this.#archiver.setHold(hold, isHeld)
  }

  /** Throws for an unknown instrument, so that an erasure or hold with a mistyped id does not appear to succeed. */
  async #demandKnown({ instrument }: Selection): Promise<void> {
    if (await isKnown(this.#modules, instrument)) return
    throw new EtalonError('gateway/not-found', `the gateway does not know the instrument ${instrument}`)
  }
}

/** Rethrows an SDK error as a gateway error, because its original HTTP status would wrongly blame the request. */
function unavailable(cause: Error): never {
  if (cause instanceof EtalonError && cause.code.startsWith('gateway/')) throw cause
  const lacksMethod = cause instanceof EtalonError && cause.code === 'runtime/unknown-method'
  if (lacksMethod) {
    throw new EtalonError('gateway/not-closed', 'closings need pki 2.2.0, which the network does not run yet')
  }
  const reason = cause instanceof EtalonError ? `${cause.code}: ${cause.message}` : cause.message
  throw new EtalonError('gateway/busy', `the ledger has not accepted it yet: ${reason}`, { cause })
}
