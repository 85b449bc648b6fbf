import { expect, it } from 'vitest'
import { utf8 } from '../../src/base/bytes.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { governanceKeys, type ViewRecord } from '../../src/contracts/index.ts'
import { sealHeader } from '../../src/protocol/codec/block.ts'
import { genesisBounds } from '../../src/protocol/types/proposal-bounds.ts'
import { ViewSchedule } from '../../src/replica/common/view-schedule.ts'
import { certificateOf } from '../ledger/support.ts'
import { NETWORK_ID, RECORD } from '../protocol/codec/samples.ts'
import { testGenesis, testReplica } from '../support/in-process.ts'

const genesis = testGenesis(4, {}, 6)

function record(id: number, from: number): ViewRecord {
  const replicas = Array.from({ length: 4 + id }, (_, replica) => ({ id: replica, ...testReplica(replica) }))
  return { id, from, replicas, bounds: genesisBounds(genesis.parameters) }
}

it('the view schedule gives the same view for a height whether it reads the view from the state or has already stored it', () => {
  const [second, third] = [record(1, 20), record(2, 30)]
  const rows = new Map<string, Uint8Array>()
  for (const one of [second, third]) rows.set(governanceKeys.view(one.id), utf8(JSON.stringify(one)))
  const views = new ViewSchedule(nativeSuite.sha256, genesis)
  const state = { get: (key: string) => rows.get(key) }
  const before = [1, 19, 20, 29, 30, 99].map((height) => views.inState(height, state).hash)
  expect(new Set(before).size).toBe(3)
  expect(views.inState(99, { get: () => undefined }).hash).toBe(before[0])
  views.put(second)
  views.put(third)
  expect([1, 19, 20, 29, 30, 99].map((height) => views.at(height).hash)).toEqual(before)
})

it("the view schedule reports the height at which a replica's current key took effect", () => {
  const views = new ViewSchedule(nativeSuite.sha256, genesis)
  const rotated = record(3, 40)
  const replicas = rotated.replicas.map((info) => (info.id === 1 ? { ...info, consensusKey: 'ab'.repeat(32) } : info))
  for (const one of [record(1, 20), record(2, 30), { ...rotated, replicas }]) views.put(one)
  const since = (height: number) => {
    views.enter(height)
    return [0, 1, 4, 5, 9].map((replica) => views.keySince(replica))
  }
  expect(since(1)).toEqual([1, 1, undefined, undefined, undefined])
  expect(since(30)).toEqual([1, 1, 20, 30, undefined])
  expect(since(40)).toEqual([1, 40, 20, 30, undefined])
})

it('V5: the view schedule verifies a view link even if the view is already known', () => {
  const views = new ViewSchedule(nativeSuite.sha256, genesis)
  views.put(record(1, 20))
  const { view, hash } = views.at(20)
  const sealed = sealHeader(nativeSuite.sha256, { ...RECORD.sealed.header, height: 19, view: hash })
  const link = { view, sealed, certificate: certificateOf(sealed) }
  const checks = (problem?: string) => () => ({
    networkId: NETWORK_ID,
    suite: nativeSuite,
    isKnownKey: () => false,
    certificateProblem: () => problem,
  })
  expect(views.follow([link], checks())).toBe(true)
  expect(views.follow([link], checks('forged'))).toBe(false)
  expect(views.follow([{ ...link, recovery: { reason: '', timeMs: 0, signatures: [] } }], checks())).toBe(false)
})
