import { expect, it } from 'vitest'
import { keepOfArchive, noteKeep } from '../../../src/apps/gateway/sharing/retention.ts'
import { initialCounts } from '../../../src/apps/gateway/store/counts.ts'

it('if gateways disagree on --keep, the longest value applies, even while the gateway that set it is down', () => {
  const { sharing } = initialCounts()
  const beat = (member: string, keepMs: number, ...others: string[]) => {
    sharing.members = Object.fromEntries([member, ...others].map((it) => [it, 1]))
    noteKeep(sharing, member, keepMs, others)
    return keepOfArchive(keepMs, sharing)
  }
  expect([beat('a', 400), beat('b', 40, 'a'), beat('b', 40)]).toEqual([400, 400, 400])
  expect([beat('c', 40, 'b'), beat('b', 40), beat('d', 0, 'b')]).toEqual([40, 40, 0])
})

it("a crashed gateway's longer --keep still applies, but does not count as a disagreement between gateways", () => {
  const { sharing } = initialCounts()
  Object.assign(sharing, { members: { old: 1, new: 2 }, keeps: { old: 400 } })
  noteKeep(sharing, 'new', 40, [])
  expect([keepOfArchive(40, sharing), sharing.disputedKeep]).toEqual([400, undefined])
})
