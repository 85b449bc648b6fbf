import { RESERVED_SUSPENSIONS_MAX } from '../../src/contracts/pki/retired/suspensions.ts'
import type { Role } from '../../src/protocol/types/index.ts'
import { LifeChain } from './pki-life-chain.ts'
import { testKey } from './pki-support.ts'
import type { Result } from './support.ts'

const ADDED: Readonly<Record<string, readonly Role[]>> = {
  watch: ['surveillance'],
  office: ['surveillance'],
  mixed: ['surveillance', 'manufacturer'],
  both: ['surveillance', 'notified-body'],
}

/** The methods that pki 2.3.0 opens to market surveillance, with the arguments that they need. */
export const OPENED = { resume: {}, setVerification: {}, renewSeal: { seals: ['S-9'] } }

/** A chain with the instrument `station`, and with organizations that have the role `surveillance`. */
export class RecallChain extends LifeChain {
  constructor(version = '2.3.0') {
    super(version, ADDED)
  }

  reserve(from: string, args: object = {}): Result {
    return this.suspend('station', { reserved: true, ...args }, from)
  }

  lift(from: string, args: object = {}): Result {
    return this.resume('station', args, from)
  }
}

function refused(call: string, code: string, produce: (chain: RecallChain) => Result) {
  return [`pki.${call} pki/${code}`, () => produce(new RecallChain()).code] as const
}

/** Produces each refusal that pki 2.3.0 adds. */
export const RECALL_CASES: Readonly<Record<string, () => string | Promise<string>>> = Object.fromEntries([
  ...Object.entries(OPENED).map(([method, args]) =>
    refused(method, 'own-instrument', (chain) => {
      chain.register('own', testKey('p256', 904), {}, 'mixed')
      return chain.life(method, 'mixed', { ...args, instrument: 'own' })
    }),
  ),
  refused('resume', 'suspension-reserved', (chain) => {
    chain.reserve('watch')
    return chain.lift('body')
  }),
  refused('suspend', 'too-many-suspensions', (chain) => {
    for (let i = 0; i < RESERVED_SUSPENSIONS_MAX; i++)
      chain.reserve(Object.keys(ADDED)[i % 4] ?? '', i < 4 ? {} : { key: 1 })
    return chain.reserve('body')
  }),
  [
    'pki.byApproval pki/unknown-approval',
    async () => {
      const answer = await new RecallChain().ask('pki.byApproval', { approval: 'none' })
      return answer.ok ? '' : answer.code
    },
  ],
])
