import type { Random } from '../../../../src/base/random.ts'
import type { SeriesVerdict } from '../../../../src/entries/client.ts'
import type { EvidenceOptions, EvidenceVerdict } from '../../../../src/entries/verify.ts'
import type { Options } from './cases.ts'
import { meterKey, type Signed } from './meter.ts'
import { seriesText } from './operator.ts'
import { CARDS, PERIOD, type Station, type TrueCharge } from './station.ts'

/** The bills that an honest and a dishonest operator write for a station, and what their verdicts must be. */

export interface Tools {
  series(text: string, options: Options): Promise<SeriesVerdict>
  file(text: string, options: EvidenceOptions): Promise<EvidenceVerdict>
}

type Verdict = 'matches' | 'differs' | 'undecided'
/** Receives the kind of a bill, its verdict, and the verdicts that it may have. */
export type Judge = (kind: string, verdict: Verdict | undefined, allowed: readonly Verdict[]) => void

export const HONEST: readonly Verdict[] = ['matches', 'undecided']
export const WRONG: readonly Verdict[] = ['differs', 'undecided']
const sum = (parts: readonly number[]): number => parts.reduce((a, b) => a + b, 0)
const isInPeriod = (timeMs: number): boolean => timeMs >= PERIOD.fromMs && timeMs < PERIOD.toMs
const textOf = (records: readonly Signed[]): string => records.map(({ record }) => record.message).join('\n')

/** Writes one kind of bill for a station, which the seed chooses. */
export async function writeBills(station: Station, random: Random, tools: Tools, judge: Judge): Promise<void> {
  const due = station.charges.filter(({ endMs, beginMs }) => isInPeriod(endMs) && isInPeriod(beginMs))
  const kind = due.length === 0 ? forPeriod : random.pick([forPeriod, forCharge, inDetailRecords])
  await kind({
    station,
    charge: due.length === 0 ? (station.charges[0] as TrueCharge) : random.pick(due),
    random,
    tools,
    judge,
  })
}

interface Scene {
  readonly station: Station
  readonly charge: TrueCharge
  readonly random: Random
  readonly tools: Tools
  readonly judge: Judge
}

const seriesOf = ({ meter }: Station): string => seriesText(meter, PERIOD.fromMs, PERIOD.toMs, { neighbours: 0 })

async function forPeriod({ station, random, tools, judge }: Scene): Promise<void> {
  const { charges, traits } = station
  const text = seriesOf(station)
  const sample = random.pick(charges)
  const line = random.pick<Options>([
    {},
    { user: random.pick(CARDS) },
    { serial: sample.serial, outlet: sample.outlet },
  ])
  const isOwn = ({ card, serial, outlet }: TrueCharge): boolean =>
    card === (line.user ?? card) && serial === (line.serial ?? serial) && outlet === (line.outlet ?? outlet)
  const ask = async (billed: string) => (await tools.series(text, { ...line, billed })).bill?.verdict
  // A charge that has no record up to the one that closes the period is not in the series.
  const closingMs = Math.min(...station.meter.records.map(({ timeMs }) => timeMs).filter((it) => it >= PERIOD.toMs))
  const own = charges.filter((it) => isOwn(it) && (it.records[0]?.timeMs ?? 0) <= closingMs)
  // Nor is one that the station began before the record that opens the period, and never ended.
  const billable = own.filter(({ state, beginMs }) => state !== 'open' || beginMs >= PERIOD.fromMs)
  const byEnd = billable.filter(({ endMs }) => isInPeriod(endMs)).map(({ wh }) => wh)
  const share = ({ beginMs, endMs, wh }: TrueCharge): number =>
    Math.floor((wh * Math.max(0, Math.min(endMs, PERIOD.toMs) - Math.max(beginMs, PERIOD.fromMs))) / (endMs - beginMs))
  const places = random.below(3)
  const round = random.pick([Math.round, Math.floor, Math.ceil])
  const ofLines = (sum(byEnd.map((wh) => round(wh / 10 ** (3 - places)))) / 10 ** places).toFixed(places)
  const isPlain = !['loses', 'open', 'manipulated'].some((it) => traits.includes(it)) && byEnd.length > 0
  const isConnected =
    !traits.includes('end alone') || charges.every(({ serial, outlet }) => serial === 'METER-1' && !outlet)
  judge('by the ends', await ask(`${sum(byEnd)} Wh`), isPlain && isConnected ? ['matches'] : HONEST)
  judge(
    'by the begins',
    await ask(`${sum(billable.filter((it) => isInPeriod(it.beginMs)).map(({ wh }) => wh))} Wh`),
    HONEST,
  )
  judge('split at the boundaries', await ask(`${sum(billable.map(share))} Wh`), HONEST)
  judge('of rounded lines', await ask(`0${ofLines} kWh`), HONEST)
  const foreign = charges.filter((it) => !isOwn(it) && isInPeriod(it.endMs)).map(({ wh }) => wh)
  if (foreign.length > 0) judge('with the charges of others', await ask(`${sum([...byEnd, ...foreign])} Wh`), WRONG)
}

