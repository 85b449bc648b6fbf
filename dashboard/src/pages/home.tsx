import type { NodeStatus } from '../../../src/node/api/responses.js'
import { recentFindings, suspects, suspendedInstruments, withdrawnTypes } from '../home/attention.js'
import { Topic } from '../home/topic.js'
import { awaitedVotes } from '../home/votes.js'
import { REGISTER_MS } from '../instrument/register.js'
import { type Live, useCurrent } from '../live.js'
import { nameOf } from '../names.js'
import { healthOf } from '../parts/health.js'
import { Mark } from '../parts/mark.js'
import { PendingChanges } from '../parts/pending-changes.js'
import { t } from '../texts.js'

/** Each search takes up to ten requests, so they repeat less often than those of other pages. */
const SEARCH_MS = 10_000

/** The first page: what needs this organization's attention. */
export function HomePage({ live, status }: { readonly live: Live; readonly status: NodeStatus }) {
  const fuel = useCurrent(suspects, '', SEARCH_MS)
  const types = useCurrent(withdrawnTypes, '', SEARCH_MS)
  const suspended = useCurrent(() => suspendedInstruments(live.blocks), '', REGISTER_MS)
  const { isGood, text } = healthOf(live, status)
  const isQuiet = status.advice === undefined && status.silentMembers.length === 0
  return (
    <>
      <h1>{t('attentionOf', { organization: nameOf(status.organization) })}</h1>
      <PendingChanges status={status} />
      <div class="topics">
        <Topic title={t('awaitedVotes')} href="#/governance" of={{ data: awaitedVotes(status) }} />
        <Topic title={t('suspectPlaces')} href="#/fuel" of={fuel} />
        <Topic title={t('withdrawnTypes')} href="#/instruments" of={types} />
        <Topic title={t('suspendedInstruments')} href="#/instruments" of={suspended} />
        <Topic title={t('recentFindings')} href="#/instruments" of={{ data: recentFindings(live.blocks) }} />
      </div>
      {live.isReachable && (
        <p class="card wraps" role="status">
          <Mark isGood={isGood && (isQuiet || undefined)} isWarning>
            <span>
              {text} <a href="#/network">{t('network')}</a>
            </span>
          </Mark>
        </p>
      )}
    </>
  )
}
