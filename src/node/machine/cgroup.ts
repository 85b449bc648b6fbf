import { readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join, relative } from 'node:path'

/**
 * Reads the CPU and memory limits of a container or service from cgroups v1 or v2. Node's own values are not enough: it
 * ignores the limits of parent groups.
 */

/** Reads a file, or returns an empty string if it cannot be read, for example outside Linux. */
function read(...path: readonly string[]): string {
  try {
    return readFileSync(join(...path), 'utf8')
  } catch {
    return ''
  }
}

/** Decodes the octal escapes that `mountinfo` uses for spaces and backslashes. */
const unescaped = (path: string): string =>
  path.replace(/\\([0-7]{3})/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 8)))

/** Returns the folders of this process's group and of all its parents that are visible. */
function foldersOf(controller: 'cpu' | 'memory', root: string): readonly string[] {
  const groups = [...read(root, 'proc/self/cgroup').matchAll(/^\d+:(.*?):(.*)$/gm)]
  const named = (controllers: string): boolean => controllers.split(',').includes(controller)
  const pathOfV1 = groups.find(([, controllers = '']) => named(controllers))?.[2]
  const path = pathOfV1 ?? groups.find(([, controllers]) => controllers === '')?.[2]
  if (path === undefined) return []
  const mounts = [...read(root, 'proc/self/mountinfo').matchAll(/^(?:\S+ ){3}(\S+) (\S+) .* - (cgroup2?) \S* (\S+)$/gm)]
  return mounts.flatMap(([, top = '', point = '', type, options = '']) => {
    const hasController = pathOfV1 === undefined ? type === 'cgroup2' : named(options)
    const names = relative(unescaped(top), path).split('/')
    if (!hasController || names[0] === '..') return []
    const base = join(root, unescaped(point))
    return [base, ...names.map((_, i) => join(base, ...names.slice(0, i + 1)))]
  })
}

/** Returns the lowest limit. It ignores `max` (parsed as NaN) and -1, which both mean unlimited. */
const least = (limits: readonly number[]): number => Math.min(...limits.filter((limit) => limit > 0))

/** Returns the number of cores that this process can keep busy. @param root the file system root */
export function usableCores(root = '/', cores = availableParallelism()): number {
  const quotas = foldersOf('cpu', root).flatMap((folder) => [
    read(folder, 'cpu.max').split(' '),
    [read(folder, 'cpu.cfs_quota_us'), read(folder, 'cpu.cfs_period_us')],
  ])
  const limit = least(quotas.map(([quota, period]) => Number(quota) / Number(period)))
  return Math.max(1, Math.min(cores, Math.floor(limit)))
}

/**
 * Returns the lowest cgroup memory limit in bytes. If there is none, returns infinity, or about 2^63 with cgroups v1.
 * @param root the file system root
 */
export function cgroupMemoryBytes(root = '/'): number {
  const limits = foldersOf('memory', root).flatMap((folder) => [
    ...['memory.max', 'memory.high', 'memory.limit_in_bytes'].map((name) => read(folder, name)),
    // In cgroups v1, this value includes the limits of parent groups that a container cannot see.
    /^hierarchical_memory_limit (\d+)$/m.exec(read(folder, 'memory.stat'))?.[1],
  ])
  return least(limits.map(Number))
}
