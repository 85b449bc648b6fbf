import { EtalonError } from '../../../base/errors.ts'
import type { CommandLog } from '../../../contracts/index.ts'
import type { Height, TimeMs } from '../../../protocol/types/index.ts'
import { textOf } from '../error-text.ts'
import type { QueryOutcome } from '../queries/run-query.ts'
import { checkOptions } from '../service-rules.ts'
import type { LogCommand, QueryCaller, VersionedPosition } from '../types.ts'
import { commandsText, commandText, differenceText, excerpt, isSame } from './differences.ts'
import { Instance, ServiceFault } from './instance.ts'
import { Surroundings } from './surroundings.ts'
import { commandsIn, type TestPack } from './test-log.ts'
import type { ServiceFactory } from './types.ts'

const OUTSIDE =
  'something outside the commands and the state, such as random bytes, or a variable or file that instances share'
const LEFT_OUT = 'state that `save` leaves out, or that `load` does not restore'
const NOT_RESTORED = '`load` does not restore all that `save` wrote, or `save` does not write in a fixed order'
const NOT_REPLACED = '`load` adds to the old state instead of replacing it'
const NOT_READ_ONLY = '`query` changes the state'

export interface TestBlock {
  readonly position: VersionedPosition
  readonly timeMs: TimeMs
  readonly packs: readonly TestPack[]
  /** Whether the version in force has checkpoints. */
  readonly hasCheckpoints: boolean
}

/** The instances for one block or query. The first runs `here`, and the second `there`. */
interface Turn<Reply> {
  readonly first: Instance<Reply>
  readonly second: Instance<Reply>
  readonly here: Surroundings
  readonly there: Surroundings
}

/** Runs a service twice, and compares the instances. The first lives on, and the second is rebuilt after each block. */
export class InstancePair<Reply> {
  readonly #log: string
  readonly #factory: ServiceFactory<Reply>
  readonly #checkpointed: CommandLog | undefined
  readonly #made = new WeakSet<object>()
  readonly #live = new Set<Instance<Reply>>()
  #pair: Pick<Turn<Reply>, 'first' | 'second'> | undefined
  /** The second instance before its last rebuild, whose state is therefore out of date by the next. */
  #retired: Instance<Reply> | undefined
  #saved: { readonly position: VersionedPosition; readonly bytes: Uint8Array } | undefined
  /** The number of blocks and queries that have begun. */
  #turns = 0
  /** The sources that the instances have read during the current block or query, and before it. */
  #read = new Set<string>()
  #readEarlier: ReadonlySet<string> = new Set()

  constructor(versions: readonly [CommandLog, ...CommandLog[]], factory: ServiceFactory<Reply>) {
    this.#log = versions[0].name
    this.#factory = factory
    this.#checkpointed = versions.find(({ checkpointEvery }) => checkpointEvery !== undefined)
  }

