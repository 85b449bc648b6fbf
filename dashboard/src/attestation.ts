import type { ResultVerdicts } from '../../src/apps/measuring/browser.ts'
import type { VerifiedReceipt } from '../../src/client/calls/verified-receipt.ts'
import type { Attestation, Calibration, Finding, Origin } from '../../src/contracts/measuring/model.ts'
import { nameWithId } from './names.ts'
import { findingSentence } from './parts/findings.tsx'
import { t } from './texts.ts'

/** Describes who computed a measurement and who supplied its raw data, in the same words as the CLI. */

/** A measurement's result, or its event. */
export interface Attestable extends Partial<Origin> {
  readonly attestation?: Attestation | null
  readonly calibration?: Calibration | null
}

type Measurement = Attestable & { readonly finding: Finding }

const attestersText = ({ attesters }: Attestation): string =>
  attesters.map((it) => t('attester', { ...it, organization: nameWithId(it.organization) })).join(', ')

export const computationText = ({ attestation }: Attestable): string =>
  attestation ? t('attestedBy', { attesters: attestersText(attestation) }) : t('computedByAll')

/** Returns the result of a measurement, or `undefined` for any other receipt. */
export const measurementOf = ({ events, result }: VerifiedReceipt): Measurement | undefined =>
  result !== null && events.some(({ name }) => name === 'measuring/measured') ? (result as Measurement) : undefined

/**
 * Describes whether an independent voter signed. Empty for results from before `measuring` 1.3.0, which do not record
 * it.
 */
export const independenceText = ({ attestation }: Attestable): string =>
  attestation?.independent === undefined ? '' : t(attestation.independent ? 'independentVoter' : 'noIndependentVoter')

export const latenessText = ({ signed }: Attestable): string => (signed?.fillsGap === true ? t('fillsGap') : '')

/** Describes the findings on the instrument, such as an expired verification. */
export const findingsText = ({ quality }: Pick<ResultVerdicts, 'quality'> | Attestable): string =>
  (quality?.findings ?? []).map(findingSentence).join(' ')

export const remarksText = (result: Attestable): string => `${independenceText(result)} ${latenessText(result)}`.trim()

/** `computationText` as a sentence. A finality certificate does not vouch for an attested result. */
export const computationSentence = ({ attestation }: Attestable): string =>
  attestation ? t('attestedResult', { attesters: attestersText(attestation) }) : t('resultOfAll')
