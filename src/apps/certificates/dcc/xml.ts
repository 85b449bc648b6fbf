import { ParseOption, XmlDocument, XmlElement, type XmlNode, XmlParseError } from 'libxml2-wasm'
import { EtalonError } from '../../../base/errors.ts'
import { xmlText } from './xml-encoding.ts'

/**
 * A parser for untrusted XML. Before parsing, one pass over the text rejects document type declarations, and thus
 * entity definitions, and limits the size, depth and number of elements. The same library, libxml2, both parses the
 * document and canonicalizes it for signatures, so reading and verification cannot disagree.
 */

/**
 * Maximum size of an XML text, including any documents embedded in base64.
 * @limit bytes. Beyond the limit: `dcc/too-large`
 */
export const XML_BYTES_MAX = 8 * 1024 * 1024
/**
 * Maximum nesting depth of an XML document.
 * @limit levels. Beyond the limit: `dcc/too-complex`
 */
export const XML_DEPTH_MAX = 64
/**
 * Maximum number of elements in an XML document.
 * @limit elements. Beyond the limit: `dcc/too-complex`
 */
export const XML_ELEMENTS_MAX = 200_000
/**
 * Maximum length of an XML tag.
 * @limit characters. Beyond the limit: `dcc/not-xml`
 */
export const XML_TAG_LENGTH_MAX = 65_536
/**
 * Maximum number of attributes per XML element.
 *
 * Canonicalization time is quadratic in the number of attributes.
 * @limit attributes. Beyond the limit: `dcc/too-complex`
 */
export const XML_ATTRIBUTES_MAX = 128
/**
 * Maximum number of XML namespace declarations in scope.
 *
 * Canonicalization time is quadratic in the number of declarations.
 * @limit declarations. Beyond the limit: `dcc/too-complex`
 */
export const XML_NAMESPACES_MAX = 64

/**
 * The libxml2 parser options. The parser must ignore the declared encoding, so that it reads the same decoded text that
 * `guard` has checked.
 */
const OPTION =
  ParseOption.XML_PARSE_IGNORE_ENC |
  ParseOption.XML_PARSE_NONET |
  ParseOption.XML_PARSE_NO_XXE |
  ParseOption.XML_PARSE_BIG_LINES

/**
 * Parses a file, and frees the document when `read` has returned.
 * @throws EtalonError `dcc/too-large`, `dcc/not-utf8`, `dcc/document-type`, `dcc/too-complex`, `dcc/not-xml`
 */
export function readXml<T>(bytes: Uint8Array, read: (document: XmlDocument) => T): T {
  if (bytes.length > XML_BYTES_MAX) {
    throw new EtalonError('dcc/too-large', `the file has more than ${XML_BYTES_MAX} bytes`)
  }
  const text = xmlText(bytes)
  guard(text)
  const document = parsed(text)
  try {
    return read(document)
  } finally {
    document.dispose()
  }
}

function parsed(text: string): XmlDocument {
  if (text.trim() === '') throw notXml('the file is empty')
  // Reject U+0000, because libxml2 would treat it as the end of the file.
  if (text.includes('\0')) throw notXml('it contains the character U+0000')
  try {
    return XmlDocument.fromBuffer(Buffer.from(text), { encoding: 'utf-8', option: OPTION })
  } catch (error) {
    if (!(error instanceof XmlParseError)) throw error
    const [first] = error.details
    const [message = ''] = (first ?? error).message.split('\n')
    throw notXml(`${first === undefined ? '' : `line ${first.line}: `}${message.slice(0, 200)}`)
  }
}

function notXml(message: string): EtalonError {
  return new EtalonError('dcc/not-xml', `the file is not well-formed XML: ${message}`)
}

