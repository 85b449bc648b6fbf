import { type ChildProcess, spawn } from 'node:child_process'
import type { Duplex } from 'node:stream'

/** A command in a documentation page, and the output that the page shows for it. */
export interface Step {
  /** Line number in the page, from 1. */
  readonly line: number
  readonly command: string
  readonly expected: readonly string[]
}

/** Matches any text within a line. Alone in a line, it matches any number of lines. */
const ANYTHING = '…'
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

/** Returns whether an output matches the one that a page shows. */
export function matches(expected: readonly string[], output: string): boolean {
  const pattern = expected.map((line) =>
    line.trim() === ANYTHING
      ? '(?:[^\\n]*\\n)*'
      : `${line.trimEnd().split(ANYTHING).map(quoted).join('[^\\n]*')}[ \\t]*\\n`,
  )
  const text = output === '' || output.endsWith('\n') ? output : `${output}\n`
  return new RegExp(`^${pattern.join('')}$`).test(text)
}

const quoted = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&')

/** A shell that runs commands one after another, and returns the output of each, including errors. */
export class Shell {
  /** Descriptor 3 of the shell. */
  protected readonly channel: Duplex
  readonly #bash: ChildProcess
  #output = ''
  #wake: () => void = () => undefined
  #ended = false

  constructor(cwd: string, env: Readonly<Record<string, string>>) {
    this.#bash = spawn('bash', ['--noprofile', '--norc'], {
      cwd,
      env: { ...process.env, ...env },
      detached: true,
      stdio: ['pipe', 'pipe', 'ignore', 'pipe'],
    })
    this.channel = this.#bash.stdio[3] as Duplex
    const take = (data: Buffer): void => {
      this.#output += data.toString()
      this.#wake()
    }
    this.#bash.stdout?.on('data', take)
    this.#bash.on('close', () => {
      this.#ended = true
      this.#wake()
    })
    this.#bash.stdin?.write('exec 2>&1\n')
  }

  async run(command: string): Promise<string> {
    const mark = `--- end of ${Math.random()} ---`
    this.#output = ''
    this.#bash.stdin?.write(`${command}\necho "${mark}"\n`)
    const timer = setTimeout(() => this.close(), STEP_MS_MAX)
    while (!this.#output.includes(mark) && !this.#ended) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
    }
    clearTimeout(timer)
    if (this.#ended) throw new Error(`the shell ended, or the command took too long: ${command}\n${this.#output}`)
    return this.#output.slice(0, this.#output.indexOf(mark))
  }

  /** Ends the shell and all processes that it started. */
  close(): void {
    if (this.#ended || this.#bash.pid === undefined) return
    process.kill(-this.#bash.pid, 'SIGKILL')
  }
}
