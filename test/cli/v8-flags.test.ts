import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'
import { V8_FLAGS } from '../../src/cli/v8-flags.ts'

const node = (...args) => execFileSync(process.execPath, args, { encoding: 'utf8' })

it('etalon sets only JavaScript engine flags that this Node version supports', () => {
  const known = node('--v8-options')
  for (const flag of V8_FLAGS) expect(known).toContain(`  ${flag.replace(/^--no-/, '--').replace(/=.*/, '')} (`)
})
