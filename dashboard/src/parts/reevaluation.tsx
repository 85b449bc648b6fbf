import type { JSX } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import { nobleSuite } from '../../../src/base/crypto/index.js'
import {
  evaluate,
  type Finding,
  findingHash,
  inputHash,
  isShipped,
} from '../../../src/contracts/measuring/evaluation.js'
import { measuringKeys, type SoftwareRecord } from '../../../src/contracts/measuring/records.js'
import type { InputsOf } from '../../../src/contracts/measuring/schemas.js'
import { quantityText } from '../../../src/metrology/formats/quantity-text.js'
import { setFilters } from '../address.js'
import { verifyingClient } from '../proofs.js'
import { t } from '../texts.js'
import { Card } from './card.js'
import { Fields } from './fields.js'
import { Loaded } from './loaded.js'
import { Mark } from './mark.js'

interface Recorded {
  readonly finding: Finding
  readonly findingHash: string
}

interface Outcome {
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
  if (!isShipped(record)) throw new Error(t('otherCode', { algorithm: record.algorithm }))
  const evaluated = evaluate(nobleSuite, record, inputs)
  if ('problem' in evaluated) throw new Error(evaluated.problem)
  const { finding } = evaluated
  return { finding, isSame: findingHash(nobleSuite, finding) === recorded.findingHash }
}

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

function Comparison({ finding, isSame }: Outcome) {
  return (
    <div role="status">
      <Mark isGood={isSame}>{t(isSame ? 'sameResult' : 'differentResult')}</Mark>
      <Fields
        of={[
          ...finding.values.map((value) => [value.name, quantityText(value)] as const),
          ...finding.checks.map(({ rule, demand, holds }) => {
            return [`${t('rule')} ${rule}`, <Mark isGood={holds}>{demand}</Mark>] as const
          }),
        ]}
      />
    </div>
  )
}
