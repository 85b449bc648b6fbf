import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { run } from '../../../bench/wide-area/program.ts'
import { PUBLISHED_STUDIES } from '../../../bench/wide-area/studies.ts'

async function wideArea(line: string, ...more: string[]) {
  const out: string[] = []
  const errors: string[] = []
  const status = await run([...line.split(' '), ...more], { log: (it) => out.push(it), error: (it) => errors.push(it) })
  return { status, out: out.join('\n'), errors: errors.join('\n') }
}

it('the wide-area command sweeps parameters, writes reproducible files, and never overwrites results', async () => {
  const root = mkdtempSync(join(tmpdir(), 'etalon-wide-area-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const sweep = (name: string) =>
    wideArea('--rate 4 --downlink 1,50 --attack none --seconds 1 --json --out', join(root, name))
  const filesIn = (name: string) =>
    Object.fromEntries(
      readdirSync(join(root, name)).map((file) => [file, readFileSync(join(root, name, file), 'utf8')]),
    )
  const { status, out } = await sweep('a')
  const [slow, fast] = JSON.parse(out).runs
  expect(status).toBe(0)
  expect(fast).toMatchObject({ downlinkMbit: 50, tps: 4, servedShare: 1, refused: 0, expired: 0, warmUpSeconds: 0 })
  expect(slow.p50Ms).toBeGreaterThan(fast.p50Ms)
  await sweep('b')
  const files = filesIn('a')
  expect(filesIn('b')).toEqual(files)
  expect(Object.keys(files).sort()).toEqual(['attacks.svg', 'latency.svg', 'results.csv', 'throughput.svg'])
  for (const text of Object.values(files)) {
    expect(text).toContain('simulated, without CPU time')
    expect(text).not.toMatch(/NaN|undefined|Infinity/)
  }
  expect(await sweep('a')).toMatchObject({ status: 2, errors: expect.stringContaining('already has a results.csv') })
})

it('the wide-area command exits with status 1 if a scenario misses its target', async () => {
  const { status, out } = await wideArea('--scenario full-4 --clients 1 --warm-up 0 --seconds 1')
  expect(status).toBe(1)
  expect(out).toMatch(/MISSED: shareOfLimit is 0\.0\d+, but must be at least 0\.85\n0 of 1 met/)
})

it('a run that is shorter than its latency drains, and reports the whole wait', async () => {
  const { out } = await wideArea('--clients 40 --uplink 0.5 --payload 4000 --warm-up 3 --seconds 1 --json')
  const [{ p50Ms, p99Ms, limitTps, unanswered }] = JSON.parse(out).runs
  expect(p50Ms).toBeGreaterThan((0.8 * 40_000) / limitTps)
  expect({ p99Ms, unanswered }).toEqual({ p99Ms: null, unanswered: 0 })
})

it('one replica can take the whole load, as readings or as random payloads', async () => {
  const { out } = await wideArea('--rate 4 --at 0 --content random,readings --warm-up 0 --seconds 1 --json')
  const [random, readings] = JSON.parse(out).runs
  expect([random.content, readings.content]).toEqual(['random', 'readings'])
  expect(random.transactionBytes).toBeGreaterThan(1_000)
  expect(readings.transactionBytes).toBeGreaterThan(500)
  expect(readings.transactionBytes).toBeLessThan(800)
  // One uplink of 100 Mbit/s carries three copies.
  expect(readings.limitTps).toBeCloseTo(12_500_000 / 3 / readings.transactionBytes)
})

it('a run that cannot drain marks its latency as a lower bound', async () => {
  const { out } = await wideArea('--replicas 2 --cut 0-1 --rate 2 --warm-up 0 --seconds 1')
  expect(out).toMatch(/median at least \d{5} ms, too few samples for p99 \(2\), unanswered 2/)
})

it('each published latency comes from several seeds, with enough samples for its 99th percentile', () => {
  const all = PUBLISHED_STUDIES['even-load'].jobs.flatMap(({ name, settings }) =>
    name === 'latency' ? [settings] : [],
  )
  expect(all.filter(({ replicas, sites }) => replicas === 28 && sites === 'world').map((it) => it.seed)).toEqual([
    1, 2, 3,
  ])
  expect(Math.min(...all.map(({ rate, seconds }) => rate * seconds))).toBeGreaterThanOrEqual(200)
})

it('the study of one sender draws each content beside its limit, into files of its own', () => {
  const { jobs, table, draw } = PUBLISHED_STUDIES['one-sender']
  expect(table).not.toBe(PUBLISHED_STUDIES['even-load'].table)
  expect(jobs.map(({ settings }) => settings.at)).toEqual(Array(8).fill([0]))
  const runs = jobs.map((job, i) => ({ ...job, figures: { tps: 20 * 2 ** i, limitTps: 9 + i, unanswered: 0 } }))
  const chart = draw(runs)['one-sender.svg']
  for (const text of ['>random base64, payload 4000 B<', '>readings<', '>10,000<']) expect(chart).toContain(text)
  expect(chart.match(/stroke-dasharray/g)).toHaveLength(2)
})

it.each([
  ['--replicas 4', 'either a rate or a number of clients'],
  ['--rate 1 --clients 1', 'either a rate or a number of clients'],
  ['--rate 1 --uplink 0', '--uplink "0": expected a number from 0.01'],
  ['--rate 1 --replicas 4,4.5', '--replicas "4.5": expected a whole number'],
  ['--rate 1 --replicas 7,4 --cut 0-4', 'there is no replica 4'],
  ['--rate 1 --cut 1-1', 'pairs of different replicas'],
  ['--rate 1 --dead 2', 'at most 1 dead'],
  ['--rate 1 --dead 1 --attack silent', 'none may be dead'],
  ['--rate 1 --slow-uplink 1', '--slow-uplink needs --slow'],
  ['--rate 100000 --seconds 3600 --uplink 100000 --replicas 100', 'would keep about'],
  ['--rate 1 --content readings --payload 9', '--payload needs --content random'],
  ['--scenario full', 'expected one of full-4'],
  ['--publish --seed 2', '--publish takes no'],
  ['--publish --only all', 'expected one of even-load, one-sender'],
  ['--rate 1 --only one-sender', '--only needs --publish'],
  ['--hours 1', "Unknown option '--hours'"],
])('the wide-area command rejects %s before it runs anything', async (line, message) => {
  expect(await wideArea(line)).toEqual({ status: 2, out: '', errors: expect.stringContaining(message) })
})
