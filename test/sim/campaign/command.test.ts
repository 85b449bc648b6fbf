import { spawnSync } from 'node:child_process'
import { expect, it, vi } from 'vitest'
import { run } from '../../../src/sim/program.ts'

const sim = (...args: readonly string[]) =>
  spawnSync(process.execPath, ['--import', './scripts/from-source.mjs', 'src/sim/main.ts', ...args], {
    encoding: 'utf8',
  })

it('the simulator runs two seeds, and prints a single JSON object with --json', () => {
  const { status, stdout } = sim('--seeds', '2', '--hours', '0.01', '--json')
  expect(status).toBe(0)
  const lines = stdout.trimEnd().split('\n')
  expect(lines).toHaveLength(1)
  const result = JSON.parse(lines[0] ?? '') as Record<string, unknown>
  expect(result).toMatchObject({ seeds: 2, violations: 0, stuck: 0, repeated: 1, failures: [] })
  for (const field of ['simulatedHours', 'eventsPerSecond', 'realTimeFactor']) {
    expect(result[field], field).toBeGreaterThan(0)
  }
  expect(Object.keys(result.faults as object).length).toBeGreaterThan(0)
})

it('the simulator replays one seed and prints its transcript', () => {
  const { status, stderr } = sim('--seed', '2', '--hours', '0.01')
  expect(status).toBe(0)
  expect(stderr).toMatch(/world fault/)
  expect(stderr).toMatch(/final +block \d+ /)
  expect(stderr).toMatch(/trace [0-9a-f]{16}/)
})

it('the simulator runs a sample of the Twins scenarios, and finds no violation', () => {
  const { status, stdout } = sim('--twins', '1', '--sample', '4', '--first-seed', '7', '--json')
  expect(status).toBe(0)
  const result = JSON.parse(stdout.trimEnd()) as Record<string, unknown>
  expect(result).toMatchObject({ enumerated: 194, scenarios: 4, violations: 0, failures: [] })
  expect(result.acknowledged).toBeGreaterThan(0)
})

it('the simulator prints its usage and exits with status 2 on invalid arguments', async () => {
  const stdout = vi.spyOn(process.stdout, 'write')
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  for (const args of [
    [],
    ['--seeds', '0'],
    ['--seeds', '2', '--seed', '1'],
    ['--nothing'],
    ['--twins', '9'],
    ['--sample', '2', '--seeds', '1'],
    ['--seeds', '1', '--hours', 'x'],
  ]) {
    expect(await run(args), args.join(' ')).toBe(2)
    expect(stderr.mock.lastCall?.[0]).toContain('usage: npm run sim')
  }
  expect(stdout).not.toHaveBeenCalled()
  vi.restoreAllMocks()
})
