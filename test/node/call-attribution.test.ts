import { afterAll, beforeAll, expect, it } from 'vitest'
import { defineContract } from '../../src/contracts/index.ts'
import { EtalonClient } from '../../src/entries/client.ts'
import { type Network, startNetwork } from '../../src/index.ts'
import { attributionAt } from '../../src/node/api/call-attribution.ts'
import { handWritten } from '../support/built-code.ts'
import { decide, uploaded } from '../support/deploy.ts'
import { silent, testSigner } from '../support/in-process.ts'

const moduleOf = (version: string) =>
  defineContract({ name: 'module', version, methods: { call: { handler: () => version } } })

let network: Network
let admin: EtalonClient

beforeAll(async () => {
  network = await startNetwork({ replicas: 1, contracts: ['1.0.0', '1.1.0'].map(moduleOf), logger: silent })
  const { genesis, nodes } = network
  admin = new EtalonClient({ genesis, urls: [nodes[0].url], identity: network.adminKey('nmi'), timeoutMs: 200_000 })
})
afterAll(() => network?.stop())

/** Checks that a node's block feed and a client describe a call alike. */
async function expectCall({ height, transaction }: { height: number; transaction: string }, expected: object) {
  const { value: block } = await network.nodes[0].blocks({ from: height }).next()
  expect(block?.calls.find(({ receipt }) => receipt.transaction === transaction)).toMatchObject(expected)
  expect(await admin.content(transaction)).toMatchObject(expected)
}

it('a call is attributed to the version of the deployed contract that ran it, even after upgrades and retirement', async () => {
  const receipts = []
  for (const version of ['1.0.0', '1.1.0', '2.0.0']) {
    await decide(admin, await uploaded(admin, handWritten(`return '["done","${version}"]'`, { version })))
    receipts.push(await admin.submit('probe', 'call', {}))
  }
  await decide(admin, { kind: 'retire', contract: 'probe' })
  for (const receipt of receipts) await expectCall(receipt, { version: receipt.result })
})

it('a call is attributed to the version of the trusted module that ran it, before and after a version switch', async () => {
  const first = await admin.submit('module', 'call', {})
  const { code } = network.nodes[0].runtime.versions.find((it) => it.name === 'module' && it.version === '1.0.0') ?? {}
  const from = first.height + network.genesis.parameters.window + 6
  await decide(admin, { kind: 'contract', contract: 'module', version: '1.0.0', code, from })
  const receipts = [first]
  while (receipts.every(({ height }) => height < from)) receipts.push(await admin.submit('module', 'call', {}))
  expect(new Set(receipts.map(({ result }) => result))).toEqual(new Set(['1.0.0', '1.1.0']))
  for (const receipt of receipts) await expectCall(receipt, { version: receipt.result })
})

it('a vouched call is attributed to the client that made it', async () => {
  await expectCall(await network.nodes[0].contract(moduleOf('1.0.0'), { client: 'kiosk' }).call(), { member: 'kiosk' })
})

it('a signed call is attributed to the member who owns the key, even after the key is retired, unless the call predates the enrolment or names another organization', async () => {
  const [node] = network.nodes
  const signer = testSigner('ada')
  const { keyType, publicKey } = signer
  const enrolled = await admin.submit('identity', 'enroll', { name: 'ada', kind: 'operator', keyType, publicKey })
  const receipt = await node.contract(moduleOf('1.0.0'), { key: { organization: 'nmi', signer } }).call()
  const retired = await admin.submit('identity', 'retire', { name: 'ada' })
  await expectCall(retired, { member: 'admin' })
  await expectCall(receipt, { member: 'ada' })

  const call = {
    organization: 'nmi',
    contract: 'absent',
    authentication: { mode: 'signed', keyType, publicKey },
  } as const
  const at = (height: number) => attributionAt(node.runtime, node.ledger, height)
  expect(at(enrolled.height)(call)).toEqual({ member: 'ada' })
  expect(at(enrolled.height - 1)(call)).toEqual({})
  expect(at(enrolled.height)({ ...call, organization: 'maker' })).toEqual({})
})
