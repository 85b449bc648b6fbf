import type { Problem } from './problem.ts'

/**
 * A strict XML parser for meter records. It rejects document type declarations, and therefore custom entities, and
 * limits the nesting and the number of elements. The caller must limit the length. Namespace prefixes are dropped from
 * element names, because senders use different ones. Calibration certificates need canonical XML, so they use
 * apps/certificates/dcc/xml.ts instead.
 */
export interface XmlElement {
  /** The local name, without a namespace prefix. */
  readonly name: string
  readonly attributes: ReadonlyMap<string, string>
  readonly children: readonly XmlElement[]
  /** Text directly in the element, without surrounding white space. */
  readonly text: string
  /** The element's character range in the document, including its start and end tags. */
  readonly span: readonly [start: number, end: number]
}

/**
 * Maximum nesting depth of an XML record or container.
 * @limit levels. Beyond the limit: The document is not read.
 */
export const XML_TEXT_DEPTH_MAX = 16
/**
 * Maximum number of elements in an XML record or container.
 * @limit elements. Beyond the limit: The document is not read.
 */
export const XML_TEXT_ELEMENTS_MAX = 20_000

interface OpenElement {
  readonly tag: string
  readonly attributes: ReadonlyMap<string, string>
  readonly children: XmlElement[]
  readonly start: number
  text: string
}

/** One piece of markup: comment, instruction, CDATA section or tag. */
const MARKUP =
  /<!--[\s\S]*?-->|<\?[\s\S]*?\?>|<!\[CDATA\[([\s\S]*?)\]\]>|<(\/?)([A-Za-z_][\w.:-]*)((?:\s+[A-Za-z_][\w.:-]*\s*=\s*(?:"[^"<]*"|'[^'<]*'))*)\s*(\/?)>/y
const ATTRIBUTE = /([A-Za-z_][\w.:-]*)\s*=\s*(?:"([^"]*)"|'([^']*)')/g
const REFERENCE = /&(?:(lt|gt|amp|quot|apos)|#(\d{1,7})|#x([\dA-Fa-f]{1,6}));|&/g
const NAMED: Readonly<Record<string, string>> = { lt: '<', gt: '>', amp: '&', quot: '"', apos: "'" }

/** Parses a document and returns its root element. */
export function parseXmlText(text: string): { readonly root: XmlElement } | Problem {
  const open: OpenElement[] = []
  let root: XmlElement | undefined
  let elements = 0
  let at = text.startsWith('\uFEFF') ? 1 : 0
  while (at < text.length) {
    const parent = open.at(-1)
    const next = text.indexOf('<', at)
    const between = text.slice(at, next === -1 ? text.length : next)
    if (parent === undefined && between.trim() !== '')
      return { problem: `text outside of the root, at character ${at}` }
    const plain = unescaped(between)
    if (plain === undefined) return { problem: `an unknown reference after character ${at}` }
    if (parent !== undefined) parent.text += plain
    if (next === -1) break
    MARKUP.lastIndex = next
    const match = MARKUP.exec(text)
    if (match === null) return { problem: `not XML, or a document type, at character ${next}` }
    at = MARKUP.lastIndex
    const [, literal, isEnd, tag, attributes = '', isEmpty] = match
    if (literal !== undefined && parent !== undefined) parent.text += literal
    if (tag === undefined) continue
    if (isEnd === '/') {
      if (parent?.tag !== tag) return { problem: `the end tag ${tag.slice(0, 32)} has no start` }
      open.pop()
      root = close(parent, at, open.at(-1)) ?? root
      continue
    }
    elements += 1
    if (root !== undefined) return { problem: 'more than one root element' }
    if (open.length >= XML_TEXT_DEPTH_MAX) return { problem: `more than ${XML_TEXT_DEPTH_MAX} levels` }
    if (elements > XML_TEXT_ELEMENTS_MAX) return { problem: `more than ${XML_TEXT_ELEMENTS_MAX} elements` }
    const named = attributesOf(attributes)
    if (named === undefined) return { problem: `an attribute of ${tag.slice(0, 32)} is invalid or occurs twice` }
    const element: OpenElement = { tag, attributes: named, children: [], start: next, text: '' }
    if (isEmpty === '/') root = close(element, at, parent) ?? root
    else open.push(element)
  }
  return root === undefined || open.length > 0 ? { problem: 'it ends too early' } : { root }
}

/** Adds a finished element to its parent. If it is the root, returns it instead. */
function close(open: OpenElement, end: number, parent: OpenElement | undefined): XmlElement | undefined {
  const { tag, attributes, children, start, text } = open
  const element: XmlElement = { name: localName(tag), attributes, children, text: text.trim(), span: [start, end] }
  if (parent === undefined) return element
  parent.children.push(element)
  return undefined
}

const localName = (name: string): string => name.slice(name.indexOf(':') + 1)

function attributesOf(text: string): ReadonlyMap<string, string> | undefined {
  const attributes = new Map<string, string>()
  for (const [, name = '', double, single = ''] of text.matchAll(ATTRIBUTE)) {
    const value = unescaped(double ?? single)
    if (value === undefined || attributes.has(name)) return undefined
    attributes.set(name, value)
  }
  return attributes
}

/**
 * Decodes numeric character references and XML's five predefined entities. Returns `undefined` if the text contains any
 * other reference, a code point that is out of range, or a bare `&`.
 */
function unescaped(text: string): string | undefined {
  if (!text.includes('&')) return text
  let isKnown = true
  const plain = text.replaceAll(REFERENCE, (_, name?: string, decimal?: string, hexadecimal?: string) => {
    if (name !== undefined) return NAMED[name] ?? ''
    const code = decimal === undefined ? Number.parseInt(hexadecimal ?? '', 16) : Number(decimal)
    if (code > 0 && code <= 0x10ffff) return String.fromCodePoint(code)
    isKnown = false
    return ''
  })
  return isKnown ? plain : undefined
}

/** Returns the first child element with the given name. */
export const childOf = (element: XmlElement | undefined, name: string): XmlElement | undefined =>
  element?.children.find((child) => child.name === name)

/** Returns all elements with the given name, at any depth, in document order. Does not search inside a match. */
export function elementsNamed(element: XmlElement, name: string): readonly XmlElement[] {
  if (element.name === name) return [element]
  return element.children.flatMap((child) => elementsNamed(child, name))
}
