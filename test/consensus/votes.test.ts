import { describe, expect, it } from 'vitest'
import { VoteTable } from '../../src/consensus/votes.ts'
import type { Write } from '../../src/protocol/types/index.ts'
import { signedBy } from './cluster.ts'

const digest = 'ab'.repeat(32)
const write = (sender: number, regency: number) =>
  signedBy<Write>(sender, { kind: 'write', height: 1, regency, digest })

describe('the vote table', () => {
  it('counts votes for one value separately in each regency (R8)', () => {
    const table = new VoteTable<Write>()
    for (const vote of [write(0, 1), write(1, 1), write(1, 2), write(2, 2)]) table.add(vote)
    expect(table.count({ regency: 2, digest })).toBe(2)
    expect(table.signatures({ regency: 2, digest }, 3)).toBeUndefined()
    expect(table.hasSame(0, write(0, 2).message)).toBe(false)
  })

  it('drops the oldest votes of a replica that votes in many regencies', () => {
    const table = new VoteTable<Write>()
    const regencies = Array.from({ length: 100 }, (_, i) => i + 1)
    table.add(write(0, 1))
    for (const regency of regencies) table.add(write(3, regency))
    const kept = [1, 97, 98, 99, 100].map((regency) => ({ regency, digest, count: 1 }))
    expect(regencies.flatMap((regency) => table.choices(regency))).toEqual(kept)
  })
})
