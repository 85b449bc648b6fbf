import { EtalonError, usage } from '../../base/errors.ts'
import type { CoreClient } from '../../client/index.ts'
import {
  deviceParametersOf,
  retiredParametersOf,
  type SoftwareRecord,
  softwareVersions,
} from '../../contracts/measuring/model.ts'
import type { Say } from '../reporting/index.ts'
import { entriesUnder, SEARCHED_MAX } from './device-values.ts'

/** Keeps a new software version from dropping a device parameter by mistake, whichever contract version is in force. */

/** A version that is proposed, or about to be. */
export interface NewVersion {
  readonly software: string
  readonly version: string
  readonly supersedes?: string | null | undefined
  readonly deviceParameters?: readonly { readonly name: string }[] | undefined
  readonly retiredParameters?: readonly string[] | undefined
}

/** Returns the other versions of a software for which instruments can have values, in the order of their approval. */
export async function earlierVersions(
  client: CoreClient,
  { software, version, supersedes }: NewVersion,
  say: Say,
): Promise<readonly SoftwareRecord[]> {
  const { found, isComplete } = await entriesUnder(client, softwareVersions.key([software, '']), await client.height())
  if (!isComplete) say(`warning: only the first ${SEARCHED_MAX} versions were checked for dropped device parameters`)
  const heightOf = ({ approved }: SoftwareRecord): number => approved?.height ?? Number.MAX_SAFE_INTEGER
  return found
    .map(({ value }) => value as SoftwareRecord)
    .filter((it) => it.version !== version && (it.approved !== null || it.version === supersedes))
    .sort((a, b) => heightOf(a) - heightOf(b))
}

const declaredBy = (record: SoftwareRecord): readonly string[] => deviceParametersOf(record).map(({ name }) => name)

/**
 * Returns the parameters that a proposal retires: those that it names, and those that are retired already. Stored
 * values outlive their versions, so every later version must list them too.
 * @throws EtalonError `cli/usage`, and as `refuseDropping`
 */
export function parametersToRetire(earlier: readonly SoftwareRecord[], next: NewVersion): readonly string[] {
  const { software, supersedes, deviceParameters = [], retiredParameters: named = [] } = next
  for (const name of named) {
    if (deviceParameters.some((it) => it.name === name))
      throw usage(`${name} is both declared and retired`, 'Remove it from --device-parameters or --retire-parameter.')
    if (!earlier.some((it) => declaredBy(it).includes(name)))
      throw usage(
        `no approved version of ${software} has the device parameter ${name}`,
        'Check the name with `etalon measure show`.',
      )
  }
  const inherited = new Set<string>()
  for (const record of [...earlier, ...earlier.filter(({ version }) => version === supersedes)]) {
    for (const name of declaredBy(record)) inherited.delete(name)
    if (record.approved !== null && record.withdrawn === null)
      for (const name of retiredParametersOf(record)) inherited.add(name)
  }
  for (const { name } of deviceParameters) inherited.delete(name)
  const retiredParameters = [...new Set([...named, ...inherited])].sort()
  refuseDropping(earlier, { ...next, retiredParameters })
  return retiredParameters
}

/**
 * Throws if a version neither declares nor retires a device parameter of an earlier one.
 * @throws EtalonError `measure/ignores-value`
 */
export function refuseDropping(earlier: readonly SoftwareRecord[], next: NewVersion): void {
  const { version, deviceParameters = [], retiredParameters = [] } = next
  const dropped = new Map(earlier.flatMap((record) => declaredBy(record).map((name) => [name, record.version])))
  for (const name of [...deviceParameters.map((it) => it.name), ...retiredParameters]) dropped.delete(name)
  if (dropped.size === 0) return
  const which = [...dropped].map(([name, declaring]) => `${name} of ${declaring}`).join(', ')
  const flags = [...dropped.keys()].map((name) => `--retire-parameter ${name}`).join(' ')
  throw new EtalonError(
    'measure/ignores-value',
    `${version} drops the device parameter ${which}, and would ignore its calibrations; it must be proposed with --device-parameters, or with ${flags}`,
  )
}
