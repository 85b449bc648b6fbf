import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { LightClient, parseGenesis, readSeries } from '../../../src/entries/client.ts'
import { followPage } from '../../support/pages.ts'
import { Terminal } from '../../support/terminal.ts'

const MAIN = fileURLToPath(new URL('../../../dist/bundle/cli/main.js', import.meta.url))

let folder: string
let child: ChildProcess | undefined

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'etalon-up-'))
})

afterEach(({ task }) => {
  if (child?.exitCode === null) child.kill('SIGKILL')
  if (task.result?.state === 'fail')
    process.stderr.write(readFileSync(join(folder, 'replicas.log'), 'utf8').slice(-4_000))
  rmSync(folder, { recursive: true, force: true })
})

interface UpResult {
  readonly code: number | null
  readonly result: {
    readonly replicas: number
    readonly observers: readonly { readonly replica: number }[]
    readonly finalizedHeight: number
    readonly transactions: number
    readonly divergent: number
    readonly restarted: number
  }
}

/**
 * Runs `etalon up` until it exits, and returns the last line of its standard output.
 * @param onText called with all output while the program runs
 */
function up(
  duration: string,
  onText: (text: string, pid: number) => void = () => undefined,
  flags: readonly string[] = [],
): Promise<UpResult> {
  const started = spawn(process.execPath, [MAIN, 'up', '--for', duration, '--json', '--data', folder, ...flags], {
    stdio: ['ignore', 'pipe', 'pipe'],
    // A separate process group, as created by a terminal.
    detached: true,
  })
  child = started
  let output = ''
  let errors = ''
  started.stdout.on('data', (chunk) => {
    output += chunk
  })
  started.stderr.on('data', (chunk) => {
    errors += chunk
    onText(errors, started.pid ?? 0)
  })
  return new Promise((resolve, reject) => {
    started.on('close', (code) => {
      const line = output.trim().split('\n').at(-1)
      if (line === undefined || line === '') reject(new Error(`etalon up ended with status ${code}: ${errors}`))
      else resolve({ code, result: JSON.parse(line) })
    })
  })
}

/** Runs `etalon up` until it reports final transactions and has saved a receipt, and then stops it as a terminal does. */
async function upUntilFinal(...flags: string[]): Promise<UpResult> {
  let sent = false
  const ended = await up(
    '200s',
    (text, pid) => {
      if (sent || !/finalized heights [1-9].* [1-9]\d* transactions proven/.test(text)) return
      if (!existsSync(join(folder, 'last-receipt.json'))) return
      sent = true
      process.kill(-pid, 'SIGINT')
    },
    flags,
  )
  expect(sent).toBe(true)
  return ended
}

test('`etalon up` stops gracefully on a Ctrl-C to its process group, and resumes from its folder on the next start', async () => {
  const first = await upUntilFinal('--observers', '1')
  expect(first).toMatchObject({ code: 0, result: { replicas: 4, restarted: 0, divergent: 0 } })
  expect(first.result.observers).toEqual([
    { replica: expect.any(Number), organization: 'nmi', url: expect.stringMatching(/^http:/) },
  ])
  expect(first.result.transactions).toBeGreaterThan(0)
  expect(first.result.finalizedHeight).toBeGreaterThan(0)

  const second = await upUntilFinal()
  expect(second).toMatchObject({ code: 0, result: { replicas: 4, divergent: 0 } })
  expect(second.result.observers).toMatchObject([{ replica: first.result.observers[0]?.replica }])
  expect(second.result.restarted).toBeGreaterThan(0)
  expect(second.result.restarted).toBeGreaterThanOrEqual(first.result.finalizedHeight)
  expect(second.result.finalizedHeight).toBeGreaterThan(second.result.restarted)

  const genesis = parseGenesis(readFileSync(join(folder, 'genesis.json'), 'utf8'))
  const receipt = readFileSync(join(folder, 'last-receipt.json'), 'utf8')
  expect(new LightClient(genesis, nativeSuite).readReceipt(receipt)).toHaveProperty('proven')
})

