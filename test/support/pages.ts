import { readFileSync, writeFileSync } from 'node:fs'
import { expect } from 'vitest'
import { backoff } from './backoff.ts'
import { type Outcome, type Shell, type Step, stepsOf } from './console.ts'
import { matches, refreshed } from './page-output.ts'

/** Set by `npm run docs:refresh`. A page that differs from the real output is then rewritten, instead of failing. */
const IS_REFRESH = process.env.ETALON_DOCS_REFRESH === '1'

/** Commands that are repeated until they print what the page shows, because replicas need time to settle. */
const POLLED = /^etalon (status|why)/
const POLL_MS = 200
/** A refresh waits in vain at every polled command whose output has changed, so it gives up sooner. */
const WAIT_MS_MAX = IS_REFRESH ? 30_000 : 120_000

/** A page may omit the output of `etalon`, and of its wrapper `approve`. Other commands shown without any must be silent. */
const MAY_OMIT_OUTPUT = /(^|npx |; do )(etalon|approve) [^>]*$/

/** Stands for the temporary folder in the pages. */
const SHOWN_FOLDER = '/home/you'
/** A replica on a free port that the page does not name is shown as the demo's first. */
const FREE_URL = /http:\/\/127\.0\.0\.1:\d{5}/g
const SHOWN_URL = 'http://127.0.0.1:8001'

interface Options {
  /** Picks the steps to run. The default is all of them. */
  readonly select?: (steps: readonly Step[]) => readonly Step[]
  /** Runs a command in place of the shell. */
  readonly execute?: (command: string) => Promise<Outcome>
  /** The free port that stands in for each port of the page. */
  readonly ports?: ReadonlyMap<string, string>
  /** Further values that vary in this page, in the form of page-masks.ts. */
  readonly varying?: readonly RegExp[]
}

export const replacePorts = (text: string, ports: ReadonlyMap<string, string>): string =>
  text.replaceAll(/(?<=^|:|\/tcp\/|port )\d{4,5}\b/g, (port) => ports.get(port) ?? port)

/** Runs the commands of a page in order, and fails at the first one that does not behave as shown. */
export async function followPage(page: string, shell: Shell, options: Options = {}): Promise<void> {
  const { select = (all) => all, execute = (command) => shell.execute(command), ports = new Map() } = options
  const text = readFileSync(page, 'utf8')
  const steps = select(stepsOf(text))
  expect(steps, `the commands of ${page}`).not.toEqual([])
  const shownPorts = new Map([...ports].map(([shown, free]) => [free, shown]))
  const run = async (command: string): Promise<Outcome> => {
    const { output, status } = await execute(replacePorts(command, ports))
    const shown = replacePorts(output, shownPorts).replaceAll(FREE_URL, SHOWN_URL)
    return { output: shown.replaceAll(shell.folder, SHOWN_FOLDER), status }
  }

  const outputs = new Map<Step, string>()
  let isOutdated = false
  for (const step of steps) {
    const { command, expected, line } = step
    const outcome = await settled(command, run, (it) => isAsShown(step, it, options))
    if (expected.length > 0) outputs.set(step, outcome.output)
    if (isAsShown(step, outcome, options)) continue
    isOutdated = true
    if (IS_REFRESH && expected.length > 0 && hasError(outcome.output) === hasError(expected.join('\n'))) continue
    const actual = `exits with ${outcome.status} and prints\n${outcome.output}`
    expect.fail(`${page}:${line}\n$ ${command}\n${actual}\nwhere the page shows\n${expected.join('\n') || 'no output'}`)
  }
  // All output is replaced, so that the hashes and heights of a page come from one run.
  if (isOutdated) writeFileSync(page, withOutputs(text, outputs))
}

const hasError = (output: string): boolean => /^error [\w-]+\/|^ +outcome +refused/m.test(output)

function isAsShown({ command, expected }: Step, { output, status }: Outcome, { varying }: Options): boolean {
  if (expected.length > 0) return matches(expected, output, varying)
  return status === 0 && (output === '' || MAY_OMIT_OUTPUT.test(command))
}

/** Runs a command once, or until its result is the expected one if it reports the state of replicas. */
export async function settled<T>(
  command: string,
  run: (command: string) => Promise<T>,
  isExpected: (result: T) => boolean,
): Promise<T> {
  const endMs = Date.now() + (POLLED.test(command) ? WAIT_MS_MAX : 0)
  const pause = backoff(POLL_MS)
  for (;;) {
    const result = await run(command)
    if (isExpected(result) || Date.now() >= endMs) return result
    await pause()
  }
}

/** Returns the text of a page with new output for some of its steps. */
export function withOutputs(text: string, outputs: ReadonlyMap<Step, string>): string {
  const lines = text.split('\n')
  for (const [{ line, command, expected }, output] of [...outputs].sort(([a], [b]) => b.line - a.line)) {
    const indent = /^ */.exec(lines[line - 1] ?? '')?.[0] ?? ''
    const shown = refreshed(expected, output).map((it) => `${indent}${it}`.trimEnd())
    lines.splice(line - 1 + command.split('\n').length, expected.length, ...shown)
  }
  return lines.join('\n')
}
