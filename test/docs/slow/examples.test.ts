import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { RELEASE } from '../../../src/base/release.js'
import { temporaryFolder } from '../../cli/support.js'
import { hasClang } from '../../support/clang.js'
import { matches, Shell, stepsOf } from '../../support/console.js'
import { Processes } from '../../support/processes.js'
import { Terminal } from '../../support/terminal.js'

/** The worked examples of docs/contracts, command by command, against a network of four replica processes. */

const PAGES = 'docs/explanation/contracts'
/** Pages without an example, and the one that fuel.test.ts runs after its fleet has joined. */
const WITHOUT: readonly string[] = ['fuel-worlds.md', 'fuel.md']
const IN_C = 'docs/how-to/run-compiled-software.md'
/** How-tos that need no network of their own. */
const HOW_TOS: readonly string[] = ['docs/how-to/bring-your-own-algorithm.md', IN_C]
/** Changes who takes part, so it comes last. */
const LAST = 'governance.md'

const pages = readdirSync(PAGES)
  .filter((page) => page.endsWith('.md') && !WITHOUT.includes(page))
  .sort((a, b) => Number(a === LAST) - Number(b === LAST) || (a < b ? -1 : 1))

describe('worked examples', () => {
  let processes: Processes
  let folder: string
  let failed = false
  let keys: string
  let environment: Record<string, string>

  beforeAll(async () => {
    processes = await Processes.start(4)
    folder = mkdtempSync(join(tmpdir(), 'etalon-examples-'))
    const { cluster } = processes
    const genesis = join(folder, 'genesis.json')
    writeFileSync(genesis, JSON.stringify(cluster.genesis))
    const [first] = cluster.genesis.organizations
    keys = dirname(dirname(cluster.adminKeyFile(first?.id ?? '')))
    environment = {
      ETALON_URL: [0, 1, 2, 3].map((id) => processes.url(id)).join(' '),
      ETALON_GENESIS: genesis,
    }
  })

  afterAll(async () => {
    await processes.close(failed)
    rmSync(folder, { recursive: true, force: true })
  })

  it.for([...HOW_TOS, ...pages.map((page) => join(PAGES, page))])('%s', async (page, { skip }) => {
    skip(page === IN_C && !hasClang, 'clang-19 is not installed')
    const steps = stepsOf(readFileSync(page, 'utf8'))
    expect(steps.length).toBeGreaterThan(2)
    const cwd = join(folder, page)
    mkdirSync(join(cwd, '.etalon'), { recursive: true })
    symlinkSync(keys, join(cwd, '.etalon', 'up'))
    symlinkSync(resolve('examples'), join(cwd, 'examples'))
    const shell = new Terminal(cwd, environment)
    try {
      for (const { line, command, expected } of steps) {
        const output = await shell.run(command)
        if (matches(expected, output)) continue
        failed = true
        expect.fail(`${page}:${line}\n$ ${command}\nprints\n${output}\nwhere the page says\n${expected.join('\n')}`)
      }
    } finally {
      shell.close()
    }
  })
})

describe('the runner of examples', () => {
  const at = temporaryFolder()
  const page = [
    'text',
    '```console',
    '$ echo a',
    'a',
    "$ cat > f <<'END'",
    '$ no command',
    'END',
    '$ cat f',
    '…',
    '```',
  ]

  it('reads commands, heredocs and outputs', () => {
    expect(stepsOf([...page, '$ outside', '```', '$ code', '```'].join('\n'))).toEqual([
      { line: 3, command: 'echo a', expected: ['a'] },
      { line: 5, command: "cat > f <<'END'\n$ no command\nEND", expected: [] },
      { line: 8, command: 'cat f', expected: ['…'] },
    ])
  })

  it('reads indented blocks', () => {
    const indented = ['1. text', '', '   ```console', '   $ echo a \\', '     b', '   a b', '   ```', '$ outside']
    expect(stepsOf(indented.join('\n'))).toEqual([{ line: 4, command: 'echo a \\\n  b', expected: ['a b'] }])
  })

  it.each<[readonly string[], string, boolean]>([
    [['a'], 'a\n', true],
    [['a'], 'b\n', false],
    [['a'], 'a\nb\n', false],
    [[], '', true],
    [[], 'a\n', false],
    [['a … c'], 'a b c\n', true],
    [['a … c'], 'a b\nc\n', false],
    [['a', '…', 'c'], 'a\nb\nb\nc\n', true],
    [['a', '…', 'c'], 'a\nc\n', true],
    [['a', '…'], 'b\n', false],
  ])('takes %j for %j: %s', (expected, output, ok) => {
    expect(matches(expected, output)).toBe(ok)
  })

  it('passes arguments, both streams and the exit status between a shell and the program', async () => {
    const terminal = new Terminal(at('.'))
    onTestFinished(() => terminal.close())
    expect(await terminal.run('etalon --version | sed s/^/v/; echo $?')).toBe(`v${RELEASE}\n0\n`)
    expect(await terminal.run("etalon 'no such' 2>/dev/null; echo $?")).toBe('2\n')
    expect(await terminal.run("etalon 'no such' >/dev/null")).toContain("unknown command 'no such'")
  })

  it('finds out a command that prints something else', async () => {
    const shell = new Shell(tmpdir(), {})
    try {
      expect(await shell.run('echo one; echo two >&2')).toBe('one\ntwo\n')
      expect(await shell.run('x=5')).toBe('')
      expect(await shell.run('echo $x')).toBe('5\n')
    } finally {
      shell.close()
    }
  })
})
