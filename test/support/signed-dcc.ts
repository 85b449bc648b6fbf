import 'reflect-metadata'
import { constants, createHash, createPrivateKey, createSign, webcrypto } from 'node:crypto'
import {
  BasicConstraintsExtension,
  type X509Certificate,
  X509CertificateGenerator,
  X509CrlGenerator,
} from '@peculiar/x509'
import { DOMParser } from '@xmldom/xmldom'
import { ExclusiveCanonicalization, SignedXml } from 'xml-crypto'

/** Calibration certificates, signed with fresh keys. */

const CRYPTO = webcrypto as unknown as Crypto

type Algorithm = RsaHashedKeyGenParams | EcKeyGenParams

export interface Signer {
  readonly certificate: X509Certificate
  readonly keys: CryptoKeyPair
  /** PEM. */
  readonly privateKey: string
}

export const P256: Algorithm = { name: 'ECDSA', namedCurve: 'P-256' }
export const RSA: Algorithm = {
  name: 'RSASSA-PKCS1-v1_5',
  hash: 'SHA-256',
  modulusLength: 2048,
  publicExponent: Uint8Array.of(1, 0, 1),
}
const DAY_MS = 86_400_000
/** Start of the validity of all certificates, which last 9000 days unless stated. */
export const FROM_MS = Date.UTC(2025, 0, 1)

let serial = 16

