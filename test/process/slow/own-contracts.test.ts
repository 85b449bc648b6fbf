import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import ts from 'typescript'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createDevelopmentNetwork } from '../../../src/node/config/network-files.ts'
import { inProcess, lastJson, type Outcome, spawned, temporaryFolder } from '../../cli/support.ts'
import { RealNetwork } from '../../support/real-network.ts'

/** The example runs from a folder without `node_modules`, as it does beside a global installation. */

const at = temporaryFolder()
const MODULE = at('modules', 'contract.js')
const CONFIG = at('network', 'nmi', 'config.json')
const GENESIS = at('network', 'genesis.json')
const WEIGHT = { id: 'kg-7', nominalGram: 1_000, accuracyClass: 'F1' }
let processes: RealNetwork

const etalon = (...args: string[]) => (args[0] === 'start' ? spawned(args) : inProcess(...args))

function compileExample(): void {
  mkdirSync(at('modules'))
  writeFileSync(at('modules', 'package.json'), '{ "type": "module" }')
  for (const file of readdirSync('examples/own-contract').filter((name) => name.endsWith('.ts'))) {
    const compilerOptions = { target: ts.ScriptTarget.ES2025, module: ts.ModuleKind.ESNext }
    const { outputText } = ts.transpileModule(readFileSync(`examples/own-contract/${file}`, 'utf8'), {
      compilerOptions,
    })
    writeFileSync(at('modules', file.replace(/ts$/, 'js')), outputText)
  }
}

/** Writes a config of the replica with other fields. */
function configWith(name: string, changes: object): string {
  const path = at('network', 'nmi', `${name}.json`)
  writeFileSync(path, JSON.stringify({ ...JSON.parse(readFileSync(CONFIG, 'utf8')), ...changes }))
  return path
}

function expectMissing({ exit, stdout, stderr }: Outcome, what = 'weights 1.0.0'): void {
  expect(stderr).toContain(`needs the contract ${what}, which is missing`)
  expect(stdout + stderr).not.toMatch(/invalid/i)
  expect(exit).toBe(1)
}

beforeAll(async () => {
  compileExample()
  processes = await RealNetwork.start(1, {
    folder: at('network'),
    config: { contracts: ['../../modules/contract.js'] },
    processes: true,
  })
  expect(await processes.client(0).submit('weights', 'register', WEIGHT)).toMatchObject({ status: 'done' })
})

afterAll(() => processes.close())

describe('`etalon contracts` with a trusted module', () => {
  it('gives the same contract description from the config, the module file and a replica', async () => {
    const sources = [
      ['--config', CONFIG],
      ['--module', MODULE],
      ['--up', at('network')],
    ]
    const answers = await Promise.all(sources.map((source) => spawned(['contracts', 'weights', ...source, '--json'])))
    const [first, ...others] = answers.map(lastJson)
    expect(first).toMatchObject({ name: 'weights', version: '1.0.0', code: expect.stringMatching(/^[0-9a-f]{64}$/) })
    for (const { versions: _, ...other } of others) expect(first).toMatchObject(other)
  })

  it('hints that a module may be missing if it cannot find the requested contract', async () => {
    const { exit, stderr } = await etalon('contracts', 'weights', '--config', configWith('none', { contracts: [] }))
    expect([exit, stderr]).toEqual([2, expect.stringContaining('no contract weights here, or its module is missing')])
  })
})

