import type { DispenserFinding } from '../../../contracts/fuel/model.ts'
import { counted, type FuelReport, oddsText, withCoverage } from './report.ts'

/** Puts the findings of a dispenser analysis into words. */

export const percent = (ppm: number | null): string => (ppm === null ? '-' : `${(ppm / 10_000).toFixed(2)} %`)

export function verdictText({ verdict, bases, reasons }: DispenserFinding): string {
  const why = [...bases, ...reasons].join(', ')
  return why === '' ? verdict : `${verdict} (${why})`
}

const errorCell = ({ errorPpm, deviationPpm }: DispenserFinding): string =>
  errorPpm === null ? 'unknown' : `${percent(errorPpm)} +/- ${percent(deviationPpm)}`

export const errorText = (it: DispenserFinding): string =>
  it.errorPpm === null ? errorCell(it) : withCoverage(errorCell(it))

export const readingsText = (it: Pick<DispenserFinding, 'readings' | 'vehicles' | 'organizations'>): string =>
  `${it.readings} from ${it.vehicles} vehicles, ${it.organizations} organizations`

const TONES = { suspect: 'bad', inconclusive: 'open', conforming: 'good' } as const
const TITLES = ['dispenser', 'verdict', withCoverage('error'), 'odds', 'conforms', 'readings']

const NOT_PROVEN = [
  'That anyone is cheating. An analysis shows where to inspect; it does not prove fraud.',
  'Which station a dispenser belongs to, or when the analysis ran.',
  'That the finding still holds. A later inspection ends it, and the next analysis replaces it.',
]

function tableOf(title: string, findings: readonly DispenserFinding[]): FuelReport['table'] {
  const rows = findings
    .toSorted(
      (a, b) => Number(b.verdict === 'suspect') - Number(a.verdict === 'suspect') || a.conformingPpm - b.conformingPpm,
    )
    .map((it) => [
      it.dispenser,
      it.verdict,
      errorCell(it),
      oddsText(it.eValueMilli),
      percent(it.conformingPpm),
      readingsText(it),
    ])
  return { title, rows: [TITLES, ...rows] }
}

export function dispenserReport(
  region: string,
  finding: DispenserFinding,
  all: readonly DispenserFinding[],
): FuelReport {
  const { dispenser, verdict, errorPpm } = finding
  const isShort = verdict === 'suspect' && errorPpm !== null && errorPpm < 0
  const amount = isShort ? `: vehicles measured about ${percent(-errorPpm)} less than it declared` : ''
  const word = verdict === 'suspect' ? 'SUSPECT' : verdict
  const others = all.filter((it) => it !== finding)
  return {
    subject: dispenser,
    tone: TONES[verdict],
    sentence: `The last analysis of the region ${region} found the dispenser ${dispenser} ${word}${amount}.`,
    summary: [
      ['verdict', verdictText(finding)],
      ['error', errorText(finding)],
      ['evidence', `odds of ${oddsText(finding.eValueMilli)} for a shortage`],
      ['conforms', `with a probability of ${percent(finding.conformingPpm)}`],
      ['readings', readingsText(finding)],
    ],
    table: tableOf('Other dispensers in the file', others),
    notProven: NOT_PROVEN,
  }
}

/** Reports on a file that does not indicate which of its dispensers was requested. */
export function groupReport(region: string, findings: readonly DispenserFinding[]): FuelReport {
  const suspects = findings.filter(({ verdict }) => verdict === 'suspect').map(({ dispenser }) => dispenser)
  const found = suspects.length === 0 ? 'none of them suspect' : `these SUSPECT: ${suspects.join(', ')}`
  const content = `The file has findings on ${counted(findings.length, 'dispenser')} of the region ${region}.`
  return {
    subject: region,
    tone: suspects.length === 0 ? 'open' : 'bad',
    sentence: `${content} The last analysis found ${found}.`,
    summary: [],
    table: tableOf('Dispensers in the file', findings),
    notProven: NOT_PROVEN,
  }
}
