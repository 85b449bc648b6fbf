import type { Digest, TimeMs } from '../../../protocol/types/index.ts'
import type { Moment } from '../../engine/contract.ts'
import { table } from '../../engine/table.ts'

/** The state for surveys. A listed station has the id `REGION/ID`, where ID comes from the authority's register. */

/** What a fleet compares the billed volume with: the rise in tank level, the fuel consumed, or the distance driven. */
export type SurveyMethod = 'level' | 'counter' | 'odometer'
/** Fuel type. Grades of the same type, such as regular and premium, are not distinguished. */
export type FuelProduct = 'diesel' | 'gasoline' | 'ethanol'

/** A region's station register. */
export type StationRegister = {
  readonly region: string
  /** The authority that maintains the register. */
  readonly organization: string
  /** Number of listed stations, including closed ones. */
  readonly stations: number
  /** Number of stations that have ever been surveyed or inspected, apart from withdrawn inspections. */
  readonly surveyed: number
}

/** A station as listed by an authority. */
export type StationListing = {
  /** The station's id, in the form `REGION/ID`. */
  readonly station: string
  readonly name: string
  readonly address: string
  readonly city: string
  /** State or province. */
  readonly area: string
  /** The station's tax number, such as a CNPJ. May be empty. */
  readonly taxId: string
  /** Whether the station has been removed from the register. Its evidence is kept. */
  readonly closed: boolean
}

/** What a fleet publishes about one pump, for the product and period of the station's result. Since 1.3.0. */
export type ReportedPump = {
  /** The pump's number, without leading zeros. */
  readonly pump: string
  readonly method: SurveyMethod
  readonly deviationPpm: number
  readonly uncertaintyPpm: number
  readonly refuels: number
  readonly vehicles: number
  /** The deviation without the credit for saturated level sensors. It does not affect the verdict. */
  readonly uncreditedPpm?: number
  /** The first month, if the pump was inspected during the station's period. */
  readonly from?: string
}

/** One organization's result for a pump and product. Since 1.3.0. */
export type PumpResult = ReportedPump &
  Pick<SurveyResult, 'organization' | 'product' | 'from' | 'to' | 'evidenceMilli' | 'untilMs'> & {
    /** Number of pumps that the organization reported for this station and product. */
    readonly among: number
    /** Set if the result no longer counts, because it began before an inspection or under a former owner. */
    readonly past?: 'earlier' | 'former'
  }

/** What a fleet publishes about one station and product. */
export type ReportedResult = {
  readonly station: string
  readonly product: FuelProduct
  readonly method: SurveyMethod
  /** ln(delivered / billed) relative to the fleet's other stations. Negative for a shortage. */
  readonly deviationPpm: number
  /** Standard deviation of `deviationPpm`, including the spread between honest stations. */
  readonly uncertaintyPpm: number
  readonly refuels: number
  readonly vehicles: number
  /** The result's first and last month, if it covers only part of the report's period. Since 1.2.0. */
  readonly from?: string
  readonly to?: string
  /** The estimate for the result's last three months. Since 1.2.0. */
  readonly recent?: { readonly deviationPpm: number; readonly uncertaintyPpm: number }
  /** The deviation without the credit for saturated level sensors. It does not affect the verdict. Since 1.3.0. */
  readonly uncreditedPpm?: number
  /** The results for single pumps. Since 1.3.0. */
  readonly pumps?: readonly ReportedPump[]
}

/** One organization's current result for a station and product. */
export type SurveyResult = Omit<ReportedResult, 'station' | 'pumps'> & {
  readonly organization: string
  /** Id of the report. */
  readonly survey: Digest
  /** First and last month of the period. */
  readonly from: string
  readonly to: string
  /** Natural log of the odds of a shortage, in thousandths. */
  readonly evidenceMilli: number
  /** When the result stops counting. */
  readonly untilMs: TimeMs
  /**
   * Set if this result does not count because it duplicates another organization's figures. This field then holds the
   * result's evidence, and `evidenceMilli` is 0. Among identical results, the one that counts has no such field. Since
   * 1.2.0.
   */
  readonly copyMilli?: number
}

