import { execFile, spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { ChaosResult } from '../../../bench/chaos/campaign.ts'
import { buildChecker } from '../../../bench/chaos/linearizability/check.ts'
import type { Operation } from '../../../bench/chaos/linearizability/history.ts'

const hasGo = spawnSync('go', ['version']).status === 0
const OPERATIONS_MIN = 100_000

function chaos(...args: string[]): Promise<Partial<ChaosResult> & { readonly status: unknown; readonly log: string }> {
  return new Promise((resolve) => {
    execFile(process.execPath, ['dist/bench/chaos/main.js', '--json', ...args], (error, stdout, log) =>
      resolve({ ...JSON.parse(stdout || '{}'), status: error?.code ?? 0, log }),
    )
  })
}

describe.skipIf(!hasGo)('Porcupine', () => {
  it('checks short histories against the model of a compare-and-swap register', () => {
    const folder = mkdtempSync(join(tmpdir(), 'etalon-history-'))
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
    const check = buildChecker(folder)
    /** Each step is `kind outcome value expected`, and begins after the previous one has returned. */
    const verdictOn = (...steps: string[]): string => {
      const history = steps.map((step, i) => {
        const [kind, outcome, value, expected] = step.split(' ')
        return { kind, outcome, value, expected, key: 'k', callUs: 2 * i, returnUs: 2 * i + 1 } as Operation
      })
      return check(history).verdict
    }
    expect(verdictOn('put done a', 'swap done b a', 'swap refused c a', 'get done b')).toBe('Ok')
    expect(verdictOn('put unknown a', 'get done', 'get done a', 'swap unknown b a', 'get done a')).toBe('Ok')
    expect(verdictOn('put done a', 'get done')).toBe('Illegal')
    expect(verdictOn('put failed a', 'get done a')).toBe('Illegal')
    expect(verdictOn('put unknown a', 'get done a', 'get done')).toBe('Illegal')
    expect(verdictOn('put done a', 'swap done b c')).toBe('Illegal')
    expect(verdictOn('put done a', 'swap refused b a')).toBe('Illegal')
  })

  it.each(['stale-reads', 'small-quorum'])(
    'rejects a history that was recorded with the planted bug %s',
    async (mode) => {
      const result = await chaos('--linearizability', mode, '--only', 'partition', '--minutes', '0.3')
      if (result.linearizability?.folder !== undefined) rmSync(result.linearizability.folder, { recursive: true })
      expect(result, result.log).toMatchObject({ status: 1, linearizability: { verdict: 'Illegal' } })
    },
  )

  it('finds 100,000 operations under injected faults to be linearizable', { timeout: 6_000_000 }, async () => {
    const counts: Record<string, number> = {}
    for (let seed = 1, completed = 0; completed < OPERATIONS_MIN; seed++) {
      const result = await chaos('--linearizability', '--minutes', '3', '--seed', `${seed}`)
      expect(result, JSON.stringify(result)).toMatchObject({ status: 0, linearizability: { verdict: 'Ok' } })
      process.stdout.write(`${JSON.stringify({ seed, faults: result.faults, ...result.linearizability })}\n`)
      completed += result.linearizability?.completed ?? 0
      Object.assign(counts, result.linearizability?.operations)
    }
    const kinds = ['embedded', 'client'].flatMap((by) => ['get', 'put', 'swap'].map((kind) => `${by} ${kind} done`))
    expect(Object.keys(counts)).toEqual(expect.arrayContaining([...kinds, 'embedded put unknown']))
  })
})
