import { closingQuote } from './json-limits.ts'

/** Splits a JSON array or object without parsing it, so that a large one can be read one part at a time. */

export interface JsonPart {
  /** The member's name as written, with its quotes. It is empty in an array. */
  readonly name: string
  /** The text of the value, which may be invalid. */
  readonly json: string
  /** The index at which that text begins. */
  readonly start: number
}

/**
 * Yields the items of an array, or the members of an object. A part that is cut off is not yielded, and brackets are
 * only counted.
 */
export function* jsonParts(json: string): Generator<JsonPart> {
  const marks = /["[\]{},:]/g
  let [depth, start, name, isFirst] = [0, 0, '', true]
  while (marks.test(json)) {
    const at = marks.lastIndex - 1
    const mark = json[at]
    if (mark === '"') marks.lastIndex = closingQuote(json, at) + 1
    else if (mark === '[' || mark === '{') start = depth++ === 0 ? at + 1 : start
    else if (depth > 1) depth -= mark === ']' || mark === '}' ? 1 : 0
    else if (depth === 0) return
    else if (mark === ':') [name, start] = [json.slice(start, at).trim(), at + 1]
    else {
      const part = json.slice(start, at)
      if (mark === ',' || !isFirst || part.trim() !== '') yield { name, json: part, start }
      if (mark !== ',') return
      ;[name, start, isFirst] = ['', at + 1, false]
    }
  }
}

/** Number of members that are searched for a list, which is far more than any of etalon's files has. */
const MEMBERS_MAX = 1_024

/**
 * Takes the items of a list out of a JSON object. `rest` is valid JSON only if the object is, apart from the items. An
 * object that has no such list, or several, is returned unchanged.
 */
export function withoutList(json: string, name: string): { readonly rest: string; readonly items: Iterable<JsonPart> } {
  const members: JsonPart[] = []
  for (const member of jsonParts(json)) if (members.push(member) === MEMBERS_MAX) break
  const [list, other] = members.filter((it) => it.name === JSON.stringify(name) || it.name.includes('\\'))
  const isPlain = members.length < MEMBERS_MAX && other === undefined && list?.name === JSON.stringify(name)
  if (!isPlain || !/^[ \t\r\n]*\[/.test(list.json)) return { rest: json, items: [] }
  const end = list.start + endOfList(list.json)
  const isShort = json.length - (end - list.start) <= REST_LENGTH_MAX
  return isShort
    ? { rest: `${json.slice(0, list.start)}[${json.slice(end)}`, items: jsonParts(list.json) }
    : { rest: json, items: [] }
}

/** The rest is copied, so it is bounded. */
const REST_LENGTH_MAX = 64 * 1_048_576

/** Returns the index of the bracket that closes a list. */
function endOfList(json: string): number {
  const marks = /["[\]{}]/g
  for (let depth = 0; marks.test(json);) {
    const at = marks.lastIndex - 1
    if (json[at] === '"') marks.lastIndex = closingQuote(json, at) + 1
    else depth += json[at] === '[' || json[at] === '{' ? 1 : -1
    if (depth === 0) return at
  }
  return json.length
}
