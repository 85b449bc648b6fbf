import { checkDeployment, checkVersions, proposedCode, reportedStalls } from '../../../apps/operations/index.ts'
import { describeProposal, isKnownChange, ProvenProposals, refuseUnsafeVersion } from '../../../apps/proposals/index.ts'
import type { Say } from '../../../apps/reporting/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import type { ProposalRecord } from '../../../contracts/governance/model.ts'
import { remedyOf } from '../../../contracts/remedies.ts'
import type { EtalonClient } from '../../../entries/client.ts'
import { contractTimeMs } from '../../../node/governance/index.ts'
import { refuseExisting } from '../../../platform/new-file.ts'
import { quorumOf } from '../../../protocol/types/quorum.ts'
import { type NetworkOptions, reading, submitting } from '../../command.ts'
import { confirm, YES } from '../../confirm.ts'
import { urlsOf } from '../../network.ts'
import { printResult, readInteger, say, usage } from '../../output.ts'
import { PROPOSAL_MAX } from '../../submit/org-change.ts'
import { readerOf, submitCall } from '../../submit/submit-call.ts'
import { indent } from '../../table.ts'
import { codeDocument } from '../../text/code-text.ts'
import { proposalCard, type ShownProposal, waitsText, warningLines } from '../../text/proposal-text.ts'

const readProposal = (text: string): number => readInteger('proposal number', text, 0, PROPOSAL_MAX)

export const vote = submitting('vote')
  .description('show a proposal and vote on it; signed by an admin of an organization with a replica')
  .argument('<proposal>', 'proposal number')
  .option('--approve', 'vote for the proposal')
  .option('--reject', 'vote against the proposal')
  .option(
    '--unseen',
    'approve a change that this release does not know, or a contract version that it and some replicas lack',
  )
  .option(...YES)
  .action(async (id, options) => {
    const proposal = readProposal(id)
    const { approve = false, reject = false, unseen = false } = options
    if (approve === reject) throw usage('no vote given', 'Use either --approve or --reject.')
    refuseExisting(options.out)
    const hasWarned = await review(proposal, { approve, unseen }, options)
    // The warnings describe what an approval does. A rejected change can be proposed again.
    if (approve && hasWarned)
      await confirm({ question: `Approve proposal ${proposal}?`, otherwise: 'no vote was cast' }, options)
    await submitCall('governance', 'vote', { proposal, approve }, options, ({ result }) => {
      const { status, approvals, rejections, needed, waitsFor } = result as Counted
      const counts = `proposal ${proposal} is ${status}: ${approvals} for, ${rejections} against; ${needed} needed`
      return status === 'open' && approvals >= needed ? `${counts}; ${waitsText(waitsFor)}` : counts
    })
  })

/**
 * Prints a proposal and its warnings on standard error, and returns whether there were any.
 * @throws EtalonError `governance/unknown-proposal`, `org/unsafe-version`, or as `checkApproval`
 */
async function review(
  id: number,
  { approve, unseen }: { readonly approve: boolean; readonly unseen: boolean },
  options: NetworkOptions,
): Promise<boolean> {
  const client = readerOf(options)
  const proven = await ProvenProposals.open(client)
  const record = await proven.proposal(id)
  // Do not leave this refusal to the contract. A replica that hides a new proposal would get a blind vote on it.
  if (record === undefined) throw EtalonError.reported(UNKNOWN, `there is no proposal ${id}`, remedyOf(UNKNOWN))
  // Ignore the expiry. Only the contract can judge it, and a wrong clock must not silence the warnings.
  const shown = await shownProposal(client, proven, record, record.status === 'open')
  const view = await proven.view()
  for (const line of proposalCard(shown, view).split('\n')) say(line)
  let hasWarned = false
  const tell = (line: string): void => {
    hasWarned ||= line.startsWith('warning: ')
    say(line)
  }
  for (const line of warningLines(shown)) tell(line)
  if (approve && shown.isOpen) {
    const facts = await proven.facts(record.changes)
    for (const change of record.changes) refuseUnsafeVersion(change, facts)
    for (const line of await reportedStalls(view.replicas, record.changes, urlsOf(options))) tell(line)
    await checkApproval(client, shown, { urls: urlsOf(options), unseen }, tell)
  }
  return hasWarned
}

const UNKNOWN = 'governance/unknown-proposal'

async function shownProposal(
  client: EtalonClient,
  proven: ProvenProposals,
  record: ProposalRecord,
  isOpen: boolean,
): Promise<ShownProposal> {
  const facts = isOpen ? await proven.facts(record.changes) : undefined
  const files = isOpen ? await proposedCode(client, record.changes.filter(isKnownChange)) : []
  return { record, description: describeProposal(record, facts), isOpen, files }
}

/**
 * Checks that the replicas can run what a proposal asks for.
 * @throws EtalonError `org/change-unseen`, `org/version-unseen`, `code/invalid`
 */
async function checkApproval(
  client: EtalonClient,
  { record, files }: ShownProposal,
  { urls, unseen }: { readonly urls: readonly string[]; readonly unseen: boolean },
  tell: Say,
): Promise<void> {
  if (!unseen && !record.changes.every(isKnownChange))
    throw new EtalonError('org/change-unseen', `this release cannot tell what proposal ${record.id} would do`)
  await checkVersions(record, urls, unseen, tell)
  if (files.length < record.changes.filter(({ kind }) => kind === 'code').length)
    tell('warning: the replica has no file for code that this proposal deploys')
  for (const file of files) {
    for (const line of await checkDeployment(client, file)) tell(line)
  }
}

type Counted = Readonly<Record<'approvals' | 'rejections' | 'needed', number>> & {
  readonly status: string
  readonly waitsFor: readonly number[]
}

export const withdraw = submitting('withdraw')
  .description('withdraw an open proposal of your organization; signed by an admin')
  .argument('<proposal>', 'proposal number')
  .action((id, options) => submitCall('governance', 'withdraw', { proposal: readProposal(id) }, options))

export const proposals = reading('proposals')
  .description('list the proposals, what they change, and their votes')
  .option('--open', 'only open proposals')
  .action(async (options) => {
    const client = readerOf(options)
    const proven = await ProvenProposals.open(client)
    const now = await contractTimeMs(client)
    const view = await proven.view()
    const shown: ShownProposal[] = []
    for (const record of await proven.list(options.open === true ? 'open' : 'all')) {
      const isOpen = record.status === 'open' && record.expiresMs >= now
      if (isOpen || options.open !== true) shown.push(await shownProposal(client, proven, record, isOpen))
    }
    const lines = shown.flatMap((it) => [proposalCard(it, view), ...warningLines(it).map((line) => indent(line))])
    const result = {
      proposals: shown.map(({ record }) => record),
      votesNeeded: quorumOf(view.replicas.length).votes,
      code: shown.flatMap(({ files }) => files.map(codeDocument)),
    }
    printResult(options.json, result, lines.length === 0 ? 'no proposals' : lines.join('\n'))
  })
