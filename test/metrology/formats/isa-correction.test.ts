import { describe, expect, it } from 'vitest'
import { readCorrected } from '../../../src/metrology/formats/corrections.ts'
import { readWithIsoTimes } from '../../../src/metrology/formats/frozen/records/iso-times.ts'
import { testKey } from '../../contracts/pki-support.ts'
import { isaSml, LOCAL_2026, smlFile } from '../../support/meter-records.ts'

const GENUINE = isaSml(testKey('p256', 802))

const unsigned32 = (value) => `65${value.toString(16).padStart(8, '0')}`
const signed64 = (value) => `59${BigInt.asUintN(64, BigInt(value)).toString(16).padStart(16, '0')}`

/** Replaces a field of the genuine record, and frames the file again with the right padding and checksum. */
function withField(before, after) {
  const padding = Number(GENUINE.at(-5))
  return smlFile(GENUINE.slice(16, -16 - 2 * padding).replaceAll(before, after))
}

describe.each([
  ['start time', unsigned32(LOCAL_2026), signed64(LOCAL_2026 - 2 ** 32)],
  ['end time', unsigned32(LOCAL_2026 + 600), signed64(LOCAL_2026 + 600 - 2 ** 32)],
  ['unit', '621e52ff', `${signed64(30 + 256)}52ff`],
  ['scaler', '621e52ff', `621e${signed64(-1 - 256)}`],
])('changing the bits of an ISA-EDL40P %s that the signature does not cover', (_, before, after) => {
  const altered = withField(before, after)
  const { seals, readings } = readWithIsoTimes('sml', GENUINE)

  it('does not affect the readings in offline verification', () => {
    expect(readCorrected('sml', altered)).toMatchObject({ seals, readings })
  })

  it('still changes the readings in the older parser, which released contracts use', () => {
    const record = readWithIsoTimes('sml', altered)
    expect(record.seals).toEqual(seals)
    expect(record.readings).not.toEqual(readings)
  })
})

it('a 64-bit ISA-EDL40P value gives the same reading whether its SML type is a signed or an unsigned integer', () => {
  const [signed, unsigned] = ['59', '69'].map((type) =>
    readCorrected('sml', withField(signed64(20_000), type + 'ff'.repeat(8))),
  )
  expect([signed.readings[0].value, unsigned.readings[0].value]).toEqual(['-0.1', '-0.1'])
})
