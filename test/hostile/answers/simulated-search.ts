import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { AddressBook } from '../../../src/node/joining/address-book.ts'
import { VoterSearch } from '../../../src/node/joining/voter-search.ts'
import { CounterMap } from '../../../src/node/monitoring/counters.ts'
import type { Libp2pTransport } from '../../../src/p2p/libp2p-transport.ts'
import type { Route } from '../../../src/p2p/peer-routes.ts'
import type { ViewSource } from '../../../src/p2p/view-stream.ts'
import type { Clock } from '../../../src/protocol/ports.ts'
import type { View } from '../../../src/protocol/types/index.ts'
import { contextOf } from '../../../src/replica/index.ts'
import { PeerTime } from '../../../src/replica/peering/peer-time.ts'
import { Scheduler } from '../../../src/sim/scheduler.ts'
import { type InProcessNetwork, silent, testReplica } from '../../support/in-process.ts'

/** Returns a page, or `undefined` to stall. */
export type Answer = (after: number) => object | undefined

export const keyOf = (id: number): string => testReplica(id).peerId

const stall = (signal: AbortSignal): Promise<never> =>
  new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)))

/** The search of replica 3, from an empty ledger, in virtual time. Nothing is dialled for real. */
export function simulatedSearch(network: InProcessNetwork) {
  const scheduler = new Scheduler()
  const clock: Clock = {
    nowMs: () => scheduler.nowMs,
    monotonicMs: () => scheduler.nowMs,
    after: (ms, run) => scheduler.after(ms, run),
    soon: (run) => scheduler.soon(run),
  }
  const routes = new Map<number, Route>()
  const answers = new Map<number, Answer>()
  /** Who proves its key at an address. Any other address stalls. */
  const owners = new Map<string, number>()
  const asked: number[] = []
  const dialled: string[] = []
  const sourceOf = (id: number): ViewSource => ({
    peerId: keyOf(id),
    host: '127.0.0.1',
    async ask(after, signal, onChunk) {
      asked.push(id)
      const page = (await answers.get(id)?.(after)) ?? (await stall(signal))
      const bytes = Buffer.isBuffer(page) ? page : Buffer.from(JSON.stringify(page))
      onChunk?.(bytes.length)
      return bytes
    },
  })
  const transport = {
    setPeers: () => undefined,
    addresses: () => [],
    mistaken: () => [],
    routeTo: (id: number) => routes.get(id),
    connected: () => [...routes.keys()],
    connections: () => [...routes.keys()].map((id) => ({ source: sourceOf(id), dialled: undefined })),
  } as unknown as Libp2pTransport
  const dial = async (address: string, signal: AbortSignal): Promise<ViewSource> => {
    dialled.push(address)
    return sourceOf(owners.get(address) ?? (await stall(signal)))
  }
  const data = mkdtempSync(join(network.folder, 'search-'))
  const openBook = (): AddressBook => new AddressBook(transport, { data }, clock)
  const book = openBook()
  book.transport.setPeers([0, 1, 2].map((id) => ({ id, ...testReplica(id) })))
  const context = contextOf(network.genesis, { id: 3, ...testReplica(3) }, nativeSuite)
  const counters = new CounterMap()
  const modules = { book, clock, counters, ledger: network.get(1).ledger, logger: silent, transport }
  const createProber = () => ({ dial, close: async () => undefined })
  const search = new VoterSearch(context, { ...modules, createProber, live: { peers: undefined, forwardTo: [] } })
  const learnView = (view: View): void => context.views.learn(view)
  search.start({ claimedView: () => 3, learnView, peerTime: new PeerTime(modules) })
  return {
    ...{ answers, book, context, counters, data, dialled, openBook, owners, routes, scheduler, search },
    connect(id: number, answer: Answer): void {
      routes.set(id, 'own')
      answers.set(id, answer)
    },
    requestsTo: (id: number): number => asked.filter((it) => it === id).length,
    hintsOf: (id: number): readonly string[] | undefined => book.peers.find((it) => it.id === id)?.hints,
    pass: (ms: number): Promise<void> => scheduler.runUntil(scheduler.nowMs + ms),
  }
}
