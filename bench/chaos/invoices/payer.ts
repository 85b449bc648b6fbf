// Pays the orders on its standard input through a node, a client or plain HTTP, and prints each reply.
import { readFileSync } from 'node:fs'
import { createInterface } from 'node:readline'
import invoices from './contract.ts'
import type { Access, Order, Reply } from './payer-process.ts'

type Pay = (order: Order) => Promise<Reply>

const [kind, accessJson = ''] = process.argv.slice(2)
const { configFile, genesisFile, keyFile, urls, token }: Access = JSON.parse(accessJson)

async function throughNode(): Promise<Pay> {
  const { createLogger, createNode, readConfig } = await import('../../../src/index.ts')
  const node = await createNode(readConfig(configFile), { logger: createLogger('silent') })
  return ({ args, options }) => node.contract(invoices).pay(args, options)
}

async function throughClient(): Promise<Pay> {
  const { EtalonClient, parseGenesis, readMemberKey } = await import('../../../src/entries/client.ts')
  const genesis = parseGenesis(readFileSync(genesisFile, 'utf8'))
  const client = new EtalonClient({ genesis, urls, identity: readMemberKey(readFileSync(keyFile, 'utf8')) })
  return ({ args, options }) => client.contract(invoices).pay(args, options)
}

const overHttp: Pay = async ({ args, options }) => {
  const query = options === undefined ? '' : `?validUntil=${options.validUntil}`
  const response = await fetch(`${urls[0]}/v1/calls/invoices/pay${query}`, {
    method: 'POST',
    headers: {
      authorization: `Bearer ${token}`,
      'content-type': 'application/json',
      ...(options && { 'idempotency-key': options.idempotencyKey }),
    },
    body: JSON.stringify(args),
  })
  const { transaction, code } = (await response.json()) as { transaction: string; code: string }
  return response.ok ? { transaction } : { code }
}

const pay = kind === 'http' ? overHttp : await (kind === 'node' ? throughNode() : throughClient())

async function answer(order: Order): Promise<void> {
  const result = await pay(order).catch((error): Reply => ({ code: error.code ?? error.message }))
  const reply = 'transaction' in result ? { transaction: result.transaction } : result
  process.stdout.write(`${JSON.stringify({ invoice: order.args.invoice, ...reply })}\n`)
}

process.stdout.write('ready\n')
for await (const line of createInterface(process.stdin)) void answer(JSON.parse(line))
process.exit()
