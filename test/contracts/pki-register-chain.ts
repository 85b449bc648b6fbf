import { LICENCE_TERMS_MAX } from '../../src/contracts/pki/register/licences.ts'
import { legalStatusAt } from '../../src/metrology/rules/pki/legal-status.ts'
import { RecallChain } from './pki-recall-chain.ts'
import { START_MS } from './pki-station.ts'
import { testKey } from './pki-support.ts'
import type { Result } from './support.ts'

export const DAY_MS = 86_400_000
/** The chain's time is on day 100. */
export const day = (number: number): number => START_MS + number * DAY_MS
/** The arguments for an event of which only the day is known. */
export const on = (number: number) => ({ sinceMs: day(number), latestMs: day(number + 1) - 1 })

export const PUMP = 'watch::1'
export const REPAIRER = 'watch::R-1'
const KINDS = ['dispenser', 'energy meter']

/** The caller and the arguments with which each method of pki 2.4.0 succeeds. */
const CALLS: Readonly<Record<string, readonly [from: string, args: object]>> = {
  enter: ['watch', { instrument: PUMP, type: 'dispenser', place: 'north/7', pump: '2' }],
  inspect: ['watch', { instrument: PUMP, passed: true }],
  repair: ['watch', { instrument: PUMP, repairer: REPAIRER }],
  withdrawEntry: ['watch', { instrument: PUMP, entry: 1, reason: 'wrong pump' }],
  license: ['watch', { repairer: REPAIRER, kinds: KINDS, sinceMs: day(0), untilMs: day(200), organization: 'grid' }],
  revokeLicence: ['watch', { repairer: REPAIRER, reason: 'false reports' }],
  suspend: ['watch', { instrument: PUMP, reason: 'fraud' }],
  resume: ['watch', { instrument: PUMP }],
  breakSeal: ['watch', { instrument: PUMP, reason: 'opened' }],
  renewSeal: ['watch', { instrument: PUMP, seals: ['S-9'] }],
  setVerification: ['watch', { instrument: PUMP, untilMs: day(400) }],
  retire: ['watch', { instrument: PUMP }],
  transfer: ['watch', { instrument: PUMP, operator: 'grid' }],
}

/** A chain with `station`, which has a key, with a dispenser without one, and with a repairer licensed to `grid`. */
export class RegisterChain extends RecallChain {
  /** Every event so far, with its block. */
  readonly events: { height: number; timeMs: number; eventIndex: number; name: string; data: object }[] = []

  constructor(version = '2.4.0') {
    super(version)
    this.timeMs = day(100) + DAY_MS / 2
    if (version !== '2.4.0') return
    this.must('enter')
    this.must('license')
  }

  override block(...transactions: Parameters<RecallChain['block']>): Result[] {
    const results = super.block(...transactions)
    const { height, timeMs } = this
    // The list does not exist yet while the base class registers `station`.
    for (const [eventIndex, event] of (results[0]?.events ?? []).entries())
      this.events?.push({ height, timeMs, eventIndex, ...event })
    return results
  }

  call(method: string, args: object = {}, from = CALLS[method]?.[0] ?? ''): Result {
    return this.send(`pki.${method}`, { from, args: { ...CALLS[method]?.[1], ...args } })
  }

  must(method: string, args: object = {}, from?: string): Result {
    const result = this.call(method, args, from)
    if (result.code !== '') throw new Error(`${method}: ${result.code}: ${result.receipt.detail}`)
    return result
  }

  standing(timeMs = this.timeMs, instrument = PUMP) {
    return legalStatusAt(this.stored(instrument), timeMs)
  }

  /** Returns the status at noon of each day. */
  statuses(days: readonly number[], instrument = PUMP): string[] {
    return days.map((it) => this.standing(day(it + 0.5), instrument).status)
  }

  /** Records passes, each with the longest texts, until the history has no room for more. */
  fill(instrument = PUMP): void {
    const texts = { reason: '⚖'.repeat(128), certificate: 'c'.repeat(96), errorPpm: -9_999_999 }
    const pass = (order: number) => this.call('inspect', { instrument, ...on(1), order, ...texts }).code
    for (let order = 1; pass(order) === ''; order++);
    for (let i = 1; this.call('setVerification', { instrument, untilMs: day(400) + i }).code === ''; i++);
  }
}

function refused(method: string, code: string, args: object, from?: string, before?: (it: RegisterChain) => unknown) {
  const produce = (): string => {
    const chain = new RegisterChain()
    before?.(chain)
    return chain.call(method, args, from).code
  }
  return [`pki.${method} pki/${code}`, produce] as const
}

