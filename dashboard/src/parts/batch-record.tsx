import { type BatchRecordVerdict, outcomeOf } from '../../../src/client/batch-record.js'
import type { FleetRecordVerdict } from '../../../src/client/fleet-record.js'
import { readAnyRecord } from '../../../src/domain/pki/any-record.js'
import { isProblem } from '../../../src/formats/problem.js'
import { quantityText } from '../../../src/formats/quantity-text.js'
import { formatTime } from '../format.js'
import { t } from '../texts.js'
import { Card } from './card.js'
import { Fields } from './fields.js'
import { KeyVerdict, statusText } from './key-verdict.js'
import { Verdict } from './verdict.js'

/** One record of an anchored batch: whether it is valid, what it says, and what its file does not prove. */
export function BatchRecord(verdict: BatchRecordVerdict | FleetRecordVerdict) {
  const { record, instrument, key, index, count, anchored, cryptographic, legal, knownAtHeight, quality } = verdict
  const { height, timeMs } = anchored
  const counter = record.counter ?? '–'
  return (
    <>
      <Verdict
        {...sentenceOf(verdict, { position: index + 1, count, instrument })}
        note={t('recordAnchored', { height, time: formatTime(timeMs) })}
      />
      <Card title={t('reading')}>
        <p class="reading">{quantitiesOf(verdict).join(', ') || t('noQuantity')}</p>
        <Fields
          of={[
            [t('instrument'), instrument],
            [t('counter'), 'counter' in verdict ? t('counterUnchecked', { counter }) : counter],
            [t('signature'), [cryptographic.verdict, cryptographic.problem].filter(Boolean).join(': ')],
            [t('key'), key],
            [t('keyAtThatTime'), <KeyVerdict key="key" legal={legal} />],
            [t('findings'), quality.findings.join(', ') || '–'],
            [t('signedText'), <code key="text">{record.message}</code>],
          ]}
        />
      </Card>
      <Card title={t('notProvenTitle')}>
        <ul>
          <li>{t('recordTruth')}</li>
          {'counter' in verdict && <li>{t('recordCounterUnchecked', { organization: verdict.organization })}</li>}
          <li>
            {withCode(knownAtHeight === null ? t('recordKeyUnknown') : t('knownByReceipt', { height: knownAtHeight }))}
          </li>
        </ul>
      </Card>
    </>
  )
}

/** Shows what a text has between backticks as code. */
const withCode = (text: string) =>
  text.split('`').map((part, i) => (i % 2 === 0 ? part : <code key={part}>{part}</code>))

function sentenceOf(verdict: BatchRecordVerdict, place: object): { readonly text: string; readonly isGood?: boolean } {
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
  // What a record says does not depend on the curve of its key.
  const read = readAnyRecord('p256', { ...record, instrument })
  if (isProblem(read)) return []
  const { quantity, readings } = read
  const stated = quantity === undefined || isProblem(quantity) ? [] : [quantity]
  const values = readings.flatMap(({ value, unit }) =>
    value === undefined || unit === undefined ? [] : [{ value, unit }],
  )
  return [...stated, ...values].map(quantityText)
}
