import type { InstrumentRecord } from '../../../src/metrology/rules/pki/key-status.ts'
import { LEGAL_STATUSES } from '../../../src/metrology/rules/pki/legal-status.ts'
import type { LicenceRecord } from '../../../src/metrology/rules/pki/licences.ts'
import { enliven } from '../scenarios/pki-limits.ts'
import { call, DAY_MS } from './network.ts'
import type { Draft, Drafter, Repertoire, World } from './world.ts'

/** What pki has from version 2.4.0 on. */

const KINDS = ['energy meter', 'scale']
const CASES = ['fraud', 'recall', 'seal']
const registrar = (world: World): string => world.mostly('watch', 'inmetro')
const authority = (world: World): string => world.mostly('watch', 'body', 'inmetro', 'rival')
const place = (world: World): string => world.pick(['north', 'north/7', 'north/70', 'south/7'])

/** Drafts a call on an instrument, with or without keys. */
const on =
  (draft: (world: World, record: InstrumentRecord) => Draft, isWanted?: (it: InstrumentRecord) => boolean): Drafter =>
  (world) => {
    const record = world.some<InstrumentRecord>('pki/instruments', isWanted)
    if (record === undefined) return undefined
    const { args, ...rest } = draft(world, record)
    return { ...rest, args: { instrument: record.instrument, ...args } }
  }

/** Returns no time, a recent one, or one of a few days, so that events often share their day. */
function visit(world: World) {
  const dayMs = (Math.floor(world.timeMs / DAY_MS) - world.below(5)) * DAY_MS
  const when = world.pick([{}, { sinceMs: world.past() }, { sinceMs: dayMs, latestMs: dayMs + DAY_MS - 1 }])
  return { ...when, order: world.maybe(0.2, world.below(3)), seals: world.maybe(0.3, [world.name('S')]) }
}

const end = (world: World): number => world.mostly(world.future(), world.past(), world.timeMs + 400 * DAY_MS)

const enter: Drafter = (world) => {
  const known = world.chance(0.5) ? world.some<InstrumentRecord>('pki/instruments', (it) => !it.keys[0]) : undefined
  const from = known?.registration?.registrar ?? registrar(world)
  const args = {
    instrument: known?.instrument ?? `${from}::${world.name('scale')}`,
    type: world.pick(KINDS),
    serial: world.maybe(0.5, world.mostly('S-1', 'S-2')),
    make: world.maybe(0.3, world.text()),
    approval: world.maybe(0.3, 'DE/M-1'),
    place: world.maybe(0.7, place(world)),
    pump: world.maybe(0.3, '2'),
    holder: world.maybe(0.3, 'K-7'),
    public: world.maybe(0.3, true),
    removed: world.maybe(0.15, true),
  }
  return { from, args }
}

const inspect = on((world) => {
  const passed = world.chance(0.6)
  const terms = passed ? { untilMs: world.maybe(0.8, end(world)) } : { dueMs: world.maybe(0.5, end(world)) }
  const found = { errorPpm: world.maybe(0.3, world.between(0, 9_000) - 4_500), certificate: world.maybe(0.2, 'C 1') }
  return { from: authority(world), args: { passed, ...visit(world), ...terms, ...found } }
})

const repair = on((world) => {
  const licence = world.some<LicenceRecord>('pki/licences', (it) => it.terms.at(-1)?.kinds[0] !== undefined)
  const args = { repairer: licence?.repairer ?? 'watch::R', ...visit(world), dueMs: world.maybe(0.2, end(world)) }
  return { from: world.mostly(authority(world), 'lab'), args, edgeMs: licence?.terms.at(-1)?.untilMs }
})

const isVisit = ({ event }: { readonly event: string }): boolean => ['passed', 'rejected', 'repaired'].includes(event)

const withdrawEntry = on(
  (world, { history }) => {
    const entry = world.mostly(history.findLastIndex(isVisit), world.below(history.length))
    return { from: history[entry]?.by, args: { entry, reason: world.text() } }
  },
  ({ history }) => history.some(isVisit),
)

const license: Drafter = (world) => {
  const from = registrar(world)
  const args = {
    repairer: `${world.mostly(from, from, 'ptb')}::R-${world.below(3)}`,
    kinds: world.mostly(KINDS, [world.pick(KINDS)]),
    sinceMs: world.mostly(world.timeMs - 9 * DAY_MS, world.past(), undefined),
    untilMs: end(world),
    organization: world.maybe(0.5, world.mostly('lab', from, 'nobody')),
    verifyWithinMs: world.maybe(0.6, world.pick([0, 60_000, 30 * DAY_MS])),
  }
  return { from, args }
}

