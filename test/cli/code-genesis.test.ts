import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { toHex, utf8 } from '../../src/base/bytes.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { uploadCalls } from '../../src/contracts/code/store.ts'
import type { Deployment } from '../../src/contracts/governance/code/records.ts'
import { TestNetwork } from '../../src/contracts/index.ts'
import { runsGenesis } from '../../src/contracts/initial-state-check.ts'
import { EtalonClient } from '../../src/entries/client.ts'
import { type Network, startNetwork } from '../../src/index.ts'
import { handWritten } from '../support/built-code.ts'
import { inProcess, lastJson, type Outcome, temporaryFolder } from './support.ts'

/** The network has one replica, so the vote of nmi decides. */

const at = temporaryFolder()
let network: Network
let admin: EtalonClient

const byAdmin = (...args: readonly string[]): Promise<Outcome> =>
  inProcess(...args, '--key', join(network.folder, 'nmi', 'admin.key.json'), '--json')

/** @param entries an expression that can use `genesis` */
const withGenesis = (entries: string, name = 'probe', version = '1.0.0'): string =>
  `${handWritten(`const [, genesis] = JSON.parse(request); return JSON.stringify(['done', ${entries}])`, { genesis: true, name, version })}\n`

function propose(text: string): Promise<Outcome> {
  writeFileSync(at('proposed.js'), text)
  return byAdmin('org', 'propose', 'code', at('proposed.js'))
}

const hashOf = (text: string): string => toHex(nativeSuite.sha256(utf8(text)))
const approve = (proposed: Outcome): Promise<Outcome> =>
  byAdmin('org', 'vote', String((lastJson(proposed).result as { proposal: number }).proposal), '--approve')

beforeAll(async () => {
  network = await startNetwork({ replicas: 1 })
  const { genesis, nodes, folder, adminKey } = network
  const url = nodes[0].url ?? ''
  admin = new EtalonClient({ genesis, urls: [url], identity: adminKey('nmi') })
  vi.stubEnv('ETALON_URL', url)
  vi.stubEnv('ETALON_GENESIS', join(folder, 'genesis.json'))
})

afterAll(async () => {
  vi.unstubAllEnvs()
  await network?.stop()
})

describe('org propose code', () => {
  it.each([
    ['a number is not an integer', "[{ key: 'share', value: 0.5 }]"],
    ['a value has the type undefined', "[{ key: 'share' }]"],
    ['genesis must return a list', '{}'],
    ['a key must be a well-formed text', '[{ key: 7, value: 1 }]'],
    ['a key is longer than 512 bytes', "[{ key: 'k'.repeat(510), value: 1 }]"],
    ['longer than 65536 characters', "[{ key: 'text', value: 'x'.repeat(65536) }]"],
    ['at most 256 keys', "Array.from({ length: 257 }, (_, i) => ({ key: 'k' + i, value: i }))"],
    ['the code threw', 'genesis.absent.field'],
    ['genesis has no context', 'host(\'["fact","timeMs"]\')'],
    ['ran out of fuel', '(() => { for (;;); })()'],
  ])("uploads nothing if the contract's genesis function fails: %s", async (problem, entries) => {
    const text = withGenesis(entries)
    expect(lastJson(await propose(text)).error).toMatchObject({
      code: 'code/invalid',
      message: expect.stringMatching(`^the genesis of probe 1.0.0 fails on this network: .*${problem}`),
    })
    expect((await inProcess('code', 'show', hashOf(text))).stderr).toContain('code/unknown')
  })

  it("runs the genesis function on the real network's genesis, but skips it for a replacement version", async () => {
    const needsOneReplica = withGenesis("[{ key: 'share', value: 1 / genesis.replicas.length }]", 'shares')
    expect(() => new TestNetwork([needsOneReplica])).toThrow('its genesis failed')
    expect(lastJson(await approve(await propose(needsOneReplica))).result).toMatchObject({ status: 'approved' })
    const replacement = await propose(withGenesis('genesis.absent.field', 'shares', '1.1.0'))
    expect(replacement.stderr).toContain('shares 1.1.0 keeps the state of the earlier version')
    expect(lastJson(await approve(replacement)).result).toMatchObject({ status: 'approved' })
    expect((await admin.state('shares/share')).value).toBe(1)
  })
})

it('org vote refuses to approve code whose genesis function fails, but can still reject the proposal', async () => {
  const text = withGenesis("[{ key: 'share', value: 0.5 }]")
  const code = hashOf(text)
  for (const part of uploadCalls(text, code)) await admin.submit('governance', 'upload', part)
  const changes = [{ kind: 'code', contract: 'probe', version: '1.0.0', code }] as const
  const { result } = await admin.submit('governance', 'propose', {
    title: 'x',
    changes,
    expiresMs: Date.now() + 600_000,
  })
  const proposal = String((result as { proposal: number }).proposal)
  expect(lastJson(await byAdmin('org', 'vote', proposal, '--approve')).error).toMatchObject({ code: 'code/invalid' })
  expect(lastJson(await byAdmin('org', 'vote', proposal, '--reject')).result).toMatchObject({ status: 'rejected' })
})

it.each([
  ['50', /^$/],
  ['0.5', /^warning: fees cannot start on a sample network: its genesis failed: .*not an integer/],
])(
  "code build writes its output file, and warns only if the contract's genesis function fails (the function stores %s)",
  async (share, stderr) => {
    const source = `import { defineContract } from 'etalon/contracts'
export default defineContract({ name: 'fees', genesis: () => [{ key: 'share', value: ${share} }], methods: {} })`
    writeFileSync(at('fees.js'), source)
    const out = at(`built-${share}.js`)
    const outcome = await inProcess('code', 'build', at('fees.js'), '--out', out)
    expect(outcome).toMatchObject({ exit: 0, stderr: expect.stringMatching(stderr) })
    expect(existsSync(out)).toBe(true)
  },
)

it('a genesis function runs only if no earlier version of the contract has ever been active', () => {
  const decision = (code: string | null, from: number): Deployment => ({ code, from }) as Deployment
  expect(runsGenesis([])).toBe(true)
  expect(runsGenesis([decision('a', 5)])).toBe(false)
  expect(runsGenesis([decision('a', 5), decision(null, 6)])).toBe(false)
  expect(runsGenesis([decision('a', 5), decision(null, 5)])).toBe(true)
})
