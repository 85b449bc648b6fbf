import { type ContractDeclaration, readCodeFile } from '../../../src/contracts/code/code-file.ts'
import type { Deployment } from '../../../src/contracts/governance/code/records.ts'
import type { Takeover } from '../../../src/contracts/governance/organizations/records.ts'
import { takeoverStatement } from '../../../src/protocol/codec/key-statement.ts'
import type { TestKey } from '../../contracts/pki-support.ts'
import type { Call, Driver } from '../driver.ts'
import { contractFile, uploadDrafter, uploads } from './code.ts'
import { call, enact, keyAt, memberSignature, proposal, VOTERS } from './network.ts'
import { type Drafter, type Repertoire, sha256, type World } from './world.ts'

/** What governance has from version 2.4.0 on. */

const NAMES = ['counter', 'meter-log', 'tally']
const FILES = NAMES.flatMap((name) => [0, 1, 2, 3].map((minor) => contractFile(name, `1.${minor}.0`)))
export const DELAY_MS = 10_000

export function deployment(file: string): object {
  const { name: contract, version } = readCodeFile(file) as ContractDeclaration
  return { kind: 'code', contract, version, code: sha256(file) }
}

export const retirement = (contract: string): object => ({ kind: 'retire', contract })

export function replacement(organization: string, key: TestKey, delayMs = DELAY_MS) {
  const admin = { name: 'admin', keyType: key.curve, publicKey: key.compressed }
  const possession = memberSignature(key, takeoverStatement(organization, admin))
  return { kind: 'replace-admin', organization, admin, possession, delayMs }
}

export const takeoversOf = (driver: Driver): readonly Takeover[] => driver.get<Takeover[]>('governance/takeovers') ?? []

/** Returns the call with which a replica retires members of an organization that waits for a new admin. */
export function retireKeys(driver: Driver, from: string, organization: string, members: string[], isLast = true): Call {
  const id = takeoversOf(driver).find((it) => it.organization === organization)?.proposal ?? 0
  return { ...call('governance.retireKeys', from, { organization, proposal: id, members, isLast }), client: 'replica' }
}

/** Proposes changes, and returns that call with the votes of a quorum. Any of them may be refused. */
export function decision(driver: Driver, changes: readonly object[], earlier = 0): Call[] {
  const id = (driver.get<{ proposals: number }>('governance/register')?.proposals ?? 0) + earlier
  const votes = VOTERS.slice(0, 3).map((from) => call('governance.vote', from, { proposal: id, approve: true }))
  return [proposal(driver, changes), ...votes]
}

function someFile(world: World): string {
  const uploaded = FILES.filter((file) => world.driver.get(`governance/code/${sha256(file)}`) !== undefined)
  return world.pick(uploaded.length > 0 && world.chance(0.9) ? uploaded : FILES)
}

/** Only one founder ever loses its keys, because other calls need those of the rest. */
const someOwner = (world: World): string => world.mostly('taxi', 'nobody')

export const LATER_CHANGES: readonly ((world: World) => object)[] = [
  (world) => deployment(someFile(world)),
  (world) => deployment(someFile(world)),
  (world) => retirement(world.mostly(world.pick(NAMES), 'pki')),
  (world) => ({ kind: 'cancel-switch', contract: world.mostly('absent', 'tally') }),
  (world) => replacement(someOwner(world), world.key(world.pick(['ed25519', 'p256'] as const))),
  (world) => ({ kind: 'keep-admins', organization: someOwner(world) }),
]

const draftRetireKeys: Drafter = (world) => {
  const [takeover] = takeoversOf(world.driver)
  if (takeover === undefined) return undefined
  const members = world.mostly(['admin', 'operator'], ['operator'], ['nobody'], [])
  const { from, args } = retireKeys(world.driver, world.pick(VOTERS), takeover.organization, members, world.chance(0.8))
  return { from, client: 'replica', args: args as object, edgeMs: takeover.dueMs }
}

export const DEPLOYING: Repertoire = {
  methods: {
    upload: [4, uploadDrafter('governance', ['lab', 'maker'], FILES)],
    retireKeys: [2, draftRetireKeys],
  },
  queries: {
    code: (world) => ({ code: sha256(someFile(world)) }),
    deployments: (world) => ({ contract: world.pick(NAMES) }),
  },
}

/** Deploys, calls, replaces and retires code, and then replaces an admin. Single calls seldom get that far. */
export async function runDeployments(world: World, rounds: number): Promise<void> {
  const { driver } = world
  for (let round = 0; round < rounds; round++) {
    const name = world.pick(NAMES)
    const file = contractFile(name, `2.${round}.0`, { genesis: world.chance(0.7) })
    const last = driver.get<Deployment[]>(`governance/deployments/${name}`)?.at(-1)
    const change = last?.code && world.chance(0.3) ? retirement(name) : deployment(file)
    const calls = NAMES.map((it) => call(`${it}.call`, world.organization(), {}))
    await driver.must(...uploads('governance', world.organization(), file, world.between(1, 3)))
    await driver.block([...decision(driver, [change]), ...calls])
    await driver.ask(`${name}.ask`)
    await driver.block(calls)
    await driver.ask('governance.code', { code: sha256(file) })
    await driver.ask('governance.deployments', { contract: name })
  }
  await enact(driver, replacement('oil', keyAt('p256', 4_000 + world.below(9))))
  driver.timeMs += DELAY_MS
  await driver.must(retireKeys(driver, 'ptb', 'oil', ['admin', 'operator']), retireKeys(driver, 'grid', 'oil', []))
  await driver.ask('identity.members', { organization: 'oil' })
}
