import { createHash, sign, X509Certificate } from 'node:crypto'
import {
  Attribute,
  CertificateChoices,
  CertificateSet,
  ContentInfo,
  DigestAlgorithmIdentifier,
  DigestAlgorithmIdentifiers,
  EncapsulatedContent,
  EncapsulatedContentInfo,
  IssuerAndSerialNumber,
  SignatureAlgorithmIdentifier,
  SignedData,
  SignerIdentifier,
  SignerInfo,
  SignerInfos,
} from '@peculiar/asn1-cms'
import { AsnConvert, OctetString } from '@peculiar/asn1-schema'
import { Certificate, Time } from '@peculiar/asn1-x509'
import type { Signer } from './signed-dcc.ts'

const DATA = '1.2.840.113549.1.7.1'
const ECDSA_PLAIN = '0.4.0.127.0.7.1.1.4.1.3'
const SHA256 = '2.16.840.1.101.3.4.2.1'

/** Puts a file into a signed container (CMS) with the signed attributes that RFC 5652 requires, and the signing time. */
export function signedContainer(
  { certificate, privateKey }: Signer,
  content: string,
  signingMs: number,
  isPlain = false,
  more: readonly Attribute[] = [],
): Buffer {
  const own = AsnConvert.parse(new X509Certificate(certificate.toString('pem')).raw, Certificate)
  const octets = (bytes: Uint8Array) => AsnConvert.serialize(new OctetString(bytes))
  // A content type as an OBJECT IDENTIFIER, in DER.
  const dataType = Buffer.from('06092a864886f70d010701', 'hex')
  const attributes = [
    new Attribute({ attrType: '1.2.840.113549.1.9.3', attrValues: [Uint8Array.from(dataType).buffer] }),
    new Attribute({
      attrType: '1.2.840.113549.1.9.5',
      attrValues: [AsnConvert.serialize(new Time(new Date(signingMs)))],
    }),
    new Attribute({
      attrType: '1.2.840.113549.1.9.4',
      attrValues: [octets(createHash('sha256').update(content).digest())],
    }),
    ...more,
  ]
  const encoded = attributes.map((it) => Buffer.from(AsnConvert.serialize(it))).sort(Buffer.compare)
  const body = Buffer.concat(encoded)
  const { length } = body
  const size = length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff]
  const signature = sign('sha256', Buffer.concat([Buffer.of(0x31, ...size), body]), {
    key: privateKey,
    dsaEncoding: isPlain ? 'ieee-p1363' : 'der',
  })
  const { issuer, serialNumber } = own.tbsCertificate
  const signer = new SignerInfo({
    version: 1,
    sid: new SignerIdentifier({ issuerAndSerialNumber: new IssuerAndSerialNumber({ issuer, serialNumber }) }),
    digestAlgorithm: new DigestAlgorithmIdentifier({ algorithm: SHA256 }),
    signedAttrs: attributes,
    signatureAlgorithm: new SignatureAlgorithmIdentifier({ algorithm: isPlain ? ECDSA_PLAIN : '1.2.840.10045.4.3.2' }),
    signature: new OctetString(signature),
  })
  const data = new SignedData({
    version: 1,
    digestAlgorithms: new DigestAlgorithmIdentifiers([new DigestAlgorithmIdentifier({ algorithm: SHA256 })]),
    encapContentInfo: new EncapsulatedContentInfo({
      eContentType: DATA,
      eContent: new EncapsulatedContent({ single: new OctetString(Buffer.from(content)) }),
    }),
    certificates: new CertificateSet([new CertificateChoices({ certificate: own })]),
    signerInfos: new SignerInfos([signer]),
  })
  const info = new ContentInfo({ contentType: '1.2.840.113549.1.7.2', content: AsnConvert.serialize(data) })
  return Buffer.from(AsnConvert.serialize(info))
}
