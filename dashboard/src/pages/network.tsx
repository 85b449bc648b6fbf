import type { BlockEvent, NodeStatus } from '../../../src/node/api/responses.ts'
import type { OperatedReplica } from '../../../src/protocol/types/index.ts'
import type { AbstainingMember } from '../../../src/replica/common/status-types.ts'
import type { ObserverSummary } from '../../../src/replica/ordering/observer-status.ts'
import { adviceKey } from '../advice.ts'
import { isoTime } from '../csv.ts'
import { formatNumber, formatTime } from '../format.ts'
import { type Live, useData } from '../live.ts'
import { nameOf } from '../names.ts'
import { ArchiveTable, StoppedArchives, useArchives } from '../parts/archives.tsx'
import { Card } from '../parts/card.tsx'
import { Count } from '../parts/cells.tsx'
import { Chart } from '../parts/chart.tsx'
import { Fields } from '../parts/fields.tsx'
import { Figures } from '../parts/figures.tsx'
import { healthOf, isAway, membersOf } from '../parts/health.ts'
import { WholeHistory } from '../parts/history.tsx'
import { LeaderChanges } from '../parts/leader-changes.tsx'
import { Mark } from '../parts/mark.tsx'
import { Organization } from '../parts/organization.tsx'
import { PendingChanges } from '../parts/pending-changes.tsx'
import { RoundTrips } from '../parts/round-trips.tsx'
import { Services } from '../parts/services.tsx'
import { Signatures } from '../parts/signatures.tsx'
import { type Column, Table } from '../parts/table.tsx'
import { get } from '../replica.ts'
import { type TextKey, t } from '../texts.ts'

const CHART_SECONDS = 120

export function NetworkPage({ live }: { readonly live: Live }) {
  const { status, blocks, isReachable } = live
  const archives = useArchives(status)
  if (status === undefined) return <p class="note">{t(isReachable ? 'loading' : 'unreachable')}</p>
  const members = membersOf(status)
  return (
    <>
      {isReachable ? <Headline live={live} status={status} /> : null}
      <PendingChanges status={status} />
      <StoppedArchives of={archives} />
      <Services of={status} />
      <Figures status={status} blocks={blocks} members={members} />
      <Card title={t('rate')}>
        <Throughput blocks={blocks} />
      </Card>
      <Card title={t('replicas')} note={t('replicasNote', { ...status, organization: nameOf(status.organization) })}>
        <Replicas status={status} members={members} isKnown={isReachable} />
      </Card>
      <Observers status={status} />
      {status.history && <WholeHistory of={status.history} />}
      {members.length < 2 ? null : (
        <Card
          title={t('roundTrips')}
          note={t('roundTripsNote', {
            organization: status.observer === undefined ? nameOf(status.organization) : status.replica,
          })}
        >
          <RoundTrips status={status} members={members} />
        </Card>
      )}
      <Card title={t('signatures')} note={t('signaturesNote', { needed: status.votesNeeded })}>
        <Signatures members={members} blocks={blocks} />
      </Card>
      <ArchiveTable of={archives} />
      <LeaderChanges changes={status.leaderChanges} members={members} />
      <Evidence />
      <Build status={status} />
    </>
  )
}

/** One sentence on whether the network works, and what to do if it does not. */
function Headline({ live, status }: { readonly live: Live; readonly status: NodeStatus }) {
  const { observer } = status
  const { isGood, isAtRisk, text } = healthOf(live, status)
  const halted = status.services?.find(({ state }) => state === 'halted')
  const trouble = isGood && halted !== undefined ? t('serviceHasHalted', { log: halted.log }) : undefined
  return (
    <div class={`headline ${isGood && trouble === undefined ? (isAtRisk ? 'warning' : 'good') : 'bad'}`} role="status">
      <h1>{trouble ?? text}</h1>
      {observer === undefined ? null : (
        <p>{t('isObserver', { ...status, organization: nameOf(status.organization) })}</p>
      )}
      {observer?.forwardingProblem === undefined ? null : (
        <p>{t('notForwarding', { problem: observer.forwardingProblem })}</p>
      )}
      {status.silentMembers.map((member) => (
        <p key={member.replica}>{`${nameOf(member.organization)} ${silenceText(status, member)}.`}</p>
      ))}
      {status.missingLinks?.map(({ replica, organization, unheard }) => (
        <p key={`link ${replica}`}>
          {t('missingLink', {
            organization: nameOf(organization),
            peers: unheard.map((peer) => nameOf(peer.organization)).join(', '),
          })}
        </p>
      ))}
      {status.blockTimeAheadMs === undefined ? null : <p>{t('blockTimeAhead', { time: isoTime(status.timeMs) })}</p>}
      <Advice {...status} />
    </div>
  )
}

/** The replica words its advice in English. The page translates it if it can tell the cause. */
function Advice(status: NodeStatus) {
  if (status.advice === undefined) return null
  const key = adviceKey(status)
  const reported = <span lang="en">{status.advice}</span>
  if (key === undefined)
    return (
      <p>
        {t('replicaAdvises')} {reported}
      </p>
    )
  return (
    <>
      <p>{t(key)}</p>
      <details class="plain">
        <summary>{t('replicaAdvises')}</summary>
        {reported}
      </details>
    </>
  )
}

