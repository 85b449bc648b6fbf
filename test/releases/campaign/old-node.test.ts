import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { otherNode } from '../../../scripts/check/other-node.mjs'
import { temporaryFolder } from '../../cli/support.ts'

/** On this version, `JSON.parse` can return a wrong key. */
const FORKING = '26.12.0'
const MAIN = 'dist/bundle/cli/main.js'
const at = temporaryFolder()

const runOn = (version, ...args) => spawnSync(otherNode(version), args, { encoding: 'utf8' })

describe.each(['20', '24', FORKING])('Node %s', (version) => {
  const refusal = `etalon needs Node 26.14 or later, but this is Node ${version}`

  it('is refused by a command before it writes anything', () => {
    const { status, stdout, stderr } = runOn(version, MAIN, 'up', '--for', '1s', '--data', at('up'), '--json')
    expect(stderr).toContain(`error system/unsupported-node: ${refusal}`)
    expect(JSON.parse(stdout).error).toMatchObject({ code: 'system/unsupported-node' })
    expect([status, existsSync(at('up'))]).toEqual([1, false])
  })

  it.each(['etalon', 'etalon/verify'])('is refused by the import of %s', (name) => {
    const script = `await import('${name}').catch(({ code, message }) => console.log(code, message))`
    expect(runOn(version, '--input-type=module', '-e', script).stdout).toContain(`system/unsupported-node ${refusal}`)
  })

  it('is refused by the set-up of a clone', () => {
    expect(runOn(version, 'scripts/run.mjs', 'up')).toMatchObject({
      status: 2,
      stderr: expect.stringContaining(refusal),
    })
  })
})

it('the self-test notices wrong keys from JSON.parse, whatever version the Node claims to be', () => {
  const script = `import { selfTest } from './dist/src/node/checkup/self-test.js'; selfTest()`
  expect(runOn(FORKING, '--input-type=module', '-e', script).stderr).toContain('wrong result for escaped keys in JSON')
})
