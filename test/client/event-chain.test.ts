import { describe, expect, it } from 'vitest'
import { type EtalonClient, eventsOfChain, measuringLog } from '../../src/entries/client.ts'

/**
 * docs/explanation/contracts/measuring.md, "Systems and their event log": a reader that goes backwards detects missing
 * and inserted events.
 */

interface Event {
  readonly name: string
  readonly data: Readonly<Record<string, unknown>>
}

const event = (counter: number, previous: string | null, system = 's'): Event => ({
  name: 'measuring/measured',
  data: { system, counter, previous },
})

/** Three events in the transactions a, b and c, with one change each. */
function clientOf(changes: Readonly<Record<string, readonly Event[]>> = {}, end: unknown = { counter: 3, last: 'c' }) {
  const receipts: Readonly<Record<string, readonly Event[]>> = {
    a: [event(1, null)],
    b: [event(2, 'a')],
    c: [{ name: 'measuring/approved', data: {} }, event(3, 'b')],
    ...changes,
  }
  const client: Pick<EtalonClient, 'state' | 'receipt'> = {
    state: async () => ({ height: 9, value: end ?? undefined }),
    receipt: async (id) => ({ transaction: id, timeMs: 1, events: receipts[id] ?? [] }) as never,
  }
  return client as EtalonClient
}

async function read(client: EtalonClient): Promise<readonly string[]> {
  const ids: string[] = []
  const { key, place } = measuringLog('s')
  for await (const { receipt } of eventsOfChain(client, { key, place })) ids.push(receipt.transaction)
  return ids
}

describe('eventsOfChain', () => {
  it("walks back from the chain's head in the state to the first event", async () => {
    expect(await read(clientOf())).toEqual(['c', 'b', 'a'])
    expect(await read(clientOf({}, null))).toEqual([])
  })

  it('finds several events in one transaction', async () => {
    expect(await read(clientOf({ c: [event(3, 'b'), event(4, 'c')] }, { counter: 4, last: 'c' }))).toEqual([...'ccba'])
  })

  it.each<[string, EtalonClient]>([
    ['a skipped event', clientOf({ c: [event(3, 'a')] })],
    ['a chain that ends early', clientOf({ b: [event(2, null)] })],
    ['a receipt without the event', clientOf({ b: [] })],
    ['an event of another chain', clientOf({ b: [event(2, 'a', 'other')] })],
    ['a chain head that points to an older event', clientOf({}, { counter: 3, last: 'b' })],
    [
      'a malformed event counter',
      clientOf({ b: [{ name: 'measuring/measured', data: { system: 's', counter: '2', previous: 'a' } }] }),
    ],
  ])('detects %s', async (_, client) => {
    await expect(read(client)).rejects.toMatchObject({ code: 'client/unproven' })
  })
})
