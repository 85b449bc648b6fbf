import { usage } from '../../../../base/errors.ts'
import type { Genesis } from '../../../../protocol/types/index.ts'
import { type Intervals, intervalsOf } from './intervals.ts'
import type { IntervalOptions } from './options.ts'

export const isSeries = (text: string): boolean => /^\s*\{/.test(text) && /"format"\s*:\s*"etalon-series-/.test(text)

/**
 * Reads interval data, as `etalon measure read` does. Throws if the file is ambiguous or contradicts itself. If an
 * option can resolve the problem, the error's remedy names it.
 * @param text a table exported by a utility, or a series of signed readings
 * @param genesis the network's genesis, used to verify a series
 * @throws EtalonError `cli/bad-table`, `cli/usage`, or a `proof/` code for a series
 * @example
 * const text = await tableTextOf(await readFile('march.xlsx'))
 * const { energy, notes } = await readIntervals(text, { zone: 'Europe/Vienna' })
 */
export async function readIntervals(
  text: string,
  options: IntervalOptions = {},
  genesis?: Genesis,
): Promise<Intervals> {
  if (!isSeries(text)) return intervalsOf(text, options)
  if (genesis === undefined)
    throw usage('a series needs the genesis of its network', 'Pass the result of parseGenesis.')
  return await (await import('./series.ts')).seriesIntervals(text, genesis, options)
}
