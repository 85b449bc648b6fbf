import { expect, it } from 'vitest'
import { utf8 } from '../../src/base/bytes.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import type { Status } from '../../src/protocol/codec/peer-status.ts'
import { contextOf } from '../../src/replica/index.ts'
import { Readiness, type ReadinessModules } from '../../src/replica/intake/governance/readiness.ts'
import { PeerStatuses } from '../../src/replica/peering/peer-statuses.ts'
import { RECORD } from '../protocol/codec/samples.ts'
import { testGenesis } from '../support/in-process.ts'

function candidate() {
  const cores = { isLostCandidate: false, noteReady: () => undefined }
  const peers = new PeerStatuses()
  const candidates = utf8(JSON.stringify([{ replica: { id: 4, consensusKey: 'ab'.repeat(32) } }]))
  const modules = {
    ordering: { cores },
    peering: { peers },
    execution: { chain: { final: RECORD.sealed.header.height } },
    keys: { signer: () => ({ sign: () => new Uint8Array(64) }) },
    ledger: { tip: () => RECORD.sealed, get: () => candidates },
  } as unknown as ReadinessModules
  const context = contextOf(testGenesis(4), { id: 4, organization: 'new' }, nativeSuite)
  return { readiness: new Readiness({ ...modules, context }), cores, peers, views: context.views }
}

it.each([
  ['would have to abstain', ({ cores }) => Object.assign(cores, { isLostCandidate: true })],
  [
    'sees f + 1 members report a later view',
    ({ peers }) => [0, 1].map((id) => peers.note(id, { final: 0, view: 1 }, 0)),
  ],
  ['knows of a later view', ({ views }) => views.learn({ ...views.newest, id: 1 })],
])("V4: a candidate becomes ready after a member's status arrives, but is no longer ready if it %s", (_, change) => {
  const parts = candidate()
  expect(parts.readiness.statement()).toBeUndefined()
  parts.peers.note(0, { final: 0 } as Status, 0)
  expect(parts.readiness.statement()).toBeDefined()
  change(parts)
  expect(parts.readiness.statement()).toBeUndefined()
})

it('V4: a candidate reports that it is ready unless f + 1 members report a higher final height', () => {
  const { readiness, peers } = candidate()
  const claimsMore = (peer: number) => peers.note(peer, { final: Number.MAX_SAFE_INTEGER } as Status, 0)
  claimsMore(3)
  // No member.
  claimsMore(9)
  expect(readiness.statement()).toBeDefined()
  claimsMore(2)
  expect(readiness.statement()).toBeUndefined()
})
