import { type ChildProcess, spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { constants, setPriority } from 'node:os'
import { IS_LINUX, IS_WINDOWS } from './system.ts'

/**
 * Asks a forked command to shut down gracefully. On Windows, every signal kills immediately, so the IPC channel is
 * closed instead.
 */
export function askToStop(child: ChildProcess): void {
  if (!IS_WINDOWS) child.kill('SIGTERM')
  else if (child.connected) child.disconnect()
}

/** Lowers a child's CPU priority and, on Linux, makes it the first to be killed when memory runs out. */
export function makeExpendable({ pid }: ChildProcess): void {
  if (pid === undefined) return
  try {
    if (IS_LINUX) writeFileSync(`/proc/${pid}/oom_score_adj`, '1000')
    setPriority(pid, constants.priority.PRIORITY_BELOW_NORMAL)
  } catch {
    // Ignore the error, because this is best effort. For example, the child may already have ended, or may have
    // inherited an even lower priority, which this process is not allowed to raise.
  }
}

/**
 * Script for the child process of `readHiddenLine`. It gives `readline` no output stream, so typed characters are not
 * echoed.
 */
const READ_HIDDEN_LINE = `
  const lines = require('node:readline').createInterface({ input: process.stdin, terminal: true })
  process.stderr.write(process.argv[1])
  lines.once('line', (line) => {
    process.stdout.write(line)
    lines.close()
  })
  lines.once('close', () => process.stderr.write('\\n'))`

/**
 * Reads a line from the terminal without echoing it. Returns an empty string after Ctrl-C. Node's terminal handling is
 * portable but only asynchronous, so a child process does the reading.
 */
export const readHiddenLine = (prompt: string): string =>
  spawnSync(process.execPath, ['--input-type=commonjs', '--eval', READ_HIDDEN_LINE, prompt], {
    stdio: ['inherit', 'pipe', 'inherit'],
    encoding: 'utf8',
  }).stdout ?? ''
