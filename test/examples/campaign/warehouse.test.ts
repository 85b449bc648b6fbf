import { readdirSync, rmSync } from 'node:fs'
import { resolve } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { setTimeout } from 'node:timers/promises'
import { afterEach, expect, it } from 'vitest'
import { decode, encode, orders } from '../../../examples/warehouse/warehouse.mjs'
import { eventually } from '../../support/eventually.ts'
import { changeView, inView } from '../../support/govern.ts'
import { RealNetwork } from '../../support/real-network.ts'

const CALLERS = 4
const FOUNDERS = [0, 1, 2, 3]
const ALL = [...FOUNDERS, 4]

let network: RealNetwork
let isLoaded = true
afterEach(async ({ task }) => {
  isLoaded = false
  await network?.close(task.result?.state === 'fail')
})

function start(id: number, honesty = 'honest') {
  const node = network.node(id)
  node.log = ''
  node.program = [process.execPath, resolve('test/examples/warehouse-replica.mjs'), honesty]
  return network.start(id)
}

function query(id: number, sql: string) {
  const database = new DatabaseSync(network.node(id).path('warehouse.db'), { timeout: 60_000 })
  try {
    return database.prepare(sql).all()
  } finally {
    database.close()
  }
}

function remove(id: number, pattern: RegExp) {
  const node = network.node(id)
  for (const name of readdirSync(node.path('.'))) if (pattern.test(name)) rmSync(node.path(name), { recursive: true })
}

const logs = (id: number, text: string) => eventually(() => network.node(id).log.includes(text), `${text} at ${id}`)

it('the warehouse applies every acknowledged request once, through kills, lost disks, pruning, growth, lies and an edit', async () => {
  network = await RealNetwork.found(4, {
    organizations: 5,
    modules: [resolve('test/examples/warehouse-versions.mjs')],
    parameters: { dedupWindowMs: 12_000 },
    config: { retainBlocks: 5, snapshotEveryBlocks: 40 },
    processes: true,
  })
  await Promise.all(FOUNDERS.map((id) => start(id)))

  // Each caller adds one at a time to its own item, so the reply to its nth request must be n.
  const acknowledged = Array(CALLERS).fill(0)
  const wrong = []
  async function call(_, caller: number) {
    for (let attempt = caller; isLoaded; attempt++) {
      const urls = network.urls()
      const preferred = urls.map((__, i) => urls[(i + attempt) % urls.length])
      const request = { id: `${caller}-${acknowledged[caller]}`, item: `item-${caller}`, change: 1 }
      const invoke = async () => await network.client(preferred, 'utility', 5_000).log(orders).invoke(encode(request))
      const reply = await invoke().then(decode, () => undefined)
      if (reply !== undefined && reply.quantity !== ++acknowledged[caller]) wrong.push({ request, reply })
      await setTimeout(50)
    }
  }
  const callers = Array.from({ length: CALLERS }, call)
  async function serves() {
    const before = [...acknowledged]
    await eventually(() => acknowledged.every((count, i) => count > before[i] + 3), 'further replies')
  }
  const stable = async () => (await network.client().state('orders/checkpoints')).value?.at(-1).height ?? 0
  async function stabilizes() {
    const height = await network.height()
    await eventually(async () => (await stable()) > height, 'a further stable checkpoint')
  }
  await stabilizes()

  for (const victims of [[0], [2], FOUNDERS]) {
    await network.kill(...victims)
    await Promise.all(victims.map((id) => start(id)))
    await serves()
  }
  for (const id of FOUNDERS)
    await eventually(async () => (await network.node(id).status()).oldest > 20, `replica ${id} prunes`)

  await network.kill(3)
  remove(3, /^(data|warehouse\.db.*)$/)
  await start(3)
  await logs(3, 'loaded checkpoint')
  await stabilizes()

  await start(4)
  await changeView(network, [{ kind: 'add', ...(await network.publicInfo(4)) }], FOUNDERS, FOUNDERS)
  await inView(network, ALL, 1)
  await logs(4, 'loaded checkpoint')

  // With four of five as the quorum, these checkpoints also need the two services that loaded one.
  await network.stop(1)
  await start(1, 'replies')
  await serves()
  await network.stop(1)
  await start(1, 'checkpoints')
  await logs(1, 'checkpoint/diverged')
  await stabilizes()
  await network.stop(1)
  remove(1, /^warehouse\.db/)
  await start(1)
  await logs(1, 'loaded checkpoint')

  query(2, "UPDATE stock SET quantity = quantity + 1000 WHERE item = 'item-0'")
  await logs(2, 'checkpoint/diverged')
  await stabilizes()
  await serves()

  isLoaded = false
  await Promise.all(callers)
  expect(wrong).toEqual([])
  const healthy = [0, 1, 3, 4]
  for (const id of healthy) expect(network.node(id).log).not.toContain('halted')
  const stateOf = (id: number) =>
    ['stock ORDER BY item', 'requests ORDER BY position'].map((table) => query(id, `SELECT * FROM ${table}`))
  await eventually(() => new Set(healthy.map((id) => JSON.stringify(stateOf(id)))).size === 1, 'equal databases')
  const [stock, requests] = stateOf(0)
  for (const [caller, count] of acknowledged.entries()) {
    const own = requests.filter(({ id }) => id.startsWith(`${caller}-`))
    // The last request may have been applied without an acknowledgement.
    expect([count, count + 1]).toContain(own.length)
    expect(stock[caller].quantity).toBe(own.length)
  }
})
