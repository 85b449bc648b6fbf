import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterEach, expect, it } from 'vitest'
import { EtalonClient, OutcomeUnknownError } from '../../src/entries/client.ts'
import { testGenesis } from '../support/in-process.ts'

/** A server that tells the time, and answers submissions with these problems, in order. */
const server = createServer(({ method }, response) => {
  const problem = method === 'POST' ? problems.shift() : undefined
  if (problem === undefined) {
    response.end(JSON.stringify({ timeMs: Date.now() }))
    return
  }
  response.writeHead(problem.retryAfterMs === undefined ? 400 : 429, { 'content-type': 'application/problem+json' })
  response.end(JSON.stringify(problem))
})
let problems: { readonly code: string; readonly retryAfterMs?: number }[] = []

afterEach(() => void server.close())

it('the client resubmits when a busy replica asks it to, until the transaction expires', async () => {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const { port } = server.address() as AddressInfo
  const url = `http://127.0.0.1:${port}`
  const client = new EtalonClient({ genesis: testGenesis(1), urls: [url] })
  const submit = (validForMs: number) =>
    client.submitEncoded({ id: '', bytes: new Uint8Array(1), validUntilMs: Date.now() + validForMs })
  const busy = { code: 'replica/busy', retryAfterMs: 1 }
  problems = [busy, busy, { code: 'transaction/bad-signature' }]
  await expect(submit(60_000)).rejects.toMatchObject({ code: 'transaction/bad-signature' })
  expect(problems).toEqual([])
  problems = [busy]
  await expect(submit(-1)).rejects.toMatchObject({ code: 'replica/busy' })
  // An earlier round may have reached a replica, so the outcome is unknown although the last answer is a refusal.
  problems = [{ ...busy, code: 'replica/stopping' }, busy, { code: 'transaction/bad-signature' }]
  const twice = new EtalonClient({ genesis: testGenesis(1), urls: [url, `${url}/other`] })
  const sent = twice.submitEncoded({ id: '', bytes: new Uint8Array(1), validUntilMs: Date.now() + 60_000 })
  await expect(sent).rejects.toBeInstanceOf(OutcomeUnknownError)
})
