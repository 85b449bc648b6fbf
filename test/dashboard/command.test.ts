import { expect, it } from 'vitest'
import { urlArgument } from '../../dashboard/src/command.ts'

it.each([
  ['https://replica.example.org', '', 'https://replica.example.org'],
  ['http://[::1]:8001/etalon', '', '"http://[::1]:8001/etalon"'],
  ['https://user:secret@example.org/a', '/v1/x?a=A&b=B', '"https://example.org/a/v1/x?a=A&b=B"'],
  ["https://example.org/$(id);a&b'!", '', '"https://example.org/%24%28id%29%3Ba%26b%27%21"'],
])('the address %s is one harmless argument of a command', (base, path, expected) => {
  expect(urlArgument(path, base)).toBe(expected)
})
