import { afterAll, afterEach, beforeAll, describe, expect, expectTypeOf, it, vi } from 'vitest'
import { defineContract } from '../../../src/contracts/index.ts'
import { type Network, type Node, type NodeStatus, startNetwork } from '../../../src/index.ts'
import { Replica } from '../../../src/replica/index.ts'
import { silent } from '../../support/in-process.ts'

const idle = defineContract({
  name: 'idle',
  methods: { touch: { handler: () => 1 } },
  queries: { look: { handler: () => 1 } },
})
const PATIENT = { timeout: 60_000 }

let network: Network
let voter: Node
let observer: Node

beforeAll(async () => {
  network = await startNetwork({ replicas: 2, observers: 1, contracts: [idle], logger: silent })
  voter = network.nodes[0]
  observer = network.observers[0] as Node
})
afterEach(() => void vi.restoreAllMocks())
afterAll(() => network?.stop())

/** Only the clock readings always differ between two calls. */
const withoutClocks = ({ timeMs, peers, scrub, ...rest }: NodeStatus) => ({
  ...rest,
  timeMs: typeof timeMs,
  scrub: { ...scrub, ageMs: typeof scrub?.ageMs },
  peers: peers.map((peer) => ({ ...peer, silentForMs: typeof peer.silentForMs })),
})

const expectAgreement = (node: Node, expected: object): Promise<void> =>
  vi.waitFor(async () => {
    const overHttp = await (await fetch(`${node.url}/v1/status`)).json()
    expect(withoutClocks(node.replica.status())).toStrictEqual(withoutClocks(overHttp))
    expect(overHttp).toMatchObject(expected)
  }, PATIENT)

describe('the status of an embedded node', () => {
  it('matches GET /v1/status on both a voter and an observer', async () => {
    await voter.contract(idle).touch()
    await expectAgreement(voter, { quorum: 'present', voting: 2, votesNeeded: 2, added: {}, peers: [{ replica: 1 }] })
    await expectAgreement(observer, { quorum: 'present', observer: { lagMs: 0 }, silent: 'following' })
    expectTypeOf(voter.replica.status().quorum).toEqualTypeOf<'present' | 'forming' | 'lost'>()
  })

  it('includes every field of Replica.status() unchanged', () => {
    const own = vi.spyOn(Replica.prototype, 'status')
    // An observer has `silent`, which the view of the network uses for something else.
    const status = observer.replica.status()
    expect(status).toEqual({ ...status, ...own.mock.results[0]?.value })
  })

  it('is computed only on request, not while serving calls, queries or blocks', async () => {
    const releases = vi.spyOn(Replica.prototype, 'releases')
    const next = voter.blocks().next()
    await voter.contract(idle).touch()
    await voter.contract(idle).look()
    await next
    expect(releases).not.toHaveBeenCalled()
    voter.replica.status()
    expect(releases).toHaveBeenCalledOnce()
  })

  it('does not break the other methods of node.replica', () => {
    expect(voter.replica.evidence()).toEqual([])
  })

  it('reports a missing quorum, and is still available after the node has stopped', async () => {
    const other = network.nodes[1] as Node
    await other.stop()
    expect(other.replica.status()).toMatchObject({ health: 'stopped', replica: 1 })
    const silentMembers = [{ replica: 1, why: 'away' }]
    await expectAgreement(voter, { health: 'running', quorum: 'forming', voting: 1, silentMembers })
    await expectAgreement(observer, { quorum: 'forming', observer: {} })
  })
})
