import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { VIEWS_ANSWER_BYTES_MAX } from '../../../src/p2p/view-stream.ts'
import type { ViewLinkDocument } from '../../../src/protocol/codec/view-links.ts'
import { type ChangingNetwork, foundChanging, loseDisk, move, remove, via } from '../../support/changing-network.ts'
import { eventually } from '../../support/eventually.ts'
import { publicPartOf } from '../../support/real-network.ts'
import type { RealNode } from '../../support/real-node.ts'

const says = (node: RealNode, text: string) =>
  node.until(async () => (await node.health()).advice?.includes(text) === true, `says "${text}"`)

/** An API that gives the same answer to every request. */
async function serve(answer: string): Promise<string> {
  const server: Server = createServer((_request, response) => response.end(answer)).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => void server.close().closeAllConnections())
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

describe('V5: after the founders have left and a recovery has changed a transport key,', () => {
  let network: ChangingNetwork
  let first: RealNode
  let moved: RealNode
  let observer: RealNode
  let hasFailed = false

  beforeAll(async () => {
    hasFailed = true
    network = await foundChanging(2)
    const [one, other] = network.voters as [RealNode, RealNode]
    await Promise.all([one.start(), other.start()])
    observer = await network.addObserver()
    await network.admit(observer)
    first = await network.replace(one, {})
    // It knows only the founders, and the one that still runs tells it the rest.
    moved = await network.replace(other, {})
    await network.recover([moved])
    await move(moved)
    await Promise.all([first.start(), moved.configure(via(first)).start()])
    await network.settle()
    hasFailed = false
  })
  afterEach(async ({ task }) => {
    hasFailed ||= task.result?.state === 'fail'
    await loseDisk(observer)
    observer.configure({ peers: undefined, observer: {} })
  })
  afterAll(() => network.close(hasFailed))

  it("an observer that is given one voter's URL reaches all voters, including one that changed its address without announcing it", async () => {
    await observer.configure({ observer: { forwardTo: [first.url] } }).start()
    await network.settle([observer])

    // Its ledger is lost too, so it starts halfway, and only its own notes say where the voters are.
    await observer.stop()
    remove(observer, 'data/ledger', 'data/wal')
    await observer.configure({ observer: {} }).start()
    await network.settle([observer])
  })

  it('observers explain why they cannot join, and an admitted observer joins once its `peers` option is corrected and reloaded', async () => {
    const stranger = await network.addObserver()
    await Promise.all([observer.start(), stranger.configure(via(first)).start()])
    await says(observer, 'It reaches no voter of view 0: nmi (replica 0), notified (replica 1).')
    expect(observer.log.split('\n').filter((line) => line.startsWith('cannot join the network'))).toHaveLength(1)
    await says(stranger, `${first.address}: it closed the connection, probably because no vote has admitted`)
    await stranger.stop()

    observer.configure(via(moved)).reload()
    await network.settle([observer])
    expect(observer.log).not.toContain('need a restart')
  })

  it('an observer reports forged, stale and malformed view links, and joins once it has an honest source', async () => {
    const { links } = await first.get<{ links: ViewLinkDocument[] }>('/v1/views')
    const { peerId } = await publicPartOf(await network.addObserver())
    const forged = links.map((link) => ({ ...link, replicas: link.replicas.map((it) => ({ ...it, peerId })) }))
    const liar = await serve(JSON.stringify({ links: [links[0], ...forged.slice(1)] }))
    const stale = await serve(JSON.stringify({ links: links.slice(0, 1), addresses: ['/unix/x', 7] }))
    const broken = await serve('{"links":[null]}')
    const endless = await serve(' '.repeat(VIEWS_ANSWER_BYTES_MAX + 1))
    const forwardTo = [liar, stale, broken, endless]
    await observer.configure({ observer: { forwardTo } }).start()
    await says(observer, `${liar}: its view links are invalid (the header names a view other than 2)`)
    await says(observer, `${broken}: its answer is malformed`)
    await says(observer, `${endless}: its answer is too long`)
    await says(observer, 'the network has reached view 1.')

    observer.configure({ observer: { forwardTo: [...forwardTo, moved.url] } }).reload()
    await network.settle([observer])
  })

  it('a discovered address is used when the address in the `peers` option fails', async () => {
    const unused = network.nodes[0]?.address ?? ''
    await observer.configure({ peers: { ...via(first).peers, [moved.id]: [unused] } }).start()
    const isFound = (line: string) => line.startsWith('found a peer') && line.includes(moved.address)
    await eventually(() => observer.log.split('\n').some(isFound), 'the address is found')
    const { height } = await network.append()
    await observer.until(({ finalized }) => finalized >= height, 'catches up')
    await observer.until(({ connected }) => connected.includes(moved.id), 'connects to the voter that moved')
  })
})

it('V5: a replica that was offline while all voters were replaced installs a snapshot from voters that it has never seen', async () => {
  const config = { retainBlocks: 1, snapshotEveryBlocks: 2, pruneWaitMs: 0 }
  const network = await foundChanging(1, { config, parameters: { dedupWindowMs: 3_000 } })
  onTestFinished(({ task }) => network.close(task.result?.state === 'fail'))
  const [founder] = network.voters as [RealNode]
  await founder.start()
  const sleeper = (await network.addObserver()).configure({ observer: { allowSnapshots: true } })
  await network.admit(sleeper)
  await sleeper.start()
  await network.settle([sleeper])
  await sleeper.stop()
  const { finalized } = await founder.status()
  const successor = await network.replace(founder, {})
  await successor.until(async ({ oldest }) => (await network.append()) && oldest > finalized + 1, 'prunes')

  await sleeper.configure(via(successor)).start()
  await network.settle([sleeper])
  // The status shows the snapshot's height before the new view's log is synced.
  await expect.poll(() => sleeper.log, { timeout: 200_000 }).toContain('snapshot installed')
})
