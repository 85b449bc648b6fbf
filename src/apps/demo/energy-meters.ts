import { timedRecordStatement } from '../../metrology/rules/pki/statements.ts'
import { anchoredRecords } from '../records/index.ts'
import { approveType, enrollMeter } from './enrollment.ts'
import { type Meter, signText } from './meter.ts'
import type { Stage } from './stage.ts'

/** A simulated energy meter. */
export interface EnergyMeter extends Meter {
  /** Whether some of its readings never arrive, which the network reports as a finding. */
  readonly losesReadings: boolean
  counter: number
  wattHours: number
}

const METERS = 4
const LOST_EVERY = 10

/**
 * Enrolls the meters. Each continues from its last anchored reading.
 * @param series a string to include in the meters' ids, so that `meter-1` stays free for users to register
 */
export async function energyMeters(stage: Stage, series: string): Promise<readonly EnergyMeter[]> {
  const type = await approveType(stage, 'DE-26-MI003-0101', 'electricity meter')
  const meters: EnergyMeter[] = []
  for (let number = 1; number <= METERS; number++) {
    const meter = await enrollMeter(stage, `meter-${series}-${number}`, type)
    meters.push({ ...meter, losesReadings: number === METERS, ...(await lastReading(stage, meter)) })
  }
  return meters
}

async function lastReading(stage: Stage, { id }: Meter): Promise<Pick<EnergyMeter, 'counter' | 'wattHours'>> {
  for await (const { receipt } of anchoredRecords(stage.clientOf('maker'), id)) {
    const { counter, quantity } = receipt.result as { counter: number; quantity: { value: string } }
    return { counter, wattHours: Number(quantity.value) }
  }
  return { counter: 0, wattHours: 0 }
}

/** Advances a meter by `wattHours`, and returns the arguments of `pki.anchor` for its next reading. */
export function nextReading(meter: EnergyMeter, wattHours: number) {
  meter.counter += meter.losesReadings && meter.counter % LOST_EVERY === 1 ? 2 : 1
  meter.wattHours += wattHours
  const message = JSON.stringify({ obis: '1-0:1.8.0', value: meter.wattHours, unit: '\\watt\\hour' })
  const { id: instrument, counter } = meter
  const [timeMs, clock] = [Date.now(), 'synchronized'] as const
  const signature = signText(meter, timedRecordStatement(instrument, counter, timeMs, clock, message))
  return { instrument, format: 'etalon-2', counter, timeMs, clock, message, signature } as const
}
