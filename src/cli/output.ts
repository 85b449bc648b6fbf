import { EtalonError, usage } from '../base/errors.ts'
import { errorMessage } from '../base/thrown.ts'
import { refusalText, timeText } from '../base/time-text.ts'
import { DAY_MS } from '../base/units.ts'
import { OutcomeUnknownError } from '../client/calls/outcome-unknown.ts'
import { escaped } from './table.ts'

/** Exit statuses that scripts rely on. */
export const EXIT = { ok: 0, failed: 1, usage: 2, unknown: 3, diskFailed: 4 } as const

/** Thrown by a command that has printed a negative result. Nothing more is printed. */
export class CheckFailed extends Error {
  override readonly name = 'CheckFailed'
  readonly exit: number

  constructor(exit: number = EXIT.failed) {
    super()
    this.exit = exit
  }
}

/** Ends a command with exit status 1 unless its check succeeded. Call it after printing the result. */
export function failUnless(success: boolean): void {
  if (!success) throw new CheckFailed()
}

/** Prints a human-readable line on standard error. Standard output is reserved for results. */
export function say(text: string): void {
  process.stderr.write(`${escaped(text)}\n`)
}

/** Returns a listener that prints each distinct message only once. */
export function sayingOnce(prefix: string): (notice: Error) => void {
  const said = new Set<string>()
  return ({ message }) => {
    if (!said.has(message)) say(`${prefix}: ${message}`)
    said.add(message)
  }
}

/** A status line on standard error that shows what a command is waiting for. */
export class WaitText {
  #shown = ''

  /** On a terminal, the text replaces the previous one. Elsewhere, each new text gets its own line. */
  show(text: string): void {
    if (text === this.#shown) return
    this.#shown = text
    const { columns, isTTY } = process.stderr
    if (isTTY) process.stderr.write(`${CLEAR_LINE}${escaped(text).slice(0, (columns || 80) - 1)}`)
    else say(text)
  }

  /** Removes the text from a terminal, before the result is printed. */
  end(): void {
    if (process.stderr.isTTY && this.#shown !== '') process.stderr.write(CLEAR_LINE)
  }
}

const CLEAR_LINE = '\r\u001b[K'

/** Prints the result as one line of JSON on standard output. Escaping it for the terminal does not change its value. */
export function printJson(result: unknown): void {
  process.stdout.write(`${escaped(JSON.stringify(result))}\n`)
}

/** Escapes a text for the terminal, but keeps its line breaks. */
const visible = (text: string): string => text.split('\n').map(escaped).join('\n')

/** Prints the result on standard output, as one line of JSON with `--json`, otherwise as text. */
export function printResult(json: boolean | undefined, result: unknown, text: string): void {
  if (json === true) printJson(result)
  else process.stdout.write(`${visible(text)}\n`)
}

/** Prints an expected error with its remedy, or the stack trace of an unexpected one. */
export function sayError(error: unknown): void {
  const known = knownError(error)
  if (known !== undefined) {
    say(`error ${known.code}: ${refusalText(known.message)}`)
    say(`  what to do: ${known.remedy}`)
    if (known.unconfirmed === true) say('  unconfirmed: too few replicas reported this to rule out a faulty one')
    return
  }
  const trace = error instanceof Error ? (error.stack ?? error.message) : String(error)
  process.stderr.write(`${visible(trace)}\n`)
}

/** Converts an error to the JSON form that scripts read. */
export function errorDocument(error: unknown): {
  readonly code: string
  readonly message: string
  readonly remedy: string
  readonly transaction?: string
  readonly validUntil?: string
  readonly reportedCode?: string | undefined
} {
  const { code, message, remedy } = knownError(error) ?? {
    code: 'cli/bug',
    message: errorMessage(error),
    remedy: 'This is a bug. Report it with the output on standard error.',
  }
  if (!(error instanceof OutcomeUnknownError)) return { code, message, remedy }
  const { id, validUntilMs } = error.transaction
  return {
    code,
    message,
    remedy,
    transaction: id,
    validUntil: timeText(validUntilMs),
    reportedCode: error.reportedCode,
  }
}

/** Converts an expected error to an `EtalonError` with a remedy. Returns `undefined` for a bug. */
function knownError(error: unknown): EtalonError | undefined {
  if (error instanceof EtalonError) return error
  const { code, syscall } = (error ?? {}) as NodeJS.ErrnoException
  if (!(error instanceof Error) || code === undefined || syscall === undefined) return undefined
  return new EtalonError('system/refused', error.message)
}

/**
 * Returns the exit status for an error:
 * - 2 for a usage error, which includes a missing input file (except a key or token file) or an existing output file
 * - 3 if it is unknown whether a transaction was executed
 * - 4 if the disk cannot be read, so that a supervisor does not restart the process
 * - 1 otherwise
 */
export function exitOf(error: unknown): number {
  const code = knownError(error)?.code ?? ''
  if (code === 'transaction/outcome-unknown') return EXIT.unknown
  if (code === 'ledger/unreadable') return EXIT.diskFailed
  return code.startsWith('cli/') || code.endsWith('/exists') ? EXIT.usage : EXIT.failed
}

const UNITS: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: DAY_MS }

/**
 * Parses a duration such as `500ms`, `20s`, `2m` or `7d`, and returns it in milliseconds.
 * @throws EtalonError `cli/usage`
 */
export function readDuration(text: string): number {
  const match = /^([0-9]+(?:\.[0-9]+)?)(ms|s|m|h|d)$/.exec(text)
  const unit = UNITS[match?.[2] ?? '']
  if (match === null || unit === undefined)
    throw usage(`${text} is not a duration`, 'Use a duration such as 500ms, 20s, 2m or 7d.')
  return Math.round(Number(match[1]) * unit)
}

/** Reads a whole number within bounds. @throws EtalonError `cli/usage` */
export function readInteger(option: string, text: string, min: number, max: number): number {
  const value = /^[0-9]{1,16}$/.test(text) ? Number(text) : Number.NaN
  if (!(value >= min && value <= max))
    throw usage(`invalid ${option} "${text}"`, `Use an integer from ${min} to ${max}.`)
  return value
}

/** Parses an optional integer within bounds. @throws EtalonError `cli/usage` */
export const wholeNumber = (
  option: string,
  text: string | undefined,
  min = 0,
  max = Number.MAX_SAFE_INTEGER,
): number | undefined => (text === undefined ? undefined : readInteger(option, text, min, max))

/** Largest value of `--limit` for a listing with proofs. */
export const LISTED_MAX = 100_000

export { usage }
