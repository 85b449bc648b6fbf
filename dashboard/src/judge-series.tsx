import type { ComponentChildren } from 'preact'
import type { SeriesFile } from '../../src/apps/bills/index.ts'
import {
  type BillReport,
  ownZone,
  readSeries,
  type SeriesOptions,
  seriesReport,
  sumReport,
  sumSeries,
  Wording,
} from '../../src/apps/bills/index.ts'
import { nobleSuite } from '../../src/base/crypto/index.ts'
import type { EtalonError } from '../../src/base/errors.ts'
import { withoutMark } from '../../src/base/file-text.ts'
import type { LightClient } from '../../src/client/light-client.ts'
import type { CryptographicVerdict } from '../../src/metrology/rules/pki/signed-record.ts'
import { failure } from './file-cause.ts'
import { nameWithId } from './names.ts'
import { type Origin, originOf } from './origin.ts'
import { type BillQuestion, choicesOf, type SessionChoice } from './parts/bill-form.tsx'
import { originText } from './parts/origin.tsx'
import { Series } from './parts/series.tsx'
import type { Sentence } from './parts/verdict.tsx'
import { currentLanguage } from './texts.ts'
import { t } from './verify-texts.ts'
import { checkSignatures } from './web-signatures.ts'

export interface JudgedSeries {
  readonly sentence: Sentence
  /** Set if the file is valid although its sentence is neutral. */
  readonly isValid?: boolean
  readonly details?: ComponentChildren
  /** The charging sessions that the verdict covers. */
  readonly sessions?: readonly SessionChoice[]
  /** The keys that come from nowhere but the file, whether or not the user has confirmed them. */
  readonly fileKeys?: readonly string[]
}

/** Computes the verdict on a series. This can be slow, so it reports its progress. */
export type SeriesJudge = (question: BillQuestion, onProgress: OnProgress) => Promise<JudgedSeries>

/** @param interim what is known before all signatures are checked, such as the verdict on the bill */
export type OnProgress = (done: number, all: number, interim?: JudgedSeries) => void

export const IS_GOOD = { good: { isGood: true }, bad: { isGood: false }, open: {} } as const

/** Returns the origin of a series that has been verified. */
const originOfSeries = (light: LightClient, text: string): Origin =>
  originOf(light, (JSON.parse(withoutMark(text)) as SeriesFile).states.closing)

const sentenceOf = ({ tone, sentence, note = '' }: BillReport, origin: Origin): Sentence => ({
  ...IS_GOOD[tone],
  text: sentence,
  note: `${note} ${originText(origin)}`.trim(),
})

/** Returns a judge that verifies the signatures on its first call, and reuses those results afterwards. */
function checkingOnce(
  judge: (options: SeriesOptions, wording: Wording) => Promise<JudgedSeries>,
  onFailure: (error: unknown) => Sentence,
): SeriesJudge {
  const signaturesByFile: (readonly CryptographicVerdict[])[] = []
  const wording = new Wording(currentLanguage(), ownZone(), true, nameWithId)
  return async (question, onProgress) => {
    let nextFile = 0
    const checkOnce: SeriesOptions['checkSignatures'] = async (checks) => {
      const file = nextFile++
      signaturesByFile[file] ??= await checkSignatures(checks, onProgress)
      return signaturesByFile[file]
    }
    try {
      return await judge({ ...question, offsetAt: wording.zone.offsetAt, checkSignatures: checkOnce }, wording)
    } catch (error) {
      const isUnfit = (error as EtalonError).code === 'verify/bad-option'
      return { sentence: isUnfit ? { text: t('periodUnfit') } : onFailure(error) }
    }
  }
}

/** @param proof a newer state file for the instrument */
export const seriesJudge = (light: LightClient, text: string, proof: string | undefined): SeriesJudge =>
  checkingOnce(
    async (options, wording) => {
      const verdict = await readSeries(light, nobleSuite, text, { ...options, proof })
      const report = seriesReport(verdict, wording)
      const origin = originOfSeries(light, text)
      return {
        sentence: sentenceOf(report, origin),
        details: <Series report={report} verdicts={[verdict]} wording={wording} origin={origin} />,
        sessions: choicesOf(verdict.energy?.charges ?? [], wording),
      }
    },
    (error) => failure('seriesNotProven', error, { text, light }),
  )

/**
 * Returns a judge for several series that add up to one bill.
 * @param parts the judge of each series, which knows why its file fails, and its newer proof
 */
export function sumJudge(
  light: LightClient,
  texts: readonly string[],
  parts: readonly { readonly judge: SeriesJudge; readonly proof?: string | undefined }[],
): SeriesJudge {
  const judge = checkingOnce(
    async (options, wording) => {
      const sum = await sumSeries(
        light,
        nobleSuite,
        texts,
        options,
        parts.map(({ proof }) => proof),
      )
      const report = sumReport(sum, wording)
      const origin = originOfSeries(light, texts[0] ?? '')
      const details = <Series report={report} verdicts={sum.series} wording={wording} origin={origin} />
      return { sentence: sentenceOf(report, origin), details }
    },
    // Each series is proven by itself, so they belong to different networks.
    () => ({ text: t('severalNetworks') }),
  )
  return async (question, onProgress) => {
    for (const part of parts) {
      const verdict = await part.judge({}, onProgress)
      if (verdict.sentence.isGood === false) return verdict
    }
    return judge(question, onProgress)
  }
}
