import { describe, expect, it } from 'vitest'
import { verifyEvidence } from '../../../src/entries/verify.ts'
import { BEGIN, END, key, stationRecord } from '../../contracts/pki-station.ts'
import { testKey } from '../../contracts/pki-support.ts'
import { spkiOf } from '../../support/field-files.ts'

const other = testKey('p256', 902)
const [spki, otherSpki] = [spkiOf(key), spkiOf(other)]
const record = stationRecord('T1', [BEGIN, END])
const foreign = stationRecord('T1', [BEGIN, END], { MS: 'M-2' }, other)
const altered = (text: string): string => text.replace('101.0', '109.0')
const cell = (text: string): string => `"${text.replaceAll('"', '""')}"`

async function verdictsOf(file: string | object): Promise<string> {
  const verdict = await verifyEvidence(typeof file === 'string' ? file : JSON.stringify(file))
  return verdict.kind === 'records' ? verdict.records.map((it) => it.cryptographic.verdict).join() : verdict.kind
}

describe('a public key stored in the same file as a record', () => {
  it.each<[string, (text: string) => string | object]>([
    ['JSON', (text) => ({ values: [{ text }], info: { PublicKey: spki } })],
    ['XML', (text) => `<a><b>${text}</b><meter key="${spki}"/></a>`],
    ['CSV', (text) => `key,record\n${spki},${cell(text)}`],
    ['a letter', (text) => `Public key: ${spki}\n\n${text}\n`],
  ])('is found in %s', async (_, fileOf) => {
    expect(await verdictsOf(fileOf(record))).toBe('good')
    expect(await verdictsOf(fileOf(altered(record)))).toBe('bad')
  })

  it('is selected from several candidates by checking the signature', async () => {
    const file = { keys: [otherSpki, spki], values: [record, foreign, altered(record)] }
    expect(await verdictsOf(file)).toBe('good,good,not-checked')
  })

  it("does not override a record's own key, and is not applied to another meter's record", async () => {
    expect(await verdictsOf([{ record, publicKey: otherSpki }, { spki }])).toBe('bad')
    expect(await verdictsOf([{ record, publicKey: spki }, { foreign }])).toBe('good,not-checked')
  })
})

describe('an OCMF record in OCPI', () => {
  const [, payload = '', seal = ''] = record.split('|')
  const ocpi = (plain_data: string, signed_data: string) => ({
    public_key: spki,
    signed_values: [{ plain_data, signed_data }],
  })

  it.each([
    ['its signature section', payload, seal],
    ['its signature section in base64', `OCMF|${payload}`, btoa(seal)],
    ['the bare signature', payload, JSON.parse(seal).SD],
    ['a copy of the signature', record, JSON.parse(seal).SD],
  ])('is reassembled from plain_data and signed_data if signed_data contains only %s', async (_, plain, signed) => {
    expect(await verdictsOf(ocpi(plain, signed))).toBe('good')
    expect(await verdictsOf(ocpi(btoa(plain), signed))).toBe('good')
    expect(await verdictsOf(ocpi(altered(plain), signed))).toBe('bad')
  })

  it('is taken from signed_data, not plain_data, if signed_data holds a complete record', async () => {
    expect(await verdictsOf(ocpi(record, altered(record)))).toBe('bad')
  })
})

it.each([' ', '\t', '\u00a0', '\n', "'", 'Begin: '])(
  'a quoted record is read even if %j precedes it inside the quotes',
  async (before) => {
    for (const quote of [cell, JSON.stringify]) {
      expect(await verdictsOf(`${spki}\n1,${quote(`${before}${record} `)}\n2,${quote(record)}`)).toBe('good,good')
    }
  },
)

it('a file with more than 1000 records is rejected, with a suggestion to split it', async () => {
  const xml = `<values>${`<value><signedData>${record}</signedData></value>`.repeat(1_002)}</values>`
  await expect(verifyEvidence(xml)).rejects.toMatchObject({
    message: 'the file is too large: the container has more than 1000 records',
    remedy: expect.stringContaining('Split the file'),
  })
})
