import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { beforeAll, describe, expect, it } from 'vitest'
import { toBase64, toHex } from '../../src/base/bytes.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { ed25519PublicKey } from '../../src/base/crypto/native-keys.ts'
import { createSigner } from '../../src/node/keys/signer.ts'
import { administratorsOf } from '../../src/node/storage/administrators.ts'
import { makeValue, sealHeader } from '../../src/protocol/codec/block.ts'
import { statementBytes } from '../../src/protocol/codec/statements.ts'
import { certificateDocument, provenRecordDocument } from '../../src/protocol/codec/view-links.ts'
import type { FinalityCertificate, Genesis, SealedHeader } from '../../src/protocol/types/index.ts'
import { InProcessNetwork, testGenesis, testSeed, until } from '../support/in-process.ts'
import { inProcess, lastJson, type Outcome, temporaryFolder } from './support.ts'

/**
 * Errors in the files of a recovery, and that nothing is written then. `test/process/slow/recovery.test.ts` runs a whole
 * recovery.
 */

const file = temporaryFolder()
const { sha256 } = nativeSuite
let genesis: Genesis
let networkId: Uint8Array
let base: SealedHeader
let serial = 0

beforeAll(async () => {
  const network = new InProcessNetwork(4, {}, {}, 5)
  await Promise.all([0, 1, 2, 3].map((id) => network.start(id)))
  await network.append(0, 'an entry')
  const { ledger, replica } = network.get(0)
  await until(() => ledger.tip().header.height > 0, 'a block')
  genesis = network.genesis
  networkId = replica.context.networkId
  base = ledger.tip()
  const organizations = [0, 1, 2, 3].map((id) => `org${id}`)
  const administrators = (await administratorsOf(ledger, organizations)).map(({ key, standing, ...rest }) => ({
    ...rest,
    key: provenRecordDocument(key),
    standing: provenRecordDocument(standing),
  }))
  const certificate = ledger.certificate(base.header.height) as FinalityCertificate
  await network.close()
  writeFileSync(file('genesis.json'), JSON.stringify(genesis))
  const proof = { header: toBase64(base.bytes), certificate: certificateDocument(certificate), views: [] }
  proven = { height: base.header.height, hash: base.hash, proof, administrators }
  for (const id of [0, 1, 2, 3, 4]) {
    const key = { format: 'etalon-member-key-1', organization: `org${id}`, name: 'admin', keyType: 'ed25519' }
    const seed = testSeed(`admin ${id}`)
    const secret = { ...key, seed: toHex(seed), publicKey: toHex(ed25519PublicKey(seed)) }
    writeFileSync(file(`admin-${id}.json`), JSON.stringify(secret), { mode: 0o600 })
  }
})

let proven: Readonly<Record<string, unknown>>

const out = (): string => file(`out-${++serial}.json`)
const run = (...args: readonly string[]): Promise<Outcome> => inProcess('recovery', ...args, '--json')
const withGenesis = (...args: readonly string[]): Promise<Outcome> => run(...args, '--genesis', file('genesis.json'))

/** A candidate file. */
function candidate(id: number, changes: object = {}): string {
  const path = out()
  const consensusKey = toHex(ed25519PublicKey(testSeed(`recovered ${id}`)))
  const document = { replica: id, organization: `org${id}`, consensusKey, peerId: `peer${id}`, base: null, ...changes }
  const head = { format: 'etalon-recovery-candidate-1', network: toHex(networkId) }
  writeFileSync(path, JSON.stringify({ ...head, ...document }))
  return path
}

const candidates = () => [candidate(0, { base: proven }), ...[1, 2, 3].map((id) => candidate(id))]

async function drafted(): Promise<string> {
  const path = out()
  const outcome = await withGenesis('draft', ...candidates(), '--reason', 'a test', '--out', path)
  expect(outcome.exit, outcome.stderr).toBe(0)
  return path
}

const sign = (path: string, id: number, to: string) =>
  withGenesis('sign', path, '--key', file(`admin-${id}.json`), '--out', to)

async function refused(outcome: Promise<Outcome>, code: string): Promise<void> {
  const { exit, stderr } = await outcome
  expect(stderr).toContain(`error ${code}:`)
  expect(exit).toBe(1)
}

const draft = (...paths: readonly string[]) => withGenesis('draft', ...paths, '--reason', 'a test', '--out', out())

