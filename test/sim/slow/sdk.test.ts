import { describe, expect, it } from 'vitest'
import { type EncodedTransaction, EtalonClient, type EtalonError } from '../../../src/entries/client.ts'
import { isLong, shortOrLong } from '../../support/search.ts'
import { SdkHistory, type SdkResult } from '../sdk/history.ts'

/** `ETALON_SDK_SEEDS=1000` searches longer. */
const SEEDS = Array.from({ length: Number(process.env.ETALON_SDK_SEEDS ?? shortOrLong(2, 6)) }, (_, i) => i + 1)

describe('with faulty replicas, the SDK', () => {
  const results: SdkResult[] = []

  it.each(SEEDS)(
    'executes each intended call at most once, and never reports a final transaction as not executed: seed %i',
    async (seed) => {
      const result = await new SdkHistory(seed).run()
      results.push(result)
      expect(result.problems).toEqual([])
    },
  )

  if (isLong)
    it('encounters lagging, stopped and silent replicas, a lost quorum, wrong clocks and pruned blocks, and reaches every outcome across the seeds', () => {
      const met = new Set(results.flatMap(({ counts }) => Object.keys(counts)))
      const faults = ['lagging', 'no-quorum', 'down', 'silent', 'lagging-and-silent', 'wrong-clock']
      const refusals = ['read/behind', 'block/pruned']
      const outcomes = ['final', 'not-executed', 'unknown', 'doubt-answered', 'doubt-unknown', 'confirmed']
      expect([...faults, ...refusals, ...outcomes].filter((name) => !met.has(name))).toEqual([])
    })

  it('behaves identically when a seed is run again', async () => {
    expect(await new SdkHistory(1).run()).toEqual(results[0])
  })
})

describe("the SDK simulation's checker", () => {
  async function firstProblem(Client: typeof EtalonClient, kind: string) {
    for (let seed = 1; seed <= 12; seed++) {
      const found = (await new SdkHistory(seed, Client).run()).problems.find((text) => text.startsWith(kind))
      if (found !== undefined) return found
    }
    return undefined
  }

  it('catches a client that treats a missing receipt as proof that the transaction was not executed', async () => {
    class Credulous extends EtalonClient {
      override outcome(transaction: EncodedTransaction) {
        return this.receipt(transaction.id).catch((error: EtalonError) =>
          error.code === 'transaction/unknown' ? undefined : super.outcome(transaction),
        )
      }
    }
    expect(await firstProblem(Credulous, 'reported as not executed')).toBeDefined()
  })

  if (isLong)
    it('catches a client that trusts a refusal from the first replica that it asks', async () => {
      class Hasty extends EtalonClient {
        constructor(options: ConstructorParameters<typeof EtalonClient>[0]) {
          super({ ...options, urls: options.urls.slice(0, 1) })
        }
      }
      expect(await firstProblem(Hasty, 'executed twice')).toBeDefined()
    })
})
