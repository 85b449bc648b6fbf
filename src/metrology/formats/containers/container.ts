import { readCorrected } from '../corrections.ts'
import { isProblem, type Problem } from '../frozen/problem.ts'
import { meterFormatOf } from '../frozen/records/formats.ts'
import { captureRecords } from './capture.ts'
import { type ChargeDetail, countChargeDetails, unreadChargeDetail } from './charge-detail.ts'
import { encodedContents } from './encoded.ts'
import { wrapperOf } from './file-text.ts'
import {
  CONTAINER_LENGTH_MAX,
  type ContainedRecord,
  type Content,
  detailContent,
  type Found,
  isDetail,
  OverLimit,
  unnamed,
} from './found.ts'
import { jsonSpan } from './json-span.ts'
import { textRecords } from './text.ts'
import { xmlRecords } from './xml.ts'

/**
 * Extracts signed records from the containers in which charging stations and operators deliver them. A container proves
 * nothing by itself. Containers often mislabel their format or encoding, so both are detected from the content.
 */

export { CONTAINER_LENGTH_MAX, type ContainedRecord }

/**
 * Maximum number of signed records per container.
 * @limit records. Beyond the limit: The container is not read.
 */
export const CONTAINER_RECORDS_MAX = 1_000
/**
 * Maximum number of nested containers and encodings around a record.
 *
 * For example, a record may be base64-encoded inside XML, which is itself base64-encoded inside an OCPP 1.6 message.
 * Each of those is a layer.
 * @limit levels. Beyond the limit: Deeper records are not found.
 */
export const CONTAINER_DEPTH_MAX = 8

type Contents = readonly Content[] | Problem

const TOO_MANY = new OverLimit(`the container has more than ${CONTAINER_RECORDS_MAX} records`)
const XML = /^<[?!A-Za-z_]/

/**
 * Returns a container's records in order, or a problem if it cannot be read. Returns `undefined` if the text is not a
 * container, for example because it is a single record. Never throws.
 * @param details collects the charge detail records, whether or not they have signed values
 */
export function readContainer(
  container: string,
  details?: Set<ChargeDetail>,
): readonly ContainedRecord[] | Problem | undefined {
  if (container.length > CONTAINER_LENGTH_MAX) {
    return new OverLimit(`the text has more than ${CONTAINER_LENGTH_MAX} characters`)
  }
  const text = container.trim()
  const wrapper = wrapperOf(text)
  if (wrapper !== undefined) return { problem: `the file is ${wrapper}` }
  const contents = recordsIn(text, 0)
  if (isProblem(contents)) return contents
  for (const { chargeDetail } of contents) if (chargeDetail !== undefined) details?.add(chargeDetail)
  const records = contents.filter((it) => !isDetail(it))
  const [first] = records
  if (first?.damage !== undefined && records.every(({ damage }) => damage !== undefined))
    return { problem: first.damage }
  if (records.length === 0) return withoutRecords(text)
  if (isWhole(text, records)) return undefined
  return records.map(({ doubt: _, ...record }) => record)
}

/** Returns whether `readContainer` rejected a text only because of its size. */
export const isTooLarge = (read: ReturnType<typeof readContainer>): boolean =>
  read instanceof OverLimit || (read !== undefined && isProblem(read) && TOO_MANY_ELEMENTS.test(read.problem))

/** The XML parser is frozen, and reports its problems only as text. */
const TOO_MANY_ELEMENTS = /more than \d+ elements$/