  /** Applies a block, if it has commands, and rebuilds the second instance. @returns the replies of the first */
  async take({ position, timeMs, packs, hasCheckpoints }: TestBlock): Promise<readonly Reply[]> {
    const turn = await this.#begin()
    const { first, second, here, there } = turn
    const commands = commandsIn(packs)
    const block = `block ${position.height} (version ${position.version})`
    const content = commands.length === 0 ? 'no commands' : commandsText(commands)
    try {
      let replies: readonly Reply[] = []
      if (commands.length > 0) {
        replies = await first.apply({ ...position, timeMs, commands: commandsIn(packs) }, here)
        const others = await second.apply({ ...position, timeMs, commands: commandsIn(packs) }, there)
        const index = replies.findIndex((reply, at) => !isSame(reply, others[at]))
        if (index >= 0) {
          const command = commandText(commands[index] as LogCommand, index)
          throw this.#diverged(`the replies to ${command} of ${block}`, replies[index], others[index])
        }
      }
      // A node never saves under a version without checkpoints, so `save` need not support those of a log that has others.
      if (hasCheckpoints || (this.#checkpointed === undefined && first.canRebuild))
        await this.#rebuild(turn, position, `after ${block}, which has ${content},`)
      else this.#saved = undefined
      return replies
    } catch (error) {
      throw this.#errorOf(error, `The block has ${content}`)
    }
  }

  /**
   * Runs a query on both instances, and again on the first, because a node may run it any number of times.
   * @returns `undefined` if the service has no `query`
   */
  async query(
    request: Uint8Array,
    caller: Omit<QueryCaller, 'signal'>,
    height: Height,
  ): Promise<QueryOutcome | undefined> {
    const { first, second, here, there } = await this.#begin()
    if (!first.canQuery) return undefined
    const query = `the query ${excerpt(request)} after block ${height}`
    const shown = ({ kind, bytes, problem }: QueryOutcome): unknown =>
      kind === 'bytes' ? bytes : `a failure: ${textOf(problem)}`
    const outcome = await first.query(request, caller, here)
    const compare = (other: QueryOutcome, causes?: readonly string[]): void => {
      if (other.kind === outcome.kind && isSame(other.bytes, outcome.bytes)) return
      throw this.#diverged(`the answers to ${query}`, shown(outcome), shown(other), causes)
    }
    compare(await second.query(request, caller, there))
    compare(await first.query(request, caller, here), [NOT_READ_ONLY])
    if (this.#saved === undefined) return outcome
    const { position, bytes } = this.#saved
    const after = await first.save(position, here).catch((error) => {
      throw this.#errorOf(error, `It ran after ${query}`)
    })
    if (!isSame(bytes, after))
      throw this.#diverged(`the bytes saved before and after ${query}`, bytes, after, [NOT_READ_ONLY])
    return outcome
  }

  /** Disposes of every instance, even if one of them throws. */
  async dispose(): Promise<void> {
    const results = await Promise.allSettled([...this.#live].map((instance) => this.#drop(instance)))
    for (const result of results) if (result.status === 'rejected') throw result.reason
  }

  /** Swaps the surroundings, so that an instance's clock also jumps between two of its own calls. */
  async #begin(): Promise<Turn<Reply>> {
    const onRead = (cause: string): void => void this.#read.add(cause)
    const [here, there] = [new Surroundings(this.#turns, onRead), new Surroundings(this.#turns + 1, onRead)]
    this.#turns += 1
    this.#pair ??= { first: await this.#create(here), second: await this.#create(there) }
    this.#readEarlier = this.#readEarlier.union(this.#read)
    this.#read = new Set()
    return { ...this.#pair, here, there }
  }

  async #rebuild(
    { first, second, here, there }: Turn<Reply>,
    position: VersionedPosition,
    when: string,
  ): Promise<void> {
    const bytes = await first.save(position, here)
    const others = await second.save(position, there)
    if (!isSame(bytes, others)) throw this.#diverged(`the bytes saved ${when}`, bytes, others)
    const reload = async (instance: Instance<Reply>, cause: string): Promise<void> => {
      await instance.load(bytes, position, there)
      const again = await instance.save(position, there)
      if (isSame(bytes, again)) return
      throw this.#diverged(`the bytes saved ${when} before and after \`load\``, bytes, again, [cause, ...this.#read])
    }
    const rebuilt = await this.#create(there)
    await reload(rebuilt, NOT_RESTORED)
    if (this.#retired !== undefined) {
      // A service that has fallen behind loads a checkpoint over its old state.
      await reload(this.#retired, NOT_REPLACED)
      await this.#drop(this.#retired)
    }
    this.#retired = second
    this.#pair = { first, second: rebuilt }
    this.#saved = { position, bytes }
  }

  async #create(surroundings: Surroundings): Promise<Instance<Reply>> {
    const service = await surroundings.run(() => this.#factory())
    checkOptions(service, this.#checkpointed)
    const remedy = 'Return a new service with its own, empty state from each call of the factory.'
    if (this.#made.has(service))
      throw new EtalonError('client/bad-arguments', 'the factory returned the same service twice', { remedy })
    const instance = new Instance(service)
    this.#made.add(service)
    this.#live.add(instance)
    if (service.after === undefined || service.after === null) return instance
    throw new EtalonError('client/bad-arguments', 'the factory returned a service that has `after`', { remedy })
  }

  #drop(instance: Instance<Reply>): Promise<void> {
    this.#live.delete(instance)
    return instance.dispose()
  }

  /** @param causes the most likely first */
  #diverged(what: string, a: unknown, b: unknown, causes = this.#usualCauses()): EtalonError {
    const [likely, ...others] = new Set(causes)
    const otherwise = others.map((cause) => `\nOtherwise: ${cause}`).join('')
    const message = `the service of ${this.#log} has diverged: ${what} differ: ${differenceText(a, b)}`
    const remedy = 'Make the replies, the answers and the saved bytes depend only on the commands and the saved state.'
    return new EtalonError('checkpoint/diverged', `${message}\nLikely cause: ${likely}${otherwise}`, { remedy })
  }

  #usualCauses(): readonly string[] {
    return [...this.#read, ...(this.#retired === undefined ? [] : [LEFT_OUT]), ...this.#readEarlier, OUTSIDE]
  }

  #errorOf(error: unknown, context: string): unknown {
    if (!(error instanceof ServiceFault)) return error
    const message = `the service of ${this.#log} has halted: ${error.message}\n${context}`
    return new EtalonError('replica/halted', message, { cause: error.cause, remedy: 'Fix the service.' })
  }
}
