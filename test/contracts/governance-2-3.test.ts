import { describe, expect, it } from 'vitest'
import { toHex, utf8 } from '../../src/base/bytes.ts'
import { ed25519Signer, p256Signer } from '../../src/client/keys.ts'
import { BUILT_IN_CONTRACTS, foundingVersions } from '../../src/contracts/index.ts'
import { Chain, ed25519Key, genesisOf, VIEW } from './support.ts'

const start = (governance = '2.3.0') =>
  new Chain(BUILT_IN_CONTRACTS, genesisOf({ replicas: VIEW, contracts: { ...foundingVersions(), governance } }))

describe.each([ed25519Signer, p256Signer].map((it) => it(new Uint8Array(32).fill(7))))(
  'V3: admitting an organization ($keyType admin key)',
  ({ keyType, publicKey, sign }) => {
    const key = { keyType, publicKey }
    const other = { name: 'squatter', keyType: 'ed25519', publicKey: ed25519Key(90) }
    const ofGrid = (chain: Chain, method: string, args: object) =>
      chain.send(`identity.${method}`, { from: 'grid', args }).code
    const squat = (chain: Chain) =>
      expect(ofGrid(chain, 'enroll', { name: 'squatter', kind: 'admin', ...key })).toBe('')

    async function propose(chain: Chain, signedFor?: string) {
      const possession =
        signedFor && toHex(await sign(utf8(`etalon governance admission 1\n${signedFor}\n${publicKey}`)))
      const change = {
        kind: 'admit',
        organization: 'late',
        name: 'Late',
        roles: [],
        admin: { name: 'admin', ...key },
        possession,
      }
      return chain.send('governance.propose', {
        from: 'maker',
        args: { title: 't', changes: [change], expiresMs: chain.timeMs + 1e6 },
      }).code
    }

    const vote = (chain: Chain) =>
      ['inmetro', 'ptb'].map(
        (from) => chain.send('governance.vote', { from, args: { proposal: 0, approve: true } }).value.status,
      )[1]

    it.each(['before', 'after', 'and retired', 'and rotated'])(
      'succeeds even if another organization has enrolled the same key (case: enrolled %s)',
      async (when) => {
        const chain = start()
        const admins = async () =>
          ((await chain.ask('identity.organization', { id: 'grid' })) as { value: { admins: number } }).value.admins
        const before = await admins()
        if (when === 'before') squat(chain)
        expect(await propose(chain, 'late')).toBe('')
        if (when !== 'before') squat(chain)
        if (when === 'and retired') expect(ofGrid(chain, 'retire', { name: 'squatter' })).toBe('')
        if (when === 'and rotated') expect(ofGrid(chain, 'rotate', other)).toBe('')
        expect(vote(chain)).toBe('approved')

        // The admission has retired the squatter, unless it had already rotated to another key.
        expect(ofGrid(chain, 'retire', { name: 'squatter' })).toBe(
          when === 'and rotated' ? '' : 'identity/already-retired',
        )
        expect(await admins()).toBe(before)
        const call = {
          authentication: { mode: 'signed' as const, ...key },
          args: { ...other, publicKey: ed25519Key(91), kind: 'client' },
        }
        expect(chain.send('identity.enroll', { ...call, from: 'grid' }).code).not.toBe('')
        expect(chain.send('identity.enroll', { ...call, from: 'late' }).code).toBe('')
      },
    )

    it('fails if the proof of possession was signed for another organization, or if there is no proof and the key is taken', async () => {
      const chain = start()
      expect(await propose(chain, 'another')).toBe('governance/bad-key')
      expect(await propose(chain)).toBe('')
      squat(chain)
      expect(vote(chain)).toBe('void')
    })

    it('is refused by governance 2.2.0 if the proposal includes a proof of possession', async () => {
      expect(await propose(start('2.2.0'), 'late')).toBe('runtime/invalid-arguments')
    })
  },
)
