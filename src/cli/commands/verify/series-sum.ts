import { seriesPage, sumReport, sumSeries } from '../../../apps/bills/index.ts'
import { nativeSuite } from '../../../base/crypto/native.ts'
import { fileText } from '../../../base/file-text.ts'
import { refuseExisting, writeNewFile } from '../../../platform/new-file.ts'
import { lightOf } from '../../check.ts'
import { readQuestion, wordingOf } from '../../options/bill-period.ts'
import { failUnless, printJson, printResult, say, usage } from '../../output.ts'
import { escaped } from '../../table.ts'
import { type Evidence, openEvidence } from './evidence-file.ts'
import type { VerifyOptions } from './options.ts'
import { reportText, seriesJson, seriesText } from './series.ts'

const OPTIONS = ['billed', 'register', 'user', 'from', 'to', 'zone', 'page', 'language', 'genesis', 'up', 'json']

/**
 * Verifies the series for one bill and adds them up. Prints the verdict on the sum, followed by the verdict on each
 * series.
 */
export async function printSum(first: Evidence, paths: readonly string[], flags: VerifyOptions): Promise<void> {
  if (Object.keys(flags).some((name) => !OPTIONS.includes(name))) {
    throw usage(
      `with several files, you can use only ${OPTIONS.map((name) => `--${name}`).join(', ')}`,
      'To use other options, verify each file separately.',
    )
  }
  refuseExisting(flags.page)
  const texts: string[] = []
  for (const path of paths) {
    const evidence = texts.length === 0 ? first : await openEvidence(path)
    if (evidence.kind !== 'series')
      throw usage(`${path} is not a series, and only series can be added up`, 'Verify it separately.')
    texts.push(fileText(evidence.bytes))
  }
  const light = lightOf(flags)
  const sum = await sumSeries(light, nativeSuite, texts, {
    ...readQuestion(flags),
    billed: flags.billed,
    register: flags.register,
    user: flags.user,
  })
  if (flags.page !== undefined) {
    writeNewFile(flags.page, seriesPage(sum, wordingOf(flags, flags.language), light, flags))
    say(`page written to ${flags.page}`)
  }
  const { valid, bill, series } = sum
  if (flags.json === true) printJson({ kind: 'series-sum', ...sum, series: series.map(seriesJson) })
  else {
    const wording = wordingOf(flags)
    const each = series.map((it, i) => `${escaped(paths[i] ?? '')}: ${seriesText(it, wording, light, series)}`)
    printResult(false, undefined, [reportText(sum, sumReport(sum, wording)), ...each].join('\n\n'))
  }
  failUnless(valid && (bill === null || bill.verdict === 'matches'))
}
