import { setMaxListeners } from 'node:events'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { EtalonClient } from '../../../../src/entries/client.ts'
import { HeightGate, WAITING_READS_MAX } from '../../../../src/node/api/height-gate.ts'
import type { SealedHeader } from '../../../../src/protocol/types/index.ts'
import type { FinalBlock, ReplicaStatus } from '../../../../src/replica/index.ts'
import { expectProblem } from '../../../support/http.ts'
import { InProcessNetwork, until } from '../../../support/in-process.ts'

let network: InProcessNetwork
let urls: string[]
beforeEach(async () => {
  network = await InProcessNetwork.start(4)
  urls = await Promise.all([0, 1, 2, 3].map((id) => network.serve(id)))
})
afterEach(async () => {
  vi.unstubAllGlobals()
  await network.close()
})

const KEY = 'identity/organizations/org2'
const LATE = 'identity/members/org0/late'
const clientOf = (addresses: readonly string[], more: { readonly readYourWrites?: boolean } = {}) =>
  new EtalonClient({
    genesis: network.genesis,
    urls: addresses,
    identity: network.identity(0, 'admin'),
    suite: nativeSuite,
    timeoutMs: 200_000,
    ...more,
  })

const enrol = (client: EtalonClient) => {
  const publicKey = network.genesis.replicas[1]?.consensusKey ?? ''
  return client.submit('identity', 'enroll', { name: 'late', keyType: 'ed25519', publicKey, kind: 'client' })
}

/** Prevents a replica from learning the decisions of the others. */
const cutOff = (id: number) => {
  for (const other of [0, 1, 2, 3]) if (other !== id) network.network.disconnect(id, other)
}

/** Repeats a read after which a replica gave up waiting, as it does on a slow machine. */
async function patiently<T>(read: () => Promise<T>): Promise<T> {
  try {
    return await read()
  } catch (error) {
    if ((error as { readonly code?: string }).code !== 'read/behind') throw error
    return await patiently(read)
  }
}

describe('reads with minHeight', () => {
  it('are answered once the height is final, with that height or a later one', async () => {
    const reader = clientOf([urls[3] ?? ''])
    const waiting = patiently(() => reader.state(KEY, { minHeight: 2 }))
    const query = patiently(async () => {
      const response = await fetch(`${urls[3]}/v1/query/identity/organizations?minHeight=2`, { method: 'POST' })
      const answer = await response.json()
      return response.ok ? answer : Promise.reject(answer)
    })
    await network.append(0, 'one')
    await network.append(0, 'two')
    expect((await waiting).height).toBeGreaterThanOrEqual(2)
    expect((await query).height).toBeGreaterThanOrEqual(2)
    const receipt = await clientOf(urls).submit('logbook', 'append', { category: 'c', subject: 's', payload: 'p' })
    const again = await patiently(() => reader.receipt(receipt.transaction, { minHeight: receipt.height }))
    expect(again.height).toBe(receipt.height)
  })

  it('fail with 503 and a retry delay if the height is not reached', async () => {
    await network.append(0, 'one')
    const paths = [`/v1/state/${encodeURIComponent(KEY)}`, `/v1/transactions/${'00'.repeat(32)}`]
    const answers = paths.map((path) => fetch(`${urls[0]}${path}?minHeight=999`))
    for (const answer of answers) {
      const { retryAfterMs } = await expectProblem(await answer, 503, 'read/behind')
      expect(retryAfterMs).toBe(1_000)
    }
    await expectProblem(await fetch(`${urls[0]}${paths[0]}?minHeight=-1`), 400, 'api/invalid-request')
  })

  it('let a client read its own writes, by requesting the height of its last receipt', async () => {
    const writer = clientOf([urls[0] ?? '', urls[1] ?? ''], { readYourWrites: true })
    const receipt = await enrol(writer)
    const asked: string[] = []
    const real = fetch
    vi.stubGlobal('fetch', (...request: Parameters<typeof fetch>) => {
      asked.push(String(request[0]))
      return real(...request)
    })
    const { height, value } = await writer.state(LATE)
    expect(asked[0]).toMatch(new RegExp(`minHeight=${receipt.height}$`))
    expect(height).toBeGreaterThanOrEqual(receipt.height)
    expect(value).toMatchObject({ name: 'late' })
    await writer.query('identity', 'organizations', {})
    expect(asked[1]).toContain(`minHeight=${receipt.height}`)
  })

  it('are rejected by the client if the replica responds with state from a lower height', async () => {
    await network.append(0, 'one')
    const real = fetch
    vi.stubGlobal('fetch', (url: string, init: RequestInit) => real(url.replace(/\?minHeight=.*/, ''), init))
    await expect(clientOf([urls[0] ?? '']).state(KEY, { minHeight: 50 })).rejects.toMatchObject({
      code: 'client/unproven',
    })
  })
})

