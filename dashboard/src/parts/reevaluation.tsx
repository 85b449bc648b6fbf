import type { JSX } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import { nobleSuite } from '../../../src/base/crypto/index.js'
import type { EtalonClient } from '../../../src/client/client.js'
import {
  type Evaluated,
  evaluateMeasurement,
  type Finding,
  inputHash,
  isShipped,
} from '../../../src/contracts/measuring/evaluation.js'
import { isCode, measuringKeys, type SoftwareRecord } from '../../../src/contracts/measuring/records.js'
import type { InputsOf } from '../../../src/contracts/measuring/schemas.js'
import type { Origin } from '../../../src/contracts/measuring/v1-1/origin.js'
import { quantityText } from '../../../src/metrology/formats/quantity-text.js'
import { setFilters } from '../address.js'
import { verifyingClient } from '../proofs.js'
import { t } from '../texts.js'
import { Card } from './card.js'
import { Fields } from './fields.js'
import { Loaded } from './loaded.js'
import { Mark } from './mark.js'

interface Recorded extends Origin {
  readonly finding: Finding
  readonly findingHash: string
}

interface Outcome extends Pick<Origin, 'signed'> {
  readonly finding: Finding
  readonly isSame: boolean
}

/**
 * Computes a result again in the browser. The receipt and the approved version are proven, and the raw data must have
 * the hash of the receipt.
 * @throws Error with the reason if this is not possible
 */
async function reevaluate(result: string, text: string): Promise<Outcome> {
  const client = await verifyingClient()
  const receipt = await client.receipt(result)
  const recorded = receipt.result as Partial<Recorded> | null
  if (!recorded?.finding) throw new Error(t('noResult'))
  const { software, version, inputHash: expected } = recorded.finding
  const inputs = JSON.parse(text) as InputsOf
  if (inputHash(nobleSuite, inputs) !== expected) throw new Error(t('otherRawData'))
  const { value } = await client.state(measuringKeys.software(software, version))
  const record = value as SoftwareRecord
  const evaluated = await evaluate(client, record, inputs)
  if ('problem' in evaluated) throw new Error(evaluated.problem)
  return {
    finding: evaluated.finding,
    isSame: evaluated.hash === recorded.findingHash,
    signed: recorded.signed ?? null,
  }
}

/** Runs the approved code: that of this page, or that of the ledger. */
async function evaluate(client: EtalonClient, record: SoftwareRecord, inputs: InputsOf): Promise<Evaluated> {
  if (isShipped(record)) return evaluateMeasurement({ inputs }, record, nobleSuite)
  if (!isCode(record)) throw new Error(t('otherCode', { algorithm: record.algorithm }))
  const { evaluateInSandbox } = await import('../sandbox.js')
  return evaluateInSandbox(client, record, inputs)
}

/** Says who answers for the raw data of a result. */
export const originText = (signed: Origin['signed']): string =>
  signed === null ? t('fromOperator') : t('fromInstrument', { instrument: signed.instrument, counter: signed.counter })

/** @param result transaction of the result */
export function Reevaluation({ result }: { readonly result: string }) {
  const file = useRef<HTMLInputElement>(null)
  useEffect(() => {
    if (result !== '') file.current?.focus()
  }, [])
  const [outcome, setOutcome] = useState<{ readonly data?: Outcome; readonly error?: string }>()
  const run = async (event: JSX.TargetedSubmitEvent<HTMLFormElement>): Promise<void> => {
    event.preventDefault()
    const form = new FormData(event.currentTarget)
    const chosen = form.get('file') as File
    const text = chosen.size > 0 ? await chosen.text() : String(form.get('text'))
    setOutcome({})
    try {
      setOutcome({ data: await reevaluate(result, text) })
    } catch (error) {
      setOutcome({ error: String((error as Error).message) })
    }
  }
  return (
    <Card title={t('reevaluation')} note={t('reevaluationNote')}>
      <form class="query" onSubmit={(event) => void run(event)}>
        <label>
          {t('transactionOfResult')}
          <input
            required
            pattern="[0-9a-f]{64}"
            value={result}
            onChange={({ currentTarget }) => setFilters({ result: currentTarget.value.trim() })}
          />
        </label>
        <label>
          {t('rawDataFile')}
          <input ref={file} name="file" type="file" />
        </label>
        <label>
          {t('rawDataText')}
          <textarea name="text" rows={1} />
        </label>
        <button type="submit">{t('evaluateAgain')}</button>
      </form>
      {outcome === undefined ? null : <Loaded of={outcome}>{(data) => <Comparison {...data} />}</Loaded>}
    </Card>
  )
}

function Comparison({ finding, isSame, signed }: Outcome) {
  return (
    <div role="status">
      <Mark isGood={isSame}>{t(isSame ? 'sameResult' : 'differentResult')}</Mark>
      <Fields
        of={[
          ...finding.values.map((value) => [value.name, quantityText(value)] as const),
          ...finding.checks.map(({ rule, demand, holds }) => {
            return [`${t('rule')} ${rule}`, <Mark isGood={holds}>{demand}</Mark>] as const
          }),
          ...finding.amounts.map(({ name, amount, currency }) => [name, `${amount} ${currency}`] as const),
          [t('rawData'), originText(signed)],
        ]}
      />
    </div>
  )
}
