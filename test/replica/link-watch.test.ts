import { expect, it } from 'vitest'
import type { Status } from '../../src/protocol/codec/peer-status.ts'
import { PeerStatuses } from '../../src/replica/peering/peer-statuses.ts'
import { LinkWatch } from '../../src/replica/status/link-watch.ts'
import { silent, statusOf, testGenesis } from '../support/in-process.ts'

const VIEW = { id: 0, replicas: testGenesis(4).replicas }
const broken = (...ids: number[]) => ({ links: { broken: ids.map((replica) => ({ replica, via: replica })) } })

/** Returns what replica 0 reports after replicas 1, 2, … have sent these statuses for a while. */
function missing(statuses: readonly Partial<Status>[], seconds = 10): readonly string[] {
  const peers = new PeerStatuses()
  const watch = new LinkWatch(0, { peering: { peers }, logger: silent })
  for (let atMs = 0; atMs < seconds * 1_000; atMs += 1_000) {
    for (const [i, status] of statuses.entries()) peers.note(i + 1, statusOf({ final: 0, ...status }), atMs)
    watch.check(VIEW, atMs)
  }
  return watch.missing.map(({ replica, unheard }) => `${replica} misses ${unheard.map((it) => it.replica)}`)
}

it('the link monitor reports a broken link between two replicas only after 10 seconds', () => {
  const statuses = [broken(2), broken(), broken()]
  expect([missing(statuses, 9), missing(statuses)]).toEqual([[], ['1 misses 2']])
})

it('the link monitor distinguishes a voter that is down from one that only this replica cannot reach', () => {
  expect(missing([broken(3), broken(3)])).toEqual([])
  expect(missing([broken(), broken()])).toEqual(['0 misses 3'])
})

it('the link monitor ignores broken-link reports that concern non-members, are duplicates, or come from another view', () => {
  expect(missing([broken(1, 77, 2, 2), { ...broken(3), view: 1 }, broken()])).toEqual(['1 misses 2'])
})
