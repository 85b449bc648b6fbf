import { fileText } from '../../../base/file-text.js'
import { sumSeries } from '../../../client/series/sum.js'
import { nativeSuite } from '../../../crypto/native.js'
import { momentText } from '../../../verify/bill/local-time.js'
import { billText, rangeText, seriesReport } from '../../../verify/bill/report.js'
import { readBillPeriod, readZone } from '../../bill-period.js'
import { lightOf } from '../../check.js'
import { failUnless, printJson, printResult, usage } from '../../output.js'
import { card, escaped } from '../../table.js'
import { openEvidence } from './evidence-file.js'
import type { VerifyOptions } from './options.js'
import { seriesJson, seriesText, titleOf } from './series.js'

const OPTIONS = ['billed', 'register', 'from', 'to', 'zone', 'genesis', 'up', 'json']

/** Verifies the series of one bill, adds them up, and prints the verdict on the sum before those on each. */
export async function printSum(paths: readonly string[], flags: VerifyOptions): Promise<void> {
  if (Object.keys(flags).some((name) => !OPTIONS.includes(name))) {
    throw usage(
      `several files take only ${OPTIONS.map((name) => `--${name}`).join(', ')}`,
      'Verify each file by itself for the rest.',
    )
  }
  const texts: string[] = []
  for (const path of paths) {
    const evidence = await openEvidence(path)
    if (evidence.kind !== 'series') throw usage(`${path} is no series, and only series add up`, 'Verify it by itself.')
    texts.push(fileText(evidence.bytes))
  }
  const light = lightOf(flags)
  const sum = await sumSeries(light, nativeSuite, texts, {
    ...readBillPeriod(flags),
    billed: flags.billed,
    register: flags.register,
  })
  const { valid, bill, kWh, missing, series } = sum
  if (flags.json === true) printJson({ kind: 'series-sum', ...sum, series: series.map(seriesJson) })
  else {
    const zone = readZone(flags.zone)
    const rows: [string, string][] = [
      ['period', `${momentText(sum.fromMs, zone)} until ${momentText(sum.toMs, zone)} (time zone ${zone.name})`],
      ['signed energy', kWh === null ? 'not decided' : `${kWh} kWh in ${series.length} series`],
    ]
    if (bill !== null && bill.leastKWh !== null) rows.push(['true energy', rangeText(bill)])
    if (bill !== null) rows.push(['bill', billText(bill, kWh)])
    if (missing.length > 0) rows.push(['missing', `the series of ${missing.join(', ')}`])
    const each = series.map((it, i) => `${escaped(paths[i] ?? '')}: ${seriesText(it, seriesReport(it, zone), light)}`)
    printResult(false, undefined, [card(titleOf(sum), rows), ...each].join('\n\n'))
  }
  failUnless(valid && (bill === null || bill.verdict === 'matches'))
}
