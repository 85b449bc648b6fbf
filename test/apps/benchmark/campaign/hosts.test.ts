import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { eventually } from '../../../support/eventually.ts'
import { ETALON, filesIn, launch, processesIn, replicasIn, rowsOf, SHORT } from '../support.ts'

/** `etalon bench run --hosts`, over real ssh to machines that are network namespaces. */

const SSHD = process.env.SSHD_BIN ?? '/usr/sbin/sshd'
const NAMESPACES = ['--net', '--mount-proc', '--pid', '--fork', '--kill-child']
const canRun = existsSync(SSHD) && spawnSync('unshare', [...NAMESPACES, 'ip', 'link']).status === 0
if (!canRun) console.warn('skipped: these tests need sshd, ip, and the right to create namespaces')

describe.skipIf(!canRun)('a benchmark on several machines', () => {
  let folder: string
  let machines: ReturnType<typeof launch>

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'etalon-hosts-'))
    machines = launch(['unshare', ...NAMESPACES, 'sh', 'test/apps/benchmark/machines.sh', folder, SSHD], tmpdir())
    await eventually(() => machines.output.stdout !== '' || machines.child.exitCode !== null, 'the machines')
    expect(machines.output.stdout, machines.output.stderr).toBe('ready\n')
  })

  afterAll(async () => {
    machines.child.kill('SIGKILL')
    await machines.ended
    rmSync(folder, { recursive: true, force: true })
  })

  const inside = (...command: readonly string[]) => ['nsenter', `--net=/proc/${machines.child.pid}/ns/net`, ...command]
  const on = (node = '') => join(folder, 'tmp', node)
  const leftBehind = () => [...processesIn(on()), ...['node1', 'node2', 'node3'].flatMap((it) => filesIn(on(it)))]

  function bench(out: string, ...args: readonly string[]) {
    const ssh = ['--ssh', `ssh -F ${folder}/ssh`, '--remote-etalon', ETALON.join(' ')]
    return launch(inside(...ETALON, 'bench', 'run', '--out', join(folder, out), ...ssh, ...args), folder)
  }

  it('splits the replicas between two hosts, generates the load on a third, adds link latency, and collects the results', async () => {
    const hosts = ['--hosts', 'node1,node2=192.0.2.2', '--load-hosts', 'node3']
    const { ended } = bench('placed', ...hosts, '--rate', '30', '--delay', '30', ...SHORT)
    await eventually(() => replicasIn(on()) === 4, 'four replicas')
    expect(['node1', 'node2', 'node3'].map((it) => replicasIn(on(it)))).toEqual([2, 2, 0])
    const { exit, stderr } = await ended
    expect(exit, stderr).toBe(0)
    const [row] = rowsOf(join(folder, 'placed'))
    expect(row).toMatchObject({ replicas: '4', rate: '30', divergent: '0' })
    expect(Number(row.p50Ms)).toBeGreaterThan(90)
    const [run] = JSON.parse(readFileSync(join(folder, 'placed/results.json'), 'utf8')).runs
    expect(Object.keys(run.machines).sort()).toEqual(['node1', 'node2', 'node3'])
    expect(leftBehind()).toEqual([])
  })

  it("supports an attack, a restart and bandwidth limits on remote hosts, and fetches the replicas' logs", async () => {
    const faults = ['--byzantine', 'equivocate', '--fault', 'restart:3@4s', '--bandwidth', '10', '--keep']
    const load = ['--rate', '30', '--warm-up', '0s', '--for', '15s']
    const { exit, stderr } = await bench('attacked', '--hosts', 'node1,node2', ...faults, ...load).ended
    expect(exit, stderr).toBe(0)
    const [row] = rowsOf(join(folder, 'attacked'))
    expect(row).toMatchObject({ byzantine: 'equivocate', divergent: '0' })
    expect(Number(row.faultActions)).toBeGreaterThan(0)
    expect(Number(row.bytesPerTxFollower)).toBeGreaterThan(0)
    expect(readdirSync(join(folder, 'attacked/logs/run-1'))).toHaveLength(4)
    expect(leftBehind()).toEqual([])
  })

  it('leaves nothing behind after Ctrl-C', async () => {
    const { child, ended } = bench('interrupted', '--hosts', 'node1', '--replicas', '1', '--for', '10m')
    await eventually(() => replicasIn(on()) === 1, 'the replica')
    child.kill('SIGINT')
    expect(await ended).toMatchObject({ exit: 130 })
    expect(leftBehind()).toEqual([])
  })

  it('fails and names the host if the etalon command is not found there', async () => {
    const { exit, stderr } = await bench('lacking', '--hosts', 'node1', '--remote-etalon', 'no-etalon').ended
    expect(exit).toBe(1)
    expect(stderr).toMatch(/cluster\/host-failed: node1: .*no-etalon: not found/)
  })

  it('leaves no processes or files on a machine that loses its network connection', async () => {
    const hosts = ['--hosts', 'node2', '--load-hosts', 'node1']
    const { ended } = bench('cut', ...hosts, '--replicas', '1', '--rate', '5', '--warm-up', '0s', '--for', '10m')
    await eventually(() => replicasIn(on('node2')) === 1, 'the replica')
    const [program, ...args] = inside('ip', 'link', 'set', 'cable2', 'down')
    execFileSync(program, args)
    const { exit, stderr } = await ended
    expect(exit).toBe(1)
    expect(stderr).toContain('node2')
    await eventually(() => leftBehind().length === 0, 'the end of all processes')
  })
})
