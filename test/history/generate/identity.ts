import type { MemberRecord, OrganizationRecord } from '../../../src/contracts/identity/records.ts'
import type { Repertoire, World } from './world.ts'

export function memberKey(world: World): { keyType: string; publicKey: string } {
  const { curve, compressed } = world.key(world.pick(['ed25519', 'p256'] as const))
  return { keyType: world.chance(0.05) ? 'p256' : curve, publicKey: world.chance(0.05) ? '00'.repeat(32) : compressed }
}

const someMember = (world: World) => world.some<MemberRecord>('identity/members', ({ retired }) => retired === null)

export const IDENTITY: Repertoire = {
  methods: {
    enroll: [
      4,
      (world) => ({
        args: { name: world.name('robot'), ...memberKey(world), kind: world.pick(['admin', 'operator', 'client']) },
      }),
    ],
    retire: [
      2,
      (world) => {
        const member = someMember(world)
        if (member === undefined) return undefined
        const { organization, name } = member
        const { admins } = world.driver.get(`identity/organizations/${organization}`) as OrganizationRecord
        // Most calls are sent by the member `admin`, so it is drawn only when it cannot be retired.
        return name !== 'admin' || admins === 1 ? { from: organization, args: { name } } : undefined
      },
    ],
    limit: [
      2,
      (world) => {
        const member = someMember(world)
        const allow = world.pick([['*'], ['*'], [], ['logbook.*', 'identity.rotate']])
        return member && { from: member.organization, args: { name: member.name, allow } }
      },
    ],
    rotate: [
      2,
      (world) => {
        const it = someMember(world)
        if (it === undefined) return undefined
        const member = world.pick(['admin', 'operator', it.name])
        return { from: it.organization, member, args: { name: it.name, ...memberKey(world) } }
      },
    ],
  },
  queries: {
    organization: (world) => ({ id: world.idOf('identity/organizations', 'id') }),
    organizations: (world) => world.page(world.organization()),
    member: (world) => ({ organization: world.organization(), name: world.idOf('identity/members', 'name') }),
    members: (world) => ({ organization: world.idOf('identity/organizations', 'id'), ...world.page('admin') }),
    did(world) {
      const network = world.mostly(Buffer.from(world.driver.machine.networkId).toString('hex'), world.hash())
      const { organization, name } = world.some<MemberRecord>('identity/members') ?? {}
      return { id: `did:etalon:${network}:${organization}${world.pick(['', `:${name}`])}`, ...world.page('admin') }
    },
    audit: (world) => world.page(world.below(20)),
  },
}
