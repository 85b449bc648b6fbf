import { Registry } from 'prom-client'
import { expect, it } from 'vitest'
import { historyLines } from '../../src/cli/status/history-text.ts'
import { historyGauges } from '../../src/node/api/history-metrics.ts'
import type { ApiModules } from '../../src/node/api/modules.ts'
import type { HistoryStatus } from '../../src/replica/index.ts'
import { historyWarning } from '../../src/replica/sync/history/history-watch.ts'

const [nmi, lab] = [
  { replica: 0, organization: 'nmi' },
  { replica: 1, organization: 'lab' },
] as const

const pruning: HistoryStatus = {
  full: false,
  gaps: [{ from: 1, to: 40 }],
  holders: [],
  needed: 2,
  warning: 'None.',
  pruneWait: { sinceMs: 0, untilMs: 86_400_000, isOver: false, replicas: [{ ...lab, needs: 41 }] },
}
const filling: HistoryStatus = {
  full: true,
  gaps: [
    { from: 4, to: 4 },
    { from: 9, to: 20 },
  ],
  backfill: 'no-source',
  holders: [{ replica: 2, organization: 'maker' }],
  needed: 2,
  warning: 'Only one.',
}

it('the status lists the replicas that hold the whole history, and the blocks that each replica lacks', () => {
  expect(historyLines([{ ...nmi, history: pruning }, { ...lab, history: filling }, nmi])).toEqual([
    'whole history claimed by: maker',
    'replica 0 of nmi lacks blocks 1 to 40; it prunes old blocks',
    expect.stringMatching(/^replica 0 of nmi delays pruning for replica 1 of lab \(from block 41\), until 1970-01-02/),
    'replica 1 of lab lacks blocks 4, 9 to 20; no connected voter supplies them',
    'warning: Only one.',
  ])
  expect(historyLines([nmi])).toEqual([])
})

it('the metrics show which replicas hold the whole history, and how many blocks are missing', async () => {
  const registry = new Registry()
  const history = { ...filling, pruneWait: pruning.pruneWait }
  historyGauges(registry, { replica: { status: () => ({ history }) } } as unknown as ApiModules)
  expect((await registry.metrics()).split('\n').filter((line) => line.startsWith('etalon'))).toEqual([
    'etalon_history_holder{replica="2",organization="maker"} 1',
    'etalon_history_at_risk 1',
    'etalon_history_missing_blocks 13',
    'etalon_history_backfill{state="no-source"} 1',
    'etalon_history_awaited_height{replica="1",organization="lab"} 41',
  ])
})

it.each([
  ['a sole replica', [nmi], 1, 1, undefined],
  ['a sole replica that has pruned', [], 1, 1, /^No reachable replica/],
  ['one copy among two replicas', [nmi], 1, 2, /^Only one reachable replica \(nmi\)/],
  ['a voter and its observer', [nmi, { ...nmi, replica: 9 }], 1, 2, undefined],
  ['two copies in one of four organizations', [nmi, { ...nmi, replica: 9 }], 2, 5, /only by nmi, but at least 2/],
  ['f + 1 organizations', [nmi, lab], 2, 4, undefined],
])('the status warns only if there are too few copies of the history: %s', (_, holders, needed, replicas, warning) => {
  expect(historyWarning(holders, needed, replicas)).toEqual(warning && expect.stringMatching(warning))
})
