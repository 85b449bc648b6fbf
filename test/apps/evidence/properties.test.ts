import * as fc from 'fast-check'
import { beforeAll, describe, expect, it } from 'vitest'
import { xmlText } from '../../../src/apps/certificates/dcc/xml-encoding.ts'
import { EtalonError } from '../../../src/base/errors.ts'
import { type EvidenceOptions, verifyEvidence } from '../../../src/entries/verify.ts'
import { shortOrLong } from '../../support/search.ts'
import { signedContainer } from '../../support/signed-container.ts'
import { FROM_MS, newSigner, revocationList, signedDcc, unsignedDcc } from '../../support/signed-dcc.ts'

/** Any input gives a result or a coded error, and no damage makes a file say something that was not signed. */

const RUNS = { seed: 25, numRuns: Number(process.env.ETALON_PROPERTY_RUNS ?? shortOrLong(30, 150)) }

/** Returns the result, or `undefined` for a coded error. */
async function attempt<T>(task: () => T | Promise<T>): Promise<T | undefined> {
  try {
    return await task()
  } catch (error) {
    if (error instanceof EtalonError) return undefined
    throw error
  }
}

const verdictOf = (file: Uint8Array, options?: EvidenceOptions) => attempt(() => verifyEvidence(file, options))

/** Returns a function that replaces, inserts or deletes at a few places of a file. */
const damage = (part: fc.Arbitrary<Uint8Array>) =>
  fc
    .array(fc.tuple(fc.noBias(fc.nat()), fc.constantFrom(0, 1, 1, 1, 2, 40), part), { minLength: 1, maxLength: 3 })
    .map((edits) => (file: Uint8Array): Uint8Array => {
      let bytes = file
      for (const [place, length, put] of edits) {
        const at = place % (bytes.length + 1)
        bytes = Buffer.concat([bytes.subarray(0, at), put, bytes.subarray(at + length)])
      }
      return bytes
    })

const BYTE = fc.uint8Array({ minLength: 1, maxLength: 1 })
const WORDS = [
  '',
  '<',
  '>',
  '"',
  "'",
  '&#0;',
  '&x;',
  '<!--',
  '<?a ?>',
  '<![CDATA[',
  '<a/>',
  ' Id="a"',
  ' xmlns="a"',
  '\0',
]
const MARKUP = fc.constantFrom(...WORDS).map((text): Uint8Array => Buffer.from(text))

const pem = (label: string, der: Uint8Array): Buffer =>
  Buffer.from(`-----BEGIN ${label}-----\n${Buffer.from(der).toString('base64')}\n-----END ${label}-----\n`)

let files: Readonly<Record<'xml' | 'cms' | 'anchor' | 'list', Buffer>>
beforeAll(async () => {
  const authority = await newSigner('Authority')
  const signer = await newSigner('Laboratory', { issuer: authority })
  const list = await revocationList(authority, [signer], FROM_MS + 2_000)
  files = {
    xml: Buffer.from(signedDcc(signer)),
    cms: signedContainer(signer, unsignedDcc(), FROM_MS + 1_000),
    anchor: Buffer.from(authority.certificate.rawData),
    list: Buffer.from(list.replaceAll(/-----.*-----/g, ''), 'base64'),
  }
})

describe('the encoding of an XML file', () => {
  it('is detected for arbitrary text', async () => {
    const latin1 = fc.string({ unit: fc.integer({ min: 0x20, max: 0xff }).map((it) => String.fromCharCode(it)) })
    const declared = (name: string, text: string): string => `<?xml version="1.0" encoding="${name}"?><a>${text}</a>`
    const property = fc.property(fc.string({ unit: 'binary' }), latin1, (text, narrow) => {
      const [eight, sixteen] = [declared('UTF-8', text), declared('UTF-16', text)]
      for (const mark of ['', '\uFEFF']) {
        expect(xmlText(Buffer.from(mark + eight))).toBe(eight)
        expect(xmlText(Buffer.from(mark + sixteen, 'utf16le'))).toBe(sixteen)
        expect(xmlText(Buffer.from(mark + sixteen, 'utf16le').swap16())).toBe(sixteen)
      }
      expect(xmlText(Buffer.from(declared('ISO-8859-1', narrow), 'latin1'))).toBe(declared('ISO-8859-1', narrow))
    })
    await fc.assert(property, RUNS)
  })
})

