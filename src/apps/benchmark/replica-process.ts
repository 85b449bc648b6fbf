import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, fstatSync, mkdirSync, openSync, readSync, statfsSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { EtalonError } from '../../base/errors.ts'
import { MIB } from '../../base/units.ts'
import type { NodeConfigFile } from '../../node/config/index.ts'
import { IS_LINUX } from '../../platform/system.ts'
import { type ProcessUsage, processUsage } from './process-usage.ts'

export const START_TIMEOUT_MS = 180_000
const LAST_WORDS_BYTES = 1_000
/**
 * Maximum size of the log that `etalon bench run --keep` saves for each replica.
 * @limit bytes. Beyond the limit: Only the end is saved, after a line that says how much was omitted.
 */
const KEPT_LOG_BYTES_MAX = 16 * MIB
/** The file system types that `statfs` reports for tmpfs and ramfs. */
const IN_MEMORY = [0x01021994, 0x858458f6]

type Fork = (configPath: string, log: number) => ChildProcess

/** One replica of a benchmark, with its files. It may be killed and started again. */
export class ReplicaProcess {
  readonly id: number
  readonly #folder: string
  readonly #data: string
  readonly #fork: Fork
  #child: ChildProcess | undefined
  /** The process that `end` last signalled. It may still be running, because exiting takes a while after SIGTERM. */
  #ending: ChildProcess | undefined
  /** CPU time of this replica's previous processes, in µs. */
  #endedMicros = 0

  /** @throws EtalonError `cluster/start-failed` */
  constructor(folder: string, config: NodeConfigFile, keys: string, fork: Fork) {
    if (!IS_LINUX) {
      const remedy = 'Run the benchmark on Linux, or list Linux machines in `--hosts`.'
      throw new EtalonError('cluster/start-failed', 'the benchmark reads the CPU time of replicas from /proc', {
        remedy,
      })
    }
    this.id = config.replica
    this.#folder = join(folder, `${this.id}`)
    this.#data = resolve(this.#folder, config.data)
    this.#fork = fork
    mkdirSync(this.#folder)
    writeFileSync(join(this.#folder, config.keys), keys, { mode: 0o600 })
    writeFileSync(join(this.#folder, 'config.json'), JSON.stringify(config))
    writeFileSync(join(this.#folder, 'log'), '')
  }

  /** The current process, or `undefined` before `start` and after `end`. */
  get child(): ChildProcess | undefined {
    return this.#child
  }

  /** Starts the replica, and resolves once its API is ready. @throws EtalonError `cluster/start-failed` */
  async start(): Promise<void> {
    const log = openSync(join(this.#folder, 'log'), 'a')
    const child = this.#fork(join(this.#folder, 'config.json'), log)
    closeSync(log)
    this.#child = child
    const hasStarted = await Promise.race([
      once(child, 'message').then(() => true),
      once(child, 'exit').then(() => false),
      pause(START_TIMEOUT_MS, false, { ref: false }),
    ])
    if (!hasStarted) throw this.#failure('did not start')
  }

  /** Sends a signal to the replica's process, if it has one, and resolves when it has exited. */
  async end(signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    const child = this.#child ?? this.#ending
    if (child === undefined || hasEnded(child)) return
    this.#endedMicros = this.cpuMicros()
    this.#child = undefined
    this.#ending = child
    child.kill(signal)
    await once(child, 'exit')
  }

  /**
   * Sends a message to the replica's process, and returns its response.
   * @throws EtalonError `cluster/start-failed`
   */
  async ask(message: string): Promise<unknown> {
    const child = this.#running() as ChildProcess
    child.send(message)
    const [answer] = await Promise.race([once(child, 'message'), once(child, 'exit')])
    this.#running()
    return answer
  }

  /**
   * Returns the total CPU time of all this replica's processes so far, in µs.
   * @throws EtalonError `cluster/start-failed` if the process has exited unexpectedly
   */
  cpuMicros(): number {
    return this.#endedMicros + (this.#usage()?.cpuMicros ?? 0)
  }

  rssPeakMiB(): number {
    return this.#usage()?.rssPeakMiB ?? 0
  }

  /** Returns whether the replica's ledger is on an in-memory file system. */
  isInMemory(): boolean {
    return IN_MEMORY.includes(statfsSync(this.#data).type)
  }

  log(bytesMax: number = KEPT_LOG_BYTES_MAX): string {
    const file = openSync(join(this.#folder, 'log'), 'r')
    const { size } = fstatSync(file)
    const end = Buffer.alloc(Math.min(size, bytesMax))
    readSync(file, end, 0, end.length, size - end.length)
    closeSync(file)
    return size > bytesMax ? `(${size - bytesMax} earlier bytes omitted)\n${end}` : `${end}`
  }

  #usage(): ProcessUsage | undefined {
    const pid = this.#running()?.pid
    return pid === undefined ? undefined : processUsage(pid)
  }

  #running(): ChildProcess | undefined {
    const child = this.#child
    if (child !== undefined && hasEnded(child)) throw this.#failure(`exited with ${child.signalCode ?? child.exitCode}`)
    return child
  }

  #failure(what: string): EtalonError {
    const lastWords = this.log(LAST_WORDS_BYTES).trim()
    return new EtalonError('cluster/start-failed', `replica ${this.id} ${what}; last output: ${lastWords}`)
  }
}

const hasEnded = ({ exitCode, signalCode }: ChildProcess): boolean => exitCode !== null || signalCode !== null