const revokeLicence: Drafter = (world) => {
  const licence = world.some<LicenceRecord>('pki/licences')
  const args = { repairer: licence?.repairer, sinceMs: world.maybe(0.5, end(world)), reason: world.text() }
  return licence && { from: world.mostly(licence.issuer, 'watch', 'ptb'), args }
}

/** Returns a time at which an instrument's status may change. */
function turningPoint(world: World, record: InstrumentRecord | undefined): number {
  const entry = record && world.pick(record.history)
  return world.near(world.pick([entry?.sinceMs, entry?.untilMs, entry?.dueMs]) ?? world.timeMs)
}

export const REGISTER: Repertoire = {
  methods: {
    enter: [4, enter],
    inspect: [6, inspect],
    repair: [4, repair],
    withdrawEntry: [2, withdrawEntry],
    license: [2, license],
    revokeLicence: [1, revokeLicence],
  },
  queries: {
    legalStatus(world) {
      const record = world.some<InstrumentRecord>('pki/instruments')
      const knownAtHeight = world.maybe(0.3, world.between(1, world.driver.height))
      return { instrument: record?.instrument ?? 'nothing', timeMs: turningPoint(world, record), knownAtHeight }
    },
    register: (world) => ({
      timeMs: turningPoint(world, world.some<InstrumentRecord>('pki/instruments')),
      ...world.pick([{}, { registrar: 'watch' }, { place: place(world) }, { pump: '2' }, { search: 's-1' }]),
      ...world.pick([{}, { type: world.pick(KINDS) }, { statuses: [world.pick(LEGAL_STATUSES)] }, { onlyDue: true }]),
      dueByMs: world.maybe(0.3, end(world)),
      countAll: world.maybe(0.3, true),
      ...world.page(world.idOf('pki/instruments', 'instrument')),
    }),
    licence: (world) => ({ repairer: world.idOf('pki/licences', 'repairer') }),
    licences: (world) => ({ timeMs: end(world), ...world.page(world.idOf('pki/licences', 'repairer')) }),
  },
}

/** The earlier methods, with the arguments that 2.4.0 added. */
const CHANGED: Readonly<Record<string, Drafter>> = {
  suspend: on((world) => {
    const marks = { case: world.maybe(0.7, world.pick(CASES)), reserved: world.maybe(0.3, true) }
    return { args: { reason: world.pick(CASES), sinceMs: world.maybe(0.5, world.past()), ...marks } }
  }),
  resume: on((world) => {
    const meant = { case: world.maybe(0.6, world.pick(CASES)), imposedBy: world.maybe(0.2, authority(world)) }
    return { args: { ...meant, sinceMs: world.maybe(0.3, world.past()) } }
  }),
  breakSeal: on((world) => ({ args: { reason: 'cut', sinceMs: visit(world).sinceMs } })),
  renewSeal: on((world) => ({ args: { seals: [world.name('S')], sinceMs: visit(world).sinceMs } })),
  setVerification: on((world) => ({ args: { sinceMs: visit(world).sinceMs, untilMs: end(world) } })),
}

/** Gives a few instruments long histories of every kind of entry. Single calls spread over too many instruments. */
export async function runRegister(world: World, rounds: number): Promise<void> {
  const { driver } = world
  for (const instrument of ['watch::a', 'watch::b']) {
    await driver.block([call('pki.enter', 'watch', { instrument, type: 'scale', place: place(world) })])
    await driver.block(enliven(world.name('meter'), world.key('p256'), { type: 'energy meter' }))
  }
  const drafters = [
    ...Object.entries(CHANGED),
    ...Object.entries({ inspect, repair, withdrawEntry, license }),
    ...Object.entries({ inspect, resume: CHANGED.resume as Drafter }),
  ]
  for (let round = 0; round < rounds; round++) {
    const [method, drafter] = world.pick(drafters)
    const draft = drafter(world)
    if (draft !== undefined) await driver.block([call(`pki.${method}`, draft.from ?? authority(world), draft.args)])
    const query = world.mostly('legalStatus', 'register')
    await driver.ask(`pki.${query}`, REGISTER.queries[query]?.(world))
  }
}
