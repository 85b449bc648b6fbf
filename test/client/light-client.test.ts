import { describe, expect, it } from 'vitest'
import { toBase64, toHex, utf8 } from '../../src/base/bytes.ts'
import { leafHash } from '../../src/base/crypto/index.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { ed25519Signer } from '../../src/client/keys.ts'
import { LightClient } from '../../src/client/light-client.ts'
import { readStateAnswer } from '../../src/client/reads/state-answer.ts'
import { encodeReceipt, sealHeader } from '../../src/protocol/codec/block.ts'
import { networkIdOf } from '../../src/protocol/codec/genesis.ts'
import { formatProvenReceipt, type ProvenReceipt } from '../../src/protocol/codec/proven-receipt.ts'
import { statementBytes } from '../../src/protocol/codec/statements.ts'
import { finalityDocument } from '../../src/protocol/codec/view-links.ts'
import type {
  BlockHeader,
  Finality,
  FinalityCertificate,
  Receipt,
  SealedHeader,
} from '../../src/protocol/types/index.ts'
import { LIMITS } from '../../src/protocol/types/index.ts'
import { GENESIS } from '../protocol/codec/samples.ts'

const { sha256 } = nativeSuite
const SIGNERS = [0, 1, 2, 3].map((id) => ed25519Signer(sha256(utf8(`replica ${id}`))))
const genesis = {
  ...GENESIS,
  replicas: SIGNERS.map(({ publicKey }, id) => ({
    ...{ id, organization: `org${id}`, consensusKey: publicKey, peerId: `peer${id}`, addresses: [] },
  })),
}
const networkId = networkIdOf(sha256, genesis)

const RECEIPT: Receipt = {
  ...{ transaction: '11'.repeat(32), status: 'done', code: '', detail: '', result: utf8('1'), events: [] },
}
const RECEIPT_BYTES = encodeReceipt(RECEIPT)

const FIRST: BlockHeader = {
  height: 7,
  previous: '01'.repeat(32),
  value: '02'.repeat(32),
  transactionRoot: '03'.repeat(32),
  receiptRoot: toHex(leafHash(sha256, RECEIPT_BYTES)),
  stateRoot: '00'.repeat(32),
  timeMs: 1_764_000_000_000,
  view: '06'.repeat(32),
  contracts: '07'.repeat(32),
  transactions: 1,
}

/** Headers, each linked to the previous one. */
function chain(length: number): readonly [SealedHeader, ...SealedHeader[]] {
  const headers: [SealedHeader, ...SealedHeader[]] = [sealHeader(sha256, FIRST)]
  for (let i = 1; i < length; i++) {
    const { header, hash } = headers.at(-1) ?? expect.fail()
    const next = { ...header, height: header.height + 1, previous: hash, value: toHex(sha256(utf8(`value ${i}`))) }
    headers.push(sealHeader(sha256, next))
  }
  return headers
}

function certify(
  { header, hash }: SealedHeader,
  signers: readonly number[] = [0, 1, 2],
  regency = 4,
): FinalityCertificate {
  const one = { kind: 'accept', view: 0, cid: header.height, regency, digest: header.value, header: hash } as const
  const statement = statementBytes(networkId, one)
  const signatures = signers.map((replica) => ({
    replica,
    signature: SIGNERS[replica]?.sign(statement) as Uint8Array,
  }))
  return { ...one, signatures }
}

const light = () => new LightClient(genesis, nativeSuite)
const [SEALED, ...ABOVE] = chain(4)
const FINALITY: Finality = { headers: ABOVE, certificate: certify(ABOVE.at(-1) ?? expect.fail()) }

