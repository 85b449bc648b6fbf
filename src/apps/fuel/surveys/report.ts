import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { EtalonError } from '../../../base/errors.ts'
import { readEach } from '../../../base/read-each.ts'
import type { CoreClient } from '../../../client/index.ts'
import {
  digestAfter,
  periodProblem,
  type ReportedResult,
  type StationEvidence,
  type StationListing,
  type SurveyRecord,
  sinceMsOf,
  stationEvidence,
  surveys,
} from '../../../contracts/fuel/model.ts'
import { unreadable } from '../../../platform/bounded-file.ts'
import type { Say } from '../../reporting/index.ts'
import { logNameOf } from '../readers/logs/level-log.ts'
import type { Place } from '../readers/places.ts'
import { READING } from '../readers/reading.ts'
import {
  allPaths,
  type RepeatOptions,
  readStatement,
  type Statement,
  type StatementOptions,
} from '../readers/statement.ts'
import { counted } from '../reports/report.ts'
import { callsOf } from './calls.ts'
import { readEvidence, warningsOf } from './effects.ts'
import { featuresOf, readListings, resultOf, surveyRules } from './listings.ts'
import { Matches } from './matches-file.ts'
import { Matcher } from './matching.ts'
import { monthOf, type PeriodOptions, periodOf } from './period.ts'
import { type ReportFile, surveyIdOf } from './report-file.ts'
import { resultsOf } from './results.ts'
import type { StationResult } from './station-result.ts'
import { CALCULATIONS, CURRENT_CALCULATION, calculationsFor } from './survey.ts'

/** Prepares and submits a fleet's report, and lets an inspector repeat it. */

/** A result to publish, with the details that a person needs to check its station match. */
export interface MatchedResult {
  readonly result: ReportedResult
  readonly listing: StationListing | undefined
  /** The stations in the statement that were matched to the listed station. */
  readonly places: readonly Place[]
  /**
   * Whether automatic matching would give a different result for any of `places`, as it does after a manual correction.
   */
  readonly isCorrected: boolean
}

export interface Computed {
  /** Sorted by station id, so that the order reveals nothing about the statement. */
  readonly published: readonly MatchedResult[]
  /** Results at stations without a match. */
  readonly unmatched: readonly StationResult[]
}

function withListings(
  { results, placesOf, unmatched }: ReturnType<typeof resultsOf>,
  listings: readonly StationListing[],
): Computed {
  const listed = new Map(listings.map((listing) => [listing.station, listing]))
  const matcher = new Matcher(listings)
  const published = results.map((result) => {
    const { station } = result
    const places = placesOf.get(station) ?? []
    const isCorrected = places.some((it) => matcher.find(it)?.station !== station)
    return { result, listing: listed.get(station), places, isCorrected }
  })
  return { published, unmatched }
}

/** Returns a file's SHA-256. It streams the file, because a statement may not fit in memory. */
async function hashOf(path: string): Promise<string> {
  const hash = createHash('sha256')
  try {
    for await (const piece of createReadStream(path)) hash.update(piece)
  } catch (error) {
    throw unreadable(path, error)
  }
  return hash.digest('hex')
}

/**
 * Returns what a report must record about its input files, so that they can be read in the same way later, even if they
 * have been renamed.
 */
async function inputsOf(
  paths: readonly string[],
  options: StatementOptions,
  statement: Statement,
): Promise<Pick<ReportFile, 'files' | 'logNames' | 'options'>> {
  const { column, product, dates, part, forceJoin } = options
  const named = options.telematics?.map(async (it) => (part?.includes(it) ? it : await hashOf(it)))
  const telematics = named && (await Promise.all(named))
  const logs = new Set(statement.files.filter(({ isLog }) => isLog).map(({ path }) => path))
  return {
    files: await hashesOf(paths),
    ...(logs.size > 0 && { logNames: paths.map((it) => (logs.has(it) ? logNameOf(it) : '')) }),
    // The round trip through JSON removes the options that are `undefined`.
    options: JSON.parse(JSON.stringify({ column, product, dates, part, telematics, forceJoin })),
  }
}