describe('a stopped replica that uses a trusted module', () => {
  let without: string
  const verify = (...args: string[]) => etalon('ledger', 'verify', '--replay', ...args, '--json')

  beforeAll(async () => {
    await processes.stop()
    without = configWith('without', { contracts: undefined })
  })

  it('can replay its ledger only if the module is available', async () => {
    const valid = { holds: true, replayed: true, transactions: 1 }
    expect(lastJson(await verify('--config', CONFIG))).toMatchObject(valid)
    const folder = ['--data', at('network', 'nmi', 'data'), '--genesis', GENESIS]
    expect(lastJson(await verify(...folder, '--module', MODULE))).toMatchObject(valid)
    expectMissing(await verify(...folder))
    expectMissing(await verify('--config', without))
    const unreplayed = await etalon('ledger', 'verify', '--config', without, '--json')
    expect(lastJson(unreplayed)).toMatchObject({ holds: true, replayed: false, withoutModules: true })
  })

  it('can be backed up and restored without the module', async () => {
    expect((await etalon('backup', '--config', without, '--out', at('backup'))).exit).toBe(0)
    const lacking = configWith('a', { data: 'restored', contracts: [] })
    expect((await etalon('restore', at('backup'), '--config', lacking)).exit).toBe(0)
    const restored = configWith('restored', { data: 'restored' })
    expect(lastJson(await verify('--config', restored))).toMatchObject({ holds: true, replayed: true })
  })

  it('can export and import a snapshot without the module', async () => {
    expect((await etalon('snapshot', 'export', at('snapshot'), '--config', without)).exit).toBe(0)
    const lacking = configWith('b', { data: 'imported', contracts: [] })
    expect((await etalon('snapshot', 'import', at('snapshot'), '--config', lacking)).exit).toBe(0)
    expectMissing(await verify('--config', lacking), 'weights')
    const imported = configWith('imported', { data: 'imported' })
    expect(lastJson(await verify('--config', imported))).toMatchObject({ holds: true })
  })

  it('does not start without the module, even from a 0.1.0 data folder that has no list of modules', async () => {
    expectMissing(await etalon('start', without))
    rmSync(at('network', 'nmi', 'data', 'contracts.json'))
    expectMissing(await etalon('start', without), 'weights')
    expect((await etalon('doctor', without)).stdout).toMatch(/WARNING +ledger .*needs the contract weights/)
    const other = "import { defineLog } from 'etalon/contracts'\nexport default defineLog({ name: 'other' })"
    writeFileSync(at('modules', 'other.js'), other)
    const mistaken = await spawned(['doctor', configWith('mistaken', { contracts: [at('modules', 'other.js')] })])
    expect(mistaken.stdout).toMatch(/PROBLEM +ledger .*needs the contract weights/)
  })
})

describe('a genesis file that requires a custom contract', () => {
  it("makes a replica without that contract's module exit before creating a ledger", async () => {
    await createDevelopmentNetwork({ folder: at('named'), replicas: 1, ports: [{ p2p: 0, api: 0 }], createdMs: 1 })
    const genesis = JSON.parse(readFileSync(at('named', 'genesis.json'), 'utf8'))
    writeFileSync(at('named', 'genesis.json'), JSON.stringify({ ...genesis, contracts: { weights: '1.0.0' } }))
    const { stderr } = await etalon('start', at('named', 'nmi', 'config.json'))
    expect(stderr).toContain('runtime/contract-missing: the contract weights 1.0.0 is missing, which the genesis names')
    expect(existsSync(at('named', 'nmi', 'data'))).toBe(false)
  })
})

describe('a module that cannot be used', () => {
  const contract = "import { weightRegistry } from './contract.js'\n"
  it.each([
    ['absent', undefined, 'does not exist'],
    ['syntax', 'export default {', 'cannot be loaded: '],
    ['empty', 'export const answer = 42', 'exports no contract'],
    ['default', 'export default [1]', 'neither a contract nor an array'],
    ['twice', `${contract}export default [weightRegistry, weightRegistry]`, 'duplicate contract weights 1.0.0'],
    ['partial', "export default { name: 'a', version: '1.0.0', methods: {} }", 'a field is missing or wrong'],
  ])('is reported with its path and the cause: %s', async (name, text, cause) => {
    const path = at('modules', `${name}.js`)
    if (text !== undefined) writeFileSync(path, text)
    const { exit, stderr } = await etalon('contracts', '--module', path)
    expect(stderr).toContain(`config/contract-module: ${path} `)
    expect(stderr).toContain(cause)
    expect(exit).toBe(1)
  })
})
