import type { Height } from '../../../protocol/types/index.ts'
import { table } from '../../engine/table.ts'
import type { PumpInspection, PumpResult, StationEvidence, WithdrawnInspection } from '../stations/records.ts'

/**
 * The state for withdrawing pumps' inspections, since 1.4.0. It is stored apart from a station's evidence, which thus
 * means the same to every version and every verifier.
 */

/** An inspection that can be withdrawn, and what its pump would have now without it and all later ones. */
export type UndoStep = {
  readonly inspection: PumpInspection
  readonly previous: PumpInspection | null
  readonly results: readonly PumpResult[]
}

export type UndoRecord = {
  /** The height of the change to the station's evidence that the steps are current for. */
  readonly height: Height
  /** Each pump's steps are ordered newest first. */
  readonly steps: readonly UndoStep[]
  /** Whether only inspections of single pumps make the station count as surveyed. */
  readonly isOnlyInspected: boolean
}

export const undoRecords = table<UndoRecord>('pump-undo')
/** The withdrawn inspections of each station's pumps, most recently withdrawn first. */
export const withdrawnInspections = table<readonly WithdrawnInspection[]>('withdrawn-inspections')

/** Returns the record if it is current. It is not once an older version has changed the evidence after a vote back. */
export const currentUndo = (record?: UndoRecord, evidence?: StationEvidence): UndoRecord | undefined =>
  record?.height === evidence?.changed.height ? record : undefined
