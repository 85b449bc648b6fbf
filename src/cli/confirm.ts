import { constants } from 'node:os'
import { createInterface } from 'node:readline/promises'
import { EtalonError } from '../base/errors.js'
import { isInBackground } from '../platform/terminal.js'
import { CheckFailed, say } from './output.js'

/** The option with which a command skips {@link confirm}. */
export const YES = ['--yes', 'go on after a warning without asking; required without a terminal'] as const

/** A step that cannot be undone, after its warning has been printed. */
export interface Step {
  /** Such as "Replace the key anyway?". */
  readonly question: string
  /** What is the case if the step is not taken, such as "the key was not replaced". */
  readonly otherwise: string
}

/**
 * Returns only if the user has agreed to a step, with `--yes` or at a terminal.
 * @throws EtalonError `cli/not-confirmed` if nobody can be asked; CheckFailed if the user declines
 */
export async function confirm({ question, otherwise }: Step, { yes }: { readonly yes?: boolean }): Promise<void> {
  if (yes === true) return
  if (!canAsk())
    throw new EtalonError('cli/not-confirmed', `${otherwise}: without a terminal, going on after a warning needs --yes`)
  if (await ask(question)) return
  say(otherwise)
  throw new CheckFailed()
}

/** Asks before a step that does no lasting harm. If nobody can be asked, it returns true. */
export const mayContinue = async (question: string): Promise<boolean> => !canAsk() || ask(question)

/** A background job cannot ask, because the system would suspend it for reading the terminal. */
const canAsk = (): boolean => process.stdin.isTTY && process.stderr.isTTY && !isInBackground()

async function ask(question: string): Promise<boolean> {
  const terminal = createInterface({ input: process.stdin, output: process.stderr })
  const ended = new Promise<string>((resolve) => terminal.once('close', () => resolve('')))
  const answer = await Promise.race([terminal.question(`${question} [y/N] `).catch(() => ''), ended])
  terminal.close()
  return /^y(es)?$/i.test(answer.trim())
}

/** Time that a user has to cancel a step after a warning, in ms. */
const PAUSE_MS = 10_000

/**
 * Gives the user at a terminal time to cancel a step with Ctrl-C, or to go on with Enter. Unlike a question, it always
 * ends by itself, because scripts inherit terminals too.
 * @param cancelled printed after Ctrl-C
 */
export async function pauseBefore(step: string, cancelled: string): Promise<void> {
  const { stdin, stderr } = process
  // Ctrl-C does not reach a background job, and the system would suspend it for reading the terminal.
  if (!stdin.isTTY || !stderr.isTTY || isInBackground()) return
  const { promise: ended, resolve: end } = Promise.withResolvers<boolean>()
  const cancel = (): void => end(true)
  const read = (typed: Buffer): void => {
    // Ignore other lines, so that an answer such as "no" does not hasten the step.
    if (/^\s*(y|yes)?\s*$/i.test(typed.toString())) end(false)
  }
  const ignore = (): void => undefined
  const timer = setTimeout(() => end(false), PAUSE_MS)
  process.on('SIGINT', cancel)
  stdin.on('data', read).on('error', ignore).resume()
  say(`${step} in ${PAUSE_MS / 1_000} s: press Ctrl-C to cancel, or Enter to go on now`)
  const isCancelled = await ended
  clearTimeout(timer)
  process.off('SIGINT', cancel)
  stdin.off('data', read).pause()
  if (!isCancelled) return
  say(cancelled)
  // End by the signal, because a shell goes on with its loop after a normal exit. Process 1 survives the signal.
  process.kill(process.pid, 'SIGINT')
  throw new CheckFailed(128 + constants.signals.SIGINT)
}
