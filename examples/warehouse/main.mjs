// Runs the warehouse on four replicas, each with its own database: node main.mjs FOLDER ORDERS
import { join } from 'node:path'
import { startNetwork } from 'etalon'
import { EtalonClient } from 'etalon/client'
import { decode, encode, openWarehouse, orders, versions } from './warehouse.mjs'

const [folder = '.etalon/warehouse', count = '120'] = process.argv.slice(2)

const { nodes, genesis, adminKey, stop } = await startNetwork({ contracts: versions, folder })
const warehouses = nodes.map((node, replica) => openWarehouse(node, join(folder, `warehouse-${replica}.db`)))

// The ids are the same at every start, so a restart repeats the requests without executing any of them twice.
// A remote supplier announces its delivery, and retries through another replica as if it had got no reply.
const delivery = encode({ id: 'delivery-1', item: 'seal', change: 100 })
const urls = nodes.map(({ url }) => url)
for (const preferred of [urls, urls.toReversed()]) {
  const supplier = new EtalonClient({ genesis, urls: preferred, identity: adminKey('maker') })
  console.log(`the delivery raised the stock to ${decode(await supplier.log(orders).invoke(delivery)).quantity}`)
}

const key = adminKey('utility')
const order = (/** @type {number} */ n) =>
  warehouses[n % nodes.length].submit({ id: `order-${n}`, item: 'seal', change: -1 }, { key })
const replies = await Promise.all(Array.from({ length: Number(count) }, (_, n) => order(n)))
const refused = replies.filter((reply) => 'refused' in reply).length
console.log(`${replies.length - refused} orders were filled, and ${refused} refused`)

// A remote client reads the stock without a block, and trusts no single replica.
const buyer = new EtalonClient({ genesis, urls, identity: key })
console.log(`a remote query found ${decode(await buyer.log(orders).query(Buffer.from('seal'))).quantity} seals`)

for (const [replica, warehouse] of warehouses.entries()) {
  console.log(`replica ${replica} has ${await warehouse.quantity('seal')} seals left`)
}
await Promise.all(warehouses.map((warehouse) => warehouse.close()))
await stop()
