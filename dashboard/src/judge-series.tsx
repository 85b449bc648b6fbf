import type { ComponentChildren } from 'preact'
import type { SeriesFile } from '../../src/apps/bills/index.js'
import {
  type BillReport,
  ownZone,
  readSeries,
  type SeriesOptions,
  seriesReport,
  sumReport,
  sumSeries,
  Wording,
} from '../../src/apps/bills/index.js'
import { nobleSuite } from '../../src/base/crypto/index.js'
import type { EtalonError } from '../../src/base/errors.js'
import { withoutMark } from '../../src/base/file-text.js'
import type { LightClient } from '../../src/client/light-client.js'
import type { CryptographicVerdict } from '../../src/metrology/rules/pki/signed-record.js'
import { type Origin, originOf } from './origin.js'
import { type BillQuestion, choicesOf, type SessionChoice, selects } from './parts/bill-form.js'
import { originText } from './parts/origin.js'
import { Series } from './parts/series.js'
import type { Sentence } from './parts/verdict.js'
import { currentLanguage, problemText } from './texts.js'
import { t } from './verify-texts.js'
import { checkSignatures } from './web-signatures.js'

export interface JudgedSeries {
  readonly sentence: Sentence
  readonly details?: ComponentChildren
  /** The charging sessions of the period, if the verdict is on the whole period. */
  readonly sessions?: readonly SessionChoice[]
  /** The keys that come from nowhere but the file, whether or not the user has confirmed them. */
  readonly fileKeys?: readonly string[]
}

/** Computes the verdict on a series. This can be slow, so it reports its progress. */
export type SeriesJudge = (
  question: BillQuestion,
  onProgress: (done: number, all: number) => void,
) => Promise<JudgedSeries>

export const IS_GOOD = { good: { isGood: true }, bad: { isGood: false }, open: {} } as const

/**
 * Returns a judge that verifies the signatures on its first call, and reuses those results afterwards.
 * @param texts one series, or several that add up to one bill
 * @param proof a newer state file for the instrument, if there is a single series
 */
export function seriesJudge(light: LightClient, texts: readonly string[], proof?: string): SeriesJudge {
  const signaturesByFile: (readonly CryptographicVerdict[])[] = []
  const wording = new Wording(currentLanguage(), ownZone(), true)
  const [text = ''] = texts
  const origin = (): Origin => originOf(light, (JSON.parse(withoutMark(text)) as SeriesFile).states.closing)
  const sentenceOf = ({ tone, sentence, note = '' }: BillReport): Sentence => ({
    ...IS_GOOD[tone],
    text: sentence,
    note: `${note} ${originText(origin())}`.trim(),
  })

  const judgeSum = async (options: SeriesOptions): Promise<JudgedSeries> => {
    const sum = await sumSeries(light, nobleSuite, texts, options)
    const report = sumReport(sum, wording)
    const details = <Series report={report} verdicts={sum.series} wording={wording} origin={origin()} />
    return { sentence: sentenceOf(report), details }
  }

  const judgeOne = async (options: SeriesOptions): Promise<JudgedSeries> => {
    const verdict = await readSeries(light, nobleSuite, text, { ...options, proof })
    const report = seriesReport(verdict, wording)
    const details = <Series report={report} verdicts={[verdict]} wording={wording} origin={origin()} />
    if (selects(options)) return { sentence: sentenceOf(report), details }
    return { sentence: sentenceOf(report), details, sessions: choicesOf(verdict.energy?.charges ?? [], wording) }
  }

  return async (question, onProgress) => {
    let nextFile = 0
    const checkOnce: SeriesOptions['checkSignatures'] = async (checks) => {
      const file = nextFile++
      signaturesByFile[file] ??= await checkSignatures(checks, onProgress)
      return signaturesByFile[file]
    }
    const options = { ...question, offsetAt: wording.zone.offsetAt, checkSignatures: checkOnce }
    try {
      return await (texts.length > 1 ? judgeSum(options) : judgeOne(options))
    } catch (error) {
      if ((error as EtalonError).code === 'verify/bad-option') return { sentence: { text: t('periodUnfit') } }
      const problem = problemText(error)
      return { sentence: { isGood: false, text: t('seriesNotProven', { problem }), note: t('recordNotProvenNote') } }
    }
  }
}
