import { nativeSuite } from '../../base/crypto/native.js'
import { EtalonError } from '../../base/errors.js'
import type { ProposalRecord } from '../../contracts/governance/records.js'
import { BUILT_IN_CONTRACTS, codeHashOf } from '../../contracts/index.js'
import type { ContractVersion } from '../../protocol/types/index.js'
import type { MissingVersion, Releases } from '../../replica/status/releases.js'
import type { Say } from '../progress.js'
import { statesIn, statusOf } from './replica-states.js'

/** Says which members lack a version, and what follows from it. */
export function missingText({ name, version, from, proposal, approved, lacking }: MissingVersion): string {
  const members = lacking.map(({ organization, release }) => `${organization} (${release ?? 'not heard from'})`)
  const effect = approved ? `runs from height ${from} on` : `proposal ${proposal} would run from height ${from} on`
  return `${name} ${version}, which ${effect}, is missing at ${members.join(', ')}`
}

export const MISSING_REMEDY =
  'A replica without the version stops at that height. Install the release or the module that has it, before the vote.'

/** Returns what the replicas report about versions. Release 0.1.0 reports nothing. */
export async function reportedReleases(urls: readonly string[]): Promise<readonly Partial<Releases>[]> {
  return statesIn(await Promise.all(urls.map(statusOf)))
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

/** @throws EtalonError `org/no-initial-state` if votes would add a contract without the state of its `genesis` */
export function refuseEmptyStart(
  reports: readonly Partial<Releases>[],
  { name, version }: Omit<ContractVersion, 'code'>,
): void {
  const all = reports.flatMap(({ contractVersions = [] }) => contractVersions)
  if (!all.some((it) => it.name === name && it.version === version && it.withoutInitialState === true)) return
  throw new EtalonError('org/no-initial-state', `${name} ${version} would start without the state of its genesis()`)
}

/** Returns the hash of a version that is built into this release. */
export function builtInCode(name: string, version: string): string | undefined {
  const contract = BUILT_IN_CONTRACTS.find((it) => it.name === name && it.version === version)
  return contract && codeHashOf(contract, nativeSuite)
}

/**
 * Warns of members that lack a proposed version. Refuses a version that neither this release nor the contacted replicas
 * have: if no replica has it, all of them stop, and no vote can revert the change.
 */
export async function checkVersions(
  { id, changes }: ProposalRecord,
  urls: readonly string[],
  unseen: boolean,
  say: Say,
): Promise<void> {
  const versions = changes.filter((change) => change.kind === 'contract')
  if (versions.length === 0) return
  const reports = await reportedReleases(urls)
  const warnings = missingWarnings(reports, id)
  for (const warning of warnings) say(warning)
  if (warnings.length > 0) say(MISSING_REMEDY)
  for (const { contract: name, version, code, from } of unseen ? [] : versions) {
    if (builtInCode(name, version) === code) continue
    // Only replicas know a module. One that lies about it must not be enough.
    const haveIt = reports.filter((report) => reportedCodes([report], { name, version }).includes(code))
    if (haveIt.length > 0 && haveIt.length === reports.length && warnings.length === 0) continue
    throw new EtalonError(
      'org/version-unseen',
      `this release lacks ${name} ${version} with code ${code}, and not all replicas have it; replicas without it stop at height ${from}`,
    )
  }
}
