import { expect, it } from 'vitest'
import { temporaryFolder } from '../../cli/support.ts'
import { runHistory } from './history.ts'

const at = temporaryFolder()
const FIRST = Number(process.env.ETALON_FIRST_SEED ?? 1)
const SEEDS = Number(process.env.ETALON_SEEDS ?? 48)

it(
  'random histories of inspections, repairs, withdrawals, lists and votes follow the model in every reader',
  async () => {
    const seen = new Set<string>()
    for (let seed = FIRST; seed < FIRST + SEEDS; seed++) {
      const { exercised } = await runHistory(seed, at('list.csv')).catch((error) => {
        error.message = `seed ${seed}: ${error.message}`
        throw error
      })
      for (const it of exercised) seen.add(it)
    }
    expect([...seen].sort()).toEqual([
      'a moved entry',
      'a repair that revives nothing',
      'a row: already',
      'a row: list/conflict',
      'a row: recorded',
      'a row: skipped',
      'a shortened pass',
      'a spot check',
      'a withdrawn report',
      'expired',
      'rejected',
      'removed',
      'repaired',
      'suspended',
      'unknown',
      'verified',
    ])
  },
  SEEDS * 2_000,
)
