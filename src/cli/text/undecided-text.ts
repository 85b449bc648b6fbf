import type { Undecided } from '../../apps/verdicts/index.ts'

/**
 * Formats what is not confirmed, and the step that settles it.
 * @param label what the keys are
 */
export const undecidedRows = ({ keys, remedy }: Undecided, label: string): readonly (readonly [string, string])[] => [
  ...keys.map((key) => [label, key] as const),
  // The library's names for the options are of no use on the command line.
  ['what to do', remedy.replaceAll(/ \(`\w+`\)/g, '')],
]
