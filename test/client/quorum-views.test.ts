import { setImmediate } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import type { EtalonClient } from '../../src/entries/client.ts'
import { viewLinks } from '../../src/replica/index.ts'
import { InProcessNetwork, PATIENT, testReplica, testSigner, until } from '../support/in-process.ts'
import { testRecovery } from '../support/recovery.ts'
import * as stand from '../support/stand-ins.ts'
import { type Address, down, lagging, liar, type Recording } from '../support/stand-ins.ts'

/** Whose answers a quorum read needs when the voters change. Each group of tests continues the network's history. */

const network = new InProcessNetwork(4, PATIENT, { window: 2 }, 6)
const running = () => urls.map((_, id) => id)
const urls: string[] = []
const live = (id: number): Address => stand.live(urls[id] ?? '')
const NO_QUORUM = { code: 'client/no-quorum' }

/** The timeout passes at the first pause, but never during a request. */
const IMPATIENT = { timeoutMs: 1, clock: { nowMs: Date.now, monotonicMs: () => 0, after: () => () => undefined } }
const clientOf = (...addresses: readonly Address[]) => stand.clientOf(network, addresses, IMPATIENT)

const READS = {
  quorumState: async (client: EtalonClient, name: string) => (await client.quorumState(stand.memberKey(name))).value,
  'a fresh query': (client: EtalonClient, name: string) =>
    client.query('identity', 'member', stand.memberArgs(name), { fresh: true }),
}

async function start(id: number): Promise<void> {
  await network.start(id)
  urls[id] = await network.serve(id)
}

beforeAll(async () => {
  for (const id of [0, 1, 2, 3, 4]) await start(id)
})
afterAll(() => network.close())

/** Changes the view, enrolls a member in the new one, and returns replica 0's answers at the old view's last block. */
async function changeThenEnroll(changes: readonly object[], voters: readonly number[], name: string) {
  const { ledger, replica } = network.get(0)
  const { view } = replica.status()
  const append = ledger.append.bind(ledger)
  const recordings: Recording[] = []
  const spy = vi.spyOn(ledger, 'append').mockImplementation(async (run) => {
    const before = ledger.tip().header.view
    await append(run)
    if (ledger.tip().header.view !== before) recordings.push(await stand.record(urls[0] ?? '', name))
  })
  await network.changeView(changes, voters)
  await until(() => network.replicas.every((it) => it?.replica.status().view === view + 1), 'the next view')
  spy.mockRestore()
  await stand.enroll(stand.clientOf(network, [live(0)]), name)
  // A removed replica may wait for a call of its own until that expires.
  await network.settled(replica.context.views.current.view.replicas.map(({ id }) => id))
  await network.written(running())
  return recordings[0] as Recording
}

function links() {
  const { replica, ledger } = network.get(0)
  return viewLinks(replica.context, ledger, replica.status().view)
}

let endOfFirst: Recording

describe('after replica 4 has replaced replica 3,', () => {
  beforeAll(async () => {
    const changes = [
      { kind: 'remove', replica: 3 },
      { kind: 'add', ...testReplica(4) },
    ]
    endOfFirst = await changeThenEnroll(changes, [0, 1, 2], 'second')
  })
  const oldQuorum = () => [liar(endOfFirst, 1), lagging(endOfFirst, 2, live(2)), lagging(endOfFirst, 3, live(3))]

  describe.each(Object.entries(READS))('%s', (_, read) => {
    it("is not fooled by one lying and two lagging replicas that all serve the old view's last block", async () => {
      await expect(read(clientOf(...oldQuorum(), down, down), 'second')).rejects.toMatchObject(NO_QUORUM)
      expect(await read(clientOf(...oldQuorum(), live(0), live(4)), 'second')).toMatchObject({ name: 'second' })
    })

    it("fails if the replicas serve the old view's last block but withhold the view link", async () => {
      const silent = [1, 2, 3].map((id) => lagging(endOfFirst, id))
      await expect(read(clientOf(...silent), 'second')).rejects.toMatchObject(NO_QUORUM)
    })

    it("retries if the replicas are at the old view's last block but cannot serve the view link yet", async () => {
      let asked = 0
      const late: Address = (url, init) => (++asked <= 3 ? Response.json({ links: [] }) : live(0)(url, init))
      const entering =
        (id: number): Address =>
        (url, init) =>
          (asked <= 3 ? lagging(endOfFirst, id, late) : live(id))(url, init)
      expect(await read(stand.clientOf(network, [0, 1, 2].map(entering)), 'second')).toMatchObject({ name: 'second' })
    })

    it('ignores the former member, and counts two responses that claim the same replica id only once', async () => {
      const posing = liar(await stand.record(urls[0] ?? '', 'second'), 0)
      await expect(read(clientOf(live(0), live(1), live(3), posing), 'second')).rejects.toMatchObject(NO_QUORUM)
    })
  })
})

describe('after the view has grown to five replicas,', () => {
  let endOfSecond: Recording
  beforeAll(async () => {
    await start(5)
    endOfSecond = await changeThenEnroll([{ kind: 'add', ...testReplica(5) }], [0, 1, 2], 'third')
  })

  describe.each(Object.entries(READS))('%s', (_, read) => {
    it("fails with three responses at the previous view's last block, and succeeds with four current ones", async () => {
      const three = [0, 1, 2].map((id) => lagging(endOfSecond, id, live(id)))
      await expect(read(clientOf(...three), 'third')).rejects.toMatchObject(NO_QUORUM)
      expect(await read(clientOf(...[0, 1, 2, 4].map(live)), 'third')).toMatchObject({ name: 'third' })
    })

    it('ignores responses from views older than the newest known view', async () => {
      const old = [0, 1, 2, 4].map((id) => lagging(endOfFirst, id, live(id)))
      await expect(read(clientOf(...old), 'second')).rejects.toMatchObject(NO_QUORUM)
      const informed = clientOf(...[0, 1, 2, 4].map((id) => liar(endOfFirst, id)))
      informed.light.follow(links())
      await expect(read(informed, 'second')).rejects.toMatchObject(NO_QUORUM)
    })
  })
})

describe('after the view has shrunk to four replicas,', () => {
  beforeAll(() => changeThenEnroll([{ kind: 'remove', replica: 5 }], [0, 1, 2, 4], 'fourth'))

  it.each(Object.entries(READS))('%s needs three responses again', async (_, read) => {
    expect(await read(clientOf(...[0, 1, 4].map(live)), 'fourth')).toMatchObject({ name: 'fourth' })
  })
})

it('a quorum read does not return state from a block that a known recovery discarded', async () => {
  const { replica, ledger } = network.get(0)
  const { networkId, views } = replica.context
  const old = views.current.view
  const keys = new Map(old.replicas.map(({ id }) => [id, testSigner(`recovered ${id}`).publicKey]))
  const base = await stand.record(urls[0] ?? '', 'lost')
  const recovery = await testRecovery({ networkId, ledger, old, keys, signers: [0, 1, 2] })
  await stand.enroll(stand.clientOf(network, [live(0)]), 'lost')
  const abandoned = await stand.record(urls[0] ?? '', 'lost')
  // The recovery becomes known during the read, after the abandoned block has been verified.
  const informing =
    (id: number): Address =>
    async (url, init) => {
      await setImmediate()
      expect(client.light.follow([recovery])).toBeUndefined()
      return lagging(base, id)(url, init)
    }
  const client = clientOf(liar(abandoned, 0), lagging(base, 1), informing(2), informing(4))
  client.light.follow(links())
  expect(await client.quorumState(stand.memberKey('lost'))).toMatchObject({ height: base.height, value: undefined })
})
