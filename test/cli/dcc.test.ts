import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import type { Certificate } from '../../src/apps/certificates/dcc/certificate.ts'
import { readCertificateFile } from '../../src/apps/certificates/dcc/file.ts'
import { checkXmlSignature } from '../../src/apps/certificates/dcc/signature.ts'
import { readXml, XML_BYTES_MAX, XML_DEPTH_MAX } from '../../src/apps/certificates/dcc/xml.ts'

const parseXml = (bytes: Uint8Array): void => readXml(bytes, () => undefined)
const checkSignature = (bytes: Uint8Array) => readXml(bytes, checkXmlSignature)
const file = (name: string): Buffer => readFileSync(`test/vectors/dcc/${name}.xml`)
const changed = (name: string, from: string | RegExp, to: string): Buffer => {
  const text = file(name).toString('utf8')
  const after = text.replace(from, to)
  if (after === text) throw new Error(`${name} has no ${from}`)
  return Buffer.from(after)
}

function codeOf(read: () => unknown): string {
  try {
    read()
    return ''
  } catch (error) {
    return (error as { readonly code?: string }).code ?? String(error)
  }
}

const readCertificate = (bytes: Uint8Array): Certificate => readCertificateFile(bytes).certificate
const problem = (xml: string | Buffer): string => codeOf(() => readCertificate(Buffer.from(xml)))

/** PTB, DCC schema: administrativeData with coreData, items and calibrationLaboratory. */
describe('readCertificate', () => {
  it.each(['2.4.0', '3.0.0', '3.1.2', '3.2.1', '3.3.0'])(
    'reads a calibration certificate with schema version %s',
    (schemaVersion) => {
      expect(readCertificate(file(`dcc-${schemaVersion}`))).toEqual({
        identifier: `CLN-2026-${schemaVersion.replaceAll('.', '')}`,
        hash: expect.stringMatching(/^[0-9a-f]{64}$/),
        schemaVersion,
        laboratory: 'Calibration Laboratory of the North',
        items: [
          {
            name: 'Thermometer',
            identifications: [
              { issuer: 'manufacturer', value: 'SN-4711' },
              { issuer: 'calibrationLaboratory', value: 'L-17' },
            ],
          },
        ],
        performed: { begin: '2026-03-04', end: '2026-03-05' },
        replaces: undefined,
        foreignUnits: [],
      } satisfies Certificate)
    },
  )

  it('reads the reference to the certificate being replaced', () => {
    expect(readCertificate(file('dcc-3.3.0-substitute')).replaces).toBe('CLN-2026-330')
  })

  it('returns a different hash if a measured value changes', () => {
    const { hash } = readCertificate(file('dcc-3.3.0'))
    expect(readCertificate(changed('dcc-3.3.0', '10.05', '10.06')).hash).not.toBe(hash)
  })

  it('lists the units that are not in the Digital SI (D-SI) notation', () => {
    const kwh = changed('dcc-3.3.0', '\\degreecelsius', 'kWh')
    expect(readCertificate(kwh).foreignUnits).toEqual(['kWh'])
  })

  it.each<[string, Buffer, string]>([
    ['a certificate with a version before 2.1', changed('dcc-2.4.0', '"2.4.0"', '"2.0.0"'), 'dcc/other-version'],
    ['a certificate with a version after 3.4', changed('dcc-3.3.0', '"3.3.0"', '"3.5.0"'), 'dcc/other-version'],
    ['a certificate without a version', changed('dcc-3.3.0', ' schemaVersion="3.3.0"', ''), 'dcc/other-version'],
    [
      'a certificate in another namespace',
      changed('dcc-3.3.0', 'https://ptb.de/dcc', 'https://example.org/dcc'),
      'dcc/not-a-dcc',
    ],
    [
      'a certificate without an identifier',
      changed('dcc-3.3.0', /<dcc:uniqueIdentifier>.*<\/dcc:uniqueIdentifier>/, ''),
      'dcc/incomplete',
    ],
    [
      'a certificate with two identifiers',
      changed('dcc-3.3.0', /(<dcc:uniqueIdentifier>.*<\/dcc:uniqueIdentifier>)/, '$1$1'),
      'dcc/incomplete',
    ],
    ['a certificate without items', changed('dcc-3.3.0', /<dcc:item>[\s\S]*<\/dcc:item>/, ''), 'dcc/incomplete'],
    ['a certificate without a valid date', changed('dcc-3.3.0', '2026-03-04', 'yesterday'), 'dcc/incomplete'],
    [
      'a certificate without a laboratory',
      changed('dcc-3.3.0', /<dcc:calibrationLaboratory>[\s\S]*<\/dcc:calibrationLaboratory>/, ''),
      'dcc/incomplete',
    ],
  ])('refuses %s', (_, bytes, code) => {
    expect(problem(bytes)).toBe(code)
  })
})

