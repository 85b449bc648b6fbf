import { DELIVERY_BYTES_MAX } from '../../../src/apps/gateway/inbox.ts'

/** Messages of up to 4 MiB that are built to cost their reader as much memory as possible. */

const ROOM = DELIVERY_BYTES_MAX - 256

const filled = (unit: string, length = ROOM): string => unit.repeat(Math.floor(length / unit.length))
const times = (count: number, item: (id: string) => string, separator = ','): string =>
  Array.from({ length: count }, (_, i) => item(i.toString(36))).join(separator)
const nested = (levels: number): string => `${'['.repeat(levels)}${']'.repeat(levels)}`
const padded = (items: string): string => `["message",${items}${' '.repeat(Math.max(0, ROOM - items.length))}]`
const BARE = '{"format":"fabpki","message":"1","counter":1,"signature":"AA=="}'

/** Nests messages in strings, each with almost as many values as its length allows. */
function inStrings(length: number): string {
  const arrays = times(Math.floor((80_000 + length / 8) / 1_001), () => nested(1_000))
  const rest = length - arrays.length - 1_000
  return `[${arrays},${JSON.stringify(rest < 400_000 ? '!'.repeat(rest) : inStrings(rest))}]`
}

export const COSTLY_MESSAGES: Readonly<Record<string, () => string>> = {
  'nested arrays': () => `${filled('[', ROOM / 2)}"message"${filled(']', ROOM / 2)}`,
  'unclosed arrays': () => `["message",${filled('[')}`,
  'empty objects': () => `["message",${filled('{},')}0]`,
  'empty objects within the limit': () => padded(times(320_000, () => '{}')),
  'nested arrays within the limit': () => padded(times(650, () => nested(1_000))),
  'distinct keys': () => `{"message":0,${times(460_000, (id) => `"${id}":0`)}}`,
  'objects with distinct keys': () => padded(times(320_000, (id) => `{"${id}":0}`)),
  'objects with numeric keys': () => padded(times(320_000, () => '{"34":0}')),
  'nested objects with numeric keys': () => padded(times(590, () => `${'{"34":'.repeat(1_000)}0${'}'.repeat(1_000)}`)),
  'numeric keys within the limit': () => padded(times(160, () => `${'{"34":'.repeat(1_000)}0${'}'.repeat(1_000)}`)),
  'messages in strings': () => inStrings(ROOM),
  'a message in base64': () => Buffer.from(nested(ROOM * 0.37)).toString('base64'),
  'a JWS payload': () => `eyJhbGciOiJFUzI1NiJ9.${Buffer.from(nested(ROOM * 0.37)).toString('base64url')}.AAAA`,
  'an OCMF section': () => `OCMF|{"RD":${nested(ROOM / 2)}}|{"SD":"00"}`,
  'charge detail records': () => `[${filled('{"id":1,"total_energy":1},')}0]`,
  'signed values': () => padded(`{"signed_values":[${times(640_000, () => '0')}]}`),
  'nested XML': () => filled('<a>'),
  'XML elements': () => `<values>${filled('<value/>')}</values>`,
  'XML attributes': () => `<a ${times(420_000, (id) => `a${id}=""`, ' ')}/>`,
  'XML references': () => `<a>${filled('&')}</a>`,
  'XML references within the limit': () => `<a>${`<b>${'&lt;'.repeat(524_000)}</b>`.repeat(2)}</a>`,
  'tiny lines': () => `${BARE}\n${filled('a\n')}`,
  'as many lines as allowed': () => `${BARE}\n${times(32_767, (id) => id.padEnd(126, '!'), '\n')}`,
  'tiny records': () => times(32_000, (id) => `OCMF|{"MS":"${id}","PG":"T1","RD":[]}|{"SD":"3006020101020101"}`, '\n'),
  'cut-off lines': () => filled('["OCMF|",\n'),
  'a long key': () =>
    `{"key":"${filled('k', ROOM - 40_000)}","signed_values":[${times(1_000, (id) => `{"signed_data":"${id}"}`)}]}`,
  'short lines of base64': () => filled('a\n'),
  'spaced hexadecimal': () => filled('a '),
  'control characters': () => `€${filled('\x02')}`,
  'characters that JSON escapes': () => `€${'\x02'.repeat(524_000)}${filled('\\', ROOM - 524_000)}`,
  'binary data': () => filled('\0\x01'),
}
