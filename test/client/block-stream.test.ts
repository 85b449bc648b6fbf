import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { RETRY_MS } from '../../src/client/reads/block-stream.ts'
import { type ClientClock, machineClock } from '../../src/client/transport/environment.ts'
import { EtalonClient } from '../../src/entries/client.ts'
import { blockAt, GENESIS } from '../support/recorded.ts'
import { problem, recordedAnswer } from '../support/recorded-replica.ts'

type Replica = (url: string, init: RequestInit) => Response | Promise<Response>

const whole: Replica = (url) => recordedAnswer(url, 1, 80)
const pruned: Replica = (url) => recordedAnswer(url, 5, 80)
const away: Replica = () => Promise.reject(new Error('away'))
const limited: Replica = () => problem('api/too-many-requests', 429)

function atFirst(requests: number, replica: Replica): Replica {
  let asked = 0
  return (url, init) => (asked++ < requests ? replica : whole)(url, init)
}

/** Skips the pauses, and has no timeouts. */
const clock: ClientClock = {
  ...machineClock,
  after: (ms, callback) => (ms === RETRY_MS ? machineClock.after(0, callback) : () => undefined),
}

const clientOf = (...replicas: Replica[]) =>
  new EtalonClient({
    genesis: GENESIS,
    urls: replicas.map((_, i) => `http://replica.invalid:${i}`),
    suite: nativeSuite,
    clock,
    fetch: async (url, init) => (replicas[Number(new URL(url).port)] as Replica)(url, init),
  })

/** Returns the heights, followed by the code of an error. */
async function read(blocks: AsyncIterable<{ height: number }>, most = 100): Promise<unknown[]> {
  const found: unknown[] = []
  try {
    for await (const { height } of blocks) if (found.push(height) === most) break
  } catch (error) {
    found.push((error as { code: string }).code)
  }
  return found
}

describe('client.blocks', () => {
  it.each([
    [{ from: 2, to: 9, ahead: 3 }, [2, 3, 4]],
    [{ from: 2, to: 3 }, [2, 3]],
    [{ from: 64, ahead: 4 }, [66, 64, 65, 66]],
  ])('prefetches only final blocks within the requested range: %j', async (options, expected) => {
    const asked: number[] = []
    const counting: Replica = (url) => {
      if (url.includes('/blocks/')) asked.push(Number(new URL(url).searchParams.get('minHeight')))
      return recordedAnswer(url, 1, 66)
    }
    expect(await read(clientOf(counting).blocks(options), 1)).toEqual([options.from])
    expect(asked).toEqual(expected)
  })

  it.each([
    ['one replica has the blocks', [pruned, pruned, away, whole], [1, 2, 3]],
    ['all replicas have pruned the blocks', [pruned, pruned], ['block/pruned']],
    [
      'one replica is offline, and all others have pruned the blocks',
      [away, pruned, pruned, pruned],
      ['client/unreachable'],
    ],
    ['requests are rate-limited for a while', [atFirst(9, limited), pruned], [1, 2, 3]],
    ['requests are always rate-limited', [limited], ['api/too-many-requests']],
    ['the last block is not final', [(url: string) => recordedAnswer(url, 1, 2)], [1, 2, 'read/behind']],
  ])('gives the expected blocks or error if %s', async (_, replicas, expected) => {
    expect(await read(clientOf(...replicas).blocks({ from: 1, to: 3 }))).toEqual(expected)
  })

  it('waits for an offline replica that has the blocks if `wait` is set, and reports the outage once', async () => {
    const outages: unknown[] = []
    const client = clientOf(pruned, pruned, pruned, atFirst(9, away))
    const blocks = client.blocks({ from: 1, to: 2, wait: true, onOutage: (error) => outages.push(error?.message) })
    expect(await read(blocks)).toEqual([1, 2])
    expect(outages).toEqual([expect.stringMatching(/:3 does not answer.*pruned/), undefined])
    expect(await read(clientOf(pruned).blocks({ from: 1, wait: true }))).toEqual(['block/pruned'])
  })

  it('starts at the next block by default, and waits for that block', async () => {
    const quiet = atFirst(6, (url) => recordedAnswer(url, 1, 7))
    expect(await read(clientOf(quiet, away).blocks({}), 2)).toEqual([8, 9])
  })

  it('fails if `previousHash` does not match the preceding block, as happens after a recovery', async () => {
    const above = (height: number) =>
      read(clientOf(whole).blocks({ from: 3, to: 3, previousHash: blockAt(height).hash }))
    expect([await above(2), await above(1)]).toEqual([[3], ['block/left-behind']])
  })

  it('aborts its requests when the signal fires', async () => {
    const stop = new AbortController()
    const silent: Replica = (_, { signal }) =>
      new Promise((_, reject) => {
        signal?.addEventListener('abort', reject)
        setImmediate(() => stop.abort())
      })
    expect(await read(clientOf(silent).blocks({ from: 1, to: 9, signal: stop.signal }))).toEqual([])
  })

  it.each([{ from: 0 }, { to: 1.5 }, { ahead: 0 }, { ahead: 65 }])(
    'refuses the invalid options %j',
    async (options) => {
      expect(await read(clientOf(whole).blocks(options))).toEqual(['client/bad-arguments'])
    },
  )

  it('retries during an outage if it is given a start height instead of options, unless the other replicas have pruned the block', async () => {
    expect(await read(clientOf(atFirst(3, away)).blocks(1), 2)).toEqual([1, 2])
    expect(await read(clientOf(away, pruned, pruned, pruned).blocks(1))).toEqual(['block/pruned'])
  })
})