/** Hashes the files one at a time, because a fleet may have more logs than a process can open at once. */
async function hashesOf(paths: readonly string[]): Promise<string[]> {
  const hashes: string[] = []
  for (const path of paths) hashes.push(await hashOf(path))
  return hashes
}

const WITHOUT_PUMPS =
  "the network has not switched to fuel 1.3.0, so the report has only the stations' results, without their pumps"

export interface ReportOptions extends StatementOptions, PeriodOptions {
  readonly organization: string
  readonly region: string
  /** Path of the table of matches. */
  readonly matches: string
  /** Replaces existing results with the same end month, even if they are based on more data. */
  readonly replace?: boolean | undefined
}

/**
 * Surveys a statement and matches its stations, without submitting anything.
 * @throws EtalonError `fuel/bad-period`
 */
export async function prepareReport(client: CoreClient, given: readonly string[], options: ReportOptions) {
  const { organization, region } = options
  const paths = allPaths(given, options)
  const rules = await surveyRules(client)
  const listings = await readListings(client, region)
  const statement = await readStatement(paths, options)
  const { from, to } = periodOf(statement.refuels, options, Date.now())
  const problem = periodProblem(from, to, rules.lifeMonths, Date.now())
  if (problem !== undefined) {
    const remedy =
      'Use a statement of at least three recent months, or choose them with --from and --to. For a study of older ones, the network can vote for a higher `lifeMonths`: see docs/how-to/survey-stations.md.'
    throw EtalonError.reported('fuel/bad-period', problem, remedy)
  }
  const matches = await Matches.read(statement.refuels, listings, region, options.matches)
  const evidence = await readEvidence(client, region, new Set(matches.pairs.map(([, station]) => station)))
  const since = [...evidence].map(([station, it]): [string, string] => [station, monthOf(sinceMsOf(it))])
  const { hasDates, hasPumps } = await featuresOf(client, (listings[0] as StationListing).station)
  const isWithin = (month: string): boolean => month >= from && month < to
  const pumpsSince = [...evidence]
    .flatMap(([station, { pumpInspections = [] }]) =>
      pumpInspections.map(({ pump, at }): [string, string, string] => [station, pump, monthOf(at.timeMs)]),
    )
    .filter(([, , month]) => isWithin(month))
  const report: ReportFile = {
    format: 'etalon-fuel-report-1',
    reading: READING,
    organization,
    region,
    from,
    to,
    calculation: CURRENT_CALCULATION,
    ...(await inputsOf(paths, options, statement)),
    matches: matches.pairs,
    ...(hasDates && { since: since.filter(([, month]) => isWithin(month)) }),
    ...(hasPumps && { withPumps: true }),
    ...(pumpsSince.length > 0 && { pumpsSince }),
    salt: '',
  }
  const { published, unmatched } = withListings(resultsOf(statement.refuels, report), listings)
  matches.write(new Set([...published.flatMap(({ places }) => places), ...unmatched.map(({ place }) => place)]))
  const replace = hasDates && options.replace === true
  const warnings = warningsOf(
    report,
    published.map(({ result }) => result),
    evidence,
    rules,
    replace,
  )
  if (!hasPumps && statement.refuels.some(({ pump }) => pump !== undefined)) warnings.push(WITHOUT_PUMPS)
  return { report, statement, published, unmatched, replace, warnings }
}

/** Reads a report's ledger record, verified by a proof. */
async function recordOf(client: CoreClient, report: ReportFile): Promise<SurveyRecord | undefined> {
  const { value } = await client.state(`fuel/${surveys.key([report.organization, surveyIdOf(report)])}`)
  return value as SurveyRecord | undefined
}

/**
 * Submits the results that are not on the ledger yet. Returns how many were sent, and how many of those count as
 * evidence.
 */
export async function submitReport(
  client: CoreClient,
  report: ReportFile,
  { published, replace }: Computed & { readonly replace: boolean },
  say: Say,
) {
  const { region, from, to, calculation } = report
  const head = {
    survey: surveyIdOf(report),
    region,
    from,
    to,
    calculation,
    total: published.length,
    ...(replace && { replace }),
  }
  const already = (await recordOf(client, report))?.received ?? 0
  const missing = published.slice(already).map(({ result }) => result)
  let [offset, counting] = [already, 0]
  for (const results of callsOf(missing)) {
    const done = resultOf(await client.submit('fuel', 'reportSurvey', { ...head, offset, results }))
    offset = done.received
    counting += done.counted
    say(`${offset} of ${head.total} results are on the ledger`)
  }
  return { already, sent: missing.length, counted: counting }
}

