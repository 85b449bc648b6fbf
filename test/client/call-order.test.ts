import { setImmediate } from 'node:timers/promises'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { type ClientOptions, EtalonClient, type ProvenReceipt, type Submitted } from '../../src/entries/client.ts'
import { InProcessNetwork, PATIENT, TEST_CLIENT, TEST_TOKEN } from '../support/in-process.ts'
import { problem } from '../support/stand-ins.ts'

/** The table "Order of calls" in docs/explanation/reads.md. */

let network: InProcessNetwork
const urls: string[] = []
const entry = (payload: string) => ({ category: 'test', subject: 'order', payload })
const clientOf = (options: Partial<ClientOptions> = {}) => {
  const { genesis } = network
  return new EtalonClient({
    genesis,
    urls,
    suite: nativeSuite,
    identity: network.identity(0),
    timeoutMs: 200_000,
    ...options,
  })
}
const placeOf = ({ sealed, index }: ProvenReceipt): number => sealed.header.height * 1_000_000 + index

beforeAll(async () => {
  network = await InProcessNetwork.start(4, PATIENT)
  for (const id of [0, 1]) urls.push(await network.serve(id))
})
afterAll(() => network.close())

it.each<[string, Partial<ClientOptions>]>([
  ['signed', {}],
  ['vouched', { identity: { organization: 'org0', client: TEST_CLIENT }, token: TEST_TOKEN }],
])(
  'a channel executes %s calls in submission order, even if they span several messages and one call is refused',
  async (_, options) => {
    const client = clientOf({ tokenUrls: urls.slice(0, 1), ...options })
    const REFUSED = 70
    const calls = Array.from({ length: 200 }, (_, i) =>
      client.encode('logbook', 'append', entry(`${i}`), i === REFUSED ? -60_000 : 300_000),
    )
    const transactions = await Promise.all(calls)
    const channel = await client.channel()
    const answers: Promise<Submitted>[] = []
    for (const [i, transaction] of transactions.entries()) {
      answers.push(channel.submit(transaction))
      if (i % 30 === 0) await setImmediate()
    }
    const outcomes = await Promise.all(answers)
    channel.close()
    expect(outcomes[REFUSED]).toMatchObject({ kind: 'refused', code: 'transaction/expired' })
    const places = outcomes.flatMap((it) => (it.kind === 'final' ? placeOf(it.proven) : []))
    expect(places).toHaveLength(199)
    expect(places).toEqual(places.toSorted((a, b) => a - b))
  },
)

it('a later call can overtake a retried call, unless the caller waits for the first receipt', async () => {
  let isBusy = (): boolean => false
  const client = clientOf({
    urls: urls.slice(0, 1),
    fetch: async (url, init) => {
      const isFirst = init.body instanceof Uint8Array && Buffer.from(init.body).includes('first')
      return isFirst && isBusy() ? problem('replica/busy', 429, { retryAfterMs: 1 }) : fetch(url, init)
    },
  })
  const submit = async (payload: string) => placeOf((await client.submit('logbook', 'append', entry(payload))).proven)

  isBusy = () => true
  const first = submit('first')
  const second = await submit('second')
  isBusy = () => false
  expect(await first).toBeGreaterThan(second)

  let refusals = 2
  isBusy = () => refusals-- > 0
  expect(await submit('first')).toBeLessThan(await submit('second'))
})
