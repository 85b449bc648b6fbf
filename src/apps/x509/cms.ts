import { timingSafeEqual, X509Certificate } from 'node:crypto'
import { type Attribute, ContentInfo, SignedData, type SignerInfo } from '@peculiar/asn1-cms'
import { AsnConvert } from '@peculiar/asn1-schema'
import { Certificate, Time } from '@peculiar/asn1-x509'
import { fromBER, ObjectIdentifier, OctetString, Sequence } from 'asn1js'
import { compareBytes } from '../../base/bytes.ts'
import { EtalonError } from '../../base/errors.ts'
import { errorMessage } from '../../base/thrown.ts'
import { DIGESTS, isSignatureOf, signatureSchemeOf } from './algorithms.ts'
import { contentDigestOf } from './content-digest.ts'
import { ASN1_DEPTH_MAX, bytesOf, der, membersOf, TAG } from './der.ts'
import { missingSupportOf, parameterSetOf } from './post-quantum.ts'
import type { SignatureFinding } from './report.ts'
import { parseRevocationList, type RevocationList } from './revocation-list.ts'
import { type CertificateDigest, selectSigner } from './signer.ts'

/** Opens signed CMS containers (RFC 5652), which have the extension .p7m and embed the whole signed file. */

const SIGNED_DATA = '1.2.840.113549.1.7.2'
const MESSAGE_DIGEST = '1.2.840.113549.1.9.4'
const SIGNING_TIME = '1.2.840.113549.1.9.5'
/** The attributes signingCertificate and signingCertificateV2 (RFC 5035), each with its default hash. */
const SIGNING_CERTIFICATES = new Map([
  ['1.2.840.113549.1.9.16.2.12', 'sha1'],
  ['1.2.840.113549.1.9.16.2.47', 'sha256'],
])
const SHA_1 = '1.3.14.3.2.26'

/**
 * Maximum number of ASN.1 values in a signed container, including its certificates and revocation lists.
 * @limit values. Beyond the limit: `dcc/bad-container`
 */
const VALUES_MAX = 10_000

export interface SignedContainer {
  readonly content: Uint8Array
  readonly signature: SignatureFinding
  /** If only this Node's lack of the algorithm makes the signature `unsupported`: the finding if it were valid. */
  readonly presumed?: SignatureFinding
}

/**
 * Opens a DER or PEM container, and verifies its signature.
 * @returns `undefined` if the file is not a container
 * @throws EtalonError `dcc/bad-container`
 */
export function openContainer(file: Uint8Array): SignedContainer | undefined {
  const head = Buffer.from(file.subarray(0, 64)).toString('latin1')
  const isPem = /^\s*-----BEGIN (?:PKCS7|CMS)-----/.test(head)
  if (file[0] !== 0x30 && !isPem) return undefined
  const body = /-----BEGIN [A-Z0-9]+-----([^-]*)-----END/.exec(isPem ? Buffer.from(file).toString('latin1') : '')
  try {
    return openSigned(isPem ? Buffer.from(body?.[1] ?? '', 'base64') : file)
  } catch (error) {
    throw new EtalonError('dcc/bad-container', `the signed container cannot be read: ${errorMessage(error)}`)
  }
}

/** @throws Error if the container cannot be read */
export function openSigned(bytes: Uint8Array): SignedContainer {
  const berOptions = { maxNodes: VALUES_MAX, maxDepth: ASN1_DEPTH_MAX }
  const { contentType, content: body } = AsnConvert.parse(bytes, ContentInfo, { berOptions })
  if (contentType !== SIGNED_DATA) throw new Error('it contains no signed data')
  const { encapContentInfo, signerInfos } = AsnConvert.parse(body, SignedData)
  const { single, any } = encapContentInfo.eContent ?? {}
  const content = single === undefined ? octetsOf(any) : new Uint8Array(single.buffer)
  if (content === undefined) throw new Error('it does not contain the signed file')
  const [signer] = signerInfos
  if (signer === undefined) return { content, signature: { state: 'none' } }
  if (signerInfos.length > 1) {
    return { content, signature: { state: 'unsupported', why: 'there is more than one signature' } }
  }
  const found = verifySigner(signer, content, certificatesOf(body))
  const signature = found.state === 'valid' ? { ...found, lists: listsOf(body) } : found
  const why = missingSupportOf(signer.signatureAlgorithm.algorithm)
  if (signature.state !== 'valid' || why === undefined) return { content, signature }
  return { content, signature: { state: 'unsupported', why }, presumed: signature }
}

/**
 * Returns the certificates in a "certs-only" message (RFC 5280, section 4.2.2.1). For a signed file it returns an empty
 * list, so that nobody makes the file's signer a trust anchor by mistake.
 * @returns `undefined` if the bytes are not a container
 * @throws Error if the container cannot be read
 */
export function bundledCertificates(bytes: Uint8Array): readonly X509Certificate[] | undefined {
  const [type, content] = membersOf(fromBER(bytes).result)
  if (!(type instanceof ObjectIdentifier) || type.getValue() !== SIGNED_DATA) return undefined
  const [signedData] = membersOf(content)
  const signers = membersOf(membersOf(signedData).at(-1))
  return signers.length === 0 ? certificatesOf(bytesOf(signedData)) : []
}

const certificatesOf = (signedData: ArrayBuffer | Uint8Array): readonly X509Certificate[] =>
  embeddedIn(signedData, 0).map((it) => new X509Certificate(it))

