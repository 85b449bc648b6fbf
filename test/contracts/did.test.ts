import { describe, expect, it } from 'vitest'
import { BUILT_IN_CONTRACTS } from '../../src/contracts/index.ts'
import { type PublicKey, parsePublicKey } from '../../src/metrology/formats/frozen/public-key.ts'
import { Chain, didOf, ed25519Key, genesisOf, VIEW } from './support.ts'

/** DIDs of organizations and members: W3C DID Core 1.0 (5 documents, 7.1 resolution), Multikey of W3C Controlled Identifiers 1.0. */

// Examples from the specification of did:key, for Ed25519 and P-256: multicodec 0xed and 0x1200 as varints.
const KNOWN = [
  ['ed25519', 'z6MkhaXgBZDvotDkL5257faiztiGiC2QtKLGpbnnEGta2doK'],
  ['p256', 'zDnaerDaTF5BXEavCrfRZEk316dpbLsfPDZ3WJ5hRTPFU2169'],
] as const

interface Resolved {
  readonly didDocument: {
    readonly id: string
    readonly controller: string
    readonly verificationMethod: readonly { readonly id: string; readonly publicKeyMultibase: string }[]
    readonly authentication: readonly string[]
    readonly assertionMethod: readonly string[]
  }
  readonly didDocumentMetadata: { readonly deactivated: boolean }
  readonly next: string | null
}

const start = () => new Chain(BUILT_IN_CONTRACTS, genesisOf({ replicas: VIEW }))

async function resolve(chain: Chain, name: string, page: object = {}): Promise<Resolved> {
  const answer = await chain.ask('identity.did', { id: didOf(name), ...page })
  if (!answer.ok) throw new Error(answer.code)
  return answer.value as unknown as Resolved
}

const enroll = (chain: Chain, name: string, keyType: string, publicKey: string) =>
  chain.send('identity.enroll', { from: 'maker', args: { name, keyType, publicKey, kind: 'client' } }).code

const names = ({ didDocument }: Resolved) => didDocument.verificationMethod.map(({ id }) => id.split('#')[1])

describe("an organization's DID", () => {
  it('resolves to a document with the keys of its members', async () => {
    const { didDocument, didDocumentMetadata, next } = await resolve(start(), 'maker')
    const id = didOf('maker')
    expect(didDocument).toEqual({
      '@context': ['https://www.w3.org/ns/did/v1', 'https://w3id.org/security/multikey/v1'],
      id,
      controller: id,
      verificationMethod: ['admin', 'operator'].map((name) => ({
        id: `${id}#${name}`,
        type: 'Multikey',
        controller: id,
        publicKeyMultibase: expect.stringMatching(/^zDna/),
      })),
      authentication: [`${id}#admin`, `${id}#operator`],
      assertionMethod: [`${id}#admin`, `${id}#operator`],
    })
    expect([didDocumentMetadata, next]).toEqual([{ deactivated: false }, null])
  })

  it('resolves to a document that omits retired members', async () => {
    const chain = start()
    chain.send('identity.retire', { from: 'maker', args: { name: 'operator' } })
    expect(names(await resolve(chain, 'maker'))).toEqual(['admin'])
  })

  it('resolves to a document whose keys can be read in pages', async () => {
    const chain = start()
    const first = await resolve(chain, 'maker', { limit: 1 })
    expect([names(first), first.next]).toEqual([['admin'], 'admin'])
    const second = await resolve(chain, 'maker', { limit: 2, after: first.next })
    expect([names(second), second.next]).toEqual([['operator'], null])
  })

  it("is deactivated after the organization is expelled, as are its members' DIDs", async () => {
    const chain = start()
    const changes = [{ kind: 'expel', organization: 'grid' }]
    chain.send('governance.propose', { from: 'ptb', args: { title: 'x', changes, expiresMs: chain.timeMs + 100_000 } })
    for (const from of ['ptb', 'inmetro']) chain.send('governance.vote', { from, args: { proposal: 0, approve: true } })
    for (const name of ['grid', 'grid:admin']) {
      const { didDocument, didDocumentMetadata } = await resolve(chain, name)
      expect(didDocument).toMatchObject({ verificationMethod: [], authentication: [], assertionMethod: [] })
      expect(didDocumentMetadata).toEqual({ deactivated: true })
    }
  })
})

describe("a member's DID", () => {
  it.each(KNOWN)("resolves to a document with the member's %s key in Multikey format", async (keyType, multikey) => {
    const chain = start()
    const { compressed } = parsePublicKey(`did:key:${multikey}`) as PublicKey
    expect(enroll(chain, 'known', keyType, compressed)).toBe('')
    const { didDocument } = await resolve(chain, 'maker:known')
    const id = didOf('maker:known')
    expect(didDocument).toMatchObject({
      id,
      controller: didOf('maker'),
      verificationMethod: [{ id: `${id}#known`, type: 'Multikey', controller: id, publicKeyMultibase: multikey }],
    })
  })

  it('resolves to the new key after a rotation', async () => {
    const chain = start()
    const [[, multikey]] = KNOWN
    const { compressed: publicKey } = parsePublicKey(`did:key:${multikey}`) as PublicKey
    enroll(chain, 'robot', 'ed25519', ed25519Key(90))
    chain.send('identity.rotate', { from: 'maker', args: { name: 'robot', keyType: 'ed25519', publicKey } })
    const { didDocument } = await resolve(chain, 'maker:robot')
    expect(didDocument.verificationMethod.map((it) => it.publicKeyMultibase)).toEqual([multikey])
  })

  it('is deactivated, and lists no key, after the member is retired', async () => {
    const chain = start()
    chain.send('identity.retire', { from: 'maker', args: { name: 'operator' } })
    expect(await resolve(chain, 'maker:operator')).toMatchObject({
      didDocument: { verificationMethod: [] },
      didDocumentMetadata: { deactivated: true },
    })
  })
})

describe('an invalid DID', () => {
  it.each([
    ['another method', 'did:web:example.org'],
    ['another network', `did:etalon:${'0'.repeat(64)}:maker`],
    ['a missing organization', didOf('')],
    ['an organization in upper case', didOf('Maker')],
    ['a name that is too long', didOf('m'.repeat(65))],
    ['a member name that is too long', didOf(`m:${'m'.repeat(65)}`)],
    ['an extra part', didOf('maker:admin:key')],
    ['a DID URL with a fragment', didOf('maker#admin')],
    ['a DID URL with a path', didOf('maker/admin')],
    ['a percent-encoded name', didOf('maker%2E')],
    ['a line break at the end', `${didOf('maker')}\n`],
  ])('is refused: %s', async (_, id) => {
    expect(await start().ask('identity.did', { id })).toMatchObject({ ok: false, code: 'identity/bad-did' })
  })

  it('fails argument validation if it exceeds the maximum length', async () => {
    const id = didOf(`${'m'.repeat(64)}:${'m'.repeat(64)}`)
    expect(await start().ask('identity.did', { id })).toMatchObject({ code: 'identity/unknown-organization' })
    expect(await start().ask('identity.did', { id: `${id}m` })).toMatchObject({ code: 'runtime/invalid-arguments' })
  })
})
