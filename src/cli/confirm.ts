import { constants } from 'node:os'
import { createInterface } from 'node:readline/promises'
import { isInBackground } from '../platform/terminal.js'
import { CheckFailed, say } from './output.js'

/** Asks a yes-or-no question on a terminal. Without a terminal there is nobody to answer, so it returns true. */
export async function mayContinue(question: string): Promise<boolean> {
  if (!process.stdin.isTTY || !process.stderr.isTTY) return true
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
