import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { EtalonClient } from '../../../../src/entries/client.ts'
import { type Network, startNetwork } from '../../../../src/index.ts'
import { packCommands } from '../../../../src/protocol/codec/commands.ts'
import { encodeTransaction, encodeTransactionBody } from '../../../../src/protocol/codec/transaction.ts'
import { openExport } from '../../../apps/export/support.ts'
import { inProcess, temporaryFolder } from '../../../cli/support.ts'
import orders from '../../../support/orders-log.mjs'

/** Everything that reads transactions, on a ledger whose arguments are not JSON. */

const MODULE = ['--module', 'test/support/orders-log.mjs']
const COMMANDS = [Uint8Array.from({ length: 256 }, (_, i) => i), new Uint8Array(0), new Uint8Array(32_768).fill(0x1b)]
const MALFORMED = Uint8Array.of(0xff, 0x7f, 0x00, 0x1b, 0x07)
const ARGUMENTS = [...COMMANDS.map((command) => packCommands([command])), MALFORMED]
const CONTROL_CHARACTER = /[^\P{Cc}\n]/u
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')

const at = temporaryFolder()
let network: Network
const calls = []
let top = 0

async function etalon(...args: string[]): Promise<string> {
  const { exit, stdout, stderr } = await inProcess(...args, '--genesis', at('network/genesis.json'))
  expect(exit, stderr).toBe(0)
  expect(stdout + stderr).not.toMatch(CONTROL_CHARACTER)
  return stdout
}
const online = (...args: string[]): Promise<string> => etalon(...args, '--url', network.nodes[0].url)

beforeAll(async () => {
  network = await startNetwork({ replicas: 1, contracts: [orders], folder: at('network') })
  const [node] = network.nodes
  const service = node.replicate(orders, { apply: ({ commands }) => commands.map(() => null) })
  for (const command of COMMANDS) await service.submit(command)
  await service.stop()

  // Only a faulty voter orders a malformed transaction.
  const admit = vi.spyOn(node.runtime, 'admit').mockReturnValue(undefined)
  const body = encodeTransactionBody(node.replica.context.networkId, {
    organization: 'nmi',
    authentication: { mode: 'vouched', client: 'embedded' },
    contract: 'orders',
    method: 'append',
    args: MALFORMED,
    validUntilMs: Date.now() + 55_000,
    nonce: new Uint8Array(12),
  })
  const bytes = encodeTransaction(body, new Uint8Array(0))
  top = (await node.outcome({ bytes })).height
  admit.mockRestore()
  for await (const block of node.blocks({ from: 1, to: top }))
    calls.push(...block.calls.filter((it) => it.contract === 'orders'))
})
afterAll(() => network.stop())

it('node.blocks and the client return the bytes', async () => {
  expect(calls.map(({ receipt }) => receipt.status)).toEqual(['done', 'done', 'done', 'refused'])
  const { genesis, nodes } = network
  const client = new EtalonClient({ genesis, urls: [nodes[0].url], identity: network.adminKey('nmi') })
  const contents = await Promise.all(calls.map(({ receipt }) => client.content(receipt.transaction)))
  for (const read of [calls, contents])
    expect(read.map(({ args, rawArgs }) => [args, hex(rawArgs)])).toEqual(ARGUMENTS.map((it) => [null, hex(it)]))
  expect((await client.block(top)).transactions).toMatchObject([{ code: 'runtime/invalid-arguments' }])
})

it('the command line shows them in hex, or in base64 as JSON', async () => {
  const texts = [
    `command 1, 256 bytes: ${hex(COMMANDS[0])}`,
    'command 1, 0 bytes',
    hex(COMMANDS[2]),
    '5 bytes: ff7f001b07',
  ]
  for (const [i, { receipt }] of calls.entries()) {
    const content = ['tx', 'content', receipt.transaction, '--key', at('network/nmi/admin.key.json')]
    expect(await online(...content)).toContain(`${texts[i]}\n`)
    const rawArgs = Buffer.from(ARGUMENTS[i]).toString('base64')
    expect(JSON.parse(await online(...content, '--json'))).toMatchObject({ args: null, rawArgs })
  }
  expect(await online('tx', 'show', calls[2].receipt.transaction)).toContain('done')
})

it('the HTTP API lists the transactions', async () => {
  const block = await (await fetch(`${network.nodes[0].url}/v1/blocks/${top}`)).text()
  expect(block).toContain(calls[3].receipt.transaction)
  expect(block).not.toMatch(CONTROL_CHARACTER)
})

it('exports hold the transactions, and the ledger verifies', async () => {
  await online('export', '--format=csv', '--out', at('tables'))
  const rows = await (await openExport(at('tables'))).query('SELECT * FROM transactions')
  for (const { receipt } of calls) expect(rows.flat()).toContain(receipt.transaction)
  await network.stop()
  const data = join(network.folder, 'nmi/data')
  await etalon('ledger', 'verify', '--replay', '--data', data, ...MODULE)
  await etalon('export', '--data', data, '--out', at('ledger.jsonl'))
  await etalon('export', 'verify', at('ledger.jsonl'))
})
