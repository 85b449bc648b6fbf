import { type ChildProcess, type IOType, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { createAttester } from '../../src/apps/measuring/attestation/service.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { encodeCall } from '../../src/entries/client.ts'
import { type NodeConfigFile, readConfig } from '../../src/node/config/config.ts'
import { LiveOptions } from '../../src/node/config/live-options.ts'
import { type NodeParts, startNode, type TunedOptions } from '../../src/node/create-node.ts'
import { validityMs } from '../../src/protocol/codec/genesis.ts'
import type { Outcome, ReplicaStatus } from '../../src/replica/index.ts'
import { eventually, WAIT_MS_MAX } from './eventually.ts'
import type { RealNetwork } from './real-network.ts'

/** The compiled program. `npm test` compiles it before it runs the tests. */
export const MAIN = fileURLToPath(new URL('../../dist/bundle/cli/main.js', import.meta.url))
/** A process that has not shut down by then is killed. */
const STOP_MS_MAX = 15_000

/** Returns the command line of `etalon start`, without the config. */
export const etalonStart = (main = MAIN, ...nodeArgs: string[]) => [process.execPath, ...nodeArgs, main, 'start']

export type ConfigChanges = { readonly [Name in keyof NodeConfigFile]?: unknown }

/** The response of GET /v1/blocks/:height. */
interface BlockDocument {
  readonly timeMs: number
  readonly height: number
  readonly hash: string
  readonly previous: string
  readonly proof: { readonly certificate: { readonly signatures: readonly { readonly replica: number }[] } }
  readonly receipts: readonly { readonly transaction: string; readonly status: string }[]
}

/** One voter or observer of a `RealNetwork`: its folder, and what its operator can do with it. */
export class RealNode {
  readonly network: RealNetwork
  readonly configPath: string
  readonly id: number
  readonly organization: string
  /** The command line with which the network starts it, without the config. If unset, it runs in this process. */
  program: readonly string[] | undefined
  /** The log of all its runs, except those that were given a logger. */
  log = ''
  /** The latest child process. */
  child: ChildProcess | undefined
  /** Its exit status and signal, once all its output has been read. */
  closed: Promise<unknown[]> | undefined
  #parts: NodeParts | undefined
  #live: LiveOptions | undefined
  #url: string | undefined

  readonly #write = (fields: object, message: string): void => {
    this.log += `${message} ${JSON.stringify(fields)}\n`
  }
  readonly #logger = { level: 'info', debug() {}, info: this.#write, warn: this.#write, error: this.#write }

  constructor(network: RealNetwork, configPath: string, organization: string) {
    this.network = network
    this.configPath = configPath
    this.id = this.config().replica
    this.organization = organization
  }

  path(...names: string[]): string {
    return join(dirname(this.configPath), ...names)
  }

  config(): NodeConfigFile {
    return JSON.parse(readFileSync(this.configPath, 'utf8')) as NodeConfigFile
  }

  /** Changes the config file. `undefined` removes an option. */
  configure(changes: ConfigChanges): this {
    writeFileSync(this.configPath, JSON.stringify({ ...this.config(), ...changes }))
    return this
  }

  /** Makes a node in this process read its config again, as SIGHUP would. */
  reload(): void {
    this.#live?.reload(this.configPath, this.#logger)
  }

  get url(): string {
    return this.#url ?? `http://127.0.0.1:${this.config().api.port}`
  }

  /** The address at which it listens for peers. */
  get address(): string {
    return this.config().listen[0] ?? ''
  }

  get isRunning(): boolean {
    return this.#parts !== undefined || (this.child?.exitCode === null && this.child.signalCode === null)
  }

  /** The internals of a node that runs in this process. */
  get parts(): NodeParts {
    if (this.#parts === undefined) throw new Error(`replica ${this.id} is not running in this process`)
    return this.#parts
  }

  /** Starts it in this process, which takes a tenth of the time of `spawn`. Whatever blocks the test blocks it too. */
  async start(options: Partial<TunedOptions> = {}): Promise<NodeParts> {
    const config = readConfig(this.configPath)
    const live = new LiveOptions(config)
    const parts = await startNode(config, { logger: this.#logger, live, createAttester, ...options })
    await this.#parts?.stop()
    this.#parts = parts
    this.#live = live
    this.#url = parts.url
    return parts
  }

  /**
   * Starts it in a child process, which can be killed or paused. Resolves once its API is up, and rejects if it ends first.
   * @param output its standard output and standard error
   */
  async spawn(
    program: readonly string[] = etalonStart(),
    output: readonly (IOType | number)[] = ['pipe', 'pipe'],
  ): Promise<this> {
    const [command = '', ...args] = program
    // Like `forkReplica`: it gets an equal share of the CPU, and stops itself if this process dies.
    const env = { MALLOC_ARENA_MAX: '1', ...process.env }
    const child = spawn(command, [...args, this.configPath], {
      stdio: ['ignore', ...output, 'ipc'],
      detached: true,
      env,
    })
    this.child = child
    this.closed = once(child, 'close')
    child.stdout?.resume()
    child.stderr?.on('data', (chunk) => {
      this.log += chunk
    })
    const ended = this.closed.then((how) => Promise.reject(new Error(`replica ${this.id} ended: ${how}\n${this.log}`)))
    const [{ url }] = await Promise.race([once(child, 'message'), ended])
    this.#url = url
    // The log of its start may have arrived together with that message.
    await setImmediate()
    return this
  }

  /** Stops it if it runs. A node in this process always shuts down in order. */
  async stop(signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<void> {
    const [parts, child] = [this.#parts, this.child]
    this.#parts = this.#live = this.#url = undefined
    await parts?.stop()
    if (!child?.kill(signal)) return
    const timer = setTimeout(() => child.kill('SIGKILL'), STOP_MS_MAX)
    await once(child, 'exit').finally(() => clearTimeout(timer))
  }

  client() {
    return this.network.client([this.url], this.organization)
  }

  append(payload: string) {
    return this.client().submit('logbook', 'append', { category: 'c', subject: 's', payload })
  }

  /** Hands a log entry to the replica in this process, without the API or retries. @returns the height of its block */
  async appendDirectly(payload: string): Promise<number> {
    const { replica, context } = this.parts
    const validUntilMs = Date.now() + validityMs(context.genesis.parameters, 300_000)
    const call = { contract: 'logbook', method: 'append', args: { category: 'c', subject: 's', payload }, validUntilMs }
    const target = { networkId: context.networkId, sha256: nativeSuite.sha256 }
    const { bytes } = await encodeCall(target, this.network.identity(this.organization), call)
    const outcome = await new Promise<Outcome>((resolve) => replica.submit(bytes, {}, resolve))
    if (outcome.kind === 'refused') throw new Error(`${outcome.code}: ${outcome.detail}`)
    return outcome.block.sealed.header.height
  }

  async get<T>(path: string): Promise<T> {
    const response = await fetch(this.url + path, { signal: AbortSignal.timeout(WAIT_MS_MAX) })
    if (!response.ok) throw new Error(`replica ${this.id}: ${path} gives ${response.status} ${await response.text()}`)
    return (await response.json()) as T
  }

  status(): Promise<ReplicaStatus> {
    return this.get('/v1/status')
  }

  async health(): Promise<{ readonly healthy: boolean; readonly advice?: string }> {
    return (await (await fetch(`${this.url}/v1/health`)).json()) as { readonly healthy: boolean }
  }

  block(height: number): Promise<BlockDocument> {
    return this.get(`/v1/blocks/${height}`)
  }

  async evidence(): Promise<readonly unknown[]> {
    return (await this.get<{ readonly evidence: readonly unknown[] }>('/v1/evidence')).evidence
  }

  until(condition: (status: ReplicaStatus) => boolean | Promise<boolean>, what: string): Promise<void> {
    return eventually(async () => condition(await this.status()), `replica ${this.id} ${what}`)
  }

  reaches(height: number): Promise<void> {
    return this.until(({ finalized }) => finalized >= height, `reaches block ${height}`)
  }
}
