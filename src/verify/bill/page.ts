import { toHex } from '../../base/bytes.js'
import { timeText } from '../../base/time-text.js'
import type { LightClient } from '../../client/light-client.js'
import type { SeriesVerdict } from '../../client/series/verdict.js'
import { fields, html, list, section, webPage } from '../page.js'
import { energyChart } from './chart.js'
import type { LocalZone } from './local-time.js'
import { seriesReport } from './report.js'

/** The verdict on a series as one web page for a phone. */

/** @param asked the options as the user wrote them, so that the reader can repeat the check */
export function seriesPage(
  verdict: SeriesVerdict,
  zone: LocalZone,
  { genesis, networkId }: LightClient,
  asked: { readonly billed?: string | undefined; readonly register?: string | undefined },
): string {
  const { tone, sentence, note, summary, details, findings, notProven } = seriesReport(verdict, zone)
  const chart = energyChart(verdict, zone)
  const command = [
    'etalon verify FILE',
    '--genesis genesis.json',
    `--from ${timeText(verdict.fromMs)}`,
    `--to ${timeText(verdict.toMs)}`,
    ...(['billed', 'register'] as const).flatMap((name) =>
      asked[name] === undefined ? [] : `--${name} "${asked[name]}"`,
    ),
  ]
  const sections = [
    `<section class="${tone}"><h1>${html(sentence).replaceAll(/\S+ kWh/g, '<span>$&</span>')}</h1>${note === undefined ? '' : `<p>${note}</p>`}</section>`,
    `<section${verdict.energy?.kWh ? ' class="energy"' : ''}>${fields(summary)}</section>`,
    findings.length === 0 ? '' : section('Findings', list(findings.map(([, text]) => text))),
    chart === undefined
      ? ''
      : section(
          chart.title,
          `${chart.svg}${chart.note === undefined ? '' : `<p class="note">${chart.note}</p>`}<details><summary>Show the numbers</summary>${fields(chart.rows)}</details>`,
        ),
    section('The meter and its readings', fields(details)),
    section('What is not proven', list(notProven)),
    section(
      'Check it yourself',
      `<p>This page is no proof: anyone can write such a page. The proof is the file of signed readings that belongs to your bill.</p>
<p>Get the page <code>verify.html</code> and the genesis file of the network from somebody you trust, such as the verification authority. Open that page, and choose both files. Or run:</p>
<p><code>${command.map((it) => `<span>${html(it)}</span>`).join(' ')}</code></p>
${fields([['Network', `${genesis.network}, id ${toHex(networkId)}`]])}`,
    ),
  ]
  return webPage(`Signed readings of ${verdict.instrument}`, sections)
}
