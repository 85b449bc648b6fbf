import { DAY_MS } from '../../../base/units.ts'
import {
  listings,
  regionOf,
  type StationEvidence,
  type StationInspection,
  type StationListing,
  stationEvidence,
} from '../../../contracts/fuel/model.ts'
import { conditionsOf, type Fact } from '../../../metrology/rules/pki/condition.ts'
import { isInspection, standingEntries } from '../../../metrology/rules/pki/inspections.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import { legalStatusAt } from '../../../metrology/rules/pki/legal-status.ts'
import type { Registry } from './registry.ts'

/**
 * Works out what `fuel` must record about a pump after its instruments were inspected. It compares the two contracts'
 * states, so a second run records only what the first one left out.
 */

/**
 * Maximum age of an instrument's inspection that is also recorded for its pump. A pump's inspection sets aside the
 * evidence from all periods that began before it, which a row from the archives must not do.
 * @limit days. Beyond the limit: Only the instrument's inspection is recorded.
 */
const PUMP_INSPECTION_DAYS_MAX = 30
/** Number of stations whose pumps are read, and then recorded, together. */
const STATIONS_AT_ONCE = 32

export interface Pump {
  readonly station: string
  readonly pump: string
}

/** What to record for a pump, or why there is nothing to record. */
export type PumpPlan = Pump &
  (
    | { readonly passed: boolean; readonly dateMs: number; readonly note: string }
    | { readonly skipped: 'already' | 'superseded' }
    | { readonly skipped: 'waiting'; readonly waitsFor: readonly string[] }
  )

/** Returns the note on a pump's inspection that follows from an instrument's. A withdrawal recognizes it by this text. */
export const noteOn = (passed: boolean, instrument: string): string =>
  passed ? 'all its instruments passed' : `${instrument} was rejected`

/** Returns the pump at which an inspection took place, if it is recent and the instrument has not moved since. */
export function recentPumpOf({ registration, history }: InstrumentRecord, fact: Fact, nowMs: number): Pump | undefined {
  const { place, pump } = registration ?? {}
  const lastMs = fact.latestMs ?? fact.sinceMs
  if (!place?.includes('/') || !pump || !isInspection(fact)) return undefined
  if (lastMs < nowMs - PUMP_INSPECTION_DAYS_MAX * DAY_MS) return undefined
  const placings = history.filter(({ event }) => event === 'entered' || event === 'amended')
  const then = placings.findLast(({ sinceMs }) => sinceMs <= lastMs) ?? placings[0]
  // Adding the region or the pump's number later is no move.
  const wasHere = `/${place}`.endsWith(`/${then?.place ?? place}`) && (then?.pump ?? pump) === pump
  return wasHere ? { station: place, pump } : undefined
}

/**
 * Returns the inspection that counts last. Neither a repair nor a spot check undoes a rejection here. Otherwise a passed
 * spot check counts like any pass: it renews no verification, but it is the test that a suspicion asks for.
 */
export function lastAmong(inspections: readonly Fact[], nowMs: number): Fact | undefined {
  const isRejected = conditionsOf(inspections)(nowMs).condition === 'rejected'
  return inspections
    .filter(({ event }) => (event === 'rejected') === isRejected)
    .sort((a, b) => a.sinceMs - b.sinceMs)
    .at(-1)
}

const inspectionsOf = ({ history }: InstrumentRecord): readonly Fact[] => standingEntries(history).filter(isInspection)

/** Returns whether an instrument has passed a spot check since a rejection that only a verification can undo. */
function isCheckedInVain(record: InstrumentRecord, nowMs: number): boolean {
  const inspections = inspectionsOf(record)
  const last = lastAmong(inspections, nowMs)
  return last?.event === 'rejected' && inspections.some((it) => it.event === 'checked' && it.sinceMs >= last.sinceMs)
}

/** Returns the height of an instrument's last change. After a withdrawal, withdrawn entries never happened. */
function changedHeight({ history }: InstrumentRecord, isAfterWithdrawal: boolean): number {
  const withdrawn = new Set(history.map(({ withdraws }) => withdraws))
  const changes = history.filter(({ event, derived }, position) => {
    const isVoid = event === 'withdrawn' || derived || withdrawn.has(position)
    return event !== 'amended' && !(isAfterWithdrawal && isVoid)
  })
  return Math.max(...changes.map(({ height }) => height))
}

/** Returns the last inspection of a pump, or else of its whole station. */
export const lastOfPump = (evidence: StationEvidence | undefined, pump: string): StationInspection | undefined =>
  evidence?.pumpInspections?.find((it) => it.pump === pump) ?? evidence?.inspection ?? undefined

/**
 * @param records the pump's instruments that are not removed
 * @param withdrawn an entry whose inspection of the pump was withdrawn. The plan then makes up for what it held back
 */
