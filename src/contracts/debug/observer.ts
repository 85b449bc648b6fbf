import { EtalonError } from '../../base/errors.ts'
import { escaped } from '../../base/visible-text.ts'
import { SandboxFault } from '../sandbox/faults.ts'
import type { Code } from '../sandbox/sandbox.ts'
import { debugRun, loadFuelOf, loadLogsOf, type Replay } from './debug-run.ts'
import { parseSourceMap, type SourceMap, stackText } from './stack-trace.ts'

/** A report on one sandboxed run of a code file. */
export interface CodeRun {
  /** Name of the contract or algorithm. */
  readonly code: string
  readonly kind: 'load' | 'genesis' | 'method' | 'query' | 'algorithm'
  /** Name of the method or query. Empty for other kinds of run. */
  readonly name: string
  /** The fuel that a replica would use. For an algorithm, this includes loading it. */
  readonly fuel: number
  /** The code's `console` output. */
  readonly logs: readonly string[]
  /** Set if the run failed: the error message, followed by one line per known stack frame. */
  readonly stack?: string
}

/** Options for debugging a code file in a test. */
export interface DebugOptions {
  /** Contents of the `.map` files from `etalon code build`. They let stack traces show source files and lines. */
  readonly sourceMaps?: readonly string[]
  /** Called after each run. By default, the run's logs go to the console. */
  readonly onRun?: (run: CodeRun) => void
}

/** A finished run of the unmodified code file. */
export interface EndedRun extends Pick<CodeRun, 'code' | 'kind' | 'name' | 'fuel'> {
  readonly error?: unknown
  /** The part of `fuel` that was spent on loading the file. */
  readonly loadFuel?: number
}

/** Collects reports on code file runs. A run that may have logs or a stack trace is repeated in debug mode. */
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
    // Measuring the fuel requires another load, so skip it if there is nothing to report.
    if (this.#onRun === undefined && logs.length === 0) return
    try {
      this.#runs.push({ code, kind: 'load', name: '', fuel: loadFuelOf(file), logs })
    } catch (error) {
      // Nothing to report here: if the file does not load, every call to it fails with the same fault.
      if (!(error instanceof SandboxFault)) throw error
    }
  }

  /** Records a finished run. If it failed in the sandbox, the error's host stack is replaced with the code's stack. */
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

  /**
   * Delivers the collected runs to the listener. Call this after the handler has finished, because a listener that
   * threw inside a handler would change the receipt.
   */
  report(): void {
    for (const run of this.#runs.splice(0)) (this.#onRun ?? printLogs)(run)
  }
}

const mayLog = (file: Code): boolean => file.text().includes('console')

function printLogs({ logs }: CodeRun): void {
  for (const text of logs) console.log(text.split('\n').map(escaped).join('\n'))
}
