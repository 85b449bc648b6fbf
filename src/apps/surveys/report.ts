import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { nativeSuite } from '../../base/crypto/native.js'
import { EtalonError } from '../../base/errors.js'
import type { EtalonClient } from '../../client/index.js'
import { periodProblem } from '../../contracts/fuel/v1-1/months.js'
import {
  type ReportedResult,
  type StationListing,
  type SurveyRecord,
  surveys,
} from '../../contracts/fuel/v1-1/records.js'
import { digestAfter, REPORTED_RESULTS_MAX } from '../../contracts/fuel/v1-1/report.js'
import { unreadable } from '../../node/files/bounded-file.js'
import type { Say } from '../progress.js'
import { type Place, placeKey } from '../readers/fuel/places.js'
import { readStatement, type Statement, type StatementOptions } from '../readers/fuel/statement.js'
import { chunks, readListings, resultOf, surveyRules } from './listings.js'
import { matchPlaces } from './matches-file.js'
import { Matcher } from './matching.js'
import { type PeriodOptions, periodOf } from './period.js'
import { type ReportFile, surveyIdOf } from './report-file.js'
import { groupBy } from './statistics.js'
import { CALCULATION, type StationResult, surveyRefuels } from './survey.js'

/** From a statement to the results on the ledger, and the inspector's way to repeat that. */

/** A result that is published, with what a person needs to check its match. */
export interface MatchedResult {
  readonly result: ReportedResult
  readonly listing: StationListing | undefined
  /** Stations of the statement that were matched to it. */
  readonly places: readonly Place[]
  /** Only the fleet's word says that they are this station. */
  readonly isCorrected: boolean
}

export interface Computed {
  /** In the order of their ids, which tells nothing of the statement. */
  readonly published: readonly MatchedResult[]
  /** Results at stations without a match. */
  readonly unmatched: readonly StationResult[]
}

function compute({ refuels }: Statement, report: ReportFile, listings: readonly StationListing[]): Computed {
  const matches = new Map(report.matches)
  const all = new Set(refuels.flatMap(({ place }) => place ?? []))
  const placesOf = groupBy(all, (place) => matches.get(placeKey(place)))
  placesOf.delete(undefined)
  // Two spellings of one station are surveyed as one.
  const sameAs = new Map([...placesOf.values()].flatMap((places) => places.map((it) => [it, places[0]] as const)))
  const merged = refuels.map((refuel) => {
    const place = refuel.place && sameAs.get(refuel.place)
    return place === undefined || place === refuel.place ? refuel : { ...refuel, place }
  })
  const listed = new Map(listings.map((listing) => [listing.station, listing]))
  const matcher = new Matcher(listings)
  const published: MatchedResult[] = []
  const unmatched: StationResult[] = []
  for (const found of surveyRefuels(merged, report).results) {
    const { place, product, method, deviationPpm, uncertaintyPpm, refuels: count, vehicles } = found
    const station = matches.get(placeKey(place))
    if (station === undefined) {
      unmatched.push(found)
      continue
    }
    const places = placesOf.get(station) ?? []
    published.push({
      result: { station, product, method, deviationPpm, uncertaintyPpm, refuels: count, vehicles },
      listing: listed.get(station),
      places,
      isCorrected: places.some((it) => matcher.find(it)?.station !== station),
    })
  }
  const keyOf = ({ result }: MatchedResult): string => `${result.station} ${result.product}`
  return { published: published.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1)), unmatched }
}

/** A statement can be larger than the memory that its survey needs, so it is hashed in pieces. */
async function hashOf(path: string): Promise<string> {
  const hash = createHash('sha256')
  try {
    for await (const piece of createReadStream(path)) hash.update(piece)
  } catch (error) {
    throw unreadable(path, error)
  }
  return hash.digest('hex')
}

export interface ReportOptions extends StatementOptions, PeriodOptions {
  readonly organization: string
  readonly region: string
  /** Path of the table of matches. */
  readonly matches: string
}

