import { governanceKeys } from '../../../src/contracts/governance/model.ts'
import { formatTime } from '../format.ts'
import { type Live, useCurrent } from '../live.ts'
import { nameOf } from '../names.ts'
import { Card } from '../parts/card.tsx'
import { Loaded } from '../parts/loaded.tsx'
import { ProvenProposal, YourVote } from '../parts/proposal.tsx'
import { loadProposals, statusOf, Tally } from '../parts/tally.tsx'
import { t } from '../texts.ts'

/** One proposal: what it changes, who has voted, and how to vote. */
export function ProposalPage({ id, live: { status } }: { readonly id: string; readonly live: Live }) {
  return (
    <>
      <p>
        <a href="#/governance">{t('allProposals')}</a>
      </p>
      <Loaded
        of={useCurrent(
          async () => (/^\d{1,15}$/.test(id) ? loadProposals(governanceKeys.proposal(Number(id))) : []),
          id,
        )}
      >
        {(all) => {
          const voted = all.find(({ proposal }) => String(proposal.id) === id)
          if (voted === undefined) return <p class="problem">{t('unknownProposal', { id })}</p>
          const { proposal } = voted
          const isOpen = statusOf(proposal, status?.timeMs) === 'open'
          const values = { id, organization: nameOf(proposal.organization), time: formatTime(proposal.expiresMs) }
          return (
            <Card title={t(isOpen ? 'proposalBy' : 'closedProposalBy', values)}>
              <ProvenProposal key={isOpen} id={proposal.id} />
              <Tally {...voted} networkMs={status?.timeMs} />
              {isOpen && <YourVote id={proposal.id} status={status} />}
            </Card>
          )
        }}
      </Loaded>
    </>
  )
}
