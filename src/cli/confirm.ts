import { createInterface } from 'node:readline/promises'

/** Asks a yes-or-no question on a terminal. Without a terminal there is nobody to answer, so it returns true. */
export async function mayContinue(question: string): Promise<boolean> {
  if (!process.stdin.isTTY || !process.stderr.isTTY) return true
  const terminal = createInterface({ input: process.stdin, output: process.stderr })
  const ended = new Promise<string>((resolve) => terminal.once('close', () => resolve('')))
  const answer = await Promise.race([terminal.question(`${question} [y/N] `).catch(() => ''), ended])
  terminal.close()
  return /^y(es)?$/i.test(answer.trim())
}