/** A chart of transactions per second over the last few minutes. */
function Throughput({ blocks }: { readonly blocks: readonly BlockEvent[] }) {
  const counts = new Map<number, number>()
  for (const { timeMs, transactions } of blocks) {
    const second = Math.floor(timeMs / 1_000)
    counts.set(second, (counts.get(second) ?? 0) + transactions.length)
  }
  const end = Math.floor(Date.now() / 1_000)
  const start = Math.max(end - CHART_SECONDS, Math.min(end, ...counts.keys()))
  // The current second is not over yet.
  const seconds = Array.from({ length: end - start }, (_, i) => start + i)
  const values = seconds.map((second) => counts.get(second) ?? 0)
  return (
    <Chart
      kind="rate"
      label={`${t('rate')}: ${values.at(-1) ?? 0}`}
      timesMs={seconds.map((second) => second * 1_000)}
      values={values}
    />
  )
}

const REASONS: Readonly<Record<string, TextKey>> = {
  barred: 'barred',
  'disk-hung': 'diskHung',
  lost: 'lost',
  'other-network': 'otherNetwork',
}

function silenceText({ peers }: NodeStatus, { replica, why, until }: AbstainingMember, timeText = formatTime): string {
  if (why === 'away') {
    const silentForMs = peers.find((peer) => peer.replica === replica)?.silentForMs
    return silentForMs === undefined ? t('neverHeard') : t('away', { time: timeText(Date.now() - silentForMs) })
  }
  const reason = t(REASONS[why] ?? 'abstains')
  return until === undefined ? reason : `${reason} ${t('untilHeight', { height: until })}`
}

function Replicas(properties: {
  readonly status: NodeStatus
  readonly members: readonly OperatedReplica[]
  readonly isKnown: boolean
}) {
  const { status, members, isKnown } = properties
  const peerOf = ({ replica }: OperatedReplica) => status.peers.find((peer) => peer.replica === replica)
  const msOf = (member: OperatedReplica) =>
    isKnown && !isAway(status, member.replica) ? peerOf(member)?.roundTripMs : undefined
  const columns: readonly Column<OperatedReplica>[] = [
    {
      title: t('organization'),
      cell: ({ organization }) => (
        <strong>
          <Organization id={organization} />
        </strong>
      ),
    },
    {
      title: t('state'),
      cell: (member) => (isKnown ? <Voting status={status} member={member} /> : <Mark>{t('unknown')}</Mark>),
      csv: (member) => ({ [t('state')]: isKnown ? savedState(status, member) : t('unknown') }),
    },
    { title: t('height'), cell: (member) => <Count of={(peerOf(member) ?? status).finalized ?? 0} /> },
    {
      title: t('roundTrip'),
      cell: (member) => (peerOf(member) === undefined ? t('thisReplica') : roundTripText(msOf(member))),
      csv: (member) => ({ [`${t('roundTrip')} (ms)`]: msOf(member) }),
    },
    { title: t('release'), cell: (member) => (peerOf(member) ?? status).release ?? '–' },
  ]
  return <Table label={t('replicas')} rows={members} keyOf={({ replica }) => replica} columns={columns} />
}

const OBSERVERS: readonly Column<ObserverSummary>[] = [
  {
    title: t('organization'),
    cell: ({ organization }) => (
      <strong>
        <Organization id={organization} />
      </strong>
    ),
  },
  { title: t('replica'), cell: ({ replica }) => String(replica) },
  {
    title: t('state'),
    cell: ({ connected }) => <Mark isGood={connected}>{t(connected ? 'connected' : 'notConnected')}</Mark>,
  },
  { title: t('height'), cell: ({ finalized }) => (finalized === undefined ? '–' : <Count of={finalized} />) },
]

/** Lists the observers. They connect only to voters, so only a voter can report their state. */
function Observers({ status: { observer, observers = [] } }: { readonly status: NodeStatus }) {
  if (observer !== undefined || observers.length === 0) return null
  return (
    <Card title={t('observers')} note={t('observersNote')}>
      <Table label={t('observers')} rows={observers} keyOf={({ replica }) => replica} columns={OBSERVERS} />
    </Card>
  )
}

function Voting({ status, member }: { readonly status: NodeStatus; readonly member: OperatedReplica }) {
  const silent = status.silentMembers.find(({ replica }) => replica === member.replica)
  return (
    <Mark isGood={silent === undefined}>
      {silent === undefined ? votingText(status, member) : silenceText(status, silent)}
    </Mark>
  )
}

const votingText = ({ relayed = [] }: NodeStatus, member: OperatedReplica): string =>
  t(relayed.some(({ replica }) => replica === member.replica) ? 'votesThroughRelay' : 'votes')

function savedState(status: NodeStatus, member: OperatedReplica): string {
  const silent = status.silentMembers.find(({ replica }) => replica === member.replica)
  return silent === undefined ? votingText(status, member) : silenceText(status, silent, isoTime)
}

const roundTripText = (ms: number | undefined): string => (ms === undefined ? '–' : `${formatNumber(ms)} ms`)

function Build({ status: { build, release } }: { readonly status: NodeStatus }) {
  const code = (text?: string) => (text === undefined ? t('unknown') : <code>{text}</code>)
  return (
    <Card title={t('build')} note={t('buildNote')}>
      <Fields
        of={[
          [t('release'), release],
          [t('buildHash'), code(build?.hash)],
          [t('commit'), code(build?.commit)],
        ]}
      />
    </Card>
  )
}

interface Evidenced {
  readonly evidence: readonly { readonly replica: number; readonly reason: string }[]
}

function Evidence() {
  const { data } = useData(() => get<Evidenced>('evidence'), '')
  if (data === undefined || data.evidence.length === 0) return null
  return (
    <Card title={t('evidence')}>
      <ul>
        {data.evidence.map(({ replica, reason }) => (
          <li key={`${replica} ${reason}`}>{t('evidenceText', { replica, reason })}</li>
        ))}
      </ul>
    </Card>
  )
}
