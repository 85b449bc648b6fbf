import { createInterface } from 'node:readline/promises'
import { EtalonError } from '../base/errors.ts'
import { isInBackground } from '../platform/terminal.ts'
import { CheckFailed, say } from './output.ts'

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
