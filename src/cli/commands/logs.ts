import { open } from 'node:fs/promises'
import { setTimeout as pause } from 'node:timers/promises'
import { timeText } from '../../base/time-text.js'
import { parseJson } from '../../formats/containers/json-span.js'
import { unreadable } from '../../node/bounded-file.js'
import { command } from '../command.js'
import { usage } from '../output.js'
import { escaped } from '../table.js'
import { fieldsText } from '../value-text.js'

/** Levels of the log, as pino numbers them. */
const LEVELS = { debug: 20, info: 30, warn: 40, error: 50 } as const
const NAMES = new Map<unknown, string>(Object.entries(LEVELS).map(([name, level]) => [level, name]))

const POLL_MS = 500
const CHUNK_BYTES = 64 * 1024
/** A line that has not ended after so many characters is printed in parts. */
const LOG_LINE_LENGTH_MAX = 1024 * 1024

/** Prints the log of a replica in a readable form. */
export const logs = command('logs')
  .argument('[file]', 'log of a replica; standard input if absent')
  .option('--level <level>', `lowest level: ${Object.keys(LEVELS).join(', ')}`, 'info')
  .option('--follow', 'wait for further lines until Ctrl-C')
  .addHelpText(
    'after',
    `
A replica writes its log to standard error, one JSON object per line. With --json, the lines are printed as they are.`,
  )
  .action(async (file, options) => {
    const least = LEVELS[options.level as keyof typeof LEVELS]
    if (least === undefined) throw usage(`--level cannot be ${options.level}`, `Use ${Object.keys(LEVELS).join(', ')}.`)
    if (options.follow === true && file === undefined) throw usage('--follow needs a file', 'Name the log.')
    const chunks = file === undefined ? process.stdin.setEncoding('utf8') : chunksOf(file, options.follow === true)
    for await (const line of linesOf(chunks as AsyncIterable<string>)) {
      const shown = options.json === true ? sinceLevel(line, least) : lineText(line, least)
      if (shown !== undefined) process.stdout.write(`${escaped(shown)}\n`)
    }
  })

/** Reads a file from its beginning, and then what is appended to it. */
async function* chunksOf(path: string, follow: boolean): AsyncGenerator<string> {
  const file = await open(path).catch((cause: unknown) => {
    throw unreadable(path, cause)
  })
  const decoder = new TextDecoder()
  const buffer = new Uint8Array(CHUNK_BYTES)
  try {
    for (let at = 0; ; ) {
      const { bytesRead } = await file.read(buffer, 0, CHUNK_BYTES, at)
      at += bytesRead
      if (bytesRead > 0) yield decoder.decode(buffer.subarray(0, bytesRead), { stream: true })
      else if (follow) await pause(POLL_MS)
      else return
    }
  } catch (cause) {
    throw unreadable(path, cause)
  } finally {
    await file.close()
  }
}

async function* linesOf(chunks: AsyncIterable<string>): AsyncGenerator<string> {
  let rest = ''
  for await (const chunk of chunks) {
    const lines = (rest + chunk).split(/\r?\n/)
    rest = lines.pop() ?? ''
    yield* lines
    if (rest.length <= LOG_LINE_LENGTH_MAX) continue
    yield rest
    rest = ''
  }
  if (rest !== '') yield rest
}

type Entry = Readonly<Record<string, unknown>>

/** Returns the fields of a line, or `undefined` if it is not one of a replica. */
function entryOf(line: string): Entry | undefined {
  const entry = parseJson(line) as Entry | null | undefined
  return typeof entry?.level === 'number' && typeof entry.time === 'number' ? entry : undefined
}

const sinceLevel = (line: string, least: number): string | undefined =>
  Number(entryOf(line)?.level ?? 0) >= least ? line : undefined

const plain = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value))

/** Formats a line. Lines that a replica did not write, such as a stack trace, stay as they are. */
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
