import { toHex } from '../../../base/bytes.ts'
import { timeText } from '../../../base/time-text.ts'
import type { LightClient } from '../../../client/light-client.ts'
import { fields, html, list, section, webPage } from '../../reporting/index.ts'
import type { SeriesSum } from '../series/sum.ts'
import type { SeriesVerdict } from '../series/verdict.ts'
import { energyChart } from './chart.ts'
import { LOCALES } from './languages.ts'
import { type BillReport, seriesReport, sumReport } from './report.ts'
import type { Wording } from './wording.ts'

/** Renders the verdict on a bill's series as a single, phone-friendly web page. */

const REPEATED = ['billed', 'register', 'serial', 'outlet', 'user', 'session', 'zone'] as const

/** The options as the user wrote them, so that the reader can repeat the check. */
type Asked = Readonly<Partial<Record<(typeof REPEATED)[number], string | true | undefined>>>

export function seriesPage(
  verdict: SeriesVerdict | SeriesSum,
  wording: Wording,
  light: LightClient,
  asked: Asked,
): string {
  const series = 'series' in verdict ? verdict.series : [verdict]
  const report = 'series' in verdict ? sumReport(verdict, wording) : seriesReport(verdict, wording)
  const hasEnergy = series.every(({ energy }) => energy?.kWh)
  const command = [
    `etalon verify ${series.map(() => 'FILE').join(' ')}`,
    '--genesis genesis.json',
    `--from ${timeText(verdict.fromMs)}`,
    `--to ${timeText(verdict.toMs)}`,
    ...REPEATED.flatMap((name) => optionText(name, asked[name])),
  ]
  const notProven = new Set(series.flatMap((it) => seriesReport(it, wording).notProven))
  const sections = [
    ...verdictSections(report, hasEnergy, wording),
    ...series.flatMap((it) => meterSections(it, series, wording)),
    section(wording.text('notProven'), list([...notProven])),
    section(
      wording.text('checkYourself'),
      `<p>${wording.text('noProof')}</p>
<p>${wording.text('howToCheck')}</p>
<p><code>${command.map((it) => `<span>${html(it)}</span>`).join(' ')}</code></p>
${fields([[wording.text('network'), `${light.genesis.network}, id ${toHex(light.networkId)}`]])}`,
    ),
  ]
  const title = wording.text('pageTitle', { meters: series.map(({ instrument }) => instrument).join(', ') })
  return webPage(title, sections, LOCALES[wording.language])
}

function optionText(name: string, value: string | true | undefined): readonly string[] {
  if (value === undefined) return []
  return [value === true ? `--${name}` : `--${name} "${value}"`]
}

function verdictSections(report: BillReport, hasEnergy: boolean, wording: Wording): readonly string[] {
  const { tone, sentence, note, summary, advice } = report
  const headline = html(sentence).replaceAll(/\S+ kWh/g, '<span>$&</span>')
  // The stylesheet enlarges the second row, so the energy is moved ahead of the cards and outlets.
  const [period, ...rest] = summary
  const isEnergy = ([label]: (typeof summary)[number]): boolean => label === wording.text('signedEnergy')
  const rows = period === undefined ? [] : [period, ...rest.filter(isEnergy), ...rest.filter((it) => !isEnergy(it))]
  return [
    `<section class="${tone}"><h1>${headline}</h1>${note === undefined ? '' : `<p>${html(note)}</p>`}</section>`,
    `<section${hasEnergy ? ' class="energy"' : ''}>${fields(rows)}</section>`,
    advice.length === 0 ? '' : section(wording.text('advice'), list(advice)),
  ]
}

/** @param all all series on the page. If there are several, each section title names its meter. */
function meterSections(verdict: SeriesVerdict, all: readonly SeriesVerdict[], wording: Wording): readonly string[] {
  const isPart = all.length > 1
  const { summary, details, findings } = seriesReport(verdict, wording, all)
  const chart = energyChart(verdict, wording)
  const titled = (title: string, content: string): string =>
    section(isPart ? `${title}: ${html(verdict.instrument)}` : title, content)
  const numbers = chart && `<details><summary>${wording.text('showNumbers')}</summary>${fields(chart.rows)}</details>`
  const note = chart?.note === undefined ? '' : `<p class="note">${chart.note}</p>`
  return [
    findings.length === 0 ? '' : titled(wording.text('findings'), list(findings.map(([, text]) => text))),
    chart === undefined ? '' : titled(chart.title, `${chart.svg}${note}${numbers}`),
    titled(wording.text('details'), fields(isPart ? [...summary, ...details] : details)),
  ]
}
