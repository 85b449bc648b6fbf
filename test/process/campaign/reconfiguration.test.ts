import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, test } from 'vitest'
import { Load } from '../../../bench/chaos/clients.ts'
import { eventually } from '../../support/eventually.ts'
import { changeView, inView } from '../../support/govern.ts'
import { RealNetwork } from '../../support/real-network.ts'

let processes: RealNetwork
let load: Load

afterEach(async ({ task }) => {
  load?.stop()
  await processes?.close(task.result?.state === 'fail')
})

test('a network grows from 4 to 7 replicas and shrinks to 4 under load, without loss or divergence, and erases old keys', async () => {
  processes = await RealNetwork.start(4, { organizations: 7, processes: true })
  const founders = [0, 1, 2, 3]
  const targets = founders.map((id) => ({ url: processes.node(id).url, identity: processes.identity(id) }))
  load = new Load(processes.genesis, targets, 4)
  await eventually(() => load.times.length >= 100, 'load under way')
  const began = performance.now()

  for (const id of [4, 5, 6]) {
    await processes.start(id)
    await changeView(
      processes,
      [{ kind: 'add', ...(await processes.publicInfo(id)) }],
      [0, 1, 2, 3, 4, 5].slice(0, id),
      founders,
    )
    await inView(processes, [...founders, ...[4, 5, 6].filter((joined) => joined <= id)], id - 3)
  }
  const seven = load.times.length
  await eventually(() => load.times.length >= seven + 100, 'transactions in the view of seven')
  // Seven replicas tolerate two failures: one of the old four and one of the new ones are stopped, and the others
  // continue.
  await processes.kill(5)
  await processes.kill(3)
  const five = performance.now()
  await eventually(() => load.since(five + 2_000) >= 50, 'transactions with five of seven')
  await processes.start(3)
  await processes.node(3).reaches(await processes.height())

  await changeView(
    processes,
    [4, 5, 6].map((replica) => ({ kind: 'remove', replica })),
    [0, 1, 2, 4, 6],
    founders,
  )
  await inView(processes, [...founders, 4, 6], 4)
  const four = load.times.length
  await eventually(() => load.times.length >= four + 100, 'transactions in the view of four again')
  const gap = load.longestGap(began)
  await load.finish()

  const height = await processes.height()
  for (const id of [...founders, 4, 6]) await processes.node(id).reaches(height)
  const tips = await Promise.all([...founders, 4, 6].map((id) => processes.node(id).block(height)))
  expect(new Set(tips.map(({ hash }) => hash)).size).toBe(1)
  // Headers are linked, so replicas with equal tips have equal chains.
  const blocks = []
  for (let at = 1; at <= height; at++) blocks.push(await processes.node(0).block(at))
  const executed = new Map(
    blocks.flatMap(({ height: at, receipts }) => receipts.map(({ transaction }) => [transaction, at] as const)),
  )
  for (const { id, height: at } of load.seen.values()) expect(executed.get(id)).toBe(at)
  expect(executed.size).toBe(blocks.reduce((sum, { receipts }) => sum + receipts.length, 0))
  expect(load.contradictions).toEqual([])
  expect(load.refused).toEqual([])
  for (const id of founders) {
    const organization = processes.genesis.replicas[id]?.organization ?? ''
    const path = join(processes.folder, organization, 'keys.json')
    // A key is erased once the log of the new view is on disk, a moment after the replica reports the view.
    await eventually(() => JSON.parse(readFileSync(path, 'utf8')).erased === 4, `4 erased keys of replica ${id}`)
    expect(await processes.node(id).evidence()).toEqual([])
  }
  process.stderr.write(`4 to 7 to 4: ${load.times.length} transactions, longest gap ${gap.toFixed(0)} ms\n`)
})
