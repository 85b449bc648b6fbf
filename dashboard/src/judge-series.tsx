import type { ComponentChildren } from 'preact'
import { withoutMark } from '../../src/base/file-text.js'
import type { LightClient } from '../../src/client/light-client.js'
import type { SeriesFile } from '../../src/client/series/file.js'
import { readSeries } from '../../src/client/series/verdict.js'
import { nobleSuite } from '../../src/crypto/index.js'
import type { CryptographicVerdict } from '../../src/domain/pki/signed-record.js'
import { energyChart } from '../../src/verify/bill/chart.js'
import { ownZone } from '../../src/verify/bill/local-time.js'
import { seriesReport } from '../../src/verify/bill/report.js'
import { originOf } from './origin.js'
import { originText } from './parts/origin.js'
import { type BillQuestion, Series } from './parts/series.js'
import type { Sentence } from './parts/verdict.js'
import { t } from './texts.js'
import { checkSignatures } from './web-signatures.js'

/** Gives the verdict on a series. It takes long enough to need a report of its progress. */
export type SeriesJudge = (
  question: BillQuestion,
  onProgress: (done: number, all: number) => void,
) => Promise<{ readonly sentence: Sentence; readonly details?: ComponentChildren }>

const IS_GOOD = { good: { isGood: true }, bad: { isGood: false }, open: {} } as const

/** Checks the signatures only for the first question. @param proof newer state file of the instrument */
export function seriesJudge(light: LightClient, text: string, proof: string | undefined): SeriesJudge {
  let signatures: readonly CryptographicVerdict[] | undefined
  return async (question, onProgress) => {
    try {
      const verdict = await readSeries(light, nobleSuite, text, {
        ...question,
        proof,
        checkSignatures: async (checks) => {
          signatures ??= await checkSignatures(checks, onProgress)
          return signatures
        },
      })
      const origin = originOf(light, (JSON.parse(withoutMark(text)) as SeriesFile).states.closing)
      const zone = ownZone()
      const report = seriesReport(verdict, zone)
      return {
        sentence: {
          ...IS_GOOD[report.tone],
          text: report.sentence,
          note: `${report.note ?? ''} ${originText(origin)}`.trim(),
        },
        details: <Series report={report} chart={energyChart(verdict, zone)} origin={origin} />,
      }
    } catch (error) {
      return { sentence: { isGood: false, text: t('seriesNotProven', { problem: (error as Error).message }) } }
    }
  }
}
