import { wholeNumber } from '../../output.ts'

/** Arguments and options that several commands of `etalon meter` share. */

export const INSTRUMENT = ['<instrument>', 'instrument id'] as const
export const NUMBER = ['--number <n>', 'key number (default: the current measuring key)'] as const
export const SINCE = ['--since <time>', 'when it takes effect (default: the block time)'] as const
export const REASON = ['--reason <text>', 'reason, in free text'] as const

/** Maximum number of keys of one instrument. */
const KEY_NUMBER_MAX = 16

export const keyNumber = (text: string | undefined): number | undefined =>
  wholeNumber('--number', text, 1, KEY_NUMBER_MAX)
