import type { NodeStatus } from '../../../src/node/api/responses.ts'
import { formatTime } from '../format.ts'
import { ProposalSummary, proposalAddress } from '../parts/proposal.tsx'
import { VoteCommands } from '../parts/vote-commands.tsx'
import { t } from '../texts.ts'
import type { Found } from './topic.tsx'

/** The proposals on which this replica's organization has not voted: what each changes, and how to vote. */
export const awaitedVotes = ({ awaitingVote }: NodeStatus): Found => ({
  items: awaitingVote.map(({ proposal, expiresMs }) => ({
    href: proposalAddress(proposal),
    label: `${t('proposal')} ${proposal}`,
    detail: (
      <>
        <ProposalSummary id={proposal} /> {t('voteBy', { time: formatTime(expiresMs) })}
        <VoteCommands proposal={proposal} />
      </>
    ),
  })),
})
