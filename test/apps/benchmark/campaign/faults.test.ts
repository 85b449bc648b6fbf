import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { BEHAVIOURS } from '../../../../src/apps/benchmark/behaviours.ts'
import { ETALON, filesIn, launch, processesIn, rowsOf } from '../support.ts'

let folder: string
let out: string
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'etalon-faults-'))
  out = join(folder, 'out')
})
afterEach(() => rmSync(folder, { recursive: true, force: true }))

/** Runs the benchmark on two hosts, whose ssh is a local shell. */
async function bench(...args: readonly string[]) {
  const ssh = join(folder, 'ssh')
  writeFileSync(ssh, '#!/bin/sh\nfor command; do :; done\nexec sh -c "$command"\n', { mode: 0o755 })
  const hosts = ['--hosts', 'one,two', '--ssh', ssh, '--remote-etalon', ETALON.join(' ')]
  const command = [...ETALON, 'bench', 'run', '--out', out, '--warm-up', '0s', ...hosts, ...args]
  const { exit, stderr } = await launch(command, folder).ended
  expect(exit, stderr).toBe(0)
  expect([processesIn(folder), filesIn(folder)]).toEqual([[], []])
  return rowsOf(out)
}

it.each(BEHAVIOURS)(
  'a benchmark run finalizes all transactions of the correct replicas under the attack %s',
  async (behaviour) => {
    const [row] = await bench('--byzantine', behaviour, '--rate', '50', '--for', '10s')
    expect(row).toMatchObject({ refused: '0', unanswered: '0', divergent: '0' })
    expect(Number(row.faultActions)).toBeGreaterThan(0)
  },
)

it('a benchmark run kills and restarts a replica, creates and heals a partition, and marks these events on the timeline', async () => {
  const faults = ['kill:2@1s', 'restart:2@3s', 'partition:0+1@25s-29s'].flatMap((fault) => ['--fault', fault])
  const [row] = await bench(...faults, '--rate', '50', '--for', '50s', '--keep')
  expect(row).toMatchObject({ divergent: '0', catchUpMs: expect.stringMatching(/^\d+$/) })
  // Neither half has a quorum.
  expect(Number(row.gapMs)).toBeGreaterThan(3_500)
  const timeline = readFileSync(join(out, 'timeline.svg'), 'utf8')
  for (const mark of ['kill 2', 'restart 2', '2 votes again', 'partition 0+1', 'heal'])
    expect(timeline).toContain(`>${mark}<`)
  expect(readFileSync(join(out, 'logs/run-1/replica-2.log'), 'utf8')).toContain('was not shut down cleanly')
})

it('a benchmark run stays within the configured uplink bandwidth, with a 20 % tolerance', async () => {
  const [row] = await bench('--bandwidth', '1', '--payload', '2000', '--clients', '20', '--for', '10s')
  for (const bytes of [row.bytesPerTxLeader, row.bytesPerTxFollower]) {
    expect(Number(bytes)).toBeGreaterThan(1_000)
    expect(Number(bytes) * Number(row.tps)).toBeLessThan(1.2 * 125_000)
  }
})
