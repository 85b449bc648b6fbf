import { expect, it } from 'vitest'
import { membersOf } from '../../../src/apps/privacy/sums.ts'
import type { CohortRecord } from '../../../src/contracts/index.ts'
import type { EtalonClient } from '../../../src/entries/client.ts'
import { Distance } from '../../support/distance.ts'

const keyOf = (meter: string): string => `privacy/contributions/c/${meter}`
const STATE = new Map<string, object>([
  ...['a', 'b'].map((it) => [keyOf(it), {}] as const),
  ...['a', 'b', 'x'].map((it) => [`pki/instruments/${it}`, { instrument: it, type: 'meter', operator: 'o' }] as const),
])

/** The state is proven, but the list of keys is the word of one replica. */
function membersBy(listed: readonly string[]) {
  const keys = async (_: string, after?: string) => (after === undefined ? listed.map(keyOf) : [])
  const client = { keys, state: async (key: string) => ({ value: STATE.get(key) }) } as unknown as EtalonClient
  return membersOf(client, { cohort: 'c', contributions: 2 } as CohortRecord, 1)
}

it('the client lists the members of a cohort', async () => {
  expect((await membersBy(['a', 'b'])).map(({ instrument }) => instrument)).toEqual(['a', 'b'])
})

it.each(['a', 'a a', 'a x', 'b a'])(
  "the client rejects the member list '%s' from a replica if the cohort's real members are a and b",
  async (listed) => {
    await expect(membersBy(listed.split(' '))).rejects.toMatchObject({ code: 'client/unproven' })
  },
)

it('the client proves 250 members in 11 round trips, and keeps their order', async () => {
  const distance = new Distance()
  const meters = Array.from({ length: 250 }, (_, i) => `m-${1_000 + i}`)
  const all = meters.map(keyOf)
  const client = {
    keys: (_: string, after = '') => distance.answer(all.filter((it) => it > after).slice(0, 100)),
    state: (key: string) => distance.answer({ value: { instrument: key.split('/').at(-1) } }),
  } as unknown as EtalonClient
  const members = await membersOf(client, { cohort: 'c', contributions: 250 } as CohortRecord, 1)
  expect(members.map(({ instrument }) => instrument)).toEqual(meters)
  expect(distance).toMatchObject({ trips: 11, requests: 503 })
})
