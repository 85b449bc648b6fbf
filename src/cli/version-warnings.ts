import { BUILT_IN_CONTRACTS, codeHashOf } from '../contracts/index.js'
import { nativeSuite } from '../crypto/native.js'
import type { MissingVersion, Releases } from '../replica/status/releases.js'
import type { ContractVersion } from '../types/index.js'
import type { NetworkOptions } from './command.js'
import { endpointsOf } from './network.js'
import { statusOf } from './replica-states.js'

/** Says which members lack a version, and what follows from it. */
export function missingText({ name, version, from, proposal, approved, lacking }: MissingVersion): string {
  const members = lacking.map(({ organization, release }) => `${organization} (${release ?? 'not heard from'})`)
  const effect = approved ? `runs from height ${from} on` : `proposal ${proposal} would run from height ${from} on`
  return `${name} ${version}, which ${effect}, is missing at ${members.join(', ')}`
}

export const MISSING_REMEDY =
  'A replica without the version stops at that height. Install the release or the module that has it, before the vote.'

/** Returns what the replicas report about versions. Release 0.1.0 reports nothing. */
export async function reportedReleases(options: NetworkOptions): Promise<readonly Partial<Releases>[]> {
  const rows = await Promise.all(endpointsOf(options).map(({ url }) => statusOf(url)))
  return rows.flatMap((row) => ('status' in row ? [row.status] : []))
}

/** Returns one warning for each missing version. A member counts as lacking it if any replica says so. */
export function missingWarnings(reports: readonly Partial<Releases>[], proposal?: number): readonly string[] {
  const all = reports.flatMap(({ missingVersions = [] }) => missingVersions)
  const keyOf = ({ proposal, name, version }: MissingVersion): string => `${proposal} ${name} ${version}`
  const versions = [...new Map(all.map((it) => [keyOf(it), it])).values()]
  return versions
    .filter((it) => it.proposal === (proposal ?? it.proposal))
    .map((it) => {
      const members = all.filter((other) => keyOf(other) === keyOf(it)).flatMap(({ lacking }) => lacking)
      // A replica that has heard a member knows more than one that has not, so its entry comes last and stays.
      const ordered = members.toSorted(
        (a, b) => a.replica - b.replica || Number('release' in a) - Number('release' in b),
      )
      const lacking = [...new Map(ordered.map((member) => [member.replica, member])).values()]
      return `warning: ${missingText({ ...it, lacking })}`
    })
}

/** Returns the hashes under which the replicas have a version, without duplicates. */
export function reportedCodes(
  reports: readonly Partial<Releases>[],
  { name, version }: Omit<ContractVersion, 'code'>,
): readonly string[] {
  const all = reports.flatMap(({ contractVersions = [] }) => contractVersions)
  return [...new Set(all.filter((it) => it.name === name && it.version === version).map(({ code }) => code))]
}

/** Returns the hash of a version that is built into this release. */
export function builtInCode(name: string, version: string): string | undefined {
  const contract = BUILT_IN_CONTRACTS.find((it) => it.name === name && it.version === version)
  return contract && codeHashOf(contract, nativeSuite)
}
