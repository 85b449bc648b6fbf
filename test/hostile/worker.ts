/** One replica in a process of its own. It reads seeds as lines, and answers each with a line of JSON. */
import assert from 'node:assert/strict'
import { createInterface } from 'node:readline'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { nobleSuite } from '../../src/base/crypto/noble.ts'
import { Random } from '../../src/base/random.ts'
import { LAYOUT } from '../../src/contracts/sandbox/engine.ts'
import { type Image, Memory } from '../../src/contracts/sandbox/memory.ts'
import { Programs } from '../../src/contracts/sandbox/sandbox.ts'
import { GENESIS, Replica } from './replica.ts'
import { DAMAGED, LEAK, stepsOf } from './steps.ts'

const habits = new Set(process.argv.slice(2))
const chance = new Random(habits.size)

/** Compares all of the memory with its image, whenever it has been restored after a call. */
function auditMemory(): void {
  const { keepAsBase, restore } = Memory.prototype
  let base: Buffer
  let expected: Buffer
  let current: Image = new Map()
  Memory.prototype.keepAsBase = function () {
    keepAsBase.call(this)
    base ??= Buffer.from(new Uint8Array(this.wasm.buffer))
    expected ??= Buffer.from(base)
  }
  Memory.prototype.restore = function (image) {
    restore.call(this, image)
    const at = (page: number): number => page << LAYOUT.pageBits
    for (const page of current.keys()) base.copy(expected, at(page), at(page), at(page + 1))
    for (const [page, words] of image) expected.set(new Uint8Array(words.buffer), at(page))
    current = image
    assert(expected.equals(new Uint8Array(this.wasm.buffer)), 'the memory differs from its image')
  }
}

/** Overwrites some words that are in use, often with an address near the end of the memory. */
function damaged(image: Image, random: Random): Image {
  const copy = new Map([...image].map(([page, words]) => [page, words.slice()]))
  for (let left = random.pick([3, 30, 300]); left > 0; left--) {
    const words = random.pick([...copy.values()])
    const at = random.below(words.length)
    const near = (words[at] as number) + random.below(64) - 32
    if (words[at] !== 0) words[at] = random.pick([0, -1, near, near, LAYOUT.memoryBytes - random.below(16)])
  }
  return copy
}

const { get } = Programs.prototype
Programs.prototype.get = function (code) {
  const program = get.call(habits.has('forgets') && chance.chance(0.2) ? new Programs(0) : this, code)
  if (!code.text().includes(DAMAGED)) return program
  return { ...program, image: damaged(program.image, new Random(Number.parseInt(code.hash.slice(0, 8), 16))) }
}
if (habits.has('audits')) auditMemory()

for await (const line of createInterface({ input: process.stdin })) {
  const seed = Number(line)
  const random = habits.has('wavers') ? new Random(seed + chance.uint32()) : undefined
  const replica = new Replica(GENESIS, habits.has('noble') ? nobleSuite : nativeSuite, random)
  const steps = stepsOf(seed)
  const outcomes = []
  for (const step of steps) outcomes.push(await replica.take(step))
  assert(!JSON.stringify(outcomes).includes(`threw: ${LEAK}`), LEAK)
  const isDamaged = steps.some((step) => 'deploy' in step && step.deploy.includes(DAMAGED))
  console.log(JSON.stringify({ outcomes, times: isDamaged ? [] : [...replica.times] }))
}
