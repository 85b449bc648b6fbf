import { expect, it } from 'vitest'
import { utf8 } from '../../src/base/bytes.ts'
import { DAY_MS } from '../../src/base/units.ts'
import { governanceKeys } from '../../src/contracts/governance/records.ts'
import { awaitedVotes, VoteNotices } from '../../src/replica/status/awaited-votes.ts'

/** Returns the parts of a replica whose state has these open proposals, and a view with the voters `a` and `b`. */
function replicaOf(organization, ...proposals) {
  const records = proposals.map((it, id) => ({ id, approvals: [], rejections: [], ...it }))
  const values = new Map<string, unknown>([
    [governanceKeys.register, { view: 0, open: records.map(({ id, expiresMs }) => ({ id, expiresMs })) }],
    [governanceKeys.view(0), { replicas: [{ organization: 'a' }, { organization: 'b' }] }],
    ...records.map((it) => [governanceKeys.proposal(it.id), it] as const),
  ])
  const get = (key) => (values.has(key) ? utf8(JSON.stringify(values.get(key))) : undefined)
  const logged: string[] = []
  const logger = { warn: ({ proposal }, text) => logged.push(`${proposal} ${/awaits|expires soon/.exec(text)}`) }
  return {
    context: { organization },
    execution: { chain: { finalState: { get } } },
    intake: { submissions: { timeMs: 0 } },
    logger,
    logged,
  }
}

it('lists the proposals that a voter has not voted on, soonest expiry first, until they expire', () => {
  const proposals = [
    { expiresMs: 9, approvals: ['b'] },
    { expiresMs: 9, approvals: ['a'] },
    { expiresMs: 9, rejections: ['a'] },
    { expiresMs: 5 },
  ]
  const replica = replicaOf('a', ...proposals)
  const at = (timeMs) =>
    awaitedVotes({ ...replica, intake: { submissions: { timeMs } } }).map(({ proposal }) => proposal)
  expect([at(5), at(6), at(10)]).toEqual([[3, 0], [0], []])
  expect(awaitedVotes(replicaOf('without-replica', ...proposals))).toEqual([])
})

it('logs a proposal once, and again a day before it expires, or in the last quarter of a short period', () => {
  const replica = replicaOf('a', { expiresMs: 7 * DAY_MS }, { expiresMs: 4_000 })
  const notices = new VoteNotices()
  const at = (timeMs) => {
    notices.check({ ...replica, intake: { submissions: { timeMs } } })
    return replica.logged.splice(0)
  }
  const times = [0, 2_999, 3_000, 3_001, 6 * DAY_MS - 1, 6 * DAY_MS, 7 * DAY_MS]
  expect(times.map(at)).toEqual([['1 awaits', '0 awaits'], [], ['1 expires soon'], [], [], ['0 expires soon'], []])
})
