import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { beforeAll, describe, expect, it } from 'vitest'
import { bank } from '../../../examples/accounts/bank.ts'
import { store } from '../../../examples/key-value/store.ts'
import { weightRegistry } from '../../../examples/own-contract/contract.ts'
import { weightRegistry11 } from '../../../examples/own-contract/upgrade.ts'
import taximeter from '../../../examples/taximeter/algorithm.ts'
import { buildCode } from '../../../src/apps/code/build.ts'
import { handleOf } from '../../../src/client/calls/contract-handle.ts'
import { type ContractDeclaration, readCodeFile } from '../../../src/contracts/code/code-file.ts'
import * as library from '../../../src/contracts/index.ts'
import { type Contract, runAlgorithm, TestNetwork, type TestReceipt } from '../../../src/contracts/index.ts'
import { FUEL_PER_COST } from '../../../src/contracts/sandbox/sandbox.ts'
import { newKey, testKey } from '../../contracts/pki-support.ts'
import { builtAlone } from '../../support/built-code.ts'

/** Every example in examples/ and in the docs must behave the same as a trusted module and as deployed code. */

/** Room for later releases, whose builds may need more fuel. */
const FUEL_MARGIN = 1.3

interface Example {
  readonly module: Contract
  readonly file: string
}

/** A call and the refusal that it should get, or a query. */
type Step =
  | { readonly by: string; readonly method: string; readonly args: object; readonly code?: string }
  | { readonly query: string; readonly args: object }

const fileOf = async (path: string): Promise<string> => (await buildCode(path)).text

