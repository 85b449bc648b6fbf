import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'
import { V8_FLAGS } from '../../src/cli/v8-flags.js'

const node = (...args) => execFileSync(process.execPath, args, { encoding: 'utf8' })

it('etalon sets only JavaScript engine flags that this Node version supports', () => {
  const known = node('--v8-options')
  for (const flag of V8_FLAGS) expect(known).toContain(`  ${flag.replace(/^--no-/, '--').replace(/=.*/, '')} (`)
})

it('etalon caps each semi-space of the young generation at 32 MiB, unless the operator has set its size', () => {
  const script = `import { getHeapSpaceStatistics } from 'node:v8'
    import { limitYoungGeneration } from './dist/src/cli/young-generation.js'
    if (process.argv[1] === 'hidden') process.execArgv = []
    limitYoungGeneration()
    const survivors = []
    let largest = 0
    for (let turn = 0; turn < 3_000; turn++) {
      survivors[turn % 600] = new Array(10_000).fill(turn)
      await new Promise(setImmediate)
      const space = getHeapSpaceStatistics().find((it) => it.space_name === 'new_space')
      largest = Math.max(largest, space.space_used_size + space.space_available_size)
    }
    console.log(String(2 ** Math.round(Math.log2(largest) - 20)))`
  // The option gives every version of Node, on any machine, the default of Node 24.
  const semiSpaceMiB = (option) =>
    Number(node('--max-semi-space-size=64', ...V8_FLAGS, '--input-type=module', '-e', script, option))
  expect([semiSpaceMiB('hidden'), semiSpaceMiB('shown')]).toEqual([32, 64])
})
