import { EtalonError } from '../../base/errors.ts'
import type { CoreClient } from '../../client/index.ts'
import { compareVersions } from '../../contracts/engine/next-version.ts'
import {
  type Change,
  type Deployment,
  deployments,
  GOVERNANCE,
  governanceKeys,
  type ProposalRecord,
} from '../../contracts/governance/model.ts'
import { adminOf, type CodeChange, deployByVotes, upload } from '../../node/governance/index.ts'
import type { Digest } from '../../protocol/types/index.ts'
import { type CodeFile, checkInitialState, provenCode } from '../code/index.ts'
import type { Say } from '../reporting/index.ts'

/** Deploys contracts to the ledger, and reads them back. */

/**
 * Returns the latest deployment or retirement of a contract, without verifying a proof.
 * @throws EtalonError `code/needs-governance`
 */
export async function lastDeployment(client: CoreClient, contract: string): Promise<Deployment | undefined> {
  try {
    return (await client.query(GOVERNANCE, 'deployments', { contract })).at(-1)
  } catch (error) {
    if (!(error instanceof EtalonError && error.code === 'runtime/unknown-query')) throw error
    throw new EtalonError('code/needs-governance', 'the network runs a version of governance before 2.4.0')
  }
}

/**
 * Checks a file against the network before it is proposed or approved, and returns warnings.
 * @throws EtalonError `code/invalid` if its `genesis` would fail
 */
export async function checkDeployment(client: CoreClient, file: CodeFile): Promise<readonly string[]> {
  return [...(await checkInitialState(client, file)), ...(await costWarnings(client, file))]
}

/** Returns a warning for each method whose cost exceeds the network's limit per block. */
async function costWarnings(client: CoreClient, { declaration }: CodeFile): Promise<readonly string[]> {
  const { costMax } = (await client.query(GOVERNANCE, 'view', {})).bounds
  const methods = declaration.kind === 'contract' ? declaration.methods : []
  const remedy = `the block limit is ${costMax}. It cannot be called until the limit is raised with \`etalon org propose bounds --cost-max\``
  return methods.filter(({ cost }) => cost > costMax).map((it) => `warning: ${it.name} costs ${it.cost}, but ${remedy}`)
}

/** Checks and uploads a contract, and returns the change that deploys it. */
export async function uploadContract(client: CoreClient, file: CodeFile<'contract'>, say: Say): Promise<CodeChange> {
  await lastDeployment(client, file.declaration.name)
  for (const warning of await checkDeployment(client, file)) say(warning)
  return upload(adminOf(client), file)
}

/**
 * Deploys a contract unless that version or a later one is deployed, and returns a one-line summary.
 * @param admins one client for each voting organization
 */
export async function deployWith(admins: readonly CoreClient[], file: CodeFile<'contract'>, say: Say): Promise<string> {
  const proposer = admins[0] as CoreClient
  const { name, version } = file.declaration
  const deployed = `${name} ${version}, deployed with the hash ${file.hash}`
  const last = await lastDeployment(proposer, name)
  if (last?.code === file.hash) return deployed
  if (last !== undefined && compareVersions(version, last.version) <= 0) {
    const state = last.code === null ? 'retired' : 'as it was deployed'
    return `${name} ${last.version} stays ${state}; the file needs a higher version, or --fresh`
  }
  for (const warning of await checkDeployment(proposer, file)) say(warning)
  const { proposal, readyHeight } = await deployByVotes(admins.map(adminOf), file)
  return readyHeight === undefined ? `${name} ${version} needs more votes on proposal ${proposal}` : deployed
}

/** Returns the code files that these changes would deploy, except those that are no longer in the state. */
export async function proposedCode(client: CoreClient, changes: readonly Change[]): Promise<readonly CodeFile[]> {
  const hashes = changes.flatMap((change) => (change.kind === 'code' ? [change.code] : []))
  const files = await Promise.all(hashes.map((hash) => provenCode(client, GOVERNANCE, hash)))
  return files.filter((file) => file !== undefined)
}

/**
 * Finds a code file by contract name (its current version), by hash, or by proposal. Every read is verified by a proof.
 * @param wanted a name or a hash. With `proposal`, it is needed only if the proposal deploys several contracts
 * @throws EtalonError `code/unknown`
 */
export async function findCode(client: CoreClient, wanted: string | undefined, proposal?: number): Promise<CodeFile> {
  const hash = await hashOf(client, wanted, proposal)
  const file = (await provenCode(client, GOVERNANCE, hash)) ?? (await provenCode(client, 'measuring', hash))
  if (file === undefined) throw new EtalonError('code/unknown', `the state has no file with the hash ${hash}`)
  return file
}

async function hashOf(client: CoreClient, wanted: string | undefined, proposal?: number): Promise<Digest> {
  if (proposal === undefined && /^[0-9a-f]{64}$/.test(wanted ?? '')) return wanted as Digest
  // Require the current height, because a proof alone would let a replica return code that has since been replaced.
  const newest = { minHeight: await client.height() }
  if (proposal === undefined) {
    const { value = [] } = await client.state(`${GOVERNANCE}/${deployments.key(wanted ?? '')}`, newest)
    const last = (value as readonly Deployment[]).at(-1)
    if (last !== undefined && last.code !== null) return last.code
    if (last === undefined) throw new EtalonError('code/unknown', `${wanted} is not a deployed contract`)
    throw new EtalonError('code/unknown', `${wanted} was retired by proposal ${last.proposal}`, {
      remedy: 'To save an earlier version, run `etalon code show HASH`. `etalon org proposals` lists the hashes.',
    })
  }
  const { value } = await client.state(governanceKeys.proposal(proposal), newest)
  const proposed = ((value as ProposalRecord | undefined)?.changes ?? []).filter((change) => change.kind === 'code')
  const [found, other] = proposed.filter(({ contract, code }) => [contract, code, undefined].includes(wanted))
  if (found !== undefined && other === undefined) return found.code
  const names = proposed.map(({ contract }) => contract).join(' and ')
  throw new EtalonError('code/unknown', `proposal ${proposal} deploys ${names ? `${names}; name one` : 'no code'}`)
}