/**
 * The verdict on a station. It is `suspect` if several organizations' tank levels or fuel consumption counters show a
 * shortage, and `lead` if the evidence for a shortage is weaker, such as odometer results or a single accuser.
 */
export type StationVerdict = 'suspect' | 'lead' | 'inconclusive'

/** What the results for one product say about a station. */
export type StationFinding = {
  readonly stationVerdict: StationVerdict
  readonly product: FuelProduct
  /** Deviation and uncertainty of the median result. */
  readonly deviationPpm: number
  readonly uncertaintyPpm: number
  /** Natural log of the odds of a shortage, excluding the strongest accusers, in thousandths. */
  readonly evidenceMilli: number
  /** Like `evidenceMilli`, but based only on results with the method `level` or `counter`. */
  readonly measuredMilli: number
  /** The result with the strongest evidence. */
  readonly strongest: { readonly organization: string; readonly deviationPpm: number; readonly evidenceMilli: number }
  /** The accusing organization if a `lead` verdict relies on only one, and otherwise `null`. */
  readonly loneAccuser: string | null
  readonly organizations: number
  readonly vehicles: number
  readonly refuels: number
  /**
   * The earliest expiry time among the results behind this finding. Since 1.2.0, a finding from before an inspection or
   * a change of owner instead lasts until enough of its results have expired to weaken the verdict.
   */
  readonly untilMs: TimeMs
  /** The first and last month that the results behind this finding cover. Since 1.2.0. */
  readonly from?: string
  readonly to?: string
  /** The median deviation over the last three months, among the results that report one. Since 1.2.0. */
  readonly recentPpm?: number
  /** For a lead or suspect, the median deviation without credits, if any result had one. Since 1.3.0. */
  readonly uncreditedPpm?: number
}

/** An on-site inspection of a station. */
export type StationInspection = {
  readonly organization: string
  /** The member who recorded it. */
  readonly inspector: string
  /** The block that recorded it. Since 1.2.0, `timeMs` is the inspection date if the inspector gave one. */
  readonly at: Moment
  readonly passed: boolean
  readonly note: string
}

/** An inspection of only one pump. Since 1.3.0. */
export type PumpInspection = StationInspection & { readonly pump: string }

/** An inspection of a pump that no longer counts. Since 1.4.0. */
export type WithdrawnInspection = PumpInspection & {
  /** `member` belongs to the organization that recorded the inspection. */
  readonly withdrawn: { readonly member: string; readonly at: Moment; readonly reason: string }
}

/** A pump with its verdict. In its findings, `stationVerdict` is the verdict on the pump. Since 1.3.0. */
export type JudgedPump = {
  readonly pump: string
  readonly verdict: StationVerdict
  /** `null` if there are no results that count. */
  readonly finding: StationFinding | null
  /** The pump's own last inspection, or `null` if it has had none since that of the whole station. */
  readonly inspection: PumpInspection | null
  /** Whether the pump failed its own last inspection. */
  readonly failedInspection: boolean
  /** A lead or suspect finding from periods that began before an inspection of the pump or the station. */
  readonly earlier: StationFinding | null
  /** A lead or suspect finding from the time of a former owner. */
  readonly former: StationFinding | null
}

/** A lead or suspect finding from periods that began before an inspection. */
export type EarlierFinding = { readonly finding: StationFinding; readonly inspection: StationInspection }

/** A station's previous owner. */
export type FormerOwner = Pick<StationListing, 'name' | 'address' | 'taxId'> & {
  /**
   * `fromMs` is when the register listed this owner, or 0 for the first owner. `untilMs` is when it listed the next
   * owner.
   */
  readonly fromMs: TimeMs
  readonly untilMs: TimeMs
  /** A lead or suspect finding from this owner's time. */
  readonly finding: StationFinding | null
}

