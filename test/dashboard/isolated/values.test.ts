import { expect, it, vi } from 'vitest'
import { atLeast } from '../../../src/sealed/contracts/measuring/algorithms/brake-rules.ts'

vi.stubGlobal('navigator', { language: 'de-DE' })
const { isBinary, numberText, stringText, unitOf } = await import('../../../dashboard/src/field-values.ts')
const { formatQuantity } = await import('../../../dashboard/src/quantity.ts')
const { translator } = await import('../../../dashboard/src/texts.ts')
const { demandText } = await import('../../../dashboard/src/demand.ts')

const spaced = (text: string) => text.replaceAll('\u00a0', ' ')

it('a German page writes a quantity with decimal commas and all its digits', () => {
  const quantity = { value: '1325.120', uncertainty: '13.252', unit: '\\kilogram', coverageFactor: '1.96' }
  expect(spaced(formatQuantity(quantity))).toBe('1325,120 ± 13,252 kg (k = 1,96)')
})

it.each([
  ['keyMs', 7_776_000_000, '90 Tage'],
  ['clockDriftMsMax', 1_500, '1.500 Millisekunden'],
  ['sinceMs', 0, '01.01.1970, 00:00:00 UTC'],
  ['errorPpm', 25, '0,0025 %'],
  ['height', 3_282, '3282'],
  ['factor', 13.252, '13,252'],
])('a state value %s of %d reads "%s"', (name, value, text) => {
  expect(spaced(numberText(value, name))).toBe(text)
})

it('a member of a field has the unit of that field', () => {
  expect(spaced(numberText(10_000, 'counter', unitOf('marginsPpm')))).toBe('1,00 %')
})

it('versions, ids and sentences stay as they are', () => {
  expect([stringText('1.10', 'version'), stringText('1.10', 'value')]).toEqual(['1.10', '1,10'])
  const long = ['ab'.repeat(32), 'Seal broken during the inspection on 4 January; do not use', 'meter-1-'.repeat(9)]
  expect(long.map(isBinary)).toEqual([true, false, false])
  const text = translator({ it: ['', '{count} {count|Zeile|Zeilen}, Antrag {id}', ''] })
  expect(text('it', { count: 1_519, id: 1_519 })).toBe('1.519 Zeilen, Antrag 1519')
})

it.each([
  [atLeast('efficiency', 1n, 2n, 58).demand, 'mindestens 58 %'],
  ['at most 25 %', 'höchstens 25 %'],
  [
    'the speed differs from the reference by at most 3.00 km/h',
    'die Geschwindigkeit weicht um höchstens 3,00 km/h von der Referenz ab',
  ],
  ['at most 1.5 % of the load', 'at most 1.5 % of the load'],
])('a rule that demands "%s" reads "%s"', (demand, text) => {
  expect(demandText(demand)).toBe(text)
})
