import { type ChildProcess, execFileSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  fieldsOf,
  type ProcessUsage,
  processUsage,
  ticksOf,
  ticksOfSecond,
} from '../src/apps/benchmark/process-usage.ts'

/** Returns the CPU time of the children of this process that have ended, in µs. */
export function endedChildrenMicros(): number {
  return (ticksOf('/proc/self/stat', 13) * 1_000_000) / ticksOfSecond()
}

/** Returns the CPU time of a process and its children, also of those that have ended, in µs. */
export function familyMicros(pid: number): number {
  const stat = `/proc/${pid}/stat`
  const ended = ticksOf(stat, 13)
  let ticks = ended + ticksOf(stat)
  for (const other of readdirSync('/proc').filter(Number)) {
    try {
      if (Number(fieldsOf(`/proc/${other}/stat`)[1]) === pid) ticks += ticksOf(`/proc/${other}/stat`)
    } catch {
      // It has just ended. If it was a child, the count is repeated.
    }
  }
  return ticksOf(stat, 13) === ended ? (ticks * 1_000_000) / ticksOfSecond() : familyMicros(pid)
}

/** Samples a child's usage until it has ended. */
export async function sampleUntilExit(child: ChildProcess, everyMs: number): Promise<readonly ProcessUsage[]> {
  const samples: ProcessUsage[] = []
  while (child.exitCode === null && child.signalCode === null) {
    samples.push(processUsage(child.pid ?? 0))
    await sleep(everyMs)
  }
  return samples
}

/** Returns the last core that this process may use. */
export function lastCore(): string {
  return /^Cpus_allowed_list:.*?(\d+)$/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '0'
}

/** Restricts all threads of a process to the first cores of the machine. Needs `taskset` of util-linux. */
export function restrictToCores(pid: number, cores: number): void {
  execFileSync('taskset', ['--all-tasks', '--pid', '--cpu-list', `0-${cores - 1}`, `${pid}`])
}
