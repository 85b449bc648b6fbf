import { nativeSuite } from '../../src/base/crypto/native.ts'
import { BUILT_IN_CONTRACTS, canonicalBytes, codeHashOf } from '../../src/contracts/index.ts'
import type { InstrumentRecord } from '../../src/metrology/rules/pki/key-status.ts'
import { START_MS, StationChain } from './pki-station.ts'
import { testKey } from './pki-support.ts'
import type { Result } from './support.ts'

const [one, two] = [testKey('p256', 902), testKey('p256', 903)]
const FUTURE_MS = 2 * START_MS
export const hash = (byte: string): string => byte.repeat(32)

/** The caller and the arguments with which each method of the legal life succeeds. */
const CALLS: Readonly<Record<string, readonly [from: string, args: object]>> = {
  setVerification: ['body', { untilMs: FUTURE_MS }],
  transfer: ['maker', { operator: 'grid' }],
  exchange: ['maker', { successor: 'next', sinceMs: START_MS + 60_000 }],
  correctSerial: ['body', { serial: 'M-2', reason: 'misread' }],
  correctEndorsement: ['body', { sinceMs: 0, reason: 'in use before' }],
}

/** A chain with the instrument `station`, and the calls that pki 2.2.0 adds. */
export class LifeChain extends StationChain {
  constructor(version = '2.2.0', added?: ConstructorParameters<typeof StationChain>[1]) {
    super(version, added)
  }

  life(method: string, from: string, args: object = {}): Result {
    return this.send(`pki.${method}`, { from, args: { instrument: 'station', ...CALLS[method]?.[1], ...args } })
  }

  withSuccessor(): this {
    this.enliven('next', one)
    return this
  }

  stored(instrument = 'station'): InstrumentRecord {
    return JSON.parse(new TextDecoder().decode(this.state.get(`pki/instruments/${instrument}`)))
  }

  switchTo(version: string): void {
    const contract = BUILT_IN_CONTRACTS.find((it) => it.name === 'pki' && it.version === version)
    const approved = [
      { version, code: contract ? codeHashOf(contract, nativeSuite) : '', from: this.height, proposal: 0 },
    ]
    this.state.apply([{ key: 'governance/contracts/pki', value: canonicalBytes(approved) }])
  }

  open(archive: number, id = hash('aa'), from = 'grid'): Result {
    return this.send('pki.openArchive', { from, client: 'gateway', args: { archive, id } })
  }

  close(closing: number, previous: string, root: string, id = hash('aa'), from = 'grid'): Result {
    return this.send('pki.closeArchive', { from, client: 'gateway', args: { id, closing, previous, root } })
  }
}

/** Makes a call fail by other arguments, by another caller, or by what happened before. */
function refused(method: string, code: string, args: object, from?: string, before?: (chain: LifeChain) => unknown) {
  const produce = (): string => {
    const chain = new LifeChain().withSuccessor()
    chain.register('own', two, {}, 'rival')
    before?.(chain)
    return chain.life(method, from ?? CALLS[method]?.[0] ?? '', args).code
  }
  return [`pki.${method} pki/${code}`, produce] as const
}

function fill(chain: LifeChain): void {
  for (let i = 1; chain.life('setVerification', 'body', { untilMs: FUTURE_MS + i }).code === ''; i++);
}

function extending(method: string, call: (chain: LifeChain, args: object) => Result) {
  const produce = (): string => {
    const chain = new LifeChain()
    chain.enliven('meter', one, { validUntilMs: FUTURE_MS })
    if (method === 'addKey') chain.retire('meter')
    return call(chain, { validUntilMs: FUTURE_MS + 1 }).code
  }
  return [`pki.${method} pki/expiry-extended`, produce] as const
}

/** Produces each refusal that pki 2.2.0 adds. */
export const LIFE_CASES: Readonly<Record<string, () => string>> = Object.fromEntries([
  ...Object.entries(CALLS).flatMap(([method, [from]]) => [
    refused(method, 'unknown-instrument', { instrument: 'none' }),
    refused(method, 'already-recorded', {}, from, (chain) => chain.life(method, from)),
    refused(method, 'history-full', {}, from, fill),
  ]),
  ...['setVerification', 'correctSerial'].map((it) => refused(it, 'own-proposal', { instrument: 'own' }, 'rival')),
  ...['setVerification', 'exchange', 'correctEndorsement'].map((it) =>
    refused(it, 'invalid-since-in-future', { sinceMs: FUTURE_MS }),
  ),
  ...['transfer', 'exchange'].map((it) => refused(it, 'other-operator', {}, 'body')),
  refused('setVerification', 'bad-period', { sinceMs: 5, untilMs: 5 }),
  refused('transfer', 'unknown-organization', { operator: 'nobody' }),
  refused('exchange', 'bad-exchange', { successor: 'station' }),
  refused('correctEndorsement', 'unknown-key', { key: 2 }),
  refused('correctEndorsement', 'not-endorser', {}, 'ptb'),
  extending('addKey', (chain, args) => chain.addKey('meter', two, args)),
  extending('rotate', (chain, args) => chain.rotate('meter', one, two, args)),
  extending('emergencyRotate', (chain, args) => chain.emergencyRotate('meter', two, 0, args)),
  ['pki.openArchive pki/wrong-archive', () => new LifeChain().open(2).code],
  ['pki.closeArchive pki/wrong-archive', () => new LifeChain().close(1, hash('00'), hash('01')).code],
  [
    'pki.closeArchive pki/wrong-closing',
    () => {
      const chain = new LifeChain()
      chain.open(1)
      return chain.close(2, hash('00'), hash('01')).code
    },
  ],
])
