import { expect, it } from 'vitest'
import { type Field, OTHER_TITLES, TITLES } from '../../../src/apps/meters/readers/lists/fields.ts'
import { columnsOf, type Fields } from '../../../src/apps/meters/readers/lists/list-file.ts'
import {
  ENTRY_FIELDS,
  INSPECTION_FIELDS,
  LICENCE_FIELDS,
  REPAIR_FIELDS,
} from '../../../src/apps/meters/readers/lists/register-columns.ts'

/** Returns every string that a pattern of groups, classes and `?` matches. */
function spellingsOf({ source }: RegExp): string[] {
  const tokens = source.slice(1, -1).match(/\(\?:|\[(?:\\.|[^\]])+\]|\\.|./g) ?? []
  function atom(): string[] {
    const token = tokens.shift() ?? ''
    if (token.startsWith('[')) return [...token.slice(1, -1).replaceAll('\\', '')]
    if (token !== '(?:') return [token.replace('\\', '')]
    const inner = alternatives()
    tokens.shift()
    return inner
  }
  function alternatives(): string[] {
    let heads = ['']
    while (tokens.length > 0 && tokens[0] !== ')') {
      if (tokens[0] === '|' && tokens.shift()) return [...heads, ...alternatives()]
      const tails = atom()
      if (tokens[0] === '?' && tokens.shift()) tails.push('')
      heads = heads.flatMap((head) => tails.map((tail) => head + tail))
    }
    return heads
  }
  return alternatives()
}

const fieldsTitled = (title: string, fields: Fields): Field[] => [...columnsOf([title], fields, new Map()).keys()]

it('expands a pattern', () => {
  expect(spellingsOf(/^(?:a(?:b|c)?|d[ef])$/)).toEqual(['ab', 'ac', 'a', 'de', 'df'])
})

it.each(Object.entries({ ENTRY_FIELDS, INSPECTION_FIELDS, REPAIR_FIELDS, LICENCE_FIELDS }))(
  'each title of %s names its field, and no other',
  (_, fields) => {
    const wrong = fields.found.flatMap((field) =>
      [field, ...(fields.titles?.[field] ?? []).flatMap(spellingsOf)]
        .filter((title) => fieldsTitled(title, fields).join() !== field)
        .map((title) => `${title} as ${field}`),
    )
    expect(wrong).toEqual([])
  },
)

it('each title of the other lists names its field', () => {
  const wrong = (Object.keys(TITLES) as Field[]).flatMap((field) => {
    const other = OTHER_TITLES[field]
    const titles = [field, ...TITLES[field], ...(other === undefined ? [] : spellingsOf(other))]
    return titles.filter((title) => fieldsTitled(title, { found: [field] }).length === 0)
  })
  expect(wrong).toEqual([])
})

it.each([
  ['Sequência', 'order'],
  ['Sequence No.', 'order'],
  ['Pruefdatum', 'date'],
  ['Prüfdatum', 'date'],
  ['N° de série', 'serial'],
  ['Serial #', 'serial'],
  ['Tipo de Verificação', 'kind'],
  ['Art der Prüfung', 'kind'],
  ['TipoServico', 'service'],
])('%s is the %s of an inspection', (title, field) => {
  expect(fieldsTitled(title, INSPECTION_FIELDS)).toEqual([field])
})
