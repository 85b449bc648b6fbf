import {
  currentUndo,
  regionOf,
  type StationInspection,
  type UndoRecord,
  undoRecords,
  type WithdrawnInspection,
  withdrawnInspections,
} from '../../../contracts/fuel/model.ts'
import type { Fact } from '../../../metrology/rules/pki/condition.ts'
import { isInspection } from '../../../metrology/rules/pki/inspections.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import {
  evidenceOn,
  instrumentsAt,
  keyOf,
  lastAmong,
  lastOfPump,
  noteOn,
  nowFor,
  type Pump,
} from './pump-inspections.ts'
import type { Registry } from './registry.ts'

/**
 * Works out what `fuel` must withdraw after an instrument's inspection was withdrawn. It compares the two contracts'
 * states, so a second run withdraws only what the first one left.
 */

/** An inspection of a pump that stays although an instrument's was withdrawn. */
export interface KeptInspection {
  readonly inspection: StationInspection
  /**
   * `final` and `foreign`: it rests on a withdrawn entry, but `fuel` cannot withdraw it, or another organization must.
   * `covering`: it lies on top of one that rests on the entry. `later`: it was recorded since, and does not rest on it.
   */
  readonly why: 'final' | 'foreign' | 'covering' | 'later'
}

export interface WithdrawalPlan extends Pump {
  /** The pump's inspections to withdraw, newest first. */
  readonly withdrawals: readonly StationInspection[]
  readonly kept: KeptInspection | undefined
  /** The earliest entry that these or earlier withdrawals go back to. Later entries may have to be recorded again. */
  readonly earliest: Fact | undefined
}

const isPlacing = ({ event }: InstrumentRecord['history'][number]): boolean =>
  event === 'entered' || event === 'amended'

/** Returns the pumps that an instrument has stood at since an entry was recorded. */
export function pumpsSince({ history }: InstrumentRecord, { height }: Fact): readonly Pump[] {
  const placings = history.filter(isPlacing)
  const first = placings.findLastIndex((it) => it.height < height)
  const pumps = placings
    .slice(Math.max(first, 0))
    .flatMap(({ place, pump }) => (place?.includes('/') && pump ? { station: place, pump } : []))
  return [...new Map(pumps.map((it) => [keyOf(it), it])).values()]
}

/**
 * Returns the instrument's entry that a pump's inspection was derived from, if it has been withdrawn since. That is the
 * one that counted last at the time. The note tells a derived inspection from one that was recorded directly.
 */
function withdrawnBasis(inspection: StationInspection, pump: Pump, record: InstrumentRecord): Fact | undefined {
  const { history, instrument } = record
  if (inspection.note !== noteOn(inspection.passed, instrument)) return undefined
  const then = history.map((it, position) => ({ ...it, position })).filter((it) => it.height <= inspection.at.height)
  const placing = then.findLast(isPlacing)
  if (placing?.place !== pump.station || placing.pump !== pump.pump) return undefined
  const standing = then.filter((it) => isInspection(it) && !then.some(({ withdraws }) => withdraws === it.position))
  const basis = lastAmong(standing, nowFor(record))
  return basis !== undefined && history.some(({ withdraws }) => withdraws === basis.position) ? basis : undefined
}

async function readPump({ station, pump }: Pump, registry: Registry) {
  const read = (key: string) => registry.value(`fuel/${key}`, registry.latestHeight)
  const [evidence, undo, withdrawn = []] = await Promise.all([
    evidenceOn(station, registry),
    read(undoRecords.key(station)) as Promise<UndoRecord | undefined>,
    read(withdrawnInspections.key(station)) as Promise<readonly WithdrawnInspection[] | undefined>,
  ])
  const steps = (currentUndo(undo, evidence)?.steps ?? []).filter(({ inspection }) => inspection.pump === pump)
  const oldest = steps.at(-1)
  const final = oldest === undefined ? lastOfPump(evidence, pump) : (oldest.previous ?? evidence?.inspection)
  return {
    /** The inspections that are known, newest first. */
    inspections: [...steps.map(({ inspection }) => inspection), ...(final ? [final] : [])],
    withdrawable: steps.length,
    withdrawn: withdrawn.filter((it) => it.pump === pump),
  }
}

/**
 * @param record the instrument's record, in which `entry` is withdrawn
 * @param organization the caller's, or `undefined` if the network's `fuel` cannot withdraw
 */
export async function planWithdrawal(
  pump: Pump,
  record: InstrumentRecord,
  entry: Fact,
  organization: string | undefined,
  registry: Registry,
): Promise<WithdrawalPlan> {
  const { inspections, withdrawable, withdrawn } = await readPump(pump, registry)
  const restsOnEntry = (it: StationInspection): boolean => withdrawnBasis(it, pump, record)?.position === entry.position
  // An inspection that was covered when its entry was withdrawn may belong to another of the pump's instruments.
  const others = inspections.length > 1 ? await recordsAt(pump, registry) : []
  const basisOf = (it: StationInspection): Fact | undefined =>
    [record, ...others].map((own) => withdrawnBasis(it, pump, own)).find((basis) => basis !== undefined)
  const limit = organization === undefined ? 0 : withdrawable
  const firstKept = inspections.findIndex((it, i) => i >= limit || it.organization !== organization || !basisOf(it))
  const withdrawals = firstKept < 0 ? inspections : inspections.slice(0, firstKept)
  const [inspection, ...covered] = inspections.slice(withdrawals.length)
  const whyKept = (it: StationInspection): KeptInspection['why'] | undefined => {
    if (basisOf(it) !== undefined) return withdrawals.length < limit ? 'foreign' : 'final'
    if (covered.some(restsOnEntry)) return 'covering'
    return it.at.height >= entry.height ? 'later' : undefined
  }
  const why = inspection && whyKept(inspection)
  const bases = [...withdrawals.flatMap((it) => basisOf(it) ?? []), ...(withdrawn.some(restsOnEntry) ? [entry] : [])]
  const [earliest] = bases.sort((a, b) => a.height - b.height)
  return { ...pump, withdrawals, kept: inspection && why && { inspection, why }, earliest }
}

async function recordsAt(pump: Pump, registry: Registry): Promise<readonly InstrumentRecord[]> {
  const ids = (await instrumentsAt(regionOf(pump.station), [pump], registry)).get(keyOf(pump)) ?? []
  return (await registry.records(ids, registry.latestHeight)).filter((it) => it !== null)
}
