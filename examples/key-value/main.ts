// Runs the store on four replicas, and elects a leader with a lease: node dist/main.js
import { setTimeout } from 'node:timers/promises'
import { startNetwork } from 'etalon'
import { store } from './store.js'
import { watch } from './watch.js'

const { nodes, stop } = await startNetwork({ contracts: [store] })
const [ada, bo] = [nodes[0].contract(store), nodes[1].contract(store)]

await ada.put({ key: 'colour', value: 'red' })
// Without `fresh`, another node might not have this write yet.
const { entry } = await bo.get({ key: 'colour' }, { fresh: true, timeoutMs: 30_000 })
console.log(`bo reads ${entry?.value}`)
const late = await bo.swap({ key: 'colour', expected: 'green', value: 'blue' })
console.log(`a swap from green is ${late.status}`)

const leaders = watch(nodes[2], 'leader')
const showNext = async (): Promise<void> => console.log(`leader: ${(await leaders.next()).value}`)
await showNext()

// Ada takes the lease, and never renews it. Bo tries until it has expired.
await ada.swap({ key: 'leader', value: 'ada', leaseMs: 1_000 })
while ((await bo.swap({ key: 'leader', value: 'bo', leaseMs: 60_000 })).status !== 'done') await setTimeout(200)
await bo.delete({ key: 'leader' })

// The watcher was not listening meanwhile, and still gets every change.
for (let change = 0; change < 4; change++) await showNext()
await stop()
