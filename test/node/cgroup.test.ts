import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { describe, expect, it } from 'vitest'
import { cgroupMemoryBytes, usableCores } from '../../src/node/machine/cgroup.ts'
import { temporaryFolder } from '../cli/support.ts'

const at = temporaryFolder()
const NONE = Number.POSITIVE_INFINITY
let machines = 0

/** Returns the cores and the bytes that a process may use on a machine with 16 cores, and these files below /sys/fs/cgroup. */
function limitsWith(groups: string, mounts: string, files: Readonly<Record<string, string | number>>): number[] {
  const root = String(machines++)
  const write = (name: string, text: string | number): void => {
    mkdirSync(dirname(at(root, name)), { recursive: true })
    writeFileSync(at(root, name), `${text}\n`)
  }
  write('proc/self/cgroup', groups)
  write('proc/self/mountinfo', `22 1 8:1 / / rw - ext4 /dev/sda1 rw\n${mounts}`)
  for (const [name, text] of Object.entries(files)) write(`sys/fs/cgroup/${name}`, text)
  return [usableCores(at(root), 16), cgroupMemoryBytes(at(root))]
}

describe('the cgroups v2 limits', () => {
  const MOUNT = '30 22 0:26 / /sys/fs/cgroup rw,nosuid shared:4 - cgroup2 cgroup2 rw,nsdelegate'

  it.each([
    [{ 'a/b:c/cpu.max': 'max 100000', 'a/b:c/memory.max': 'max' }, 16, NONE],
    [{ 'a/b:c/cpu.max': '250000 100000', 'a/b:c/memory.max': 700 }, 2, 700],
    [{ 'a/b:c/cpu.max': '800000 100000', 'a/cpu.max': '150000 50000', 'a/memory.max': 600 }, 3, 600],
    [{ 'cpu.max': '10000 100000', 'memory.max': 900, 'a/memory.high': 800 }, 1, 800],
    [{ 'a/cpu.max': '6400000 100000', 'other/cpu.max': '100000 100000', 'other/memory.max': 1 }, 16, NONE],
  ])('are read from the files %j as %i cores and %d bytes', (files, cores, bytes) => {
    expect(limitsWith('0::/a/b:c', MOUNT, files)).toEqual([cores, bytes])
  })

  it('are found in a container with its own namespace', () => {
    expect(limitsWith('0::/', MOUNT, { 'cpu.max': '200000 100000', 'memory.max': 500 })).toEqual([2, 500])
  })
})

describe('the cgroups v1 limits', () => {
  const groups = (path: string): string => `5:cpuset:/\n4:memory:${path}\n1:cpu,cpuacct:${path}\n0::/`
  const mounts = (top: string): string =>
    [
      '36 30 0:32 / /sys/fs/cgroup/unified rw - cgroup2 cgroup2 rw',
      `37 30 0:33 ${top} /sys/fs/cgroup/cpu,cpuacct rw - cgroup cgroup rw,cpu,cpuacct`,
      `38 30 0:34 ${top} /sys/fs/cgroup/memory rw - cgroup cgroup rw,memory`,
    ].join('\n')
  const quota = (folder: string, us: number) => ({
    [`cpu,cpuacct/${folder}/cpu.cfs_quota_us`]: us,
    [`cpu,cpuacct/${folder}/cpu.cfs_period_us`]: 100_000,
  })

  it("include a parent group's limits", () => {
    const memory = { 'memory/a/memory.limit_in_bytes': 600, 'memory/a/b/memory.limit_in_bytes': '9223372036854771712' }
    const files = { ...quota('a', 300_000), ...quota('a/b', -1), ...memory }
    expect(limitsWith(groups('/a/b'), mounts('/'), files)).toEqual([3, 600])
  })

  it('are found in a container that has only its own group mounted', () => {
    const files = { ...quota('.', 200_000), 'memory/memory.stat': 'rss 1\nhierarchical_memory_limit 500' }
    expect(limitsWith(groups('/a\\x2db'), mounts('/a\\134x2db'), files)).toEqual([2, 500])
    expect(limitsWith(groups('/other'), mounts('/a'), files)).toEqual([16, NONE])
  })
})

it('no cgroup limits are reported on a system without cgroups', () => {
  expect([usableCores(at('missing'), 16), cgroupMemoryBytes(at('missing'))]).toEqual([16, NONE])
})
