import { Parser } from 'saxen'
import { fileText } from '../../base/file-text.ts'
import { bufferOf, overLimit } from './part.ts'

export interface Element {
  /** The name without its namespace prefix. Prefixes are also stripped from attribute names. */
  readonly name: string
  readonly attributes: Readonly<Record<string, string | undefined>>
  readonly parent: Element | undefined
  /** Collected only for the elements that hold a cell's value. */
  text: string
}

/**
 * Maximum nesting depth of the XML in a workbook.
 * @bound levels. Beyond the limit: The file is rejected as damaged.
 */
const WORKBOOK_DEPTH_MAX = 64

/**
 * Maximum length of a cell in a workbook, and of a tag with the text that follows it.
 * @bound characters. Beyond the limit: The file is rejected.
 */
export const WORKBOOK_TEXT_MAX = 1_048_576
/**
 * Maximum number of tags in one XML file of a workbook. The largest sheet has fewer.
 * @bound tags. Beyond the limit: The file is rejected.
 */
const WORKBOOK_TAGS_MAX = 50_331_648

/** Appends to the text of a cell. @throws Refusal */
export function appended(text: string, more: string): string {
  if (text.length + more.length > WORKBOOK_TEXT_MAX) throw overLimit(WORKBOOK_TEXT_MAX, 'characters in a cell')
  return text + more
}

const TAG_START = 0x3c

/** Decodes an XML file after checking its tags, because the parser handles each tag and text in one piece. */
export function xmlText(xml: Uint8Array): string {
  const bytes = bufferOf(xml)
  let [tags, last] = [0, 0]
  for (let at = 0; at < bytes.length; at++) {
    if (at - last > WORKBOOK_TEXT_MAX) throw overLimit(WORKBOOK_TEXT_MAX, 'characters in a tag or cell')
    if (bytes[at] !== TAG_START) continue
    last = at
    tags += 1
    if (tags > WORKBOOK_TAGS_MAX) throw overLimit(WORKBOOK_TAGS_MAX, 'tags')
  }
  return fileText(xml)
}

const local = (name: string): string => name.slice(name.indexOf(':') + 1)

/** Resolves references to characters beyond U+FFFF, which the library would cut to 16 bits. */
const withAstral = (text: string): string =>
  text.replaceAll(/&#(x[\da-f]{5,6}|\d{5,7});/gi, (reference, digits: string) => {
    const code = Number(`0${digits}`)
    return code > 0xffff ? String.fromCodePoint(code) : reference
  })

/** Visits each element at its closing tag. It builds no tree, because a sheet can have millions of elements. */
export function eachElement(xml: string, visit: (element: Element) => void): void {
  const open: Element[] = []
  const append = (text: string): void => {
    const element = open.at(-1)
    if (element?.name === 'v' || element?.name === 't') element.text = appended(element.text, text)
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
  parser.parse(xml)
  if (open.length > 0) throw new Error('its XML is cut off')
}
