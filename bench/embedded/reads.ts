import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { nativeSuite } from '../../src/base/crypto/native.js'
import { EtalonClient, readMemberKey } from '../../src/client/index.js'
import { identity } from '../../src/contracts/identity/contract.js'
import { logbook } from '../../src/contracts/logbook/contract.js'
import { createLogger, createNode, type Node, readConfig, startNetwork } from '../../src/index.js'
import { LocalCluster } from '../../src/node/local-cluster.js'
import { median, rounded } from '../figures.js'

/** Latency of fresh reads against writes, in a network of four. bench/README.md describes the method. */

const ENTRY = { category: 'bench', subject: 'embedded', payload: 'x'.repeat(256) }
const WARM_UP_ROUNDS = 300
/** Each round reads this often after its write, so that the rate of reads is realistic for a loop of them too. */
const READS_PER_ROUND = 4

interface Caller {
  write(): Promise<unknown>
  read(): Promise<unknown>
}

/** Medians, ms, and their ratios to that of a write. */
export interface ReadLatencies {
  readonly writeMs: number
  /** A read directly after a write, which must wait for the ledger. */
  readonly readAfterWriteMs: number
  readonly readMs: number
  readonly ratioAfterWrite: number
  readonly ratio: number
}

async function millisecondsOf(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now()
  await work()
  return performance.now() - startMs
}

/** Writes and reads alternate, so that the machine's noise affects both alike. */
async function latenciesOf({ write, read }: Caller, rounds: number): Promise<ReadLatencies> {
  const [writes, firstReads, reads]: [number[], number[], number[]] = [[], [], []]
  for (let round = -WARM_UP_ROUNDS; round < rounds; round++) {
    if (round === 0) for (const times of [writes, firstReads, reads]) times.length = 0
    writes.push(await millisecondsOf(write))
    for (let i = 0; i < READS_PER_ROUND; i++) (i === 0 ? firstReads : reads).push(await millisecondsOf(read))
  }
  const [writeMs, readAfterWriteMs, readMs] = [median(writes), median(firstReads), median(reads)]
  return {
    writeMs: rounded(writeMs),
    readAfterWriteMs: rounded(readAfterWriteMs),
    readMs: rounded(readMs),
    ratioAfterWrite: rounded(readAfterWriteMs / writeMs),
    ratio: rounded(readMs / writeMs),
  }
}

const callerOf = (host: Pick<Node, 'contract'>): Caller => {
  const [log, members] = [host.contract(logbook), host.contract(identity)]
  return { write: () => log.append(ENTRY), read: () => members.organization({ id: 'nmi' }, { fresh: true }) }
}

/** All four replicas share this process, as in a test. */
export async function inOneProcess(rounds: number): Promise<ReadLatencies> {
  const { nodes, stop } = await startNetwork({ config: { checkContracts: false } })
  return await latenciesOf(callerOf(nodes[0]), rounds).finally(stop)
}

/** This process embeds a follower, and later is a client of all four. The others are processes of their own. */
export async function inSeparateProcesses(rounds: number): Promise<Record<'embedded' | 'client', ReadLatencies>> {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-bench-embedded-'))
  const cluster = await LocalCluster.prepare({ folder, replicas: 4 })
  try {
    await Promise.all([1, 2, 3].map((id) => cluster.startReplica(id)))
    const node = await createNode(readConfig(join(folder, 'nmi', 'config.json')), { logger: createLogger('error') })
    const embedded = await latenciesOf(callerOf(node), rounds).finally(() => node.stop())
    await cluster.startReplica(0)
    const client = new EtalonClient({
      genesis: cluster.genesis,
      urls: cluster.running().map(({ url }) => url),
      identity: readMemberKey(readFileSync(cluster.adminKeyFile('nmi'), 'utf8')),
      suite: nativeSuite,
    })
    return { embedded, client: await latenciesOf(callerOf(client as Pick<Node, 'contract'>), rounds) }
  } finally {
    await cluster.stop('SIGKILL')
    rmSync(folder, { recursive: true, force: true })
  }
}