/**
 * Recomputes a report, and compares it with what the fleet published.
 * @returns the recomputed results. `problem` is set if the report is not confirmed, and `replaced` lists the stations
 * where another report has superseded this one
 */
export async function repeatReport(
  client: CoreClient,
  report: ReportFile,
  paths: readonly string[],
): Promise<Computed & { readonly problem: string | null; readonly replaced?: readonly string[] }> {
  const failed = (problem: string) => ({ published: [], unmatched: [], problem })
  const record = await recordOf(client, report)
  if (record === undefined) return failed('the ledger has no such report: the file was changed, or never submitted')
  if (!Object.values<number>(CALCULATIONS).includes(report.calculation))
    return failed(`this release does not support version ${report.calculation} of the calculation`)
  const given = new Map((await hashesOf(paths)).map((hash, i) => [hash, paths[i] ?? '']))
  const other = [...given].find(([hash]) => !report.files.includes(hash))
  if (other !== undefined) return failed(`${other[1]} is not part of the report, or has been saved again since`)
  const ordered = report.files.flatMap((hash) => given.get(hash) ?? [])
  if (ordered.length < report.files.length)
    return failed(`the report has ${report.files.length} files, and some are missing`)
  const statement = await readStatement(ordered, optionsOf(report, given))
  if (!calculationsFor(statement.refuels).includes(report.calculation))
    return failed('the report names a calculation that does not apply to its files')
  const found = resultsOf(statement.refuels, report)
  const { results } = found
  const isSameHead = (['region', 'from', 'to', 'calculation'] as const).every(
    (field) => record[field] === report[field],
  )
  const digest = digestAfter(nativeSuite, record.survey, results.slice(0, record.received))
  const isSame = isSameHead && record.digest === digest
  // The contract has accepted the stations of the published results, so they are valid arguments.
  const accepted = isSame ? results.slice(0, record.received).map(({ station }) => station) : []
  const computed = withListings(found, await readListings(client, report.region, accepted))
  if (!isSame) {
    return {
      ...computed,
      problem: 'the results or the period that the fleet published differ from what its statement gives',
    }
  }
  if (record.received < results.length) {
    return { ...computed, problem: `the fleet has published only ${record.received} of ${results.length} results` }
  }
  const replaced = await replacedOf(client, record, results)
  const problem = `these files give the results that the fleet published, but another of its reports has replaced them at ${counted(replaced.length, 'station')}. Ask for that one`
  return { ...computed, replaced, problem: replaced.length === 0 ? null : problem }
}

/** @param paths maps file hashes to local paths */
function optionsOf(
  { reading, options, logNames = [] }: ReportFile,
  paths: ReadonlyMap<string, string>,
): StatementOptions & RepeatOptions {
  const part = [options.part ?? []].flat()
  // Accept only known file hashes and part names. Any other value would be treated as a path, letting a report choose
  // which of the inspector's files are read.
  const telematics = options.telematics?.flatMap((it) => paths.get(it) ?? (part.includes(it) ? it : []))
  return { ...options, part, telematics, reading: reading ?? 1, logNames }
}

/**
 * Returns the stations where the fleet's current result on the ledger comes from another of its reports. Without this
 * check, a fleet could publish a false report after an honest one, and show the inspector only the honest report.
 */
async function replacedOf(
  client: CoreClient,
  record: SurveyRecord,
  results: readonly ReportedResult[],
): Promise<string[]> {
  const replaced = await readEach([...Map.groupBy(results, ({ station }) => station)], async ([station, own]) => {
    const { value } = await client.state(`fuel/${stationEvidence.key(station)}`)
    const ofFleet = (value as StationEvidence | undefined)?.results.filter(
      (it) => it.organization === record.organization,
    )
    const current = own.flatMap(({ product }) => ofFleet?.find((it) => it.product === product) ?? [])
    return current.some(({ survey }) => survey !== record.survey) ? [station] : []
  })
  return replaced.flat()
}
