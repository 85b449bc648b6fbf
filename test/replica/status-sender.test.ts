import { expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { decodeFrame } from '../../src/protocol/codec/frame.ts'
import { StatusSender } from '../../src/replica/status/status-sender.ts'
import { statusOf } from '../consensus/specification/one-replica.ts'

it('T2: a status sent as a ping reports the current final height and requested regency, not those of the previous status', () => {
  const sent = []
  const modules = {
    bridges: { witnessed: () => [] },
    execution: { chain: { final: 9 } },
    clock: { monotonicMs: () => 0 },
    ordering: { uplink: { forwards: true }, cores: { core: { requestedRegency: () => 5 } } },
    counters: { add: () => undefined },
    sync: {
      history: { claim: () => ({ isFull: true, floor: 0, written: 9, gaps: [] }) },
      snapshots: { newest: () => 0 },
    },
    ledger: { oldest: () => 1 },
    peering: {
      measures: { ping: () => undefined, roundTrips: () => [] },
      peers: { abstaining: () => new Set() },
      twins: { twins: () => [] },
    },
    intake: { readiness: { statement: () => undefined } },
    runtime: { versions: [] },
    transport: { connected: () => [], send: (_, __, bytes) => sent.push(decodeFrame(nativeSuite.sha256, bytes)) },
    host: { watchdog: { isHung: false } },
  }
  const sender = new StatusSender(modules, 1)
  sender.send(statusOf({ final: 0, requested: 1 }))
  sender.probe(2, 77)
  expect(sent).toMatchObject([{ status: { final: 9, requested: 5, ping: 77 } }])
})
