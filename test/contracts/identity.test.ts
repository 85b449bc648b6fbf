import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { BUILT_IN_CONTRACTS, createRuntime } from '../../src/contracts/index.ts'
import type { Genesis, GenesisOrganization } from '../../src/protocol/types/index.ts'
import { Chain, genesisOf, p256Key } from './support.ts'

const ED25519 = 'd75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a'

describe('the genesis state', () => {
  it('contains organizations, members and their public keys, sorted by state key', () => {
    const changes = new Chain().runtime.genesisState()
    const keys = changes.map(({ key }) => key)
    expect(keys).toEqual([...keys].sort())
    expect(keys.filter((key) => key.startsWith('identity/organizations/'))).toHaveLength(6)
    expect(keys.filter((key) => key.startsWith('identity/members/'))).toHaveLength(12)
    expect(keys.filter((key) => key.startsWith('identity/keys/'))).toHaveLength(12)
  })

  const [first, second] = genesisOf().organizations as [GenesisOrganization, GenesisOrganization]
  const [admin] = first.members as [GenesisOrganization['members'][number]]
  const withMember = (change: object) => [{ ...first, members: [admin, { ...admin, name: 'x', ...change }] }]
  it.each<[string, readonly object[]]>([
    ['a duplicate organization', [first, { ...second, id: first.id }]],
    ['a key in two organizations', [first, { ...second, members: first.members }]],
    ['a duplicate member', withMember({ name: 'admin', publicKey: p256Key(9).compressed })],
    ['no admin', [{ ...first, members: [{ ...admin, kind: 'operator' }] }]],
    ['an id with a slash', [{ ...first, id: 'a/b' }]],
    ['a name with a slash', withMember({ name: 'a/b', publicKey: p256Key(9).compressed })],
    ['an unknown role', [{ ...first, roles: ['king'] }]],
    ['a key that is not a point', withMember({ publicKey: '07'.repeat(33) })],
    ['a key of small order', withMember({ keyType: 'ed25519', publicKey: `01${'00'.repeat(31)}` })],
    ['a key in upper case', withMember({ keyType: 'ed25519', publicKey: ED25519.toUpperCase() })],
  ])('is refused if it has %s', (_, organizations) => {
    const genesis = genesisOf({ organizations: organizations as Genesis['organizations'] })
    const runtime = createRuntime({ contracts: BUILT_IN_CONTRACTS, suite: nativeSuite, genesis })
    expect(() => runtime.genesisState()).toThrow(expect.objectContaining({ code: 'identity/bad-genesis' }))
  })
})

describe('identity.enroll and identity.retire', () => {
  const enroll = (chain: Chain, args: object, kind?: 'operator') =>
    chain.send('identity.enroll', {
      from: 'maker',
      ...(kind === undefined ? {} : { kind }),
      args: { name: 'robot', keyType: 'ed25519', publicKey: ED25519, kind: 'operator', ...args },
    })

  it('let an admin enroll a key as a new member of the organization', async () => {
    const chain = new Chain()
    const { value, events } = enroll(chain, {})
    expect(value).toEqual({ organization: 'maker', name: 'robot' })
    expect(events).toEqual([
      {
        name: 'identity/enrolled',
        data: {
          organization: 'maker',
          name: 'robot',
          kind: 'operator',
          keyType: 'ed25519',
          publicKey: ED25519,
          by: 'admin',
        },
      },
    ])
    expect(await chain.ask('identity.member', { organization: 'maker', name: 'robot' })).toEqual({
      ok: true,
      value: {
        organization: 'maker',
        name: 'robot',
        kind: 'operator',
        keyType: 'ed25519',
        publicKey: ED25519,
        enrolled: { height: 1, timeMs: 2_000 },
        retired: null,
      },
    })
  })

  it("require an admin's signature", () => {
    const chain = new Chain()
    expect(enroll(chain, {}, 'operator').code).toBe('identity/not-authorized')
    const retirement = { from: 'maker', args: { name: 'operator' } }
    expect(chain.send('identity.retire', { ...retirement, kind: 'operator' }).code).toBe('identity/not-authorized')
    expect(chain.send('identity.retire', { ...retirement, client: 'admin' }).code).toBe('runtime/signature-required')
    const args = { name: 'robot', keyType: 'ed25519', publicKey: ED25519, kind: 'client' }
    expect(chain.send('identity.enroll', { from: 'maker', client: 'admin', args }).code).toBe(
      'runtime/signature-required',
    )
  })

  it('refuse to reuse a member name or a key, even after the member is retired', () => {
    const chain = new Chain()
    enroll(chain, {})
    chain.send('identity.retire', { from: 'maker', args: { name: 'robot' } })
    expect(enroll(chain, { publicKey: `${ED25519.slice(0, -2)}00` }).code).toBe('identity/name-taken')
    expect(enroll(chain, { name: 'robot-2' }).code).toBe('identity/key-taken')
    const grid = { name: 'robot', keyType: 'ed25519', publicKey: ED25519, kind: 'client' }
    expect(chain.send('identity.enroll', { from: 'grid', args: grid }).code).toBe('identity/key-taken')
  })

  it("let an admin retire the organization's members, but not its last admin", async () => {
    const chain = new Chain()
    expect(chain.send('identity.retire', { from: 'maker', args: { name: 'operator' } }).code).toBe('')
    expect(
      chain.send('pki.endorse', { from: 'maker', kind: 'operator', args: { instrument: 'm' } }).receipt.detail,
    ).toBe('the key of operator of maker is retired')
    expect(chain.send('identity.retire', { from: 'maker', args: { name: 'admin' } }).code).toBe('identity/last-admin')
    expect(await chain.ask('identity.member', { organization: 'maker', name: 'operator' })).toMatchObject({
      value: { retired: { height: 1, timeMs: 2_000 } },
    })
  })

  it('allow an admin to be retired if another admin remains', async () => {
    const [maker] = genesisOf().organizations.filter(({ id }) => id === 'maker')
    if (maker === undefined) throw new Error('no maker')
    const second = { name: 'second', keyType: 'p256', publicKey: p256Key(8).compressed, kind: 'admin' } as const
    const chain = new Chain(
      BUILT_IN_CONTRACTS,
      genesisOf({ organizations: [{ ...maker, members: [...maker.members, second] }] }),
    )
    expect(chain.send('identity.retire', { from: 'maker', args: { name: 'second' } }).code).toBe('')
    expect(await chain.ask('identity.organization', { id: 'maker' })).toMatchObject({ value: { admins: 1 } })
    expect(chain.send('identity.retire', { from: 'maker', args: { name: 'admin' } }).code).toBe('identity/last-admin')
  })
})

describe('identity queries', () => {
  it('list organizations and members in pages', async () => {
    const chain = new Chain()
    const ids = async (args: object) => {
      const answer = await chain.ask('identity.organizations', args)
      return answer.ok ? (answer.value as readonly { id: string }[]).map(({ id }) => id) : answer.code
    }
    expect(await ids({ limit: 2 })).toEqual(['body', 'grid'])
    expect(await ids({ limit: 2, after: 'grid' })).toEqual(['inmetro', 'maker'])
    expect(await ids({})).toHaveLength(6)
    expect(await ids({ limit: 101 })).toBe('runtime/invalid-arguments')
    expect(await chain.ask('identity.members', { organization: 'grid', after: 'admin' })).toMatchObject({
      ok: true,
      value: [{ name: 'operator', kind: 'operator' }],
    })
  })
})