function planPump(
  pump: Pump,
  records: readonly InstrumentRecord[],
  evidence: StationEvidence | undefined,
  nowMs: number,
  withdrawn: Fact | undefined,
): PumpPlan {
  const last = lastOfPump(evidence, pump.pump)
  const judged = records.map((record) => {
    const fact = lastAmong(inspectionsOf(record), nowMs)
    const isRecent = fact !== undefined && recentPumpOf(record, fact, withdrawn?.timeMs ?? nowMs) !== undefined
    // Once a pump has failed, its evidence is set aside anyway, so an older verification of its other instruments will do.
    const hasPassed = legalStatusAt(record, nowMs).status === 'verified' && (isRecent || last?.passed === false)
    return { record, recent: isRecent ? fact : undefined, hasPassed }
  })
  const recent = judged
    .flatMap(({ record, recent }) => (recent === undefined ? [] : { ...recent, instrument: record.instrument }))
    .sort((a, b) => a.sinceMs - b.sinceMs)
  const deciding = recent.findLast(({ event }) => event === 'rejected') ?? recent.at(-1)
  const stillRejected = records.filter((it) => isCheckedInVain(it, nowMs)).map(({ instrument }) => instrument)
  const skip = (skipped: 'already' | 'superseded'): PumpPlan =>
    stillRejected.length > 0 ? { ...pump, skipped: 'waiting', waitsFor: stillRejected } : { ...pump, skipped }
  if (deciding === undefined) return skip('superseded')
  const { event, sinceMs, latestMs, instrument } = deciding
  const passed = event !== 'rejected'
  // A withdrawal must not clear a suspicion with passes that had left it alone before.
  if (passed && recent.every(({ height }) => height < (withdrawn?.height ?? 0))) return skip('superseded')
  const lastMs = last?.at.timeMs ?? -1
  const isCovered = lastMs >= sinceMs
  if (isCovered && last?.passed === passed) return skip('already')
  const changes = records.map((it) => changedHeight(it, withdrawn !== undefined))
  const isOverruled = isCovered && (last?.at.height ?? 0) > Math.max(...changes)
  const isBeforeSale = sinceMs + DAY_MS <= (evidence?.soldMs ?? 0)
  if (isOverruled || isBeforeSale || lastMs >= sinceMs + DAY_MS) return skip('superseded')
  const waitsFor = judged.filter(({ hasPassed }) => !hasPassed).map(({ record }) => record.instrument)
  if (passed && waitsFor.length > 0) return { ...pump, skipped: 'waiting', waitsFor }
  // `fuel` shows dates in UTC, where a day's noon has the same date in nearly every time zone.
  const dateMs = latestMs === undefined ? sinceMs : sinceMs + DAY_MS / 2
  return { ...pump, passed, dateMs, note: noteOn(passed, instrument) }
}

export const evidenceOn = async (station: string, registry: Registry) =>
  (await registry.value(`fuel/${stationEvidence.key(station)}`, registry.latestHeight)) as StationEvidence | undefined

/**
 * Yields the plans for the pumps of several listed stations at a time. Other places are skipped.
 * @param recordsOf returns instruments' records with the changes of this run
 * @param withdrawn an entry whose inspection of the pumps was withdrawn
 */
export async function* planPumps(
  pumps: readonly Pump[],
  registry: Registry,
  recordsOf: (ids: readonly string[]) => Promise<readonly (InstrumentRecord | null)[]>,
  withdrawn?: Fact,
): AsyncGenerator<readonly PumpPlan[]> {
  for (const [region, ofRegion] of Map.groupBy(pumps, ({ station }) => regionOf(station))) {
    const stations = [...Map.groupBy(ofRegion, ({ station }) => station)]
    let instruments: ReadonlyMap<string, readonly string[]> | undefined
    for (let first = 0; first < stations.length; first += STATIONS_AT_ONCE) {
      const some = stations.slice(first, first + STATIONS_AT_ONCE)
      const areListed = await Promise.all(some.map(([station]) => isListed(station, registry)))
      const listed = some.filter((_, i) => areListed[i])
      if (listed.length === 0) continue
      instruments ??= await instrumentsAt(region, ofRegion, registry)
      const idsOf = (pump: Pump): readonly string[] => instruments?.get(keyOf(pump)) ?? []
      const [evidence, found] = await Promise.all([
        Promise.all(listed.map(([station]) => evidenceOn(station, registry))),
        recordsOf(listed.flatMap(([, ofStation]) => ofStation.flatMap(idsOf))),
      ])
      const byId = new Map(found.map((it) => [it?.instrument, it]))
      yield listed.flatMap(([, ofStation], i) =>
        ofStation.map((pump) => {
          const records = idsOf(pump).flatMap((id) => byId.get(id) ?? [])
          return planPump(pump, records, evidence[i], Math.max(Date.now(), ...records.map(nowFor)), withdrawn)
        }),
      )
    }
  }
}

async function isListed(station: string, registry: Registry): Promise<boolean> {
  const listing = (await registry.value(`fuel/${listings.key(station)}`)) as StationListing | undefined
  return listing !== undefined && !listing.closed
}

export const keyOf = ({ station, pump }: Pump): string => `${station} ${pump}`

/** Returns the current time, or that of the record's newest entry if this machine's clock is behind the network's. */
export const nowFor = ({ history }: InstrumentRecord): number =>
  Math.max(Date.now(), ...history.map(({ timeMs }) => timeMs))

/** Finds the instruments of some pumps. Each query scans the whole register, so one serves a whole region. */
export async function instrumentsAt(region: string, pumps: readonly Pump[], registry: Registry) {
  const found = new Map(pumps.map((it) => [keyOf(it), [] as string[]]))
  for await (const { instrument, place, pump, status } of registry.scan({ place: region }))
    if (status !== 'removed') found.get(keyOf({ station: place ?? '', pump: pump ?? '' }))?.push(instrument)
  return found
}
