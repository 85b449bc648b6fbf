import { isJsonNumber, isJsonObject, type JsonText, parseJsonText } from '../../formats/frozen/json-text.ts'
import { formatObis, parseObis } from '../../formats/frozen/obis.ts'
import { isProblem, type Problem } from '../../formats/frozen/problem.ts'
import { parseQuantity, type QuantityText } from '../../formats/frozen/quantity.ts'

/**
 * The quantity in an `etalon-1`, `etalon-2`, `fabpki` or `jws` message. The message must be a JSON object with `value`
 * and `unit` (D-SI); any other message has no quantity. The value and uncertainty are kept as written, whether as
 * numbers or strings.
 */
export interface StatedQuantity extends QuantityText {
  /** The full OBIS code. */
  readonly obis?: string | undefined
}

const NUMBERS = ['uncertainty', 'coverageFactor', 'coverageProbability'] as const

/** Returns the quantity in a message, a problem if it is invalid, or `undefined` if there is none. */
export function quantityOf(message: string): StatedQuantity | Problem | undefined {
  if (!message.startsWith('{')) return undefined
  const read = parseJsonText(message)
  if (isProblem(read) || !isJsonObject(read.value)) return undefined
  const members = read.value
  if (!members.has('unit') || !members.has('value')) return undefined
  const [value, unit, distribution, code] = ['value', 'unit', 'distribution', 'obis'].map((name) =>
    textOf(members.get(name)),
  )
  const numbers = NUMBERS.map((name) => [name, textOf(members.get(name))] as const)
  const given = numbers.filter(([, text]) => text !== undefined)
  const more = { ...Object.fromEntries(given), ...(distribution === undefined ? {} : { distribution }) }
  const quantity = parseQuantity({ value: value ?? '', unit: unit ?? '', ...more })
  if (isProblem(quantity)) return quantity
  if (code === undefined) return quantity.text
  const obis = parseObis(code)
  return isProblem(obis) ? obis : { ...quantity.text, obis: formatObis(obis) }
}

function textOf(value: JsonText | undefined): string | undefined {
  if (isJsonNumber(value)) return value.number
  return typeof value === 'string' ? value : undefined
}
