import { explain } from '../../contracts/engine/schema.ts'
import { ALLOWED_CALLS_MAX, AllowedCall, callsOf, isJob, JOBS } from '../../contracts/identity/model.ts'
import { BUILT_IN_CONTRACTS } from '../../contracts/index.ts'
import { collect } from '../command.ts'
import { say, usage } from '../output.ts'

/** The option that limits the calls of a member or a token. */
export const ALLOW = [
  '--allow <calls>',
  `allow only these calls: ${Object.keys(JOBS).join(', ')}, CONTRACT.METHOD, CONTRACT.*, or * for all; comma-separated or repeated`,
  collect,
] as const

const FORMS = `Use a job (${Object.keys(JOBS).join(', ')}), CONTRACT.METHOD, 'CONTRACT.*', or '*' for every call. Quote the asterisk.`

/**
 * Returns the jobs and calls that `--allow` names, or `undefined` if the option is missing.
 * @throws EtalonError `cli/usage`
 */
export function readAllow(values: readonly string[] | undefined): readonly string[] | undefined {
  if (values === undefined) return undefined
  const entries = [...new Set(values.flatMap((value) => value.split(',')).map((entry) => entry.trim()))]
  for (const entry of entries) if (!isJob(entry)) checkCall(entry)
  if (Math.max(entries.length, callsOf(entries)?.length ?? 0) > ALLOWED_CALLS_MAX)
    throw usage(`--allow names more than ${ALLOWED_CALLS_MAX} calls`, "Allow a whole contract with 'CONTRACT.*'.")
  return entries
}

function checkCall(entry: string): void {
  if (explain(AllowedCall, entry) !== undefined) throw usage(`invalid --allow "${entry}"`, FORMS)
  const [contract, method] = entry.split('.')
  if (method === undefined) return
  const versions = BUILT_IN_CONTRACTS.filter(({ name }) => name === contract)
  if (versions.length === 0) {
    // This is no error, because the network may have the contract, or deploy it later.
    say(`${contract} is not a built-in contract, so check the spelling of ${entry}`)
    return
  }
  const methods = [...new Set(versions.flatMap((it) => Object.keys(it.methods)))].sort()
  if (method === '*' || methods.includes(method)) return
  throw usage(
    `invalid --allow "${entry}": ${contract} has no method ${method}`,
    `Its methods are: ${methods.join(', ')}. Queries need no permission.`,
  )
}