const listsOf = (signedData: ArrayBuffer): readonly RevocationList[] =>
  embeddedIn(signedData, 1).map(parseRevocationList)

/**
 * Returns the original bytes of the sequences under a context-specific tag, because re-encoding one could change its
 * digest.
 */
function embeddedIn(signedData: ArrayBuffer | Uint8Array, tag: number): readonly Buffer[] {
  const set = membersOf(fromBER(signedData).result).find(
    ({ idBlock }) => idBlock.tagClass === 3 && idBlock.tagNumber === tag,
  )
  return membersOf(set)
    .filter((it) => it instanceof Sequence)
    .map(bytesOf)
}

/**
 * Returns the digest of the first certificate that an attribute names, which is the signer's certificate (RFC 5035,
 * section 5.4).
 */
function namedCertificate(value: ArrayBuffer, byDefault: string): CertificateDigest {
  const [certificates] = membersOf(fromBER(value).result)
  const [first, second] = membersOf(membersOf(certificates)[0])
  const [algorithm] = membersOf(first)
  const stated = algorithm instanceof ObjectIdentifier ? algorithm.getValue() : undefined
  const digest = stated === undefined ? first : second
  return {
    hash: stated === undefined ? byDefault : stated === SHA_1 ? 'sha1' : DIGESTS[stated],
    digest: new Uint8Array(digest instanceof OctetString ? digest.getValue() : new ArrayBuffer(0)),
  }
}

/** Decodes an octet string, joining its parts if BER has split it. */
function octetsOf(ber: ArrayBuffer | undefined): Uint8Array | undefined {
  const { result } = fromBER(ber ?? new ArrayBuffer(0))
  return result instanceof OctetString ? new Uint8Array(result.getValue()) : undefined
}

/** If this Node lacks the algorithm, it checks everything except the signature value. The caller must report that. */
function verifySigner(
  { digestAlgorithm, signatureAlgorithm, signedAttrs, signature }: SignerInfo,
  content: Uint8Array,
  certificates: readonly X509Certificate[],
): SignatureFinding {
  const { algorithm } = signatureAlgorithm
  const set = parameterSetOf(algorithm)
  const hash = DIGESTS[digestAlgorithm.algorithm]
  const scheme = hash === undefined && set === undefined ? undefined : signatureSchemeOf(signatureAlgorithm, hash)
  if (scheme === undefined) {
    if (set !== undefined) return { state: 'invalid', why: 'the signature algorithm has forbidden parameters' }
    return { state: 'unsupported', why: `the algorithm ${algorithm}` }
  }
  if (certificates.length === 0) return { state: 'unsupported', why: 'it contains no X.509 certificate of the signer' }
  // Without signed attributes, the signature covers the content itself.
  if (signedAttrs !== undefined) {
    const digest = contentDigestOf(digestAlgorithm, content, set)
    if (digest === undefined)
      return { state: 'unsupported', why: `the digest ${digestAlgorithm.algorithm} with the algorithm ${algorithm}` }
    if (!isDigest(attributeOf(signedAttrs, MESSAGE_DIGEST), digest))
      return { state: 'invalid', why: 'the digest does not match the content' }
  }
  const signed = signedAttrs === undefined ? content : encodeSet(signedAttrs)
  const candidates = certificates.filter((it) =>
    missingSupportOf(algorithm) === undefined
      ? isSignatureOf(it, scheme, signed, Buffer.from(signature.buffer))
      : keyAlgorithmOf(it) === algorithm,
  )
  if (candidates.length === 0) return { state: 'invalid', why: 'the signature does not match the content' }
  const named = (signedAttrs ?? []).flatMap(({ attrType, attrValues }) => {
    const hash = SIGNING_CERTIFICATES.get(attrType)
    return hash === undefined ? [] : attrValues.map((value) => [namedCertificate(value, hash)])
  })
  const selected = selectSigner(candidates, named)
  if ('state' in selected) return selected
  const time = attributeOf(signedAttrs, SIGNING_TIME)
  const signingMs = time === undefined ? undefined : AsnConvert.parse(time, Time).getTime().getTime()
  return { state: 'valid', ...selected, certificates, algorithm, signingMs }
}

/** Unlike `profileOf`, it reads no extensions, whose damage does not make a signature invalid. */
function keyAlgorithmOf({ raw }: X509Certificate): string | undefined {
  try {
    return AsnConvert.parse(raw, Certificate).tbsCertificate.subjectPublicKeyInfo.algorithm.algorithm
  } catch {
    return undefined
  }
}

export const attributeOf = (attributes: readonly Attribute[] | undefined, type: string): ArrayBuffer | undefined =>
  attributes?.find(({ attrType }) => attrType === type)?.attrValues[0]

function isDigest(encoded: ArrayBuffer | undefined, digest: Buffer): boolean {
  const stated = octetsOf(encoded)
  return stated?.length === digest.length && timingSafeEqual(stated, digest)
}

/**
 * Encodes the signed attributes as the signature covers them: as a DER SET OF, whose members are sorted (RFC 5652,
 * section 5.4).
 */
function encodeSet(attributes: readonly Attribute[]): Buffer {
  const members = attributes.map((it) => new Uint8Array(AsnConvert.serialize(it))).sort(compareBytes)
  return der(TAG.set, members)
}
