import type { Proofs } from '../../src/apps/bills/index.js'
import {
  type Column,
  ownZone,
  readProfiles,
  smartMeterReport,
  verifySmartMeter,
  Wording,
} from '../../src/apps/bills/index.js'
import { toHex } from '../../src/base/bytes.js'
import { nobleSuite } from '../../src/base/crypto/index.js'
import type { EtalonError } from '../../src/base/errors.js'
import { LightClient } from '../../src/client/light-client.js'
import { parseGenesis } from '../../src/protocol/codec/genesis.js'
import type { Files } from './judge-files.js'
import { IS_GOOD, type SeriesJudge } from './judge-series.js'
import { originOf } from './origin.js'
import { Card } from './parts/card.js'
import { Fields } from './parts/fields.js'
import { originText } from './parts/origin.js'
import { Sentences } from './parts/series.js'
import { currentLanguage, problemText } from './texts.js'
import { typedKeys } from './typed-keys.js'
import { t } from './verify-texts.js'

/** Gives the verdict on the exports from a smart meter gateway, as `etalon verify` does. */
export function smartMeterJudge(texts: readonly string[], files: Pick<Files, 'genesis' | 'state'>): SeriesJudge {
  const wording = new Wording(currentLanguage(), ownZone())
  let exports: readonly (readonly Column[])[] | undefined
  return async (question) => {
    if (files.state.length > 0 && files.genesis.length === 0) return { sentence: { text: t('noGenesis') } }
    try {
      exports ??= readProfiles(texts)
      const proofs = proofsIn(files)
      const typed = verifySmartMeter(nobleSuite, exports, question, { given: typedKeys(question.publicKey), proofs })
      const fileKeys = typed.undecided?.keys ?? []
      const isConfirmed = fileKeys.length > 0 && fileKeys.every((key) => question.confirmedKeys?.includes(key))
      const given = typedKeys([question.publicKey ?? '', ...fileKeys].join('\n'))
      const verdict = isConfirmed ? verifySmartMeter(nobleSuite, exports, question, { given }) : typed
      const { tone, sentence, note = '', summary, advice, notProven } = smartMeterReport(verdict, wording)
      const origin = proofs === undefined ? '' : originText(originOf(proofs.light, proofs.texts[0] ?? ''))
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
    } catch (error) {
      if (error instanceof RangeError) return { sentence: { text: t('needsMeterKey') } }
      const { code } = error as EtalonError
      if (code === 'verify/bad-option') return { sentence: { text: t('periodUnfit') } }
      const problem = problemText(error)
      return {
        sentence: { isGood: false, text: code === 'receipt/not-a-receipt' ? problem : t('proofNotUsed', { problem }) },
      }
    }
  }
}

function proofsIn({ genesis, state }: Pick<Files, 'genesis' | 'state'>): Proofs | undefined {
  const texts = state.map(({ text }) => text)
  const [first] = texts
  if (first === undefined) return undefined
  const lights = genesis.map(({ text }) => new LightClient(parseGenesis(text)))
  // This only selects a genesis. The verification compares the ids.
  const light = lights.find(({ networkId }) => first.includes(toHex(networkId))) ?? lights[0]
  return light && { light, texts }
}