/** Classifies a text without records as an empty container (`[]`), a broken one (a problem), or no container at all. */
function withoutRecords(text: string): readonly [] | Problem | undefined {
  if (/^[[{]\s*(?:["[{]|\d+\s*,)/.test(text) && !jsonSpan(text, 0).isClosed) {
    return { problem: 'the message is not JSON' }
  }
  if (!XML.test(text)) return undefined
  const found = xmlRecords(text)
  if (isProblem(found)) return found
  return /<(?:\w{1,32}:)?(?:values|Billing|signedMeterValues)[\s/>]/.test(text) ? [] : undefined
}

/** Returns the records in a text, which may be a single record. */
function recordsIn(text: string, depth: number): Contents {
  const capture = captureRecords(text)
  if (capture !== undefined) return collect(capture, text, CONTAINER_DEPTH_MAX)
  const decoded = collect(encodedContents(text), text, depth)
  if (isProblem(decoded) || decoded.length > 0) return decoded
  const document = XML.test(text) ? xmlRecords(text) : undefined
  if (document !== undefined && !isProblem(document)) return collect(document, text, depth)
  // Report a parse error only for a top-level text that starts like an XML document. Multiple documents, a document
  // with trailing text, and logs are all searched as plain text instead.
  const isBroken = document !== undefined && /^<[?!]/.test(text) && !/root/.test(document.problem)
  return isBroken && depth === 0 ? document : searchText(text, depth)
}

/**
 * Searches arbitrary text for records. In a charge detail record that is not valid JSON, the signed values can still be
 * found but the amount cannot, so each such record gets a placeholder.
 */
function searchText(text: string, depth: number): Contents {
  let parsedDetails = 0
  function* counted(): Found {
    for (const found of textRecords(text)) {
      if (!isProblem(found) && isDetail(found)) parsedDetails += 1
      yield found
    }
  }
  const contents = collect(counted(), text, depth)
  // Add no placeholders if every signed value already belongs to a charge detail record. Any extra amount in the text
  // is then just the total of a list.
  if (isProblem(contents) || contents.every(({ chargeDetail }) => chargeDetail !== undefined)) return contents
  const length = Math.min(countChargeDetails(text) - parsedDetails, CONTAINER_RECORDS_MAX)
  return [...contents, ...Array.from({ length }, () => detailContent(unreadChargeDetail()))]
}

/** Recursively unpacks each item found in a container, and collects the records. */
function collect(found: Found, container: string, depth: number): Contents {
  const records: Content[] = []
  let count = 0
  for (const content of found) {
    if (isProblem(content)) return content
    const isLast = depth >= CONTAINER_DEPTH_MAX || content.text === container || content.damage !== undefined
    const opened = isLast || isDetail(content) ? itself(content) : open(content, depth + 1)
    if (isProblem(opened)) return opened
    for (const it of opened) records.push(it)
    count += opened.filter((it) => !isDetail(it)).length
    if (count > CONTAINER_RECORDS_MAX) {
      return records.some(isCertain) ? TOO_MANY : []
    }
  }
  return records.some(isCertain) ? records : []
}

const isCertain = ({ doubt, text }: Content): boolean => doubt === undefined || meterFormatOf(text) !== undefined

/**
 * Returns the records nested inside an item. If there are none, returns the item itself, unless it was only a `guess`
 * and is in no known record format.
 */
function open(content: Content, depth: number): Contents {
  const text = content.text.trim()
  const inner = recordsIn(text, depth)
  if (isProblem(inner)) {
    return content.doubt === undefined && !(inner instanceof OverLimit) ? [content] : inner
  }
  if (inner.length === 0 || isWhole(text, inner)) return itself(content)
  const { chargeDetail } = content
  return inner.map((it) => ({
    ...(chargeDetail && { chargeDetail }),
    ...it,
    format: it.format || content.format,
    publicKey: it.publicKey ?? content.publicKey,
  }))
}

const itself = (content: Content): readonly Content[] =>
  content.doubt === 'guess' && !isDetail(content) && meterFormatOf(content.text) === undefined ? [] : [content]

/** Returns whether a text is just the single record found in it, plus any framing that its format allows. */
function isWhole(text: string, [record = unnamed(''), ...others]: readonly Content[]): boolean {
  if (others.length > 0) return false
  if (record.text === text) return true
  return meterFormatOf(text) !== undefined && (isReadable(text) || !isReadable(record.text))
}

function isReadable(text: string): boolean {
  const format = meterFormatOf(text)
  return format !== undefined && !isProblem(readCorrected(format, text))
}