/** Creates a key with a certificate, issued by another signer or by itself. */
export async function newSigner(
  name: string,
  {
    issuer,
    algorithm = P256,
    days = 9000,
    keys: given,
  }: { issuer?: Signer; algorithm?: Algorithm; days?: number; keys?: CryptoKeyPair } = {},
): Promise<Signer> {
  const keys = given ?? ((await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify'])) as CryptoKeyPair)
  const certificate = await X509CertificateGenerator.create(
    {
      serialNumber: (serial++).toString(16),
      subject: `CN=${name}`,
      issuer: issuer?.certificate.subject ?? `CN=${name}`,
      notBefore: new Date(FROM_MS),
      notAfter: new Date(FROM_MS + days * DAY_MS),
      signingAlgorithm: { name: (issuer?.keys ?? keys).privateKey.algorithm.name, hash: 'SHA-256' } as EcdsaParams,
      publicKey: keys.publicKey,
      signingKey: (issuer?.keys ?? keys).privateKey,
      extensions: [new BasicConstraintsExtension(issuer === undefined, undefined, true)],
    },
    CRYPTO,
  )
  const der = Buffer.from(await webcrypto.subtle.exportKey('pkcs8', keys.privateKey))
  const privateKey = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' })
  return { certificate, keys, privateKey: privateKey.export({ type: 'pkcs8', format: 'pem' }) as string }
}

/** Creates a revocation list. */
export async function revocationList(issuer: Signer, revoked: readonly Signer[], atMs: number): Promise<string> {
  const list = await X509CrlGenerator.create(
    {
      issuer: issuer.certificate.subject,
      thisUpdate: new Date(atMs),
      nextUpdate: new Date(atMs + 10_000 * DAY_MS),
      entries: revoked.map(({ certificate }) => ({
        serialNumber: certificate.serialNumber,
        revocationDate: new Date(atMs),
      })),
      signingAlgorithm: { name: 'ECDSA', hash: 'SHA-256' } as EcdsaParams,
      signingKey: issuer.keys.privateKey,
    },
    CRYPTO,
  )
  return list.toString('pem')
}

export function unsignedDcc(identifier = 'LAB-1', items = 1): string {
  const item = (n: number): string =>
    `<dcc:item><dcc:name><dcc:content>Thermometer ${n}</dcc:content></dcc:name><dcc:identifications><dcc:identification><dcc:issuer>manufacturer</dcc:issuer><dcc:value>SN-${n}</dcc:value></dcc:identification></dcc:identifications></dcc:item>`
  return `<?xml version="1.0" encoding="UTF-8"?>
<dcc:digitalCalibrationCertificate xmlns:dcc="https://ptb.de/dcc" xmlns:si="https://ptb.de/si" schemaVersion="3.3.0">
  <dcc:administrativeData>
    <dcc:coreData>
      <dcc:uniqueIdentifier>${identifier}</dcc:uniqueIdentifier>
      <dcc:beginPerformanceDate>2026-03-04</dcc:beginPerformanceDate>
      <dcc:endPerformanceDate>2026-03-05</dcc:endPerformanceDate>
    </dcc:coreData>
    <dcc:items>${Array.from({ length: items }, (_, i) => item(i + 1)).join('')}</dcc:items>
    <dcc:calibrationLaboratory><dcc:contact><dcc:name><dcc:content>Laboratory</dcc:content></dcc:name></dcc:contact></dcc:calibrationLaboratory>
  </dcc:administrativeData>
  <dcc:measurementResults><si:real><si:value>20.05</si:value><si:unit>\\degreecelsius</si:unit></si:real></dcc:measurementResults>
</dcc:digitalCalibrationCertificate>
`
}

const EXCLUSIVE = 'http://www.w3.org/2001/10/xml-exc-c14n#'
const ENVELOPED = 'http://www.w3.org/2000/09/xmldsig#enveloped-signature'
const DS = 'http://www.w3.org/2000/09/xmldsig#'
const FILTER_2 = 'http://www.w3.org/2002/06/xmldsig-filter2'
const MORE = 'http://www.w3.org/2001/04/xmldsig-more#'

interface SigningOptions {
  readonly hash?: 'sha256' | 'sha384' | 'sha512'
  readonly pss?: boolean
  /** Certificates in the signature, in this order. By default that of the signer. */
  readonly certificates?: readonly X509Certificate[]
  /** XPath expression of a filter that replaces the transform for enveloped signatures. */
  readonly filter?: string
  readonly text?: string
}

/** Signs a certificate in the manner of W3C XML Signature. */
export function signedDcc(
  { certificate, privateKey }: Signer,
  { hash = 'sha256', pss = false, certificates = [certificate], filter, text = unsignedDcc() }: SigningOptions = {},
): string {
  const isRsa = certificate.publicKey.algorithm.name.startsWith('RSA')
  const rsa = pss ? `http://www.w3.org/2007/05/xmldsig-more#${hash}-rsa-MGF1` : `${MORE}rsa-${hash}`
  const algorithm = isRsa ? rsa : `${MORE}ecdsa-${hash}`
  const digest = hash === 'sha384' ? `${MORE}sha384` : `http://www.w3.org/2001/04/xmlenc#${hash}`
  const signer = new SignedXml({
    privateKey,
    signatureAlgorithm: algorithm,
    canonicalizationAlgorithm: EXCLUSIVE,
    getKeyInfoContent: () =>
      `<X509Data>${certificates.map((it) => `<X509Certificate>${it.toString('base64')}</X509Certificate>`).join('')}</X509Data>`,
  })
  const padding = pss
    ? { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: constants.RSA_PSS_SALTLEN_DIGEST }
    : { dsaEncoding: 'ieee-p1363' as const }
  const sign = (material: string): string =>
    createSign(hash)
      .update(material)
      .sign({ key: privateKey, ...padding }, 'base64')
  signer.SignatureAlgorithms[algorithm] = class {
    getAlgorithmName = (): string => algorithm
    getSignature = (material: unknown): string => sign(material as string)
    verifySignature = (): boolean => false
  }
  signer.HashAlgorithms[digest] = class {
    getAlgorithmName = (): string => digest
    getHash = (xml: string): string => createHash(hash).update(xml, 'utf8').digest('base64')
  }
  signer.addReference({ xpath: '/*', transforms: [ENVELOPED, EXCLUSIVE], digestAlgorithm: digest, isEmptyUri: true })
  signer.computeSignature(text)
  const signed = signer.getSignedXml()
  return filter === undefined ? signed : withFilter(signed, filter, sign)
}

/** Replaces the transform for enveloped signatures by an XPath filter, which the library cannot write. */
function withFilter(signed: string, filter: string, sign: (material: string) => string): string {
  const xpath = `<XPath xmlns="${FILTER_2}" xmlns:ds="${DS}" Filter="subtract">${filter}</XPath>`
  const text = signed.replace(`"${ENVELOPED}"/>`, `"${FILTER_2}">${xpath}</Transform>`)
  const [info] = Array.from(new DOMParser().parseFromString(text, 'text/xml').getElementsByTagNameNS(DS, 'SignedInfo'))
  const material = new ExclusiveCanonicalization().process(info as Element, {}).toString()
  return text.replace(/<SignatureValue>[^<]*/, `<SignatureValue>${sign(material)}`)
}