test('examples/submit.mjs gets a final receipt from the network that `etalon up` runs', async () => {
  const root = fileURLToPath(new URL('../../..', import.meta.url))
  let example: ReturnType<typeof spawnSync> | undefined
  await up('200s', (text, pid) => {
    if (example !== undefined || !/finalized heights [1-9]/.test(text)) return
    const urls = [...text.matchAll(/replica \d.* (http:\S+)/g)].map(([, url]) => url)
    const program = readFileSync(join(root, 'examples/submit.mjs'), 'utf8')
      .replaceAll('.etalon/up', folder)
      .replace(/const urls = .*/, `const urls = ${JSON.stringify(urls)}`)
    example = spawnSync(process.execPath, ['--input-type=module', '--eval', program], { cwd: root, encoding: 'utf8' })
    process.kill(-pid, 'SIGINT')
  })
  expect(example).toMatchObject({ status: 0, stdout: expect.stringMatching(/^final at height \d+: done\n$/) })
})

test("`etalon up` runs a gateway, and saves a complete series of a household's readings, even after a restart", async () => {
  const path = join(folder, 'series.json')
  for (let run = 1; run <= 2; run++) {
    let isSent = false
    rmSync(path, { force: true })
    const { code } = await up('200s', (text, pid) => {
      expect(text).not.toContain('demo:')
      if (isSent || !existsSync(path)) return
      isSent = true
      process.kill(-pid, 'SIGINT')
    })
    const light = new LightClient(parseGenesis(readFileSync(join(folder, 'genesis.json'), 'utf8')), nativeSuite)
    const verdict = await readSeries(light, nativeSuite, readFileSync(path, 'utf8'))
    expect([code, verdict.complete, verdict.findings.map(({ code }) => code)]).toEqual([0, true, ['closed-late']])
    expect(Number(verdict.energy?.kWh)).toBeGreaterThan(40)
  }
})

test('the commands in the README (except `fuel survey`) and the tour print the documented output in the `etalon up` folder', async () => {
  const session = join(folder, 'session.json')
  rmSync(session, { force: true })
  let isSent = false
  await up('200s', (_, pid) => {
    if (isSent || !existsSync(session)) return
    isSent = true
    process.kill(-pid, 'SIGINT')
  })
  const clone = mkdtempSync(join(tmpdir(), 'etalon-readme-'))
  mkdirSync(join(clone, '.etalon'))
  symlinkSync(folder, join(clone, '.etalon/up'))
  const terminal = new Terminal(clone)
  onTestFinished(() => {
    terminal.close()
    rmSync(clone, { recursive: true })
  })
  await terminal.run('npx() { "$@"; }')
  await followPage('README.md', terminal, {
    // The demo writes the fuel statement much later, so test/docs/slow/fuel.test.ts runs that command.
    select: (steps) => steps.filter(({ command }) => !command.includes('fuel survey')),
  })
  mkdirSync(join(clone, 'node_modules'))
  symlinkSync(process.cwd(), join(clone, 'node_modules/etalon'))
  const [, counter = ''] = /```mjs\n(.*?)```/s.exec(readFileSync('README.md', 'utf8')) ?? []
  writeFileSync(join(clone, 'counter.mjs'), counter)
  await followPage('docs/start.md', terminal, {
    // The household's consumption depends on the date.
    varying: [/readings add up to ([\d.]+) kWh/],
  })
})

test('`etalon up --for` exits on its own with status 0', async () => {
  expect(await up('1s')).toMatchObject({ code: 0, result: { replicas: 4, divergent: 0 } })
})

test('`etalon up` reports a replica that dies, but not the replicas that it stops itself', async () => {
  let [before, output] = ['', '']
  const appears = (part: string): boolean => output.includes(part) && !before.includes(part)
  const onText = (text: string, pid: number): void => {
    before = output
    output = text
    if (appears('exited')) process.kill(pid, 'SIGINT')
    if (!appears('  logs ')) return
    const [replica] = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ')
    process.kill(Number.parseInt(replica, 10), 'SIGKILL')
  }
  await up('200s', onText, ['--replicas', '2', '--no-demo'])
  expect(output.match(/^.*exited.*$/gm)).toEqual([
    expect.stringMatching(/^replica \d of \w+ exited with SIGKILL; see /),
  ])
  const [, organization] = /of (\w+) exited/.exec(output) ?? []
  const [, advice = ''] = /to bring it back, run `(.*)`/.exec(output) ?? []
  expect(advice).toMatch(new RegExp(`^etalon start .*/${organization}/config.json$`))
  const inTour = advice.replace(/\S+\/\w+\/(?=config)/, '.etalon/up/maker/')
  expect(readFileSync(new URL('../../../docs/start.md', import.meta.url), 'utf8')).toContain(inTour)
})
