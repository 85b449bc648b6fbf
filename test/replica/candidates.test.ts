import { afterEach, expect, it, vi } from 'vitest'
import { PeerRoles } from '../../src/replica/ordering/peer-roles.ts'
import { type InProcessNetwork, testReplica, until } from '../support/in-process.ts'
import { isLevel, observableNetwork, observedNetwork, VOTERS } from '../support/observed-network.ts'
import { skippingClock } from '../support/skipping-clock.ts'

const NEW = 4
let network: InProcessNetwork
afterEach(() => network.close())

const status = (id: number) => network.get(id).replica.status()

async function govern(organization: number, method: string, args: object): Promise<void> {
  const outcome = await network.call(0, network.identity(organization, 'admin'), 'governance', method, args)
  expect(outcome.code).toBe('')
}

async function wait(ms: number): Promise<void> {
  const endMs = skippingClock.monotonicMs() + ms
  await until(() => skippingClock.monotonicMs() >= endMs, `${ms} ms have passed`)
}

const EXPIRES_MS = Date.now() + 3_600_000

/** Proposes the replica with a consensus key that it lacks, so that the proposal stays open after the vote. */
function propose(): Promise<void> {
  const changes = [{ kind: 'add', ...testReplica(NEW), consensusKey: testReplica(5).consensusKey }]
  return govern(NEW, 'propose', { title: 'join', changes, expiresMs: EXPIRES_MS })
}

/** Returns whether replica 0 would admit the candidate once a block has this time. */
function isAdmittedAt(timeMs: number): boolean {
  const { ledger, replica } = network.get(0)
  const transport = { setPeers: vi.fn() }
  const chain = { finalState: ledger, final: status(0).finalized }
  const roles = new PeerRoles({
    execution: { chain },
    clock: skippingClock,
    context: replica.context,
    ledger,
    transport,
  })
  roles.update()
  if (roles.noteBlockTime(timeMs)) roles.update()
  return transport.setPeers.mock.lastCall[0].some(({ id }) => id === NEW) && roles.lastHeightFor(NEW) === undefined
}

it('V4: a candidate is served from the deciding vote until its proposal expires or is withdrawn', async () => {
  network = observableNetwork()
  await Promise.all([...VOTERS, NEW].map((id) => network.start(id)))
  await propose()
  for (const voter of [0, 1]) await govern(voter, 'vote', { proposal: 0, approve: true })
  await wait(3_000)
  expect(status(NEW)).toMatchObject({ finalized: 0, connected: [] })

  await govern(2, 'vote', { proposal: 0, approve: true })
  await network.written([0, NEW])
  expect([EXPIRES_MS, EXPIRES_MS + 1].map(isAdmittedAt)).toEqual([true, false])

  await govern(NEW, 'withdraw', { proposal: 0 })
  await until(() => status(NEW).connected.length === 0, 'it is disconnected')
})

it('O1: an observer is served while its promotion is open, and after that has failed', async () => {
  network = await observedNetwork()
  await propose()
  await wait(6_000)
  await network.append(0, 'before any vote')
  await isLevel(network, NEW)
  await govern(NEW, 'withdraw', { proposal: 1 })
  await wait(6_000)
  await network.append(0, 'after the withdrawal')
  await isLevel(network, NEW)
})
