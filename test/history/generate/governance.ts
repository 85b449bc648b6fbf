import type * as records from '../../../src/contracts/governance/records.ts'
import { admissionStatement, keyStatement } from '../../../src/protocol/codec/key-statement.ts'
import { readyStatement } from '../../../src/protocol/codec/ready-statement.ts'
import { ROLES } from '../../../src/protocol/types/index.ts'
import type { Driver } from '../driver.ts'
import { DEPLOYING, LATER_CHANGES } from './deployments.ts'
import { memberKey } from './identity.ts'
import { mutatedValue } from './mutate.ts'
import { DAY_MS, hexSignature, memberSignature, ORGANIZATIONS, settingsOf, signerOf } from './network.ts'
import type { Drafter, Repertoire, World } from './world.ts'

export function replicasOf({ driver }: World): readonly records.ReplicaRecord[] {
  const id = `${driver.get<records.RegisterRecord>('governance/register')?.view}`.padStart(8, '0')
  return driver.get<records.ViewRecord>(`governance/views/${id}`)?.replicas ?? []
}

/** Returns an organization that votes admitted. The founders keep their rights, because other calls need them. */
const newcomer = (world: World): string => {
  const id = world.idOf('identity/organizations', 'id')
  return id in ORGANIZATIONS ? 'nobody' : id
}

const roles = (world: World): string[] => world.several(0, 3, () => world.pick(ROLES))

function settings(world: World): object {
  const contract = world.mostly(world.pick(['fuel', 'fuel', 'pki', 'privacy']), 'logbook', 'nothing')
  const schema = world.driver.build.BUILT_IN_CONTRACTS.find(({ name }) => name === contract)?.settings?.schema
  const values = mutatedValue(world, schema ?? {}, settingsOf(world.driver, contract))
  return { kind: 'parameters', contract, values: JSON.stringify(values) ?? '{}' }
}

/** Whether an admission may prove the possession of its key. A genesis that names no version means the first one. */
export const provesAdmissions = ({ versions }: Driver): boolean => (versions.governance ?? '2.2.0') !== '2.2.0'

function admission(world: World): object {
  const [organization, name, granted, key] = [world.name('late'), world.text(), roles(world), memberKey(world)]
  const change = { kind: 'admit', organization, name, roles: granted, admin: { name: 'admin', ...key } }
  if (!provesAdmissions(world.driver)) return change
  const statement = admissionStatement(world.mostly(organization, 'other'), key.publicKey)
  return { ...change, possession: world.maybe(0.7, memberSignature(signerOf(key.publicKey), statement)) }
}

const CHANGES: readonly ((world: World) => object)[] = [
  settings,
  settings,
  (world) => ({
    kind: 'add',
    organization: world.idOf('identity/organizations', 'id'),
    consensusKey: world.key('ed25519').key,
    peerId: world.name('peer').replace('-', ''),
    addresses: world.several(0, 2, (index) => `/dns/replica.example/tcp/${index}`),
  }),
  (world) => ({ kind: 'remove', replica: world.mostly(world.pick(replicasOf(world)).id, 99) }),
  (world) => ({ kind: 'rotate', replica: world.pick(replicasOf(world)).id, consensusKey: world.key('ed25519').key }),
  (world) => ({
    kind: 'bounds',
    transactionsMax: world.maybe(0.4, world.pick([2_048, 512])),
    bytesMax: world.maybe(0.4, world.pick([2 ** 21, 2 ** 20])),
    costMax: world.maybe(0.4, world.pick([4_096, 5_000])),
  }),
  admission,
  (world) => ({ kind: 'expel', organization: newcomer(world) }),
  (world) => ({ kind: 'roles', organization: newcomer(world), roles: roles(world) }),
  // A version that a build lacks would stop it, so this contract is one that no network has.
  (world) => ({
    kind: 'contract',
    contract: 'absent',
    version: `1.${world.below(9)}.0`,
    code: world.hash(),
    from: world.driver.height + world.below(40),
  }),
]

/** Whether governance has settings and guards takeovers, which it does from version 2.5.0 on. */
export const guardsTakeovers = ({ versions }: Driver): boolean =>
  !['2.2.0', '2.3.0', '2.4.0'].includes(versions.governance ?? '2.2.0')

