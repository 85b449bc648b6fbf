import { expect, it } from 'vitest'
import { tableText } from '../../src/apps/common/table/records.js'
import { recordFileText } from '../../src/metrology/formats/containers/file-text.js'

/** Only bytes 0x80 to 0x9F distinguish Windows-1252 from Latin-1. */

it.each([
  ['a table', tableText],
  ['a record file', recordFileText],
])('%s in Windows-1252 keeps its euro signs, dashes, quotes and accented letters', (_, decode) => {
  const bytes = Buffer.from('\x84\x8aenov\x93 \x96 c\x9cur;Z\xe4hler;1,79 \x80', 'latin1')
  expect(decode(bytes)).toBe('„Šenov“ – cœur;Zähler;1,79 €')
})
