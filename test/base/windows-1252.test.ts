import { isUtf8 } from 'node:buffer'
import { expect, it } from 'vitest'
import { tableText } from '../../src/apps/tables/records.ts'
import { guessEncoding } from '../../src/base/file-text.ts'
import { recordFileText } from '../../src/metrology/formats/containers/file-text.ts'

/** Only bytes 0x80 to 0x9F distinguish Windows-1252 from Latin-1. */

it.each([
  ['a table', tableText],
  ['a record file', recordFileText],
])('%s in Windows-1252 keeps its euro signs, dashes, quotes and accented letters', (_, decode) => {
  const bytes = Buffer.from('\x84\x8aenov\x93 \x96 c\x9cur;Z\xe4hler;1,79 \x80', 'latin1')
  expect(decode(bytes)).toBe('„Šenov“ – cœur;Zähler;1,79 €')
})

it.each([
  ['a table of two ASCII characters and Cyrillic', Buffer.from('ID;Заправка', 'utf16le'), false, 'utf-16le'],
  ['the same in the other byte order', Buffer.from('ID;Заправка', 'utf16le').swap16(), false, 'utf-16be'],
  ['a record that only begins like UTF-16', Buffer.from('1b001b00c3a9f4e1d2c3b4a5', 'hex'), true, 'windows-1252'],
  ['a record of ASCII in UTF-16', Buffer.from('OCMF|{}', 'utf16le'), true, 'utf-16le'],
  ['a record in UTF-8 that is padded with zeros', Buffer.from('ä|\0\0\0\0\0\0\0\0\0'), true, 'utf-8'],
])('guessEncoding tells UTF-16 without a byte order mark from other bytes: %s', (_, bytes, mayBeBinary, encoding) => {
  expect(guessEncoding(bytes, isUtf8(bytes), mayBeBinary)).toBe(encoding)
})
