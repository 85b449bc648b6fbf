import { allPages } from '../../../apps/operations/governance.js'
import { checkVersions } from '../../../apps/operations/versions.js'
import { timeText } from '../../../base/time-text.js'
import type { ProposalRecord } from '../../../contracts/governance/records.js'
import { quorumOf } from '../../../protocol/types/quorum.js'
import { reading, submitting } from '../../command.js'
import { urlsOf } from '../../network.js'
import { changeDetail } from '../../org-change.js'
import { printResult, readInteger, say, usage } from '../../output.js'
import { readerOf, submitCall } from '../../submit-call.js'
import { card } from '../../table.js'

/** Largest number of a proposal. */
const PROPOSAL_MAX = 99_999_999

const readProposal = (text: string): number => readInteger('the number of the proposal', text, 0, PROPOSAL_MAX)

export const vote = submitting('vote')
  .description('vote on a proposal; signed by an admin of an organization with a replica')
  .argument('<proposal>', 'number of the proposal')
  .option('--approve', 'vote for the proposal')
  .option('--reject', 'vote against the proposal')
  .option('--unseen', 'approve a contract version that this release and some replicas lack')
  .action(async (id, options) => {
    const proposal = readProposal(id)
    const { approve = false, reject = false, unseen = false } = options
    if (approve === reject) throw usage('no vote given', 'Use either --approve or --reject.')
    if (approve) await checkVersions(readerOf(options), urlsOf(options), proposal, unseen, say)
    await submitCall('governance', 'vote', { proposal, approve }, options, ({ result }) => {
      const { status, approvals, rejections, needed, waitsFor } = result as Counted
      const counts = `proposal ${proposal} is ${status}: ${approvals} for, ${rejections} against; ${needed} needed`
      return status === 'open' && approvals >= needed ? `${counts}; ${waits(waitsFor)}` : counts
    })
  })

type Counted = Readonly<Record<'approvals' | 'rejections' | 'needed', number>> & {
  readonly status: string
  readonly waitsFor: readonly number[]
}

const waits = (replicas: readonly number[]): string =>
  `waits until replica ${replicas.join(', ')} runs with its proposed key and has caught up`

export const withdraw = submitting('withdraw')
  .description('withdraw an open proposal of your organization; signed by an admin')
  .argument('<proposal>', 'number of the proposal')
  .action((id, options) => submitCall('governance', 'withdraw', { proposal: readProposal(id) }, options))

export const proposals = reading('proposals')
  .description('list the proposals and their votes')
  .option('--open', 'only open proposals')
  .action(async (options) => {
    const client = readerOf(options)
    const all = await allPages<ProposalRecord, number>(
      (page) => client.query('governance', 'proposals', page),
      ({ id }) => id,
    )
    const now = Date.now()
    const shown = options.open === true ? all.filter((it) => it.status === 'open' && it.expiresMs >= now) : all
    const { replicas } = await client.query('governance', 'view', {})
    const { votes } = quorumOf(replicas.length)
    const text = shown.map((it) => proposalText(it, votes, now)).join('\n')
    printResult(options.json, { proposals: shown, votesNeeded: votes }, text === '' ? 'no proposals' : text)
  })

function proposalText(it: ProposalRecord, votes: number, now: number): string {
  const open = it.status === 'open'
  const until = timeText(it.expiresMs)
  const added = it.changes.flatMap((change) => {
    if (change.kind === 'add') return [change.replica.id]
    return change.kind === 'rotate' ? [change.replica] : []
  })
  const waiting = it.approvals.length >= votes && added.length > 0 ? `, ${waits(added)}` : ''
  const status = open ? (it.expiresMs < now ? `expired at ${until}` : `open until ${until}${waiting}`) : it.status
  const names = (list: readonly string[]) => (list.length === 0 ? 'none' : list.join(', '))
  return card(`proposal ${it.id}: ${it.title}`, [
    ['status', status],
    ['proposed', `by ${it.organization} at height ${it.proposed.height}, ${timeText(it.proposed.timeMs)}`],
    ...it.changes.map((change): [string, string] => ['change', changeDetail(change)]),
    ['for', names(it.approvals) + (open ? ` (${votes} needed)` : '')],
    ['against', names(it.rejections)],
  ])
}
