import { expect, it } from 'vitest'
import { errorText } from '../../src/apps/fuel/reports/dispenser-report.ts'
import { deviationText, FINDING_TITLES, RESULT_TITLES } from '../../src/apps/fuel/reports/phrases.ts'
import { resultRows } from '../../src/apps/fuel/surveys/summary.ts'
import { emptyFinding } from '../../src/contracts/fuel/analysis/analyse.ts'
import { quantityText } from '../../src/metrology/formats/quantity-text.ts'

it('a quantity shows the coverage factor that it states, and never a guessed one', () => {
  const mass = { value: '5.00', unit: '\\kilogram' }
  expect(quantityText(mass)).toBe('5.00 kg')
  expect(quantityText({ ...mass, uncertainty: '0.03', coverageFactor: '2.58' })).toBe('5.00 ± 0.03 kg (k = 2.58)')
  expect(quantityText({ ...mass, uncertainty: '0.03' })).toBe('5.00 ± 0.03 kg (k not stated)')
})

it('a fuel figure states k = 1 itself, or in the heading of its column', () => {
  expect(deviationText({ deviationPpm: -105_361, uncertaintyPpm: 10_000 })).toBe('-10.0 % +/- 1.0 % (k = 1)')
  const unknown = emptyFinding('p1', 0)
  expect(errorText(unknown)).toBe('unknown')
  expect(errorText({ ...unknown, errorPpm: 1_200, deviationPpm: 500 })).toBe('0.12 % +/- 0.05 % (k = 1)')
  for (const titles of [FINDING_TITLES, RESULT_TITLES, resultRows([])[0]]) expect(titles).toContain('deviation (k = 1)')
})
