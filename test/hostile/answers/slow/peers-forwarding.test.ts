import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { MIB } from '../../../../src/base/units.ts'
import { VoterForwarder } from '../../../../src/node/forwarding/forwarder.ts'
import { checkVoter } from '../../../../src/node/forwarding/voter-reach.ts'
import { systemClock } from '../../../../src/node/machine/system-clock.ts'
import { CounterMap } from '../../../../src/node/monitoring/counters.ts'
import { decodeChannelAnswer } from '../../../../src/protocol/codec/channel.ts'
import { encodeWire, wire } from '../../../../src/protocol/codec/wire.ts'
import { contextOf } from '../../../../src/replica/index.ts'
import { foundAlone, growToFour } from '../../../support/grown-network.ts'
import { type InProcessNetwork, silent, testReplica } from '../../../support/in-process.ts'
import { shortOrLong } from '../../../support/search.ts'
import { emptyObjects } from '../faulty-founder.ts'

/** An observer whose ledger is still in the founder's view forwards to a faulty voter first, and then to a correct one. */

const costliest = emptyObjects(shortOrLong(MIB / 2, 7 * MIB))
let network: InProcessNetwork
let correct: string

beforeAll(async () => {
  network = await foundAlone()
  await growToFour(network)
  correct = await network.serve(1)
})
afterEach(() => vi.restoreAllMocks())
afterAll(() => network.close())

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close().closeAllConnections())
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

const refuses: RequestListener = (_, response) => response.writeHead(403).end('{"code":"identity/revoked"}')

it.each<[string, RequestListener | undefined]>([
  ['invents a refusal', refuses],
  ['invents a receipt', (_, response) => response.end('{"receipt":""}')],
  ['stalls', undefined],
  ['sends the costliest receipt', (_, response) => response.end(costliest)],
  ['sends the costliest refusal', (_, response) => response.writeHead(403).end(costliest)],
])('V5: an observer forwards a transaction successfully even if the first voter %s', async (payload, listener) => {
  // Time passes only when the faulty voter stalls.
  const timers = new Set<() => void>()
  const after = (_: number, run: () => void) => {
    timers.add(run)
    return () => timers.delete(run)
  }
  const stalls: RequestListener = () => {
    for (const run of [...timers]) run()
  }
  const urls = [await serve(listener ?? stalls), correct]
  const context = contextOf(network.genesis, { id: 4, ...testReplica(3) }, nativeSuite)
  const modules = { clock: { ...systemClock, after }, counters: new CounterMap(), logger: silent }
  const forwarder = new VoterForwarder(urls, context, modules)
  onTestFinished(() => forwarder.close())
  const parse = vi.spyOn(JSON, 'parse')
  const before = network.get(1).replica.finalHeight
  const entry = await network.encode(network.identity(1), 'logbook', 'append', { category: 'c', subject: 's', payload })
  expect(await forwarder.forward(entry, listener === undefined, () => true)).toBeUndefined()
  expect(network.get(1).replica.finalHeight).toBeGreaterThan(before)
  expect(parse.mock.calls.filter(([text]) => text === costliest).length).toBe(0)
})

it.each<[string, RequestListener]>([
  ['lies', refuses],
  ['sends the costliest status', (_, response) => response.end(costliest)],
  ...shortOrLong<[string, RequestListener][]>([], [['stalls', () => undefined]]),
])("an observer's periodic check of its voters reports a voter that %s", async (_, listener) => {
  const parse = vi.spyOn(JSON, 'parse')
  expect(await checkVoter(await serve(listener), network.genesis.network)).toHaveProperty('problem')
  expect(parse.mock.calls.filter(([text]) => text === costliest).length).toBe(0)
})

it("a replica rejects view links from a voter's channel that would be too expensive to parse, without parsing them", () => {
  const parse = vi.spyOn(JSON, 'parse')
  const reply = encodeWire(wire.ChannelReply, { views: Buffer.from(costliest) })
  expect(decodeChannelAnswer(nativeSuite.sha256, reply)).toBeUndefined()
  expect(parse.mock.calls.length).toBe(0)
})
