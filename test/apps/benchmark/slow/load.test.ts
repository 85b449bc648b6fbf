import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { Latencies } from '../../../../src/apps/benchmark/latencies.ts'
import { Load } from '../../../../src/apps/benchmark/load.ts'
import { textWorkload } from '../../../../src/apps/benchmark/workloads.ts'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { EtalonClient } from '../../../../src/entries/client.ts'
import { RealNetwork } from '../../../support/real-network.ts'

const RATE = 50

let processes: RealNetwork
beforeAll(async () => {
  processes = await RealNetwork.start(4, { processes: true })
})
afterAll(() => processes?.close())

async function connect(payload: string): Promise<Load> {
  const running = processes.running()
  const clients = running.map(({ url, organization }) => {
    return new EtalonClient({
      genesis: processes.genesis,
      urls: [url],
      token: processes.token(organization),
      suite: nativeSuite,
    })
  })
  const organizations = running.map(({ organization }) => organization)
  const senders = { networkId: clients[0].light.networkId, organizations, auth: 'vouched' } as const
  const load = await Load.connect(
    clients,
    textWorkload(senders, 'log', () => payload),
  )
  await load.prepare({ count: 4, at: textWorkload(senders, 'log', () => 'first').next })
  return load
}

function signalAll(signal: 'SIGSTOP' | 'SIGCONT'): void {
  for (const { id } of processes.running()) processes.node(id).child?.kill(signal)
}

it('the latency percentiles of an open-loop run reflect a two-second pause of all replicas', async () => {
  const load = await connect('entry')
  load.setRate(RATE)
  load.begin()
  await pause(1_000)
  signalAll('SIGSTOP')
  await pause(2_000)
  signalAll('SIGCONT')
  await pause(1_000)
  const { latencies, done, refused, unanswered, seconds, gapMs } = await load.end()
  // Half of all transactions were due in the pause. A closed loop would have one slow transaction for each client.
  const { p90, p99 } = Latencies.of([latencies]).percentiles
  expect(p90).toBeGreaterThan(1_000)
  expect(p99).toBeGreaterThan(1_800)
  expect(gapMs).toBeGreaterThan(1_000)
  expect(Math.abs(done + refused + unanswered - RATE * seconds)).toBeLessThanOrEqual(2)
})

it('unanswered transactions count in the latency percentiles with the time that they have waited so far', async () => {
  const load = await connect('entry')
  signalAll('SIGSTOP')
  load.begin()
  load.setRate(RATE)
  await pause(500)
  const { latencies, done, unanswered, finalized, seconds } = await load.end().finally(() => signalAll('SIGCONT'))
  expect([done, finalized]).toEqual([0, 0])
  expect(Math.abs(unanswered - RATE * seconds)).toBeLessThanOrEqual(2)
  expect(Latencies.of([latencies]).percentiles.p50).toBeGreaterThan(5_000)
})

it('refused transactions are not counted as completed', async () => {
  const load = await connect('x'.repeat(5_000))
  load.begin()
  load.setClients(2)
  while (load.answered < 4) await pause(20)
  const { done, finalized, refused } = await load.end()
  expect([done, finalized]).toEqual([0, 0])
  expect(refused).toBeGreaterThanOrEqual(4)
})
