import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { processUsage } from '../../src/apps/benchmark/process-usage.ts'
import { VerifyProbe } from '../../src/apps/benchmark/verify-probe.ts'
import { randomText } from '../../src/apps/benchmark/workloads.ts'
import { PAYLOAD_BYTES } from '../report/scenarios.ts'
import { cometbft } from './cometbft.ts'
import { etcd } from './etcd.ts'
import type { Peer, RunningPeer } from './peer.ts'
import { cpuMicrosOf } from './processes.ts'

export const PEERS: readonly Peer[] = [cometbft, etcd]

/** Figures of another system under the load of closed-loop clients. */
export interface PeerFigures {
  readonly name: string
  readonly version: string
  readonly does: string
  readonly clients: number
  readonly figures: {
    /** CPU time of a transaction at all nodes together, in verifications of an Ed25519 signature in the same run. */
    readonly cpu: number
    readonly tps: number
    readonly p50Ms: number
    readonly p99Ms: number
    /** Peak memory of the largest node. */
    readonly rssMiB: number
    readonly verifyMicros: number
  }
}

const CLIENTS = [1, 200]
/** None of the systems compiles at run time, so a short warm-up is enough. */
const WARM_UP_SECONDS = 3

/**
 * Measures all systems that are installed on this machine, with one client and with many.
 * @returns nothing for missing systems, which are reported with `say`
 */
export async function measurePeers(seconds: number, say: (text: string) => void): Promise<readonly PeerFigures[]> {
  const measured: PeerFigures[] = []
  for (const peer of PEERS) {
    const version = peer.version()
    if (version === undefined) {
      say(`${peer.name}: not installed`)
      continue
    }
    for (const clients of CLIENTS) {
      say(`${peer.name}: ${clients === 1 ? 'one client' : `${clients} clients`}`)
      const figures = await measurePeer(peer, clients, seconds)
      measured.push({ name: peer.name, version, does: peer.does, clients, figures })
    }
  }
  return measured
}

async function measurePeer(peer: Peer, clients: number, seconds: number): Promise<PeerFigures['figures']> {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-peer-'))
  const running = await peer.start(folder)
  try {
    return await load(running, clients, seconds)
  } finally {
    await running.stop()
    rmSync(folder, { recursive: true, force: true })
  }
}

/** Each client has one pending transaction. Counts those that end within the measured time. */
async function load(peer: RunningPeer, clients: number, seconds: number): Promise<PeerFigures['figures']> {
  const latencies: number[] = []
  const startMs = performance.now()
  const beginMs = startMs + WARM_UP_SECONDS * 1_000
  const endMs = beginMs + seconds * 1_000
  const client = async (index: number): Promise<void> => {
    for (let round = 0; performance.now() < endMs; round++) {
      const sentMs = performance.now()
      await peer.submit(index, `c${index}r${round}`, randomText(PAYLOAD_BYTES))
      const nowMs = performance.now()
      if (nowMs >= beginMs && nowMs < endMs) latencies.push(nowMs - sentMs)
    }
  }
  const all = Promise.all(Array.from({ length: clients }, (_, index) => client(index)))
  const measured = async (): Promise<readonly [cpuMicros: number, verifyMicros: number]> => {
    await sleepUntil(beginMs)
    const before = cpuMicrosOf(peer.pids)
    const probe = new VerifyProbe()
    await sleepUntil(endMs)
    probe.stop()
    return [cpuMicrosOf(peer.pids) - before, probe.microsPerVerify]
  }
  const [[cpuMicros, verifyMicros]] = await Promise.all([measured(), all])
  latencies.sort((a, b) => a - b)
  const at = (share: number): number => latencies[Math.floor((latencies.length - 1) * share)] ?? Number.NaN
  return {
    cpu: cpuMicros / latencies.length / verifyMicros,
    tps: latencies.length / seconds,
    p50Ms: at(0.5),
    p99Ms: at(0.99),
    rssMiB: Math.max(...peer.pids.map((pid) => processUsage(pid).rssPeakMiB)),
    verifyMicros,
  }
}

const sleepUntil = (atMs: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, Math.max(0, atMs - performance.now())))
