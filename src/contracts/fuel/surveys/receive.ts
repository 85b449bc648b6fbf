import type { CryptoSuite } from '../../../base/crypto/suite.ts'
import type { Digest } from '../../../protocol/types/index.ts'
import { encodeCanonical } from '../../engine/canonical.ts'
import type { MethodContext } from '../../engine/contract.ts'
import { hashText } from '../../engine/text.ts'
import { type ReportedResult, type SurveyRecord, surveys } from '../stations/records.ts'
import { periodProblem } from './months.ts'
import type { SurveySettings } from './settings.ts'

/**
 * Extends a report's hash chain, which starts with the report's id. The digest does not depend on how the results are
 * split across calls.
 */
export const digestAfter = (crypto: CryptoSuite, digest: Digest, results: readonly ReportedResult[]): Digest =>
  results.reduce(
    (last, result) => hashText(crypto, `etalon fuel survey 1\n${last}\n${encodeCanonical(result)}`),
    digest,
  )

/** Checks that the results are the next ones in their report, and adds them to the report's record. */
export function receive(
  ctx: MethodContext<'fuel/bad-period' | 'fuel/survey-mismatch', never>,
  head: Pick<SurveyRecord, 'survey' | 'region' | 'from' | 'to' | 'calculation' | 'total'>,
  offset: number,
  results: readonly ReportedResult[],
): SurveyRecord {
  const { organization } = ctx.caller
  const { survey, from, to, total } = head
  const problem = periodProblem(from, to, ctx.settings<SurveySettings>().surveys.lifeMonths, ctx.timeMs)
  if (problem !== undefined) return ctx.refuse('fuel/bad-period', problem)
  const begun = { height: ctx.height, timeMs: ctx.timeMs }
  const empty: SurveyRecord = { ...head, organization, received: 0, digest: survey, begun }
  const record = surveys.get(ctx.state, [organization, survey]) ?? empty
  if (encodeCanonical({ ...record, ...head }) !== encodeCanonical(record)) {
    return ctx.refuse('fuel/survey-mismatch', 'the report began with another region, period, calculation or total')
  }
  const received = offset + results.length
  if (offset !== record.received || received > total) {
    return ctx.refuse('fuel/survey-mismatch', `the ledger has ${record.received} of its ${total} results`)
  }
  const continued = { ...record, received, digest: digestAfter(ctx.crypto, record.digest, results) }
  surveys.set(ctx.state, [organization, survey], continued)
  return continued
}
