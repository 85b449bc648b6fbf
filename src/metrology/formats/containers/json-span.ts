/** Finds the end of a JSON value within other text. */

export interface JsonSpan {
  /** Position after the value, or that at which the text is no longer JSON. */
  readonly end: number
  readonly isClosed: boolean
}

/** Everything but strings and brackets. Numbers are not checked, because meters write some with leading zeros. */
const FILLER = /[\s\d,:.eE+-]+|true|false|null/y

/** Returns the extent of the object, array or string that begins at `start`. Reads each character once. */
export function jsonSpan(text: string, start: number): JsonSpan {
  let depth = 0
  for (let at = start; at < text.length; ) {
    const character = text.charAt(at)
    if (character === '"') {
      at = stringEnd(text, at)
      if (text[at] !== '"') return { end: at, isClosed: false }
    } else if ('[{'.includes(character)) depth += 1
    else if (']}'.includes(character)) depth -= 1
    else {
      FILLER.lastIndex = at
      if (depth === 0 || !FILLER.test(text)) return { end: at, isClosed: false }
      at = FILLER.lastIndex - 1
    }
    at += 1
    if (depth <= 0) return { end: at, isClosed: depth === 0 }
  }
  return { end: text.length, isClosed: false }
}

/** Returns the position of the closing quote, or else of the end of the line. */
function stringEnd(text: string, start: number): number {
  let at = start + 1
  while (at < text.length && text[at] !== '"' && text[at] !== '\n') at += text[at] === '\\' ? 2 : 1
  return Math.min(at, text.length)
}

/**
 * Returns `undefined` if a text is not JSON. The signatures of the records protect their content, so it does not matter
 * which of two equal names counts.
 */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
