import type { Digest, TimeMs } from '../../../protocol/types/index.js'
import type { Moment } from '../../engine/contract.js'
import { table } from '../../engine/table.js'

/** State of the surveys. A listed station has the id `REGION/ID`, where ID is the one of the authority's register. */

/** What a fleet compares the billed volume with: the rise of the tank's level, the fuel used, or the distance. */
export type SurveyMethod = 'level' | 'counter' | 'odometer'
/** Kind of fuel. Grades of one kind, such as regular and premium, are not told apart. */
export type FuelProduct = 'diesel' | 'gasoline' | 'ethanol'

/** The list of a region's stations. */
export type StationRegister = {
  readonly region: string
  /** Authority that keeps the list. */
  readonly organization: string
  /** Number of listed stations, including closed ones. */
  readonly stations: number
  /** Number of stations that were ever surveyed or inspected. */
  readonly surveyed: number
}

/** A station as an authority has listed it. */
export type StationListing = {
  /** `REGION/ID` */
  readonly station: string
  readonly name: string
  readonly address: string
  readonly city: string
  /** State or province. */
  readonly area: string
  /** Tax number of the station, such as a CNPJ, or empty. */
  readonly taxId: string
  /** The register no longer has the station. Its evidence stays. */
  readonly closed: boolean
}

/** What a fleet publishes about one station and product. */
export type ReportedResult = {
  readonly station: string
  readonly product: FuelProduct
  readonly method: SurveyMethod
  /** ln(delivered / billed) against the fleet's other stations. A shortage is negative. */
  readonly deviationPpm: number
  /** One standard deviation, including the scatter of honest stations. */
  readonly uncertaintyPpm: number
  readonly refuels: number
  readonly vehicles: number
  /** From 1.2.0 on: its first and last month, if it covers only a part of the report's period. */
  readonly from?: string
  readonly to?: string
  /** From 1.2.0 on: the estimate for its last three months. */
  readonly recent?: { readonly deviationPpm: number; readonly uncertaintyPpm: number }
}

/** The current result of one organization at a station, for one product. */
export type SurveyResult = Omit<ReportedResult, 'station'> & {
  readonly organization: string
  /** Id of the report. */
  readonly survey: Digest
  /** First and last month of the period. */
  readonly from: string
  readonly to: string
  /** Natural logarithm of the odds for a shortage, in thousandths. */
  readonly evidenceMilli: number
  /** From this time on, the result no longer counts. */
  readonly untilMs: TimeMs
  /** From 1.2.0 on: set if another organization has the same figures. It is the evidence, and `evidenceMilli` is then 0. */
  readonly copyMilli?: number
}

/** `suspect`: levels or counters of several organizations show a shortage. `lead`: weaker evidence shows one. */
export type StationVerdict = 'suspect' | 'lead' | 'inconclusive'

/** What the results for one product say about a station. */
export type StationFinding = {
  readonly stationVerdict: StationVerdict
  readonly product: FuelProduct
  /** Deviation and uncertainty of the median result. */
  readonly deviationPpm: number
  readonly uncertaintyPpm: number
  /** Natural logarithm of the odds for a shortage without the strongest accusers, in thousandths. */
  readonly evidenceMilli: number
  /** The same from levels and counters alone. */
  readonly measuredMilli: number
  /** The result with the strongest evidence. */
  readonly strongest: { readonly organization: string; readonly deviationPpm: number; readonly evidenceMilli: number }
  /** Set if a lead rests on the word of this organization alone. */
  readonly loneAccuser: string | null
  readonly organizations: number
  readonly vehicles: number
  readonly refuels: number
  /** Time at which the first of its results expires. */
  readonly untilMs: TimeMs
  /** From 1.2.0 on: the first and the last month of its results. */
  readonly from?: string
  readonly to?: string
  /** From 1.2.0 on: the median deviation in the last three months, of the results that state one. */
  readonly recentPpm?: number
}

/** An inspection of a station on site. */
export type StationInspection = {
  readonly organization: string
  /** Member who entered it. */
  readonly inspector: string
  /** The block that entered it. From 1.2.0 on, `timeMs` is its own date if the inspector has given one. */
  readonly at: Moment
  readonly passed: boolean
  readonly note: string
}

/** A lead or a suspicion from periods that began before an inspection. */
export type EarlierFinding = { readonly finding: StationFinding; readonly inspection: StationInspection }

/** Who ran a station before a change of its owner. */
export type FormerOwner = Pick<StationListing, 'name' | 'address' | 'taxId'> & {
  /** When the register named this owner, or 0 for the first one, and when it named the next. */
  readonly fromMs: TimeMs
  readonly untilMs: TimeMs
  /** A lead or a suspicion from that time. */
  readonly finding: StationFinding | null
}

/** Everything that a station's verdict depends on, so that the proof of one key shows it. */
export type StationEvidence = {
  readonly listing: StationListing
  readonly results: readonly SurveyResult[]
  /** Last inspection. */
  readonly inspection: StationInspection | null
  readonly earlier: EarlierFinding | null
  /** Settings at the last change. */
  readonly rules: { readonly leftOut: number; readonly odds: number }
  readonly changed: Moment
  /** Its place in `station-ranks`, or `null` if it has nothing to rank. */
  readonly rank: string | null
  /** From 1.2.0 on: when the register last named a new owner. */
  readonly soldMs?: TimeMs
  /** From 1.2.0 on: the last former owner, or an earlier one who is accused more strongly. */
  readonly former?: FormerOwner
  /** From 1.2.0 on: it has only changed its owner, and was never surveyed or inspected. */
  readonly isUnsurveyed?: true
}

/** A report of a fleet. It may take several transactions. */
export type SurveyRecord = {
  /** Salted hash of the statement and of all that is needed to repeat the calculation. */
  readonly survey: Digest
  readonly organization: string
  readonly region: string
  readonly from: string
  readonly to: string
  /** Version of the calculation. */
  readonly calculation: number
  /** Results that the report announces, and those received so far. */
  readonly total: number
  readonly received: number
  /** Hash chain over the received results. It outlasts them, so the report can be repeated at any time. */
  readonly digest: Digest
  readonly begun: Moment
}

export type RankEntry = Pick<StationListing, 'station' | 'city' | 'area'> & { readonly rank: string }

export const registers = table<StationRegister>('registers')
export const listings = table<StationListing>('listings')
export const stationEvidence = table<StationEvidence>('station-evidence')
/** Stations of a region in the order of the best rank that they can reach without a new report. */
export const stationRanks = table<RankEntry>('station-ranks')
export const surveys = table<SurveyRecord, [organization: string, survey: Digest]>('surveys')

/** Returns the region of a listed station. */
export const regionOf = (station: string): string => station.slice(0, station.indexOf('/'))
