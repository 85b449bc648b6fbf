import type { Proofs } from '../../src/apps/bills/index.ts'
import {
  beginSmartMeter,
  type Column,
  ownZone,
  readProfiles,
  type SmartMeterVerdict,
  smartMeterReport,
  Wording,
} from '../../src/apps/bills/index.ts'
import { nobleSuite } from '../../src/base/crypto/index.ts'
import type { EtalonError } from '../../src/base/errors.ts'
import { failure } from './file-cause.ts'
import { IS_GOOD, type JudgedSeries, type SeriesJudge } from './judge-series.tsx'
import { nameWithId } from './names.ts'
import { originOf } from './origin.ts'
import { Card } from './parts/card.tsx'
import { Fields } from './parts/fields.tsx'
import { originText } from './parts/origin.tsx'
import { Sentences } from './parts/series.tsx'
import { workerChecker } from './seal-workers.ts'
import { currentLanguage } from './texts.ts'
import { typedKeys } from './typed-keys.ts'
import { t } from './verify-texts.ts'

interface Decided {
  readonly verdict: SmartMeterVerdict
  readonly fileKeys: readonly string[]
}

/**
 * Gives the verdict on the exports from a smart meter gateway, as `etalon verify` does.
 * @param proofNames names of the files in `proofs`
 */
export function smartMeterJudge(
  texts: readonly string[],
  proofs: Proofs | undefined,
  proofNames: readonly string[],
): SeriesJudge {
  const wording = new Wording(currentLanguage(), ownZone(), false, nameWithId)
  let exports: readonly (readonly Column[])[] | undefined
  const checkSeals = workerChecker()
  const shown = ({ verdict, fileKeys }: Decided): JudgedSeries => {
    const { tone, sentence, note = '', summary, advice, notProven } = smartMeterReport(verdict, wording)
    const origin =
      proofs === undefined
        ? ''
        : verdict.undecided === undefined || verdict.attestation !== null
          ? originText(originOf(proofs.light, proofs.texts[0] ?? ''))
          : t('keyInNoProof', { names: proofNames.join(', ') })
    const details = (
      <div class="bill-report">
        <Card title={t('signedEnergy')}>
          <Fields of={summary} />
        </Card>
        <Sentences title={wording.text('advice')} of={advice} />
        <Sentences title={t('notProvenTitle')} of={notProven} />
      </div>
    )
    return { sentence: { ...IS_GOOD[tone], text: sentence, note: `${note} ${origin}`.trim() }, details, fileKeys }
  }
  return async (question, onProgress) => {
    const decide = async (run: (check: ReturnType<typeof beginSmartMeter>) => Promise<SmartMeterVerdict>) => {
      exports ??= readProfiles(texts)
      const check = beginSmartMeter(nobleSuite, exports, question, { given: typedKeys(question.publicKey), proofs })
      const typed = await run(check)
      // As in the command, confirming a key does not override a proof.
      const fileKeys = (proofs === undefined && (typed.undecided ?? check.first.undecided)?.keys) || []
      const isConfirmed = fileKeys.length > 0 && fileKeys.every((key) => question.confirmedKeys?.includes(key))
      const given = typedKeys([question.publicKey ?? '', ...fileKeys].join('\n'))
      const verdict = isConfirmed ? await run(beginSmartMeter(nobleSuite, exports, question, { given })) : typed
      return { verdict, fileKeys }
    }
    try {
      const interim = shown(await decide(async ({ first }) => first))
      return shown(await decide(({ finish }) => finish((done, all) => onProgress(done, all, interim), checkSeals)))
    } catch (error) {
      if (error instanceof RangeError) return { sentence: { text: t('needsMeterKey') } }
      if ((error as EtalonError).code === 'verify/bad-option') return { sentence: { text: t('periodUnfit') } }
      return { sentence: failure('exportNotRead', error, {}) }
    }
  }
}
