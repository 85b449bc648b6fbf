import { readFileSync, writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { nobleSuite } from '../../../../src/base/crypto/noble.ts'
import { Random } from '../../../../src/base/random.ts'
import { LightClient, parseGenesis } from '../../../../src/entries/client.ts'
import { derSeal } from '../../../../src/metrology/formats/frozen/records/record.ts'
import { clientSignature, isValidSignature } from '../../../../src/protocol/chain/signatures.ts'
import { decodeTransaction } from '../../../../src/protocol/codec/transaction.ts'
import { shortOrLong } from '../../../support/search.ts'
import { type Files, judgeOf } from '../proofs/cases.ts'
import { fileVectors } from '../proofs/make-files.ts'
import { signatureVectors, transactionVectors } from '../proofs/make-signatures.ts'
import { mutation } from '../proofs/mutate.ts'

const pathOf = (name: string) => `test/vectors/proofs/${name}.json`
if (process.env.ETALON_REWRITE_VECTORS === 'yes') {
  const made = { signatures: signatureVectors(), transactions: transactionVectors(), files: await fileVectors() }
  for (const [name, it] of Object.entries(made)) writeFileSync(pathOf(name), `${JSON.stringify(it, undefined, 1)}\n`)
}
const read = (name: string) => JSON.parse(readFileSync(pathOf(name), 'utf8'))
const hex = (text: string) => Uint8Array.from(Buffer.from(text, 'hex'))
const files: Files = read('files')
const verdictOn = judgeOf(files)

describe("the specification's test vectors", () => {
  it.each([nativeSuite, nobleSuite])('state the same verdict on each signature as crypto suite %#', (suite) => {
    const vectors: ReturnType<typeof signatureVectors> = read('signatures')
    const found = vectors.map((it) => {
      const [publicKey, message, signature] = [hex(it.key), hex(it.message), hex(it.signature)]
      const [curve, hash, encoding] = it.scheme.split(' ') as [never, never, string?]
      if (encoding === undefined)
        return { ...it, valid: isValidSignature(suite, { keyType: curve, publicKey, message, signature }) }
      const seal =
        encoding === 'loose' ? derSeal({ curve, hash }, signature) : { scheme: { curve, hash, encoding }, signature }
      return { ...it, valid: suite.verifyEcdsa(seal.scheme as never, publicKey, message, seal.signature) }
    })
    expect(found).toEqual(vectors)
  })

  it('state the same transaction ids as the decoder computes', () => {
    const { network, cases }: ReturnType<typeof transactionVectors> = read('transactions')
    const found = cases.map((it) => {
      const decoded = decodeTransaction({ networkId: hex(network), sha256: nativeSuite.sha256 }, hex(it.transaction))
      if ('refused' in decoded) return { ...it, id: null }
      const job = clientSignature(decoded)
      return { ...it, id: job === undefined || isValidSignature(nativeSuite, job) ? decoded.id : null }
    })
    expect(found).toEqual(cases)
  })

  it('for receipts after a view change or recovery get the stated verdicts, even from a light client that already knows the new view', () => {
    const light = new LightClient(parseGenesis(files.networks.recovered?.genesis ?? ''), nativeSuite)
    const cases = files.cases.filter(({ name }) => /^receipt after a (view change|recovery)/.test(name))
    const verdicts = [...cases, ...cases].map(({ base, edit: [at, length, insert] }) => {
      const text = files.bases[base]?.text ?? ''
      return 'problem' in light.readReceipt(text.slice(0, at) + insert + text.slice(at + length))
        ? 'not-proven'
        : 'proven'
    })
    expect(verdicts).toEqual([...cases, ...cases].map(({ verdict }) => verdict))
  })

  it('state the same verdict on each evidence file as the verifier', () => {
    expect(files.cases.map(({ name, base, edit }) => `${name}: ${verdictOn(base, edit)}`)).toEqual(
      files.cases.map(({ name, verdict }) => `${name}: ${verdict}`),
    )
  })
})

it('the verifier does not crash on randomly mutated evidence files, and accepts only those whose content is unchanged', () => {
  const out = process.env.ETALON_MUTATIONS
  const random = new Random(6962)
  const cases = Array.from({ length: out === undefined ? 1_000 : shortOrLong(3_000, 100_000) }, (_, i) => {
    const base = random.below(files.bases.length)
    const edit = mutation(random, files.bases[base]?.text ?? '')
    return { name: `mutation ${i}`, base, edit, verdict: verdictOn(base, edit) }
  })
  if (out !== undefined) writeFileSync(out, JSON.stringify({ ...files, cases }))
  const proven = cases.filter(({ verdict }) => verdict === 'proven')
  expect(proven.length).toBeGreaterThan(cases.length / 100)
  for (const {
    base,
    edit: [at, length, insert],
  } of proven) {
    const text = files.bases[base]?.text ?? ''
    expect(contentOf(text.slice(0, at) + insert + text.slice(at + length))).toEqual(contentOf(text))
  }
})

/** Leaves out the spellings that the specification allows, and which quorum of four signers is there. */
const contentOf = (text: string): unknown =>
  JSON.parse(text.replace(/^\ufeff/, ''), (name, value) => {
    if (name === 'views' && value.length === 0) return undefined
    if (name === 'signatures') return value.slice(0, 3).length
    if (name === 'answer') return { ...value, replica: undefined }
    return value === '00'.repeat(32) ? null : value === 0 ? 0 : value
  })
