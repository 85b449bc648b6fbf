import type { VerifiedReceipt } from '../../src/client/verified-receipt.js'
import type { Attestation } from '../../src/contracts/measuring/v1-2/records.js'
import { t } from './texts.js'

/** Says who answers for the computation of a measurement, in the words of the CLI. */

/** A measurement's result, or its event. */
export interface Attestable {
  readonly attestation?: Attestation | null
}

const attestersText = ({ attesters }: Attestation): string => attesters.map((it) => t('attester', it)).join(', ')

export const computationText = ({ attestation }: Attestable): string =>
  attestation ? t('attestedBy', { attesters: attestersText(attestation) }) : t('computedByAll')

/** Returns the result of a measurement, or `undefined` for any other receipt. */
export const measurementOf = ({ events, result }: VerifiedReceipt): Attestable | undefined =>
  result !== null && events.some(({ name }) => name === 'measuring/measured') ? (result as Attestable) : undefined

/** The same as a sentence. A finality certificate does not vouch for an attested result. */
export const computationSentence = ({ attestation }: Attestable): string =>
  attestation ? t('attestedResult', { attesters: attestersText(attestation) }) : t('resultOfAll')
