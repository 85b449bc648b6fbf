import { expect, it } from 'vitest'
import type { ReplicaInfo } from '../../src/protocol/types/index.ts'
import type { NetworkView } from '../../src/replica/common/status-types.ts'
import { networkView } from '../../src/replica/status/network-view.ts'
import { QuorumWatch } from '../../src/replica/status/quorum-watch.ts'
import { FIRST_STATUSES_MS } from '../../src/replica/status/timing.ts'
import { silent } from '../support/in-process.ts'

const at = (quorum: NetworkView['quorum']): NetworkView => ({ voting: 1, needed: 3, silent: [], quorum })

it('the quorum monitor does not warn of a missing quorum until the startup grace period has ended', () => {
  let nowMs = 1_000
  const warnings: string[] = []
  const clock = { monotonicMs: () => nowMs, nowMs: () => nowMs, after: () => () => undefined, soon: () => undefined }
  const logger = { ...silent, warn: (_fields: object, text: string) => warnings.push(text) }
  const watch = new QuorumWatch({ clock, logger })
  watch.check(at('forming'))
  expect([watch.isStarting, watch.sinceMs, warnings]).toEqual([true, undefined, []])
  nowMs += FIRST_STATUSES_MS
  watch.check(at('forming'))
  expect([watch.isStarting, watch.sinceMs]).toEqual([false, nowMs])
  expect(warnings).toEqual(['too few replicas vote: no block can become final'])
})

it('the quorum monitor detects immediately when an established quorum is lost', () => {
  const clock = { monotonicMs: () => 0, nowMs: () => 7, after: () => () => undefined, soon: () => undefined }
  const watch = new QuorumWatch({ clock, logger: silent })
  watch.check(at('present'))
  watch.check(at('forming'))
  expect([watch.isStarting, watch.sinceMs]).toEqual([false, 7])
})

it('a replica that is still starting does not yet advise the operator to start the missing replicas', () => {
  const replicas = [0, 1, 2, 3].map((id) => ({ id, organization: `org${id}` }) as ReplicaInfo)
  const heard = { statuses: new Map() }
  const advice = (isStarting: boolean) =>
    networkView({ id: 0, replicas }, { id: 0, silentUntil: 0, isStarting }, heard, 0).advice
  expect(advice(true)).toBeUndefined()
  expect(advice(false)).toContain('Start the missing replicas')
})
