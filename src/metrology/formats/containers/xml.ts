import { isProblem, type Problem } from '../frozen/problem.ts'
import { childOf, elementsNamed, parseXmlText, type XmlElement } from '../frozen/xml-text.ts'
import { CONTAINER_LENGTH_MAX, type Content, type Found, guess, OverLimit } from './found.ts'

/**
 * Extracts records from XML containers: the `values` document of the S.A.F.E. transparency software (XML_Format.md in
 * github.com/SAFE-eV/transparenzsoftware), a Mennekes `Billing` with its charging processes, and any other document
 * with records in its elements, such as OCPP over SOAP.
 */

/** Formats whose record is an XML element, keyed by the element's name. */
const RECORD_ELEMENTS: ReadonlyMap<string, string> = new Map([
  ['ChargingProcess', 'mennekes'],
  ['signedMeterValue', 'signed-meter-value'],
])

/**
 * Maximum number of references, such as `&quot;`, between two tags of an XML container.
 *
 * The parser decodes them at once, which takes about 150 bytes for each.
 * @limit references. Beyond the limit: The document is not read.
 */
const XML_REFERENCES_MAX = 524_288

function hasTooManyReferences(xml: string): boolean {
  if (xml.length <= XML_REFERENCES_MAX) return false
  let references = 0
  for (let at = 0; at < xml.length && references <= XML_REFERENCES_MAX; at++) {
    if (xml[at] === '<') references = 0
    else if (xml[at] === '&') references += 1
  }
  return references > XML_REFERENCES_MAX
}

/**
 * Maximum length of an XML document that a gateway parses as a whole.
 * @limit characters. Beyond the limit: Only the elements that are known to hold a record are read.
 */
const XML_LENGTH_MAX = 64 * 1_048_576
/**
 * Maximum number of tags, attributes and carriage returns in such a document, if it is longer than a container.
 * @limit marks. Beyond the limit: Only the elements that are known to hold a record are read.
 */
const XML_MARKS_MAX = 1_048_576

function excessOf(xml: string): string | undefined {
  if (xml.length <= CONTAINER_LENGTH_MAX) return undefined
  if (xml.length > XML_LENGTH_MAX) return `${XML_LENGTH_MAX} characters`
  const marks = /[<=\r]/g
  for (let count = 0; marks.test(xml); count++)
    if (count === XML_MARKS_MAX) return `${XML_MARKS_MAX} tags and attributes`
  return undefined
}

export function xmlRecords(xml: string): Found | Problem {
  const excess = excessOf(xml)
  if (excess !== undefined) return new OverLimit(`the XML cannot be read: it has more than ${excess}`)
  if (hasTooManyReferences(xml)) {
    return { problem: `the XML cannot be read: a text has more than ${XML_REFERENCES_MAX} references` }
  }
  const text = withLineFeeds(xml)
  const document = parseXmlText(text)
  if (isProblem(document)) return { problem: `the XML cannot be read: ${document.problem}` }
  const { root } = document
  if (root.name === 'values') return elementsNamed(root, 'value').flatMap(valueRecords)
  return recordsIn(root, text)
}

/**
 * Normalizes line breaks to line feeds, as XML requires, even inside a signed payload. If no tag is followed by a
 * CR, the file's line endings were never converted. Any CR LF then belongs to a payload, so the text is left unchanged.
 */
const withLineFeeds = (xml: string): string => (/>\r/.test(xml) ? xml.replaceAll(/\r\n?/g, '\n') : xml)

function valueRecords(value: XmlElement): readonly Content[] {
  const publicKey = childOf(value, 'publicKey')?.text || undefined
  const signed = value.children.filter(({ name }) => name === 'signedData')
  if (signed.length === 0) return [{ format: childOf(value, 'encodedData') ? 'encrypted' : '', text: '', publicKey }]
  return signed.map(({ attributes, text }) => ({
    format: attributes.get('format')?.toLowerCase() ?? '',
    text,
    publicKey,
  }))
}

function* recordsIn(element: XmlElement, text: string, outerKey?: string): Found {
  const format = element.children.length === 0 ? undefined : RECORD_ELEMENTS.get(element.name)
  if (format !== undefined && childOf(element, 'signedMeterData') === undefined) {
    yield { format, text: text.slice(...element.span), publicKey: undefined }
    return
  }
  const key = element.children.find(({ name }) => /^public_?key$/i.test(name))?.text || outerKey
  for (const content of [element.text, ...element.attributes.values()]) yield* guess(content, key)
  for (const child of element.children) yield* recordsIn(child, text, key)
}
