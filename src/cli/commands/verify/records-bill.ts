import type { ChargeDetailVerdict, RecordsBill, StatedTime } from '../../../apps/bills/index.ts'
import { billText, ENGLISH, partyRows, rangeText, registerText } from '../../../apps/bills/index.ts'
import { card } from '../../table.ts'

/** Formats the comparison between a bill and a file of signed records. */

type Row = readonly [string, string]

export const billCard = (bill: RecordsBill): string =>
  card(titleOf('the bill', bill), [
    ...energyRows(bill),
    ['not proven', 'that the file contains every billed transaction, or that they are yours'],
  ])

export function chargeDetailCard({
  id,
  energy,
  times,
  periods,
  wholeTransactions,
  problem,
  cancelled,
}: ChargeDetailVerdict): string {
  const name = `the charge detail record${id === null ? '' : ` ${id}`}`
  const other: string[] = times.filter(({ verdict }) => verdict === 'differs').map(({ member }) => member)
  if (periods?.verdict === 'differs') other.push('charging_periods')
  const arePeriodsOpen = periods !== undefined && energy.verdict === 'matches' && other.length === 0
  const doubted = problem !== undefined ? 'times' : arePeriodsOpen ? 'charging periods' : undefined
  const title =
    energy.verdict !== 'differs' && other.length > 0
      ? `${name} DIFFERS from its signed values in ${other.join(', ')}`
      : titleOf(name, energy)
  const isAssumed = !wholeTransactions && energy.leastKWh !== null
  return card(doubted === undefined ? title : `${name} is NOT DECIDED: its energy matches, but its ${doubted} do not`, [
    ...(cancelled ? [['cancelled', 'it is a credit record or has one, so it bills nothing'] as const] : []),
    ...(problem === undefined ? [] : [['cause', problem] as const]),
    ...energyRows(energy),
    ...(periods === undefined ? [] : [['charging_periods', periods.problem] as const]),
    ...times.map((it): Row => [it.member, timeRow(it)]),
    ...(isAssumed
      ? [['not proven', 'that the signed values are the start and end of the same transaction'] as const]
      : []),
  ])
}

function titleOf(name: string, bill: RecordsBill): string {
  const { verdict, billedKWh, signedKWh } = bill
  if (signedKWh === null && verdict === 'differs')
    return `${name} DIFFERS: it states ${billedKWh} kWh, but the signed values allow only ${rangeText(bill, ENGLISH)}`
  if (signedKWh === null) return `${name} is NOT DECIDED: its energy cannot be compared with the signed values`
  if (verdict === 'undecided')
    return `${name} is NOT DECIDED: it states ${billedKWh} kWh, and the file has ${signedKWh} kWh`
  if (verdict === 'matches') return `${name} matches the signed energy of ${signedKWh} kWh`
  return `${name} DIFFERS: it states ${billedKWh} kWh, but the meter signed ${signedKWh} kWh`
}

const energyRows = (bill: RecordsBill): readonly Row[] => [
  ...(bill.billedKWh === '' ? [] : [['billed', billText(bill, bill.signedKWh, ENGLISH)] as const]),
  ...(bill.problem === null ? [] : [['cause', bill.problem] as const]),
  ...partyRows(bill.charges, ENGLISH).map(([label, text]): Row => [label.toLowerCase(), text]),
  ...bill.registers.filter(Boolean).map((it): Row => ['register', registerText(it, ENGLISH)]),
]

function timeRow({ member, stated, signed, verdict, withinSession }: StatedTime): string {
  const unit = member === 'total_time' ? ' h' : ''
  if (signed === null) return `${stated}${unit}, not compared: there is no reliable signed time for it`
  if (withinSession) return `${stated}; the signed ${signed} includes idle time within the stated session`
  const result = { matches: 'agrees with', differs: 'DIFFERS from', undecided: 'is not confirmed by' }[verdict]
  return `${stated}${unit}, which ${result} the signed ${signed}${unit}`
}
