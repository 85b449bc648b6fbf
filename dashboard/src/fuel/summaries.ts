import { deviationOf, isAlarming } from '../../../src/apps/fuel/browser.ts'
import type { DispenserFinding, JudgedStation, SurveyResult } from '../../../src/contracts/fuel/model.ts'
import { formatPpm } from '../format.ts'
import { t } from '../texts.ts'

/** What the first page shares with the fuel page. It imports no component, because the first page would load that too. */

export type Estimate = Pick<SurveyResult, 'deviationPpm' | 'uncertaintyPpm'>

export const deviationText = (it: Estimate): string => formatPpm(1e6 * deviationOf(it.deviationPpm), it.uncertaintyPpm)

export const errorText = ({ errorPpm, deviationPpm }: Pick<DispenserFinding, 'errorPpm' | 'deviationPpm'>): string =>
  errorPpm === null ? '–' : formatPpm(errorPpm, deviationPpm ?? 0)

export const addressOf = ({ address, city, area, closed }: JudgedStation): string =>
  [address, city, area, closed ? t('stationClosed') : ''].filter((it) => it !== '').join(', ')

/** Returns the numbers of a station's pumps with the given verdict. */
export const pumpsWith = ({ pumps = [] }: JudgedStation, verdict: 'suspect' | 'lead'): string =>
  pumps.flatMap((it) => (it.verdict === verdict ? it.pump : [])).join(', ')

export const needsAttention = (station: JudgedStation): boolean =>
  isAlarming(station) || station.stationVerdict === 'lead' || pumpsWith(station, 'lead') !== ''
