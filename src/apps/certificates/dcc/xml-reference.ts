import { createHash } from 'node:crypto'
import { type C14NOptions, type XmlDocument, type XmlElement, XmlError } from 'libxml2-wasm'
import { attributeOf, children, only, select, textOf, XML_NAMESPACES_MAX } from './xml.ts'
import { CANONICAL_1_0, CANONICALIZATIONS, DIGESTS, DS, ENVELOPED, EXCLUSIVE, FILTER_2 } from './xml-algorithms.ts'

/**
 * The references of an XML signature: which nodes each one selects, and their digest (W3C XML Signature, section
 * 4.4.3).
 */

/** Thrown for a signature that is neither valid nor invalid, because it cannot be verified here. */
export class Unsupported extends Error {}

export interface Reference {
  /** The id of the element that the reference selects, or `undefined` if it selects the whole document. */
  readonly id: string | undefined
  /** Whether a transform excludes the signature element from the digest. */
  readonly isEnveloped: boolean
  readonly canonicalization: C14NOptions
  readonly hash: string
  readonly digest: Buffer
}

/**
 * Matches an XPath expression that selects signature elements. The captured prefix must be bound to the XML signature
 * namespace.
 */
const ALL_SIGNATURES = /^(?:\/descendant::|\/\/|here\(\)\/ancestor::)([\w.-]+):Signature(?:\[1\])?$/
/**
 * Matches a reference by id, such as `#body`. The id cannot contain quotes, so it is safe to embed in an XPath
 * expression.
 */
const BY_NAME = /^#([^\s'"()]+)$/
const BY_POINTER = /^#xpointer\(id\((['"])([^\s'"()]+)\1\)\)$/

export const algorithmOf = (element: XmlElement | undefined): string => attributeOf(element, 'Algorithm') ?? ''

/** @throws Unsupported */
export function readReference(element: XmlElement): Reference {
  const uri = attributeOf(element, 'URI') ?? '(absent)'
  const id = BY_NAME.exec(uri)?.[1] ?? BY_POINTER.exec(uri)?.[2]
  if (id === undefined && uri !== '' && uri !== '#xpointer(/)')
    throw new Unsupported(`a reference to ${uri.slice(0, 96)}`)
  const method = algorithmOf(only(element, DS, 'DigestMethod'))
  const hash = DIGESTS.get(method)
  if (hash === undefined) throw new Unsupported(`the digest ${method.slice(0, 96)}`)
  const transforms = select(element, 'n:Transforms/n:Transform', DS)
  const last = transforms.at(-1)
  const named = last !== undefined && CANONICALIZATIONS.has(algorithmOf(last)) ? canonicalizationOf(last) : undefined
  const filters = named === undefined ? transforms : transforms.slice(0, -1)
  for (const filter of filters) checkSubtractsSignature(filter)
  // Comments are included only if the reference is an XPointer.
  const withComments = named?.withComments === true && uri.startsWith('#xpointer(')
  const digest = Buffer.from(textOf(only(element, DS, 'DigestValue')), 'base64')
  return {
    id,
    isEnveloped: filters.length > 0,
    canonicalization: { ...(named ?? CANONICAL_1_0), withComments },
    hash,
    digest,
  }
}

/** @throws Unsupported */
export function canonicalizationOf(method: XmlElement | undefined): C14NOptions {
  const known = CANONICALIZATIONS.get(algorithmOf(method))
  if (method === undefined || known === undefined)
    throw new Unsupported(`the transform ${algorithmOf(method).slice(0, 96)}`)
  const prefixes = attributeOf(only(method, EXCLUSIVE, 'InclusiveNamespaces'), 'PrefixList')?.match(/\S+/g)
  if (prefixes == null) return known
  if (prefixes.length > XML_NAMESPACES_MAX) throw new Unsupported(`more than ${XML_NAMESPACES_MAX} inclusive prefixes`)
  return { ...known, inclusiveNamespacePrefixes: [...prefixes] }
}

function checkSubtractsSignature(transform: XmlElement): void {
  const algorithm = algorithmOf(transform)
  if (algorithm === ENVELOPED) return
  if (algorithm !== FILTER_2) throw new Unsupported(`the transform ${algorithm.slice(0, 96)}`)
  const paths = children(transform, FILTER_2, 'XPath')
  const subtracts = (path: XmlElement): boolean => {
    const [, prefix] = ALL_SIGNATURES.exec(textOf(path)) ?? []
    return attributeOf(path, 'Filter') === 'subtract' && prefix !== undefined && path.namespaceForPrefix(prefix) === DS
  }
  if (paths.length === 0 || !paths.every(subtracts))
    throw new Unsupported('an XPath filter that does more than subtract the signature')
}

/** Returns the element with the given id, or `undefined` if there is none or more than one. */
export function elementWithId({ root }: XmlDocument, id: string): XmlElement | undefined {
  const hasId = ['Id', 'ID', 'id', 'xml:id'].map((name) => `@${name}='${id}'`).join(' or ')
  const [found, ...others] = select(root, `descendant-or-self::*[${hasId}]`, DS)
  return others.length === 0 ? found : undefined
}

/**
 * Returns the canonical form of a document, or of one element within it.
 * @throws Unsupported
 */
export function canonical(document: XmlDocument, options: C14NOptions, element?: XmlElement): Buffer {
  const parts: Buffer[] = []
  const write = (part: Uint8Array): number => {
    parts.push(Buffer.from(part))
    return part.length
  }
  try {
    document.canonicalize(
      { write, close: () => true },
      element === undefined ? options : { ...options, nodeSet: new Set([element]) },
    )
  } catch (error) {
    if (!(error instanceof XmlError)) throw error
    throw new Unsupported('a document without a canonical form, such as one with a relative namespace')
  }
  return Buffer.concat(parts)
}

/**
 * Returns whether the selected nodes match the reference's digest. If the reference excludes the signature element, the
 * caller must already have removed it.
 */
export function hasDigest(document: XmlDocument, { id, canonicalization, hash, digest }: Reference): boolean {
  const element = id === undefined ? undefined : elementWithId(document, id)
  if (id !== undefined && element === undefined) return false
  return createHash(hash)
    .update(canonical(document, canonicalization, element))
    .digest()
    .equals(digest)
}
