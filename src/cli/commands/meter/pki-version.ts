import { runsVersion } from '../../../apps/operations/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import type { SubmitOptions } from '../../command.ts'
import { readerOf } from '../../submit/submit-call.ts'
import { submitterOf } from '../../submit/submitter.ts'

/** Checks which version of `pki` the network runs. */

export const UPGRADE = "Have the network's organizations switch, as docs/how-to/upgrade.md describes."

export const runsPki = (options: SubmitOptions, least: string): Promise<boolean> =>
  runsVersion(readerOf(options, submitterOf(options)), 'pki', least)

/**
 * @param otherwise what the user can do on the older version
 * @throws EtalonError `runtime/invalid-arguments` if the network's version lacks a feature
 */
export async function demandPki(
  options: SubmitOptions,
  least: string,
  feature: string,
  otherwise: string,
): Promise<void> {
  if (await runsPki(options, least)) return
  const message = `${feature} needs pki ${least}, but the network runs an older version`
  throw EtalonError.reported('runtime/invalid-arguments', message, `${UPGRADE} ${otherwise}`)
}
