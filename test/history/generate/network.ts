import type { KeyCurve } from '../../../src/metrology/formats/frozen/public-key.ts'
import type { Genesis, Role } from '../../../src/protocol/types/index.ts'
import { type TestKey, testKey } from '../../contracts/pki-support.ts'
import { remembered } from '../../support/remembered.ts'
import type { Call, Driver } from '../driver.ts'

/** The network of generated calls and scenarios. All its keys are throw-away keys, derived from small numbers. */

const KEYS = new Map<string, TestKey>()

const derived = remembered((name: string): TestKey => {
  const [curve, seed] = name.split(' ')
  const key = testKey(curve as KeyCurve, Number(seed))
  KEYS.set(key.key, key).set(key.compressed, key)
  return key
})

export const keyAt = (curve: KeyCurve, seed: number): TestKey => derived(`${curve} ${seed}`)

/** Returns the signer of a public key, or a stranger's. */
export const signerOf = (publicKey = ''): TestKey => KEYS.get(publicKey) ?? keyAt('p256', 0)

export const hexSignature = (key: TestKey, text: string): string =>
  Buffer.from(key.signRaw(Buffer.from(text))).toString('hex')

export const P256_ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n

/** Signs as a member. A signature of P-256 has two forms, of which only that with the low `s` counts. */
export function memberSignature(key: TestKey, text: string, form: 'low' | 'high' = 'low'): string {
  const signature = hexSignature(key, text)
  const s = BigInt(`0x${signature.slice(64)}`)
  if (key.curve !== 'p256' || s <= P256_ORDER / 2n === (form === 'low')) return signature
  return signature.slice(0, 64) + (P256_ORDER - s).toString(16).padStart(64, '0')
}

export const ORGANIZATIONS: Readonly<Record<string, readonly Role[]>> = {
  inmetro: ['nmi'],
  ptb: ['nmi', 'notified-body'],
  body: ['notified-body'],
  grid: ['utility', 'owner'],
  lab: ['laboratory'],
  maker: ['manufacturer'],
  rival: ['manufacturer', 'notified-body', 'owner', 'enroller'],
  oil: ['owner'],
  watch: ['surveillance'],
  club: ['enroller'],
  fleet: ['enroller'],
  taxi: ['enroller'],
}

export const VOTERS = ['inmetro', 'ptb', 'body', 'grid']
export const DAY_MS = 86_400_000

export function genesisWith(endorsements: number, organizations = ORGANIZATIONS, voters = VOTERS): Genesis {
  return {
    format: 'etalon-genesis-1',
    network: 'history',
    createdMs: Date.UTC(2026, 2, 1),
    organizations: Object.entries(organizations).map(([id, roles], index) => ({
      id,
      name: `${id}, a test organization`,
      roles,
      members: [
        { name: 'admin', kind: 'admin', keyType: 'ed25519', publicKey: keyAt('ed25519', 100 + index).key },
        { name: 'operator', kind: 'operator', keyType: 'p256', publicKey: keyAt('p256', 300 + index).compressed },
      ],
    })),
    replicas: voters.map((organization, id) => ({
      id,
      organization,
      consensusKey: keyAt('ed25519', 500 + id).key,
      peerId: `peer${id}`,
      addresses: [],
    })),
    parameters: {
      window: 4,
      dedupWindowMs: 60_000,
      clockDriftMsMax: 5_000,
      endorsements,
      proposalTransactionsMax: 2_048,
      proposalBytesMax: 2 * 1024 * 1024,
      proposalCostMax: 4_096,
    },
  }
}

export const call = (method: string, from: string, args: unknown): Call => ({ method, from, args })

export const proposal = (driver: Driver, changes: readonly object[], from = 'inmetro'): Call =>
  call('governance.propose', from, { title: 'a change', changes, expiresMs: driver.timeMs + DAY_MS })

/** Proposes changes and approves them, in one block. */
export async function enact(driver: Driver, ...changes: readonly object[]): Promise<void> {
  const id = driver.get<{ proposals: number }>('governance/register')?.proposals
  const votes = VOTERS.slice(0, 3).map((from) => call('governance.vote', from, { proposal: id, approve: true }))
  await driver.must(proposal(driver, changes), ...votes)
}

/** Returns the settings that are in force. */
export function settingsOf<T = Record<string, number>>(driver: Driver, contract: string): T {
  const defaults = driver.build.BUILT_IN_CONTRACTS.find(({ name }) => name === contract)?.settings?.defaults
  return driver.get<{ values: T }>(`governance/parameters/${contract}`)?.values ?? (defaults as T)
}

export const settingsChange = (driver: Driver, contract: string, changed: object): object => ({
  kind: 'parameters',
  contract,
  values: JSON.stringify({ ...settingsOf(driver, contract), ...changed }),
})
