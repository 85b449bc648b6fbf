import { expect, it } from 'vitest'
import { utf8 } from '../../src/base/bytes.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { governanceKeys } from '../../src/contracts/index.ts'
import { contextOf } from '../../src/replica/index.ts'
import { admittedPeers } from '../../src/replica/ordering/admitted-peers.ts'
import { testGenesis, testReplica } from '../support/in-process.ts'

it("a candidate is not admitted as a peer if its transport key already belongs to a member or to an earlier proposal's candidate", () => {
  const genesis = testGenesis(4, {}, 5)
  const context = contextOf(genesis, genesis.replicas[0] ?? expect.fail(), nativeSuite)
  const candidate = (id: number, keysOf: number) => ({ proposal: id, replica: { ...testReplica(keysOf), id } })
  const candidates = [candidate(1, 1), candidate(5, 1), candidate(6, 4), candidate(4, 4)]
  context.views.note([{ key: governanceKeys.candidates, value: utf8(JSON.stringify(candidates)) }])
  const approved = candidates.map(({ replica }) => ({ ...replica, isApproved: true }))
  expect(admittedPeers(context, { get: () => undefined }, approved).map(({ id }) => id)).toEqual([0, 1, 2, 3, 4])
})
