import { expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.js'
import { decodeFrame } from '../../src/protocol/codec/frame.js'
import { StatusSender } from '../../src/replica/status/status-sender.js'
import { statusOf } from '../consensus/specification/one-replica.js'

it('T2: a status sent as a ping reports the current final height and requested regency, not those of the previous status', () => {
  const sent = []
  const modules = {
    bridges: { witnessed: () => [] },
    chain: { final: 9 },
    clock: { monotonicMs: () => 0 },
    cores: { core: { requestedRegency: () => 5 } },
    counters: { add: () => undefined },
    history: { claim: () => undefined },
    ledger: { oldest: () => 1 },
    measures: { ping: () => undefined, roundTrips: () => [] },
    peers: { abstaining: () => new Set() },
    readiness: { statement: () => undefined },
    runtime: { versions: [] },
    snapshots: { newest: () => 0 },
    transport: { connected: () => [], send: (_, __, bytes) => sent.push(decodeFrame(nativeSuite.sha256, bytes)) },
    twins: { twins: () => [] },
    watchdog: { isHung: false },
  }
  const sender = new StatusSender(modules, 1)
  sender.send(statusOf({ final: 0, requested: 1 }))
  sender.probe(2, 77)
  expect(sent).toMatchObject([{ status: { final: 9, requested: 5, ping: 77 } }])
})
