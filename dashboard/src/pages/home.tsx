import { useState } from 'preact/hooks'
import type { NodeStatus } from '../../../src/node/api/responses.ts'
import { useAddress } from '../address.ts'
import { formatTime } from '../format.ts'
import { withdrawnTypes } from '../home/approvals.ts'
import { earlierFindings, hasEarlierBlocks, recentFindings } from '../home/findings.ts'
import { type FuelTopics, searchFuel } from '../home/fuel.ts'
import { countInstruments, INSTRUMENT_TOPICS, listAddress } from '../home/instruments.ts'
import { TopicList } from '../home/list.tsx'
import { partOf, Topic } from '../home/topic.tsx'
import { awaitedVotes } from '../home/votes.tsx'
import { type Live, RECOUNT_MS, useCurrent, useData, useRecounted } from '../live.ts'
import { nameOf } from '../names.ts'
import { healthOf } from '../parts/health.ts'
import { Mark } from '../parts/mark.tsx'
import { PendingChanges } from '../parts/pending-changes.tsx'
import { t } from '../texts.ts'

interface Properties {
  readonly live: Live
  readonly status: NodeStatus
}

/** The first page, and the lists of those topics that have no page of their own. */
export function HomePage(properties: Properties) {
  const { argument } = useAddress()
  if (argument === 'suspect' || argument === 'failed') return <FuelList kind={argument} />
  return argument === 'findings' ? <FindingsList /> : <Topics {...properties} />
}

const FUEL_TITLES = { suspect: t('suspectPlaces'), failed: t('failedPlaces') } as const

function FuelList({ kind }: { readonly kind: keyof FuelTopics }) {
  const found = useCurrent(async () => (await searchFuel(true))[kind], kind, RECOUNT_MS)
  return <TopicList title={FUEL_TITLES[kind]} subject={t('instrumentPlace')} of={found} />
}

function FindingsList() {
  const [searches, setSearches] = useState(0)
  const found = useData(searches === 0 ? recentFindings : earlierFindings, '', searches)
  return (
    <TopicList title={t('recentFindings')} subject={t('instrument')} of={found}>
      {hasEarlierBlocks() && (
        <button type="button" onClick={() => setSearches(searches + 1)}>
          {t('searchEarlier')}
        </button>
      )}
    </TopicList>
  )
}

/** What needs this organization's attention. */
function Topics({ live, status }: Properties) {
  const instruments = useRecounted(countInstruments, 'instruments')
  const fuel = useRecounted(() => searchFuel(false), 'fuel')
  const types = useRecounted(withdrawnTypes, 'types')
  const findings = useRecounted(recentFindings, 'findings')
  const { isGood, text } = healthOf(live, status)
  const isQuiet = status.advice === undefined && status.silentMembers.length === 0
  return (
    <>
      <h1>{t('attentionOf', { organization: nameOf(status.organization) })}</h1>
      <PendingChanges status={status} />
      <div class="topics">
        <Topic title={t('awaitedVotes')} href="#/governance" of={{ data: awaitedVotes(status) }} />
        {(['suspect', 'failed'] as const).map((kind) => (
          <Topic key={kind} title={FUEL_TITLES[kind]} href={`#/home/${kind}`} of={partOf(fuel, (it) => it[kind])} />
        ))}
        {INSTRUMENT_TOPICS.map((kind) => (
          <Topic
            key={kind}
            title={t(`topic-${kind}`)}
            href={listAddress(kind, instruments.data?.month)}
            of={partOf(instruments, ({ topics }) => topics[kind])}
          />
        ))}
        <Topic title={t('withdrawnTypes')} href="#/instruments/approvals?status=withdrawn" of={types} />
        <Topic title={t('recentFindings')} href="#/home/findings" of={findings} />
      </div>
      {instruments.data && <p class="note">{t('countedAt', { time: formatTime(instruments.data.timeMs) })}</p>}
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
