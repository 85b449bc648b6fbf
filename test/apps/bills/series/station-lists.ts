import { verifyEvidence } from '../../../../src/entries/verify.ts'
import { billingRun } from './billing-run.ts'
import { DAY_MS, HOUR_MS, meterKey, ocmf, ocmfTime } from './meter.ts'
import { HONEST, WRONG } from './station-bills.ts'

/** Bills whose own form is the difficulty: lists that lose digits or times, clock flags, and idle time. */

const iso = (timeMs) => new Date(timeMs).toISOString()

/** The list has every charge of the station, and one row is checked, as it is and raised. */
export async function writeList({ charges, traits, meter }, random, judge) {
  const dating = random.pick(['minutes', 'both days', 'first day', 'last day'])
  const places = 1 + random.below(3)
  const withNoise = random.pick([(it) => it, (it) => 4_711.3 + it - 4_711.3, Math.fround])
  const kWhOf = ({ wh }) => Math.round(wh / 10 ** (3 - places)) / 10 ** places
  const rowOf = (it, kWh = kWhOf(it)) => {
    const times = [dating === 'last day' ? it.endMs : it.beginMs, dating === 'first day' ? it.beginMs : it.endMs]
    return [it.card, ...times.map((ms) => iso(ms).slice(0, dating === 'minutes' ? 16 : 10)), withNoise(kWh)].join()
  }
  const index = random.below(charges.length)
  const [charge, others] = [charges[index], charges.toSpliced(index, 1)]
  const ask = async (kWh) =>
    (await billingRun(meter, [rowOf(charge, kWh), ...others.map((it) => rowOf(it))], (i) => i === 0))[0].result
  const isSound = !['loses', 'open', 'manipulated', 'end alone', 'constant counter'].some((it) => traits.includes(it))
  const isClear = isSound && (dating === 'minutes' || others.every(({ card }) => card !== charge.card))
  judge(`in a list of ${dating}`, await ask(kWhOf(charge)), isClear ? ['matches'] : HONEST)
  const raised = Math.ceil(charge.wh / 1_000 + 0.2)
  // Rounding up to whole kWh explains the next integer, so only the other rows speak against it.
  const expected = raised > Math.ceil(charge.wh / 1_000) ? 'differs' : 'undecided'
  if (others.some((it) => !Number.isInteger(kWhOf(it))))
    judge(`raised in a list of ${dating}`, await ask(raised), isClear && dating === 'minutes' ? [expected] : WRONG)
}

export async function writeTimedRecords({ charges }, random, judge) {
  const { beginMs, endMs, wh } = random.pick(charges)
  const clocks = random.pick(['SS', 'II', 'IR', 'RR'])
  const isRelative = clocks.includes('R')
  const offMs = isRelative && random.chance(0.4) ? random.pick([-1, 1]) * (600_000 + random.below(DAY_MS)) : 0
  const idleMs = random.pick([0, HOUR_MS + random.below(5 * HOUR_MS)])
  const [isOcpi, signsIdle] = [random.chance(0.5), random.chance(0.5)]
  const RD = [beginMs, endMs + (signsIdle ? idleMs : 0)].map((timeMs, i) => ({
    TM: ocmfTime(timeMs + offMs, clocks[i]),
    TX: 'BE'[i],
    RV: (i * wh) / 1_000,
    RI: '1-0:1.8.0',
    RU: 'kWh',
    ST: 'G',
  }))
  const signed = ocmf(JSON.stringify({ PG: 'T1', MS: 'M', RD }), endMs).record.message
  const ask = async (laterMs, longerMs) => {
    const [start, full, end] = [beginMs, endMs + longerMs, endMs + longerMs + idleMs].map((it) => iso(it + laterMs))
    const record = isOcpi
      ? {
          start_date_time: start,
          end_date_time: end,
          total_parking_time: idleMs / HOUR_MS,
          total_energy: wh / 1_000,
          signed_data: { signed_values: [{ signed_data: signed }] },
        }
      : {
          SessionStart: start,
          ChargingStart: start,
          ChargingEnd: full,
          SessionEnd: end,
          ConsumedEnergy: wh / 1_000,
          SignedMeteringValues: [{ SignedMeteringValue: signed }],
        }
    return (await verifyEvidence(JSON.stringify(record), { publicKey: meterKey(1).key })).chargeDetails[0].verdict
  }
  const kind = `${isOcpi ? 'OCPI' : 'OICP'} with the clocks ${clocks}`
  const isUnconfirmed = offMs !== 0 || (isRelative && isOcpi && idleMs > 0 && !signsIdle)
  judge(`in ${kind}`, await ask(0, 0), [isUnconfirmed ? 'undecided' : 'matches'])
  judge(`repeated a month later in ${kind}`, await ask(30 * DAY_MS, 0), [isRelative ? 'undecided' : 'differs'])
  judge(`nine hours too long in ${kind}`, await ask(0, 9 * HOUR_MS), ['differs'])
}
