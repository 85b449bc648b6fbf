import type { Random } from '../../../../src/base/random.ts'
import { DAY_MS, HOUR_MS, Meter, ocmf, ocmfTime, type Signed, START_MS } from './meter.ts'

/** Seeded true histories of a charging station with several outlets and cards. Its operator may lose and repeat records. */

export interface TrueCharge {
  readonly outlet: string | undefined
  readonly serial: string
  readonly card: string
  readonly beginMs: number
  readonly endMs: number
  readonly beginWh: number
  readonly wh: number
  /** `open`: the station failed before it signed the end. */
  readonly state: 'sound' | 'open' | 'manipulated'
  readonly records: Signed[]
}

export interface Station {
  readonly traits: readonly string[]
  readonly meter: Meter
  readonly charges: readonly TrueCharge[]
}

export const PERIOD = { fromMs: START_MS, toMs: START_MS + DAY_MS }
export const CARDS = ['04A1A1A1A1', '04B2B2B2B2', '04C3C3C3C3']
const STYLES = ['one record', 'end alone', 'end with its begin']
export const STATION_TRAITS = [
  ...STYLES,
  ...['two outlets', 'two meters', 'from zero', 'back to back', 'open', 'manipulated', 'fiscal error'],
  ...['loses', 'repeats', 'constant counter'],
]

type Has = (trait: string, chance?: number) => boolean

export function stationOf(random: Random): Station {
  const traits = new Set<string>()
  const has: Has = (trait, chance = 0.2) => random.chance(chance) && traits.add(trait).has(trait)
  const style = random.pick(STYLES)
  traits.add(style)
  const charges = chargesOf(random, has, style)
  const isConstant = style === 'one record' && !traits.has('two outlets') && !traits.has('two meters')
  const meter = sign(charges, style, isConstant && has('constant counter'), has)
  const [loses, repeats] = [has('loses'), has('repeats', 0.1)]
  const delivered = meter.records.flatMap((it, at) => {
    // Nothing can reveal an error whose only record is withheld.
    if (loses && at > 0 && !it.record.message.includes('"ST":"M"') && random.chance(0.2)) return []
    return repeats && random.chance(0.2) ? [it, it] : [it]
  })
  meter.records.splice(0, Infinity, ...delivered)
  return { traits: [...traits], meter, charges }
}

function chargesOf(random: Random, has: Has, style: string): TrueCharge[] {
  const [hasOutlets, isFromZero] = [has('two outlets', 0.3), has('from zero')]
  const hasMeters = !hasOutlets && has('two meters')
  const charges: TrueCharge[] = []
  for (const side of hasOutlets || hasMeters ? [1, 2] : [1]) {
    let registerWh = 1 + random.below(900_000)
    let timeMs = PERIOD.fromMs - 9 * HOUR_MS
    while (timeMs < PERIOD.toMs + 2 * HOUR_MS) {
      const beginMs = timeMs + 1_000 * (has('back to back') ? 1 + random.below(90) : 3_600 + random.below(30_000))
      const endMs = beginMs + 1_000 * (900 + random.below(20_000))
      // A card is at one outlet at a time.
      const isFree = (card: string) =>
        !charges.some((it) => it.card === card && it.beginMs < endMs + 1_000 && beginMs < it.endMs + 1_000)
      const card = random.pick([...CARDS.filter(isFree), `04D${charges.length}D4D4D4`])
      const isOpen = style !== 'one record' && has('open', 0.04)
      const charge = {
        ...{ outlet: hasOutlets ? `XX*ABC*E100*${side}` : undefined, serial: hasMeters ? `METER-${side}` : 'METER-1' },
        ...{ card, beginMs, endMs, beginWh: isFromZero ? 0 : registerWh, wh: 2 + random.below(40_000), records: [] },
      }
      charges.push({ ...charge, state: isOpen ? 'open' : has('manipulated', 0.04) ? 'manipulated' : 'sound' })
      registerWh += charge.wh
      timeMs = endMs
    }
  }
  return charges
}

function sign(charges: readonly TrueCharge[], style: string, isConstant: boolean, has: Has): Meter {
  const hasController = charges.some(({ serial }) => serial !== 'METER-1')
  const events = charges.flatMap((charge) => {
    const { beginMs, endMs, beginWh, wh, state } = charge
    const at = (timeMs: number, usedWh: number, more: object) => ({ timeMs, RV: (beginWh + usedWh) / 1_000, ...more })
    const [begin, end] = [at(beginMs, 0, { TX: 'B' }), at(endMs, wh, { TX: 'E' })]
    const isFiscal = state === 'manipulated' && (style === 'one record' || has('fiscal error', 0.5))
    const error = at(beginMs + 600_000, 1, { ST: 'M', EF: 'E', ...(!isFiscal && { TX: 'C' }) })
    const records = [
      ...(style === 'one record' ? [] : [[begin]]),
      ...(state === 'manipulated' ? [[error]] : []),
      ...(state === 'open' ? [] : [style === 'end alone' ? [end] : [begin, end]]),
    ]
    return records.map(
      (readings) => ({ charge, readings, stream: isFiscal && readings[0] === error ? 'F' : 'T' }) as const,
    )
  })
  const timeOf = ({ readings }: (typeof events)[number]): number => readings.at(-1)?.timeMs ?? 0
  const meter = new Meter()
  for (const event of events.toSorted((a, b) => timeOf(a) - timeOf(b))) {
    const { charge, readings, stream } = event
    const payload = {
      PG: `${stream}${isConstant && stream === 'T' ? 1 : meter.pages[stream]++}`,
      ...{ GS: hasController ? 'CONTROLLER' : undefined, MS: charge.serial },
      ...(stream === 'T' && { ID: charge.card, CI: charge.outlet }),
      RD: readings.map(({ timeMs, ...it }) => ({ TM: ocmfTime(timeMs), RI: '1-0:1.8.0', RU: 'kWh', ST: 'G', ...it })),
    }
    const record = ocmf(JSON.stringify(payload), timeOf(event))
    meter.records.push(record)
    charge.records.push(record)
  }
  return meter
}
