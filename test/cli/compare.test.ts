import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { setTimeout } from 'node:timers/promises'
import { afterEach, describe, expect, it } from 'vitest'
import { compare } from '../../src/apps/operations/compare-replicas.ts'

const servers: Server[] = []
afterEach(async () => {
  await Promise.all(servers.splice(0).map((server) => new Promise((resolve) => server.close(resolve))))
})

/** Answers like a replica. It does not know blocks that it lacks. */
async function replica(finalized: number, blocks: Record<number, string>, delayMs = 0): Promise<{ url: string }> {
  const server = createServer(async (request, response) => {
    const height = Number(/^\/v1\/blocks\/(\d+)$/.exec(request.url ?? '')?.[1])
    const hash = blocks[height]
    const status = request.url === '/v1/status'
    if (status) await setTimeout(delayMs)
    response.statusCode = status || hash !== undefined ? 200 : 404
    response.setHeader('connection', 'close')
    response.end(JSON.stringify(status ? { finalized } : hash === undefined ? { code: 'block/unknown' } : { hash }))
  })
  servers.push(server)
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` }
}

const settled = async (...replicas: Promise<{ url: string }>[]) => await compare(await Promise.all(replicas), 0)
const gone = Promise.resolve({ url: 'http://127.0.0.1:9' })

describe('the comparison of replicas', () => {
  it('compares blocks at the greatest height that all replicas have reached', async () => {
    const blocks = { 4: 'a', 5: 'b' }
    expect(await settled(replica(5, blocks), replica(4, { 4: 'a' }), replica(5, blocks))).toEqual({
      finalizedHeight: 4,
      divergent: 0,
    })
  })

  it('counts a replica as divergent if it has a different block', async () => {
    const others = [replica(3, { 3: 'a' }), replica(3, { 3: 'a' })]
    expect(await settled(...others, replica(3, { 3: 'b' }))).toMatchObject({ divergent: 1 })
  })

  it('counts a missing block as a divergence, even if it is missing on every replica', async () => {
    expect(await settled(replica(3, { 3: 'a' }), replica(3, {}))).toMatchObject({ divergent: 1 })
    expect(await settled(replica(3, {}), replica(3, {}), replica(3, {}))).toMatchObject({ divergent: 2 })
  })

  it('counts unresponsive replicas as divergent, and takes the height from the responsive ones', async () => {
    expect(await settled(replica(3, { 3: 'a' }), replica(3, { 3: 'a' }), gone)).toEqual({
      finalizedHeight: 3,
      divergent: 1,
    })
    expect(await settled(gone, gone)).toEqual({ finalizedHeight: 0, divergent: 2 })
  })

  it('does not count a replica as divergent just because it responds slowly', async () => {
    expect(await settled(replica(3, { 3: 'a' }), replica(3, { 3: 'a' }, 2_200))).toMatchObject({ divergent: 0 })
  })

  it('reports height 0 and no divergence if the replicas have no blocks yet', async () => {
    expect(await settled(replica(0, {}), replica(0, {}))).toEqual({ finalizedHeight: 0, divergent: 0 })
  })
})
