import type { Random } from '../../../../src/base/random.ts'
import { payloadOf } from './dishonest.ts'
import { DAY_MS, HOUR_MS, Meter, ocmf, ocmfRecord, type Signed, START_MS } from './meter.ts'

/** Seeded true histories of a meter, signed with the habits of real devices. An operator then loses or repeats records. */

export interface History {
  readonly traits: readonly string[]
  readonly meter: Meter
  readonly fromMs: number
  readonly toMs: number
  /** What the meter really measured in the period. */
  readonly trueWh: number
  /** Amounts that an honest operator may bill. */
  readonly honestBills: readonly string[]
  /** The least and the most that it may bill, apart from rounding. */
  readonly boundsWh: readonly number[]
  /** Whether the records fix the energy: none is lost, and readings lie on the boundaries. */
  readonly isDecidable: boolean
  /** Records of the sessions of the period, as a driver would get them in a plain file. */
  readonly ofSessions: readonly Signed[]
}

const [FROM_MS, TO_MS] = [START_MS, START_MS + DAY_MS]
export const HISTORY_TRAITS = [
  ...['register', 'late', 'off the hour', 'rollover', 'export apart', 'short codes', 'exchanged'],
  ...['sessions', 'from zero', 'power failure', 'two meters', 'ends on a boundary', 'loses', 'repeats'],
  ...['clock not set', 'from 1970'],
]

type Has = (trait: string, chance?: number) => boolean

export function historyOf(random: Random): History {
  const traits = new Set<string>()
  const has: Has = (trait, chance = 0.2) => random.chance(chance) && traits.add(trait).has(trait)
  const meter = new Meter()
  const truth = has('sessions', 0.5) ? sessions(meter, random, has) : register(meter, random, has)
  const [loses, repeats] = [has('loses', 0.3), has('repeats')]
  const delivered = meter.records.flatMap((it) => {
    if (loses && random.chance(0.2)) return []
    return repeats && random.chance(0.2) ? [it, it] : [it]
  })
  meter.records.splice(0, Infinity, ...(delivered.length > 0 ? delivered : meter.records.slice(0, 1)))
  const isExact = [
    'loses',
    'late',
    'off the hour',
    'rollover',
    'exchanged',
    'ends on a boundary',
    'clock not set',
  ].every((it) => !traits.has(it))
  // A plain file claims to have the first and the last session of its bill.
  const { ofPeriod } = truth
  const ofSessions = ofPeriod.flatMap((records, i) =>
    i === 0 || i === ofPeriod.length - 1 || records.every((it) => delivered.includes(it)) ? records : [],
  )
  return { ...truth, traits: [...traits], meter, fromMs: FROM_MS, toMs: TO_MS, isDecidable: isExact, ofSessions }
}

const kWh = (wh: number, places: number): string =>
  `0${(Math.round(wh / 10 ** (3 - places)) / 10 ** places).toFixed(places)} kWh`

function register(meter: Meter, random: Random, has: Has) {
  has('register', 1)
  const everyMs = random.pick([4, 6, 12]) * HOUR_MS
  const shiftMs = has('late') ? 1_000 + random.below(59_000) : has('off the hour') ? random.below(everyMs) : 0
  const rates = Array.from({ length: 96 }, () => random.below(3_000))
  const startWh = random.below(9_000_000)
  const whAt = (timeMs: number): number => {
    const hours = (timeMs - FROM_MS + DAY_MS) / HOUR_MS
    return (
      startWh + Math.floor(rates.reduce((sum, rate, hour) => sum + rate * Math.min(1, Math.max(0, hours - hour)), 0))
    )
  }
  const overflowWh = has('rollover', 0.1) ? whAt(FROM_MS + random.below(DAY_MS)) : Infinity
  const exchangedMs = has('exchanged', 0.1) ? FROM_MS + shiftMs + everyMs : Infinity
  if (exchangedMs < TO_MS) meter.event('exchanged', exchangedMs, { successor: 'meter-8' })
  const [ofImport, ofExport] = has('short codes') ? ['1.8.0', '2.8.0'] : ['1-0:1.8.0', '1-0:2.8.0']
  const isApart = has('export apart')
  for (let timeMs = FROM_MS - DAY_MS + shiftMs; timeMs <= Math.min(exchangedMs, TO_MS + DAY_MS); timeMs += everyMs) {
    const wh = whAt(timeMs) < overflowWh ? whAt(timeMs) : whAt(timeMs) - overflowWh
    const readings = [
      { timeMs, wh, more: { RI: ofImport } },
      { timeMs, wh: 77_000, more: { RI: ofExport } },
    ]
    for (const some of isApart ? readings.map((it) => [it]) : [readings])
      meter.records.push(ocmfRecord(`F${meter.pages.F++}`, some))
  }
  const trueWh = whAt(TO_MS) - whAt(FROM_MS)
  const displayed = Math.floor(whAt(TO_MS) / 1_000) - Math.floor(whAt(FROM_MS) / 1_000)
  return {
    trueWh,
    boundsWh: [trueWh, trueWh],
    honestBills: [`${trueWh} Wh`, kWh(trueWh, random.below(3)), `${displayed} kWh`],
    ofPeriod: [] as Signed[][],
  }
}

