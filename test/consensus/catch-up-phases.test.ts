import { describe, expect, it } from 'vitest'
import { CatchUp } from '../../src/consensus/state/catch-up.ts'

type Step = readonly [transition: 'beginReport' | 'endReport' | 'trail', atMs: number]

const CATCHING_UP: readonly Step[] = [['beginReport', 0]]
const REJOINING: readonly Step[] = [...CATCHING_UP, ['endReport', 1_000]]
const TRAILING: readonly Step[] = [...REJOINING, ['trail', 9_000]]

function replay(steps: readonly Step[]): CatchUp {
  const catchUp = new CatchUp()
  for (const [transition, atMs] of steps) catchUp[transition](atMs)
  return catchUp
}

describe('L9: the phases of catching up', () => {
  it.each([
    ['steady', 'at the start', [], 0, ['beginReport']],
    ['catching-up', 'however long its report lasts', CATCHING_UP, 60_000, ['endReport']],
    ['rejoining', 'for 10 s after its report', REJOINING, 10_999, ['trail']],
    ['steady', '10 s after its report', REJOINING, 11_000, ['beginReport']],
    ['rejoining', 'for 10 s after it last trailed', TRAILING, 18_999, ['beginReport', 'trail']],
    ['steady', '10 s after it last trailed', TRAILING, 19_000, ['beginReport']],
  ])('a replica is %s %s, and refuses all other transitions', (phase, _, steps, nowMs, allowed) => {
    expect(replay(steps).phase(nowMs)).toBe(phase)
    const targets = { beginReport: 'catching-up', endReport: 'rejoining', trail: 'rejoining' }
    for (const [transition, target] of Object.entries(targets)) {
      const take = () => replay([...steps, [transition, nowMs]]).phase(nowMs)
      if (allowed.includes(transition)) expect(take()).toBe(target)
      else expect(take).toThrow('only')
    }
  })

  it('a report begins only while the replica advances by download', () => {
    const catchUp = new CatchUp()
    catchUp.advancedBy('votes')
    expect(() => catchUp.beginReport(0)).toThrow('only during a download')
    catchUp.advancedBy('download')
    expect(catchUp.mayBeginReport(0)).toBe(true)
  })
})
