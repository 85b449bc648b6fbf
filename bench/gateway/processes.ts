import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { processUsage } from '../../src/apps/benchmark/process-usage.ts'
import { isDatabase } from '../../src/apps/gateway/store/open-store.ts'
import { PROGRAM } from '../../src/base/compiled-file.ts'
import type { LocalCluster } from '../../src/node/cluster/local-cluster.ts'

export const ETALON = fileURLToPath(PROGRAM)
const POLL_MS = 100
/** Time without progress after which a wait fails, ms. */
const STALLED_MS = 200_000

/** Waits until a condition returns true. Any other result that differs from the one before counts as progress. */
export async function until(what: string, condition: () => unknown): Promise<void> {
  let last: unknown
  for (let sinceMs = performance.now(); ; await sleep(POLL_MS)) {
    const result = await condition()
    if (result === true) return
    if (result !== last) sinceMs = performance.now()
    if (performance.now() - sinceMs > STALLED_MS) throw new Error(`waited in vain until ${what}: ${String(result)}`)
    last = result
  }
}

export async function end(child: ChildProcess | undefined, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
  if (child === undefined || child.exitCode !== null || child.signalCode !== null) return
  child.kill(signal)
  await once(child, 'exit')
}

/** Runs a command of etalon, and returns its output. @throws unless its exit status is 0 */
export async function etalon(...args: readonly string[]): Promise<string> {
  return (await promisify(execFile)(process.execPath, [ETALON, ...args], { maxBuffer: 2 ** 28 })).stdout
}

/** Returns the options with which a command acts for an organization of a cluster. */
export const argumentsAs = (cluster: LocalCluster, organization: string): readonly string[] => [
  '--up',
  cluster.folder,
  '--key',
  cluster.adminKeyFile(organization),
]

export interface Health {
  readonly healthy: boolean
  readonly problems: Readonly<Record<string, string>>
  readonly backlog: number
  readonly aside: number
  readonly instruments: number
  readonly leader: boolean
  readonly members: number
}

export const operatorHeaders = (tokenFile: string): Record<string, string> => ({
  authorization: `Bearer ${readFileSync(tokenFile, 'utf8').trim()}`,
})

/** `etalon gateway` as a process, with its usage over all its starts. */
export class GatewayProcess {
  url = ''
  tokenFile = ''
  /** The headers that carry the operator token. */
  headers: Readonly<Record<string, string>> = {}
  rssPeakMiB = 0
  readonly #args: readonly string[]
  readonly #log: number
  /** The token file of a gateway without a data folder, which exists while it runs. */
  readonly #temporaryToken = join(tmpdir(), `etalon-operator-${randomUUID()}.token`)
  #child: ChildProcess | undefined
  #ended = { cpuMicros: 0, mainMicros: 0 }

  /** @param log file descriptor for its log */
  constructor(args: readonly string[], log: number) {
    this.#args = args
    this.#log = log
  }

  async start(): Promise<void> {
    const args = [ETALON, 'gateway', ...this.#args, '--port', '0', '--json']
    if (this.#args.some(isDatabase)) {
      writeFileSync(this.#temporaryToken, randomUUID(), { mode: 0o600 })
      args.push('--operator-token-file', this.#temporaryToken)
    }
    // As in deploy/etalon-gateway.service.
    const env = { MALLOC_ARENA_MAX: '8', ...process.env }
    const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', this.#log], env })
    this.#child = child
    this.url = ''
    const lines = createInterface({ input: child.stdout as NodeJS.ReadableStream })
    const [line = '{}'] = await Promise.race([once(lines, 'line'), once(lines, 'close')])
    const { url, operatorTokenFile = '' } = JSON.parse(line) as Partial<Record<'url' | 'operatorTokenFile', string>>
    if (url === undefined) throw new Error(`the gateway did not start: ${line}`)
    this.tokenFile = operatorTokenFile
    this.headers = operatorHeaders(operatorTokenFile)
    this.url = url
  }

  /** Starts it, and waits until it is healthy. */
  async startHealthy(): Promise<void> {
    await this.start()
    await until('the gateway is healthy', async () => {
      const health = await this.health()
      return health.healthy || JSON.stringify(health)
    })
  }

  drained(): Promise<void> {
    return until('the backlog is empty', async () => {
      const { backlog } = await this.health()
      return backlog === 0 || backlog
    })
  }

  get isRunning(): boolean {
    return this.#child?.exitCode === null && this.#child.signalCode === null
  }

  /** Returns the CPU time so far, of all threads or of the main one, µs. */
  cpuMicros(part: 'cpuMicros' | 'mainMicros' = 'cpuMicros'): number {
    if (!this.isRunning) return this.#ended[part]
    const usage = processUsage(this.#child?.pid ?? 0)
    this.rssPeakMiB = Math.max(this.rssPeakMiB, usage.rssPeakMiB)
    return this.#ended[part] + usage[part]
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#child?.kill(signal)
  }

  /** @returns the exit status */
  async stop(signal: 'SIGTERM' | 'SIGKILL'): Promise<number | null | undefined> {
    this.#ended = { cpuMicros: this.cpuMicros(), mainMicros: this.cpuMicros('mainMicros') }
    const child = this.#child
    this.#child = undefined
    await end(child, signal)
    rmSync(this.#temporaryToken, { force: true })
    return child?.exitCode
  }

  /** Sends a request with the operator token. */
  fetch(path: string, init: RequestInit = {}): Promise<Response> {
    return fetch(this.url + path, { ...init, headers: this.headers })
  }

  async get<T>(path: string): Promise<T> {
    return (await (await this.fetch(path)).json()) as T
  }

  /** @param path of the records with a counter */
  async holds(path: string): Promise<boolean> {
    return ((await this.get<{ readonly records?: readonly unknown[] }>(path)).records?.length ?? 0) > 0
  }

  health(): Promise<Health> {
    return this.get('/v1/health')
  }
}
