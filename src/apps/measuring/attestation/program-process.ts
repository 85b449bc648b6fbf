import { type ChildProcess, fork } from 'node:child_process'
import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { assert } from '../../../base/assert.ts'
import { compiledFile } from '../../../base/compiled-file.ts'
import { EtalonError } from '../../../base/errors.ts'
import { MIB } from '../../../base/units.ts'
import type { Profile, ProgramKind } from '../../../contracts/measuring/model.ts'
import type { ProgramLimits } from '../../../node/api/index.ts'
import { makeExpendable } from '../../../platform/processes.ts'
import type { Digest } from '../../../protocol/types/index.ts'
import type { ProgramInput, ProgramOutcome } from './program.ts'

const MAIN = fileURLToPath(compiledFile('bundle/cli/program-host.js'))
/** Maximum number of compiled programs that one process caches. */
const LOADED_MAX = 8
/** Message that the child writes to standard error before it kills itself for using too much memory. */
const OUT_OF_MEMORY = 'etalon: out of memory'

/** A program to run. `file` is only called if the child process has not compiled the program yet. */
export interface Program {
  readonly hash: Digest
  readonly kind: ProgramKind
  readonly profile?: Profile | undefined
  file(): Uint8Array
}

/** Options that the parent passes to the child process on its command line. */
export interface HostOptions extends ProgramLimits {
  readonly outOfMemory: string
}
export interface Source extends Pick<Program, 'kind' | 'profile'> {
  readonly file: Uint8Array
}
export interface HostRequest extends ProgramInput {
  readonly key: string
  readonly load?: Source
  /** Requests a second run that adds diagnostics. The value is the first run's outcome. */
  readonly diagnosed?: ProgramOutcome
}
export interface HostAnswer {
  readonly outcome: ProgramOutcome
  readonly memoryBytes: number
}

/** A run's outcome, with the time and memory that it used. */
export type ProgramRun = ProgramOutcome & {
  readonly timeMs: number
  /** Memory usage of the child process. Absent if the process was killed. */
  readonly memoryBytes?: number
}

/**
 * Returns a program's cache key. It includes the profile, because two software versions may run the same file under
 * different profiles.
 */
const keyOf = ({ hash, profile }: Program): string => `${hash} ${profile}`

/** Returns whether the child process's entry point exists. It does not if an application has bundled etalon. */
export const canRunPrograms = (): boolean => existsSync(MAIN)

/**
 * A child process that compiles and runs programs, one at a time. Compiling is as dangerous as running, so neither
 * happens in the parent. The child starts when it is needed, and again after it was killed.
 */
export class ProgramProcess {
  readonly #limits: ProgramLimits
  #child: Child | undefined
  #isRunning = false

  constructor(limits: ProgramLimits) {
    this.#limits = limits
  }

  /** @throws EtalonError `measure/not-attesting` if the process cannot start */
  async run(program: Program, input: ProgramInput): Promise<ProgramRun> {
    assert(!this.#isRunning, 'a process runs one program at a time')
    this.#isRunning = true
    try {
      const child = this.#childFor(program)
      await child.started
      const startMs = performance.now()
      const { outcome, memoryBytes } = await child.ask(program, input)
      const timeMs = performance.now() - startMs
      if (memoryBytes === undefined) return { ...outcome, timeMs }
      const needsSecondRun = input.diagnose === true && (program.kind === 'js' || program.profile === undefined)
      // The diagnostic run has its own time limit. If it is killed, the first run's outcome is used.
      const second = needsSecondRun ? await child.ask(program, { ...input, diagnosed: outcome }) : undefined
      // Restart the child if it still holds a lot of memory, so that this does not count against the next run.
      if ((second?.memoryBytes ?? memoryBytes) > this.#limits.memoryBytesMax / 2) this.stop()
      return { ...(second?.memoryBytes === undefined ? outcome : second.outcome), timeMs, memoryBytes }
    } finally {
      this.#isRunning = false
    }
  }

  /** Kills the child, which discards any raw data in its memory. A run in progress fails. */
  stop(): void {
    this.#child?.kill('it was interrupted')
    this.#child = undefined
  }

  #childFor(program: Program): Child {
    const child = this.#child
    if (child?.isAlive === true && (child.loaded.has(keyOf(program)) || child.loaded.size < LOADED_MAX)) return child
    this.stop()
    this.#child = new Child(this.#limits)
    return this.#child
  }
}

type Reply = Pick<HostAnswer, 'outcome'> & Partial<HostAnswer>

class Child {
  readonly loaded = new Set<string>()
  readonly started: Promise<void>
  isAlive = true
  readonly #process: ChildProcess
  readonly #limits: ProgramLimits
  #causeOfDeath: string | undefined
  #reply: ((reply: Reply) => void) | undefined

  constructor(limits: ProgramLimits) {
    this.#limits = limits
    const options: HostOptions = { ...limits, outOfMemory: OUT_OF_MEMORY }
    // Pass no environment or flags: the parent's may contain a passphrase or enable the debugger.
    const child = fork(MAIN, [JSON.stringify(options)], {
      env: {},
      execArgv: [],
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    })
    this.#process = child
    makeExpendable(child)
    // Only look for the out-of-memory message. Other output, such as a crash report, could contain raw data.
    child.stderr?.on('data', (chunk: Buffer) => {
      if (chunk.includes(OUT_OF_MEMORY))
        this.#causeOfDeath ??= `it used more than ${Math.round(limits.memoryBytesMax / MIB)} MiB of memory`
    })
    this.started = new Promise((resolve, reject) => {
      const end = (cause: string): void => {
        this.isAlive = false
        reject(new EtalonError('measure/not-attesting', `the process for programs did not start: ${cause}`))
        this.#reply?.({ outcome: { failed: cause } })
      }
      child.on('message', (message) => (message === 'ready' ? resolve() : this.#reply?.(message as HostAnswer)))
      child.on('error', (error) => end(error.message))
      child.on('close', (status, signal) => end(this.#causeOfDeath ?? `its process ended with ${signal ?? status}`))
    })
  }

  async ask(program: Program, input: Omit<HostRequest, 'key' | 'load'>): Promise<Reply> {
    if (!this.isAlive) return { outcome: { failed: this.#causeOfDeath ?? 'its process ended' } }
    const { kind, profile, file } = program
    const key = keyOf(program)
    const load = this.loaded.has(key) ? {} : { load: { kind, profile, file: file() } }
    const request: HostRequest = { ...input, key, ...load }
    this.loaded.add(key)
    const { timeMsMax } = this.#limits
    const timer = setTimeout(() => this.kill(`it ran for more than ${timeMsMax} ms`), timeMsMax)
    try {
      return await new Promise<Reply>((resolve) => {
        this.#reply = resolve
        // Ignore send errors. If the child has died, its `close` event reports why.
        this.#process.send(request, () => undefined)
      })
    } finally {
      clearTimeout(timer)
      this.#reply = undefined
    }
  }

  kill(cause: string): void {
    this.#causeOfDeath ??= cause
    this.isAlive = false
    this.#process.kill('SIGKILL')
  }
}