/** Returns a switch to an older governance that no history reaches. */
export function switchBack({ build, height }: Driver, version: string): object {
  const older = build.BUILT_IN_CONTRACTS.find((it) => it.name === 'governance' && it.version === version)
  const code = older && build.codeHashOf(older, build.suite)
  return { kind: 'contract', contract: 'governance', version, code, from: height + 1_000_000 }
}

const GUARDED_CHANGES: readonly ((world: World) => object)[] = [
  (world) => switchBack(world.driver, world.pick(['2.3.0', '2.4.0'])),
  () => ({ kind: 'cancel-switch', contract: 'governance' }),
  (world) => {
    const values = JSON.stringify({ dailyBytesMax: world.mostly(world.near(65_536), 0) })
    return { kind: 'parameters', contract: 'governance', values }
  },
  (world) => {
    const peerId = world.pick(['a', 'b', 'c'])
    const vote = world.pick([{ addObserver: { organization: 'lab', peerId } }, { removeObserver: { peerId } }])
    return { kind: 'parameters', contract: 'governance', values: JSON.stringify(vote) }
  },
]

function someChange(world: World): object {
  if (guardsTakeovers(world.driver)) return world.pick([...CHANGES, ...LATER_CHANGES, ...GUARDED_CHANGES])(world)
  const deploys = provesAdmissions(world.driver) && world.driver.versions.governance !== '2.3.0'
  return world.pick(deploys ? [...CHANGES, ...LATER_CHANGES] : CHANGES)(world)
}

const openProposal = (world: World) =>
  world.some<records.ProposalRecord>(
    'governance/proposals',
    ({ status, expiresMs }) => status === 'open' && expiresMs >= world.timeMs,
  )

const vote: Drafter = (world) => {
  const proposal = openProposal(world)
  if (proposal === undefined) return undefined
  const voters = replicasOf(world).map(({ organization }) => organization)
  const from = voters.find((it) => ![...proposal.approvals, ...proposal.rejections].includes(it))
  const args = { proposal: proposal.id, approve: world.chance(0.85) }
  return { from: world.mostly(from, world.pick(voters)), args, edgeMs: proposal.expiresMs }
}

const ready: Drafter = (world) => {
  const candidates = world.driver.get<records.CandidatesRecord>('governance/candidates') ?? []
  if (candidates.length === 0) return undefined
  const { id, consensusKey } = world.pick(candidates).replica
  const timeMs = world.mostly(world.timeMs - 1_000, world.near(world.timeMs), world.near(world.timeMs - 60_000))
  const said = { replica: id, height: world.driver.height + world.mostly(0, 1, -3), timeMs, header: world.hash() }
  return { client: 'replica', args: { ...said, signature: hexSignature(signerOf(consensusKey), readyStatement(said)) } }
}

export const GOVERNANCE: Repertoire = {
  methods: {
    propose: [
      6,
      (world) => ({
        args: {
          title: world.text(),
          changes: world.several(1, world.mostly(1, 3), () => someChange(world)),
          expiresMs: world.chance(0.1) ? world.near(world.timeMs + 90 * DAY_MS) : world.future(),
        },
      }),
    ],
    vote: [12, vote],
    withdraw: [
      1,
      (world) => {
        const proposal = openProposal(world)
        return proposal && { from: proposal.organization, args: { proposal: proposal.id } }
      },
    ],
    announceKey: [
      1,
      (world) => {
        const { id, organization } = world.pick(replicasOf(world))
        const key = world.key('ed25519')
        const signature = hexSignature(key, keyStatement(world.mostly(id, id + 1), key.key))
        return { from: organization, client: 'replica', args: { consensusKey: key.key, signature } }
      },
    ],
    ready: [3, ready],
    ...DEPLOYING.methods,
  },
  queries: {
    view: (world) => ({ id: world.maybe(0.5, world.below(5)) }),
    views: (world) => world.page(world.below(3)),
    proposal: (world) => ({ id: world.below(20) }),
    proposals: (world) => world.page(world.below(20)),
    candidates: () => ({}),
    parameters: (world) => ({ contract: world.pick(['fuel', 'pki', 'privacy', 'logbook']) }),
    versions: (world) => ({ contract: world.mostly('absent', 'pki') }),
    audit: (world) => world.page(world.below(50)),
    ...DEPLOYING.queries,
  },
}
