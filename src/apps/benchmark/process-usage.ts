import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'

export interface ProcessUsage {
  /** User and system time of all threads so far, in µs. */
  readonly cpuMicros: number
  /** The part of `cpuMicros` that was used by the main thread, which runs the replica's JavaScript. */
  readonly mainMicros: number
  /** Resident memory now, in MiB. */
  readonly rssMiB: number
  /** The resident memory that is not backed by a file, in MiB. */
  readonly privateMiB: number
  /** Bytes sent to the disk so far; `NaN` if the kernel does not count them. */
  readonly writtenBytes: number
  /** Peak resident memory, in MiB. */
  readonly rssPeakMiB: number
}

let ticksPerSecond: number | undefined

export function ticksOfSecond(): number {
  ticksPerSecond ??= Number(execFileSync('getconf', ['CLK_TCK'], { encoding: 'utf8' }))
  return ticksPerSecond
}

/** Resource usage of a process and its threads as reported by Linux (`/proc`). */
export function processUsage(pid: number): ProcessUsage {
  const micros = 1_000_000 / ticksOfSecond()
  const status = readFileSync(`/proc/${pid}/status`, 'utf8')
  const memory = (name: string): number =>
    Number(new RegExp(`^${name}:\\s+([0-9]+) kB$`, 'm').exec(status)?.[1] ?? 0) / 1_024
  return {
    cpuMicros: ticksOf(`/proc/${pid}/stat`) * micros,
    mainMicros: ticksOf(`/proc/${pid}/task/${pid}/stat`) * micros,
    rssMiB: memory('VmRSS'),
    privateMiB: memory('RssAnon'),
    writtenBytes: writtenBytesOf(`/proc/${pid}/io`),
    rssPeakMiB: memory('VmHWM'),
  }
}

const writtenBytesOf = (path: string): number =>
  existsSync(path) ? Number(/^write_bytes: ([0-9]+)$/m.exec(readFileSync(path, 'utf8'))?.[1]) : Number.NaN

export function fieldsOf(path: string): readonly string[] {
  const stat = readFileSync(path, 'utf8')
  // Skip the process id and name. The name is in parentheses and can contain any character, so look for the last `)`.
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ')
}

export function ticksOf(path: string, field = 11): number {
  const fields = fieldsOf(path)
  return Number(fields[field]) + Number(fields[field + 1])
}
