import { afterEach, expect, test } from 'vitest'
import { Load } from '../../../bench/chaos/clients.ts'
import { eventually } from '../../support/eventually.ts'
import { RealNetwork } from '../../support/real-network.ts'

let processes: RealNetwork
let load: Load

afterEach(async ({ task }) => {
  load?.stop()
  await processes?.close(task.result?.state === 'fail')
})

test('the leader is replaced after kill -9, and votes again once it is restarted', async () => {
  processes = await RealNetwork.start(4, { processes: true })
  const targets = processes.running().map(({ id, url }) => ({ url, identity: processes.identity(id) }))
  load = new Load(processes.genesis, targets, 8)
  await eventually(() => load.times.length >= 200, 'load under way')

  const { leader } = await processes.node(0).status()
  const survivors = [0, 1, 2, 3].filter((id) => id !== leader)
  const killed = performance.now()
  await processes.kill(leader)
  await eventually(async () => {
    const statuses = await Promise.all(survivors.map((id) => processes.node(id).status()))
    return statuses.every(({ regency, phase }) => regency > 1 && phase === 'normal')
  }, 'a new leader')
  const installed = performance.now()
  await eventually(() => load.since(installed) >= 200, 'transactions without the old leader')
  const gap = load.longestGap(killed)

  const restarted = performance.now()
  await processes.start(leader)
  const startedMs = performance.now() - restarted
  await processes.node(leader).reaches(await processes.height())
  const caughtUpMs = performance.now() - restarted

  // With a second replica stopped, every quorum needs the restarted one.
  const [second = expect.fail()] = survivors
  const third = survivors.filter((id) => id !== second)
  await processes.kill(second)
  const alone = performance.now()
  await eventually(() => load.since(alone + 1_000) >= 200, 'transactions that need the restarted replica')
  const height = await processes.height()
  for (const id of [leader, ...third]) await processes.node(id).reaches(height)
  const blocks = await Promise.all([leader, ...third].map((id) => processes.node(id).block(height)))
  expect(new Set(blocks.map(({ hash }) => hash)).size).toBe(1)
  for (const { proof } of blocks) {
    expect(proof.certificate.signatures.map(({ replica }) => replica)).toEqual([leader, ...third].sort())
  }
  for (const id of [leader, ...third]) expect(await processes.node(id).evidence()).toEqual([])
  expect(load.contradictions).toEqual([])
  expect(load.refused).toEqual([])
  process.stderr.write(
    `leader crash: gap ${gap.toFixed(0)} ms, start ${startedMs.toFixed(0)} ms, level again after ` +
      `${caughtUpMs.toFixed(0)} ms, gap of the second crash ${load.longestGap(alone).toFixed(0)} ms, ` +
      `${load.times.length} transactions\n`,
  )
})
