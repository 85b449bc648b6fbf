import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, expect, it } from 'vitest'
import type { Checkout } from '../../../bench/report/checkout.ts'
import { LOADS, readingsOf } from '../../../bench/steady/loads.ts'
import { measureSteady } from '../../../bench/steady/steady.ts'

const own: Checkout = { name: 'own', root: join(import.meta.dirname, '../../..') }
const folder = mkdtempSync(join(tmpdir(), 'etalon-steady-test-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const load = { ...readingsOf(16), blockTransactions: 8 }
const measure = (other: Checkout) => measureSteady([own, other], load, { rounds: 1, pairs: 1, keep: folder }, () => {})

/** Returns this build with a method of `Replica` or of the class of its ledger replaced. */
function changed(name: string, change: string): Checkout {
  const [from, to] = [join(own.root, 'dist/src'), join(folder, name, 'dist/src')]
  mkdirSync(join(to, 'replica'), { recursive: true })
  for (const entry of readdirSync(from).filter((it) => it !== 'replica'))
    symlinkSync(join(from, entry), join(to, entry))
  const url = (path: string): string => JSON.stringify(pathToFileURL(join(from, path)))
  const lines = [
    `export * from ${url('replica/index.js')}`,
    `import { Replica } from ${url('replica/index.js')}`,
    `import { LevelLedger } from ${url('ledger/ledger.js')}`,
    change,
  ]
  writeFileSync(join(to, 'replica/index.js'), lines.join('\n'))
  writeFileSync(join(to, 'package.json'), '{ "type": "module" }')
  return { name, root: join(folder, name) }
}

it('the steady-state benchmark compares a build with itself on a recorded load, and reports CPU cost, memory use and a cost ratio', async () => {
  const { ratio, builds } = await measure(own)
  for (const figure of [ratio.median, ...builds.flatMap(({ v, rssMiB }) => [v, rssMiB])])
    expect(figure).toBeGreaterThan(0)
})

it('the steady-state benchmark runs with a worker, and reports the main thread and the bytes written apart', async () => {
  const options = { rounds: 1, pairs: 1, keep: folder }
  const { builds } = await measureSteady([own, own], load, { ...options, workers: 1 }, () => {})
  for (const { v, mainV, writtenBytes } of builds) {
    expect(mainV).toBeGreaterThan(0)
    expect(mainV).toBeLessThan(v)
    expect(writtenBytes).toBeGreaterThan(1_000)
  }
})

it('the steady-state benchmark runs the signed load, whose first batch flow control could split', async () => {
  const { ratio } = await measureSteady([own, own], LOADS.signed, { rounds: 1, pairs: 1, keep: folder }, () => {})
  expect(ratio.median).toBeGreaterThan(0)
})

it.each([
  ['ignores its clients', 'Replica.prototype.submitAll = () => {}', 'the replica is idle'],
  ['lacks receipts in its ledger', 'LevelLedger.prototype.receipts = () => undefined', 'must be in the ledger'],
])('the steady-state benchmark fails if a replica %s', async (name, change, message) => {
  await expect(measure(changed(name, change))).rejects.toThrow(message)
})
