import { runsVersion } from '../../../apps/operations/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import type { SubmitOptions } from '../../command.ts'
import { CheckFailed, say } from '../../output.ts'
import { readerOf } from '../../submit/submit-call.ts'
import { submitterOf } from '../../submit/submitter.ts'

/** The methods that pki 2.3.0 opens to market surveillance. */
const OPENED = ['resume', 'setVerification', 'renewSeal']
const TOO_OLD =
  'market surveillance needs pki 2.3.0 for this, but the network runs an older version; see docs/how-to/upgrade.md'

async function lacksVersion(options: SubmitOptions): Promise<boolean> {
  const submitter = submitterOf(options)
  const client = readerOf(options, submitter)
  const { roles } = await client.query('identity', 'organization', { id: submitter.identity.organization })
  if (!roles.includes('surveillance') || roles.includes('nmi') || roles.includes('notified-body')) return false
  return !(await runsVersion(client, 'pki', '2.3.0'))
}

/** Runs `submit`, and adds an explanation if market surveillance is refused because the network runs an older pki. */
export async function explainingSurveillance(
  method: string,
  options: SubmitOptions,
  submit: () => Promise<void>,
): Promise<void> {
  try {
    await submit()
  } catch (error) {
    const isRefusal =
      error instanceof CheckFailed || (error instanceof EtalonError && error.code === 'identity/not-authorized')
    // A failure to find the explanation must not hide the refusal itself.
    if (isRefusal && OPENED.includes(method) && (await lacksVersion(options).catch(() => false))) say(TOO_OLD)
    throw error
  }
}
