import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { EtalonClient } from '../../../src/entries/client.ts'
import { post } from '../../support/http.ts'
import { InProcessNetwork } from '../../support/in-process.ts'

/** Unusual strings and numbers are handled the same way by every entry point: docs/how-to/write-a-client.md. */

let network: InProcessNetwork
let url: string
let client: EtalonClient

beforeAll(async () => {
  network = await InProcessNetwork.start(1)
  url = await network.serve(0)
  client = network.client(url)
})
afterAll(() => network.close())

/** Returns the refusal of a transaction, or the subject that its event contains. */
async function appended(subject: unknown): Promise<unknown> {
  const args = { category: 'test', subject, payload: 'p' } as { category: string; subject: string; payload: string }
  try {
    const { code, events } = await client.submit('logbook', 'append', args)
    const [{ data } = { data: {} }] = events
    return code === '' ? (data as { readonly subject?: string }).subject : code
  } catch (error) {
    return (error as { code: string }).code
  }
}

describe('strings in call arguments', () => {
  it.each([
    'NUL \u0000',
    'escape \u001b[31m',
    'direction \u202e',
    'composed \u00e9',
    'decomposed e\u0301',
    '\u{1f50f}',
  ])('are preserved exactly: %j', async (text) => {
    expect(await appended(text)).toBe(text)
  })

  it.each(['\ud800', 'a\udc00'])('with an unpaired surrogate are refused: %j', async (text) => {
    expect(await appended(text)).toBe('runtime/invalid-arguments')
  })
})

describe('queries', () => {
  const deep = `{"id":${'['.repeat(9)}${']'.repeat(9)}}`
  it.each<[string, string]>([
    ['{"id":"\\ud800"}', 'runtime/invalid-arguments'],
    ['{"__proto__":1}', 'runtime/invalid-arguments'],
    ['{"id":-0}', 'runtime/invalid-arguments'],
    ['{"id":9007199254740992}', 'runtime/invalid-arguments'],
    [deep, 'runtime/invalid-arguments'],
    ['{"id":9007199254740993}', 'api/invalid-request'],
    ['{"id":1,"id":1}', 'api/invalid-request'],
  ])('refuse the JSON arguments %s', async (text, code) => {
    const response = await post(`${url}/v1/query/identity/organization`, text)
    expect(await response.json()).toMatchObject({ code })
  })
})
