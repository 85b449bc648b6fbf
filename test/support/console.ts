import { type ChildProcess, spawn } from 'node:child_process'
import { realpathSync } from 'node:fs'
import type { Duplex } from 'node:stream'

/** A command in a documentation page, and the output that the page shows for it. */
export interface Step {
  /** Line number in the page, from 1. */
  readonly line: number
  readonly command: string
  readonly expected: readonly string[]
}

export interface Outcome {
  /** Standard output and standard error. */
  readonly output: string
  /** The exit status. A loop or a list fails if any of its commands does. */
  readonly status: number
}

const STEP_MS_MAX = 300_000

/**
 * Returns the commands of the ```console blocks of a page. A command starts with `$ ` and includes its continuation
 * lines (after a backslash, or up to the end of a heredoc). The lines after it are its output. A block may be indented.
 */
export function stepsOf(page: string): readonly Step[] {
  const steps: { line: number; command: string; expected: string[] }[] = []
  let inside = false
  let until: ((line: string) => boolean) | undefined
  let indent = ''
  for (const [index, text] of page.split('\n').entries()) {
    if (!inside) indent = /^ *(?=```)/.exec(text)?.[0] ?? ''
    const line = text.startsWith(indent) ? text.slice(indent.length) : text
    const last = steps.at(-1)
    if (until !== undefined && last !== undefined) {
      last.command += `\n${line}`
      if (until(line)) until = undefined
    } else if (line.startsWith('```')) inside = line === '```console'
    else if (!inside) continue
    else if (line.startsWith('$ ')) {
      steps.push({ line: index + 1, command: line.slice(2), expected: [] })
      until = continuation(line)
    } else if (last !== undefined) last.expected.push(line)
  }
  return steps
}

/** Returns a predicate for the last line of a command that has several lines, or undefined if it has only this one. */
function continuation(line: string): ((line: string) => boolean) | undefined {
  const mark = /<<-?\s*['"]?(\w+)['"]?/.exec(line)?.[1]
  if (mark !== undefined) return (next) => next.trim() === mark
  return line.endsWith('\\') ? (next) => !next.endsWith('\\') : undefined
}

/** A shell that runs commands one after another, and returns the output of each, including errors. */
export class Shell {
  /** The folder in which the shell started. */
  readonly folder: string
  /** Descriptor 3 of the shell. */
  protected readonly channel: Duplex
  readonly #bash: ChildProcess
  #output = ''
  #wake: () => void = () => undefined
  #ended = false

  constructor(cwd: string, env: Readonly<Record<string, string>>) {
    this.folder = realpathSync(cwd)
    this.#bash = spawn('bash', ['--noprofile', '--norc'], {
      cwd,
      env: { ...process.env, ...env },
      detached: true,
      stdio: ['pipe', 'pipe', 'ignore', 'pipe'],
    })
    this.channel = this.#bash.stdio[3] as Duplex
    const take = (text: string): void => {
      this.#output += text
      this.#wake()
    }
    this.#bash.stdout?.setEncoding('utf8').on('data', take)
    this.#bash.on('close', () => {
      this.#ended = true
      this.#wake()
    })
    this.#bash.stdin?.write("exec 2>&1; set -o errtrace; trap 'step_status=$?' ERR\n")
  }

  async run(command: string): Promise<string> {
    return (await this.execute(command)).output
  }

  async execute(command: string): Promise<Outcome> {
    const mark = `--- end of ${Math.random()} ---`
    this.#output = ''
    this.#bash.stdin?.write(`step_status=\n${command}\necho " \${step_status:-$?}${mark}"\n`)
    const timer = setTimeout(() => this.close(), STEP_MS_MAX)
    while (!this.#output.includes(mark) && !this.#ended) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
    }
    clearTimeout(timer)
    if (this.#ended) throw new Error(`the shell ended, or the command took too long: ${command}\n${this.#output}`)
    const text = this.#output.slice(0, this.#output.indexOf(mark))
    const end = text.lastIndexOf(' ')
    return { output: text.slice(0, end), status: Number(text.slice(end)) }
  }

  /** Ends the shell and all processes that it started. */
  close(): void {
    if (this.#ended || this.#bash.pid === undefined) return
    process.kill(-this.#bash.pid, 'SIGKILL')
  }
}
