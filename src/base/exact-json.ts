/**
 * JSON without silent changes. JSON.parse rounds numbers that a double cannot hold, and keeps only the last of several
 * members with the same name. `parseExactJson` rejects such documents instead.
 */

/** Matches JSON strings, numbers and structural characters. Use it only on text that is known to be valid JSON. */
const TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*|[{}[\],:]/g

/**
 * @throws SyntaxError if the text is not JSON, repeats a name in an object, or contains a number that parsing it as a
 * double would alter
 */
export function parseExactJson(text: string): unknown {
  const value: unknown = JSON.parse(text)
  const problem = problemOf(text)
  if (problem !== undefined) throw new SyntaxError(problem)
  return value
}

function problemOf(text: string): string | undefined {
  /** A stack with the keys seen so far in each enclosing object, or `undefined` for an array. */
  const open: (Set<string> | undefined)[] = []
  let last = ''
  for (const [token] of text.matchAll(TOKENS)) {
    if (token === '{') open.push(new Set())
    else if (token === '[') open.push(undefined)
    else if (token === '}' || token === ']') open.pop()
    else if (token === ':') {
      const name = JSON.parse(last) as string
      const names = open.at(-1)
      if (names?.has(name) === true) return `the name ${last.slice(0, 66)} occurs twice in an object`
      names?.add(name)
    } else if (/^[-\d]/.test(token) && !isExactNumber(token)) {
      return `the number ${token.slice(0, 64)} would be changed; write it as a string`
    }
    last = token
  }
  return undefined
}

/** Returns whether a number keeps its value when it is read as a double and written again. */
export function isExactNumber(text: string): boolean {
  const value = Number(text)
  return Number.isFinite(value) && normalized(text) === normalized(String(value))
}

/** Returns the significant digits and the power of ten of a decimal number. Equal numbers have equal results. */
function normalized(text: string): string {
  const [, sign = '', whole = '', fraction = '', power = '0'] =
    /^([+-]?)(\d+)(?:\.(\d*))?(?:[eE]([+-]?\d+))?$/.exec(text) ?? []
  const digits = `${whole}${fraction}`.replace(/^0+/, '')
  // Without the lookbehind, a long run of zeros before another digit takes quadratic time.
  const significant = digits.replace(/(?<!0)0+$/, '')
  if (significant === '') return '0'
  return `${sign}${significant}e${Number(power) - fraction.length + digits.length - significant.length}`
}
