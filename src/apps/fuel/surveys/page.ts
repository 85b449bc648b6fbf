import { fields, html, list, section, table, webPage } from '../../reporting/index.ts'
import { fileName, type StatementFile } from '../readers/refuel.ts'
import { deviationText } from '../reports/phrases.ts'
import type { Period } from './period.ts'
import {
  balanceTexts,
  contrastTexts,
  fileRows,
  headline,
  type ListedResult,
  notProven,
  placeText,
  resultRows,
  summaryRows,
  withLeadPumps,
} from './summary.ts'
import type { Survey } from './survey.ts'

/** A fleet's survey as one web page. It names no vehicle and no driver. */

/**
 * Maximum number of results on a survey's web page.
 * @bound results. Beyond the limit: The page says how many more there are. `--json` lists all.
 */
const PAGE_RESULTS_MAX = 200
/** Maximum number of results in the plot. */
const PLOTTED_MAX = 30

const WIDTH = 400
const ROW_HEIGHT = 32
const AXIS_HEIGHT = 20
const SIDE = 22
/** Maximum label length that fits the width of the plot, in characters. */
const LABEL_LENGTH_MAX = 62

const percentOf = (ppm: number): number => 100 * Math.expm1(ppm / 1e6)

function shortened(label: string): string {
  const characters = [...label]
  return characters.length > LABEL_LENGTH_MAX ? `${characters.slice(0, LABEL_LENGTH_MAX - 1).join('')}…` : label
}

/** Draws each result as a point, with a bar of two standard deviations to each side. */
function plot(results: readonly ListedResult[]): string {
  const largest = Math.max(...results.map((it) => Math.abs(percentOf(it.deviationPpm))))
  const range = [10, 20, 40].find((it) => it > 1.2 * largest) ?? 80
  const x = (percent: number): string =>
    (WIDTH / 2 + ((WIDTH / 2 - SIDE) * Math.max(-range, Math.min(range, percent))) / range).toFixed(1)
  const height = 2 * AXIS_HEIGHT + results.length * ROW_HEIGHT
  const axis = [-range, -range / 2, 0, range / 2, range].map((tick) => {
    const labels = [12, height - 4].map((y) => `<text x="${x(tick)}" y="${y}" text-anchor="middle">${tick} %</text>`)
    const stroke = tick === 0 ? 'var(--soft)' : 'var(--line)'
    return `<path d="M${x(tick)} ${AXIS_HEIGHT - 3}V${height - AXIS_HEIGHT + 3}" stroke="${stroke}"/>${labels.join('')}`
  })
  const rows = results.map((result, i) => {
    const { deviationPpm, uncertaintyPpm, verdict, product } = result
    const y = AXIS_HEIGHT + i * ROW_HEIGHT + 23
    const [low, middle, high] = [-2, 0, 2].map((it) => x(percentOf(deviationPpm + it * uncertaintyPpm)))
    const label = `${verdict === 'lead' ? 'Lead: ' : ''}${product} at ${placeText(result)}`
    return `<g color="var(${verdict === 'lead' ? '--bad' : '--accent'})"><title>${html(`${label}: ${deviationText(result)}`)}</title>
<text y="${y - 9}" fill="var(--ink)" stroke="var(--card)" stroke-width="3" paint-order="stroke">${html(shortened(label))}</text>
<path d="M${low} ${y}H${high}" stroke="currentColor" stroke-width="2"/><circle cx="${middle}" cy="${y}" r="4" fill="currentColor"/></g>`
  })
  return `<svg viewBox="0 0 ${WIDTH} ${height}" font-size="11" fill="var(--soft)" role="img" aria-label="Deviation of each station">${axis.join('')}${rows.join('\n')}</svg>`
}

export function surveyPage(survey: Survey, period: Period, files: readonly StatementFile[]): string {
  const results = withLeadPumps(survey.results)
  const contrasts = contrastTexts(results)
  const balances = balanceTexts(results.slice(0, PAGE_RESULTS_MAX))
  const tone = results.some(({ verdict }) => verdict === 'lead') ? 'bad' : 'open'
  const shown = (count: number): string =>
    results.length > count ? ` These are the first ${count} of ${results.length} results.` : ''
  const legend = `<p class="note">Left of 0 %, a station delivered less than the fleet's other stations for the same bill. Each bar extends two standard deviations either way (k = 2), and is cut off at the edge of the plot.${shown(PLOTTED_MAX)}</p>`
  const numbers = `<p class="note">The strongest sign of a shortage comes first.${shown(PAGE_RESULTS_MAX)}</p>${table(resultRows(results.slice(0, PAGE_RESULTS_MAX)))}`
  return webPage('Fuel station survey', [
    `<section class="${tone}"><h1>${html(headline(survey))}</h1></section>`,
    `<section>${fields(summaryRows(survey, period))}</section>`,
    ...(results.length === 0 ? [] : [section('Stations', plot(results.slice(0, PLOTTED_MAX)) + legend)]),
    ...(contrasts.length === 0 ? [] : [section('Stations compared with themselves', list(contrasts))]),
    ...(balances.length === 0 ? [] : [section('Fuel balance', list(balances))]),
    section('What is not proven', list(notProven(survey))),
    ...(results.length === 0 ? [] : [section('Numbers', numbers)]),
    ...files.map((file) => section(html(fileName(file)), fields(fileRows(file)))),
  ])
}
