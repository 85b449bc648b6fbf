import { readFileSync, writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { LightClient } from '../../../src/entries/client.ts'
import { verifyEvidence } from '../../../src/entries/verify.ts'
import { type Files, judgeOf } from './proofs/cases.ts'
import { recoveryFiles, recoveryVectors } from './proofs/make-recovery.ts'

const VECTORS = 'test/vectors/proofs/recovery.json'
const made = await recoveryFiles()
if (process.env.ETALON_REWRITE_VECTORS === 'yes')
  writeFileSync(VECTORS, `${JSON.stringify(recoveryVectors(made), undefined, 1)}\n`)

const { genesis, link, kept, lost, inNewView } = made
const state = inNewView(lost.state)
type Side = typeof kept

const verdictOn = (file: string, proof?: string): Promise<unknown> =>
  verifyEvidence(file, { genesis, proof }).then(
    (verdict) => ('problem' in verdict ? verdict.problem : verdict.valid),
    (error) => error.message,
  )

describe('a block discarded by a recovery', () => {
  const linkLine = JSON.stringify({ format: 'etalon-view-1', link })
  it.each<[string, (side: Side) => Promise<unknown>]>([
    ['a record of a batch', (it) => verdictOn(it.batchRecord(state))],
    ['a record of a fleet batch', (it) => verdictOn(it.fleetRecord(state))],
    ['a record with a newer proof', (it) => verdictOn(it.fleetRecord(it.state), state)],
    ['the state proof inside a record, given a newer proof', (it) => verdictOn(kept.batchRecord(it.state), state)],
    ['a receipt with a newer proof', (it) => verdictOn(it.receipt, state)],
    ['an export of blocks that ends with the recovery', (it) => verdictOn(`${it.block}\n${linkLine}\n`)],
  ])('makes verification fail for %s', async (_, verdictOf) => {
    expect(await verdictOf(kept)).toBe(true)
    expect(await verdictOf(lost)).toMatch(/recovery/)
  })

  it('cannot prove a logbook entry if the state proof in the same logbook export shows that the recovery took place', async () => {
    const log = JSON.parse(lost.log)
    expect(await verdictOn(lost.log)).toBe(true)
    const end = JSON.parse(inNewView(JSON.stringify(log.end)))
    expect(await verdictOn(JSON.stringify({ ...log, end }))).toMatch(/^receipt 1: .*recovery/)
  })

  it('is rejected by a client that has learned of the recovery, even if it accepted the block earlier', () => {
    const light = new LightClient(genesis)
    expect(light.readReceipt(lost.receipt)).not.toHaveProperty('problem')
    light.learnLinks(['damaged', undefined, state])
    expect(light.readReceipt(lost.receipt)).toEqual({ problem: expect.stringMatching(/recovery/) })
    expect(light.readReceipt(kept.receipt)).not.toHaveProperty('problem')
  })

  it('gets the verdicts listed in the test vectors', () => {
    const files: Files = JSON.parse(readFileSync(VECTORS, 'utf8'))
    const judge = judgeOf(files)
    expect(files.cases.map(({ base, edit }) => judge(base, edit))).toEqual(files.cases.map(({ verdict }) => verdict))
  })
})
