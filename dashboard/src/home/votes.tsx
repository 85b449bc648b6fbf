import type { NodeStatus } from '../../../src/node/api/responses.js'
import { formatTime } from '../format.js'
import { ProposalSummary, proposalAddress } from '../parts/proposal.js'
import { VoteCommands } from '../parts/vote-commands.js'
import { t } from '../texts.js'
import type { Found } from './topic.js'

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
