import { expect, it } from 'vitest'
import { servedBlocksMax, serviceMsMax } from '../../src/sim/checks/liveness-check.ts'
import { Ballots } from '../../src/sim/clients/ballots.ts'

const accept = (height: number, regency: number, header: string) =>
  ({ kind: 'accept', height, regency, digest: 'value', header }) as const

it('the simulator counts a height as decided once a quorum of replicas has sent matching ACCEPTs', () => {
  const ballots = new Ballots()
  expect(ballots.note(0, 0, accept(1, 1, 'x'), 3)).toBeUndefined()
  expect(ballots.note(0, 0, accept(1, 1, 'x'), 3)).toBeUndefined()
  expect(ballots.note(1, 0, accept(1, 1, 'x'), 3)).toBeUndefined()
  expect(ballots.note(2, 0, accept(1, 1, 'y'), 3)).toBeUndefined()
  expect(ballots.note(2, 0, accept(1, 2, 'x'), 3)).toBeUndefined()
  expect(ballots.note(2, 1, accept(1, 1, 'x'), 3)).toBeUndefined()
  expect(ballots.note(2, 0, accept(1, 1, 'x'), 3)).toBe('x')
  expect(ballots.note(3, 0, accept(1, 1, 'x'), 3)).toBeUndefined()
})

it("the liveness check's deadline for serving a transaction grows with faulty leaders and slow links", () => {
  const terms = { n: 4, faulty: 0, window: 8, dedupWindowMs: 60_000, roundTripMs: 4, proposalMs: 0 }
  expect(serviceMsMax(terms)).toBe(8_000)
  expect(serviceMsMax({ ...terms, faulty: 1 })).toBe(4_000 + 12_000 + 2_000 + 8_000)
  expect(serviceMsMax({ ...terms, roundTripMs: 600 })).toBe(4_000 + 2 * 4_800)
  expect(serviceMsMax({ ...terms, roundTripMs: 600, proposalMs: 96 })).toBe(4_000 + 2 * 5_184)
  expect(servedBlocksMax({ ...terms, faulty: 1 })).toBe(40)
})
