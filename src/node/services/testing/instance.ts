import type { Clock } from '../../../protocol/ports.ts'
import { openState } from '../checkpoints/saved-state.ts'
import { textOf } from '../error-text.ts'
import { type QueryFunction, type QueryOutcome, runQuery } from '../queries/run-query.ts'
import { repliesProblem } from '../service-rules.ts'
import type { LogBlock, QueryCaller, ReplicateOptions, SavedState, VersionedPosition } from '../types.ts'
import type { Surroundings } from './surroundings.ts'

/** Number of saved parts that are read in shifted surroundings. Shifting them for every row would take too long. */
const SHIFTED_PARTS_MAX = 8
/** Number of parts in which `load` gets its bytes. A node also splits them without regard to their content. */
const LOADED_PARTS = 3

const TIMERS: Pick<Clock, 'after'> = {
  after(ms, callback) {
    const timer = setTimeout(callback, ms)
    return () => clearTimeout(timer)
  },
}

/** A broken rule, or an exception from the service's code. */
export class ServiceFault extends Error {}

/** Calls one instance of a service as a node would. Its methods throw `ServiceFault`. */
export class Instance<Reply> {
  readonly #service: ReplicateOptions<Reply>

  constructor(service: ReplicateOptions<Reply>) {
    this.#service = service
  }

  get canRebuild(): boolean {
    return this.#service.save !== undefined && this.#service.load !== undefined
  }

  get canQuery(): boolean {
    return this.#service.query !== undefined
  }

  async apply(block: LogBlock, surroundings: Surroundings): Promise<readonly Reply[]> {
    const { height, commands } = block
    const count = commands.length
    const apply = () => this.#service.apply(block)
    const replies = await guarded(`\`apply\` failed at block ${height}`, surroundings.run(apply, true))
    const problem = repliesProblem(replies, count, height)
    if (problem !== undefined) throw new ServiceFault(problem)
    return [...replies]
  }

  save(position: VersionedPosition, surroundings: Surroundings): Promise<Uint8Array> {
    const read = async (): Promise<Uint8Array> => {
      const open = async () => await openState((await this.#service.save?.({ ...position })) as SavedState)
      const parts = (await surroundings.run(open)).parts[Symbol.asyncIterator]()
      const copies: Uint8Array[] = []
      for (;;) {
        const next = () => parts.next()
        const part = await (copies.length < SHIFTED_PARTS_MAX ? surroundings.run(next) : next())
        if (part.done === true) return Buffer.concat(copies)
        // The service may reuse its buffer.
        copies.push(new Uint8Array(part.value))
      }
    }
    return guarded(`\`save\` failed at block ${position.height}`, read())
  }

  async load(bytes: Uint8Array, position: VersionedPosition, surroundings: Surroundings): Promise<void> {
    async function* parts(): AsyncGenerator<Uint8Array> {
      const size = Math.ceil(bytes.length / LOADED_PARTS)
      for (let at = 0; at < bytes.length; at += size) yield new Uint8Array(bytes.subarray(at, at + size))
    }
    const load = () => this.#service.load?.(parts(), { ...position })
    const failed = `\`load\` failed at block ${position.height}, with the saved bytes split into parts`
    await guarded(failed, surroundings.run(load))
  }

  query(request: Uint8Array, caller: Omit<QueryCaller, 'signal'>, surroundings: Surroundings): Promise<QueryOutcome> {
    const query = (this.#service.query as QueryFunction).bind(this.#service)
    return runQuery((...args) => surroundings.run(() => query(...args), true), request, caller, TIMERS)
  }

  async dispose(): Promise<void> {
    const service: object = this.#service
    const dispose = Reflect.get(service, Symbol.asyncDispose) ?? Reflect.get(service, Symbol.dispose)
    await dispose?.call(service)
  }
}

async function guarded<T>(failed: string, work: Promise<T>): Promise<T> {
  try {
    return await work
  } catch (cause) {
    throw new ServiceFault(`${failed}: ${textOf(cause)}`, { cause })
  }
}
