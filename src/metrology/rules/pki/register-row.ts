import { defaultKey, type InstrumentRecord, type KeyStatus, standingOf } from './key-status.ts'
import type { LegalStanding, LegalStatus } from './legal-status.ts'
import type { InspectionKind } from './register.ts'

/** An instrument in a list, with its legal status. A value that the instrument does not have is `null`. */
export type RegisterRow = LegalStanding & {
  readonly instrument: string
  readonly type: string
  readonly serial: string | null
  readonly make: string | null
  readonly approval: string | null
  readonly registrar: string | null
  readonly place: string | null
  readonly pump: string | null
  /** Missing if the network runs a version of pki before 2.5.0. */
  readonly holder?: string | null
  readonly operator: string | null
  /** The latest status of its default key, apart from expiry. */
  readonly keyStatus: KeyStatus | null
}

/** A number of inspections. `kind` is `null` for those that were recorded without one. */
export type InspectionCount = {
  readonly type: string
  readonly kind: InspectionKind | null
  readonly passed: boolean
  readonly count: number
}

/** A number of instruments. */
export type StatusCount = { readonly type: string; readonly status: LegalStatus; readonly count: number }

/** One page of the query `report`. */
export type ReportPage = {
  readonly inspections: readonly InspectionCount[]
  readonly statuses: readonly StatusCount[]
  readonly next: string | null
}

export function registerRow(record: InstrumentRecord, standing: LegalStanding): RegisterRow {
  const { instrument, type, serial, organization, operator, registration } = record
  return {
    instrument,
    type,
    serial,
    make: registration === undefined ? organization : registration.make,
    approval: record.approval ?? registration?.approval ?? null,
    registrar: registration?.registrar ?? null,
    place: registration?.place ?? null,
    pump: registration?.pump ?? null,
    operator: operator || null,
    keyStatus: registration === undefined ? standingOf(record, defaultKey(record)) : null,
    ...standing,
  }
}
