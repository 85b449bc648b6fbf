import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { nextVersion } from '../../src/contracts/engine/next-version.ts'
import { BUILT_IN_CONTRACTS, defineContract, foundingVersions } from '../../src/contracts/index.ts'
import { logbook } from '../../src/contracts/logbook/index.ts'
import { TestNetwork } from '../../src/contracts/test-network.ts'
import { startNetwork } from '../../src/index.ts'
import { contractNameFindings } from '../../src/node/checkup/contract-names.ts'
import { LocalCluster } from '../../src/node/cluster/local-cluster.ts'

const add = { handler: () => null }
const named = (name: string, methods = { add }) => defineContract({ name, version: '9.0.0', methods })

let folder: string
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'etalon-names-'))
})
afterEach(() => rmSync(folder, { recursive: true }))

function warningsOf(...contracts) {
  const warnings = []
  new TestNetwork(contracts, { onWarning: (warning) => warnings.push(warning) })
  return warnings
}

it.each(Object.keys(foundingVersions()).filter((name) => name !== 'identity'))(
  'an unrelated contract named %s gets one warning that says what the network loses',
  (contract) => {
    const problem = expect.stringMatching(/built-in contract.* A network that runs it can/)
    const versions = [named(contract), nextVersion(named(contract), { version: '9.1.0' })]
    expect(warningsOf(...versions)).toEqual([{ contract, method: '', problem }])
  },
)

it('a real next version of a built-in contract gets no warning', () => {
  const next = BUILT_IN_CONTRACTS.map((contract, i) =>
    nextVersion(contract, { version: `9.${i}.0`, methods: named('x').methods }),
  )
  expect(warningsOf(...next, { ...logbook, version: '10.0.0' }, named('ballots'))).toEqual([])
})

it.each(Object.keys(foundingVersions()))('no network is founded with an unrelated %s', async (name) => {
  const error = { code: 'config/contract-module', message: expect.stringContaining(name) }
  expect(() => foundingVersions([...BUILT_IN_CONTRACTS, named(name)])).toThrow(expect.objectContaining(error))
  await expect(startNetwork({ folder: join(folder, 'a'), contracts: [named(name)] })).rejects.toMatchObject(error)
  expect(existsSync(join(folder, 'a'))).toBe(false)
})

it('a test network refuses an unrelated identity', () => {
  expect(() => new TestNetwork([named('identity')])).toThrow(/built-in contract identity/)
})

it('a network that an earlier release founded with an unrelated governance starts, and logs the warning', async () => {
  await LocalCluster.prepare({ folder, replicas: 1, organizations: 4 })
  const path = join(folder, 'genesis.json')
  writeFileSync(path, readFileSync(path, 'utf8').replace(/"governance": "[\d.]+"/, '"governance": "9.0.0"'))
  const logger = { debug() {}, info() {}, warn: vi.fn(), error() {} }
  await (await startNetwork({ replicas: 1, folder, contracts: [named('governance')], logger })).stop()
  const fields = { contract: 'governance', problem: expect.stringContaining('can never vote') }
  expect(logger.warn).toHaveBeenCalledWith(expect.objectContaining(fields), expect.any(String))
})

it.each([
  ['governance', '9.0.0', true, 'found the network again'],
  ['identity', '9.0.0', false, 'found the network again'],
  ['identity', '2.0.0', true, 'Do not vote'],
])('doctor reports an unrelated %s if the genesis names version %s', async (name, version, isGood, remedy) => {
  const module = join(folder, 'own.mjs')
  const contract = { ...defineContract({ name, version: '9.0.0', methods: {} }) }
  writeFileSync(module, `export default ${JSON.stringify(contract)}`)
  const config = { contracts: [module], genesisDocument: { contracts: { [name]: version } } }
  expect(await contractNameFindings(config)).toMatchObject([
    { isGood, isWarning: isGood, text: expect.stringContaining(name), remedy: expect.stringContaining(remedy) },
  ])
})

it('a ledger that no longer fits its contracts names only the edited or added one', async () => {
  const start = (...contracts) => startNetwork({ replicas: 1, folder, contracts: [named('other'), ...contracts] })
  await (await start(named('counter'))).stop()
  await expect(start(named('counter', { add, reset: add }))).rejects.toMatchObject({
    code: 'ledger/other-genesis',
    message: expect.stringMatching(/^the declaration of counter 9.0.0 has changed/),
  })
  await expect(start(named('counter'), named('late'))).rejects.toThrow(/^the ledger was created without late 9.0.0;/)
  rmSync(join(folder, 'nmi/data/contracts.json'))
  await expect(start(named('counter', { add, reset: add }))).rejects.toThrow(/other than other 9.0.0, counter 9.0.0:/)
})
