import { PREFIXES, UNITS } from '../../../src/metrology/formats/frozen/unit-table.ts'
import { mutatedText } from './mutate.ts'
import type { World } from './world.ts'

/** Decimal numbers, units and OBIS codes, at and beyond the limits of their readers. */

export const DECIMALS: readonly string[] = [
  ...['0', '-0', '+1', '-1', '1', '1.0', '0.999', '1.001', '-0.001', '007', '1.', '.5', '1,5', ' 1', '1 ', '', '٣'],
  ...['1e0', '10E-1', '0.1e+1', '2e-1', '1e60', '1e61', '1e-60', '1e-61', '1e060', '1e', 'NaN', '0x10', '--1'],
  ...['9'.repeat(64), '9'.repeat(65)],
]

export const OBIS_CODES: readonly string[] = [
  ...['1-0:1.8.0*255', '1-0:1.8.0', '1-0:1.8.0.7', '1-0:1.8.0*FF', '1-b:1.8.e', '1-e:1.8.b', '1-0:2.8.1*0'],
  ...['01-00:01.08.00*FF', '01-0B:10.08.0E.ff', '01-00:B2.08.00', '0100010800ff', '0100010800f', '10-10:10.10.10'],
  ...['255-255:255.255.255*255', '255-255:255.255.255*2555', '255-255:255.255.255*25555', '256-0:1.8.0', '1-0:1.8'],
  ...['1-0:1.8.0*256', '1-0:1.8.0000', '2-0:1.8.0', '1-0:1.7.0', '1-0:1.17.0', ''],
  ...[15, 16, 36, 56, 76, 177, 178, 179, 180, 194, 195].map((c) => `1-0:${c}.8.0`),
]

export const EXPONENTS: readonly string[] = [
  ...['2', '-1', '+3', '0', '1', '12', '13', '-12', '-13', '0.5', '0.25', '0.250', '0.2500', '0.1', '1_2', '-3_4'],
  ...['1_12', '1_5', '1_0', '0.5_2', '144_12', '145_12', '002', '0002', '2_002', 'x', '1'.repeat(16), '1'.repeat(17)],
]

export const UNIT_WORDS = [...UNITS.keys()]
export const PREFIX_WORDS = [...PREFIXES.keys()]

export function unitText(world: World): string {
  const part = (): string => {
    const prefix = world.chance(0.2) ? `\\${world.pick(PREFIX_WORDS)}` : ''
    const power = world.chance(0.2) ? `\\tothe{${world.pick(EXPONENTS)}}` : ''
    return `${world.chance(0.15) ? '\\per' : ''}${prefix}\\${world.mostly('metre', ...UNIT_WORDS)}${power}`
  }
  const text = `\\${world.pick(UNIT_WORDS)}${world.several(0, 3, part).join('')}`
  return world.chance(0.1) ? mutatedText(world, text) : text
}

export function quantity(world: World): object {
  const decimal = (usual: string): string => (world.chance(0.9) ? usual : world.pick(DECIMALS))
  const expanded = {
    uncertainty: decimal('0.02'),
    coverageFactor: decimal('2'),
    coverageProbability: decimal('0.95'),
    distribution: world.maybe(0.4, world.mostly('normal', world.text(), 'U-shaped 2')),
  }
  return { value: decimal(`${world.below(1_000)}.5`), unit: unitText(world), ...world.maybe(0.4, expanded) }
}
