import { expect, it } from 'vitest'
import { nameOf, setNames } from '../../dashboard/src/names.ts'

it('an organization appears by name, with its id if it could be mistaken for another', () => {
  setNames([
    { id: 'ptb', name: 'PTB' },
    { id: 'metas', name: 'Federal Institute' },
    { id: 'copy', name: 'federal  institute.' },
    { id: 'posing', name: 'Ｌｎｅ' },
    { id: 'lne', name: 'Laboratoire national' },
    { id: 'blank', name: '' },
  ])
  expect(['ptb', 'metas', 'copy', 'posing', 'lne', 'blank', 'unknown'].map(nameOf)).toEqual([
    'PTB',
    'Federal Institute (metas)',
    'federal  institute. (copy)',
    'Ｌｎｅ (posing)',
    'Laboratoire national',
    '(blank)',
    'unknown',
  ])
})
