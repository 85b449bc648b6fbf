import { afterEach, expect, it, vi } from 'vitest'
import { GuardedClock } from '../../../src/replica/host/guarded-clock.ts'
import { Replica } from '../../../src/replica/index.ts'
import { KeyAnnouncer } from '../../../src/replica/intake/governance/key-announcer.ts'
import { FATES } from '../../../src/sim/clients/operators.ts'
import { type Fault, type FaultKind, ROUTINE_KINDS, type Round } from '../../../src/sim/faults/fault.ts'
import { GOOD_LINK } from '../../../src/sim/network.ts'
import { makePlan } from '../../../src/sim/search/plan.ts'
import { runSeed } from '../../../src/sim/search/run-seed.ts'

const fault = (kind: FaultKind, at: number, until: number, target = 0, parameters = {}): Fault => ({
  kind,
  at,
  until,
  targets: [target],
  parameters,
})
const proposal = (fate: (typeof FATES)[number], at = 1_000) =>
  fault('proposal', at, at + 1, 0, { fate: FATES.indexOf(fate) })

async function run(faults: readonly Fault[], more: Partial<Round> = {}) {
  const rounds = [{ lastsMs: Math.max(1_000, ...faults.map(({ until }) => until)), restMs: 0, faults, ...more }]
  return (await runSeed(1, 1, { n: 4, link: GOOD_LINK, parameters: { window: 2 }, rounds })).result
}

afterEach(() => vi.restoreAllMocks())

const RESTORES = [proposal('withdrawn'), fault('restore', 0, 10_000, 2), fault('restore', 0, 30_000, 3)]

it('V3: two replicas that are restored in turn, after a withdrawn proposal, vote in the next view', async () => {
  const { violations, counts } = await run(RESTORES)
  expect(violations).toEqual([])
  const names = ['operators.restores', 'operators.proposals.withdrawn', 'operators.key-rotations', 'next-views-checked']
  expect(names.map((name) => counts.get(name))).toEqual([2, 1, undefined, 1])
})

it('a voter that keeps a lost key announced is a violation', async () => {
  const { check } = KeyAnnouncer.prototype
  const ofFirstStarts = new Set<KeyAnnouncer>()
  vi.spyOn(KeyAnnouncer.prototype, 'check').mockImplementation(function (this: KeyAnnouncer) {
    if (ofFirstStarts.size < 4) ofFirstStarts.add(this)
    if (ofFirstStarts.has(this)) check.call(this)
  })
  const { violations } = await run(RESTORES.slice(0, 2))
  expect(violations).toMatchObject([{ kind: 'voter-lost', replica: 2 }])
})

it('a replica whose announced key comes into use while it is down gets a new key, and counts as faulty until then', async () => {
  const faults = [proposal('expired'), fault('kill', 6_000, 30_001, 2), proposal('new-view', 7_000)]
  const { violations, counts } = await run([...faults, fault('restore', 0, 30_000, 2), fault('restore', 0, 33_000, 3)])
  expect(violations).toEqual([])
  expect(['operators.restores', 'operators.key-rotations'].map((name) => counts.get(name))).toEqual([1, 1])
})

it('V3: three organizations that rotate their keys at the same time all keep voting', async () => {
  const { violations, counts } = await run([0, 1, 2].map((id) => fault('key-rotation', 1_000 + 3_000 * id, 9_000, id)))
  expect([violations, counts.get('operators.key-rotations')]).toEqual([[], 3])
})

it('a block that is dated by a wrong time server is a violation', async () => {
  const faults = [fault('time-server', 3_000, 7_000, 0, { errorMs: 200_000_000 })]
  expect((await run(faults)).violations).toEqual([])
  // Without a jump to hide, the guard passes the machine's time through.
  vi.spyOn(GuardedClock.prototype, 'jump', 'get').mockReturnValue(undefined)
  expect((await run(faults)).violations[0]?.kind).toBe('misdated')
})

it('T4: a voter behind a bridged link must report a quorum', async () => {
  const { violations, counts } = await run([], { bridged: { first: 1 } })
  expect([violations, counts.get('bridges-checked')]).toEqual([[], 1])
  vi.spyOn(Replica.prototype, 'network').mockReturnValue({ quorum: 'forming', voting: 2, needed: 3, silent: [] })
  expect((await run([], { bridged: { first: 1 } })).violations[0]?.kind).toBe('false-alarm')
})

it('the plans of the routine scenario have every routine event, and every fate of a proposal', () => {
  const rounds = [1, 2, 3, 4].flatMap((seed) => makePlan(seed, 0.25, { dense: true, scenario: 'routine' }).rounds)
  const faults = rounds.flatMap((round) => round.faults)
  expect(faults.map(({ kind }) => kind)).toEqual(expect.arrayContaining([...ROUTINE_KINDS]))
  expect(new Set(faults.flatMap(({ parameters }) => parameters.fate ?? [])).size).toBe(FATES.length)
  expect(rounds.some(({ bridged }) => bridged !== undefined)).toBe(true)
})
