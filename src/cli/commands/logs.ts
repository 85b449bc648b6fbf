import { timeText } from '../../base/time-text.ts'
import { command } from '../command.ts'
import { chunksOf, entryOf, linesOf } from '../files/log-file.ts'
import { usage } from '../output.ts'
import { escaped } from '../table.ts'
import { fieldsText } from '../text/value-text.ts'

/** Log levels, with pino's numbers. */
const LEVELS = { debug: 20, info: 30, warn: 40, error: 50 } as const
const NAMES = new Map<unknown, string>(Object.entries(LEVELS).map(([name, level]) => [level, name]))

/** Prints the log of a replica in a readable form. */
export const logs = command('logs')
  .argument('[file]', "a replica's log file (default: standard input)")
  .option('--level <level>', `lowest level: ${Object.keys(LEVELS).join(', ')}`, 'info')
  .option('--follow', 'follow the log until Ctrl-C')
  .addHelpText(
    'after',
    `
A replica writes its log to standard error, one JSON object per line. With --json, the lines are printed as they are.`,
  )
  .action(async (file, options) => {
    const least = LEVELS[options.level as keyof typeof LEVELS]
    if (least === undefined) throw usage(`invalid --level "${options.level}"`, `Use ${Object.keys(LEVELS).join(', ')}.`)
    if (options.follow === true && file === undefined)
      throw usage('--follow needs a file', 'Pass the path of the log file.')
    const chunks =
      file === undefined ? process.stdin.setEncoding('utf8') : chunksOf(file, () => options.follow === true)
    for await (const line of linesOf(chunks as AsyncIterable<string>)) {
      const shown = options.json === true ? sinceLevel(line, least) : lineText(line, least)
      if (shown !== undefined) process.stdout.write(`${escaped(shown)}\n`)
    }
  })

const sinceLevel = (line: string, least: number): string | undefined =>
  Number(entryOf(line)?.level ?? 0) >= least ? line : undefined

const plain = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value))

/**
 * Formats a log line, or returns `undefined` if its level is below `least`. A line that is not a log entry, such as
 * part of a stack trace, is returned unchanged.
 */
export function lineText(line: string, least: number = LEVELS.debug): string | undefined {
  const entry = entryOf(line)
  if (entry === undefined) return line
  const { level, time, msg = '', replica, ...fields } = entry
  if (Number(level) < least) return undefined
  const from = replica === undefined ? '' : `replica ${plain(replica)}: `
  const more = fieldsText(fields)
  const name = NAMES.get(level) ?? String(level)
  return `${timeText(Number(time))} ${name.padEnd(5)} ${from}${plain(msg)}${more === '' ? '' : ` · ${more}`}`
}
