import type { FuelReading } from '../../../metrology/rules/fuel/statements.ts'
import type { Moment, MutableStateView, StateView } from '../../engine/contract.ts'
import {
  type DispenserRecord,
  type HeadRecord,
  heads,
  NO_READINGS,
  PAGE_READINGS_MAX,
  PAGES_MAX,
  pages,
  READING_WIDTH,
  type ReadingList,
  type VehicleRecord,
  VISITS_MAX,
} from '../records.ts'
import type { Settings } from '../settings.ts'

/** Outcome of a reading. Every value other than `counted` gives the reason why the reading does not count. */
export type Counting =
  | 'counted'
  | 'not-stationary'
  | 'few-samples'
  | 'sensor-full'
  | 'small-volume'
  | 'own-dispenser'
  | 'before-inspection'
  | 'voted'
  | 'late-window'
  | 'many-visits'

interface Settled {
  readonly reading: FuelReading
  readonly committed: Moment
  readonly declared: { readonly volumeMicrolitre: number }
  readonly vehicle: VehicleRecord
  readonly dispenser: DispenserRecord
  readonly settings: Settings
}

export const windowOf = (timeMs: number, { windowMs }: Settings): number => Math.trunc(timeMs / windowMs)

/**
 * Decides whether a reading counts. A vehicle gets one vote per dispenser in each window, so only its first valid
 * reading there counts. The fuel level must have been measured at rest, as the median of enough samples.
 */
export function countingOf({ reading, committed, declared, vehicle, dispenser, settings }: Settled): Counting {
  if (!reading.stationary) return 'not-stationary'
  if (reading.samples < settings.samplesMin) return 'few-samples'
  if ((reading.levelAfterPpm ?? 0) > settings.levelMaxPpm) return 'sensor-full'
  if (declared.volumeMicrolitre < settings.volumeMinMicrolitre) return 'small-volume'
  if (dispenser.owner === vehicle.organization) return 'own-dispenser'
  if (dispenser.inspection !== null && committed.height < dispenser.inspection.at.height) return 'before-inspection'
  const window = windowOf(committed.timeMs, settings)
  if (window < vehicle.window) return 'late-window'
  if (window > vehicle.window) return 'counted'
  if (vehicle.visits.includes(dispenser.dispenser)) return 'voted'
  return vehicle.visits.length >= VISITS_MAX ? 'many-visits' : 'counted'
}

export const headOf = (state: StateView, dispenser: string): HeadRecord => heads.get(state, dispenser) ?? NO_READINGS

/**
 * Appends a reading to the tail in the dispenser's head record. When the tail fills a page, it moves to a ring buffer
 * of `PAGES_MAX` pages, where it overwrites the oldest page if the buffer is full.
 */
export function addReading(
  state: MutableStateView,
  dispenser: string,
  vehicle: VehicleRecord,
  logRatioPpm: number,
): void {
  const head = headOf(state, dispenser)
  const tail = [...head.tail, vehicle.number, vehicle.enroller, logRatioPpm]
  const full = tail.length >= PAGE_READINGS_MAX * READING_WIDTH
  if (full) pages.set(state, [dispenser, head.pages], tail)
  const next: HeadRecord = {
    epoch: head.epoch,
    counted: head.counted + 1,
    pages: head.pages + (full ? 1 : 0),
    tail: full ? [] : tail,
  }
  heads.set(state, dispenser, next)
}

/** Returns a dispenser's stored readings, oldest first. */
export function readingsOf(state: StateView, dispenser: string, head: HeadRecord): ReadingList[] {
  const lists: ReadingList[] = []
  for (let page = Math.max(0, head.pages - PAGES_MAX); page < head.pages; page++) {
    lists.push(pages.get(state, [dispenser, page]) ?? [])
  }
  lists.push(head.tail)
  return lists
}

/** Starts a new epoch after an inspection, because earlier readings no longer reflect the dispenser's condition. */
export function newEpoch(state: MutableStateView, dispenser: string): number {
  const head = headOf(state, dispenser)
  heads.set(state, dispenser, { ...NO_READINGS, epoch: head.epoch + 1 })
  return head.epoch + 1
}
