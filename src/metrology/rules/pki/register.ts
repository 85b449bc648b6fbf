import type { TimeMs } from '../../../protocol/types/index.ts'

/** The register's part of an instrument's record: registrations without keys, inspections, repairs and cases. */

/** What an authority has entered about an instrument without keys. */
export type Registration = {
  /** The authority that keeps the entry. Its id is the prefix of the instrument's. */
  readonly registrar: string
  readonly make: string | null
  /** The type approval as the register writes it. It need not be on the ledger. */
  readonly approval: string | null
  /** An opaque reference to where the instrument is, such as a station's `REGION/ID`. */
  readonly place: string | null
  /** The pump's number, if the place is a station. */
  readonly pump: string | null
  /** An opaque reference to the owner. */
  readonly holder: string | null
  /** Whether a members-only replica may serve the record to anyone. */
  readonly public: boolean
}

/** The kinds of inspection. */
export const INSPECTION_KINDS = ['initial', 'periodic', 'after-repair', 'spot-check', 'complaint'] as const
/** Why an instrument was inspected. Passing a `spot-check` or a `complaint` does not renew its verification. */
export type InspectionKind = (typeof INSPECTION_KINDS)[number]

/** The fields of a history entry that belong to the register. */
export type RegisterDetails = {
  /** For `suspended`, the name of its case. Without it, the reason is the name. */
  readonly case?: string
  /** For `case-closed`, `lifted` and `resumed`, the positions in the history of the suspensions that end. */
  readonly closes?: readonly number[]
  /** If only the event's day is known, the last moment at which it can have happened. `sinceMs` is the first. */
  readonly latestMs?: TimeMs
  /** The event's position among those that its time does not order. Default: 0. */
  readonly order?: number
  /** For `rejected`, the deadline for the repair. For `repaired`, the deadline for the verification. */
  readonly dueMs?: TimeMs
  /**
   * For `repaired`, the deadline that the licence or the authority gave, or `null` if there was none. `dueMs` is then the
   * one that applies, which the rest of the history can bring forward.
   */
  readonly statedDueMs?: TimeMs | null
  /** For one of several simultaneous passes, the end that it stated. `untilMs` is then the one that applies. */
  readonly statedUntilMs?: TimeMs | null
  /** For `passed`, `checked` and `rejected`, why the instrument was inspected. */
  readonly kind?: InspectionKind
  /** For `repaired`, set if the repairer sent the report itself. */
  readonly reported?: true
  /** For inspections, the measured error in parts per million. */
  readonly errorPpm?: number
  /** For inspections, the number of the certificate or report. */
  readonly certificate?: string
  /** The seals that were applied, or for `seal-broken`, those that were broken. */
  readonly seals?: readonly string[]
  /** The seals that `seals` replaced. */
  readonly previousSeals?: readonly string[]
  /** For `repaired`, the id of the repairer's licence. */
  readonly repairer?: string
  /** For `withdrawn`, the position in the history of the entry that no longer counts. */
  readonly withdraws?: number
  /** For `verified`, set if the period had already ended when it was recorded, so that it overrides no later one. */
  readonly past?: true
  /**
   * Set on `seal-broken`, `seal-renewed` and `verified` entries that nobody submitted. They restate inspections and
   * repairs in the terms from which every release computes a key's status.
   */
  readonly derived?: true
  /** For `entered` and `amended`, the registration's values from then on. */
  readonly place?: string | null
  readonly pump?: string | null
  readonly holder?: string | null
}

const SEPARATOR = '::'

/** Returns the id of an instrument or a licence in an authority's register. */
export const registerId = (authority: string, localId: string): string => authority + SEPARATOR + localId

/** Returns the authority whose prefix an id has, or `undefined` if it has none. */
export const authorityOf = (id: string): string | undefined => /^([a-z0-9][a-z0-9._-]*)::./.exec(id)?.[1]

/** Returns whether a place is the wanted one, or lies within it as the station `north/7` lies within `north`. */
export const isAt = (place: string | null | undefined, wanted: string): boolean =>
  place === wanted || place?.startsWith(`${wanted}/`) === true
