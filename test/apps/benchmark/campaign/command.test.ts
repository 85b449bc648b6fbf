import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { eventually } from '../../../support/eventually.ts'
import { isLong } from '../../../support/search.ts'
import { ETALON, filesIn, launch, processesIn, replicasIn, rowsOf, SHORT } from '../support.ts'

let folder: string
let out: string
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'etalon-sweep-'))
  out = join(folder, 'out')
})
afterEach(() => rmSync(folder, { recursive: true, force: true }))

const bench = (...args: readonly string[]) => launch([...ETALON, 'bench', 'run', '--out', out, ...args], folder)

it('the benchmark leaves nothing behind after Ctrl-C, and resumes the sweep when it is run again', async () => {
  const args = ['--replicas', '1', '--rate', '20,40', ...SHORT]
  const first = bench(...args)
  await eventually(() => first.output.stderr.includes('run 2 of 2') && replicasIn(folder) > 0, 'the second run')
  first.child.kill('SIGINT')
  expect(await first.ended).toMatchObject({ exit: 130 })
  expect([processesIn(folder), filesIn(folder)]).toEqual([[], []])
  const [measured, ...others] = rowsOf(out)
  expect(others).toEqual([])

  const second = await bench(...args, '--json').ended
  expect(second.exit, second.stderr).toBe(0)
  expect(second.stderr).toMatch(/^run 2 of 2, about \d+ s left: 1 replica, 40\/s offered\n/)
  expect(rowsOf(out)).toEqual([measured, expect.objectContaining({ replicas: '1', rate: '40', divergent: '0' })])
  expect(JSON.parse(second.stdout).runs.map(({ rate }) => rate)).toEqual([20, 40])
  expect(readdirSync(out)).toEqual(['latency.svg', 'replicas.svg', 'results.csv', 'results.json'])
  const [{ machines }] = JSON.parse(readFileSync(join(out, 'results.json'), 'utf8')).runs
  expect(machines['this machine']).toMatchObject({ node: process.versions.node })
  expect([processesIn(folder), filesIn(folder)]).toEqual([[], []])
})

// Too slow for CI.
if (isLong)
  it('the benchmark leaves nothing behind if it is killed', async () => {
    const { child } = bench('--replicas', '1', '--for', '10m')
    await eventually(() => replicasIn(folder) > 0, 'a replica')
    child.kill('SIGKILL')
    await eventually(() => processesIn(folder).length === 0, 'the end of all processes')
    expect(filesIn(folder)).toEqual([])
  })

if (isLong)
  it('the benchmark applies --delay, --dead and --batch to a run with signed transactions from two load generators', async () => {
    const settings = [
      '--delay',
      '100',
      '--dead',
      '1,2',
      '--batch',
      '2',
      '--clients',
      '41',
      '--signed',
      '--generators',
      '2',
    ]
    const { exit, stderr } = await bench(...settings, '--workload', 'log', ...SHORT).ended
    expect(exit, stderr).toBe(0)
    expect(stderr).toContain('too many dead replicas')
    const [row, ...others] = rowsOf(out)
    expect(others).toEqual([])
    expect(row).toMatchObject({ dead: '1', refused: '0', divergent: '0' })
    // A transaction needs three message delays. Receipts and blocks are counted a moment apart.
    expect(Number(row.p50Ms)).toBeGreaterThan(300)
    expect(Number(row.txPerBlock)).toBeLessThan(5)
  })

if (isLong)
  it('the benchmark runs the readings workload with two load generators and an observer', async () => {
    const settings = [
      '--workload',
      'readings',
      '--meters',
      '400',
      '--replicas',
      '1',
      '--rate',
      '30',
      '--generators',
      '2',
    ]
    const { exit, stderr } = await bench(...settings, '--observers', '1', ...SHORT).ended
    expect(exit, stderr).toBe(0)
    expect(rowsOf(out)).toMatchObject([{ observers: '1', observerLagP99Ms: expect.stringMatching(/^\d+$/) }])
    expect([processesIn(folder), filesIn(folder)]).toEqual([[], []])
    expect(rowsOf(out)).toMatchObject([{ meters: '400', payloadBytes: '', refused: '0' }])
  })

// Too slow for CI.
if (isLong)
  it("a benchmark run survives a silent leader, counts that leader's faulty actions, and keeps the logs", async () => {
    const settings = [
      '--byzantine',
      'silent',
      '--payload',
      '0',
      '--rate',
      '20',
      '--keep',
      '--for',
      '4s',
      '--warm-up',
      '0s',
    ]
    const { exit, stderr } = await bench(...settings).ended
    expect(exit, stderr).toBe(0)
    const [row] = rowsOf(out)
    expect(row).toMatchObject({ byzantine: 'silent', payloadBytes: '0', refused: '0', divergent: '0' })
    expect(Number(row.faultActions)).toBeGreaterThan(0)
    expect(Number(row.gapMs)).toBeGreaterThan(900)
    expect(readdirSync(join(out, 'logs/run-1'))).toEqual([0, 1, 2, 3].map((id) => `replica-${id}.log`))
    expect(readFileSync(join(out, 'byzantine.svg'), 'utf8')).toContain('>silent<')
    expect([processesIn(folder), filesIn(folder)]).toEqual([[], []])
  })

// Too slow for CI.
if (isLong)
  it('the benchmark plots a timeline of a run in which the leader is killed', async () => {
    const { exit, stderr } = await bench(
      '--rate',
      '40',
      '--signed',
      '--kill-leader-at',
      '3s',
      '--for',
      '8s',
      '--warm-up',
      '0s',
    ).ended
    expect(exit, stderr).toBe(0)
    expect(Number(rowsOf(out)[0].gapMs)).toBeGreaterThan(250)
    expect(Number(rowsOf(out)[0].leaderChanges)).toBeGreaterThan(0)
    expect(readFileSync(join(out, 'timeline.svg'), 'utf8')).toContain('<polyline')
  })