function blockWith(page: string, text: string): string {
  const blocks = readFileSync(page, 'utf8').split(/^```.*\n/m)
  return blocks.find((block, i) => i % 2 === 1 && block.includes(text)) ?? ''
}

/** Takes the definition from a page, with its imports and tables, and without the code that uses it. */
async function exampleIn(page: string): Promise<Example> {
  const block = blockWith(page, 'defineContract({')
  const [, names, before, definition] =
    /import (\{[^}]*\}) from 'etalon\/contracts'\n(.*?)^[^\n]*(defineContract\(\{.*?^\}\))/ms.exec(block) ?? []
  return {
    module: new Function(`${names}`, `${before} return ${definition}`)(library),
    file: await builtAlone(`import ${names} from 'etalon/contracts'\n${before} export default ${definition}`),
  }
}

function expectSpareFuel(file: string, method: string, { fuel = Number.NaN }: TestReceipt): void {
  const { methods } = readCodeFile(file) as ContractDeclaration
  const cost = methods.find(({ name }) => name === method)?.cost ?? 0
  expect(fuel * FUEL_MARGIN, `the fuel of ${method}`).toBeLessThan(cost * FUEL_PER_COST)
}

const ID = 'x'.repeat(64)
const WEIGHT = { id: ID, nominalGram: 20_000, accuracyClass: 'F1' }
const CALIBRATION = { id: ID, errorMicrogram: -10_000_000, uncertaintyMicrogram: 10_000_000 }
const WEIGHT_STEPS: readonly Step[] = [
  { by: 'maker', method: 'register', args: WEIGHT },
  { by: 'maker', method: 'register', args: WEIGHT, code: 'weights/exists' },
  { by: 'maker', method: 'register', args: { ...WEIGHT, id: 'b', nominalGram: 101 }, code: 'weights/not-in-r111' },
  { by: 'notified', method: 'calibrate', args: CALIBRATION },
  { query: 'weight', args: { id: ID } },
  { query: 'weights', args: {} },
]

const EXAMPLES: Readonly<Record<string, { load(path: string): Promise<Example>; readonly steps: readonly Step[] }>> = {
  'examples/own-contract/contract.ts': {
    load: async (path) => ({ module: weightRegistry, file: await fileOf(path) }),
    steps: WEIGHT_STEPS,
  },
  'examples/own-contract/upgrade.ts': {
    load: async (path) => ({ module: weightRegistry11, file: await fileOf(path) }),
    steps: [
      ...WEIGHT_STEPS,
      { by: 'nmi', method: 'migrate', args: { ids: [ID] } },
      { query: 'ownedBy', args: { owner: 'maker' } },
    ],
  },
  'examples/accounts/bank.ts': {
    load: async (path) => ({ module: bank, file: await fileOf(path) }),
    steps: [
      { by: 'maker', method: 'open', args: { id: ID } },
      { by: 'utility', method: 'open', args: { id: 'b' } },
      { by: 'nmi', method: 'issue', args: { to: ID, cents: 1_000_000_000 } },
      { by: 'maker', method: 'transfer', args: { from: ID, to: 'b', cents: 5 } },
      { by: 'utility', method: 'transfer', args: { from: 'b', to: ID, cents: 6 }, code: 'bank/too-little' },
      { by: 'maker', method: 'transfer', args: { from: ID, to: 'c', cents: 5 }, code: 'bank/unknown' },
      { query: 'balance', args: { id: ID } },
    ],
  },
  'examples/key-value/store.ts': {
    load: async (path) => ({ module: store, file: await fileOf(path) }),
    steps: [
      { by: 'maker', method: 'put', args: { key: ID, value: 'é'.repeat(1_024), leaseMs: 1_000 } },
      { by: 'maker', method: 'swap', args: { key: ID, value: 'b' }, code: 'store/mismatch' },
      { by: 'maker', method: 'swap', args: { key: ID, expected: 'é'.repeat(1_024), value: 'è'.repeat(1_024) } },
      { by: 'maker', method: 'delete', args: { key: ID } },
      { by: 'maker', method: 'tick', args: {} },
      { query: 'get', args: { key: ID } },
    ],
  },
  'README.md': {
    load: exampleIn,
    steps: [
      { by: 'maker', method: 'add', args: { by: 2 } },
      { query: 'value', args: {} },
    ],
  },
  'docs/how-to/benchmark.md': {
    load: exampleIn,
    steps: [
      { by: 'maker', method: 'open', args: { account: ID } },
      { by: 'maker', method: 'add', args: { account: ID, amount: 100 } },
      { query: 'total', args: { account: ID } },
    ],
  },
  'docs/reference/contracts.md': {
    load: exampleIn,
    steps: [
      { by: 'maker', method: 'assign', args: { id: ID, owner: 'ann' } },
      { by: 'maker', method: 'assign', args: { id: ID, owner: ID } },
      { query: 'ownedBy', args: { owner: ID } },
    ],
  },
  'docs/how-to/deploy-code.md': {
    load: exampleIn,
    steps: [
      { by: 'utility', method: 'issue', args: { instrument: 'scale-1' } },
      { by: 'utility', method: 'issue', args: { instrument: 'scale-2' }, code: 'tickets/invalid-instrument' },
      { query: 'status', args: { instrument: 'scale-1', timeMs: Date.UTC(2027, 0) } },
    ],
  },
}

function networkWith(...contracts: readonly (Contract | string)[]): TestNetwork {
  const network = new TestNetwork(contracts, { checkContracts: false })
  const instrument = 'scale-1'
  network.submit('maker', 'pki', 'propose', { instrument, type: 'scale', ...newKey(instrument, testKey('ed25519', 1)) })
  network.submit('notified', 'pki', 'endorse', { instrument, key: 1 })
  return network
}

it('every file that defines an example contract is covered by these tests', () => {
  const search = ['grep', '-l', '-F', 'defineContract({', '--', 'README.md', 'docs', 'examples']
  expect(execFileSync('git', search).toString().trim().split('\n').sort()).toEqual(Object.keys(EXAMPLES).sort())
})

it.each(Object.entries(EXAMPLES))(
  'the contract in %s gives the same results whether it runs as a module or as deployed code',
  async (path, example) => {
    const { module, file } = await example.load(path)
    const { name, methods, queries } = module
    const [trusted, deployed] = [networkWith(module), networkWith(file)]
    // Deploying takes blocks, and a query may return its height.
    const addBlock = (network: TestNetwork): number =>
      network.submit('maker', 'logbook', 'append', { category: 'note', subject: 'block', payload: 'padding' }).height
    const height = addBlock(deployed)
    while (addBlock(trusted) < height);
    for (const step of example.steps) {
      if ('query' in step) {
        expect(await deployed.query(name, step.query, step.args)).toEqual(
          await trusted.query(name, step.query, step.args),
        )
        continue
      }
      const { code, detail, result, events } = trusted.submit(step.by, name, step.method, step.args)
      const receipt = deployed.submit(step.by, name, step.method, step.args)
      expect(code).toBe(step.code ?? '')
      expect(receipt).toEqual({ ...receipt, code, detail, result, events })
      expectSpareFuel(file, step.method, receipt)
    }
    const called = example.steps.map((step) => ('query' in step ? step.query : step.method))
    expect(new Set(called)).toEqual(new Set([...Object.keys(methods), ...Object.keys(queries)]))
  },
)

describe('the migration loop of examples/own-contract/README.md', () => {
  const [OWNER, LABORATORY] = ['o'.repeat(64), 'l'.repeat(64)]
  const ids = Array.from({ length: 101 }, (_, i) => String(i).padStart(64, '0'))
  let network: TestNetwork
  let upgrade: string

  function migrate(submit: (method: string, args: unknown) => Partial<TestReceipt>): Promise<void> {
    const handle = handleOf(
      weightRegistry11,
      async (method, args) => submit(method, args),
      (query, args) => network.query('weights', query, args),
    )
    const loop = blockWith('examples/own-contract/README.md', '.migrate(')
    const run = new Function('node', 'weightRegistry11', `return (async () => { ${loop} })()`)
    return run({ contract: () => handle }, weightRegistry11)
  }

  beforeAll(async () => {
    const organizations = [
      { id: OWNER, roles: ['owner'] },
      { id: LABORATORY, roles: ['laboratory'] },
    ] as const
    const first = await fileOf('examples/own-contract/contract.ts')
    network = new TestNetwork([first], { organizations, checkContracts: false })
    for (const id of ids) {
      network.submit(OWNER, 'weights', 'register', { ...WEIGHT, id })
      network.submit(LABORATORY, 'weights', 'calibrate', { ...CALIBRATION, id })
    }
    upgrade = await fileOf('examples/own-contract/upgrade.ts')
    network.deploy(upgrade)
  })

  it('migrates full pages of maximum-size records in deployed code, with sandbox fuel to spare', async () => {
    await migrate((method, args) => {
      const receipt = network.submit(OWNER, 'weights', method, args)
      expectSpareFuel(upgrade, method, receipt)
      return receipt
    })
    const page = (after?: string) => network.query<string[]>('weights', 'ownedBy', { owner: OWNER, after })
    expect([...(await page()), ...(await page(ids[99]))]).toEqual(ids)
  })

  it('throws if a call is refused', async () => {
    const refused = { status: 'refused', code: 'runtime/contract-fault', detail: 'the code ran out of fuel' } as const
    await expect(migrate(() => refused)).rejects.toThrow('the code ran out of fuel')
  })
})

it('the taximeter computes the same result for a maximum-length trip in the sandbox and in Node', async () => {
  const tariff = JSON.parse(readFileSync('examples/taximeter/tariff.json', 'utf8'))
  const trip = { sections: Array.from({ length: 200 }, (_, i) => ({ pulses: 9_999_991 - i, seconds: 86_399 - i })) }
  const run = runAlgorithm(await fileOf('examples/taximeter/algorithm.ts'), trip, tariff)
  expect(run).toMatchObject(taximeter.compute(trip, tariff))
})