async function forCharge({ station, charge, random, tools, judge }: Scene): Promise<void> {
  const { charges, traits, meter } = station
  const { beginMs, endMs, card, wh, state } = charge
  const loses = traits.includes('loses')
  const text = seriesOf(station)
  const cut = random.pick([1_000, 60_000])
  const times = { fromMs: beginMs - (beginMs % cut), toMs: endMs - (endMs % cut) }
  // If its charge is lost, only the card keeps a line from selecting another one.
  const isByTime = !loses && random.chance(0.5)
  const line: Options = isByTime ? { session: beginMs - (beginMs % 60_000) } : { session: times, user: card }
  const ask = async (billedWh: number): Promise<Verdict | undefined> => {
    const options = { ...line, billed: `${billedWh} Wh` }
    const verdict = (await tools.series(text, options)).bill?.verdict
    const file = await tools.file(textOf(meter.records), { ...options, publicKey: meterKey(1).key })
    if (!isByTime && !loses && state === 'sound' && verdict !== undefined) {
      judge('in a plain file', file.kind === 'records' ? file.bill?.verdict : undefined, [verdict])
    }
    return verdict
  }
  // An error of the other meter, or at the other outlet, lies between the records of a charge too.
  const isClear = !isByTime && !loses && !traits.includes('manipulated') && state === 'sound'
  const ofOwn = state === 'manipulated' ? 'of a manipulated charge' : 'of one charge'
  judge(ofOwn, await ask(wh), state === 'manipulated' ? ['undecided'] : isClear ? ['matches'] : HONEST)
  judge('too high for one charge', await ask(wh + 1 + random.below(9_000)), isClear ? ['differs'] : WRONG)
  const distance = (it: TrueCharge): number => Math.abs(it.endMs - beginMs)
  const [other] = charges.filter((it) => it.wh !== wh).sort((a, b) => distance(a) - distance(b))
  if (other !== undefined) judge('of the driver before', await ask(other.wh), WRONG)
}

async function inDetailRecords({ station, charge, random, tools, judge }: Scene): Promise<void> {
  const isOcpi = random.chance(0.5)
  const detail = (id: string, uid: string, kWh: number, records: readonly Signed[]): object => {
    const values = records.map(({ record }) => record.message)
    if (isOcpi) {
      const signed = { signed_values: values.map((it) => ({ signed_data: it })) }
      return { id, cdr_token: { uid }, total_energy: kWh, signed_data: values.length > 0 ? signed : undefined }
    }
    const SignedMeteringValues = values.map((SignedMeteringValue) => ({ SignedMeteringValue }))
    return {
      SessionID: id,
      Identification: { RFIDIdentification: { UID: uid } },
      ConsumedEnergy: kWh,
      SignedMeteringValues,
    }
  }
  const ask = async (...list: readonly object[]) => {
    const verdict = await tools.file(JSON.stringify(list), { publicKey: meterKey(1).key })
    return verdict.kind === 'records' ? (verdict.chargeDetails ?? []).map((it) => it.verdict) : []
  }
  const { card, beginWh, wh, records, state } = charge
  const kWh = (beginWh + wh) / 1_000 - beginWh / 1_000
  const honest = detail('1', card, kWh, records)
  const isAlone = station.charges.every(({ serial, outlet }) => serial === 'METER-1' && !outlet)
  const isClear = state === 'sound' && (isAlone || !station.traits.includes('end alone'))
  const [ofHonest, ofUnsigned] = await ask(honest, detail('2', card, 80, []))
  judge('in a detail record', ofHonest, state === 'manipulated' ? ['undecided'] : isClear ? ['matches'] : HONEST)
  judge('unsigned', ofUnsigned, ['undecided'])
  for (const it of await ask(honest, detail('2', card, kWh, records))) judge('billed twice', it, ['undecided'])
  judge('for another card', (await ask(detail('1', '04FFFFFFFF', kWh, records)))[0], WRONG)
  const later = station.charges.filter((it) => it.beginMs > charge.beginMs && it.state === 'sound')
  if (later.length === 0 || !station.traits.includes('end alone')) return
  const other = random.pick(later)
  const splicedWh = other.beginWh + other.wh - beginWh
  // If a station drops an end, the same card can go on with the same charge.
  if (splicedWh <= wh) return
  const spliced = detail('1', card, Number((splicedWh / 1_000).toFixed(3)), [
    records[0],
    other.records.at(-1),
  ] as Signed[])
  judge('spliced', (await ask(spliced))[0], WRONG)
}
