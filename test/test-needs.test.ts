import { expect, it } from 'vitest'
import { usesBuild } from '../scripts/build/test-needs.mjs'

it.each(['base/utf8', 'replica/readiness'])('the test %s runs without a build', (name) => {
  expect(usesBuild([`test/${name}.test.ts`])).toBe(false)
})

it.each([
  'process/receipt-file',
  'apps/measuring/attestation/slow/program',
  'docs/public-types',
  'ledger/store-lock',
  'cli/code-genesis',
])('the test %s gets a current build', (name) => {
  expect(usesBuild([`test/${name}.test.ts`])).toBe(true)
})
