import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { afterEach, describe, expect, it, onTestFinished } from 'vitest'
import { freePorts } from '../../../src/node/cluster/local-ports.ts'
import { BUILT, inProcess, spawned, temporaryFolder } from '../../cli/support.ts'
import { eventually } from '../../support/eventually.ts'
import { followPage } from '../../support/pages.ts'
import { isLong } from '../../support/search.ts'
import { Terminal } from '../../support/terminal.ts'

const EXAMPLE = 'examples/own-contract'
const at = temporaryFolder()
let running: ChildProcess | undefined
let printed = ''

/** Starts `etalon up`, and returns when its output passes a test, or when it has ended. */
async function start(cwd: string, args: readonly string[], isReady: (text: string) => boolean): Promise<void> {
  const child = spawn(process.execPath, [BUILT, 'up', ...args], { cwd, stdio: ['ignore', 'ignore', 'pipe'] })
  running = child
  printed = ''
  await new Promise<void>((done) => {
    child.once('close', done)
    child.stderr.on('data', (chunk) => {
      printed += chunk
      if (isReady(printed)) done()
    })
  })
}

async function stop(): Promise<void> {
  if (running?.kill('SIGINT')) await once(running, 'close')
  running = undefined
}

afterEach(stop)

/** Runs the commands of a page in a copy of the example, and stops its network. */
async function follow(page: string, project: string): Promise<void> {
  cpSync(EXAMPLE, project, { recursive: true, filter: (path) => !path.endsWith('dist') })
  writeFileSync(`${project}/package.json`, '{ "type": "module" }')
  mkdirSync(`${project}/node_modules`)
  symlinkSync(resolve('.'), `${project}/node_modules/etalon`)
  symlinkSync(resolve('node_modules/@types'), `${project}/node_modules/@types`)
  const terminal = new Terminal(project, { HOME: project, XDG_CONFIG_HOME: project, XDG_STATE_HOME: project })
  onTestFinished(() => terminal.close())
  await terminal.run(`npx() { "$@"; }; PATH=$PATH:${resolve('node_modules/.bin')}`)
  const execute = async (command: string) => {
    const [before = '', args] = command.split('npx etalon up ')
    if (args === undefined) return terminal.execute(command)
    await stop()
    expect(await terminal.run(`${before} true`)).toBe('')
    await start(project, args.split(' '), (text) => text.includes('finalized heights'))
    return { output: printed.replace(/^finalized heights.*/ms, ''), status: running?.exitCode ?? 0 }
  }
  await followPage(page, terminal, { execute })
  await stop()
}

it('the steps in own-contract/README.md compile, test and run the example as described', async () => {
  await follow(`${EXAMPLE}/README.md`, at('project'))
  expect(printed.match(/.* failed: .*/g)).toEqual([
    'weights register failed: the field kilogram cannot be stored: a number is not an integer',
  ])
})

it('the steps in deploy-code.md build, deploy, replace and retire the example as described', () =>
  follow('docs/how-to/deploy-code.md', at('deploying')))

it('`etalon up` deploys a higher version on a later start, but never different code under the same version', async () => {
  const up = async (version: string, result: number): Promise<string> => {
    const contract = `{ name: 'tally', version: '${version}', methods: { count: { handler: () => ${result} } } }`
    writeFileSync(
      at('tally.ts'),
      `import { defineContract } from 'etalon/contracts'\nexport default defineContract(${contract})`,
    )
    await inProcess('code', 'build', at('tally.ts'), '--out', at('tally.js'))
    const [port] = await freePorts(1)
    const options = ['--replicas', '1', '--no-demo', '--data', at('built'), '--port', String(port), '--for', '1ms']
    return (await spawned(['up', ...options, '--module', at('tally.js')])).stderr
  }
  expect(await up('1.0.0', 1)).toContain('tally 1.0.0, deployed with the hash')
  expect(await up('1.0.0', 2)).toContain('tally 1.0.0 stays as it was deployed; the file needs a higher version')
  expect(await up('1.1.0', 2)).toContain('tally 1.1.0, deployed with the hash')

  // The proposals that deployed the code must not keep the demo from making its own.
  const [port] = await freePorts(1)
  await start(at(), ['--replicas', '1', '--data', at('built'), '--port', `${port}`], (text) => /dashboard/.test(text))
  const settings = () => inProcess('query', 'fuel', 'parameters', '--up', at('built'), '--json')
  await eventually(async () => /"analysisMs":5000\b/.test((await settings()).stdout), 'the vote of the demo')
})

