// Connects with the keys of admitted observers, and requests as much as the voters read, or imitates an honest observer.
import { setTimeout } from 'node:timers/promises'
import { RELEASE } from '../../src/base/release.ts'
import { readConfig } from '../../src/node/config/config.ts'
import { networkOf } from '../../src/node/config/network-id.ts'
import { readReplicaKeys } from '../../src/node/keys/keystore.ts'
import { createLogger } from '../../src/node/monitoring/logger.ts'
import { decodeTransportKey } from '../../src/p2p/keys.ts'
import { createLibp2pTransport } from '../../src/p2p/libp2p-transport.ts'
import { encodeFrame, type Frame } from '../../src/protocol/codec/frame.ts'
import type { TrafficClass, Transport } from '../../src/protocol/ports.ts'
import { LIMITS } from '../../src/protocol/types/index.ts'

const RETRY_MS = 20
/** Frames that are queued at once. The process would otherwise not read its answers. */
const BURST = 200

/** An honest observer fetches at most this often, ms. */
const FETCH_MS = 100

const [kind = '', top = '', blocksPerSecond = '', ...configPaths] = process.argv.slice(2)
const heightAt = (i: number): number => 1 + ((i * LIMITS.fetchBlocksMax) % Number(top))

const blocks = (i: number): Frame => ({
  kind: 'fetch',
  request: {
    batches: [],
    values: [],
    held: [],
    fromHeight: heightAt(i),
    toHeight: heightAt(i) + LIMITS.fetchBlocksMax,
  },
})
const snapshots = (i: number): Frame => ({
  kind: 'snapshot-request',
  request: { height: 0, manifest: i % 2 === 0, chunks: [], fromHeight: heightAt(i), toHeight: heightAt(i) + 63 },
})
const LEVEL = { view: 0, regency: 1, requested: 1, executed: 0, final: 0, abstainsUntil: 0, awaitsSync: false }
const REST = { lanes: [], roundTripMs: 0, oldest: 1, snapshot: 0, instance: 0, twins: [], roundTrips: [] }
const CLAIMS = {
  release: { version: RELEASE, contracts: [] },
  history: { isFull: false, floor: 1, written: 0, gaps: [] },
  links: { broken: [] },
}
const pings = (i: number): Frame => ({ kind: 'status', status: { ...LEVEL, ...REST, ...CLAIMS, ping: i + 1 } })

const STREAMS: Readonly<Record<string, Partial<Record<TrafficClass, (i: number) => Frame>>>> = {
  blocks: { transfer: blocks },
  snapshots: { transfer: snapshots },
  pings: { transfer: pings },
  all: { consensus: pings, batch: blocks, transfer: snapshots },
}

/** Repeats the traffic of an observer that follows the load. A pong stands in for the voter's extra status. */
async function imitate(transport: Transport, voters: number): Promise<void> {
  const send = (to: number, frame: Frame): boolean => transport.send(to, 'transfer', encodeFrame(frame))
  const count = Math.ceil((Number(blocksPerSecond) * FETCH_MS) / 1_000)
  await setTimeout(Math.random() * FETCH_MS)
  for (let i = 0; ; i++) {
    const fromHeight = 1 + ((i * count) % Number(top))
    const request = { batches: [], values: [], held: [], fromHeight, toHeight: fromHeight + count - 1 }
    send(i % voters, { kind: 'fetch', request })
    await setTimeout(FETCH_MS / 2)
    send((i + 1) % voters, pings(i))
    await setTimeout(FETCH_MS / 2)
  }
}

async function request(configPath: string): Promise<void> {
  const config = readConfig(configPath)
  const { genesisDocument: genesis } = config
  const transport = createLibp2pTransport({
    privateKey: await decodeTransportKey(readReplicaKeys(config.keys).transportSeed),
    self: config.replica,
    networkId: networkOf(genesis),
    listen: [],
    peers: genesis.replicas.map((info) => ({ ...info, addresses: config.peers?.[info.id] ?? info.addresses })),
    security: 'both',
    logger: createLogger('silent', {}),
  })
  await transport.start(() => undefined)
  if (kind === 'honest') return await imitate(transport, genesis.replicas.length)
  const pour = async (to: number, traffic: TrafficClass, frameAt: (i: number) => Frame): Promise<void> => {
    for (let i = 0; ; await setTimeout(RETRY_MS)) {
      const end = i + BURST
      while (i < end && transport.send(to, traffic, encodeFrame(frameAt(i)))) i += 1
    }
  }
  for (const { id } of genesis.replicas) {
    for (const [traffic, frameAt] of Object.entries(STREAMS[kind] ?? {}))
      void pour(id, traffic as TrafficClass, frameAt)
  }
}

process.once('disconnect', () => process.exit(0))
await Promise.all(configPaths.map(request))
