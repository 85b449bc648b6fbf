import { describe, expect, it, onTestFinished } from 'vitest'
import { makeMeter, proposal, signText } from '../../../src/apps/demo/meter.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { EtalonClient, instrumentStateKey, recordStatement } from '../../../src/entries/client.ts'
import { verifyEvidence } from '../../../src/entries/verify.ts'
import { InProcessNetwork, PATIENT } from '../../support/in-process.ts'
import { blockAt, GENESIS, recorded } from '../../support/recorded.ts'
import { newSigner, signedDcc } from '../../support/signed-dcc.ts'

/** Every signature in these files is good, and still they are not valid. */

describe('an export of blocks', () => {
  const verify = (heights: readonly number[]) =>
    verifyEvidence(heights.map((height) => `${JSON.stringify(blockAt(height))}\n`).join(''), { genesis: GENESIS })

  it('may begin after the first block', async () => {
    expect(await verify([2, 3, 4])).toMatchObject({ valid: true, from: 2, to: 4 })
  })

  it.each([
    ['lacks', [2, 3, 5]],
    ['repeats', [2, 3, 3]],
  ])('is not valid if it %s a block', async (_, heights) => {
    expect(await verify(heights)).toMatchObject({ valid: false, to: 3, problem: expect.stringContaining('line 3') })
  })
})

it("a record from a fleet batch is not valid without the proof of its instrument's keys", async () => {
  const file = JSON.stringify({ ...JSON.parse(recorded('files/fleet-record.json')), state: undefined })
  expect(await verifyEvidence(file, { genesis: GENESIS })).toMatchObject({
    valid: false,
    cryptographic: { verdict: 'not-checked' },
  })
})

it("a record's receipt becomes invalid if a newer proof shows that the key was revoked retroactively", async () => {
  const network = new InProcessNetwork(1, PATIENT, { endorsements: 1 }, 2)
  onTestFinished(() => network.close())
  await network.start(0)
  const { genesis } = network
  const options = { genesis, urls: [await network.serve(0)], suite: nativeSuite, timeoutMs: 200_000 }
  const [maker, authority] = [0, 1].map(
    (id) => new EtalonClient({ ...options, identity: network.identity(id, 'admin') }),
  ) as [EtalonClient, EtalonClient]
  const instrument = 'stolen'
  const meter = makeMeter(instrument)
  await maker.submit('pki', 'propose', proposal('org0', meter))
  await authority.submit('pki', 'endorse', { instrument })
  const signature = signText(meter, recordStatement(instrument, 1, '42'))
  const record = { instrument, format: 'etalon-1', counter: 1, message: '42', signature } as const
  const { file, timeMs } = await maker.submit('pki', 'anchor', record)
  const { height } = await authority.submit('pki', 'revoke', { instrument, reason: 'copied', invalidSinceMs: timeMs })
  const proof = await maker.stateFile(instrumentStateKey(instrument), { minHeight: height })
  expect(await verifyEvidence(file, { genesis })).toMatchObject({ valid: true })
  expect(await verifyEvidence(file, { genesis, proof })).toMatchObject({
    valid: false,
    verdicts: { legal: { status: 'revoked' } },
  })
})

it("a DCC's signer is not trusted if the signer's certificate was issued by a laboratory that is not a CA", async () => {
  const anchor = await newSigner('Anchor')
  const laboratory = await newSigner('Laboratory', { issuer: anchor })
  const forger = await newSigner('Forger', { issuer: laboratory })
  const trust = [anchor.certificate.toString()]
  const forged = signedDcc(forger, { certificates: [forger.certificate, laboratory.certificate] })
  expect(await verifyEvidence(signedDcc(laboratory), { trust })).toMatchObject({ valid: true })
  expect(await verifyEvidence(forged, { trust })).toMatchObject({
    valid: false,
    signature: { state: 'valid', trust: { state: 'not-trusted' } },
  })
})
