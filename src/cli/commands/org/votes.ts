import type { CodeFile } from '../../../apps/code/proven-code.js'
import { checkDeployment, proposedCode } from '../../../apps/operations/deployment.js'
import { allPages } from '../../../apps/operations/governance.js'
import { sayTolerance } from '../../../apps/operations/tolerance.js'
import { checkVersions } from '../../../apps/operations/versions.js'
import { EtalonError } from '../../../base/errors.js'
import { timeText } from '../../../base/time-text.js'
import type { EtalonClient } from '../../../client/index.js'
import type { Change, ProposalRecord } from '../../../contracts/governance/records.js'
import { contractTimeMs } from '../../../node/contract-time.js'
import { quorumOf } from '../../../protocol/types/quorum.js'
import { reading, submitting } from '../../command.js'
import { urlsOf } from '../../network.js'
import { printResult, readInteger, say, usage } from '../../output.js'
import { changeDetail, changeText, isKnownChange, PROPOSAL_MAX } from '../../submit/org-change.js'
import { readerOf, submitCall } from '../../submit/submit-call.js'
import { card } from '../../table.js'
import { codeCard, codeDocument, codeRows } from '../../text/code-text.js'

const readProposal = (text: string): number => readInteger('proposal number', text, 0, PROPOSAL_MAX)

export const vote = submitting('vote')
  .description('vote on a proposal; signed by an admin of an organization with a replica')
  .argument('<proposal>', 'proposal number')
  .option('--approve', 'vote for the proposal')
  .option('--reject', 'vote against the proposal')
  .option(
    '--unseen',
    'approve a change that this release does not know, or a contract version that it and some replicas lack',
  )
  .action(async (id, options) => {
    const proposal = readProposal(id)
    const { approve = false, reject = false, unseen = false } = options
    if (approve === reject) throw usage('no vote given', 'Use either --approve or --reject.')
    if (approve) {
      const client = readerOf(options)
      const record = (await client.query('governance', 'proposal', { id: proposal })) as ProposalRecord
      checkKnown(record, unseen)
      await checkVersions(record, urlsOf(options), unseen, say)
      await sayTolerance(client, record.changes, urlsOf(options), say)
      for (const change of record.changes.filter(({ kind }) => kind === 'replace-admin'))
        say(
          `warning: you are voting to ${changeDetail(change)}. Confirm this key with the organization over a separate channel`,
        )
      await sayCode(client, record)
    }
    await submitCall('governance', 'vote', { proposal, approve }, options, ({ result }) => {
      const { status, approvals, rejections, needed, waitsFor } = result as Counted
      const counts = `proposal ${proposal} is ${status}: ${approvals} for, ${rejections} against; ${needed} needed`
      return status === 'open' && approvals >= needed ? `${counts}; ${waits(waitsFor)}` : counts
    })
  })

function checkKnown({ id, changes }: ProposalRecord, unseen: boolean): void {
  const unknown = changes.filter((change) => !isKnownChange(change))
  for (const change of unknown) say(`warning: proposal ${id} has a change that is ${changeDetail(change)}`)
  if (unknown.length > 0 && !unseen)
    throw new EtalonError('org/change-unseen', `this release cannot tell what proposal ${id} would do`)
}

async function sayCode(client: EtalonClient, { id, changes }: ProposalRecord): Promise<void> {
  const files = await proposedCode(client, changes)
  if (files.length < changes.filter(({ kind }) => kind === 'code').length)
    say('warning: the replica has no file for code that this proposal deploys')
  for (const file of files) {
    const lines = codeCard(file, ['read it', readCommand(id, file)]).split('\n')
    for (const line of [...lines, ...(await checkDeployment(client, file))]) say(line)
  }
}

const readCommand = (proposal: number, { declaration }: CodeFile): string =>
  `etalon code show ${declaration.name} --proposal ${proposal} --out FILE`

type Counted = Readonly<Record<'approvals' | 'rejections' | 'needed', number>> & {
  readonly status: string
  readonly waitsFor: readonly number[]
}

const waits = (replicas: readonly number[]): string =>
  `waiting for replica ${replicas.join(', ')} to run with its proposed key and catch up`

export const withdraw = submitting('withdraw')
  .description('withdraw an open proposal of your organization; signed by an admin')
  .argument('<proposal>', 'proposal number')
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
    const now = await contractTimeMs(client)
    const open = all.filter((it) => it.status === 'open' && it.expiresMs >= now)
    const shown = options.open === true ? open : all
    const files: CodeFile[] = []
    for (const { changes } of open) files.push(...(await proposedCode(client, changes)))
    const { replicas } = await client.query('governance', 'view', {})
    const { votes } = quorumOf(replicas.length)
    const text = shown.map((it) => proposalText(it, votes, now, files)).join('\n')
    const result = { proposals: shown, votesNeeded: votes, code: files.map(codeDocument) }
    printResult(options.json, result, text === '' ? 'no proposals' : text)
  })

function proposalText(it: ProposalRecord, votes: number, now: number, files: readonly CodeFile[]): string {
  const open = it.status === 'open'
  const until = timeText(it.expiresMs)
  const added = it.changes.flatMap((change) => {
    if (change.kind === 'add') return [change.replica.id]
    return change.kind === 'rotate' ? [change.replica] : []
  })
  const waiting = it.approvals.length >= votes && added.length > 0 ? `, ${waits(added)}` : ''
  const status = open ? (it.expiresMs < now ? `expired at ${until}` : `open until ${until}${waiting}`) : it.status
  const names = (list: readonly string[]) => (list.length === 0 ? 'none' : list.join(', '))
  const changeRows = (change: Change): readonly (readonly [string, string])[] => {
    const isCode = open && change.kind === 'code' && isKnownChange(change)
    const file = isCode ? files.find(({ hash }) => hash === change.code) : undefined
    if (file === undefined) return [['change', changeDetail(change)]]
    return [['change', changeText(change)], ...codeRows(file), ['read it', readCommand(it.id, file)]]
  }
  return card(`proposal ${it.id}: ${it.title}`, [
    ['status', status],
    ['proposed', `by ${it.organization} at height ${it.proposed.height}, ${timeText(it.proposed.timeMs)}`],
    ...it.changes.flatMap(changeRows),
    ['for', names(it.approvals) + (open ? ` (${votes} needed)` : '')],
    ['against', names(it.rejections)],
  ])
}
