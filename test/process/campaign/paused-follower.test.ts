import { readFileSync } from 'node:fs'
import { afterEach, expect, test } from 'vitest'
import { Load } from '../../../bench/chaos/clients.ts'
import { eventually } from '../../support/eventually.ts'
import { RealNetwork } from '../../support/real-network.ts'

/**
 * Longer than the allowed clock drift of a proposal, so that messages waiting in the sockets are outdated when they are
 * read. Long runs set it.
 */
const PAUSE_MS = Number(process.env.ETALON_PAUSE_MS ?? 6_000)
/**
 * Load before the pause. After five minutes LevelDB has filled its buffers, and memory is stable. Long runs set this
 * value too.
 */
const WARM_MS = Number(process.env.ETALON_WARM_MS ?? 0)
/**
 * Allowed growth of the other processes during the pause, beyond that of an equal period before it, in MiB: the limit
 * of the queue for a peer that does not read (docs/reference/limits.md).
 */
const GROWTH_MIB_MAX = 40

let processes: RealNetwork
let load: Load

afterEach(async ({ task }) => {
  load?.stop()
  await processes?.close(task.result?.state === 'fail')
})

/** Resident memory of the process of a replica, in MiB. */
function rssMiB(id: number): number {
  const { pid } = processes.node(id).child ?? expect.fail()
  return Number(/^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1_024
}

/** Growth of the processes within the duration of the pause, in MiB. */
async function growth(ids: readonly number[]): Promise<readonly number[]> {
  const before = ids.map(rssMiB)
  await new Promise((resolve) => setTimeout(resolve, PAUSE_MS))
  return ids.map((id, i) => rssMiB(id) - (before[i] ?? 0))
}

test(
  'a paused follower catches up under load, without halts, false accusations or unbounded queues',
  async () => {
    processes = await RealNetwork.start(4, { processes: true })
    const { leader } = await processes.node(0).status()
    const paused = (leader + 2) % 4
    const others = [0, 1, 2, 3].filter((id) => id !== paused)
    // Clients of the paused replica would block with it.
    const targets = others.map((id) => ({ url: processes.node(id).url, identity: processes.identity(id) }))
    load = new Load(processes.genesis, targets, 10)
    await eventually(() => load.times.length >= 100, 'load under way')

    await new Promise((resolve) => setTimeout(resolve, WARM_MS))
    // A new process grows for a while in any case. An equal period before the pause measures that growth.
    const usual = Math.max(...(await growth(others)))
    const stopped = performance.now()
    processes.node(paused).child?.kill('SIGSTOP')
    const grown = await growth(others)
    const during = load.since(stopped)
    await eventually(() => load.since(stopped) >= 100, 'transactions without the paused replica')
    expect(Math.max(...grown)).toBeLessThan(usual + GROWTH_MIB_MAX)
    const height = (await processes.node(others[0] ?? 0).status()).finalized
    const continued = performance.now()
    processes.node(paused).child?.kill('SIGCONT')
    await processes.node(paused).reaches(height)
    const levelMs = performance.now() - continued
    await eventually(() => load.since(continued) >= 200, 'load after the pause')
    const gap = load.longestGap(stopped)
    for (const id of [0, 1, 2, 3]) {
      expect(await processes.node(id).evidence(), `evidence held by replica ${id}`).toEqual([])
      expect(await processes.node(id).status()).toMatchObject({ health: 'running' })
    }

    // The replica votes: with another one stopped, every quorum needs it.
    const [gone = expect.fail()] = others.filter((id) => id !== leader)
    await processes.kill(gone)
    const alone = performance.now()
    await eventually(() => load.since(alone + 1_000) >= 100, 'transactions that need the replica that was paused')
    expect(load.contradictions).toEqual([])
    process.stderr.write(
      `paused follower: ${during} transactions during ${PAUSE_MS} ms, longest gap ${gap.toFixed(0)} ms, ` +
        `level again after ${levelMs.toFixed(0)} ms, the others grew by ${grown.map((mib) => mib.toFixed(0)).join(', ')} MiB, before that by up to ${usual.toFixed(0)} MiB\n`,
    )
  },
  600_000 + WARM_MS + 4 * PAUSE_MS,
)
