import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { Runtime } from '../../../src/contracts/index.ts'
import { InProcessNetwork, until } from '../../support/in-process.ts'
import { OTHER_RELEASE_KEY, otherRelease } from '../../support/other-release.ts'

/** Replicas on a release that executes differently (rules N8 and D3). */

let network: InProcessNetwork

beforeEach(async () => {
  network = await InProcessNetwork.start(4)
})

afterEach(() => network.close())

const status = (id: number) => network.get(id).replica.status()

type Release = (runtime: Runtime) => Runtime

async function restart(ids: readonly number[], how: 'stop' | 'crash', release?: Release): Promise<void> {
  for (const id of ids) {
    await network[how](id)
    await network.start(id, release === undefined ? {} : { release })
  }
}

const allVote = () => until(() => [0, 1, 2, 3].every((id) => status(id).silent === undefined), 'all replicas vote')

describe('when one of four replicas runs a different release,', () => {
  it('that replica halts, reports both header hashes and the first differing state key, and recovers on the correct release', async () => {
    await network.append(0, 'before')
    await until(() => status(3).finalized === 1, 'replica 3 is level')
    await restart([3], 'stop', otherRelease)
    await network.append(0, 'executed otherwise')
    await until(() => status(3).problem?.includes(OTHER_RELEASE_KEY) === true, 'replica 3 halts and compares')
    const height = 2
    await network.written([0])
    const { problem = '' } = status(3)
    expect(status(3).health).toBe('halted')
    expect(problem).toContain('replica/diverged: ')
    expect(problem).toMatch(/computed the header [0-9a-f]{64} for height 2/)
    expect(problem).toContain(network.get(0).ledger.header(height)?.hash)
    expect(problem).toContain('Install the same release as the other replicas')
    expect(network.get(3).ledger.tip().header.height).toBe(height - 1)

    await restart([3], 'stop')
    await network.written([0, 3])
    expect(network.get(3).ledger.header(height)).toEqual(network.get(0).ledger.header(height))
    await network.append(3, 'after')
    expect(status(3).health).toBe('running')
  })
})

describe('when two of four replicas run a different release', () => {
  it('every replica reports the first differing state key, and the status shows which replicas computed which header', async () => {
    await restart([2, 3], 'stop', otherRelease)
    await allVote()
    void network.append(0, 'executed otherwise')
    const advice = (id: number) => network.get(id).replica.network().advice ?? ''
    await until(() => [0, 1, 2, 3].every((id) => advice(id).includes(OTHER_RELEASE_KEY)), 'all have compared')
    const sides = () => status(0).headerConflict?.accepted.map(({ replicas }) => replicas.join()) ?? []
    await until(() => ['0,1', '2,3'].every((side) => sides().includes(side)), 'replica 0 knows all headers')
    const conflict = status(0).headerConflict
    expect(conflict).toMatchObject({ height: 1 })
    expect(conflict?.accepted.map(({ header }) => header)).toContain(conflict?.own)
    expect(advice(0)).toMatch(/^replica\/headers-differ: Replicas computed different headers for height 1: /)
    expect(advice(0)).toContain('(replicas 2, 3)')
  })

  it.each(['stop', 'crash'] as const)(
    'the network resumes automatically once both replicas %s and restart on the correct release',
    async (how) => {
      await restart([2, 3], 'stop', otherRelease)
      await allVote()
      const outcome = network.append(0, 'executed otherwise')
      await until(() => status(0).headersDiffer, 'the headers differ')
      await restart([2, 3], how)
      expect((await outcome).kind).toBe('final')
      await network.append(2, 'after')
      await until(() => [0, 1, 2, 3].every((id) => status(id).finalized >= 2), 'all go on')
      const advice = (id: number) => network.get(id).replica.network().advice
      await until(() => [0, 1, 2, 3].every((id) => advice(id) === undefined), 'all see a network that works')
      await network.written([0, 1, 2, 3])
      expect(new Set([0, 1, 2, 3].map((id) => network.get(id).ledger.header(1)?.hash)).size).toBe(1)
    },
  )

  it('the network resumes once one is back on the correct release, even if the other is not', async () => {
    await restart([2, 3], 'stop', otherRelease)
    await allVote()
    const outcome = network.append(0, 'executed otherwise')
    await until(() => status(0).headersDiffer, 'the headers differ')
    await restart([2], 'stop')
    expect((await outcome).kind).toBe('final')
    await until(() => status(3).health === 'halted', 'the other one halts')
  })
})

describe('when three of four replicas each ran a different release,', () => {
  it('the network stays blocked after they revert, until one is restarted with --abandon-header', async () => {
    const changed = [1, 2, 3]
    for (const id of changed) await restart([id], 'stop', (runtime) => otherRelease(runtime, `release ${id}`))
    await allVote()
    const outcome = network.append(0, 'executed otherwise')
    await until(() => status(0).headerConflict?.accepted.length === 4, 'four different headers')
    const headers = new Map(status(0).headerConflict?.accepted.map(({ header, replicas }) => [replicas[0], header]))
    await restart(changed, 'stop')
    const held = (id: number) => status(id).changedExecution
    await until(() => changed.every((id) => held(id)?.supporters === 1), 'they have the support of replica 0 only')
    const old = headers.get(1)
    expect(held(1)).toMatchObject({ height: 1, accepted: old, needed: 2 })
    const { advice } = network.get(1).replica.network()
    expect(advice).toMatch(/^replica\/execution-changed: /)
    expect(advice).toContain(`--abandon-header ${old}`)
    expect(status(0).finalized).toBe(0)

    await network.stop(1)
    await network.start(1, { abandonedHeader: old ?? '' })
    expect((await outcome).kind).toBe('final')
    await until(() => [0, 1, 2, 3].every((id) => status(id).finalized >= 1), 'all go on')
  })
})
