import { type JsonSpan, jsonSpan } from './json-span.ts'

/**
 * Finds lines and JSON values at positions in a text, which must not decrease from one call to the next. It remembers what it
 * has read, so that a text with many damaged places is not read again for each of them.
 */
export class TextPositions {
  readonly #text: string
  #line = 1
  /** The position up to which line breaks have been counted. */
  #counted = 0
  /** The last JSON that was cut off, and the start of each array and object that was still open in it. */
  #cutOff: { readonly span: JsonSpan; readonly starts: ReadonlySet<number> } | undefined

  constructor(text: string) {
    this.#text = text
  }

  lineAt(at: number): number {
    for (; this.#counted < at; this.#counted++) if (this.#text[this.#counted] === '\n') this.#line += 1
    return this.#line
  }

  /** Returns the extent of the array or object that begins at `start`. */
  jsonAt(start: number): JsonSpan {
    if (this.#cutOff?.starts.has(start) === true) return this.#cutOff.span
    const unclosed: number[] = []
    const span = jsonSpan(this.#text, start, unclosed)
    if (unclosed.length > 1) this.#cutOff = { span, starts: new Set(unclosed) }
    return span
  }
}
