import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import type { CoreClient } from '../../client/index.ts'
import { type Change, GOVERNANCE, type ProposalRecord, versionsBefore } from '../../contracts/governance/model.ts'
import { BUILT_IN_CONTRACTS, codeHashOf } from '../../contracts/index.ts'
import type { NodeStatus } from '../../node/api/index.ts'
import type { ContractVersion } from '../../protocol/types/index.ts'
import type { LackingMember, MissingVersion, Releases } from '../../replica/common/status-types.ts'
import type { Say } from '../reporting/index.ts'
import { runsGovernance } from './governance.ts'
import { statesIn, statusOf } from './replica-states.ts'

/** A contract version that some members lack, merged from the reports of several replicas. */
export interface Missing extends MissingVersion {
  /** True if the members known to have the version are too few for a quorum. */
  readonly stopsNetwork: boolean
}

export const isDeployed = ({ engine }: ContractVersion): boolean => engine !== undefined

const membersText = (members: readonly LackingMember[]): string =>
  members.map(({ organization, release }) => `${organization} (${release ?? 'not heard from'})`).join(', ')

/** Describes which members lack a version, and the consequences. */
export function missingText(missing: Missing): string {
  const { name, version, from, proposal, approved, lacking, stopsNetwork } = missing
  if (isDeployed(missing)) {
    const state = approved ? 'is deployed' : `proposal ${proposal} would deploy`
    return `${name} ${version}, which ${state}, needs the sandbox, but ${noSandboxText(lacking, stopsNetwork)}`
  }
  const when = from === 0 ? 'as soon as possible' : `from height ${from} on`
  const effect = approved ? `runs ${when}` : `proposal ${proposal} would run ${when}`
  const stop = stopsNetwork ? '; without a quorum that has it, the network stops there' : ''
  return `${name} ${version}, which ${effect}, is missing at ${membersText(lacking)}${stop}`
}

function noSandboxText(lacking: readonly LackingMember[], stopsNetwork: boolean): string {
  const stop = stopsNetwork ? '; without a quorum that can, the first call stops the network' : ''
  return `${membersText(lacking)} cannot run deployed code${stop}`
}

export const MISSING_REMEDY =
  'A replica without the version stops at that height. Install the release or the module that has it before then, or cancel the switch.'
const SANDBOX_REMEDY =
  'A replica without the sandbox halts at the first call of deployed code. Its operator can see the cause with `etalon doctor`.'

export const missingRemedy = (missing: Missing): string => (isDeployed(missing) ? SANDBOX_REMEDY : MISSING_REMEDY)

/** Returns the statuses of the replicas that respond, which list their releases and contract versions. */
export async function reportedReleases(urls: readonly string[]): Promise<readonly NodeStatus[]> {
  return statesIn(await Promise.all(urls.map(statusOf)))
}

/**
 * Merges the replicas' reports into one entry per proposal and missing version. A member counts as lacking the version
 * if any replica reports that.
 */
export function missingIn(reports: readonly NodeStatus[]): readonly Missing[] {
  const all = reports.flatMap(({ missingVersions }) => missingVersions)
  const keyOf = ({ proposal, name, version }: MissingVersion): string => `${proposal} ${name} ${version}`
  return [...new Map(all.map((it) => [keyOf(it), it])).values()].map((it) => {
    const members = all.filter((other) => keyOf(other) === keyOf(it)).flatMap(({ lacking }) => lacking)
    return { ...it, ...combined(members, reports) }
  })
}

/** Deduplicates the lacking members, and determines whether the remaining ones are too few for a quorum. */
function combined(
  members: readonly LackingMember[],
  reports: readonly NodeStatus[],
): Pick<Missing, 'lacking' | 'stopsNetwork'> {
  // An entry that includes the member's release is more informative, so it sorts last and wins in the map below.
  const ordered = members.toSorted((a, b) => a.replica - b.replica || Number('release' in a) - Number('release' in b))
  const lacking = [...new Map(ordered.map((member) => [member.replica, member])).values()]
  return { lacking, stopsNetwork: reports.some((status) => lacking.length > spareMembers(status)) }
}

/** Returns a warning and its remedy if any member reports that it cannot run deployed contracts and algorithms. */
export function sandboxWarnings(reports: readonly NodeStatus[]): readonly string[] {
  const members = reports.flatMap(({ withoutSandbox }) => withoutSandbox)
  if (members.length === 0) return []
  const { lacking, stopsNetwork } = combined(members, reports)
  return [`warning: ${noSandboxText(lacking, stopsNetwork)}`, SANDBOX_REMEDY]
}

