import { describe, expect, it } from 'vitest'
import { EtalonClient } from '../../src/entries/client.ts'
import { testGenesis } from '../support/in-process.ts'

const ANSWER = (): Response => Response.json({ height: 1, value: 7 })
const busy = (retryAfterMs: number) => (): Response =>
  Response.json({ code: 'replica/busy', detail: 'busy', retryAfterMs }, { status: 429 })
const REFUSAL = (): Response => Response.json({ code: 'probe/no', detail: 'no' }, { status: 422 })

/** Returns a client of one replica that gives these answers and then repeats the last, and the pauses of the client. */
function clientOf(...answers: readonly (() => Response)[]) {
  const pauses: number[] = []
  const nowMs = (): number => pauses.reduce((sum, ms) => sum + ms, 0)
  const after = (ms: number, callback: () => void): (() => void) => {
    // The timeouts of requests never fire.
    if (ms > 1_000) return () => undefined
    pauses.push(ms)
    queueMicrotask(callback)
    return () => undefined
  }
  let asked = 0
  const fetch = async (url: string): Promise<Response> =>
    url.includes('/v1/views') ? Response.json({ view: 0, links: [] }) : (answers[asked++] ?? answers.at(-1) ?? ANSWER)()
  const clock = { nowMs, monotonicMs: nowMs, after }
  const client = new EtalonClient({ genesis: testGenesis(1), urls: ['http://replica'], timeoutMs: 3_500, clock, fetch })
  return { client, pauses }
}

describe.each(['query', 'confirmedQuery'] as const)('%s', (method) => {
  const ask = (client: EtalonClient): Promise<unknown> => client[method]('probe', 'ask', {})

  it('waits for the delay that a busy replica requests, but for at least 50 ms', async () => {
    const { client, pauses } = clientOf(busy(1_000), busy(0), ANSWER)
    expect(await ask(client)).toEqual(method === 'query' ? 7 : expect.objectContaining({ value: 7 }))
    expect(pauses).toEqual([1_000, 50])
  })

  it('stops retrying a busy replica before the timeout expires', async () => {
    const { client, pauses } = clientOf(busy(1_000))
    await expect(ask(client)).rejects.toMatchObject({ code: method === 'query' ? 'replica/busy' : 'client/no-quorum' })
    expect(pauses).toEqual([1_000, 1_000, 1_000])
  })

  it('does not retry after a refusal', async () => {
    const { client, pauses } = clientOf(REFUSAL, ANSWER)
    await expect(ask(client)).rejects.toMatchObject({ code: 'probe/no' })
    expect(pauses).toEqual([])
  })
})
