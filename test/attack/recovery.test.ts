import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { fromHex, toHex } from '../../src/base/bytes.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { ed25519PublicKey } from '../../src/base/crypto/native-keys.ts'
import { LightClient } from '../../src/entries/client.ts'
import { createSigner } from '../../src/node/keys/signer.ts'
import { administratorsOf } from '../../src/node/storage/administrators.ts'
import type { RecoveryLink } from '../../src/protocol/chain/index.ts'
import { makeValue, sealHeader } from '../../src/protocol/codec/block.ts'
import { decodeViewLinks, encodeViewLinks } from '../../src/protocol/codec/view-links.ts'
import type { FinalityCertificate, RecoverySignature, SealedHeader } from '../../src/protocol/types/index.ts'
import { InProcessNetwork, testSeed, until } from '../support/in-process.ts'
import { signedRecovery, testRecovery } from '../support/recovery.ts'

/** Attempts to take over a network with a forged recovery. A client that has only the genesis rejects each of them. */

let network: InProcessNetwork
let networkId: Uint8Array
let base: SealedHeader
let good: RecoveryLink

const { sha256 } = nativeSuite
const ledger = () => network.get(0).ledger
const newKey = (text: string): string => toHex(ed25519PublicKey(testSeed(`recovered ${text}`)))
const keysOf = (ids: readonly number[]) => new Map(ids.map((id) => [id, newKey(`${id}`)]))

beforeAll(async () => {
  network = new InProcessNetwork(4, {}, { window: 4 }, 5)
  await Promise.all([0, 1, 2, 3].map((id) => network.start(id)))
  // A retired admin of organization 3, and a client, which may not sign.
  const second = { name: 'second', keyType: 'ed25519', publicKey: publicKeyOf('second 3'), kind: 'admin' }
  await call(3, 'enroll', second)
  await call(3, 'retire', { name: 'admin' }, 'second')
  const height = network.get(0).replica.status().finalized
  await until(() => ledger().tip().header.height === height, 'all to be written')
  networkId = network.get(0).replica.context.networkId
  base = ledger().tip()
  good = await make([0, 1, 2])
})

afterAll(async () => {
  await network.close()
})

const publicKeyOf = (text: string): string => toHex(ed25519PublicKey(testSeed(text)))

async function call(organization: number, method: string, args: unknown, who = 'admin'): Promise<void> {
  const { code } = await network.call(0, network.identity(organization, who), 'identity', method, args)
  expect(code).toBe('')
}

function make(signers: readonly number[], keys = keysOf([0, 1, 2, 3])): Promise<RecoveryLink> {
  const old = { id: 0, replicas: network.genesis.replicas }
  return testRecovery({ networkId, ledger: ledger(), old, keys, signers })
}

/** Result of a light client that has only the genesis. */
const problem = (link: RecoveryLink): string | undefined => new LightClient(network.genesis, nativeSuite).follow([link])

/** Signed again by the admins of organizations 0 to 2, after a change. */
const resigned = (change: (link: RecoveryLink) => RecoveryLink) =>
  signedRecovery(networkId, ledger(), change(good), [0, 1, 2])

const withSignatures = (signatures: readonly RecoverySignature[]): RecoveryLink => ({
  ...good,
  recovery: { ...good.recovery, signatures },
})

