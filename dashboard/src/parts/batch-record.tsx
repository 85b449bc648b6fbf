import type { FleetRecordVerdict } from '../../../src/apps/records/index.ts'
import {
  type BatchRecordVerdict,
  outcomeOf,
  readCorrectedRecord,
  signedTimeOfRecord,
} from '../../../src/apps/records/index.ts'
import { isProblem } from '../../../src/metrology/formats/frozen/problem.ts'
import { formatTime } from '../format.ts'
import { nameWithId } from '../names.ts'
import type { Origin } from '../origin.ts'
import { formatQuantity } from '../quantity.ts'
import { t } from '../verify-texts.ts'
import { approvalFields } from './approval.tsx'
import { Card } from './card.tsx'
import { Time } from './cells.tsx'
import { Fields } from './fields.tsx'
import { Findings } from './findings.tsx'
import { KeyVerdict, statusText } from './key-verdict.tsx'
import { Measured } from './measured.tsx'
import { OriginFields, originText } from './origin.tsx'
import { Prose } from './prose.tsx'
import type { Sentence } from './verdict.tsx'

/** Returns the sentence that states whether a batch record is valid. */
export function recordSentence(verdict: BatchRecordVerdict, origin: Origin): Sentence {
  const { instrument, index, count, anchored } = verdict
  const when = t('recordAnchored', { height: anchored.height, time: formatTime(anchored.timeMs) })
  return { ...sentenceOf(verdict, { position: index + 1, count, instrument }), note: `${when} ${originText(origin)}` }
}

/** Shows one record from an anchored batch: its contents, who vouches for it, and what its file does not prove. */
export function BatchRecord(properties: {
  readonly verdict: BatchRecordVerdict | FleetRecordVerdict
  readonly origin: Origin
}) {
  const { verdict, origin } = properties
  const { record, instrument, key, anchored, cryptographic, legal, knownAtHeight, quality } = verdict
  const counter = record.counter ?? '–'
  return (
    <>
      <Card title={t(cryptographic.verdict === 'good' ? 'reading' : 'readingUnproven')}>
        <p class="reading">{quantitiesOf(verdict).join(', ') || t('noQuantity')}</p>
        <Fields
          of={[
            [t('instrument'), instrument],
            [t('measuredAt'), <Measured key="measured" time={signedTimeOfRecord(verdict)} />],
            [t('anchoredAt'), <Time key="anchored" ms={anchored.timeMs} />],
            [t('counter'), 'counter' in verdict ? t('counterUnchecked', { counter }) : counter],
            [
              t('signature'),
              [t(`signature-${cryptographic.verdict}`), cryptographic.problem].filter(Boolean).join(': '),
            ],
            [t('key'), key],
            [t('keyAtThatTime'), <KeyVerdict key="key" legal={legal} />],
            [t('findings'), <Findings key="findings" of={quality.findings} />],
            ...approvalFields(verdict.typeApproval),
            [t('signedText'), <code key="text">{record.message}</code>],
          ]}
        />
      </Card>
      <Card title={t('batchOrigin')}>
        <OriginFields of={origin} />
      </Card>
      <Card title={t('notProvenTitle')}>
        <ul>
          <li>{t('recordTruth')}</li>
          {'counter' in verdict && (
            <li>{t('recordCounterUnchecked', { organization: nameWithId(verdict.organization) })}</li>
          )}
          <li>
            <Prose
              text={knownAtHeight === null ? t('recordKeyUnknown') : t('knownByReceipt', { height: knownAtHeight })}
            />
          </li>
        </ul>
      </Card>
    </>
  )
}

function sentenceOf(verdict: BatchRecordVerdict, place: object): Sentence {
  const { cryptographic, legal } = verdict
  // A position in a fleet batch counts the records of other instruments too, so those texts leave it out.
  const kind = 'counter' in verdict ? 'fleetRecord' : 'record'
  switch (outcomeOf(verdict)) {
    case 'valid':
      return { isGood: true, text: t(`${kind}Valid`, { ...place }) }
    case 'undecided':
      return { text: t(`${kind}Undecided`, { ...place }) }
    case 'not-checked':
      return { text: t(`${kind}NotChecked`, { ...place }) }
    case 'invalid':
      return legal === null || cryptographic.verdict !== 'good'
        ? { isGood: false, text: t(`${kind}BadSignature`, { ...place }) }
        : { isGood: false, text: t(`${kind}NotEntitled`, { ...place, status: statusText(legal) }) }
  }
}

/** Returns the quantities in a record. */
function quantitiesOf({ record, instrument }: BatchRecordVerdict): readonly string[] {
  // Any curve will do here, because a record's contents do not depend on it.
  const read = readCorrectedRecord('p256', { ...record, instrument })
  if (isProblem(read)) return []
  const { quantity, readings } = read
  const stated = quantity === undefined || isProblem(quantity) ? [] : [quantity]
  const values = readings.flatMap(({ value, unit }) =>
    value === undefined || unit === undefined ? [] : [{ value, unit }],
  )
  return [...stated, ...values].map(formatQuantity)
}
