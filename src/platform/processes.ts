import { type ChildProcess, spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { constants, setPriority } from 'node:os'
import { IS_LINUX, IS_WINDOWS } from './system.js'

/** Asks a forked command to stop in order. On Windows every signal kills at once, so it gets the end of its channel. */
export function askToStop(child: ChildProcess): void {
  if (!IS_WINDOWS) child.kill('SIGTERM')
  else if (child.connected) child.disconnect()
}

/** Makes a child yield the CPU to its parent, and on Linux be the first victim when memory runs out. */
export function makeExpendable({ pid }: ChildProcess): void {
  if (pid === undefined) return
  try {
    if (IS_LINUX) writeFileSync(`/proc/${pid}/oom_score_adj`, '1000')
    setPriority(pid, constants.priority.PRIORITY_BELOW_NORMAL)
  } catch {
    // The child has already ended, or the parent's own priority is even lower.
  }
}

/** Without an output, `readline` shows nothing that is typed. */
const READ_HIDDEN_LINE = `
  const lines = require('node:readline').createInterface({ input: process.stdin, terminal: true })
  process.stderr.write(process.argv[1])
  lines.once('line', (line) => {
    process.stdout.write(line)
    lines.close()
  })
  lines.once('close', () => process.stderr.write('\\n'))`

/**
 * Waits for a line from the terminal, and does not show it. It is empty after Ctrl-C. Node reads terminals alike on all
 * systems, but never synchronously, so a second process does it.
 */
export const readHiddenLine = (prompt: string): string =>
  spawnSync(process.execPath, ['--input-type=commonjs', '--eval', READ_HIDDEN_LINE, prompt], {
    stdio: ['inherit', 'pipe', 'inherit'],
    encoding: 'utf8',
  }).stdout ?? ''
