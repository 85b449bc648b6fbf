import { mkdtempSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { build } from 'rolldown'
import { describe, expect, it } from 'vitest'
import { isLong, shortOrLong } from '../../support/search.ts'
import { Search } from '../search.ts'

/** Runs seeds on a program in which one text of the sources may be replaced. */
async function search(seeds: number, [from, to]: readonly [string, string] = ['', '']): Promise<Search> {
  // Only a file inside the package finds the engine.
  const folder = mkdtempSync(resolve('dist/hostile-'))
  const file = join(folder, 'worker.js')
  const plugins = from === '' ? [] : [{ name: 'plant', transform: (source: string) => source.replace(from, to) }]
  await build({ input: 'test/hostile/worker.ts', platform: 'node', plugins, output: { file }, logLevel: 'silent' })
  const replicas = new Search(file)
  try {
    for (let seed = 1; seed <= seeds; seed++) await replicas.run(seed)
    return replicas
  } finally {
    replicas.stop()
    rmSync(folder, { recursive: true })
  }
}

it('generated contracts never halt a replica, and have the same outcomes on all replicas', async () => {
  const { endings } = await search(shortOrLong(3, 200))
  const limits = shortOrLong(['fuel', 'depth'], ['fuel', 'depth', 'memory']).map((limit) => `ran out of ${limit}`)
  expect(Object.keys(endings)).toEqual(expect.arrayContaining(['done', 'threw', ...limits]))
})

// Only the campaigns have these tests. A skipped test would fail CI.
if (isLong) describe('the contract fuzzer detects a faulty sandbox that', plantedFaults)

function plantedFaults() {
  it.each([
    ['does not track the memory that the host writes', 'this.#marks.fill(1,', 'void (1,', 'differs from its image'],
    ['keeps the stack of an earlier call', 'this.#engine.stack.value = this.#stackTop', '', 'another outcome'],
    [
      'exposes the host time zone',
      '36, new Uint8Array(4)',
      '36, Uint8Array.of(new Date().getTimezoneOffset())',
      'another outcome',
    ],
    ['lets a refusal escape from block execution', "'invalid' && ctx !== undefined", "'invalid'", 'has ended'],
    ['lets code write any key', 'set(this.#prefix + key,', "set(key[0] === 'k' ? key : this.#prefix + key,", 'written'],
  ])('%s', async (_, from, to, problem) => {
    await expect(search(200, [from, to])).rejects.toThrow(new RegExp(problem))
  })
}
