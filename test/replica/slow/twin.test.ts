import { cpSync } from 'node:fs'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { freePorts } from '../../../src/node/cluster/local-ports.ts'
import { CounterMap } from '../../../src/node/monitoring/counters.ts'
import { TwinWatch } from '../../../src/replica/peering/twin-watch.ts'
import { InProcessNetwork, PATIENT, silent, until } from '../../support/in-process.ts'
import { addressAt, LONG_VALIDITY, RealNetwork } from '../../support/real-network.ts'
import type { RealNode } from '../../support/real-node.ts'

/** Two processes with one key (rule T5). */

describe('duplicate process detection', () => {
  const watched = (instances: readonly number[], pauseMs = 1_000): TwinWatch => {
    const watch = new TwinWatch({ self: 0, instance: 9 }, { counters: new CounterMap(), logger: silent })
    for (const [i, instance] of instances.entries()) watch.note(1, { instance, twins: [] }, i * pauseMs)
    return watch
  }

  it('reports a replica whose statuses keep alternating between two instance ids', () => {
    expect(watched([5, 6, 5, 6]).twins(4_000)).toEqual([])
    const twins = watched([5, 6, 5, 6, 5]).twins(5_000)
    expect(new Set(twins.map(({ instance }) => instance))).toEqual(new Set([5, 6]))
    expect(twins.map(({ replica }) => replica)).toEqual([1, 1])
  })

  it("does not mistake a restarted replica's newest process for a duplicate, even if old frames arrive late", () => {
    expect(watched([1, 2, 1, 2, 3, 4, 5, 6, 7]).twins(9_000)).toEqual([])
    // Four late frames raise a report, but it names only processes that have ended.
    expect(watched([1, 2, 1, 2, 3, 4, 3, 4, 5, 6, 7]).twins(11_000)).toEqual([
      { replica: 1, instance: 4 },
      { replica: 1, instance: 3 },
    ])
    expect(watched([1, 2, 3, 4, 5, 6, 7, 8]).twins(8_000)).toEqual([])
    expect(watched([0, 0, 0]).twins(3_000)).toEqual([])
  })

  it('stops reporting a duplicate a minute after the instance ids last alternated', () => {
    expect(watched([5, 6, 5, 6, 5]).twins(70_000)).toEqual([])
  })

  it('counts a twin report only if it is recent, comes from a member, and names the current instance of this replica', () => {
    const watch = new TwinWatch({ self: 0, instance: 9 }, { counters: new CounterMap(), logger: silent })
    const members = new Set([0, 1, 2, 3])
    watch.note(1, { instance: 1, twins: [{ replica: 0, instance: 8 }] }, 0)
    watch.note(2, { instance: 2, twins: [{ replica: 3, instance: 9 }] }, 0)
    watch.note(7, { instance: 7, twins: [{ replica: 0, instance: 9 }] }, 0)
    expect(watch.reporters(members, 0)).toBe(0)
    watch.note(1, { instance: 1, twins: [{ replica: 0, instance: 9 }] }, 0)
    watch.note(1, { instance: 1, twins: [{ replica: 0, instance: 9 }] }, 0)
    expect(watch.reporters(members, 0)).toBe(1)
    watch.note(3, { instance: 3, twins: [{ replica: 0, instance: 9 }] }, 0)
    expect(watch.reporters(members, 0)).toBe(2)
    watch.note(3, { instance: 3, twins: [] }, 0)
    expect(watch.reporters(members, 0)).toBe(1)
    expect(watch.reporters(members, 6_000)).toBe(0)
  })
})

describe('T5: after a view change, a process that was reported as a duplicate', () => {
  /** Makes the peers report replica 3 until it abstains, and then removes replica 4 from the view. */
  async function reportThenChangeView(options = {}) {
    const network = new InProcessNetwork(5, PATIENT, { window: 2 })
    onTestFinished(() => network.close())
    const { note } = TwinWatch.prototype
    const reporting = vi.spyOn(TwinWatch.prototype, 'note').mockImplementation(function (from, status, nowMs) {
      note.call(this, from, { ...status, twins: [{ replica: 3, instance: 7 }] }, nowMs)
    })
    onTestFinished(() => reporting.mockRestore())
    await Promise.all([0, 1, 2, 3, 4].map((id) => network.start(id, id === 3 ? { ...options, instance: 7 } : {})))
    await until(() => network.get(3).replica.status().silent === 'twin', 'replica 3 abstains')
    reporting.mockRestore()
    // Reports that linger would make the new core abstain again.
    const reporters = vi.spyOn(TwinWatch.prototype, 'reporters').mockReturnValue(0)
    onTestFinished(() => reporters.mockRestore())
    await network.changeView([{ kind: 'remove', replica: 4 }], [0, 1, 2, 3, 4])
    await until(() => network.get(3).replica.status().view === 1, 'replica 3 enters the next view')
    await network.append(0, 'in the next view')
    await network.written([0, 3])
    return network
  }

  it('still abstains, and votes again only once it is restarted', async () => {
    const network = await reportThenChangeView()
    expect(network.get(3).replica.status().silent).toBe('twin')
    await network.stop(3)
    const { replica } = await network.start(3)
    await until(() => replica.status().silent === undefined, 'replica 3 votes again')
  })

  it('remembers across a restart that it had also lost its disk', async () => {
    const network = await reportThenChangeView({ abstains: true })
    await network.stop(3)
    const { replica } = await network.start(3)
    expect(replica.status().silent).toBe('lost')
  })
})

/** Returns a second node with the key of a replica, on a copy of its data folder. */
async function twinOf(node: RealNode): Promise<RealNode> {
  const [p2p, port] = await freePorts(2)
  cpSync(node.path('data'), node.path('twin'), { recursive: true })
  cpSync(node.configPath, node.path('twin.json'))
  const listen = [addressAt(p2p)]
  // With the address that the others know, it would find the first process and refuse to start.
  const changes = { data: 'twin', listen, peers: { [node.id]: listen }, api: { host: '127.0.0.1', port } }
  return node.network.add(node.path('twin.json'), node.organization).configure(changes)
}

describe('two processes with the same replica key', () => {
  let network: RealNetwork

  beforeEach(async () => {
    network = await RealNetwork.start(4, LONG_VALIDITY)
  })

  afterEach(async () => {
    await network.close()
  })

  const status = (id: number) => network.node(id).parts.replica.status()
  const health = async (id: number) => await fetch(`${network.node(id).parts.url}/v1/health`)

  it('both abstain and are reported by their peers, and the replica votes again once it is restarted as a single process', async () => {
    const before = await network.node(0).appendDirectly('before')
    const second = await twinOf(network.node(3))
    const twin = await second.start()
    await until(() => status(3).silent === 'twin', 'the first one is silent')
    expect(twin.replica.status().silent).toBeDefined()
    // The others dial the address in the view, so the second process hears nothing from them.
    await until(
      () => /Another process is probably using its key/.test(twin.replica.network().advice ?? ''),
      'it is told',
    )
    await until(() => [0, 1, 2].filter((id) => status(id).twins.includes(3)).length >= 2, 'the others report it')
    expect((await health(3)).status).toBe(503)
    expect(await (await health(3)).text()).toMatch(/start that one alone/)
    // The other three continue.
    const height = await network.node(0).appendDirectly('meanwhile')
    expect(height).toBeGreaterThan(before)
    await second.stop()
    await network.stop(3)
    await network.start(3)
    await until(() => status(3).silent === undefined, 'it votes again')
  })
})
