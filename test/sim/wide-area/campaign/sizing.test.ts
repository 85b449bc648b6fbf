import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { runExperiment } from '../../../../src/sim/wide-area/experiment.ts'
import { missesOf } from '../../../../src/sim/wide-area/scenarios.ts'
import type { Settings } from '../../../../src/sim/wide-area/settings.ts'

type Row = [
  replicas: number,
  rate: number,
  evenMbit: number,
  senderMbit: number,
  othersMbit: number,
  piecesMbit: number,
]

const section = readFileSync('docs/reference/sizing.md', 'utf8').split('## Bandwidth')[1] ?? ''
const rows = (section.match(/^\| \d.*/gm) ?? []).map(
  (line) => line.replaceAll(',', '').split('|').slice(1, -1).map(Number) as Row,
)

it('sizing.md has a bandwidth table for these tests to check', () => {
  expect(rows.length).toBeGreaterThan(0)
})

describe.each(rows)(
  '%d voters at %d transactions per second',
  (replicas, rate, evenMbit, senderMbit, othersMbit, piecesMbit) => {
    it.each<[string, Partial<Settings>]>([
      ['an even load', { uplinkMbit: evenMbit, downlinkMbit: evenMbit }],
      [
        'a single sender',
        { uplinkMbit: othersMbit, downlinkMbit: othersMbit, at: [0], slow: [0], slowUplinkMbit: senderMbit },
      ],
    ])('keep up with %s at the bandwidth that sizing.md lists', async (_, lines) => {
      const settings = { replicas, rate, warmUpSeconds: 2, seconds: 3, ...lines }
      const targets = { atLeast: { tps: 0.95 * rate }, atMost: { p50Ms: 250, leaderChanges: 0, refused: 0 } }
      expect(missesOf(await runExperiment(settings), { settings, ...targets })).toEqual([])
    })

    if (piecesMbit === 0) return
    it('keep up with a single sender whose peers forward its pieces', async () => {
      const settings = {
        replicas,
        rate,
        at: [0],
        uplinkMbit: piecesMbit,
        downlinkMbit: piecesMbit,
        warmUpSeconds: 5,
        seconds: 2,
      }
      const targets = { atLeast: { tps: 0.95 * rate }, atMost: { p50Ms: 250, leaderChanges: 0 } }
      expect(missesOf(await runExperiment(settings), { settings, ...targets })).toEqual([])
    })
  },
)
