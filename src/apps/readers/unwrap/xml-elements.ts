import { Parser } from 'saxen'
import { fileText } from '../../../base/file-text.js'

export interface Element {
  /** The name without its namespace prefix. Prefixes are also stripped from attribute names. */
  readonly name: string
  readonly attributes: Readonly<Record<string, string | undefined>>
  readonly parent: Element | undefined
  text: string
}

/**
 * Maximum nesting depth of the XML in a workbook.
 * @limit levels. Beyond the limit: The file is rejected as damaged.
 */
const WORKBOOK_DEPTH_MAX = 64

const local = (name: string): string => name.slice(name.indexOf(':') + 1)

/** Resolves references to characters beyond U+FFFF, which the library would cut to 16 bits. */
const withAstral = (text: string): string =>
  text.replaceAll(/&#(x[\da-f]{5,6}|\d{5,7});/gi, (reference, digits: string) => {
    const code = Number(`0${digits}`)
    return code > 0xffff ? String.fromCodePoint(code) : reference
  })

/** Visits each element at its closing tag. It builds no tree, because a sheet can have millions of elements. */
export function eachElement(xml: Uint8Array, visit: (element: Element) => void): void {
  const open: Element[] = []
  const append = (text: string): void => {
    const element = open.at(-1)
    if (element !== undefined) element.text += text
  }
  const parser = new Parser()
  parser.on('openTag', (name, stated, decode) => {
    const attributes: Record<string, string> = {}
    for (const [key, value] of Object.entries(stated())) attributes[local(key)] = decode(withAstral(value))
    open.push({ name: local(name), attributes, parent: open.at(-1), text: '' })
    if (open.length > WORKBOOK_DEPTH_MAX) throw new Error('its XML is nested too deeply')
  })
  parser.on('text', (text, decode) => append(decode(withAstral(text))))
  parser.on('cdata', append)
  parser.on('closeTag', () => {
    const closed = open.pop() as Element
    visit(closed)
  })
  parser.parse(fileText(xml))
  if (open.length > 0) throw new Error('its XML is cut off')
}