// Too slow for CI.
if (isLong)
  it('a slow leader is replaced during a benchmark run', async () => {
    const slow = ['--slow-leader-at', '0s', '--pause', '5000', '--for', '12s', '--warm-up', '0s']
    const { exit, stdout, stderr } = await bench('--rate', '20', ...slow).ended
    expect(exit, stderr).toBe(0)
    expect(stdout).toMatch(/\d leader changes?/)
    expect(rowsOf(out)).toMatchObject([{ slowLeaderAtMs: '0', pauseMs: '5000', divergent: '0' }])
    expect(readFileSync(join(out, 'timeline.svg'), 'utf8')).toContain('the leader is slow')
    expect(processesIn(folder)).toEqual([])
  })

it("the benchmark runs the manual's custom workload over ssh, even if the login banner does not end in a newline", async () => {
  const [module, ssh] = [join(folder, '=my, bench.mjs'), join(folder, 'ssh')]
  writeFileSync(module, /```js\n(.*?)```/s.exec(readFileSync('docs/how-to/benchmark.md', 'utf8'))[1])
  writeFileSync(ssh, '#!/bin/sh\nfor command; do :; done\nprintf Welcome\nexec sh -c "$command"\n', { mode: 0o755 })
  const hosts = ['--hosts', 'here', '--ssh', ssh, '--remote-etalon', ETALON.join(' '), '--generators', '2']
  const settings = [
    '--module',
    module,
    '--delays',
    '0, 100;\r\n150, 0\r\n',
    '--clients',
    '4',
    '--signed',
    '--bandwidth',
    '10',
  ]
  const { exit, stderr } = await bench(...hosts, ...settings, ...SHORT).ended
  expect(exit, stderr).toBe(0)
  const [row] = rowsOf(out)
  expect(row).toMatchObject({ workload: 'module', delays: '0 100/150 0', refused: '0', divergent: '0' })
  expect(row).toMatchObject({ bandwidthMbit: '10', queriesFailed: '0', refusedByContract: '0' })
  for (const name of ['queriesPerSecond', 'bytesPerTxLeader', 'bytesPerTxFollower'])
    expect(Number(row[name]), name).toBeGreaterThan(0)
  expect(row.module).toMatch(/^_my__bench\.mjs#[0-9a-f]{8}$/)
  // Every quorum has replicas at both sites, and needs their WRITEs and then their ACCEPTs.
  expect(Number(row.p50Ms)).toBeGreaterThan(250)
})

it('--one-sender gives all clients to one follower', async () => {
  const { exit, stderr } = await bench('--one-sender', '--signed', '--clients', '8', '--payload', '8000', ...SHORT)
    .ended
  expect(exit, stderr).toBe(0)
  const [row] = rowsOf(out)
  expect(row).toMatchObject({ oneSender: 'true', refused: '0', divergent: '0' })
  // With clients of its own, the leader would send about as much as a follower.
  expect(Number(row.bytesPerTxLeader)).toBeLessThan(Number(row.bytesPerTxFollower) / 2)
})

it.each([
  ['export const other = 1', 'exports no `workload`'],
  ["export const workload = { next() { throw new Error('my bug') } }", 'the workload failed: Error: my bug'],
  ['export const workload = { next: async () => ({}) }', 'must return { contract, method, args }'],
])('the benchmark explains what is wrong with a workload module that contains `%s`', async (text, cause) => {
  const module = join(folder, 'wrong.mjs')
  const contract =
    "import { defineContract } from 'etalon/contracts'\nexport default defineContract({ name: 'own', methods: {} })"
  writeFileSync(module, `${contract}\n${text}`)
  const { exit, stderr } = await bench('--module', module, '--replicas', '1', '--for', '500ms', '--warm-up', '0s').ended
  expect([exit > 0, stderr]).toEqual([true, expect.stringContaining(cause)])
  expect([processesIn(folder), filesIn(folder)]).toEqual([[], []])
})

it.each([
  [['--rate', '100,,200'], 'invalid --rate'],
  [['--rate', '1', '--clients', '1'], 'cannot be used with'],
  [['--observers', '0,65'], 'from 0 to 64'],
  [['--dead', '2'], '3f + 1'],
  [['--kill-leader-at', '1m'], 'invalid --kill-leader-at "1m"'],
  [['--workload', 'log', '--payload', '5000'], 'from 0 to 4096'],
  [['--delays', '0,5;5'], 'not a square matrix'],
  [['--delays', '0,5;5,0.5'], 'invalid --delays "0.5"'],
  [['--byzantine', 'silent', '--replicas', '3'], '3f + 1'],
  [['--fault', 'kill:4@1s'], 'names no correct replica'],
  [['--pause', '100'], 'needs --slow-leader-at'],
  [['--hosts=-oProxyCommand=x'], 'is not a valid host'],
  [['--load-hosts', 'a'], 'needs --hosts'],
  [['--repeat', '1000', '--window', '1,2,3,4', '--delay', '0,1,2'], 'has 12000 runs'],
])('the benchmark refuses %j before it starts anything', async (args, cause) => {
  const { exit, stderr } = await bench(...args).ended
  expect([exit, existsSync(out)]).toEqual([2, false])
  expect(stderr).toContain(cause)
})

it('the benchmark reports a missing ssh program by name', async () => {
  const { exit, stderr } = await bench('--hosts', 'node1', '--ssh', join(folder, 'no-ssh')).ended
  expect(exit).toBe(1)
  expect(stderr).toMatch(/cluster\/host-failed: node1: .*no-ssh ENOENT/)
})
