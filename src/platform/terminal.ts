import { readFileSync } from 'node:fs'

/** Returns whether another job owns this process's terminal. Only Linux tells, so elsewhere it returns false. */
export function isInBackground(): boolean {
  try {
    const stat = readFileSync('/proc/self/stat', 'utf8')
    // The fields follow the program's name, which may contain spaces (proc_pid_stat(5)).
    const [, , group, , , foreground] = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
    return Number(foreground) > 0 && foreground !== group
  } catch {
    return false
  }
}
