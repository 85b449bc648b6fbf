import { generateKeyPairSync, sign, X509Certificate } from 'node:crypto'
import { publicKeyFromProtobuf, publicKeyToProtobuf } from '@libp2p/crypto/keys'
import type { PeerId, PrivateKey } from '@libp2p/interface'
import { peerIdFromPublicKey } from '@libp2p/peer-id'
import { AsnConvert, OctetString as ExtensionValue } from '@peculiar/asn1-schema'
import * as asn from '@peculiar/asn1-x509'
import { fromBER, OctetString, Sequence } from 'asn1js'
import { concatBytes, utf8 } from '../../base/bytes.ts'

/**
 * Certificates of the libp2p TLS handshake: self-signed, with a fresh key, which the transport key signs in an
 * extension (https://github.com/libp2p/specs/blob/master/tls/tls.md).
 *
 * The validity period is not checked. The view names the transport key of each replica, and a certificate proves
 * nothing else, so a replica whose clock is wrong can still connect.
 */

const EXTENSION = '1.3.6.1.4.1.53594.1.1'
const PREFIX = utf8('libp2p-tls-handshake:')
const ECDSA_WITH_SHA256 = new asn.AlgorithmIdentifier({ algorithm: '1.2.840.10045.4.3.2' })
/**
 * The validity period covers all time, because other implementations check it. The end date means "no expiration" (RFC
 * 5280, 4.1.2.5).
 */
const PERIOD = { notBefore: new Date('1970-01-01T00:00:00Z'), notAfter: new Date('9999-12-31T23:59:59Z') }

export interface Certificate {
  /** The certificate, in PEM format. */
  readonly cert: string
  /** Its private key, in PEM format. */
  readonly key: string
}

/** Makes a certificate for a transport key. */
export async function createCertificate(transportKey: PrivateKey): Promise<Certificate> {
  const { publicKey: spki, privateKey: key } = generateKeyPairSync('ec', {
    namedCurve: 'P-256',
    publicKeyEncoding: { type: 'spki', format: 'der' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  })
  const signature = await transportKey.sign(concatBytes(PREFIX, spki))
  const signedKey = new Sequence({
    value: [
      new OctetString({ valueHex: publicKeyToProtobuf(transportKey.publicKey) }),
      new OctetString({ valueHex: signature }),
    ],
  })
  const extension = { extnID: EXTENSION, critical: true, extnValue: new ExtensionValue(signedKey.toBER()) }
  const tbsCertificate = new asn.TBSCertificate({
    version: asn.Version.v3,
    serialNumber: Uint8Array.of(1).buffer,
    signature: ECDSA_WITH_SHA256,
    validity: new asn.Validity(PERIOD),
    subjectPublicKeyInfo: AsnConvert.parse(spki, asn.SubjectPublicKeyInfo),
    extensions: new asn.Extensions([new asn.Extension(extension)]),
  })
  const signatureValue = new Uint8Array(sign('sha256', derOf(tbsCertificate), key)).buffer
  const certificate = new asn.Certificate({ tbsCertificate, signatureAlgorithm: ECDSA_WITH_SHA256, signatureValue })
  return { cert: new X509Certificate(derOf(certificate)).toString(), key }
}

/**
 * Returns the owner of the transport key that signed a certificate (DER). Throws if the certificate is not of the form
 * above or one of its signatures is wrong.
 */
export async function certificateOwner(der: Uint8Array): Promise<PeerId> {
  const certificate = new X509Certificate(der)
  const { subject, issuer, subjectPublicKeyInfo, extensions } = AsnConvert.parse(der, asn.Certificate).tbsCertificate
  if (!derOf(subject).equals(derOf(issuer)) || !certificate.verify(certificate.publicKey)) {
    throw new Error("the peer's certificate is not self-signed")
  }
  const extension = extensions?.find(({ extnID }) => extnID === EXTENSION)
  const hasUnknown = extensions?.some(({ critical, extnID }) => critical && extnID !== EXTENSION)
  if (extension === undefined || hasUnknown) throw new Error("the peer's certificate contains no transport key")
  const [key, signature] = octetStrings(extension.extnValue.buffer)
  if (key === undefined || signature === undefined) throw new Error("the peer's transport key cannot be read")
  const publicKey = publicKeyFromProtobuf(key)
  const signed = concatBytes(PREFIX, derOf(subjectPublicKeyInfo))
  if (!(await publicKey.verify(signed, signature))) throw new Error('the transport key did not sign the certificate')
  return peerIdFromPublicKey(publicKey)
}

const derOf = (value: object): Buffer => Buffer.from(AsnConvert.serialize(value))

function octetStrings(der: ArrayBuffer): Uint8Array[] {
  const { result } = fromBER(der)
  if (!(result instanceof Sequence) || result.valueBlock.value.length !== 2) return []
  return result.valueBlock.value.flatMap((item) =>
    item instanceof OctetString ? [new Uint8Array(item.valueBlock.valueHexView)] : [],
  )
}