/** Prints the sandbox warnings for a user who is about to propose or approve code. */
export async function warnOfMissingSandbox(urls: readonly string[], say: Say): Promise<void> {
  for (const line of sandboxWarnings(await reportedReleases(urls))) say(line)
}

/** Returns how many members the network can lose and still have a quorum. */
const spareMembers = ({ voting, silentMembers, votesNeeded }: NodeStatus): number =>
  voting + silentMembers.length - votesNeeded

/** Returns one warning for each missing version of an installed contract. */
export const missingWarnings = (reports: readonly NodeStatus[], proposal?: number): readonly string[] =>
  missingIn(reports)
    .filter((it) => !isDeployed(it) && it.proposal === (proposal ?? it.proposal))
    .map((it) => `warning: ${missingText(it)}`)

/** Describes the approved contract switches that are still pending, and how many blocks away they are. */
export function pendingTexts(reports: readonly NodeStatus[]): readonly string[] {
  const [newest] = reports.toSorted((a, b) => b.finalized - a.finalized)
  const { pendingSwitches = [], finalized = 0 } = newest ?? {}
  return pendingSwitches.map(({ name, version, from, proposal }) => {
    return `pending: proposal ${proposal} runs ${name} ${version} from height ${from} on, in ${Math.max(0, from - finalized)} blocks`
  })
}

/** Returns notes on a proposed switch: how far away it is, and how it affects the contract's pending switches. */
export async function switchNotes(
  client: CoreClient,
  change: Extract<Change, { readonly kind: 'contract' }>,
  reports: readonly NodeStatus[],
): Promise<readonly string[]> {
  const height = Math.max(0, ...reports.map(({ finalized }) => finalized))
  const earliest = height + client.light.genesis.parameters.window + 2
  const from = Math.max(change.from, earliest)
  const known = await client.query(GOVERNANCE, 'versions', { contract: change.contract })
  const kept = versionsBefore(known, { ...change, from }, earliest)
  const replaces = kept.length < known.length && (await runsGovernance(client, '2.4.0'))
  const notes = known
    .filter((it) => it.from >= earliest)
    .map((it) => {
      const pending = `the switch to ${change.contract} ${it.version} at height ${it.from}`
      if (!kept.includes(it) && replaces) return `approving this replaces ${pending}`
      if (it.from < from) return `${pending} stays, and comes first`
      return `only governance 2.4.0 can replace ${pending}; \`etalon org advance ${it.from}\` reaches that height`
    })
  const far = `height ${from} is ${from - height} blocks away, and an idle network produces none; omit --from to switch as soon as possible`
  return from > earliest ? [...notes, far] : notes
}

/** Returns the distinct code hashes that the replicas report for a contract version. */
export function reportedCodes(
  reports: readonly Partial<Releases>[],
  { name, version }: Omit<ContractVersion, 'code'>,
): readonly string[] {
  const all = reports.flatMap(({ contractVersions = [] }) => contractVersions)
  return [...new Set(all.filter((it) => it.name === name && it.version === version).map(({ code }) => code))]
}

/** @throws EtalonError `org/no-initial-state` if a contract added by vote would lack its `genesis` state */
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
 * Warns about members that lack a proposed contract version. A version that is not built into this release is accepted
 * only if all responding replicas have it and there were no such warnings. Otherwise it throws, because approving a
 * version that no replica has would stop them all, and no vote could then revert the change.
 * @param unseen whether to accept such a version without this check
 */
export async function checkVersions(
  { id, changes }: ProposalRecord,
  urls: readonly string[],
  unseen: boolean,
  say: Say,
): Promise<void> {
  if (changes.some(({ kind }) => kind === 'code')) await warnOfMissingSandbox(urls, say)
  const versions = changes.filter((change) => change.kind === 'contract')
  if (versions.length === 0) return
  const reports = await reportedReleases(urls)
  const warnings = missingWarnings(reports, id)
  for (const warning of warnings) say(warning)
  if (warnings.length > 0) say(MISSING_REMEDY)
  for (const { contract: name, version, code, from } of unseen ? [] : versions) {
    if (builtInCode(name, version) === code) continue
    // Only the replicas can confirm that a module exists. All of them must report it, so that one lying replica is not
    // enough.
    const haveIt = reports.filter((report) => reportedCodes([report], { name, version }).includes(code))
    if (haveIt.length > 0 && haveIt.length === reports.length && warnings.length === 0) continue
    throw new EtalonError(
      'org/version-unseen',
      `this release does not include ${name} ${version} with code ${code}, and not all replicas have it; replicas without it stop at ${from === 0 ? 'the switch' : `height ${from}`}`,
    )
  }
}
