import { spawnSync } from 'node:child_process'
import { rmSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { BUILT, temporaryFolder } from '../../cli/support.ts'
import { GATEWAY_JUNK, JUNK } from '../junk.ts'

const at = temporaryFolder()
const GENESIS = fileURLToPath(new URL('../../fixtures/1e5742b/network/genesis.json', import.meta.url))
const DELIVERIES = new URL('../../../dist/src/apps/gateway/inputs/file-deliveries.js', import.meta.url)

function inSmallHeap(file: Buffer, args: readonly string[]) {
  writeFileSync(at('junk'), file)
  const result = spawnSync(process.execPath, ['--max-old-space-size=256', ...args], { encoding: 'utf8' })
  rmSync(at('junk'))
  return result
}

describe.each(Object.entries(JUNK))('etalon %s, with a heap of 256 MB', (command, files) => {
  it.each(Object.entries(files))('refuses %s', { timeout: 300_000 }, (_, make) => {
    const words: Record<string, string> = { FILE: at('junk'), OUT: at('out'), GENESIS }
    const { status, stdout, stderr } = inSmallHeap(make(), [BUILT, ...command.split(' ').map((it) => words[it] ?? it)])
    expect([1, 2]).toContain(status)
    expect(stderr + stdout).toMatch(/error (?:cli|config|dcc|log|proof|receipt)\/|NOT VALID/)
  })
})

it.each(Object.entries(GATEWAY_JUNK))(
  'a gateway with a heap of 256 MB sets aside %s',
  { timeout: 300_000 },
  (_, make) => {
    const file = make()
    const program = `const { fileDeliveries } = await import('${DELIVERIES}')
    const all = [...(await fileDeliveries(Buffer.from(process.argv[1]), 'file', ${file.length}))]
    console.log(JSON.stringify([all.length, all.at(-1).problem]))`
    const { stdout, stderr } = inSmallHeap(file, ['--input-type=module', '-e', program, at('junk')])
    expect(stderr).toBe('')
    const [count, problem] = JSON.parse(stdout)
    expect([count <= 101, problem]).toEqual([true, expect.any(String)])
  },
)
