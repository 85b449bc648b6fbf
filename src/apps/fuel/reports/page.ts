import { toHex } from '../../../base/bytes.ts'
import type { LightClient } from '../../../client/light-client.ts'
import { fields, html, list, section, table, webPage } from '../../reporting/index.ts'
import { type FuelReport, tablesOf } from './report.ts'

/** Renders the verdict on a station or a dispenser as a printable HTML page. */
export function fuelPage(report: FuelReport, { genesis, networkId }: LightClient): string {
  const { subject, tone, sentence, summary, notProven } = report
  return webPage(`Evidence on ${subject}`, [
    `<section class="${tone}"><h1>${html(sentence).replaceAll(' %', '&nbsp;%')}</h1></section>`,
    `<section class="compact">${fields(summary)}</section>`,
    ...tablesOf(report).map(({ title, rows }) => section(title, table(rows))),
    section('What is not proven', list(notProven)),
    section(
      'Check it yourself',
      `<p>This page is not a proof: anyone could have written it. The proof is the evidence file that it was made from. Get the network's genesis file from someone you trust, and run:</p>
<p><code>etalon verify FILE --genesis genesis.json</code></p>
${fields([['Network', `${genesis.network}, id ${toHex(networkId)}`]])}`,
    ),
  ])
}