describe('`etalon up` with a module and a persistent folder', () => {
  const MODULE = at('tally.mjs')
  const FIRST = `import { defineMethod, defineQuery, nextVersion, object } from 'etalon/contracts'
    const plain = { summary: 'A probe.', args: object({}), roles: 'any', events: [], refusals: [] }
    const count = defineMethod({ ...plain, handler: () => 1 })
    const mean = defineQuery({ ...plain, handler: () => { throw new Error('no mean yet') } })
    const tally = { ...plain, name: 'tally', version: '1.0.0', reads: [], events: {}, refusals: {}, methods: { count }, queries: { mean } }
    export default [tally]`
  const edited = (from: string, to: string): string => FIRST.replace(from, to)
  const options = async () => {
    const [port] = await freePorts(1)
    return ['--replicas', '1', '--no-demo', '--data', at('up'), '--port', String(port)]
  }
  const up = async (text: string, ...more: string[]) => {
    writeFileSync(MODULE, text)
    return spawned(['up', ...(await options()), '--for', '1s', ...more])
  }
  const genesis = () => readFileSync(at('up', 'genesis.json'), 'utf8')

  it("lists the module's contract in the genesis file, and prints the error that a query throws", async () => {
    writeFileSync(MODULE, FIRST)
    await start(at(), [...(await options()), '--module', 'tally.mjs'], (text) =>
      text.includes('contract   tally 1.0.0'),
    )
    expect(JSON.parse(genesis()).contracts).toMatchObject({ tally: '1.0.0' })
    expect((await inProcess('query', 'tally', 'mean', '--up', at('up'))).stderr).toContain('`etalon up` prints it')
    await stop()
    expect(printed).toContain('tally mean failed: Error: no mean yet\n')
  })

  it('remembers the module on a restart without --module, and does not reprint earlier errors', async () => {
    const { exit, stderr } = await up(FIRST)
    expect([exit, stderr]).toEqual([0, expect.stringContaining('contract   tally 1.0.0\n')])
    expect(stderr).not.toContain('failed')
  })

  it('reports that a newer contract version in the module needs a vote or --fresh', async () => {
    const { exit, stderr } = await up(edited('[tally]', "[tally, nextVersion(tally, { version: '1.1.0' })]"))
    expect([exit, stderr]).toEqual([0, expect.stringContaining('tally 1.0.0; 1.1.0 requires a vote or --fresh')])
  })

  it.each([
    ['a new method', edited('{ count }', '{ count, again: count }')],
    ['a changed version number', edited('1.0.0', '1.0.1')],
    ['an additional contract', edited('[tally]', "[tally, { ...tally, name: 'other' }]")],
    ['a changed initial state', edited('reads: []', "reads: [], genesis: () => [{ key: 'a', value: 1 }]")],
  ])('refuses to restart if the edited module has %s, and suggests --fresh', async (_, text) => {
    const { exit, stderr } = await up(text, '--module', MODULE)
    expect([exit, stderr]).toEqual([1, expect.stringMatching(/^error cluster\/other-contracts: .*\n.*--fresh/)])
  })

  it.each([
    ['is missing', FIRST, at('absent.mjs'), 'does not exist'],
    ['does not compile', 'export default {', MODULE, 'cannot be loaded'],
    ['exports no contract', 'export const answer = 42', MODULE, 'exports no contract'],
  ])('keeps the data despite --fresh if the module %s', async (_, text, path, cause) => {
    const before = genesis()
    const { exit, stderr } = await up(text, '--module', path, '--fresh')
    expect([exit, stderr]).toEqual([1, expect.stringContaining(`config/contract-module: ${path} ${cause}`)])
    expect(genesis()).toBe(before)
  })

  it('refuses --fresh if that would delete the module file along with the data', async () => {
    const inside = at('up', 'tally.mjs')
    writeFileSync(inside, FIRST)
    const { exit, stderr } = await up(FIRST, '--module', inside, '--fresh')
    expect([exit, stderr]).toEqual([2, expect.stringContaining(`--fresh would remove ${inside}`)])
    expect(readFileSync(inside, 'utf8')).toBe(FIRST)
  })

  it('creates a new network from the edited module with --fresh', async () => {
    const { exit, stderr } = await up(edited('1.0.0', '1.0.1'), '--module', MODULE, '--fresh')
    expect([exit, stderr]).toEqual([0, expect.stringContaining('contract   tally 1.0.1\n')])
  })
})

// Too slow for CI, so only the campaigns run it.
if (isLong)
  it('`etalon up` reports a method that reads the clock, one that is async, and one that never returns', async () => {
    const module = `import { defineContract } from 'etalon/contracts'
    const forever = () => { for (;;); }
    const probe = defineContract({ name: 'probe', methods: { stamp: { handler: () => Date.now() }, spin: { handler: forever } } })
    const wait = { ...probe.methods.stamp, handler: async (ctx) => ctx.refuse('probe/no', 'no') }
    export default { ...probe, methods: { ...probe.methods, wait } }`
    writeFileSync(at('probe.mjs'), module)
    const [port] = await freePorts(1)
    const options = [
      '--replicas',
      '1',
      '--no-demo',
      '--data',
      at('probe'),
      '--port',
      String(port),
      '--module',
      'probe.mjs',
    ]
    await start(at(), options, (text) => text.includes('contract   probe 1.0.0'))
    const submit = (method: string) => {
      const key = ['--key', at('probe', 'nmi', 'admin.key.json'), '--up', at('probe')]
      const child = spawn(process.execPath, [BUILT, 'tx', 'submit', 'probe', method, ...key], {
        stdio: 'ignore',
        env: { HOME: at() },
      })
      onTestFinished(() => void child.kill('SIGKILL'))
      return once(child, 'close')
    }
    const prints = (text: string) => expect.poll(() => printed, { timeout: 200_000 }).toContain(text)
    await prints('probe wait may be wrong: the method is async')
    expect(await submit('wait')).toEqual([1, null])
    await submit('stamp')
    await prints('probe stamp failed: NotDeterministic: the outcome of probe/stamp depends on the clock')
    void submit('spin')
    await prints('probe spin is stuck: it has not returned for 5000 ms')
    // The replica cannot react to a signal, so `up` would wait for it.
    const replica = readFileSync(`/proc/${running?.pid}/task/${running?.pid}/children`, 'utf8')
    process.kill(Number.parseInt(replica, 10), 'SIGKILL')
  })
