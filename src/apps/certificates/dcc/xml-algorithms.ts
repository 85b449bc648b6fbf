import { constants, type VerifyPublicKeyInput } from 'node:crypto'
import { XmlC14NMode } from 'libxml2-wasm'

/** Algorithms of XML signatures (W3C XML Signature 1.1, RFC 9231). */

export const DS = 'http://www.w3.org/2000/09/xmldsig#'
const MORE = 'http://www.w3.org/2001/04/xmldsig-more#'
const MORE_2007 = 'http://www.w3.org/2007/05/xmldsig-more#'

const PSS = { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: constants.RSA_PSS_SALTLEN_DIGEST }

/**
 * The hash and verification options for each signature algorithm. SHA-1 is excluded, because collisions are feasible.
 */
export const SIGNATURES: ReadonlyMap<string, readonly [hash: string, options: Omit<VerifyPublicKeyInput, 'key'>]> =
  new Map(
    ['sha256', 'sha384', 'sha512'].flatMap((hash) => [
      // XML signatures encode ECDSA as the concatenation r || s (RFC 4050, section 3.3).
      [`${MORE}ecdsa-${hash}`, [hash, { dsaEncoding: 'ieee-p1363' }]] as const,
      [`${MORE}rsa-${hash}`, [hash, {}]] as const,
      [`${MORE_2007}${hash}-rsa-MGF1`, [hash, PSS]] as const,
    ]),
  )

export const DIGESTS: ReadonlyMap<string, string> = new Map([
  ['http://www.w3.org/2001/04/xmlenc#sha256', 'sha256'],
  [`${MORE}sha384`, 'sha384'],
  ['http://www.w3.org/2001/04/xmlenc#sha512', 'sha512'],
])

export const ENVELOPED = `${DS}enveloped-signature`
export const FILTER_2 = 'http://www.w3.org/2002/06/xmldsig-filter2'
export const EXCLUSIVE = 'http://www.w3.org/2001/10/xml-exc-c14n#'

export interface Canonicalization {
  readonly mode: (typeof XmlC14NMode)[keyof typeof XmlC14NMode]
  readonly withComments: boolean
}

/** The default for a reference that names no canonicalization method. */
export const CANONICAL_1_0: Canonicalization = { mode: XmlC14NMode.XML_C14N_1_0, withComments: false }

export const CANONICALIZATIONS: ReadonlyMap<string, Canonicalization> = new Map(
  (
    [
      ['http://www.w3.org/TR/2001/REC-xml-c14n-20010315', XmlC14NMode.XML_C14N_1_0],
      ['http://www.w3.org/2006/12/xml-c14n11', XmlC14NMode.XML_C14N_1_1],
      [EXCLUSIVE, XmlC14NMode.XML_C14N_EXCLUSIVE_1_0],
    ] as const
  ).flatMap(([name, mode]): [string, Canonicalization][] => [
    [name, { mode, withComments: false }],
    [`${name.replace(/#$/, '')}#WithComments`, { mode, withComments: true }],
  ]),
)
