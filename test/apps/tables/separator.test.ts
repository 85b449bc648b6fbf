import { describe, expect, it } from 'vitest'
import { rowsOf, separatorOf } from '../../../src/apps/tables/records.ts'

const rows = (row: (i: number) => string, count = 12): string[] => Array.from({ length: count }, (_, i) => row(i))
const HEADER = 'instrument,serial,connectors'

describe('a character that joins values within cells', () => {
  it.each([
    ['in every row', [HEADER, ...rows((i) => `BQ${i},S${i},CP${i}:1|CP${i}:2`)]],
    ['in a single row', [HEADER, 'BQ1,S1,CP1:1|CP1:2']],
    ['in most rows', [HEADER, ...rows((i) => `BQ${i},S${i},CP${i}:1${i % 4 === 0 ? '' : '|CP:2'}`)]],
    ['in a list of two columns', ['instrument,connectors', ...rows((i) => `BQ${i},CP${i}:1|CP${i}:2|CP${i}:3`)]],
    ['below a title', ['Meters | Export', HEADER, ...rows((i) => `BQ${i},S${i},CP${i}:1|CP${i}:2`)]],
    ['if some ids are numbers', [HEADER, ...rows((i) => `${i === 0 ? 'BQ' : ''}${i},7${i},CP${i}:1|CP${i}:2`)]],
    ['if the cells have no digits', [HEADER, ...rows(() => 'north,abc,left|right')]],
    ['beside a semicolon', ['instrument,seals,connectors', ...rows((i) => `BQ${i},A${i};B${i},CP${i}:1|CP${i}:2`)]],
  ])('is not the separator %s', (_, lines) => {
    expect(separatorOf(lines)).toBe(',')
    expect(rowsOf(lines.join('\r\n')).at(-1)?.cells).toEqual(lines.at(-1)?.split(','))
  })
})

describe('a comma in a title or a remark', () => {
  it.each([
    ['decimal commas', '|', ['Export, March', 'time|L1, kWh', ...rows((i) => `day ${i}|25,${i}`)]],
    ['a remark below the header', ';', ['name;address', 'checked, twice', ...rows((i) => `BQ${i};Main St ${i}, Ulm`)]],
    ['addresses', ';', ['Export, March', 'name;address', ...rows((i) => `BQ${i};Main St ${i}, Ulm`)]],
    ['a comma in the header', '\t', ['Export, March', 'name\tstreet, city', ...rows((i) => `BQ${i}\tMain ${i}, Ulm`)]],
    ['a comment', ';', ['# Export, March', 'name;L1, L2', ...rows((i) => `BQ${i};on, off`)]],
  ])('does not become the separator of a table with %s', (_, separator, lines) => {
    expect(separatorOf(lines)).toBe(separator)
  })
})
