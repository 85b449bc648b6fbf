import { droppedFields } from '../../tables/index.ts'
import { placeLabel } from '../readers/places.ts'
import type { StatementFile } from '../readers/refuel.ts'
import { deviationOf } from '../reports/figures.ts'
import { DEVIATION_TITLE, deviationCell, deviationText } from '../reports/phrases.ts'
import { counted, oddsText, type Row } from '../reports/report.ts'
import type { Period } from './period.ts'
import type { BalanceCheck, StationResult } from './station-result.ts'
import { sumOf } from './statistics.ts'
import type { Survey } from './survey.ts'

/** Formats a survey as JSON, and as text for both the terminal and the web page. */

export const resultJson = ({ place, pumps = [], ...result }: StationResult) => ({
  station: placeLabel(place),
  name: place.name,
  address: place.address,
  city: place.city,
  ...result,
  pumps,
})

/** The result of a station, or of one of its pumps. */
export type ListedResult = Omit<StationResult, 'pumps'> & { readonly pump?: string }

const isLead = ({ verdict }: Pick<StationResult, 'verdict'>): boolean => verdict === 'lead'

/** Follows each station's result with those of its pumps that are leads. */
export const withLeadPumps = (results: readonly StationResult[]): ListedResult[] =>
  results.flatMap(({ pumps = [], ...result }) => [
    result,
    ...pumps.filter(isLead).map((it) => ({ ...it, place: result.place, product: result.product })),
  ])

const pumpCount = (results: readonly StationResult[], pick: typeof isLead = () => true): number =>
  sumOf([...Map.groupBy(results, ({ place }) => place).values()], (ofStation) => {
    return new Set(ofStation.flatMap(({ pumps = [] }) => pumps.filter(pick).map(({ pump }) => pump))).size
  })

export const filesJson = (files: readonly StatementFile[]) =>
  files.map(({ path, part, columns, leftOut, joined, notes }) => ({
    file: path,
    part,
    columns,
    dropped: leftOut.reasons,
    joined,
    notes,
  }))

/** Returns the smallest detectable shortage at the best-covered station, and at the median one. */
export function sensitivityOf({ results }: Survey): { bestPpm: number | null; medianPpm: number | null } {
  const known = results.flatMap(({ detectablePpm }) => detectablePpm ?? []).sort((a, b) => a - b)
  return { bestPpm: known[0] ?? null, medianPpm: known[Math.floor(results.length / 2)] ?? null }
}

const percent = (ppm: number | null): string =>
  ppm === null ? 'over 50 %' : `${Number((ppm / 10_000).toPrecision(2))} %`

export function headline({ results, isPool }: Survey): string {
  const needed = isPool ? 'six members who' : 'three vehicles that'
  if (results.length === 0) return `No station can be judged: none has ${needed} also refuel elsewhere.`
  const stations = new Set(results.map(({ place }) => place)).size
  const leads = new Set(results.filter(isLead).map(({ place }) => place)).size
  const [pumps, leadPumps] = [pumpCount(results), pumpCount(results, isLead)]
  const shows = (count: number): string => `${count > 1 ? 'show' : 'shows'} a shortage beyond chance`
  const ofStations = `${leads || 'None'} of ${counted(stations, 'station')} ${shows(leads)}`
  if (leadPumps === 0) return `${ofStations}.`
  const ofPumps = `${leadPumps} of ${counted(pumps, 'pump')}`
  if (leads === 0) return `${ofPumps} ${shows(leadPumps)}, but no whole station does.`
  return `${leads} of ${counted(stations, 'station')} and ${ofPumps} ${shows(leads + leadPumps)}.`
}

/** Credits for saturated sensors below this size are not mentioned in the summary. */
const NOTABLE_CREDIT_PPM = 5_000

/** Explains why results are less sensitive than their number of refuels suggests. */
function limitRows({ results }: Survey): Row[] {
  const credited = results.filter(({ creditPpm = 0 }) => creditPpm >= NOTABLE_CREDIT_PPM).length
  const balanced = results.filter(({ balance }) => balance?.isRequired).length
  const rows: Row[] = []
  if (credited > 0) rows.push(['saturated sensors', `hide small shortages in ${counted(credited, 'result')}`])
  if (balanced > 0)
    rows.push(['fuel balance required', `for ${counted(balanced, 'result')}, because fill levels may differ`])
  return rows
}

export function summaryRows(survey: Survey, { from, to }: Period): Row[] {
  const { bestPpm, medianPpm } = sensitivityOf(survey)
  const scatters = Object.entries(survey.scatterPpm).map(([method, ppm]) => `${percent(ppm)} (${method} method)`)
  const compared: Row = [
    'compared',
    `${counted(survey.refuels, 'refuel')} by ${counted(survey.vehicles, 'vehicle')}, ${from} to ${to}`,
  ]
  const { stations, litres, sharePpm } = survey.unjudged
  const volume = `${litres.toLocaleString('en')} L, ${Math.round(sharePpm / 10_000)} % of the total`
  const unjudged: Row[] =
    stations === 0
      ? []
      : [['not judged', `${counted(stations, 'station')} with too few vehicles to compare (${volume})`]]
  if (survey.results.length === 0) return [compared, ...unjudged]
  const pumps = pumpCount(survey.results)
  const judgedPumps: Row[] = pumps === 0 ? [] : [['pumps', `${pumps} judged separately; only leads are listed`]]
  return [
    compared,
    ...judgedPumps,
    ...unjudged,
    ['smallest detectable shortage', `${percent(bestPpm)} at best, ${percent(medianPpm)} at a typical station`],
    ['spread between stations', `${scatters.join(', ')}, among honest stations`],
    ...limitRows(survey),
  ]
}

