import { expect, it } from 'vitest'
import { DAY_MS } from '../../../src/base/units.ts'
import { fuelOf, SurveyChain } from './survey-chain.ts'

/** Brazil's limit for pumps, which is 0.3 % short in the defaults before fuel 1.4.0, and 0.5 % since. */

function inBrazil(version: string): SurveyChain {
  const chain = new SurveyChain(version)
  chain.must('openRegion', 'inmetro', { region: 'sp', country: 'br' })
  chain.must('registerStation', 'oil', { station: 's', region: 'sp' })
  chain.must('registerDispenser', 'oil', { dispenser: 'd', station: 's' })
  return chain
}

function canPass(chain: SurveyChain, errorPpm: number): boolean {
  const args = { dispenser: 'd', errorPpm, uncertaintyPpm: 300, passed: true, untilMs: chain.timeMs + DAY_MS }
  return chain.do('inspect', 'body', args).code === ''
}

it('a pump in Brazil passes within 0.5 % either way', () => {
  const chain = inBrazil('1.4.0')
  expect([-5_001, -5_000, 5_000, 5_001].map((it) => canPass(chain, it))).toEqual([false, true, true, false])
})

it("a network that has voted no settings has its version's limit", () => {
  const chain = inBrazil('1.3.0')
  expect(canPass(chain, -4_000)).toBe(false)
  chain.switchTo('1.4.0')
  expect(canPass(chain, -4_000)).toBe(true)
  chain.switchTo('1.3.0')
  expect(canPass(chain, -4_000)).toBe(false)
})

it('a network that has voted settings keeps its limit', () => {
  const chain = inBrazil('1.3.0')
  chain.decide({ kind: 'parameters', contract: 'fuel', values: JSON.stringify(fuelOf('1.3.0').settings?.defaults) })
  chain.switchTo('1.4.0')
  expect([-3_001, -3_000].map((it) => canPass(chain, it))).toEqual([false, true])
})
