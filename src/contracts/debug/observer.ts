import { EtalonError } from '../../base/errors.js'
import { escaped } from '../../base/visible-text.js'
import { SandboxFault } from '../sandbox/faults.js'
import type { Code } from '../sandbox/sandbox.js'
import { debugRun, loadFuelOf, loadLogsOf, type Replay } from './debug-run.js'
import { parseSourceMap, type SourceMap, stackText } from './stack-trace.js'

/** What a code file did in one run in the sandbox. */
export interface CodeRun {
  /** The name of the contract or the algorithm. */
  readonly code: string
  readonly kind: 'load' | 'genesis' | 'method' | 'query' | 'algorithm'
  /** The name of the method or the query. Empty for the other kinds. */
  readonly name: string
  /** The fuel that a replica would use. That of an algorithm includes its loading. */
  readonly fuel: number
  /** What it wrote to `console`. */
  readonly logs: readonly string[]
  /** Set if it failed: the message, and then a line for each frame that is known. */
  readonly stack?: string
}

/** Options for debugging a code file in a test. */
export interface DebugOptions {
  /** The texts of the `.map` files of `etalon code build`. With them, a stack trace names the source files and lines. */
  readonly sourceMaps?: readonly string[]
  /** Receives each run. By default, its logs go to the console. */
  readonly onRun?: (run: CodeRun) => void
}

/** An unmodified run that has ended. */
export interface EndedRun extends Pick<CodeRun, 'code' | 'kind' | 'name' | 'fuel'> {
  readonly error?: unknown
  /** The part of `fuel` that paid for the loading. */
  readonly loadFuel?: number
}

/** Collects the runs of code files, and repeats those that have logs or a stack to show. */
export class Observer {
  readonly #maps: readonly SourceMap[]
  readonly #onRun: DebugOptions['onRun']
  readonly #runs: CodeRun[] = []

  /** @throws EtalonError `code/invalid` */
  constructor({ sourceMaps = [], onRun }: DebugOptions) {
    this.#onRun = onRun
    this.#maps = sourceMaps.map((text) => {
      const map = parseSourceMap(text)
      if (map === undefined)
        throw new EtalonError('code/invalid', 'sourceMaps takes the texts of the .map files of a build')
      return map
    })
  }

  noteLoad(file: Code, code: string): void {
    const logs = mayLog(file) ? loadLogsOf(file) : []
    // Finding the fuel takes another load.
    if (this.#onRun === undefined && logs.length === 0) return
    try {
      this.#runs.push({ code, kind: 'load', name: '', fuel: loadFuelOf(file), logs })
    } catch (error) {
      // Each call reports a file that does not load.
      if (!(error instanceof SandboxFault)) throw error
    }
  }

  /** Gives the error of a failed run the stack of the code, in place of that of the host. */
  note(file: Code, { error, loadFuel = 0, ...run }: EndedRun, replay: Replay): void {
    const fault = error instanceof SandboxFault ? error : undefined
    const exhaustedFuel = fault?.kind === 'fuel' ? run.fuel - loadFuel : undefined
    const isRepeated = fault?.kind === 'threw' || mayLog(file)
    const { logs, frames } = isRepeated ? debugRun(file, replay, exhaustedFuel) : { logs: [], frames: [] }
    if (fault === undefined) {
      this.#runs.push({ ...run, logs })
      return
    }
    const map = this.#maps.find((it) => it.x_etalon_code === file.hash)
    fault.stack = `${fault.message}\n${stackText(frames, map)}`.trimEnd()
    this.#runs.push({ ...run, logs, stack: fault.stack })
  }

  /** Hands over the runs. A listener that threw inside a handler would change its receipt, so this comes after it. */
  report(): void {
    for (const run of this.#runs.splice(0)) (this.#onRun ?? printLogs)(run)
  }
}

const mayLog = (file: Code): boolean => file.text().includes('console')

function printLogs({ logs }: CodeRun): void {
  for (const text of logs) console.log(text.split('\n').map(escaped).join('\n'))
}
