import { expect, it } from 'vitest'
import { LONG_RESPONSE_BYTES_MAX, RESPONSE_BYTES_MAX, responseText } from '../../src/client/transport/response-text.ts'

it('the client reads a response up to its limit, even if a chunk ends within a character', async () => {
  const split = () => new Response(ReadableStream.from([...Buffer.from('5 m³')].map((byte) => Uint8Array.of(byte))))
  expect(await responseText(split(), 5)).toBe('5 m³')
  await expect(responseText(split(), 4)).rejects.toThrow('more than 4 bytes')
})

it('the client does not trust the declared length of a compressed response', async () => {
  const headers = { 'content-length': '2', 'content-encoding': 'gzip' }
  await expect(responseText(new Response('inflated', { headers }), 4)).rejects.toThrow('more than 4 bytes')
})

it('the client limits the number of JSON values in a response, with a higher limit for long responses', async () => {
  const zeros = (count: number) => new Response(`{"height":1,"value":[${'0,'.repeat(count)}0]}`)
  expect((await responseText(zeros(2 ** 19), RESPONSE_BYTES_MAX)).length).toBeGreaterThan(2 ** 20)
  await expect(responseText(zeros(2 ** 20), RESPONSE_BYTES_MAX)).rejects.toThrow('values')
  expect((await responseText(zeros(2 ** 20), LONG_RESPONSE_BYTES_MAX)).length).toBeGreaterThan(2 ** 21)
})