export const placeText = ({ place, pump }: Pick<ListedResult, 'place' | 'pump'>): string =>
  (pump === undefined ? '' : `pump ${pump} of `) +
  [...new Set([placeLabel(place), place.name, place.address, place.city])].filter((it) => it !== '').join(', ')

/** Returns the table of results, with a header row. */
export const resultRows = (results: readonly ListedResult[]): string[][] => [
  [
    'verdict',
    DEVIATION_TITLE,
    'odds of a shortage',
    'detectable',
    'product',
    'method',
    'refuels',
    'vehicles',
    'station',
  ],
  ...results.map((it) => [
    it.verdict,
    deviationCell(it),
    oddsText(it.evidenceMilli),
    percent(it.detectablePpm),
    it.product,
    it.method,
    String(it.refuels),
    String(it.vehicles),
    placeText(it),
  ]),
]

/** Describes each contrast in one sentence. */
export const contrastTexts = (results: readonly StationResult[]): string[] =>
  results.flatMap(({ contrast, ...result }) => {
    if (contrast === undefined) return []
    const when = contrast.month === null ? 'at weekends' : `${contrast.when} ${contrast.month}`
    const figures = `${deviationText(contrast)} compared with its other refuels, with odds of ${oddsText(contrast.evidenceMilli)}`
    return `Lead ${when}: ${result.product} at ${placeText(result)} is ${figures}.`
  })

function balanceText({ verdict, estimate }: BalanceCheck): string {
  if (estimate === undefined) {
    return 'no fuel balance confirms it. A balance needs fuel counters or odometers, and vehicles that return to the station at varying intervals.'
  }
  const finding = verdict === 'confirmed' ? 'confirms' : 'does not confirm'
  return `the fuel balance ${finding} it, with ${deviationText(estimate)} by ${estimate.method}.`
}

/** Says for each lead whether a balance confirms it. */
export const balanceTexts = (results: readonly ListedResult[]): string[] =>
  results.flatMap(({ verdict, balance, creditPpm = 0, uncreditedPpm, ...result }) => {
    if (verdict !== 'lead' || balance === undefined) return []
    const without =
      uncreditedPpm === undefined
        ? ''
        : ` Without that credit, the deviation is ${(100 * deviationOf(uncreditedPpm)).toFixed(1)} %.`
    const credit =
      creditPpm < NOTABLE_CREDIT_PPM
        ? ''
        : ` The shortage shown excludes ${percent(creditPpm)} that may lie above the level sensors' range.${without}`
    return `Lead for ${result.product} at ${placeText(result)}: ${balanceText(balance)}${credit}`
  })

function joinedRows({ joined }: Pick<StatementFile, 'joined'>): Row[] {
  if (joined === undefined) return []
  const minutes = Math.round(joined.aheadMs / 60_000)
  const clock = minutes === 0 ? '' : `; its clock is ${Math.abs(minutes)} min ${minutes > 0 ? 'ahead' : 'behind'}`
  return [
    ['joined', `${joined.partners} of ${counted(joined.refuels, 'refuel')} matched a row in another file${clock}`],
  ]
}

/** Says which columns of a file were read, and which rows were left out. */
export function fileRows(
  file: Pick<StatementFile, 'columns' | 'leftOut' | 'joined'> & { readonly notes?: readonly string[] },
): Row[] {
  const { columns, leftOut, notes = [] } = file
  const titles = Object.entries(columns).map(([role, title]) => `${role}=${title}`)
  return [
    ['columns', titles.join(', ')],
    ...joinedRows(file),
    ...notes.map((note): Row => ['warning', note]),
    ...droppedFields(leftOut.reasons).map(([, text]): Row => ['left out', text]),
  ]
}

const NOT_PROVEN = [
  'A lead is a reason to test the pump, and no evidence of fraud. A jerrycan filled on the same bill looks the same, even in a fuel balance. Without a balance, so can a tank filled to the brim. Poor fuel can mislead the odometer and counter methods, and a hilly route can mislead the odometer method.',
  '"Inconclusive" does not clear a station. A shortage below the "detectable" figure usually goes unnoticed, as does fraud at one of several pumps unless the files have pump numbers.',
] as const

const MEMBERS_CAN_LIE =
  'Members log their own refuels. Each counts for at most four per station, and the highest and the lowest member are dropped, but a few who collude can still accuse a station or cover for it. A pump is easier to frame than a station.'

export const notProven = ({ isPool }: Survey): readonly string[] =>
  isPool ? [...NOT_PROVEN, MEMBERS_CAN_LIE] : NOT_PROVEN
