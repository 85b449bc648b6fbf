import { describe, expect, it } from 'vitest'
import { faultyOf } from '../../../../src/apps/benchmark/behaviours.ts'
import { overloadWarnings } from '../../../../src/apps/benchmark/capacity.ts'
import { FaultRunner } from '../../../../src/apps/benchmark/fault-runner.ts'
import { scheduleOf } from '../../../../src/apps/benchmark/fault-schedule.ts'
import { runOf } from '../../../../src/apps/benchmark/results.ts'
import { canFinish } from '../../../../src/apps/benchmark/sweep.ts'
import { plotsOf } from '../../../../src/apps/benchmark/sweep-plots.ts'
import { checkFaults, readBehaviours, readFaults } from '../../../../src/cli/commands/bench/faults.ts'
import { hasPassed, remarksOn } from '../../../../src/cli/commands/bench/remarks.ts'
import { leaderOf } from '../../../../src/consensus/quorum.ts'
import { CALM, histogram, load, SETTINGS } from '../observed.ts'

function run(settings, generator, usage = {}, more = {}) {
  const usages = [{ cpuMicros: 30_000, verifyMicros: 50, rssMiB: 100, faultyMicros: 0, faultActions: 0, ...usage }]
  return runOf(
    { ...SETTINGS, ...settings },
    { loads: [generator], usages, blocks: 10, divergent: 0, ...CALM, ...more },
    {},
  )
}

describe('Byzantine replicas', () => {
  it.each([4, 7, 10])('are the first f leaders in a network of %i replicas', (n) => {
    const view = { replicas: Array.from({ length: n }, (_, id) => ({ id })) }
    const leaders = Array.from({ length: (n - 1) / 3 }, (_, i) => leaderOf(view, i + 1))
    expect(faultyOf(n)).toEqual(leaders)
  })

  it('count toward the f tolerated faults when deciding whether a run can finish', () => {
    const can = (settings) => canFinish({ ...SETTINGS, byzantine: 'silent', ...settings })
    expect([can({}), can({ replicas: 7 }), can({ replicas: 7, dead: 1 }), can({ replicas: 3 })]).toEqual([
      true,
      true,
      false,
      false,
    ])
  })

  it('must use one of the known attack names', () => {
    expect(readBehaviours('none, flood,none')).toEqual(['none', 'flood'])
    expect(() => readBehaviours('silent,')).toThrow('invalid --byzantine ""')
  })

  it('make the run fail if they never misbehave, except in the control run without an attack', () => {
    const idle = run({ byzantine: 'withhold' }, load(100, 5))
    expect([hasPassed(idle), remarksOn(idle)]).toEqual([
      false,
      ['the faulty replicas NEVER misbehaved', '100 % served', 'longest stall 7 ms'],
    ])
    expect(hasPassed(run({ byzantine: 'withhold' }, load(100, 5), { faultActions: 1 }))).toBe(true)
    expect(hasPassed(run({ byzantine: 'none' }, load(100, 5)))).toBe(true)
  })

  it('have their CPU time reported separately from that of correct replicas', () => {
    const { figures } = run({ byzantine: 'flood' }, load(100, 5), { faultyMicros: 250_000 })
    expect(figures).toMatchObject({ faultyCorePercent: 25, cpuMicrosPerTxReplica: 100 })
  })
})

describe('the figures of a run', () => {
  it('give the share of transactions that the contract refused, and the reason', () => {
    const refused = run({}, load(100, 5, { refusedByContract: 50, contractRefusal: 'store/conflict: changed' }))
    expect(refused.figures).toMatchObject({ tps: 100, txPerBlock: 10, refusedByContract: 0.5, refused: 0 })
    expect(remarksOn(refused)).toEqual(['the contract refused 50 % (store/conflict: changed)'])
  })

  it('report the bytes sent by the leader and by the average follower', () => {
    const bytesSent = [9_000, 1_000, 3_000].map((bytes, i) => ({ leads: i === 0, bytes }))
    expect(run({}, load(100, 5), {}, { bytesSent }).figures).toMatchObject({
      bytesPerTxLeader: 90,
      bytesPerTxFollower: 20,
    })
  })

  it('report queries separately, even in a run without transactions', () => {
    const asked = run({}, load(0, 5, { queries: 30, queriesFailed: 0, queryLatencies: histogram(2, 30) }))
    expect(asked.figures).toMatchObject({ tps: 0, p50Ms: null, queriesPerSecond: 30, queryP50Ms: 2 })
    expect(hasPassed(asked)).toBe(true)
  })
})

