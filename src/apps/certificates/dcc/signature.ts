import { verify, X509Certificate } from 'node:crypto'
import type { XmlDocument, XmlElement } from 'libxml2-wasm'
import type { SignatureFinding } from '../../x509/index.ts'
import { type CertificateDigest, isPostQuantum, selectSigner } from '../../x509/index.ts'
import { DCC_NAMESPACE, SI_NAMESPACE } from './certificate.ts'
import { children, only, select, textOf } from './xml.ts'
import { DIGESTS, DS, SIGNATURES } from './xml-algorithms.ts'
import {
  algorithmOf,
  canonical,
  canonicalizationOf,
  elementWithId,
  hasDigest,
  readReference,
  Unsupported,
} from './xml-reference.ts'

/** Verifies the XML signature of a certificate (W3C XML Signature, on which XAdES builds). */

/**
 * Maximum number of X.509 certificates in an XML signature.
 * @limit certificates. Beyond the limit: Further ones are not used.
 */
const CERTIFICATES_MAX = 16
/**
 * Maximum number of references in an XML signature.
 *
 * Verifying each reference takes a pass over the document.
 * @limit references. Beyond the limit: The signature is not checked.
 */
const REFERENCES_MAX = 8
const XADES = 'http://uri.etsi.org/01903/v1.3.2#'
/** An XPath expression that selects the properties identifying the signer's certificate, in any version of XAdES. */
const SIGNING_CERTIFICATE = `descendant-or-self::*[starts-with(namespace-uri(), 'http://uri.etsi.org/01903/')]
  [local-name() = 'SigningCertificate' or local-name() = 'SigningCertificateV2']`

const NO_MATCH = { state: 'invalid', why: 'the signature does not match the content' } as const

/**
 * Verifies the signature in a certificate. A valid signature is removed from the document, so that only signed elements
 * and values remain.
 */
export function checkXmlSignature(document: XmlDocument): SignatureFinding {
  const [signature] = children(document.root, DS, 'Signature')
  if (signature === undefined) return { state: 'none' }
  try {
    // Reject multiple signatures. A transform may exclude all signature elements from the digest, so a second one could
    // hide unsigned content.
    if (select(document.root, 'descendant::n:Signature', DS).length > 1)
      throw new Unsupported('there is more than one signature')
    return check(document, signature)
  } catch (error) {
    if (error instanceof Unsupported) return { state: 'unsupported', why: error.message }
    throw error
  }
}

