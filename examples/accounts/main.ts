// Runs the bank on four replicas, makes transfers, and feeds them into SQL: node dist/main.js FOLDER TRANSFERS
import { randomInt } from 'node:crypto'
import { join } from 'node:path'
import { DuckDBInstance } from '@duckdb/node-api'
import { startNetwork } from 'etalon'
import { bank } from './bank.js'
import { feed } from './feed.js'

const [folder = '.etalon/accounts', transfers = '100'] = process.argv.slice(2)
const IDS = ['ada', 'bo', 'cy']

const { nodes, stop } = await startNetwork({ contracts: [bank], folder })
const [node] = nodes
const database = await (await DuckDBInstance.create(join(folder, 'bank.duckdb'))).connect()
const ending = new AbortController()
const feeding = feed(node, database, { signal: ending.signal })

const accounts = node.contract(bank)
// From the second start on, the accounts exist and these calls are refused.
for (const id of IDS) await accounts.open({ id })
let { height } = await accounts.issue({ to: 'ada', cents: 10_000 })
console.log(`the bank runs, at height ${height}`)
const anyAccount = (): string => IDS[randomInt(IDS.length)] as string
for (let done = 0; done < Number(transfers); done++) {
  const receipt = await accounts.transfer({ from: anyAccount(), to: anyAccount(), cents: randomInt(1, 5_000) })
  height = receipt.height
}

// The feed may be a few blocks behind, so it continues up to the last transfer.
ending.abort()
await feeding
await feed(node, database, { to: height })
for (const id of IDS) {
  const sum = await database.runAndReadAll('SELECT coalesce(sum(cents), 0) FROM entries WHERE account = ?', [id])
  console.log(`${id}: ${await accounts.balance({ id })} cents on the ledger, ${sum.value(0, 0)} in SQL`)
}
await stop()