/** Everything that a station's verdict depends on, so that a proof of a single key establishes it. */
export type StationEvidence = {
  readonly listing: StationListing
  readonly results: readonly SurveyResult[]
  /** Last inspection. */
  readonly inspection: StationInspection | null
  readonly earlier: EarlierFinding | null
  /** The settings that were in effect when the evidence last changed. */
  readonly rules: { readonly leftOut: number; readonly odds: number }
  readonly changed: Moment
  /**
   * The sort key under which the station is stored in `station-ranks`, or `null` if there is no evidence to rank it by.
   */
  readonly rank: string | null
  /** When the register last listed a new owner. Since 1.2.0. */
  readonly soldMs?: TimeMs
  /** The most recent former owner, or an earlier one if the verdict against them was more severe. Since 1.2.0. */
  readonly former?: FormerOwner
  /** Set if the station has changed hands but has never been surveyed or inspected. Since 1.2.0. */
  readonly isUnsurveyed?: true
  /** The results for single pumps, which never affect the station's own verdict. Since 1.3.0. */
  readonly pumpResults?: readonly PumpResult[]
  /** The last inspection of each pump that has had one since the whole station. Since 1.3.0. */
  readonly pumpInspections?: readonly PumpInspection[]
}

/** The part of the evidence that a verdict depends on. */
export type Judged = Pick<StationEvidence, 'results' | 'inspection' | 'earlier' | 'rules'>

/** A station with its verdict. */
export type JudgedStation = StationListing & {
  readonly stationVerdict: StationVerdict
  /** `null` if there are no results that count. */
  readonly finding: StationFinding | null
  readonly inspection: StationInspection | null
  readonly earlier: EarlierFinding | null
  /** Whether the station failed its last inspection. Since 1.2.0. */
  readonly failedInspection?: boolean
  /** Who ran the station before it changed hands. Since 1.2.0. */
  readonly former?: FormerOwner
  /** The station's pumps. Those that need an inspection come first. Since 1.3.0. */
  readonly pumps?: readonly JudgedPump[]
  /** Number of further pumps that did not fit in the answer, if any. Since 1.3.0. */
  readonly morePumps?: number
}

/** A station with its verdict and the results behind it. */
export type StationAnswer = JudgedStation & {
  readonly results: readonly SurveyResult[]
  /** The results for the listed pumps, as far as they fit in the answer. Since 1.3.0. */
  readonly pumpResults?: readonly PumpResult[]
  /** The withdrawn inspections of its pumps, if any. The most recently withdrawn comes first. Since 1.4.0. */
  readonly withdrawnInspections?: readonly WithdrawnInspection[]
}

/** A fleet's report, which may span several transactions. */
export type SurveyRecord = {
  /** Salted hash of the statement and everything else needed to repeat the calculation. */
  readonly survey: Digest
  readonly organization: string
  readonly region: string
  readonly from: string
  readonly to: string
  /** Version of the calculation. */
  readonly calculation: number
  /** Number of results that the report announces, and number received so far. */
  readonly total: number
  readonly received: number
  /**
   * Hash chain over the received results. It is kept after the results have expired or been replaced, so that a
   * recalculation of the report can be checked against it at any time.
   */
  readonly digest: Digest
  readonly begun: Moment
}

export type RankEntry = Pick<StationListing, 'station' | 'city' | 'area'> & { readonly rank: string }

export const registers = table<StationRegister>('registers')
export const listings = table<StationListing>('listings')
export const stationEvidence = table<StationEvidence>('station-evidence')
/** Index of each region's stations, sorted by the best rank that they can reach without a new report. */
export const stationRanks = table<RankEntry>('station-ranks')
export const surveys = table<SurveyRecord, [organization: string, survey: Digest]>('surveys')

/** Returns the region of a listed station. */
export const regionOf = (station: string): string => station.slice(0, station.indexOf('/'))
