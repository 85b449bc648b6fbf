import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { parse } from 'yaml'

const FOLDER = 'deploy'
const read = (file: string): string => readFileSync(join(FOLDER, file), 'utf8')

interface Dashboard {
  readonly panels: readonly { readonly title: string; readonly targets: readonly { readonly expr: string }[] }[]
}

const expressions = (JSON.parse(read('grafana.json')) as Dashboard).panels.flatMap(({ targets }) =>
  targets.map(({ expr }) => expr),
)

const hasPromtool = spawnSync('promtool', ['--version']).status === 0
if (!hasPromtool) console.warn('skipped: promtool (Debian package prometheus) is not installed')
const promtool = (...args: readonly string[]) => execFileSync('promtool', args, { cwd: FOLDER, stdio: 'pipe' })

describe('the Prometheus rules and dashboard', () => {
  it('use only process metrics and those listed in the metrics reference', () => {
    const known = [...readFileSync('docs/reference/metrics.md', 'utf8').matchAll(/`(etalon_\w+)`/g)].map(([, it]) => it)
    const used = [read('alerts.yml'), ...expressions].flatMap((text) => text.match(/\betalon_\w+/g) ?? [])
    expect(new Set(used).size).toBeGreaterThan(15)
    const unknown = used.filter(
      (name) => !known.includes(name.replace(/_(bucket|count|sum)$/, '')) && !name.startsWith('etalon_process_'),
    )
    expect(unknown).toEqual([])
  })

  it("have no range that holds only one sample at Prometheus's default interval, unless a longer one backs it up", () => {
    const rules = parse(read('alerts.yml')).groups.flatMap((group) => group.rules.map(({ expr }) => expr))
    const isTooShort = (expr) => /\[(\d+s|[12]m)\]/.test(expr) && !/ or increase\(\w+\[3m\]/.test(expr)
    expect([...rules, ...expressions].filter(isTooShort)).toEqual([])
  })

  it.skipIf(!hasPromtool)("pass promtool's syntax checks and alert tests", () => {
    promtool('check', 'config', 'prometheus.yml')
    promtool('test', 'rules', 'alerts.test.yml', 'alerts-trend.test.yml')
    const folder = mkdtempSync(join(tmpdir(), 'etalon-rules-'))
    try {
      const rules = expressions.map((expr, i) => ({ record: `panel:${i}`, expr }))
      writeFileSync(join(folder, 'panels.json'), JSON.stringify({ groups: [{ name: 'panels', rules }] }))
      promtool('check', 'rules', join(folder, 'panels.json'))
    } finally {
      rmSync(folder, { recursive: true })
    }
  })
})
