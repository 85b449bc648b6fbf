import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { spawned } from './support.ts'

it.each([
  ['--version', '--json'],
  ['--json', '-V'],
])('etalon %s %s prints the release and the build', async (...args) => {
  const { etalon: release, ...build } = JSON.parse(readFileSync('dist/build.json', 'utf8'))
  const { exit, stdout } = await spawned(args)
  expect([exit, JSON.parse(stdout)]).toEqual([0, { release, build }])
})