describe('a recovery', () => {
  it('is valid both as built and after an encoding round trip', () => {
    expect(problem(good)).toBeUndefined()
    const [carried] = decodeViewLinks(sha256, encodeViewLinks([good])) ?? []
    expect(problem(carried as RecoveryLink)).toBeUndefined()
  })

  it('is listed by a light client that has followed it', () => {
    const light = new LightClient(network.genesis)
    expect(light.follow([good])).toBeUndefined()
    expect(light.recoveries).toEqual([
      {
        view: 1,
        height: base.header.height,
        reason: 'two disks were lost',
        timeMs: 1_800_000_000_000,
        organizations: ['org0', 'org1', 'org2'],
      },
    ])
  })

  it('is refused if it belongs to another network', async () => {
    const foreign = await signedRecovery(new Uint8Array(32), ledger(), good, [0, 1, 2])
    expect(problem(foreign)).toMatch(/signature of org0 is wrong/)
  })

  it('needs signatures from a quorum of distinct organizations', async () => {
    expect(problem(await make([0, 1]))).toMatch(/2 organizations signed, but 3 are needed/)
    const [one, two] = good.recovery.signatures as [RecoverySignature, RecoverySignature]
    expect(problem(withSignatures([one, two, two]))).toMatch(/an organization signed twice/)
    expect(problem(withSignatures([one, one, two]))).toMatch(/an organization signed twice/)
  })

  it('cannot be signed by organizations without a replica, by clients or by retired admins', async () => {
    expect(problem(await make([0, 1, 4]))).toMatch(/org4 runs no replica/)
    const client = await signedBy(2, 'client 2')
    expect(problem(withSignatures([...good.recovery.signatures.slice(0, 2), client]))).toMatch(
      /no.*administrator|does not belong to an administrator/,
    )
    const retired = await signedBy(3, 'admin 3')
    expect(problem(withSignatures([...good.recovery.signatures.slice(0, 2), retired]))).toMatch(
      /key of org3 is retired/,
    )
    const inForce = await signedBy(3, 'second 3')
    expect(problem(withSignatures([...good.recovery.signatures.slice(0, 2), inForce]))).toBeUndefined()
  })

  it('cannot be signed on behalf of another organization or with an unknown key', async () => {
    const own = await signedBy(1, 'admin 1')
    const foreign = { ...own, organization: 'org2', standing: (await signedBy(2, 'admin 2')).standing }
    const first = good.recovery.signatures.slice(0, 2)
    expect(problem(withSignatures([...first, foreign]))).toMatch(/does not belong to an administrator of org2/)
    const unknown = { ...(await signedBy(2, 'admin 2')), publicKey: publicKeyOf('nobody') }
    expect(problem(withSignatures([...first, unknown]))).toMatch(/not proven/)
  })

  it('must be based on a certified header of the old view', async () => {
    const certificate = { ...good.certificate, signatures: good.certificate.signatures.slice(0, 2) }
    expect(problem({ ...good, certificate })).toMatch(/a quorum is 3/)
    const [first, ...rest] = good.certificate.signatures as [{ replica: number; signature: Uint8Array }]
    const forged = { ...first, signature: new Uint8Array(64) }
    expect(problem({ ...good, certificate: { ...good.certificate, signatures: [forged, ...rest] } })).toMatch(
      /signature of replica/,
    )
    const below = ledger().header(base.header.height - 1) as SealedHeader
    expect(problem({ ...good, sealed: below })).toMatch(/certificate is for another block/)
  })

  it('cannot be based on a forged header, even if a quorum of admins signs the recovery', async () => {
    const header = { ...base.header, timeMs: base.header.timeMs + 1 }
    const sealed = sealHeader(sha256, header)
    const certificate: FinalityCertificate = { ...good.certificate, header: sealed.hash }
    expect(problem(await resigned((link) => ({ ...link, sealed, certificate })))).toMatch(/signature of replica/)
    const genesis = sealHeader(sha256, { ...base.header, height: 0 })
    expect(problem(await resigned((link) => ({ ...link, sealed: genesis })))).toMatch(/no block was final/)
    const ending = sealHeader(sha256, { ...base.header, view: makeValue(sha256, 1, []).digest })
    const ended = { ...good.certificate, header: ending.hash }
    expect(problem(await resigned((link) => ({ ...link, sealed: ending, certificate: ended })))).toMatch(/ends view 0/)
  })

  it('needs new, distinct keys for the new view, and cannot add an organization that was not in the old view', async () => {
    const keys = keysOf([0, 1, 2, 3])
    const old = network.genesis.replicas[1]?.consensusKey ?? ''
    expect(problem(await make([0, 1, 2], new Map([...keys, [1, old]])))).toMatch(/key of replica 1 is not new/)
    expect(problem(await make([0, 1, 2], new Map([...keys, [1, keys.get(0) ?? '']])))).toMatch(/the same consensusKey/)
    expect(problem(await make([0, 1, 2], new Map([...keys, [1, '00'.repeat(32)]])))).toMatch(/malformed/)
    expect(problem(await make([0, 1, 2], new Map()))).toMatch(/no replica/)
    const replicas = good.view.replicas.map((info) => (info.id === 3 ? { ...info, organization: 'org4' } : info))
    expect(problem(await resigned((link) => ({ ...link, view: { id: 1, replicas } })))).toMatch(/not in view 0/)
    const twice = good.view.replicas.map((info) =>
      info.id === 3 ? { ...info, peerId: good.view.replicas[0]?.peerId ?? '' } : info,
    )
    expect(problem(await resigned((link) => ({ ...link, view: { id: 1, replicas: twice } })))).toMatch(
      /the same peerId/,
    )
  })

  it('must start the next view, without skipping a view number', async () => {
    const view = { ...good.view, id: 2 }
    expect(problem(await resigned((link) => ({ ...link, view })))).toMatch(/no link to view 1/)
  })

  it('is either rejected or decodes to the same content after a bit flip', () => {
    const bytes = encodeViewLinks([good])
    const known = new LightClient(network.genesis, nativeSuite)
    known.follow([good])
    for (let at = 0; at < bytes.length; at += 37) {
      const flipped = new Uint8Array(bytes)
      flipped[at] = (bytes[at] ?? 0) ^ 1
      const links = decodeViewLinks(sha256, flipped)
      const light = new LightClient(network.genesis, nativeSuite)
      if (links === undefined || links.length === 0 || light.follow(links) !== undefined) continue
      // The flipped bit is in the name of an unknown field, or the decoder ignores it. The decoded content must then be
      // unchanged.
      expect(light.recoveries, `bit of byte ${at}`).toEqual(known.recoveries)
      expect(light.view, `bit of byte ${at}`).toEqual(known.view)
    }
  })

  it("makes a light client reject the old view's blocks above the recovery height", async () => {
    const light = new LightClient(network.genesis, nativeSuite)
    light.follow([good])
    const outcome = await network.append(0, 'above the base')
    if (outcome.kind !== 'final') throw new Error('not final')
    const { sealed, finality } = outcome.block
    const { cid: height } = finality.certificate
    const message = `block ${height} was certified by view 0 but the recovery at height ${base.header.height} left it behind`
    expect(light.headerProblem(sealed, finality)).toBe(message)
    expect(new LightClient(network.genesis, nativeSuite).headerProblem(sealed, finality)).toBeUndefined()
  })

  it('makes a light client reject a competing recovery or a regular view change from the same view', async () => {
    const { recovery } = await resigned((link) => ({ ...link, recovery: { ...link.recovery, reason: 'another' } }))
    // The ledger has grown, so only the proofs of `good` fit the base.
    const signatures = recovery.signatures.map(({ signature }, i) => ({ ...good.recovery.signatures[i], signature }))
    const other = { ...good, recovery: { ...recovery, signatures } } as RecoveryLink
    expect(problem(other)).toBeUndefined()
    const light = new LightClient(network.genesis, nativeSuite)
    light.follow([good])
    // Another reason starts the same view.
    expect(light.follow([other])).toBeUndefined()
    const view = await make([0, 1, 2], new Map([...keysOf([0, 1, 2, 3]), [0, newKey('other')]]))
    expect(light.follow([view])).toMatch(/was started by a different recovery/)
    const { networkId: network32 } = light
    const higher = await signedRecovery(network32, ledger(), await higherBase(), [0, 1, 2])
    expect(problem(higher)).toBeUndefined()
    expect(light.follow([higher])).toMatch(/was started by a different recovery/)
    const ordinary = {
      view: { id: 1, replicas: network.genesis.replicas },
      sealed: base,
      certificate: good.certificate,
    }
    expect(light.follow([ordinary])).toMatch(/left it behind/)
  })
})