describe('a schedule of faults', () => {
  it('is sorted by time, and converted to a canonical string that can be parsed again', () => {
    const text = readFaults(['restart:2@1m', 'partition:0,1@4500ms-9s', 'kill:2@4s', 'heal@30s'], 90_000)
    expect(text).toBe('kill:2@4s partition:0+1@4.5s-9s heal@30s restart:2@60s')
    expect(scheduleOf(text)[1]).toEqual({ kind: 'partition', replicas: [0, 1], atMs: 4_500, untilMs: 9_000 })
  })

  it.each([
    'kill@4s',
    'kill:2',
    'kill:2@4s-5s',
    'heal:1@4s',
    'partition:0@4s-4s',
    'freeze:0@4s',
    'kill:2@10s',
    'partition:0@4s-11s',
  ])('refuses the invalid fault %s', (text) => {
    expect(() => readFaults([text], 10_000)).toThrow(/^(invalid )?--fault /)
  })

  it.each([
    [{ faults: 'kill:4@1s' }, 'names no correct replica'],
    [{ faults: 'kill:3@1s', dead: 1 }, 'names no correct replica'],
    [{ faults: 'restart:1@1s', byzantine: 'silent' }, 'names no correct replica'],
    [{ faults: 'kill:2@1s kill:2@2s' }, 'is down'],
    [{ faults: 'kill:0+1+2+3@1s' }, 'no replica would be running'],
  ])('is refused if it cannot be carried out with the settings %j', (settings, cause) => {
    expect(() => checkFaults({ ...SETTINGS, ...settings })).toThrow(cause)
  })

  /** Replica 2 lags for a number of looks at it. */
  async function strike(faults: string, forMs: number, laggingLooks: number) {
    const calls = []
    let looks = 0
    const call = async (method: string, argument) => {
      if (method === 'counters') return { transactions: 100 * looks }
      if (method === 'status')
        return { votes: true, regency: 1, finalized: argument === '2' && looks++ < laggingLooks ? 1 : 9 }
      return void calls.push(`${method} ${JSON.stringify(argument)}`)
    }
    const replicas = [0, 1, 2, 3].map((id) => ({ id, url: `${id}`, host: { call } }))
    const alive = setInterval(() => undefined, 1_000)
    const report = await new FaultRunner(replicas, [{ call }], forMs).run(scheduleOf(faults))
    clearInterval(alive)
    return { calls, ...report }
  }

  it('records when a restarted replica has caught up, and marks that time on the timeline', async () => {
    const { calls, ...report } = await strike('kill:2@0s restart:2@0.01s', 2_000, 1)
    expect(calls).toEqual(['kill 2', 'restart 2', 'partition []'])
    expect(report.catchUps).toMatchObject([{ replica: 2, rates: [expect.anything()] }])
    const struck = run({ faults: 'kill:2@0s' }, load(100, 5), {}, report)
    expect(struck.figures.catchUpMs).toBeGreaterThan(900)
    const [[, plot]] = plotsOf([struck])
    expect(plot.events.map(({ text }) => text)).toEqual(['kill 2', 'restart 2', '2 votes again'])
  })

  it('heals overlapping partitions independently, and reports a replica that never caught up', async () => {
    const { calls, ...report } = await strike('partition:2@0s-0.1s partition:0+1@0.05s', 700, 99)
    expect(calls).toEqual(['partition [[2]]', 'partition [[2],[0,1]]', 'partition [[0,1]]', 'partition []'])
    expect(remarksOn(run({}, load(100, 5), {}, report))).toEqual(['a replica did not catch up'])
  })
})

it('the benchmark warns if there are more replicas and observers than the machine can handle', async () => {
  const warningsFor = (settings) => overloadWarnings([{ ...SETTINGS, ...settings }], { replicas: [{}], load: [{}] })
  expect(await warningsFor({})).toEqual([])
  expect(await warningsFor({ replicas: 100, observers: 90_000, dead: 1 })).toEqual([
    expect.stringMatching(
      /^this machine \(\d+ cores?, \d+ GiB\) can handle about \d+ replicas, and may stop responding with 90099$/,
    ),
  ])
})