/** Untrusted XML. The cases follow OWASP's list of attacks on parsers. */
describe('the certificate XML parser', () => {
  const entities = Array.from({ length: 9 }, (_, i) => `<!ENTITY b${i + 1} "${`&b${i};`.repeat(10)}">`)
  const bomb = `<!DOCTYPE a [<!ENTITY b0 "${'x'.repeat(100)}">${entities.join('')}]><a>&b9;</a>`

  it.each<[string, string, string]>([
    ['entities that expand to billions of characters', bomb, 'dcc/document-type'],
    [
      'an external entity',
      '<?xml version="1.0"?><!DOCTYPE a [<!ENTITY b SYSTEM "file:///etc/passwd">]><a>&b;</a>',
      'dcc/document-type',
    ],
    ['an external document type', '<!DOCTYPE a SYSTEM "http://127.0.0.1/evil.dtd"><a/>', 'dcc/document-type'],
    ['a document type in lower case', '<!doctype a><a/>', 'dcc/document-type'],
    ['a declaration within the document', '<a><!ELEMENT b></a>', 'dcc/document-type'],
    ['deep nesting', '<a>'.repeat(XML_DEPTH_MAX + 1), 'dcc/too-complex'],
    ['too many elements', `<a>${'<b/>'.repeat(200_000)}</a>`, 'dcc/too-complex'],
    ['an unfinished tag', `<a ${'b'.repeat(70_000)}`, 'dcc/not-xml'],
    ['an unfinished comment', '<a><!-- </a>', 'dcc/not-xml'],
    ['an undeclared entity', '<a>&b;</a>', 'dcc/not-xml'],
    ['an unclosed tag', '<a><b></a>', 'dcc/not-xml'],
    ['an undeclared prefix', '<x:a/>', 'dcc/not-xml'],
    ['an empty file', '', 'dcc/not-xml'],
    ['plain text', 'hello', 'dcc/not-xml'],
    [
      'a declared encoding that does not match the bytes',
      '<?xml version="1.0" encoding="UTF-16"?><a/>',
      'dcc/not-utf8',
    ],
  ])('rejects %s', (_, xml, code) => {
    expect(problem(xml)).toBe(code)
  })

  it('rejects a file that is too large, has invalid UTF-8, or is in undeclared UTF-16', () => {
    expect(codeOf(() => parseXml(new Uint8Array(XML_BYTES_MAX + 1)))).toBe('dcc/too-large')
    expect(codeOf(() => parseXml(Uint8Array.of(0x3c, 0xff, 0x3e)))).toBe('dcc/not-utf8')
    expect(codeOf(() => parseXml(Buffer.from('<a/>', 'utf16le')))).toMatch(/^dcc\/not-/)
  })

  // Would take days with a parser that is quadratic.
  it('rejects eight megabytes of opening brackets', () => {
    expect(problem('<'.repeat(XML_BYTES_MAX))).toBe('dcc/not-xml')
  })

  it('accepts DOCTYPE and ENTITY text inside a CDATA section or a comment', () => {
    const text = '<a b=">"><![CDATA[<!DOCTYPE x>]]><!-- <!ENTITY y> --></a>'
    expect(codeOf(() => parseXml(Buffer.from(text)))).toBe('')
  })
})