function sessions(meter: Meter, random: Random, has: Has) {
  const [isFromZero, isTwo, hasFailures] = [has('from zero'), has('two meters'), has('power failure')]
  const style = random.pick(['one record', 'end alone', 'end with its begin'])
  const endsOnBoundary = has('ends on a boundary')
  const isUnset = has('clock not set')
  // Such a clock may be hours off, so that the meter dates a session into another period.
  const clockOffMs = !isUnset ? 0 : has('from 1970', 0.5) ? 3 * DAY_MS - FROM_MS : random.below(6 * HOUR_MS)
  const registers = [1 + random.below(900_000), 1 + random.below(900_000)]
  const ofPeriod: Signed[][] = []
  let [trueWh, upToEndWh, leastWh, mostWh] = [0, 0, 0, 0]
  for (let slotMs = FROM_MS - 8 * HOUR_MS; slotMs <= TO_MS + 8 * HOUR_MS; slotMs += 4 * HOUR_MS) {
    const side = isTwo ? random.below(2) : 0
    const records: Signed[] = []
    const sign = (...readings: Parameters<typeof ocmfRecord>[1]): void => {
      const byClock = readings.map((it) => ({ ...it, timeMs: it.timeMs + clockOffMs }))
      const it = ocmfRecord(`T${meter.pages.T++}`, byClock)
      const payload = payloadOf(it).replace('"MS":"M-1"', `"GS":"G","MS":"M-${side}"`)
      const signed = isUnset ? ocmf(payload.replaceAll(' S"', ' U"'), 0) : ocmf(payload, it.timeMs)
      records.push({ ...signed, arrivalMs: it.timeMs - clockOffMs })
    }
    const usedWh = 1 + random.below(40_000)
    const begin = { timeMs: slotMs - 2 * HOUR_MS, wh: isFromZero ? 0 : (registers[side] as number), more: { TX: 'B' } }
    const end = { timeMs: slotMs + (endsOnBoundary ? 0 : HOUR_MS), wh: begin.wh + usedWh, more: { TX: 'E' } }
    registers[side] = end.wh
    if (style !== 'one record') sign(begin)
    const isFailing = hasFailures && style !== 'end alone' && !endsOnBoundary && random.chance(0.5)
    if (isFailing) sign(begin, { timeMs: slotMs + HOUR_MS / 2, wh: begin.wh + random.below(usedWh), more: { TX: 'P' } })
    sign(...(style === 'end alone' ? [end] : [begin, end]))
    meter.records.push(...records)
    if (end.timeMs > FROM_MS && end.timeMs <= TO_MS) upToEndWh += usedWh
    if (begin.timeMs >= FROM_MS && end.timeMs < TO_MS) leastWh += usedWh
    if (begin.timeMs < TO_MS && end.timeMs >= FROM_MS) mostWh += usedWh
    // The series closes with the record of the power failure, after which the session may go on.
    if (isFailing && begin.timeMs < TO_MS && end.timeMs >= TO_MS) mostWh = Infinity
    if (end.timeMs < FROM_MS || end.timeMs >= TO_MS) continue
    trueWh += usedWh
    ofPeriod.push(records)
  }
  const honestBills = [`${trueWh} Wh`, kWh(trueWh, random.below(3)), `${upToEndWh} Wh`]
  return { trueWh, honestBills, boundsWh: [leastWh, mostWh], ofPeriod }
}
