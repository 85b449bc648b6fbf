import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { createSigner } from '../../../src/node/keys/signer.ts'
import {
  batchStatement,
  clientSignature,
  foreignVouching,
  isCertificateOf,
  isSignedBy,
  isValidSignature,
  membersOf,
  OMITTED,
  omitBatches,
  openBody,
  openPartialBody,
} from '../../../src/protocol/chain/index.ts'
import { encodeBlockBody, makeValue, sealHeader } from '../../../src/protocol/codec/block.ts'
import { decodeTransaction, isRefused } from '../../../src/protocol/codec/transaction.ts'
import type { BlockHeader, Transaction } from '../../../src/protocol/types/index.ts'
import { testGenesis, testSeed } from '../../support/in-process.ts'
import { BATCH, BATCH_DIGEST, CONTEXT, digestOf, encodedTransaction, NETWORK_ID, sha256 } from '../codec/samples.ts'

const value = makeValue(sha256, 1_000, [BATCH_DIGEST])
const header: BlockHeader = {
  height: 1,
  previous: digestOf('genesis'),
  value: value.digest,
  transactionRoot: digestOf('transactions'),
  receiptRoot: digestOf('receipts'),
  stateRoot: digestOf('state'),
  timeMs: 1_000,
  view: digestOf('view'),
  contracts: digestOf('contracts'),
  transactions: 3,
}
const sealed = sealHeader(sha256, header)

describe('the body of a block', () => {
  it('is valid if the header references its value and the value references its batches', () => {
    const opened = openBody(CONTEXT, { sealed, body: encodeBlockBody(value.bytes, [BATCH]) })
    if ('problem' in opened) throw new Error(opened.problem)
    expect(opened.value.digest).toBe(value.digest)
    expect(opened.batches.map(({ batch }) => batch.digest)).toEqual([BATCH_DIGEST])
  })

  it.each([
    ['unreadable bytes', new Uint8Array([0xff]), 'cannot be read'],
    [
      'a value that the header does not reference',
      encodeBlockBody(makeValue(sha256, 2_000, [BATCH_DIGEST]).bytes, [BATCH]),
      'not the one',
    ],
    ['a missing batch', encodeBlockBody(value.bytes, []), 'lacks batches'],
    ['a malformed batch', encodeBlockBody(value.bytes, [BATCH.subarray(1)]), 'batch 0'],
  ])('is rejected if it has %s', (_, body, words) => {
    expect(openBody(CONTEXT, { sealed, body })).toMatchObject({ problem: expect.stringContaining(words) })
  })
})

describe('a partial block body', () => {
  const record = { sealed, body: encodeBlockBody(value.bytes, [BATCH]) }
  const opened = openBody(CONTEXT, record)
  const [batch] = 'problem' in opened ? [] : opened.batches.map((one) => one.batch)

  it("is completed from the receiver's own batches", () => {
    const partial = omitBatches(sha256, record, new Set([BATCH_DIGEST]))
    expect(partial.body.length).toBeLessThan(record.body.length - BATCH.length + 4)
    const find = (digest: string) => (digest === BATCH_DIGEST ? batch : undefined)
    expect(openPartialBody(CONTEXT, partial, find)).toMatchObject({ batches: [{ batch }] })
    expect(openPartialBody(CONTEXT, partial, () => undefined)).toMatchObject({ refused: OMITTED })
    expect(openBody(CONTEXT, partial)).toHaveProperty('problem')
  })

  it('equals the full body if the receiver has none of the batches', () => {
    expect(omitBatches(sha256, record, new Set([value.digest]))).toEqual(record)
  })

  it('is rejected if a batch differs from the one that the value references', () => {
    const partial = omitBatches(sha256, record, new Set([BATCH_DIGEST]))
    const other = { ...(batch ?? expect.fail()), digest: digestOf('other') }
    expect(openPartialBody(CONTEXT, partial, () => other)).toHaveProperty('problem')
  })
})

describe('a certificate', () => {
  const certificate = { kind: 'accept', view: 0, cid: 1, regency: 1, signatures: [] } as const
  const own = { ...certificate, digest: header.value, header: sealed.hash }

  it('matches a header only if the height, value and header hash all agree', () => {
    expect(isCertificateOf(own, sealed)).toBe(true)
    for (const change of [{ cid: 2 }, { digest: digestOf('other') }, { header: digestOf('other') }]) {
      expect(isCertificateOf({ ...own, ...change }, sealed)).toBe(false)
    }
  })
})

describe('batch verification', () => {
  const members = membersOf({ id: 0, replicas: testGenesis(4).replicas })
  const statement = batchStatement(NETWORK_ID, 0, BATCH_DIGEST)
  const signature = createSigner(testSeed('replica 1')).sign(statement)

  it("accepts only the signature of the batch's author, who must be a member of the view", () => {
    expect(isSignedBy(nativeSuite, members, 1, statement, signature)).toBe(true)
    expect(isSignedBy(nativeSuite, members, 2, statement, signature)).toBe(false)
    expect(isSignedBy(nativeSuite, members, 9, statement, signature)).toBe(false)
    expect(isSignedBy(nativeSuite, members, 1, batchStatement(NETWORK_ID, 1, BATCH_DIGEST), signature)).toBe(false)
  })

  const transactionOf = (kind: 'ed25519' | 'p256' | 'vouched'): Transaction => {
    const transaction = decodeTransaction(CONTEXT, encodedTransaction(kind))
    if (isRefused(transaction)) throw new Error(transaction.detail)
    return transaction
  }

  it.each(['ed25519', 'p256'] as const)('checks the signatures of clients with %s keys', (kind) => {
    const job = clientSignature(transactionOf(kind))
    if (job === undefined) throw new Error('expected a signature to verify')
    expect(isValidSignature(nativeSuite, job)).toBe(true)
    expect(isValidSignature(nativeSuite, { ...job, message: new Uint8Array(job.message.length) })).toBe(false)
  })

  it('needs no signature for a vouched transaction, but detects one that a replica vouched for on behalf of another organization', () => {
    const vouched = transactionOf('vouched')
    const batch = { digest: BATCH_DIGEST, lane: 0, incarnation: 1, number: 1, transactions: [vouched], bytes: BATCH }
    expect(clientSignature(vouched)).toBeUndefined()
    expect(foreignVouching(batch, 'org0')).toBeUndefined()
    expect(foreignVouching(batch, 'org1')).toBe(vouched)
  })
})
