/**
 * Measures the rows of delimited text before the CSV parser gets them. The parser's own limit does not count
 * separators, and it allocates a cell for each.
 */

const [LINE_FEED, QUOTE, SPACE] = [0x0a, 0x22, 0x20]

type State = 'cell start' | 'plain' | 'quoted' | 'after quote'

export class RowMeter {
  /** Number of cells in the finished rows that are not empty. */
  cells = 0
  /** Number of line breaks before the current row. */
  breaksBefore = 0
  readonly #separator: number
  readonly #lengthMax: number
  #state: State = 'cell start'
  #breaks = 0
  #lineLength = 0
  #separators = 0
  #isFilled = false

  /** @param lengthMax the limit on the characters in a line, and on the separators in a row */
  constructor(separator: string, lengthMax: number) {
    this.#separator = separator.charCodeAt(0)
    this.#lengthMax = lengthMax
  }

  /** Reads more text, whose line breaks are `\n`. Returns false, and stops, at a row that exceeds the limit. */
  read(text: string): boolean {
    for (let at = 0; at < text.length; at++) {
      const code = text.charCodeAt(at)
      this.#lineLength = code === LINE_FEED ? 0 : this.#lineLength + 1
      if (code === LINE_FEED) this.#breaks += 1
      this.#state = this.#next(code)
      if (this.#lineLength > this.#lengthMax || this.#separators > this.#lengthMax) return false
    }
    return true
  }

  #next(code: number): State {
    const state = this.#state
    if (state === 'quoted') return code === QUOTE ? 'after quote' : state
    if (code === this.#separator) {
      this.#separators += 1
      return 'cell start'
    }
    if (code === LINE_FEED) {
      if (this.#isFilled) this.cells += this.#separators + 1
      this.#separators = 0
      this.#isFilled = false
      this.breaksBefore = this.#breaks
      return 'cell start'
    }
    if (code <= SPACE && state === 'cell start') return state
    this.#isFilled = true
    return code === QUOTE && state !== 'plain' ? 'quoted' : 'plain'
  }
}