function unanswered(query: string, code: string, args: object, version?: string) {
  const produce = async (): Promise<string> => {
    const answer = await new RegisterChain(version).ask(`pki.${query}`, args)
    return answer.ok ? '' : answer.code
  }
  return [`pki.${query} pki/${code}`, produce] as const
}

const VISITS = ['inspect', 'repair']
const past = { sinceMs: day(50) }
const inspected = (chain: RegisterChain) => chain.must('inspect')
const heldByNmi = (chain: RegisterChain) => chain.must('license', { organization: 'inmetro', sinceMs: day(1) })

/** Produces each refusal of the register. */
export const REGISTER_CASES: Readonly<Record<string, () => string | Promise<string>>> = Object.fromEntries([
  ...[...VISITS, 'withdrawEntry'].flatMap((method) => [
    refused(method, 'unknown-instrument', { instrument: 'none' }),
    refused(method, 'own-instrument', {}, 'watch', (chain) => chain.must('transfer', { operator: 'watch' })),
    refused(method, 'history-full', {}, 'watch', (chain) => chain.fill()),
  ]),
  ...VISITS.flatMap((method) => [
    refused(method, 'invalid-since-in-future', { sinceMs: day(101) }),
    refused(method, 'bad-period', { ...past, latestMs: day(52) }),
    refused(method, 'wrong-state', {}, 'watch', (chain) => chain.must('retire')),
    refused(method, 'already-recorded', past, 'watch', (chain) => chain.must(method, past)),
  ]),
  refused('repair', 'unknown-licence', { repairer: 'watch::R-2' }),
  refused('repair', 'not-licensed', { sinceMs: day(-1) }),
  refused('repair', 'not-repairer', {}, 'maker'),
  refused('repair', 'report-too-late', past, 'grid', (chain) => chain.switchTo('2.5.0')),
  refused('withdrawEntry', 'not-own-entry', {}, 'office', inspected),
  refused('withdrawEntry', 'already-recorded', {}, 'watch', (chain) => inspected(chain) && chain.must('withdrawEntry')),
  refused('enter', 'not-registrar', { instrument: 'watch::2' }, 'office'),
  refused('enter', 'already-registered', { instrument: 'station' }),
  refused('enter', 'already-recorded', {}),
  refused('enter', 'history-full', { place: 'north/8' }, 'watch', (chain) => chain.fill()),
  refused('retire', 'not-registrar', {}, 'office'),
  ...['license', 'revokeLicence'].flatMap((method) => [
    refused(method, 'not-issuer', {}, 'office'),
    refused(method, 'own-licence', {}, 'inmetro', heldByNmi),
    refused(method, 'already-recorded', {}, 'watch', (chain) => chain.call(method)),
  ]),
  refused('license', 'bad-period', { untilMs: day(0) }),
  refused('license', 'unknown-organization', { organization: 'nobody' }),
  refused('license', 'licence-full', {}, 'watch', (chain) => {
    for (let i = 1; i < LICENCE_TERMS_MAX; i++) chain.must('license', { untilMs: day(200) + i })
  }),
  refused('revokeLicence', 'unknown-licence', { repairer: 'watch::R-2' }),
  refused('resume', 'ambiguous-case', {}, 'watch', (it) => it.must('suspend') && it.must('suspend', { case: '2' })),
  refused('resume', 'later-event', past, 'watch', (chain) => chain.must('suspend')),
  refused('resume', 'invalid-since-in-future', { sinceMs: day(101) }, 'watch', (chain) => chain.must('suspend')),
  refused('resume', 'history-full', {}, 'watch', (chain) => {
    chain.fill()
    chain.must('suspend')
  }),
  refused('setVerification', 'rejected', {}, 'watch', (chain) => chain.must('inspect', { passed: false })),
  refused('renewSeal', 'later-event', past, 'watch', (chain) => chain.must('breakSeal')),
  refused('renewSeal', 'invalid-since-in-future', { sinceMs: day(101) }),
  refused('exchange', 'unknown-key', { instrument: PUMP, successor: 'station', ...past }, 'maker'),
  ['pki.propose pki/not-registrar', () => new RegisterChain().register('watch::2', testKey('p256', 905)).code],
  unanswered('legalStatus', 'unknown-instrument', { instrument: 'none', timeMs: 0 }),
  unanswered('report', 'bad-period', { fromMs: 1, toMs: 1 }, '2.5.0'),
  unanswered('licence', 'unknown-licence', { repairer: 'watch::R-2' }),
])
