import type { ResultVerdicts } from '../../../src/apps/measuring/browser.ts'
import type { ApprovalStatus } from '../../../src/apps/meters/browser.ts'
import type { CurrentVerdict } from '../../../src/apps/records/index.ts'
import { instrumentStateKey, judgeReceipt, signedTimeOfReceipt } from '../../../src/apps/records/index.ts'
import { refusalText } from '../../../src/base/time-text.ts'
import type { VerifiedReceipt } from '../../../src/client/calls/verified-receipt.ts'
import type { Finding } from '../../../src/contracts/measuring/model.ts'
import type { CryptographicVerdict } from '../../../src/metrology/rules/pki/signed-record.ts'
import type { SoleSigners } from '../../../src/protocol/chain/index.ts'
import { measurementOf } from '../attestation.ts'
import { formatTime } from '../format.ts'
import type { Origin } from '../origin.ts'
import { formatQuantity } from '../quantity.ts'
import { t } from '../texts.ts'
import { approvalFields } from './approval.tsx'
import { Card } from './card.tsx'
import { Time } from './cells.tsx'
import { ProofCode } from './codes.tsx'
import { computedFields } from './computed.tsx'
import { EntryText } from './entry-text.tsx'
import { Fields } from './fields.tsx'
import { Findings } from './findings.tsx'
import { KeyVerdict } from './key-verdict.tsx'
import { StateProof } from './links.tsx'
import { Measured } from './measured.tsx'
import { OriginFields } from './origin.tsx'
import { quantityOf } from './reading-charts.tsx'
import { instrumentFields } from './result-instrument.tsx'
import { Saved } from './saved.tsx'
import { Value } from './value.tsx'

export interface CheckedReceipt extends SoleSigners {
  readonly receipt: VerifiedReceipt
  readonly origin: Origin
  /** The verdict on the reading's key, based on a newer state of its instrument. */
  readonly current?: CurrentVerdict
  /** Verdicts on the instrument that signed a measuring result's raw data. */
  readonly signer?: ResultVerdicts | undefined
  /** The type approval that the instrument's state names. */
  readonly typeApproval?: ApprovalStatus | undefined
  /** Text of the genesis document. */
  readonly genesis: string
  /** State file on which `current` is based. */
  readonly state?: string
  /** Whether this is the standalone verification page, which has no other pages to link to. */
  readonly isAlone?: boolean
}

/** A verified receipt: what it proves, who signed it, and its content. */
export function Receipt(checked: CheckedReceipt) {
  const { receipt, origin, signer } = checked
  const { height, timeMs, status, code, detail, events, result, file } = receipt
  // `etalon verify` accepts an instrument's state only with a receipt for a single record or a measuring result.
  const isReading = signer !== undefined || events.some(({ name }) => name === 'pki/anchored')
  const measurement = measurementOf(receipt)
  const isAttested = Boolean(measurement?.attestation)
  return (
    <>
      <Reading {...checked} />
      {measurement === undefined ? null : (
        <Card title={t('measuredValues')}>
          <Measurement of={measurement.finding} />
        </Card>
      )}
      {signer === undefined ? null : (
        <Card title={t('instrument')}>
          <Fields of={[...instrumentFields(signer), ...approvalFields(checked.typeApproval)]} />
        </Card>
      )}
      <Entry receipt={receipt} />
      <Card title={t('provenTitle')}>
        <ul>
          <li>{t('proven1', { height, time: formatTime(timeMs) })}</li>
          <li>{t(isAttested ? 'provenAttested' : 'proven2')}</li>
          <li>{t('notProven')}</li>
        </ul>
        <OriginFields of={origin} more={[[t('transaction'), <code key="id">{receipt.transaction}</code>]]} />
        <Saved kind="receipt" file={file} genesis={checked.genesis} state={isReading ? checked.state : undefined}>
          <ProofCode receipt={receipt} networkId={origin.networkId} />
        </Saved>
      </Card>
      <Card title={t('outcome')} note={t(isAttested ? 'attestedOutcomeNote' : 'outcomeNote', { height })}>
        <p>
          {t(status)} {code} {refusalText(detail)}
        </p>
        {result === null ? null : (
          <details class="printed">
            <summary>{t('resultFields')}</summary>
            <Value value={result} />
          </details>
        )}
        {events.map(({ name, data }) => (
          <details key={name}>
            <summary>{t('event', { name })}</summary>
            <Value value={data} />
          </details>
        ))}
      </Card>
    </>
  )
}

/** What a measurement found, and with which software. */
const Measurement = ({ of }: { readonly of: Finding }) => (
  <Fields of={[[t('software'), `${of.software} ${of.version}`], ...computedFields(of)]} />
)

/** How to read the text of a logbook entry, if the transaction made one. */
function Entry({ receipt: { events, transaction } }: Pick<CheckedReceipt, 'receipt'>) {
  const entry = events.find(({ name }) => name === 'logbook/recorded' || name === 'logbook/appended')
  const { payloadHash } = (entry?.data ?? {}) as { readonly payloadHash?: string | null }
  if (typeof payloadHash !== 'string') return null
  return (
    <Card title={t('entryText')}>
      <EntryText hash={payloadHash} transaction={transaction} />
    </Card>
  )
}

interface Anchored {
  readonly counter: number
  readonly cryptographic: { readonly verdict: CryptographicVerdict }
}

/** The reading of an instrument, if the transaction anchored one. */
function Reading({ receipt, current, typeApproval, isAlone = false }: CheckedReceipt) {
  const anchored = receipt.events.find(({ name }) => name === 'pki/anchored')
  if (anchored === undefined || receipt.status !== 'done') return null
  const { instrument, findings } = anchored.data as {
    readonly instrument: string
    readonly findings?: readonly string[]
  }
  const { counter, cryptographic } = receipt.result as Anchored
  const quantity = quantityOf({ receipt })
  return (
    <Card title={t('reading')}>
      <p class="reading">{quantity === undefined ? t('noQuantity') : formatQuantity(quantity)}</p>
      <Fields
        of={[
          [
            t('instrument'),
            isAlone ? (
              instrument
            ) : (
              <a key="instrument" href={`#/instrument/${encodeURIComponent(instrument)}`}>
                {instrument}
              </a>
            ),
          ],
          [t('measuredAt'), <Measured key="measured" time={signedTimeOfReceipt(receipt)} />],
          [t('anchoredAt'), <Time key="anchored" ms={receipt.timeMs} />],
          [t('counter'), counter],
          [t('signature'), t(`signature-${cryptographic.verdict}`)],
          [t('keyAtThatTime'), <KeyVerdict key="key" legal={current?.legal ?? judgeReceipt(receipt)} />],
          [t('findings'), <Findings key="findings" of={findings} />],
          ...approvalFields(typeApproval),
          ...(isAlone ? [] : [[t('keys'), <StateProof key="keys" of={instrumentStateKey(instrument)} />] as const]),
        ]}
      />
    </Card>
  )
}
