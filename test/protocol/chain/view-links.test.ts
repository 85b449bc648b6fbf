import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { linkProblem, type OldView, type RecoveryChecks } from '../../../src/protocol/chain/index.ts'
import { sealHeader } from '../../../src/protocol/codec/block.ts'
import type { FinalityCertificate, ViewLink } from '../../../src/protocol/types/index.ts'
import { testGenesis } from '../../support/in-process.ts'
import { digestOf, NETWORK_ID, sha256 } from '../codec/samples.ts'

const { replicas } = testGenesis(4)
const OLD: OldView = { view: { id: 0, replicas }, from: 1, hash: digestOf('view 0') }
const NEXT_HASH = digestOf('view 1')
const SEALED = sealHeader(sha256, {
  height: 20,
  previous: digestOf('19'),
  value: digestOf('value'),
  transactionRoot: digestOf('transactions'),
  receiptRoot: digestOf('receipts'),
  stateRoot: digestOf('state'),
  timeMs: 1_000,
  view: NEXT_HASH,
  contracts: digestOf('contracts'),
  transactions: 0,
})
const { height, value: digest } = SEALED.header
const CERTIFICATE: FinalityCertificate = {
  ...{ kind: 'accept', view: 0, cid: height, regency: 1, digest, header: SEALED.hash, signatures: [] },
}
const LINK: ViewLink = { view: { id: 1, replicas }, sealed: SEALED, certificate: CERTIFICATE }

const checks = (problem?: string): RecoveryChecks => ({
  networkId: NETWORK_ID,
  suite: nativeSuite,
  certificateProblem: () => problem,
  isKnownKey: () => false,
})

describe('V2: a link to the next view', () => {
  it("is valid if the previous view's last header is final and contains the new view's hash", () => {
    expect(linkProblem(LINK, NEXT_HASH, OLD, checks())).toBeUndefined()
  })

  it.each<[string, Partial<ViewLink>, string]>([
    ['if it skips a view', { view: { id: 2, replicas } }, 'no link to view 1'],
    [
      'with a certificate of another view',
      { certificate: { ...CERTIFICATE, view: 1 } },
      'not proven by the previous view',
    ],
    ['with a certificate of another block', { certificate: { ...CERTIFICATE, cid: 21 } }, 'for another block'],
  ])('is invalid %s', (_, changes, words) => {
    expect(linkProblem({ ...LINK, ...changes }, NEXT_HASH, OLD, checks())).toContain(words)
  })

  it("is invalid if the header contains another view's hash, or the certificate is not valid", () => {
    expect(linkProblem(LINK, digestOf('another'), OLD, checks())).toContain('names a view other than')
    expect(linkProblem(LINK, NEXT_HASH, OLD, checks('two signatures'))).toContain('two signatures')
  })
})
