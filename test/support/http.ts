import { expect } from 'vitest'
import { type ClientSigner, LightClient } from '../../src/entries/client.ts'
import { formatSignedRead, readStatement } from '../../src/protocol/codec/signed-read.ts'
import type { Genesis } from '../../src/protocol/types/index.ts'

/** One message of GET /v1/events. */
export interface BlockEvent {
  readonly id: number
  readonly data: {
    readonly height: number
    readonly hash: string
    readonly transactions: readonly {
      readonly id: string
      readonly status: string
      readonly code: string
      readonly events: readonly { readonly name: string; readonly data: Record<string, unknown> }[]
    }[]
  }
}

/** Asserts that a response is a complete problem document with a remedy, and that it contains its HTTP status. */
export async function expectProblem(
  response: Response,
  status: number,
  code: string,
): Promise<Record<string, unknown>> {
  const text = await response.text()
  expect(response.headers.get('content-type'), text).toMatch(/^application\/problem\+json/)
  const problem = JSON.parse(text) as Record<string, unknown>
  expect(problem).toMatchObject({ code, status, type: `urn:etalon:problem:${code}` })
  expect(response.status).toBe(status)
  for (const field of ['title', 'detail', 'remedy']) expect(problem[field], field).toMatch(/\S/)
  return problem
}

export const post = (url: string, body: Uint8Array | string, headers: Record<string, string> = {}): Promise<Response> =>
  fetch(url, {
    method: 'POST',
    body: body as Uint8Array<ArrayBuffer> | string,
    headers: {
      'content-type': typeof body === 'string' ? 'application/json' : 'application/octet-stream',
      ...headers,
    },
  })

/** Returns the header with which a member reads a path. */
export async function signedRead(genesis: Genesis, signer: ClientSigner, path: string, validForMs = 100_000) {
  const { keyType, publicKey } = signer
  const validUntilMs = Date.now() + validForMs
  const signature = await signer.sign(readStatement(new LightClient(genesis).networkId, path, validUntilMs))
  return { authorization: formatSignedRead({ keyType, publicKey, validUntilMs, signature }) }
}

const WAIT_MS_MAX = 200_000

/** Listens to server-sent events until enough have arrived. */
export async function blockEvents(
  url: string,
  enough: (events: readonly BlockEvent[]) => boolean,
  lastEventId?: string,
) {
  const controller = new AbortController()
  const timer = setTimeout(() => controller.abort(new Error(`not enough events of ${url}`)), WAIT_MS_MAX)
  const headers = lastEventId === undefined ? {} : { 'last-event-id': lastEventId }
  const events: BlockEvent[] = []
  try {
    const response = await fetch(url, { headers, signal: controller.signal })
    expect(response.status).toBe(200)
    expect(response.headers.get('content-type')).toBe('text/event-stream')
    const decoder = new TextDecoder()
    let rest = ''
    for await (const chunk of response.body ?? expect.fail('no body')) {
      rest += decoder.decode(chunk, { stream: true })
      const messages = rest.split('\n\n')
      rest = messages.pop() ?? ''
      for (const message of messages) {
        const event = parseEvent(message)
        if (event !== undefined) events.push(event)
        if (enough(events)) return events
      }
    }
    throw new Error(`the stream ended after ${events.length} events`)
  } finally {
    clearTimeout(timer)
    controller.abort()
  }
}

function parseEvent(message: string): BlockEvent | undefined {
  const fields = new Map(
    message.split('\n').map((line) => {
      const colon = line.indexOf(': ')
      return [line.slice(0, colon), line.slice(colon + 2)] as const
    }),
  )
  if (fields.get('event') !== 'block') return undefined
  return { id: Number.parseInt(fields.get('id') ?? '', 10), data: JSON.parse(fields.get('data') ?? '') }
}