function check(document: XmlDocument, signature: XmlElement): SignatureFinding {
  const info = only(signature, DS, 'SignedInfo')
  if (info === undefined) return { state: 'invalid', why: 'the signature has no SignedInfo, or more than one' }
  const algorithm = algorithmOf(only(info, DS, 'SignatureMethod'))
  if (!SIGNATURES.has(algorithm)) throw new Unsupported(`the algorithm ${algorithm.slice(0, 96)}`)
  const listed = children(info, DS, 'Reference')
  if (listed.length > REFERENCES_MAX) throw new Unsupported(`more than ${REFERENCES_MAX} references`)
  const references = listed.map(readReference)
  const signed = canonical(document, canonicalizationOf(only(info, DS, 'CanonicalizationMethod')), info)
  // Within the signature element, only `SignedInfo` and the elements that it references are signed. Anyone can change
  // the rest.
  const parts = references.flatMap(({ id, isEnveloped }) =>
    id === undefined || isEnveloped ? [] : (elementWithId(document, id) ?? []),
  )
  const covered = certificatesIn(parts)
  const others = certificatesIn([signature]).filter(({ raw }) => !covered.some((it) => it.raw.equals(raw)))
  const certificates = [...covered, ...others].slice(0, CERTIFICATES_MAX)
  if (certificates.length === 0) throw new Unsupported('it contains no X.509 certificate of the signer')
  const value = Buffer.from(textOf(only(signature, DS, 'SignatureValue')), 'base64')
  // Try every certificate, because the signer's certificate is often not listed first.
  const candidates = certificates.filter((certificate) => isSignedBy(certificate, algorithm, signed, value))
  if (candidates.length === 0) return NO_MATCH

  const whole = references.filter(
    ({ id, isEnveloped }) =>
      isEnveloped && (id === undefined || elementWithId(document, id)?.isSameNode(document.root)),
  )
  // Reject DCC values inside the signature element. They are excluded from the document's digest, but other programs
  // could still read them as part of the certificate.
  const hidesValues = [DCC_NAMESPACE, SI_NAMESPACE].some(
    (namespace) => signature.get('descendant::n:*', { n: namespace }) !== null,
  )
  if (whole.length === 0 || hidesValues)
    return { state: 'invalid', why: 'the signature does not cover the whole certificate' }
  if (!references.every((it) => it.isEnveloped || hasDigest(document, it))) return NO_MATCH
  const signingMs = signingTimeOf(parts)
  const selected = selectSigner(candidates, namedCertificates(parts), covered)
  signature.remove()
  if (!references.every((it) => !it.isEnveloped || hasDigest(document, it))) return NO_MATCH
  // Do not accept unsigned processing instructions, because one could name a stylesheet, which controls what people
  // see.
  if (whole.every(({ id }) => id !== undefined) && document.eval('count(/processing-instruction())') !== 0) {
    throw new Unsupported('it covers only the root element, and not the processing instructions outside it')
  }
  return 'state' in selected ? selected : { state: 'valid', ...selected, certificates, algorithm, signingMs }
}

function certificatesIn(parts: readonly XmlElement[]): readonly X509Certificate[] {
  return parts
    .flatMap((part) => select(part, 'descendant-or-self::n:X509Certificate', DS))
    .slice(0, CERTIFICATES_MAX)
    .flatMap((element) => {
      try {
        return [new X509Certificate(Buffer.from(textOf(element), 'base64'))]
      } catch {
        return []
      }
    })
}

function isSignedBy(certificate: X509Certificate, algorithm: string, signed: Buffer, value: Buffer): boolean {
  const [hash, options] = SIGNATURES.get(algorithm) ?? []
  try {
    const key = certificate.publicKey
    return (
      !isPostQuantum(key.asymmetricKeyType) &&
      (key.asymmetricKeyType === 'ec') === algorithm.includes('#ecdsa-') &&
      verify(hash, signed, { key, ...options }, value)
    )
  } catch {
    // This certificate's key type does not match the algorithm.
    return false
  }
}

/** Returns the time in the properties that XAdES signs (ETSI EN 319 132-1, section 5.2.1). */
function signingTimeOf(parts: readonly XmlElement[]): number | undefined {
  const [time] = parts.flatMap((part) => select(part, 'self::n:SignedProperties/descendant::n:SigningTime', XADES))
  const timeMs = Date.parse(textOf(time))
  return Number.isNaN(timeMs) ? undefined : timeMs
}

/**
 * Returns the signed certificate digests, one list per XAdES property (ETSI EN 319 132-1, section 5.2.2). Besides the
 * signer's certificate, a list may include CA certificates.
 */
function namedCertificates(parts: readonly XmlElement[]): readonly (readonly CertificateDigest[])[] {
  const named = (parent: XmlElement, name: string) => select(parent, `descendant::*[local-name() = '${name}']`, DS)
  const digestOf = (element: XmlElement): CertificateDigest => {
    const method = algorithmOf(named(element, 'DigestMethod')[0])
    const digest = Buffer.from(textOf(named(element, 'DigestValue')[0]), 'base64')
    return { hash: method === `${DS}sha1` ? 'sha1' : DIGESTS.get(method), digest }
  }
  return parts
    .flatMap((part) => select(part, SIGNING_CERTIFICATE, DS))
    .slice(0, CERTIFICATES_MAX)
    .map((property) => named(property, 'CertDigest').slice(0, CERTIFICATES_MAX).map(digestOf))
}
