import { describe, expect, it } from 'vitest'
import { toBase64, toHex, utf8 } from '../../src/base/bytes.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { fromDigits, toDigits } from '../../src/base/crypto/paillier.ts'
import { OTHER_PUBLIC, Privacy, PUBLIC } from './privacy-support.ts'
import { Chain, hashOf } from './support.ts'

/** docs/explanation/contracts/privacy.md, "Sums". */
describe('a Paillier key', () => {
  it('is registered with its proof, but refused if its stated N² does not match N', () => {
    const n = fromDigits(PUBLIC.n)
    const whole = { g: toDigits(n + 1n, 512), nSquared: toDigits(n * n, 1_024) }
    const { value, events } = new Privacy(new Chain()).registerKey(whole)
    expect(value).toMatchObject({ outcome: 'registered', modulusHash: hashOf(PUBLIC.n) })
    expect(events.map(({ name }) => name)).toEqual(['privacy/key-registered'])
    const wrong = { nSquared: toDigits(n * n - 1n, 1_024) }
    expect(new Privacy(new Chain()).registerKey(wrong).code).toBe('privacy/key-inconsistent')
  })

  it('with an invalid proof is not registered, but counts toward the limit of proof checks per block', async () => {
    const it = new Privacy(new Chain())
    const { receipt, value, events } = it.registerKey({ roots: OTHER_PUBLIC.roots })
    expect([receipt.status, value.outcome, events[0]?.name]).toEqual(['done', 'rejected', 'privacy/key-rejected'])
    const work = JSON.parse(new TextDecoder().decode(it.chain.state.get('privacy/work')))
    expect(work).toEqual({ height: it.chain.height, used: 1 })
    expect(await it.chain.ask('privacy.keys')).toMatchObject({ value: [] })
    expect(it.registerKey().value).toMatchObject({ outcome: 'registered' })
  })

  it.each<[string, object]>([
    ['a modulus in upper case', { n: PUBLIC.n.toUpperCase() }],
    ['a modulus with a missing digit', { n: PUBLIC.n.slice(1) }],
    ['missing roots', { roots: [] }],
    ['a modulus that is not hexadecimal', { n: 'g'.repeat(512) }],
  ])('is refused if it has %s', (_, args) => {
    expect(new Privacy(new Chain()).registerKey(args).code).toBe('runtime/invalid-arguments')
  })
})

describe("the sum of a cohort's encrypted readings", () => {
  it("is published by the cohort's owner with a proof, and appears in the result, the event and the cohort query", async () => {
    const it = new Privacy(new Chain()).filled()
    expect(it.close().value).toMatchObject({ contributions: 5 })
    const { value, events } = it.open()
    const hash = expect.stringMatching(/^[0-9a-f]{64}$/)
    expect(value).toMatchObject({
      outcome: 'opened',
      sum: '15',
      unit: '\\watt\\hour',
      contributions: 5,
      producer: { code: hash, parameters: hash },
    })
    expect(events[0]).toMatchObject({ name: 'privacy/opened', data: { sum: '15' } })
    expect(await it.chain.ask('privacy.cohort', { cohort: 'street-7' })).toMatchObject({
      value: { opened: { sum: '15' }, contributions: 5 },
    })
  })

  it('is rejected if it does not match the ciphertexts, and the correct sum can still be published afterwards', () => {
    const it = new Privacy(new Chain()).filled()
    it.close()
    expect(it.open({ sum: '14' }).value).toMatchObject({ outcome: 'rejected' })
    expect(it.open({ randomness: PUBLIC.n }).value).toMatchObject({ outcome: 'rejected' })
    expect(it.open().value).toMatchObject({ outcome: 'opened', sum: '15' })
  })

  it('cannot be finalized until the cohort has its minimum number of contributions', () => {
    const it = new Privacy(new Chain()).filled()
    it.create({ cohort: 'street-8', minimum: 6 })
    expect(it.close('grid', 'street-8').code).toBe('privacy/cohort-too-small')
  })

  it('has a contribution record for a meter that contributed, and none for a meter that did not', async () => {
    const it = new Privacy(new Chain()).filled()
    const ask = (meter: string) => it.chain.ask('privacy.contribution', { cohort: 'street-7', meter })
    expect(await ask('meter-1')).toMatchObject({ value: { ciphertextHash: expect.any(String) } })
    expect(await ask('meter-9')).toMatchObject({ value: null })
  })

  it.each(['-1', '01', '1.0', '', '1e3'])('cannot be published as the malformed number %j', (sum) => {
    const it = new Privacy(new Chain()).filled()
    it.close()
    expect(it.open({ sum }).code).toBe('runtime/invalid-arguments')
  })
})

/** docs/explanation/contracts/privacy.md, "Documents". */
describe('a confidential document', () => {
  const to = (organization: string) => ({ organization, member: 'admin', version: 1 })

  it('is stored as a commitment, optionally together with its ciphertext', () => {
    const bytes = utf8('ciphertext')
    const args = { ciphertextHash: toHex(nativeSuite.sha256(bytes)), ciphertext: toBase64(bytes) }
    expect(new Privacy(new Chain()).publish(args).value).toMatchObject({ onLedger: true })
    expect(new Privacy(new Chain()).publish().value).toMatchObject({ onLedger: false })
  })

  it('is marked as erased once all key holders have declared that they destroyed their keys', async () => {
    const it = new Privacy(new Chain())
    it.recipient('maker')
    it.recipient('grid')
    it.publish({ recipients: [to('maker'), to('grid'), to('maker')] })
    expect(it.destroy('grid').value).toMatchObject({ destroyed: 1, holders: 2, erased: false })
    const last = it.destroy('maker')
    expect(last.value).toMatchObject({ erased: true })
    expect(last.events.map(({ name }) => name)).toEqual(['privacy/key-destroyed', 'privacy/erased'])
    expect(await it.chain.ask('privacy.documents')).toMatchObject({ value: [{ document: 'report-1', erased: true }] })
  })

  it("is refused unless it is addressed to the recipient's newest key", async () => {
    const it = new Privacy(new Chain())
    expect(it.recipient('maker').value).toMatchObject({ version: 1 })
    expect(it.recipient('maker').value).toMatchObject({ version: 2 })
    expect(it.publish({ recipients: [to('maker')] }).code).toBe('privacy/stale-recipient-key')
    expect(it.publish({ recipients: [{ ...to('maker'), version: 2 }] }).code).toBe('')
    const asked = await it.chain.ask('privacy.recipient', { organization: 'maker', member: 'admin' })
    expect(asked).toMatchObject({ value: { version: 2 } })
  })

  it.each([
    ['the point u = 1', '01'.padEnd(64, '0')],
    ['the field prime', `${'ed'.padEnd(62, 'f')}7f`],
    ['a key with its highest bit set', 'ff'.repeat(32)],
    // RFC 7748 and its errata: points of order eight.
    ['a point of order eight', 'e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b800'],
  ])('cannot be addressed to an invalid key, because registering that key is refused: %s', (_, publicKey) => {
    expect(new Privacy(new Chain()).recipient('maker', publicKey).code).toBe('privacy/bad-recipient-key')
  })
})
