import { afterEach, expect, it, vi } from 'vitest'
import { ReplicaCore } from '../../../src/consensus/index.ts'
import type { Fault } from '../../../src/sim/faults/fault.ts'
import { GOOD_LINK } from '../../../src/sim/network.ts'
import { runSeed } from '../../../src/sim/search/run-seed.ts'

afterEach(() => vi.restoreAllMocks())

const faults: Fault[] = [
  { kind: 'ambush', at: 0, until: 5_000, targets: [0], parameters: { accept: 0, holdMs: 100 } },
  { kind: 'restart', at: 9_000, until: 9_500, targets: [2], parameters: {} },
  { kind: 'lost-disk', at: 12_000, until: 12_500, targets: [3], parameters: {} },
]

async function run() {
  const rounds = [{ lastsMs: 15_000, restMs: 0, faults }]
  return (await runSeed(1, 1, { n: 4, link: GOOD_LINK, logBytesMax: 4_096, rounds })).result
}

/** Plants a bug by changing the effects of every core. */
function plant(change: (effect) => object | object[]): void {
  const { step } = ReplicaCore.prototype
  vi.spyOn(ReplicaCore.prototype, 'step').mockImplementation(function (this: ReplicaCore, input, now) {
    return step.call(this, input, now).flatMap(change)
  })
}

const withoutRecord = (kind: string) => (effect) => (effect.record?.kind === kind ? [] : effect)
const withMessage = (kind: string, changes: object) => (effect) =>
  effect.kind === 'send' && effect.message.kind === kind
    ? { ...effect, message: { ...effect.message, ...changes } }
    : effect

it('correct replicas take only steps that the specification allows', async () => {
  const { violations, counts } = await run()
  expect(violations).toEqual([])
  const votes = ['write', 'send WRITE', 'log ACCEPT', 'send ACCEPT']
  const changes = ['log STOP', 'send STOP', 'install a regency', 'promise', 'send STOPDATA']
  for (const action of [...votes, ...changes, 'log the mark', 'answer', 'conclude'])
    expect(counts.get(`spec.${action}`), action).toBeGreaterThan(0)
})

it.each([
  ['D3: the regency is synced', withoutRecord('regency')],
  ['N5: it has logged this height', withoutRecord('accept')],
  ['T2: the request is synced', withoutRecord('stop')],
  ['N2: the height is in the window', withMessage('write', { height: 99 })],
  ['R4: it names its accepted locks', withMessage('stop-data', { locks: [] })],
  [
    'D3: it reports its final height',
    (effect) => (effect.kind === 'send-status' ? { ...effect, status: { ...effect.status, final: 0 } } : effect),
  ],
])('the conformance check reports a step that breaks the guard "%s", and names that guard', async (rule, bug) => {
  plant(bug)
  expect((await run()).violations[0]).toMatchObject({ kind: 'nonconforming', detail: expect.stringContaining(rule) })
})

it('D5: the conformance check reports a compaction that drops the regency', async () => {
  const { durableRecords } = ReplicaCore.prototype
  vi.spyOn(ReplicaCore.prototype, 'durableRecords').mockImplementation(function (this: ReplicaCore) {
    return durableRecords.call(this).filter(({ kind }) => kind !== 'regency')
  })
  expect((await run()).violations[0]?.detail).toMatch(/^D5: a compaction has dropped regency \d+ from the log$/)
})
