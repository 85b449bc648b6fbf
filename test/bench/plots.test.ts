import { expect, it } from 'vitest'
import { plotsOf } from '../../bench/report/plots.ts'
import { scenario } from '../../bench/report/scenarios.ts'
import type { Series } from '../../bench/report/series.ts'

const cold = { letter: 'w', text: 'the replicas were not warm yet' }
const seriesOf = (replicas: number, replica: number, marks: readonly object[]) =>
  ({
    scenario: scenario(`${replicas} replicas`, { replicas }),
    checkout: 'this',
    results: [{ marks }],
    figures: [{ replica }],
  }) as unknown as Series

it("a plot in the benchmark report labels a point with its run's warning letter, and explains the letter in a note", () => {
  const plots = Object.fromEntries(plotsOf([seriesOf(16, 6, [cold]), seriesOf(4, 1, [])]))
  expect(plots['replicas.svg']).toMatchObject({
    lines: [
      {
        points: [
          [4, 1],
          [16, 6],
        ],
        letters: ['', 'w'],
      },
    ],
    notes: ['w: the replicas were not warm yet'],
  })
})
