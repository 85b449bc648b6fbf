import { expect, it } from 'vitest'
import { typesetUnit } from '../../dashboard/src/units.ts'

it.each([
  ['\\watt\\hour', 'Wh'],
  ['\\kilo\\watt\\hour\\per\\kilo\\metre', 'kWh/km'],
  ['\\kilo\\volt\\ampere\\hour', 'kVAh'],
  ['\\milli\\ampere\\hour', 'mAh'],
  ['\\metre\\tothe{3}', 'm³'],
  ['\\degreecelsius', '°C'],
  ['\\one', ''],
  ['W h', 'Wh'],
  ['m3/h', 'm³/h'],
  ['m/s^2', 'm/s²'],
  ['degC', '°C'],
])('the unit %s is typeset as %j', (unit, typeset) => {
  expect(typesetUnit(unit)).toBe(typeset)
})

it.each([
  ['\\watt\\hour\\tothe{2}', 'W h²'],
  ['\\watt\\hecto\\pascal', 'W hPa'],
  ['\\metre\\second', 'm s'],
  ['kg CO2', 'kg CO2'],
  ['ppm2', 'ppm2'],
  ['m2.5', 'm2.5'],
  ['\\furlong', '\\furlong'],
])('the unit %s keeps its meaning as %j', (unit, typeset) => {
  expect(typesetUnit(unit)).toBe(typeset)
})
