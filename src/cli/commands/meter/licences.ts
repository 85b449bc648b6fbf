import { LICENCE_FIELDS, licensing, markOf, NO_END_MS, NO_FILE, withPrefix } from '../../../apps/meters/index.ts'
import { defined } from '../../../base/defined.ts'
import { timeText } from '../../../base/time-text.ts'
import type { MethodResult } from '../../../client/calls/typed.ts'
import { submitCall } from '../../submit/submit-call.ts'
import type { LicenceFlags } from './inspection-options.ts'
import { checkTimes, openRegisterFile, optionTime, registerSession, requestFrom, type Target } from './register-run.ts'
import { type Findings, idsRow } from './shown-tally.ts'
import { submissionOf, submitRows } from './submit-list.ts'

/** Carries out `etalon meter license`. */

export async function recordLicences(target: Target, options: LicenceFlags): Promise<void> {
  const { since, member, reason } = options
  const periods = { 'valid-for': options.validFor, 'verify-within': options.verifyWithin }
  // The final semicolon keeps a comma within a type.
  const kind = options.kind?.map((it) => `${it};`).join('')
  const defaults = checkTimes(
    { kind, since, member, reason, 'last-valid-day': options.lastValidDay, ...periods },
    options,
  )
  const session = await registerSession('license', 'license', options)
  const { registry, submitter } = session
  if ('list' in target) {
    const list = await openRegisterFile(target.list, LICENCE_FIELDS, defaults, options)
    const revoked = new Set<string>()
    const action = licensing(list, registry, submitter.organization, (it) => revoked.add(it))
    const finish = async (): Promise<Findings> => ({
      json: { stillRevoked: [...revoked] },
      rows: idsRow('still revoked', [...revoked], '; a list does not bring back a revoked term'),
    })
    return await submitRows(session, { ...submissionOf(list, action, defaults, options), finish }, options)
  }
  if (options.revoke) {
    const sinceMs = optionTime('since', defaults, options)
    const args = { repairer: withPrefix(submitter.organization, markOf(target.id)), reason, ...defined({ sinceMs }) }
    return await submitCall('pki', 'revokeLicence', args, options, ({ result }) => {
      const { repairer, sinceMs } = result as MethodResult<'pki', 'revokeLicence'>
      return `the licence ${repairer} ends at ${timeText(sinceMs)}; recorded repairs still count`
    })
  }
  const action = licensing(NO_FILE, registry, submitter.organization)
  const { args } = requestFrom(action, { ...defaults, repairer: target.id }, options)
  await submitCall('pki', 'license', args, options, ({ result }) => {
    const { repairer, sinceMs, untilMs } = result as MethodResult<'pki', 'license'>
    const end = untilMs === NO_END_MS ? 'without an end' : `until ${timeText(untilMs)}`
    return `${repairer} is licensed for ${args.kinds.join(', ')} from ${timeText(sinceMs)} ${end}`
  })
}
