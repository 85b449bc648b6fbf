import { isProgress, masked } from './page-masks.ts'

/** Alone in a line of a page, this stands for any number of output lines. */
export const ELISION = '…'

export const isElision = (line: string): boolean => line.trim() === ELISION

function linesOf(output: string): string[] {
  const lines = output === '' ? [] : output.replace(/\n$/, '').split('\n')
  return lines.map((line) => line.trimEnd()).filter((line) => !isProgress(line))
}

export const quoted = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&')

/** Returns whether an output is the one that a page shows, apart from values that vary between runs. */
export function matches(expected: readonly string[], output: string, alsoVarying: readonly RegExp[] = []): boolean {
  const mask = (line: string): string => masked(line, alsoVarying)
  // A varying value can widen a column in every row.
  const isPaddingFixed = expected.every((line) => mask(line) === line)
  const comparable = (line: string): string =>
    `${isPaddingFixed ? mask(line) : mask(line).replaceAll(/(?<=\S) {2,}/g, '  ')}\n`
  const pattern = expected.map((line) => (isElision(line) ? '(?:[^\\n]*\\n)*' : quoted(comparable(line.trimEnd()))))
  return new RegExp(`^${pattern.join('')}$`).test(linesOf(output).map(comparable).join(''))
}

/** Returns the share of words that two lines have in common. */
function similarity(one: string, other: string): number {
  const [a, b] = [one, other].map((line) => new Set(masked(line).trim().split(/ +/)))
  return (2 * [...a].filter((word) => b.has(word)).length) / (a.size + b.size)
}

interface Alignment {
  readonly score: number
  readonly lines: readonly string[]
}

/** The cost of showing one more or one fewer line than before. A pair of equal lines scores 1. */
const CHANGE_COST = 0.1

/** Returns the lines that a page should show for an output. Its elisions stay between the lines most like the old ones. */
export function refreshed(expected: readonly string[], output: string): readonly string[] {
  const actual = linesOf(output)
  const known = new Map<string, Alignment>()
  const extend = (rest: Alignment, score: number, ...lines: string[]): Alignment => ({
    score: rest.score + score,
    lines: [...lines, ...rest.lines],
  })

  function choices(i: number, j: number): readonly Alignment[] {
    const [shown, line] = [expected[i], actual[j]]
    if (shown === undefined) return [{ score: -CHANGE_COST * (actual.length - j), lines: actual.slice(j) }]
    if (isElision(shown)) return [extend(best(i + 1, j), 0, shown), ...(line === undefined ? [] : [best(i, j + 1)])]
    const removed = extend(best(i + 1, j), -CHANGE_COST)
    if (line === undefined) return [removed]
    return [
      extend(best(i + 1, j + 1), similarity(shown, line), line),
      extend(best(i, j + 1), -CHANGE_COST, line),
      removed,
    ]
  }

  function best(i: number, j: number): Alignment {
    const found = known.get(`${i} ${j}`) ?? choices(i, j).reduce((a, b) => (b.score > a.score ? b : a))
    known.set(`${i} ${j}`, found)
    return found
  }

  return best(0, 0).lines
}