/** The same view on top of a later block. */
async function higherBase(): Promise<RecoveryLink> {
  await network.append(0, 'newer')
  const { finalized } = network.get(0).replica.status()
  await until(() => ledger().tip().header.height >= finalized, 'all to be written')
  const sealed = ledger().tip()
  const certificate = ledger().certificate(sealed.header.height) as FinalityCertificate
  return { ...good, sealed, certificate }
}

/** Signature of a member of an organization, admin or not, with the proofs from the state. */
async function signedBy(organization: number, seed: string): Promise<RecoverySignature> {
  const name = `org${organization}`
  const [any] = await administratorsOf(ledger(), [name])
  if (any === undefined) throw new Error(`${name} has no admin`)
  const publicKey = publicKeyOf(seed)
  const { value = new Uint8Array(), proof } = ledger().prove(`identity/keys/${publicKey}`)
  const { recoveryBytes, recoveryDigest } = await import('../../src/protocol/codec/recovery.ts')
  const signature = createSigner(testSeed(seed)).sign(recoveryBytes(recoveryDigest(sha256, networkId, good)))
  expect(fromHex(publicKey, 32)).toBeDefined()
  return {
    organization: name,
    keyType: 'ed25519',
    publicKey,
    signature,
    key: { value, siblings: proof.siblings },
    standing: any.standing,
  }
}
