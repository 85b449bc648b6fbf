import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'

export const ETALON = [process.execPath, resolve('dist/bundle/cli/main.js')]
/** Long enough for a first receipt on a very busy machine. */
export const SHORT = ['--for', '3s', '--warm-up', '0s']

/** Starts a program whose temporary files go to a folder. */
export function launch([program, ...args]: readonly string[], temporary: string) {
  const child = spawn(program, args, { env: { ...process.env, TMPDIR: temporary } })
  const output = { stdout: '', stderr: '' }
  for (const name of ['stdout', 'stderr']) {
    child[name].on('data', (text) => {
      output[name] += text
    })
  }
  const ended = once(child, 'close').then(([exit]) => ({ exit, ...output }))
  return { child, output, ended }
}

/** Returns the command lines of all processes that have this folder, or one in it, for their temporary files. */
export function processesIn(folder: string): readonly string[] {
  return readdirSync('/proc')
    .filter(Number)
    .flatMap((pid) => {
      try {
        if (!readFileSync(`/proc/${pid}/environ`, 'utf8').includes(`TMPDIR=${folder}`)) return []
        return readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ')
      } catch {
        return []
      }
    })
}

export const replicasIn = (folder: string): number => processesIn(folder).filter((it) => it.includes(' start ')).length

export const filesIn = (folder: string): readonly string[] =>
  readdirSync(folder).filter((name) => name.startsWith('etalon-bench-'))

export function rowsOf(out: string): readonly Record<string, string>[] {
  const [header, ...lines] = readFileSync(join(out, 'results.csv'), 'utf8').trim().split('\n')
  return lines.map((line) => Object.fromEntries(line.split(',').map((cell, i) => [header.split(',')[i], cell])))
}
