// Runs the warehouse on four replicas, each with its own database: node main.mjs FOLDER ORDERS
import { join } from 'node:path'
import { startNetwork } from 'etalon'
import { openWarehouse, orders } from './warehouse.mjs'

const [folder = '.etalon/warehouse', count = '120'] = process.argv.slice(2)

const { nodes, stop } = await startNetwork({ contracts: [orders], folder })
const warehouses = nodes.map((node, replica) => openWarehouse(node, join(folder, `warehouse-${replica}.db`)))

// The ids are the same at every start, so a restart repeats the requests without executing any of them twice.
await warehouses[0].submit({ id: 'delivery-1', item: 'seal', change: 100 })
const order = (/** @type {number} */ n) =>
  warehouses[n % nodes.length].submit({ id: `order-${n}`, item: 'seal', change: -1 })
const replies = await Promise.all(Array.from({ length: Number(count) }, (_, n) => order(n)))
const refused = replies.filter((reply) => 'refused' in reply).length
console.log(`${replies.length - refused} orders were filled, and ${refused} refused`)

for (const [replica, warehouse] of warehouses.entries()) {
  console.log(`replica ${replica} has ${await warehouse.quantity('seal')} seals left`)
}
await Promise.all(warehouses.map((warehouse) => warehouse.close()))
await stop()
