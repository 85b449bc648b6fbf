// Runs the bank on four replicas, makes transfers, and feeds them into SQL: node dist/main.js FOLDER TRANSFERS
import { join } from 'node:path'
import { DuckDBInstance } from '@duckdb/node-api'
import { startNetwork } from 'etalon'
import { bank } from './bank.js'
import { feed } from './feed.js'
import { PAYMENTS, payOnce } from './payments.js'

const [folder = '.etalon/accounts', transfers = '100'] = process.argv.slice(2)
const IDS = ['ada', 'bo', 'cy']

const { nodes, stop } = await startNetwork({ contracts: [bank], folder })
const [node] = nodes
const instance = await DuckDBInstance.create(join(folder, 'bank.duckdb'))
const database = await instance.connect()
await database.run(PAYMENTS)
const ending = new AbortController()
// The feed has its own connection, so that no payment is written inside one of its transactions.
const feeding = feed(node, await instance.connect(), { signal: ending.signal })

const accounts = node.contract(bank)
// From the second start on, the accounts exist and these calls are refused.
for (const id of IDS) await accounts.open({ id })
await payOnce(database, 'issue', (options) => accounts.issue({ to: 'ada', cents: 10_000 }, options))
console.log(`the bank runs, at height ${node.replica.status().finalized}`)

// Resumes at the first transfer without a receipt. A real program would read the arguments from its invoices.
const paid = await database.runAndReadAll("SELECT count(call) FROM payments WHERE id LIKE 'transfer-%'")
const first = Number(paid.value(0, 0))
const accountAt = (n: number): string => IDS[n % IDS.length] as string
for (let n = first; n < first + Number(transfers); n++) {
  const transfer = { from: accountAt(n), to: accountAt(n + 1), cents: 1 + ((n * 7_919) % 5_000) }
  await payOnce(database, `transfer-${n}`, (options) => accounts.transfer(transfer, options))
}

// The feed may be a few blocks behind, so it continues up to the last transfer.
ending.abort()
await feeding
await feed(node, database, { to: node.replica.status().finalized })
for (const id of IDS) {
  const sum = await database.runAndReadAll('SELECT coalesce(sum(cents), 0) FROM entries WHERE account = ?', [id])
  console.log(`${id}: ${await accounts.balance({ id })} cents on the ledger, ${sum.value(0, 0)} in SQL`)
}
await stop()
