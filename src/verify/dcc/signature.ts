import { verify, X509Certificate } from 'node:crypto'
import type { XmlDocument, XmlElement } from 'libxml2-wasm'
import { DCC_NAMESPACE, SI_NAMESPACE } from './certificate.js'
import type { SignatureFinding } from './report.js'
import { children, only, select, textOf } from './xml.js'
import { DS, SIGNATURES } from './xml-algorithms.js'
import {
  algorithmOf,
  canonical,
  canonicalizationOf,
  elementWithId,
  hasDigest,
  type Reference,
  readReference,
  Unsupported,
} from './xml-reference.js'

/** Verifies the XML signature of a certificate (W3C XML Signature, on which XAdES builds). */

/**
 * X.509 certificates in an XML signature.
 * @limit certificates: Further ones are not used.
 */
const CERTIFICATES_MAX = 16
/**
 * References in an XML signature. Each takes a pass over the document.
 * @limit references: The signature is not checked.
 */
const REFERENCES_MAX = 8
const XADES = 'http://uri.etsi.org/01903/v1.3.2#'

const NO_MATCH = { state: 'invalid', why: 'the signature does not match the content' } as const

/**
 * Verifies the signature in a certificate. If it is valid, it is removed from the document, which then has only signed
 * elements and values.
 */
export function checkXmlSignature(document: XmlDocument): SignatureFinding {
  const [signature] = children(document.root, DS, 'Signature')
  if (signature === undefined) return { state: 'none' }
  try {
    // A filter may subtract all signatures, so another one could hide a change.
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
  const certificates = certificatesOf(signature)
  if (certificates.length === 0) throw new Unsupported('it contains no X.509 certificate of the signer')
  const value = Buffer.from(textOf(only(signature, DS, 'SignatureValue')), 'base64')
  // The certificate of the signer is often not the first.
  const signer = certificates.find((certificate) => isSignedBy(certificate, algorithm, signed, value))
  if (signer === undefined) return NO_MATCH

  const whole = references.filter(
    ({ id, isEnveloped }) =>
      isEnveloped && (id === undefined || elementWithId(document, id)?.isSameNode(document.root)),
  )
  // Other programs would read values that stand inside the signature.
  const hidesValues = [DCC_NAMESPACE, SI_NAMESPACE].some(
    (namespace) => signature.get('descendant::n:*', { n: namespace }) !== null,
  )
  if (whole.length === 0 || hidesValues)
    return { state: 'invalid', why: 'the signature does not cover the whole certificate' }
  if (!references.every((it) => it.isEnveloped || hasDigest(document, it))) return NO_MATCH
  const signingMs = signingTimeOf(document, references)
  signature.remove()
  if (!references.every((it) => !it.isEnveloped || hasDigest(document, it))) return NO_MATCH
  // A stylesheet decides what people see.
  if (whole.every(({ id }) => id !== undefined) && document.eval('count(/processing-instruction())') !== 0) {
    throw new Unsupported('it covers only the root element, and not the processing instructions outside it')
  }
  return { state: 'valid', signer, certificates, algorithm, signingMs }
}

function certificatesOf(signature: XmlElement): readonly X509Certificate[] {
  return select(signature, 'descendant::n:X509Certificate', DS)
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
      (key.asymmetricKeyType === 'ec') === algorithm.includes('#ecdsa-') &&
      verify(hash, signed, { key, ...options }, value)
    )
  } catch {
    // The key of this certificate has another type.
    return false
  }
}

/** Returns the time in the properties that XAdES signs (ETSI EN 319 132-1, section 5.2.1). */
function signingTimeOf(document: XmlDocument, references: readonly Reference[]): number | undefined {
  const [time] = references.flatMap(({ id, isEnveloped }) => {
    const element = id === undefined || isEnveloped ? undefined : elementWithId(document, id)
    return element === undefined ? [] : select(element, 'self::n:SignedProperties/descendant::n:SigningTime', XADES)
  })
  const timeMs = Date.parse(textOf(time))
  return Number.isNaN(timeMs) ? undefined : timeMs
}