describe('etalon recovery draft', () => {
  it("uses the proven block as the base, and lists the members of that block's view with their new keys", async () => {
    const path = out()
    const outcome = await withGenesis('draft', ...candidates(), '--reason', 'a test', '--out', path)
    expect(lastJson(outcome)).toMatchObject({
      oldView: 0,
      view: 1,
      base: { height: base.header.height, hash: base.hash },
      signed: [],
      needed: 3,
      file: path,
    })
    const members = [0, 1, 2, 3].map((id) => ({
      id,
      consensusKey: toHex(ed25519PublicKey(testSeed(`recovered ${id}`))),
    }))
    expect(JSON.parse(readFileSync(path, 'utf8')).newView.replicas).toMatchObject(members)
  })

  it('leaves a member out only with --without', async () => {
    const [one, two, three] = candidates() as [string, string, string, string]
    await refused(draft(one, two, three), 'recovery/members')
    expect((await draft(one, two, three, '--without', 'org3')).exit).toBe(0)
    await refused(draft(one, two, three, '--without', 'org4'), 'recovery/members')
    await refused(draft(one, two, three, candidate(4)), 'recovery/members')
    await refused(draft(...candidates(), candidate(1)), 'recovery/members')
  })

  it('fails if no candidate file contains a block with a valid proof', async () => {
    await refused(draft(...[0, 1, 2, 3].map((id) => candidate(id))), 'recovery/no-base')
    const forged = { ...proven, hash: '00'.repeat(32) }
    await refused(draft(candidate(0, { base: forged }), ...candidates().slice(1)), 'recovery/not-proven')
  })

  it('rejects two certified blocks at the same height', async () => {
    const other = sealHeader(sha256, { ...base.header, value: makeValue(sha256, 1, []).digest })
    const statement = { view: 0, kind: 'accept', regency: 1, height: base.header.height } as const
    const bytes = statementBytes(networkId, { ...statement, digest: other.header.value, header: other.hash })
    const signatures = [0, 1, 2].map((replica) => ({
      replica,
      signature: toBase64(createSigner(testSeed(`replica ${replica}`)).sign(bytes)),
    }))
    const certificate = { view: 0, regency: 1, signatures }
    const fork = { ...proven, hash: other.hash, proof: { header: toBase64(other.bytes), certificate, views: [] } }
    const [first, , third, fourth] = candidates() as [string, string, string, string]
    await refused(draft(first, candidate(1, { base: fork }), third, fourth), 'recovery/forked')
  })

  it('rejects files that belong to another network or are not candidate files', async () => {
    const [first, ...rest] = candidates() as [string, ...string[]]
    await refused(draft(candidate(0, { network: '11'.repeat(32) }), ...rest), 'recovery/other-network')
    writeFileSync(file('other.json'), JSON.stringify(testGenesis(4, { window: 3 })))
    const foreign = run('draft', first, '--reason', 'a test', '--out', out(), '--genesis', file('other.json'))
    await refused(foreign, 'recovery/other-network')
    await refused(draft(file('genesis.json')), 'recovery/bad-file')
  })

  it('fails, and writes nothing, if a replica reuses its old consensus key', async () => {
    const old = candidate(1, { consensusKey: genesis.replicas[1]?.consensusKey })
    const [first, , third, fourth] = candidates() as [string, string, string, string]
    await refused(draft(first, old, third, fourth), 'recovery/not-proven')
    expect(existsSync(file(`out-${serial}.json`))).toBe(false)
  })
})

describe('etalon recovery sign and combine', () => {
  it('collect signatures one after another, or in parallel', async () => {
    const path = await drafted()
    const [one, two, three, all] = [out(), out(), out(), out()]
    expect(lastJson(await sign(path, 0, one))).toMatchObject({ signed: ['org0'] })
    expect(lastJson(await sign(one, 1, two))).toMatchObject({ signed: ['org0', 'org1'] })
    await sign(path, 2, three)
    expect((await withGenesis('show', two)).exit).toBe(1)
    const outcome = await withGenesis('combine', two, three, '--out', all)
    expect(lastJson(outcome)).toMatchObject({ signed: ['org0', 'org1', 'org2'], needed: 3 })
    expect(lastJson(await withGenesis('show', all))).toMatchObject({ complete: true, reason: 'a test' })
  })

  it('reject a non-admin key, too few signatures, an edited recovery file, and signatures on different drafts', async () => {
    const path = await drafted()
    await refused(sign(path, 4, out()), 'recovery/not-admin')
    const signed = out()
    await sign(path, 0, signed)
    await refused(withGenesis('combine', signed, '--out', out()), 'recovery/too-few')
    const changed = out()
    writeFileSync(changed, readFileSync(signed, 'utf8').replace('a test', 'a fest'))
    await refused(withGenesis('show', changed), 'recovery/not-proven')
    await refused(withGenesis('combine', signed, await drafted(), '--out', out()), 'recovery/differs')
    const height = out()
    const text = readFileSync(signed, 'utf8')
    writeFileSync(height, text.replace(`"height": ${base.header.height}`, `"height": ${base.header.height + 1}`))
    await refused(withGenesis('show', height), 'recovery/bad-file')
  })
})
