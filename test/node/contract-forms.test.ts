import { readFileSync, writeFileSync } from 'node:fs'
import TypeBox from 'typebox'
import { beforeAll, describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import {
  BUILT_IN_CONTRACTS,
  type Contract,
  createRuntime,
  defineQuery,
  type Schema,
} from '../../src/contracts/index.ts'
import { TestNetwork } from '../../src/contracts/test-network.ts'
import { createNode } from '../../src/entries/node.ts'
import { startNetwork } from '../../src/index.ts'
import { type NodeConfig, readConfig } from '../../src/node/config/config.ts'
import { inProcess, spawned, temporaryFolder } from '../cli/support.ts'
import { silent } from '../support/in-process.ts'

/** A contract in a form that etalon does not run must fail to load, because it would compute something else. */

const SCALE = {
  ...{ name: 'scale', version: '1.0.0', summary: 'A scale', reads: [] },
  ...{ events: {}, refusals: {}, methods: {}, queries: {} },
}
const FORMS = [
  {
    form: '`parameters`',
    contract: { ...SCALE, parameters: { schema: { type: 'boolean' }, defaults: true } },
    reason: 'scale 1.0.0: `parameters` is not supported; rename it to `settings`',
  },
  {
    form: 'a string as a refusal',
    contract: { ...SCALE, refusals: { 'scale/too-heavy': 'The load is too heavy.' } },
    reason: 'scale 1.0.0: the refusal scale/too-heavy is a string; write it as { title, remedy }',
  },
] as unknown as readonly { form: string; contract: Contract; reason: string }[]

const MODULES = [
  ...FORMS.map(({ contract, ...rest }) => ({
    ...rest,
    source: `export default ${JSON.stringify(contract)}`,
    etalon: inProcess,
  })),
  {
    form: 'an import that does not exist',
    source: `import { inputHash } from 'etalon/contracts'\nexport default ${JSON.stringify(SCALE)}`,
    reason: "does not provide an export named 'inputHash'",
    // The test runner's own loader does not check named imports.
    etalon: (...words: string[]) => spawned(words),
  },
]

const at = temporaryFolder()
const configPath = (): string => at('network/nmi/config.json')
let config: NodeConfig

beforeAll(async () => {
  await (await startNetwork({ replicas: 1, folder: at('network'), logger: silent })).stop()
  config = readConfig(configPath())
})

describe.each(FORMS)('a contract with $form', ({ contract, reason }) => {
  const contracts = [...BUILT_IN_CONTRACTS, contract]

  it('is refused by createRuntime and TestNetwork', () => {
    expect(() => createRuntime({ contracts, suite: nativeSuite, genesis: config.genesisDocument })).toThrow(reason)
    expect(() => new TestNetwork([contract])).toThrow(reason)
  })

  it('is refused by createNode and startNetwork', async () => {
    await expect(createNode(config, { contracts, logger: silent })).rejects.toThrow(reason)
    await expect(startNetwork({ replicas: 1, contracts: [contract], logger: silent })).rejects.toThrow(reason)
  })
})

describe.each(MODULES.map((it, index) => ({ ...it, index })))(
  'a module with $form',
  ({ source, reason, etalon, index }) => {
    it('is refused by a replica whose config names it, and by the commands that load it', async () => {
      const module = at(`module-${index}.mjs`)
      writeFileSync(module, source)
      const withModule = at(`network/nmi/config-${index}.json`)
      writeFileSync(
        withModule,
        JSON.stringify({ ...JSON.parse(readFileSync(configPath(), 'utf8')), contracts: [module] }),
      )
      for (const words of [
        ['start', withModule],
        ['ledger', 'verify', '--replay', '--config', configPath(), '--module', module],
        ['contracts', '--module', module],
      ]) {
        const { exit, stdout, stderr } = await etalon(...words)
        expect(exit, words.join(' ')).toBeGreaterThan(0)
        for (const part of ['config/contract-module', module, reason]) expect(stdout + stderr).toContain(part)
      }
    })
  },
)

it('a contract with TypeBox schemas, `settings` and described refusals runs', async () => {
  const grams = TypeBox.Object(
    { gram: TypeBox.Integer({ minimum: 0, maximum: 1_000 }) },
    { additionalProperties: false },
  )
  const weigh = defineQuery({
    summary: 'Weighs',
    args: grams as Schema<{ gram: number }>,
    refusals: ['scale/too-heavy'],
    handler: (ctx, { gram }) =>
      gram > ctx.settings<{ gram: number }>().gram ? ctx.refuse('scale/too-heavy', `${gram} g`) : gram,
  })
  const scale = {
    ...SCALE,
    refusals: { 'scale/too-heavy': { title: 'The load is too heavy', remedy: 'Take some off.' } },
    settings: { schema: grams as Schema, defaults: { gram: 500 } },
    queries: { weigh },
  }
  const contracts = [...BUILT_IN_CONTRACTS, scale]
  const runtime = createRuntime({ contracts, suite: nativeSuite, genesis: config.genesisDocument })
  const ask = (gram: number) =>
    runtime.query('scale', 'weigh', { gram }, { get: () => undefined, list: async () => [] }, 0)
  expect(await ask(500)).toEqual({ ok: true, value: 500 })
  expect(await ask(501)).toMatchObject({ ok: false, code: 'scale/too-heavy' })
  expect(await ask(1_001)).toMatchObject({ ok: false, code: 'runtime/invalid-arguments' })
})