/** W3C XML Signature, by signxml (test/vectors/dcc/README.md). */
describe('checkSignature', () => {
  it.each([
    ['signed-rsa', 'rsa-sha256'],
    ['signed-p256', 'ecdsa-sha256'],
    ['signed-p384-inclusive', 'ecdsa-sha384'],
    ['signed-brainpool', 'ecdsa-sha256'],
    ['signed-xades', 'rsa-sha256'],
  ])('reports %s as valid', (name, algorithm) => {
    const report = checkSignature(file(name))
    expect(report.state === 'valid' && report.signer.subject).toContain('O=Calibration Laboratory of the North\nCN=DCC')
    expect(report.state === 'valid' && report.algorithm).toContain(algorithm)
  })

  it('reports a missing signature', () => {
    expect(checkSignature(file('dcc-3.3.0'))).toEqual({ state: 'none' })
  })

  it.each<[string, Buffer]>([
    ['a changed result', changed('signed-rsa', '10.05', '10.06')],
    ['a changed identifier', changed('signed-p256', 'CLN-2026-S-p256', 'CLN-2026-S-p257')],
    ['an added element', changed('signed-rsa', '<dcc:measurementResults>', '<dcc:comment/><dcc:measurementResults>')],
    ['a digest of other data', changed('signed-p256', /(DigestValue>)./, '$1B')],
  ])('reports an invalid signature for %s', (_, bytes) => {
    expect(checkSignature(bytes).state).toBe('invalid')
  })

  it('rejects a signature that covers a hidden copy of the calibration certificate instead of the whole file', () => {
    const text = file('signed-rsa').toString('utf8')
    const signature = /<ds:Signature[\s\S]*<\/ds:Signature>/.exec(text)?.[0] ?? ''
    const original = text.replace(signature, '').replace(/^<\?xml.*\?>\n/, '')
    const hidden = original.replace(
      '<dcc:digitalCalibrationCertificate',
      '<dcc:digitalCalibrationCertificate Id="real"',
    )
    const wrapped = text
      .replace('10.05', '99.99')
      .replace(signature, `${signature.replace('URI=""', 'URI="#real"')}<dcc:document>${hidden}</dcc:document>`)
    expect(checkSignature(Buffer.from(wrapped)).state).toBe('invalid')
  })

  it.each<[string, Buffer, string]>([
    [
      'a signature that uses SHA-1',
      changed(
        'signed-rsa',
        'http://www.w3.org/2001/04/xmldsig-more#rsa-sha256',
        'http://www.w3.org/2000/09/xmldsig#rsa-sha1',
      ),
      'rsa-sha1',
    ],
    [
      'an HMAC signature',
      changed(
        'signed-rsa',
        'http://www.w3.org/2001/04/xmldsig-more#rsa-sha256',
        'http://www.w3.org/2000/09/xmldsig#hmac-sha1',
      ),
      'hmac-sha1',
    ],
    [
      "a signature without the signer's certificate",
      changed('signed-rsa', /<ds:X509Certificate>[^<]*<\/ds:X509Certificate>/, ''),
      'no X.509 certificate',
    ],
    [
      'a file with two signatures',
      changed('signed-rsa', /(<ds:Signature [\s\S]*<\/ds:Signature>)/, '$1$1'),
      'more than one signature',
    ],
  ])('reports %s as unsupported, rather than as valid or invalid', (_, bytes, why) => {
    expect(checkSignature(bytes)).toEqual({ state: 'unsupported', why: expect.stringContaining(why) })
  })
})
