import type { ClusterReplica } from '../src/node/local-cluster.js'
import { processUsage } from './process-usage.js'

export const NOTHING = {
  cpu: 0,
  main: 0,
  written: 0,
  fsyncs: 0,
  blocks: 0,
  frames: 0,
  bytes: 0,
  made: 0,
  checked: 0,
  logSyncs: 0,
  ledgerSyncs: 0,
}

export type Totals = typeof NOTHING

/** CPU time of the replicas so far, µs. */
export const cpuOf = (replicas: readonly ClusterReplica[]): number =>
  replicas.reduce((total, { pid }) => total + processUsage(pid).cpuMicros, 0)

/** CPU time from the operating system and counters from the replicas, as totals of all replicas. */
export async function totals(replicas: readonly ClusterReplica[]): Promise<Totals> {
  const main = replicas.reduce((total, { pid }) => total + processUsage(pid).mainMicros, 0)
  const written = replicas.reduce((total, { pid }) => total + processUsage(pid).writtenBytes, 0)
  const counted = await Promise.all(replicas.map(({ url }) => counters(url)))
  const sum = (name: string): number => counted.reduce((total, counts) => total + (counts.get(name) ?? 0), 0)
  const votes = ['envelope', 'certificate', 'installation', 'batch', 'fetch', 'reply']
  const logSyncs = sum('wal_syncs')
  const ledgerSyncs = sum('ledger_syncs')
  return {
    cpu: cpuOf(replicas),
    main,
    written,
    fsyncs: logSyncs + ledgerSyncs,
    blocks: sum('blocks'),
    frames: votes.reduce((total, kind) => total + sum(`frames.${kind}`), 0),
    bytes: sum('bytes.sent'),
    made: sum('signatures_made'),
    checked: sum('signatures_checked'),
    logSyncs,
    ledgerSyncs,
  }
}

async function counters(url: string): Promise<Map<string, number>> {
  const text = await (await fetch(`${url}/metrics`)).text()
  const counts = new Map<string, number>()
  for (const [, family, kind, count] of text.matchAll(/^etalon_([a-z_]+)_total(?:\{kind="([^"]+)"\})? (\S+)$/gm)) {
    if (family !== undefined) counts.set(kind === undefined ? family : `${family}.${kind}`, Number(count))
  }
  return counts
}