/** Surveys a statement and matches its stations. It sends nothing of it. @throws EtalonError `fuel/bad-period` */
export async function prepareReport(client: EtalonClient, paths: readonly string[], options: ReportOptions) {
  const { organization, region, column, product, dates, part } = options
  const { lifeMonths } = await surveyRules(client)
  const listings = await readListings(client, region)
  const statement = await readStatement(paths, options)
  const { from, to } = periodOf(statement.refuels, options, Date.now())
  const problem = periodProblem(from, to, lifeMonths, Date.now())
  if (problem !== undefined) {
    const remedy =
      'Use a statement of at least three recent months, or choose them with --from and --to. For a study of older ones, the network can vote for a higher `lifeMonths`: see docs/how-to/survey-stations.md.'
    throw EtalonError.reported('fuel/bad-period', problem, remedy)
  }
  const matches = await matchPlaces(statement.refuels, listings, region, options.matches)
  const report: ReportFile = {
    format: 'etalon-fuel-report-1',
    organization,
    region,
    from,
    to,
    calculation: CALCULATION,
    files: await Promise.all(paths.map(hashOf)),
    // JSON leaves out the options that were not given.
    options: JSON.parse(JSON.stringify({ column, product, dates, part })),
    matches: Object.entries(matches),
    salt: '',
  }
  return { report, statement, ...compute(statement, report, listings) }
}

/** Reads with a proof what the ledger has of a report. */
async function recordOf(client: EtalonClient, report: ReportFile): Promise<SurveyRecord | undefined> {
  const { value } = await client.state(`fuel/${surveys.key([report.organization, surveyIdOf(report)])}`)
  return value as SurveyRecord | undefined
}

/** Submits the results that the ledger lacks. Returns how many it sent, and how many of those count. */
export async function submitReport(client: EtalonClient, report: ReportFile, { published }: Computed, say: Say) {
  const { region, from, to, calculation } = report
  const head = { survey: surveyIdOf(report), region, from, to, calculation, total: published.length }
  const already = (await recordOf(client, report))?.received ?? 0
  const missing = published.slice(already).map(({ result }) => result)
  let [offset, counted] = [already, 0]
  for (const results of chunks(missing, REPORTED_RESULTS_MAX)) {
    const done = resultOf(await client.submit('fuel', 'reportSurvey', { ...head, offset, results }))
    offset = done.received
    counted += done.counted
    say(`${offset} of ${head.total} results are on the ledger`)
  }
  return { already, sent: missing.length, counted }
}

/**
 * Computes a report again, and compares it with what its fleet has published.
 * @returns with `problem`, why the report is not confirmed
 */
export async function repeatReport(
  client: EtalonClient,
  report: ReportFile,
  paths: readonly string[],
): Promise<Computed & { readonly problem: string | null }> {
  const failed = (problem: string) => ({ published: [], unmatched: [], problem })
  const record = await recordOf(client, report)
  if (record === undefined) return failed('the ledger has no such report: the file was changed, or never submitted')
  if (report.calculation !== CALCULATION)
    return failed(`this release lacks version ${report.calculation} of the calculation`)
  const given = new Map(await Promise.all(paths.map(async (path) => [await hashOf(path), path] as const)))
  const other = [...given].find(([hash]) => !report.files.includes(hash))
  if (other !== undefined) return failed(`${other[1]} is no file of the report, or was saved again since`)
  const ordered = report.files.flatMap((hash) => given.get(hash) ?? [])
  if (ordered.length < report.files.length)
    return failed(`the report has ${report.files.length} files, and some are missing`)
  const computed = compute(
    await readStatement(ordered, report.options),
    report,
    await readListings(client, report.region),
  )
  const results = computed.published.map(({ result }) => result)
  const isSameHead = (['region', 'from', 'to', 'calculation'] as const).every(
    (field) => record[field] === report[field],
  )
  const digest = digestAfter(nativeSuite, record.survey, results.slice(0, record.received))
  if (!isSameHead || record.digest !== digest) {
    return { ...computed, problem: 'the fleet has published other results or another period than its statement gives' }
  }
  const isWhole = record.received === results.length
  return {
    ...computed,
    problem: isWhole ? null : `the fleet has published only ${record.received} of ${results.length} results`,
  }
}
