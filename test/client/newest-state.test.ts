import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { newestOf } from '../../src/client/reads/quorum-read.ts'
import { judgeAnchored, LightClient, readLogExport, readStateFile } from '../../src/entries/client.ts'
import { GENESIS, recorded } from '../support/recorded.ts'

/** A state that is proven but old hides later events, such as a revocation. */

const { sha256 } = nativeSuite
const light = new LightClient(GENESIS, nativeSuite)
/** States of meter-77 before its records were anchored, and after. */
const [OLD, NEW] = [recorded('files/first-view.proof.json'), recorded('files/meter.proof.json')]

it('a quorum read returns the response with the greatest height, even if it is neither the first nor the last to arrive', () => {
  const answers = [4, 9, 7].map((height, replica) => ({ value: { replica, height, value: `at ${height}` } }))
  expect(newestOf(light.view, answers)).toEqual({ height: 9, value: 'at 9', replicas: [0, 1, 2] })
})

it('checking an anchored record fails with proof/too-old if the state proof predates the anchoring', () => {
  const { time, ...receipt } = JSON.parse(recorded('receipts/pki.json'))
  const judge = (state: string) =>
    judgeAnchored(readStateFile(light, sha256, state), { ...receipt, timeMs: Date.parse(time) })
  expect(judge(NEW)).toMatchObject({ verdict: 'entitled' })
  expect(() => judge(OLD)).toThrow(expect.objectContaining({ code: 'proof/too-old' }))
})

describe('an export of the logbook', () => {
  const whole = JSON.parse(recorded('files/log-export.json'))
  const [newer, older] = whole.receipts

  it.each([
    ['oldest', newer],
    ['newest', older],
  ])('is not complete without its %s entry', (which, kept) => {
    expect(readLogExport(light, sha256, JSON.stringify({ ...whole, receipts: [kept] }))).toEqual({
      problem: `the ${which} entry is missing`,
    })
  })
})
