import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { afterAll, afterEach, expect } from 'vitest'
import { freePorts } from '../../src/node/local-ports.js'
import { backoff } from './backoff.js'
import { matches, stepsOf } from './console.js'
import { Terminal } from './terminal.js'

const PAGES = resolve('docs/how-to')
/** Ports in the pages. */
const PORTS = /\b[48]00[1-9]\b/g

const WAIT_MS_MAX = 120_000
const POLL_MS = 200
const LOG_TAIL_LENGTH = 4_000

/** Opens a terminal in an empty folder, in which the tests of a file follow the how-to pages. */
export async function journey() {
  const free = await freePorts(18)
  const ports = new Map(free.map((port, i) => [`${i < 9 ? 400 : 800}${(i % 9) + 1}`, port]))
  const folder = mkdtempSync(join(tmpdir(), 'etalon-journeys-'))
  const terminal = new Terminal(folder)

  /** Replaces the ports of the pages with free ones. */
  const withPorts = (text: string): string => text.replace(PORTS, (port) => String(ports.get(port)))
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

  /** Runs the commands of a page, one after another, except those that match `skipped`. */
  async function follow(page: string, skipped?: RegExp): Promise<void> {
    const steps = stepsIn(page).filter(({ command }) => !skipped?.test(command))
    expect(steps.length).toBeGreaterThan(2)
    for (const { line, command, expected } of steps) {
      const isExpected = (output: string): boolean => matches(expected.map(withPorts), output)
      const output = await outputOf(withPorts(command), isExpected)
      if (isExpected(output)) continue
      expect.fail(`${page}:${line}\n$ ${command}\nprints\n${output}\nwhere the page says\n${expected.join('\n')}`)
    }
  }

  /** Runs a command until its output is the expected one, because the state of replicas may need a moment. */
  async function outputOf(command: string, isExpected: (output: string) => boolean): Promise<string> {
    const endMs = Date.now() + (/^etalon (status|why)/.test(command) ? WAIT_MS_MAX : 0)
    const pause = backoff(POLL_MS)
    for (;;) {
      const output = await terminal.run(command)
      if (isExpected(output) || Date.now() >= endMs) return output
      await pause()
    }
  }

  async function expectOutput(command: string, expected: RegExp): Promise<void> {
    expect(await outputOf(withPorts(command), (output) => expected.test(output)), command).toMatch(expected)
  }

  return { expectOutput, folder, follow, stepsIn, terminal, withPorts }
}
