import { existsSync } from 'node:fs'
import { expect, it, onTestFinished } from 'vitest'
import { defineContract } from '../../src/contracts/index.ts'
import { startNetwork } from '../../src/index.ts'
import { temporaryFolder } from '../cli/support.ts'
import { handWritten } from '../support/built-code.ts'
import { silent } from '../support/in-process.ts'

const at = temporaryFolder()

/** The calls of a hand-written file. Only their names are used. */
const probe = defineContract({
  name: 'probe',
  methods: { call: { handler: () => [] } },
  queries: { ask: { handler: () => [] } },
})
const module = defineContract({ name: 'module', methods: { call: { handler: () => 'trusted' } } })

/** A contract that answers every call with its version and its initial state. */
const fileOf = (version: string, fee: number): string =>
  handWritten(
    `if (request.startsWith('["genesis"')) return '["done",[{"key":"fee","value":${fee}}]]'
    return JSON.stringify(['done', ['${version}', JSON.parse(host('["get","fee"]'))]])`,
    { version, genesis: true },
  )

it('startNetwork deploys a built contract to every replica, alongside a trusted module', async () => {
  const { nodes, stop } = await startNetwork({ contracts: [fileOf('1.0.0', 19), module], logger: silent })
  onTestFinished(stop)
  const answers = await Promise.all(nodes.map((node) => node.contract(probe).ask()))
  expect(answers).toEqual(nodes.map(() => ['1.0.0', 19]))
  expect((await nodes[0].contract(probe).call()).result).toEqual(['1.0.0', 19])
  expect((await nodes[0].contract(module).call()).result).toBe('trusted')
})

it('startNetwork deploys only new versions when a folder is reused, and rejects different code under an existing version', async () => {
  const start = (...contracts: readonly string[]) =>
    startNetwork({ replicas: 1, folder: at('kept'), contracts, logger: silent })
  await expect(start(fileOf('1.0.0', 0.5))).rejects.toThrow('the genesis of probe 1.0.0 fails on this network')
  await (await start(fileOf('1.0.0', 19))).stop()
  await expect(start(fileOf('1.0.0', 20))).rejects.toMatchObject({ code: 'governance/bad-deployment' })
  const { nodes, stop } = await start(fileOf('1.0.0', 19), fileOf('1.1.0', 0.5))
  onTestFinished(stop)
  expect(await nodes[0].contract(probe).ask()).toEqual(['1.1.0', 19])
})

it("startNetwork rejects a file name in place of a contract's code, before creating the network folder", async () => {
  const started = startNetwork({ folder: at('none'), contracts: ['weights.js'] })
  await expect(started).rejects.toMatchObject({ code: 'code/invalid', remedy: expect.stringContaining('not its path') })
  expect(existsSync(at('none'))).toBe(false)
})
