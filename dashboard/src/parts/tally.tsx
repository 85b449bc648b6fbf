import type { AuditEntry } from '../../../src/contracts/engine/audit.ts'
import type { ProposalRecord, ViewRecord } from '../../../src/contracts/governance/model.ts'
import { quorumOf } from '../../../src/protocol/types/quorum.ts'
import { nameOf } from '../names.ts'
import { entries, query } from '../replica.ts'
import { t } from '../texts.ts'
import { Fields } from './fields.tsx'
import { Mark } from './mark.tsx'

/** The votes on proposals and their outcome, as the replica reports them. */

export const STATUS_TEXTS = {
  open: 'proposalOpen',
  expired: 'proposalLapsed',
  approved: 'proposalApproved',
  rejected: 'proposalRejected',
  withdrawn: 'proposalWithdrawn',
  void: 'proposalVoid',
} as const

export interface Voted {
  readonly proposal: ProposalRecord
  /** Transactions of the votes, by organization. */
  readonly votes: ReadonlyMap<string, string>
  /** Organizations whose votes count today. */
  readonly voters: readonly string[]
  /** The network's time, which is later than the clock while block time is ahead. */
  readonly networkMs?: number | undefined
}

async function loadVoters(): Promise<readonly string[]> {
  const { value } = await query<ViewRecord>('governance', 'view', {})
  return [...new Set(value.replicas.map(({ organization }) => organization))]
}

/** Combines proposals with the transactions of their votes, which the log of changes contains. */
export async function loadProposals(prefix = 'governance/proposals/'): Promise<readonly Voted[]> {
  const [proposals, log, voters] = await Promise.all([
    entries<ProposalRecord>(prefix),
    entries<AuditEntry>('governance/audit/'),
    loadVoters(),
  ])
  const voted = log.map(({ value }) => value).filter(({ event }) => event === 'governance/voted')
  const votesOn = (id: number) => voted.filter(({ data }) => (data as { readonly proposal: number }).proposal === id)
  return proposals
    .map(({ value: proposal }) => {
      const votes = votesOn(proposal.id).map(({ organization, transaction }) => [organization, transaction] as const)
      return { proposal, votes: new Map(votes), voters }
    })
    .reverse()
}

/** The ledger leaves an expired proposal open. */
export const statusOf = ({ status, expiresMs }: ProposalRecord, networkMs = 0): keyof typeof STATUS_TEXTS =>
  status === 'open' && expiresMs < Math.max(Date.now(), networkMs) ? 'expired' : status

export function Status({ proposal, networkMs }: Voted) {
  const status = statusOf(proposal, networkMs)
  return <Mark isGood={status === 'open' ? undefined : status === 'approved'}>{t(STATUS_TEXTS[status])}</Mark>
}

/** Describes what an open proposal still needs. */
function neededText({ proposal: { approvals, rejections }, voters }: Voted): string {
  const needed = quorumOf(voters.length).votes
  const given = voters.filter((voter) => approvals.includes(voter)).length
  if (given >= needed) return t('proposalWaits')
  const others = voters.filter((voter) => !approvals.includes(voter) && !rejections.includes(voter))
  return t('approvalsNeeded', { given, needed, others: others.map(nameOf).join(', ') || '–' })
}

export function Votes({ of, votes }: { readonly of: readonly string[]; readonly votes: Voted['votes'] }) {
  if (of.length === 0) return <>–</>
  const links = of.map((organization) => {
    const transaction = votes.get(organization)
    const link = transaction === undefined ? {} : { href: `#/transaction/${transaction}` }
    return (
      <a key={organization} class="transaction" {...link}>
        {nameOf(organization)}
      </a>
    )
  })
  return <>{links}</>
}

/** Who has voted on a proposal, and what it still needs. */
export function Tally(voted: Voted) {
  const { proposal, votes, networkMs } = voted
  const status = statusOf(proposal, networkMs)
  return (
    <>
      <Fields
        of={[
          [t('status'), <Status key="status" {...voted} />],
          [t('votesFor'), <Votes key="for" of={proposal.approvals} votes={votes} />],
          [t('votesAgainst'), <Votes key="against" of={proposal.rejections} votes={votes} />],
        ]}
      />
      {status === 'open' && <p>{neededText(voted)}</p>}
      {status === 'expired' && <p>{t('proposalExpired')}</p>}
    </>
  )
}
