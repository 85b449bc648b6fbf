import { toHex } from '../../base/bytes.js'
import { timeText } from '../../base/time-text.js'
import type { LightClient } from '../../client/light-client.js'
import type { SeriesVerdict } from '../../client/series/verdict.js'
import { energyChart } from './chart.js'
import type { LocalZone } from './local-time.js'
import { seriesReport } from './report.js'

/** The verdict on a series as one web page for a phone. It has no scripts, and loads nothing. */

const STYLE = `
:root{--ink:#16232a;--soft:#52646d;--line:#d9e1e4;--page:#f4f7f8;--card:#fff;--accent:#0b5c6b;
--good:#16744a;--good-pale:#e3f3ea;--bad:#a8281e;--bad-pale:#fbe8e6;--open:#9a5b00;--open-pale:#fdf1dc;color-scheme:light dark}
@media screen and (prefers-color-scheme:dark){:root{--ink:#e6edef;--soft:#9db0b8;--line:#2b3a41;--page:#0f171b;--card:#172227;
--accent:#6cc5d4;--good:#6fd3a0;--good-pale:#12301f;--bad:#ff9c92;--bad-pale:#3a1a17;--open:#ffb84d;--open-pale:#382a10}}
body{margin:0;font:16px/1.45 system-ui,sans-serif;color:var(--ink);background:var(--page);overflow-wrap:anywhere}
main{max-width:36rem;margin:auto;padding:.75rem}
section{margin-bottom:.75rem;padding:1rem;background:var(--card);border:1px solid var(--line);border-radius:10px;break-inside:avoid}
section>:last-child,li:last-child,dd:last-child{margin-bottom:0}
.good{background:var(--good-pale);border-left:6px solid var(--good)}
.bad{background:var(--bad-pale);border-left:6px solid var(--bad)}
.open{background:var(--open-pale);border-left:6px solid var(--open)}
h1{margin:0;font-size:1.3rem;line-height:1.3}
h2{margin:0 0 .5rem;font-size:1.05rem}
p,dl,ul{margin:0 0 .6rem}
h1+p{margin-top:.5rem}
ul{padding-left:1.2rem}
li,dd{margin:0 0 .6rem}
dt,.note{color:var(--soft);font-size:.9rem}
.energy dd:nth-of-type(2){font-size:2rem;font-weight:700;line-height:1.2}
svg,summary{color:var(--accent)}
summary{padding:.4rem 0}
details dl{display:grid;grid-template-columns:1fr auto}
details dd{margin:0;text-align:right}
code{font-size:.85rem}
span{display:inline-block}`

/** Text from a file stays text, and cannot change the direction of what follows it. */
const html = (text: string): string =>
  text.replaceAll(/[\p{Cc}\p{Bidi_Control}]/gu, '\ufffd').replaceAll(/[&<>"]/g, (it) => `&#${it.charCodeAt(0)};`)

const fields = (rows: readonly (readonly [string, string])[]): string =>
  `<dl>${rows.map(([label, text]) => `<dt>${html(label)}</dt><dd>${html(text)}</dd>`).join('')}</dl>`

const list = (texts: readonly string[]): string => `<ul>${texts.map((it) => `<li>${html(it)}</li>`).join('')}</ul>`

const section = (title: string, content: string): string => `<section><h2>${title}</h2>${content}</section>`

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
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>Signed readings of ${html(verdict.instrument)}</title>
<style>${STYLE}</style>
<main>
${sections.join('\n')}
</main>
</html>
`
}
