const [COMMA, BRACKET, BRACE] = [0x2c, 0x5b, 0x7b]

/**
 * Returns whether UTF-8 JSON may hold more than `valuesMax` values below its top-level value, without parsing it. A
 * length limit alone is not enough, because every three bytes (`{},`) can make `JSON.parse` allocate an object. This
 * counts commas and opening brackets, including those inside strings, so it may overestimate.
 */
export function exceedsJsonValues(json: Uint8Array, valuesMax: number): boolean {
  let values = 0
  for (const mark of [COMMA, BRACKET, BRACE]) {
    for (let at = json.indexOf(mark); at !== -1; at = json.indexOf(mark, at + 1)) {
      values += 1
      if (values > valuesMax) return true
    }
  }
  return false
}