describe('a damaged file', () => {
  it('is never valid if it consists of the start of a known format followed by random bytes', async () => {
    const starts = [
      '',
      '\xff\xfe',
      '\xfe\xff',
      '<\0?\0',
      '<?xml ',
      '<digitalCalibrationCertificate ',
      '{',
      '-----BEGIN CMS-----',
    ]
    const property = fc.asyncProperty(fc.constantFrom(...starts), fc.uint8Array(), async (start, rest) => {
      expect((await verdictOf(Buffer.concat([Buffer.from(start, 'latin1'), rest])))?.valid).not.toBe(true)
    })
    await fc.assert(property, RUNS)
  })

  it.each([
    ['xml', fc.oneof(BYTE, MARKUP)],
    ['cms', BYTE],
  ] as const)('is valid only if the signed values and the signer are unchanged: %s', async (form, part) => {
    const signed = async (file: Uint8Array) => {
      const verdict = await verdictOf(file, { trust: [files.anchor] })
      if (verdict?.kind !== 'certificate' || !verdict.valid || verdict.signature.state !== 'valid') return undefined
      return { ...verdict.certificate, hash: '', signer: verdict.signature.signer }
    }
    const genuine = await signed(files[form])
    expect(genuine).toMatchObject({ identifier: 'LAB-1', signer: 'CN=Laboratory' })
    const property = fc.asyncProperty(damage(part), async (change) => {
      expect([genuine, undefined]).toContainEqual(await signed(change(files[form])))
    })
    await fc.assert(property, RUNS)
  })

  it("is not valid, and its signature is not checked, if its signer's certificate has a damaged date", async () => {
    const file = Buffer.from(files.cms.toString('latin1').replace(/49(\d{10}Z)/, '4x$1'), 'latin1')
    const signature = { state: 'unsupported', why: 'the certificate of the signer has a damaged date' }
    expect(await verifyEvidence(file)).toMatchObject({ valid: false, signature })
  })

  it("is not valid if its signature's reference URI is changed", async () => {
    const name = fc.string({ minLength: 1 }).map((text) => text.replaceAll(/[<&"]/g, (it) => `&#${it.charCodeAt(0)};`))
    const uri = fc.oneof(
      name,
      name.map((it) => `#${it}`),
      name.map((it) => `#xpointer(id('${it}'))`),
    )
    const property = fc.asyncProperty(uri, async (text) => {
      const file = files.xml.toString().replace('URI=""', () => `URI="${text}"`)
      expect(await verifyEvidence(file)).toMatchObject({ kind: 'certificate', valid: false })
    })
    await fc.assert(property, RUNS)
  })

  it('never makes a revoked signer appear as not revoked, whether the damage is in the revocation list or in the trust anchor', async () => {
    const revocationOf = async (anchor: Uint8Array, list: Uint8Array) => {
      const verdict = await verdictOf(files.xml, { trust: [anchor], crl: [list] })
      return verdict?.kind === 'certificate' && verdict.signature.state === 'valid'
        ? verdict.signature.trust.revocation
        : undefined
    }
    const { anchor, list } = files
    expect(await revocationOf(anchor, pem('X509 CRL', list))).toBe('revoked')
    const property = fc.asyncProperty(damage(BYTE), fc.boolean(), fc.boolean(), async (change, isList, isPem) => {
      const changed = (label: string, der: Uint8Array) => change(isPem ? pem(label, der) : der)
      const result = isList
        ? revocationOf(anchor, changed('X509 CRL', list))
        : revocationOf(changed('CERTIFICATE', anchor), list)
      expect(await result).not.toBe('not-revoked')
    })
    await fc.assert(property, RUNS)
  })
})

it.each([
  ['PEM headers', '-----BEGIN CMS-----'],
  ['comments', '<!---->'],
  ['unclosed comments', '<!--'],
  ['JSON object openings', '{"format" '],
  ['white space', ' '],
])('the verifier rejects 2 MB of %s without timing out', async (_, part) => {
  const file = Buffer.alloc(2_000_000, part)
  expect((await verdictOf(file))?.valid).not.toBe(true)
  expect(await verdictOf(files.xml, { trust: [file] })).toBeUndefined()
})