/** Checks the markup in one pass, linear in the length of the text. */
function guard(text: string): void {
  let depth = 0
  let elements = 0
  /** Number of namespace declarations in scope, indexed by depth. */
  const inScope = [0]
  for (let at = text.indexOf('<'); at !== -1; at = text.indexOf('<', at)) {
    if (text.startsWith('<!--', at)) at = endOf(text, '-->', at + 4)
    else if (text.startsWith('<![CDATA[', at)) at = endOf(text, ']]>', at + 9)
    else if (text.startsWith('<?', at)) at = endOf(text, '?>', at + 2)
    else if (text.startsWith('<!', at)) {
      throw new EtalonError('dcc/document-type', 'the file has a document type or declares entities')
    } else {
      const end = endOfTag(text, at)
      if (text[at + 1] === '/') depth -= 1
      else {
        elements += 1
        const declared = namespacesAt(text.slice(at, end), inScope[depth] ?? 0)
        if (text[end - 2] !== '/') inScope[++depth] = declared
      }
      if (depth > XML_DEPTH_MAX || elements > XML_ELEMENTS_MAX) {
        const limit = `the file has more than ${XML_DEPTH_MAX} levels or ${XML_ELEMENTS_MAX} elements`
        throw new EtalonError('dcc/too-complex', limit)
      }
      at = end
    }
  }
}

/** Returns the number of namespace declarations in scope at a start tag. Throws if the tag exceeds a limit. */
function namespacesAt(tag: string, inherited: number): number {
  const declared = inherited + (tag.match(/\sxmlns[\s:=]/g)?.length ?? 0)
  if (declared <= XML_NAMESPACES_MAX && (tag.match(/=\s*["']/g)?.length ?? 0) <= XML_ATTRIBUTES_MAX) return declared
  const limits = `${XML_ATTRIBUTES_MAX} attributes, or ${XML_NAMESPACES_MAX} namespace declarations in scope`
  throw new EtalonError('dcc/too-complex', `an element has more than ${limits}`)
}

function endOf(text: string, mark: string, from: number): number {
  const end = text.indexOf(mark, from)
  if (end === -1) throw notXml(`the closing ${mark} is missing`)
  return end + mark.length
}

/** Returns the position after the `>` that ends a tag. A `>` within quotes does not end it. */
function endOfTag(text: string, start: number): number {
  let quote = ''
  for (let at = start + 1; at < text.length && at - start <= XML_TAG_LENGTH_MAX; at++) {
    const character = text[at] ?? ''
    if (quote !== '') {
      if (character === quote) quote = ''
    } else if (character === '>') return at + 1
    else if (character === '"' || character === "'") quote = character
  }
  throw notXml(`a tag does not end within ${XML_TAG_LENGTH_MAX} characters`)
}

/** Returns the elements that an XPath expression selects. In the expression, the prefix `n` stands for `namespace`. */
export const select = (from: XmlNode, path: string, namespace: string): readonly XmlElement[] =>
  from.find(path, { n: namespace }).filter((node) => node instanceof XmlElement)

/** Returns the child elements with the given namespace and name. */
export const children = (parent: XmlElement, namespace: string, name: string): readonly XmlElement[] =>
  select(parent, `n:${name}`, namespace)

/** Returns the value of an attribute that has no namespace, or `undefined` if it is absent. */
export const attributeOf = (element: XmlElement | undefined, name: string): string | undefined =>
  element?.get(`@${name}`)?.content

/**
 * Returns the only element at the end of a path of child elements, or `undefined` if an element on the path is missing
 * or not unique.
 */
export function only(parent: XmlElement, namespace: string, ...path: readonly string[]): XmlElement | undefined {
  let at: XmlElement | undefined = parent
  for (const name of path) {
    const found: readonly XmlElement[] = at === undefined ? [] : children(at, namespace, name)
    at = found.length === 1 ? found[0] : undefined
  }
  return at
}

/** Returns the text of an element without surrounding white space. */
export function textOf(element: XmlElement | undefined): string {
  return element?.content.trim() ?? ''
}
