import { expect, it } from 'vitest'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { systemClock } from '../../../src/node/machine/system-clock.ts'
import { decodeFrame, encodeFrame } from '../../../src/protocol/codec/frame.ts'
import type { Status } from '../../../src/protocol/codec/peer-status.ts'
import type { Ledger } from '../../../src/protocol/ports.ts'
import { type HeightRanges, heightsFrom, union } from '../../../src/protocol/types/index.ts'
import { contextOf } from '../../../src/replica/index.ts'
import { PeerStatuses } from '../../../src/replica/peering/peer-statuses.ts'
import { HistoryWatch } from '../../../src/replica/sync/history/history-watch.ts'
import { silent, statusOf, testGenesis } from '../../support/in-process.ts'

const genesis = testGenesis(4)

function watchOf(self: number, tip: number, statuses: Record<number, Status>, held: HeightRanges = heightsFrom(1)) {
  const peers = new PeerStatuses()
  for (const [id, status] of Object.entries(statuses)) peers.note(Number(id), status, systemClock.monotonicMs())
  const oldest = () => held.at(-1)?.from
  const ledger = {
    damaged: () => [],
    floor: () => 1,
    held: () => held,
    oldest,
    tip: () => ({ header: { height: tip } }),
  } as Ledger
  return new HistoryWatch({
    context: contextOf(genesis, { id: self, organization: `org${self}` }, nativeSuite),
    backfill: { state: undefined },
    clock: systemClock,
    isFull: true,
    ledger,
    logger: silent,
    peering: { peers },
    pruneWait: { status: () => undefined },
    ordering: { roles: { observers: new Map(), onlyReads: () => false } },
  })
}

const whole = statusOf({ final: 50 })
const pruned = statusOf({ final: 50, oldest: 30 })
const farAhead = statusOf({ final: 5_000, oldest: 2 })

it.each<[string, number, number, Record<number, Status>, number[]]>([
  ['includes replicas without gaps', 0, 50, { 1: whole, 2: pruned }, [0, 1]],
  ['excludes a replica if f + 1 peers have pruned its next block', 0, 10, { 1: pruned, 2: pruned, 3: whole }, [3]],
  ['includes a replica if only one peer is far ahead of it', 0, 50, { 1: farAhead }, [0]],
  ['excludes a replica that is far behind the voters of a later view', 9, 50, { 7: farAhead, 8: farAhead }, []],
  ['excludes a new replica that has received no peer status', 9, 0, {}, []],
])('the list of replicas that hold the whole history %s', (_, self, tip, statuses, holders) => {
  const status = watchOf(self, tip, statuses).status()
  expect(status.holders.map(({ replica }) => replica)).toEqual(holders)
})

it('a replica reports at most 16 gaps to its peers, and never claims a block that it lacks', () => {
  const held = Array.from({ length: 20 }, (_, i) => heightsFrom(2 * i + 2, 2 * i + 2)).reduce(union, heightsFrom(42))
  const history = watchOf(0, 50, {}, held).claim()
  expect([history.gaps.length, history.gaps.at(-1)]).toEqual([16, { from: 31, to: 41 }])
  const sent = (gaps: HeightRanges) =>
    decodeFrame(
      nativeSuite.sha256,
      encodeFrame({ kind: 'status', status: { ...whole, history: { ...history, gaps } } }),
    )
  expect(sent(history.gaps)).toMatchObject({ status: { history } })
  expect([sent(history.gaps.toReversed()), sent([...history.gaps, { from: 45, to: 45 }])]).toEqual([
    undefined,
    undefined,
  ])
})
