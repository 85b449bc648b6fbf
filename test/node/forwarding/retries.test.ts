import { hash } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { WebSocketServer } from 'ws'
import { FORWARD_WAIT_MS_MAX } from '../../../src/node/forwarding/forwarder.ts'
import { systemClock } from '../../../src/node/machine/system-clock.ts'
import { decodeChannelRequest, encodeChannelAnswer } from '../../../src/protocol/codec/channel.ts'
import { admittedObserver, launch } from '../../support/forwarding-observer.ts'
import type { RealNode } from '../../support/real-node.ts'

/** An observer asks its voters again while one is busy. Its answer must account for every round. */

let observer: RealNode
/** The headers that the stand-ins for voters have received. */
const upgrades: string[] = []

beforeAll(async () => {
  observer = await admittedObserver()
})
afterAll(() => observer.network.close())

/** Starts a stand-in for a voter that answers its first transaction with `firstCode`, and refuses all later ones. */
async function refusingVoter(firstCode: string): Promise<string> {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 })
  const codes = [firstCode]
  server.on('connection', (socket, { headers }) => {
    upgrades.push(JSON.stringify(headers))
    socket.on('message', (data) => {
      const refusals = decodeChannelRequest(data).submissions.map(({ ref }) => {
        const code = codes.shift() ?? 'identity/revoked'
        return { ref, code, detail: 'no', retryAfterMs: 10 }
      })
      socket.send(encodeChannelAnswer({ blocks: [], refusals }))
    })
  })
  await once(server, 'listening')
  onTestFinished(() => server.close())
  return `http://127.0.0.1:${server.address().port}`
}

/** The stand-ins share this process, so on a busy machine they could count as silent, which makes any outcome unknown. */
function waitForSlowVoters(): void {
  const { after } = systemClock
  const patient = vi.spyOn(systemClock, 'after')
  patient.mockImplementation((ms, callback) => after(ms === FORWARD_WAIT_MS_MAX ? 120_000 : ms, callback))
  onTestFinished(() => patient.mockRestore())
}

it.each([
  ['reports the refusal if both voters were only busy before', 'replica/busy', 'identity/revoked'],
  [
    'reports an unknown outcome if a voter may have accepted the transaction earlier',
    'replica/stopping',
    'transaction/outcome-unknown',
  ],
])('after f + 1 voters refuse a retry, an observer %s', async (_, firstCode, code) => {
  waitForSlowVoters()
  await launch(observer, [await refusingVoter(firstCode), await refusingVoter('replica/busy')])
  const entry = { category: 'c', subject: 's', payload: 'p' }
  const { bytes } = await observer.network.client(observer.network.urls()).encode('logbook', 'append', entry)
  const request = { method: 'POST', headers: { 'content-type': 'application/octet-stream' }, body: bytes }
  const answer = await fetch(`${observer.url}/v1/transactions`, request)
  expect(await answer.json()).toMatchObject({ code })
})

it("an observer does not pass its client's token on to the voters", async () => {
  waitForSlowVoters()
  const config = JSON.parse(readFileSync(observer.path('config.json'), 'utf8'))
  const clients = [{ name: 'service', tokenHash: hash('sha256', 'secret') }]
  writeFileSync(observer.path('config.json'), JSON.stringify({ ...config, clients }))
  upgrades.length = 0
  await launch(observer, [await refusingVoter('identity/revoked'), await refusingVoter('identity/revoked')])
  const entry = { category: 'c', subject: 's', payload: 'q' }
  const { bytes } = await observer.network.client(observer.network.urls()).encode('logbook', 'append', entry)
  const headers = { 'content-type': 'application/octet-stream', authorization: 'Bearer secret' }
  const answer = await fetch(`${observer.url}/v1/transactions`, { method: 'POST', headers, body: bytes })
  expect(await answer.json()).toMatchObject({ code: 'identity/revoked' })
  expect(upgrades.length).toBeGreaterThan(0)
  expect(upgrades.join()).not.toContain('secret')
})
