import { createHash, timingSafeEqual, verify, X509Certificate } from 'node:crypto'
import { type Attribute, ContentInfo, SignedData, type SignerInfo } from '@peculiar/asn1-cms'
import { AsnConvert } from '@peculiar/asn1-schema'
import { Time } from '@peculiar/asn1-x509'
import { fromBER, OctetString } from 'asn1js'
import { compareBytes } from '../../base/bytes.js'
import { EtalonError } from '../../base/errors.js'
import { DIGESTS, signatureSchemeOf } from './algorithms.js'
import type { SignatureFinding } from './report.js'

/** Files in a signed container (CMS, RFC 5652), with the ending .p7m. The container holds the whole file. */

const SIGNED_DATA = '1.2.840.113549.1.7.2'
const MESSAGE_DIGEST = '1.2.840.113549.1.9.4'
const SIGNING_TIME = '1.2.840.113549.1.9.5'

export interface SignedContainer {
  readonly content: Uint8Array
  readonly signature: SignatureFinding
}

/**
 * Opens a container, DER or PEM, and verifies its signature.
 * @returns `undefined` if the file is no container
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
    throw new EtalonError('dcc/bad-container', `the signed container cannot be read: ${(error as Error).message}`)
  }
}

function openSigned(der: Uint8Array): SignedContainer {
  const { contentType, content: body } = AsnConvert.parse(der, ContentInfo)
  if (contentType !== SIGNED_DATA) throw new Error('it contains no signed data')
  const { encapContentInfo, signerInfos, certificates = [] } = AsnConvert.parse(body, SignedData)
  const { single, any } = encapContentInfo.eContent ?? {}
  const content = single === undefined ? octetsOf(any) : new Uint8Array(single.buffer)
  if (content === undefined) throw new Error('it does not contain the signed file')
  const [signer] = signerInfos
  if (signer === undefined) return { content, signature: { state: 'none' } }
  if (signerInfos.length > 1) {
    return { content, signature: { state: 'unsupported', why: 'there is more than one signature' } }
  }
  const known = [...certificates].flatMap(({ certificate }) =>
    certificate === undefined ? [] : [new X509Certificate(Buffer.from(AsnConvert.serialize(certificate)))],
  )
  return { content, signature: verifySigner(signer, content, known) }
}

/** Joins the parts of an octet string, which BER allows. */
function octetsOf(ber: ArrayBuffer | undefined): Uint8Array | undefined {
  const { result } = fromBER(ber ?? new ArrayBuffer(0))
  return result instanceof OctetString ? new Uint8Array(result.getValue()) : undefined
}

function verifySigner(
  { digestAlgorithm, signatureAlgorithm, signedAttrs, signature }: SignerInfo,
  content: Uint8Array,
  certificates: readonly X509Certificate[],
): SignatureFinding {
  const hash = DIGESTS[digestAlgorithm.algorithm]
  const scheme = hash === undefined ? undefined : signatureSchemeOf(signatureAlgorithm, hash)
  if (hash === undefined || scheme === undefined) {
    return { state: 'unsupported', why: `the algorithm ${signatureAlgorithm.algorithm}` }
  }
  if (certificates.length === 0) return { state: 'unsupported', why: 'it contains no X.509 certificate of the signer' }
  const digest = attributeOf(signedAttrs, MESSAGE_DIGEST)
  if (signedAttrs !== undefined && !isDigest(digest, createHash(hash).update(content).digest())) {
    return { state: 'invalid', why: 'the digest does not match the content' }
  }
  const signed = signedAttrs === undefined ? content : encodeSet(signedAttrs)
  const signer = certificates.find(({ publicKey: key }) => {
    try {
      return verify(scheme.hash, signed, { key, ...scheme.options }, Buffer.from(signature.buffer))
    } catch {
      // The key of this certificate has another type.
      return false
    }
  })
  if (signer === undefined) return { state: 'invalid', why: 'the signature does not match the content' }
  const time = attributeOf(signedAttrs, SIGNING_TIME)
  const signingMs = time === undefined ? undefined : AsnConvert.parse(time, Time).getTime().getTime()
  return { state: 'valid', signer, certificates, algorithm: signatureAlgorithm.algorithm, signingMs }
}

const attributeOf = (attributes: readonly Attribute[] | undefined, type: string): ArrayBuffer | undefined =>
  attributes?.find(({ attrType }) => attrType === type)?.attrValues[0]

function isDigest(encoded: ArrayBuffer | undefined, digest: Buffer): boolean {
  const stated = octetsOf(encoded)
  return stated?.length === digest.length && timingSafeEqual(stated, digest)
}

/** The signature covers the attributes as a SET OF in DER, whose members are sorted (RFC 5652, section 5.4). */
function encodeSet(attributes: readonly Attribute[]): Buffer {
  const members = attributes.map((it) => new Uint8Array(AsnConvert.serialize(it))).sort(compareBytes)
  const body = Buffer.concat(members)
  const size = body.length < 0x80 ? [body.length] : [0x82, body.length >> 8, body.length & 0xff]
  const short = body.length >= 0x80 && body.length < 0x100 ? [0x81, body.length] : size
  return Buffer.concat([Buffer.of(0x31, ...short), body])
}
