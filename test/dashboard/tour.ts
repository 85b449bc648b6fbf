import { readFileSync } from 'node:fs'

/** Reads the tour, so that a test clicks and types what the page tells a newcomer to. */
const TOUR = readFileSync(new URL('../../docs/start.md', import.meta.url), 'utf8')

const capturesOf = (pattern: RegExp, text: string): readonly string[] =>
  Array.from(text.matchAll(pattern), ([, captured = '']) => captured)

/** The numbered steps in the browser. Each has the names that it sets in bold or as code, in order. */
export const BROWSER_STEPS: readonly (readonly string[])[] = capturesOf(/^\d\. (.*(?:\n {3}.*)*)/gm, TOUR).map((step) =>
  capturesOf(/(?:\*\*|`)(.+?)(?:\*\*|`)/g, step),
)

/** The arguments of each `etalon` command that has a code block. */
export const COMMANDS: readonly (readonly string[])[] = capturesOf(/```\nnpx etalon (.*?)```/gs, TOUR).map((command) =>
  capturesOf(/('[^']*'|[^\s\\]+)/g, command).map((word) => word.replaceAll("'", '')),
)

/** What the tour says `etalon verify` prints for the receipt, and then for a changed one. */
export const VERDICTS: readonly string[] = capturesOf(/(?:first line says|fails with)\s`(.+?)`/g, TOUR)
