import type { BlockEvent, NodeStatus } from '../../../src/node/api/responses.ts'
import type { OperatedReplica } from '../../../src/protocol/types/index.ts'
import { formatAge, formatAgo, formatBytes, formatNumber } from '../format.ts'
import { nameOf } from '../names.ts'
import { t } from '../texts.ts'

const MINUTE_MS = 60_000

/** The state of the network and of this replica in numbers. */
export function Figures(properties: {
  readonly status: NodeStatus
  readonly blocks: readonly BlockEvent[]
  readonly members: readonly OperatedReplica[]
}) {
  const { status, blocks, members } = properties
  const { clockAheadMs: aheadMs, diskFreeBytes, keySinceMs, latencyMs, observer, view, viewSinceMs } = status
  const nowMs = Date.now()
  const recent = blocks.filter(({ timeMs }) => nowMs - timeMs <= MINUTE_MS)
  const count = recent.reduce((sum, { transactions }) => sum + transactions.length, 0)
  const leader = nameOf(members.find(({ replica }) => replica === status.leader)?.organization ?? String(status.leader))
  return (
    <dl class="figures">
      <Figure term={t('height')} value={formatNumber(status.finalized)} />
      {observer === undefined ? null : (
        <Figure term={t('lag')} value={observer.lagMs === undefined ? '–' : `${formatNumber(observer.lagMs)} ms`} />
      )}
      <Figure term={t('lastBlock')} value={blocks[0] === undefined ? '–' : formatAgo(blocks[0].timeMs, nowMs)} />
      <Figure term={t('rate')} value={formatNumber(count / 60)} note={t('rateNote')} />
      <Figure term={t('leader')} value={leader} note={`${t('regency')} ${status.regency}`} />
      <Figure
        term={t('roundTrip')}
        value={`${formatNumber(status.roundTripMs)} ms`}
        note={t(aheadMs < 0 ? 'clockBehind' : 'clockAhead', { ms: formatNumber(Math.abs(aheadMs)) })}
      />
      <Figure term={t('waiting')} value={formatNumber(status.waiting + (status.queued ?? 0))} />
      <Figure
        term={t('latency')}
        value={latencyMs === undefined ? '–' : `${formatNumber(latencyMs.p50)} ms`}
        note={latencyMs === undefined ? t('latencyNone') : t('latencyNote', { ms: formatNumber(latencyMs.p99) })}
      />
      {diskFreeBytes === undefined ? null : <Figure term={t('diskFree')} value={formatBytes(diskFreeBytes)} />}
      <Figure term={t('view')} value={formatNumber(view)} note={sinceNote(viewSinceMs, nowMs)} />
      {keySinceMs === undefined || observer !== undefined ? null : (
        <Figure term={t('votingKey')} value={formatAge(keySinceMs, nowMs)} />
      )}
    </dl>
  )
}

export function Figure({
  term,
  value,
  note,
}: {
  readonly term: string
  readonly value: string
  readonly note?: string
}) {
  return (
    <div>
      <dt>{term}</dt>
      <dd>
        {value}
        {note === undefined ? null : <small>{note}</small>}
      </dd>
    </div>
  )
}

const sinceNote = (sinceMs: number | undefined, nowMs: number): string =>
  sinceMs === undefined ? '' : t('began', { ago: formatAgo(sinceMs, nowMs) })
