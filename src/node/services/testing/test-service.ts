/// <reference lib="esnext.disposable" preserve="true" />
import { EtalonError } from '../../../base/errors.ts'
import { SerialQueue } from '../../../base/serial-queue.ts'
import { badOption } from '../../../client/calls/call-options.ts'
import { checkCommand } from '../../../client/log/command.ts'
import { advanced } from '../../../contracts/debug/test-genesis.ts'
import type { CommandLog } from '../../../contracts/index.ts'
import type { Height, TimeMs } from '../../../protocol/types/index.ts'
import { textOf } from '../error-text.ts'
import { checkDefinition } from '../service-rules.ts'
import { InstancePair } from './instance-pair.ts'
import { TestLog, type TestPack } from './test-log.ts'
import type { ServiceFactory, TestCommand, TestSender, TestServiceOptions } from './types.ts'

/**
 * Tests a replicated service without a network. It runs two instances, whose clocks and random numbers differ, and
 * rebuilds one of them through `save` and `load` after every block.
 *
 * A call throws `checkpoint/diverged` at the first reply, answer or saved byte that differs, and `replica/halted` if
 * the service throws or breaks a rule of the node. Later calls then throw the same error. Calls run in order.
 * @example
 * await using service = new TestService(orders, () => new Store())
 * const reply = await service.submit(Buffer.from('one pizza'), 'utility')
 */
export class TestService<Reply> {
  readonly #versions: readonly CommandLog[]
  readonly #options: TestServiceOptions
  readonly #instances: InstancePair<Reply>
  readonly #queue = new SerialQueue()
  #log: TestLog
  #height: Height = 0
  #timeMs: TimeMs
  #ended: { readonly error: unknown } | undefined

  /**
   * @param log the result of `defineLog`, or a list of its versions, oldest first
   * @throws EtalonError `client/bad-arguments`
   */
  constructor(
    log: CommandLog | readonly CommandLog[],
    factory: ServiceFactory<Reply>,
    options: TestServiceOptions = {},
  ) {
    const [oldest, ...later] = [log].flat() as [CommandLog, ...CommandLog[]]
    this.#versions = [oldest, ...later]
    for (const version of this.#versions) checkDefinition(version)
    const other = later.find(({ name }) => name !== oldest.name)
    if (other !== undefined) throw badOption('log', other.name, `only versions of ${oldest.name}`)
    if (typeof factory !== 'function')
      throw badOption('factory', typeof factory, 'a function that returns a new service')
    this.#options = options
    this.#instances = new InstancePair([oldest, ...later], factory)
    this.#log = new TestLog(this.#versions, options.version ?? (later.at(-1) ?? oldest).version, options)
    this.#timeMs = this.#log.createdMs
  }

  /** The time of the next block. Only `advance` changes it. */
  get timeMs(): TimeMs {
    return this.#timeMs
  }

  /** Advances the time of the following blocks. */
  advance(ms: number): void {
    this.#timeMs = advanced(this.#timeMs, ms)
  }

  /**
   * Applies a command in a block of its own, and returns its reply.
   * @param caller defaults to the admin of the first organization
   * @throws EtalonError if a node would refuse the command, such as `transaction/too-large` or `identity/not-authorized`
   */
  async submit(command: Uint8Array, caller?: TestSender): Promise<Reply> {
    const [reply] = await this.submitBlock([{ bytes: command, caller }])
    return reply as Reply
  }

  /** Applies several commands in one block, and returns their replies. If a node would refuse one, none is applied. */
  async submitBlock(commands: readonly TestCommand[]): Promise<readonly Reply[]> {
    return await this.#addBlock(this.#log.pack(commands, this.#height + 1))
  }

  /** Puts another version in force, as a vote would. It adds a block without commands, where a checkpoint may be due. */
  async switchVersion(version: string): Promise<void> {
    this.#log = new TestLog(this.#versions, version, this.#options)
    await this.#addBlock([])
  }

  /**
   * Returns the service's answer to a query.
   * @param caller defaults to the admin of the first organization
   * @throws EtalonError like `client.log(…).query`. The `cause` of `reply/query-failed` is what `query` threw.
   */
  async query(request: Uint8Array, caller?: TestSender): Promise<Uint8Array> {
    checkCommand(request, 'query')
    const reader = { ...this.#log.readerOf(caller), version: this.#log.definition.version }
    const [copy, height] = [new Uint8Array(request), this.#height]
    const outcome = await this.#inTurn(() => this.#instances.query(copy, reader, height))
    if (outcome === undefined)
      throw new EtalonError('reply/no-service', 'the service has no `query` function', { remedy: 'Add one.' })
    const { kind, bytes, problem: cause } = outcome
    if (kind === 'bytes') return bytes
    const code = kind === 'failed' ? 'reply/query-failed' : 'reply/unusable'
    throw new EtalonError(code, `\`query\` failed: ${textOf(cause)}`, { cause, remedy: 'Return an error as bytes.' })
  }

  /** Waits for earlier calls, and disposes of the instances. Later calls throw. */
  stop(): Promise<void> {
    return this.#queue.run(async () => {
      const remedy = 'Create another `TestService`.'
      this.#ended ??= { error: new EtalonError('replica/stopping', 'the test service has stopped', { remedy }) }
      await this.#instances.dispose()
    })
  }

  /** Lets `await using` call `stop`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.stop()
  }

  #addBlock(packs: readonly TestPack[]): Promise<readonly Reply[]> {
    this.#height += 1
    const hasCheckpoints = this.#log.definition.checkpointEvery !== undefined
    const block = { position: this.#log.positionAt(this.#height), timeMs: this.#timeMs, packs, hasCheckpoints }
    return this.#inTurn(() => this.#instances.take(block))
  }

  /** Runs work after all earlier calls. Its failure ends the test service, because the instances may then differ. */
  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    return this.#queue.run(async () => {
      if (this.#ended !== undefined) throw this.#ended.error
      try {
        return await work()
      } catch (error) {
        this.#ended = { error }
        throw error
      }
    })
  }
}