describe('the finality proof of a block header', () => {
  it('is the certificate for its height, or a later certificate with the headers in between', () => {
    expect(light().headerProblem(SEALED, { headers: [], certificate: certify(SEALED) })).toBeUndefined()
    expect(light().headerProblem(SEALED, FINALITY)).toBeUndefined()
    const [one, ...rest] = chain(LIMITS.windowMax + 1)
    const far = { headers: rest, certificate: certify(rest.at(-1) ?? expect.fail()) }
    expect(light().headerProblem(one, far)).toBeUndefined()
  })

  it('may be a bare certificate, but only the one for that header', () => {
    expect(light().headerProblem(SEALED, certify(SEALED))).toBeUndefined()
    expect(light().headerProblem(SEALED, FINALITY.certificate)).toBeDefined()
  })

  const [one, two, three] = ABOVE as [SealedHeader, SealedHeader, SealedHeader]
  const other = sealHeader(sha256, { ...two.header, timeMs: 5 })
  const tooFar = chain(LIMITS.windowMax + 2)
  const { certificate } = FINALITY
  const lies: Readonly<Record<string, [RegExp, Partial<Finality>, SealedHeader?]>> = {
    'no headers': [/for another block/, { headers: [] }],
    'the last header missing': [/for another block/, { headers: [one, two] }],
    'an intermediate header missing': [/does not follow/, { headers: [one, three] }],
    'headers out of order': [/does not follow/, { headers: [two, one, three] }],
    'an intermediate header replaced': [/does not follow/, { headers: [one, other, three] }],
    'the proven header repeated among the intermediate headers': [/does not follow/, { headers: [SEALED, ...ABOVE] }],
    'a different header in place of the proven one': [
      /does not follow/,
      {},
      sealHeader(sha256, { ...FIRST, timeMs: 5 }),
    ],
    'a certificate for the second-to-last header': [/for another block/, { certificate: certify(two) }],
    'a certificate of another height': [/for another block/, { certificate: { ...certificate, cid: 9 } }],
    'a certificate of another value': [/for another block/, { certificate: { ...certificate, digest: FIRST.value } }],
    'a certificate of another regency': [/signature/, { certificate: { ...certificate, regency: 5 } }],
    'too few signatures': [/a quorum is 3/, { certificate: certify(three, [0, 1]) }],
    'a view that is not known': [/not known/, { certificate: { ...certificate, view: 1 } }],
    'more headers than the largest window allows': [
      /too many/,
      { headers: tooFar.slice(1), certificate: certify(tooFar.at(-1) ?? expect.fail()) },
      tooFar[0],
    ],
  }
  it.each(Object.entries(lies))('is rejected if it has %s', (_, [problem, change, sealed = SEALED]) => {
    const client = light()
    // Regardless of what was verified before.
    expect(client.headerProblem(SEALED, FINALITY)).toBeUndefined()
    expect(client.headerProblem(sealed, { ...FINALITY, ...change })).toMatch(problem)
  })

  it('cannot be a certificate of WRITE votes', () => {
    const { kind: _, ...rest } = certificate
    const write = { kind: 'write', ...rest } as unknown as FinalityCertificate
    expect(light().headerProblem(SEALED, { headers: ABOVE, certificate: write })).toMatch(/has kind write/)
  })
})

describe('a proof with intermediate headers', () => {
  const proven: ProvenReceipt = {
    ...{ receipt: RECEIPT, receiptBytes: RECEIPT_BYTES, index: 0, path: [], sealed: SEALED, finality: FINALITY },
  }

  it('is verified in a receipt file', () => {
    const file = formatProvenReceipt(networkId, proven)
    expect(light().readReceipt(file)).toHaveProperty('proven')
    const { proof } = JSON.parse(file) as { proof: { headers: string[] } }
    expect(proof.headers).toHaveLength(3)
    const dropped = { ...proven, finality: { ...FINALITY, headers: ABOVE.slice(0, 2) } }
    expect(light().readReceipt(formatProvenReceipt(networkId, dropped))).toHaveProperty('problem')
    expect(light().readReceipt(file.replace('"regency": 4', '"regency": 5'))).toHaveProperty('problem')
  })

  it('is verified in the response to a state read', () => {
    const answer = {
      ...{ replica: 2, value: null, proof: { siblings: [] }, header: toBase64(SEALED.bytes) },
      ...finalityDocument(FINALITY),
    }
    const read = (change: object) => readStateAnswer(light(), sha256, 'absent', { ...answer, ...change })
    expect(read({})).toEqual({ height: 7, value: undefined, replica: 2, nextView: '06'.repeat(32) })
    for (const change of [{ headers: undefined }, { headers: [toBase64(utf8('x'))] }, { headers: ['-'] }]) {
      expect(() => read(change), JSON.stringify(change)).toThrow(expect.objectContaining({ code: 'client/unproven' }))
    }
  })
})