describe('a quorum read', () => {
  it('gets responses from at least three of four replicas, even if one replica is unreachable', async () => {
    await enrol(clientOf(urls))
    const { height, value, replicas } = await clientOf(urls).quorumState(LATE)
    expect(value).toMatchObject({ name: 'late' })
    expect(height).toBeGreaterThan(0)
    expect(replicas.length).toBeGreaterThanOrEqual(3)
    const withoutOne = await clientOf([...urls.slice(0, 3), 'http://127.0.0.1:1']).quorumState(LATE)
    expect(withoutOne.replicas).toEqual([0, 1, 2])
  })

  it('sees an acknowledged write even if one replica has not received it', async () => {
    await until(() => network.get(0).replica.status().connected.length === 3, 'connected')
    await network.append(0, 'before')
    await until(() => network.get(3).ledger.tip().header.height >= 1, 'the first block everywhere')
    cutOff(3)
    const receipt = await enrol(clientOf([urls[0] ?? '']))
    expect(network.get(3).ledger.get(LATE)).toBeUndefined()
    const { height, value } = await clientOf([...urls].reverse()).quorumState(LATE)
    expect(height).toBeGreaterThanOrEqual(receipt.height)
    expect(value).toMatchObject({ name: 'late' })
  })

  it('counts only proven responses from members, and each replica only once', async () => {
    await enrol(clientOf(urls))
    const once = clientOf([urls[0] ?? '', urls[0] ?? '', urls[1] ?? ''])
    await expect(once.quorumState(LATE)).rejects.toMatchObject({ code: 'client/no-quorum' })
    const real = fetch
    const tampered = (change: (answer: Record<string, unknown>) => void) =>
      vi.stubGlobal('fetch', async (...request: Parameters<typeof fetch>) => {
        const answer = (await (await real(...request)).json()) as Record<string, unknown>
        if (String(request[0]).startsWith(urls[1] ?? '-')) change(answer)
        return new Response(JSON.stringify(answer))
      })
    for (const lie of [{ replica: 7 }, { replica: 0 }, { value: btoa('{}') }]) {
      tampered((answer) => Object.assign(answer, lie))
      await expect(clientOf(urls.slice(0, 3)).quorumState(LATE)).rejects.toMatchObject({ code: 'client/no-quorum' })
    }
  })
})

/** The parts of a replica and its ledger that the gate uses. */
function stubbed(now: { height: number; executed: number; finalized: number }) {
  return {
    now,
    status: () => ({ executed: now.executed, finalized: now.finalized }) as ReplicaStatus,
    readIndex: () => now.executed,
    tip: () => ({ header: { height: now.height } }) as SealedHeader,
  }
}

describe('reads that wait for a block', () => {
  it('are answered once the last final block is written, even if no further block becomes final', async () => {
    const chain = stubbed({ height: 1, executed: 3, finalized: 2 })
    const gate = new HeightGate({ flush() {}, onFinal: () => () => undefined, ...chain }, chain)
    let done = false
    const read = gate.written().then(() => {
      done = true
    })
    await new Promise((next) => setTimeout(next, 30))
    expect(done).toBe(false)
    chain.now.height = 2
    await read
    gate.close()
  })

  it('are answered once the speculatively executed blocks are final or rolled back, if they belong to a quorum read', async () => {
    for (const end of [{ height: 3 }, { executed: 2 }]) {
      const chain = stubbed({ height: 1, executed: 3, finalized: 1 })
      const gate = new HeightGate({ flush() {}, onFinal: () => () => undefined, ...chain }, chain)
      await gate.written()
      let done = false
      const read = gate.settled().then(() => {
        done = true
      })
      chain.now.executed = 5
      chain.now.height = 2
      await new Promise((next) => setTimeout(next, 30))
      expect(done).toBe(false)
      Object.assign(chain.now, end)
      await read
      gate.close()
    }
  })

  it('are limited in number, and each is answered once its height is reached', async () => {
    const listeners = new Set<(block: FinalBlock) => void>()
    const onFinal = (listener: (block: FinalBlock) => void) => {
      listeners.add(listener)
      return () => listeners.delete(listener)
    }
    const chain = stubbed({ height: 1, executed: 1, finalized: 1 })
    const gate = new HeightGate({ flush() {}, onFinal, ...chain }, chain)
    const reads = Array.from({ length: WAITING_READS_MAX }, (_, i) => gate.reached(2 + (i % 2), 'read/behind'))
    expect(gate.size).toBe(WAITING_READS_MAX)
    await expect(gate.reached(9, 'read/behind')).rejects.toMatchObject({ code: 'replica/busy' })
    await gate.reached(1, 'read/behind')
    chain.now.height = 2
    for (const listener of listeners) listener({} as FinalBlock)
    await Promise.all(reads.filter((_, i) => i % 2 === 0))
    expect(gate.size).toBe(WAITING_READS_MAX / 2)
    gate.close()
    const outcomes = await Promise.all(reads.map((read) => read.catch(({ code }) => code)))
    expect(outcomes).toEqual(reads.map((_, i) => (i % 2 === 0 ? undefined : 'read/behind')))
    expect(listeners.size).toBe(0)
  })

  it('do not hold up transactions, even if there are also event streams that nobody reads', async () => {
    await network.append(0, 'first')
    const controller = new AbortController()
    setMaxListeners(0, controller.signal)
    const path = `${urls[0]}/v1/state/${encodeURIComponent(KEY)}?minHeight=100000`
    const reads = Array.from({ length: 2_000 }, () =>
      fetch(path, { signal: controller.signal }).then(
        (response) => response.status,
        () => 0,
      ),
    )
    // Readers that send requests and never read a response.
    const streams = Array.from({ length: 50 }, () =>
      fetch(`${urls[0]}/v1/events?from=1`, { signal: controller.signal }).catch(() => undefined),
    )
    for (let i = 0; i < 20; i++) expect(await network.append(0, `entry ${i}`)).toMatchObject({ kind: 'final' })
    // Until then, reads were only refused or timed out.
    controller.abort()
    const statuses = new Set(await Promise.all(reads))
    expect([...statuses].every((status) => [0, 429, 503].includes(status))).toBe(true)
    await Promise.all(streams)
  })
})
