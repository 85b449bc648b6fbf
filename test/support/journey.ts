import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, expect } from 'vitest'
import { freePorts } from '../../src/node/cluster/local-ports.ts'
import { type Step, stepsOf } from './console.ts'
import { followPage, replacePorts, settled } from './pages.ts'
import { Terminal } from './terminal.ts'

const PAGES = 'docs/how-to'
const LOG_TAIL_LENGTH = 4_000

/** Opens a terminal in an empty folder, in which the tests of a file follow the how-to pages. */
export async function journey() {
  const free = await freePorts(18)
  const ports = new Map(free.map((port, i) => [`${i < 9 ? 400 : 800}${(i % 9) + 1}`, String(port)]))
  const folder = mkdtempSync(join(tmpdir(), 'etalon-journeys-'))
  const terminal = new Terminal(folder)

  /** Replaces the ports of the pages with free ones. */
  const withPorts = (text: string): string => replacePorts(text, ports)
  const stepsIn = (page: string) => stepsOf(readFileSync(join(PAGES, page), 'utf8'))

  afterEach(({ task }) => {
    if (task.result?.state !== 'fail') return
    const logs = readdirSync(folder).map((name) => join(folder, name, 'log'))
    for (const log of logs.filter((path) => existsSync(path))) {
      process.stderr.write(`end of ${log}:\n${readFileSync(log, 'utf8').slice(-LOG_TAIL_LENGTH)}\n`)
    }
  })

  afterAll(() => {
    terminal.close()
    rmSync(folder, { recursive: true, force: true })
  })

  const follow = (page: string, select = (steps: readonly Step[]) => steps): Promise<void> =>
    followPage(join(PAGES, page), terminal, { ports, select })

  async function expectOutput(command: string, expected: RegExp): Promise<void> {
    const run = (it: string) => terminal.run(withPorts(it))
    expect(await settled(command, run, (output) => expected.test(output)), command).toMatch(expected)
  }

  return { expectOutput, folder, follow, stepsIn, terminal, withPorts }
}
