import { ok } from 'node:assert'
import { renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { auditLedger } from '../../../src/apps/operations/audit-ledger.ts'
import { importLedger } from '../../../src/apps/operations/import-ledger.ts'
import { EtalonError } from '../../../src/base/errors.ts'
import { Random } from '../../../src/base/random.ts'
import { readConfig } from '../../../src/node/config/config.ts'
import type { ProvenBlockDocument } from '../../../src/protocol/codec/proven-block.ts'
import type { Load } from '../clients.ts'
import { type Hit, planHits, strike } from './damage.ts'
import { IDS, type Site, waitFor } from './site.ts'

/** The errors with which a replica may answer for a block that it cannot serve now. */
const REFUSALS = ['ledger/corrupt', 'block/pruned', 'block/unknown', 'replica/stopping', 'api/rate-limited']
/** Starts that a supervisor tries before it calls the operator. */
const START_ATTEMPTS = 3
/** Time for which the operator lets peers repair blocks, before importing the ledger that was set aside, ms. */
const PATIENCE_MS = 20_000

const quiet = (): void => undefined

/** Returns a block as a replica serves it, without the certificate, which differs between replicas. */
export async function servedBlock(site: Site, id: number, height: number): Promise<string | undefined> {
  const answer = await site.get<Partial<ProvenBlockDocument>>(id, `blocks/${height}/receipts`)
  if (answer?.proof !== undefined)
    return JSON.stringify({ ...answer, proof: [answer.proof.header, answer.proof.receipts] })
  // A replica restarts itself to replace a table, and refuses the reads that wait at that moment.
  const isRestarting = answer?.code === 'read/behind' && JSON.stringify(answer).includes('the replica is stopping')
  ok(
    answer?.code === undefined || REFUSALS.includes(answer.code) || isRestarting,
    `replica ${id} answered ${answer?.code} for block ${height}`,
  )
  return undefined
}

/** Damages a running network once, plays its supervisor and operator, and checks that it heals. */
export class Trial {
  hits: readonly Hit[] = []
  /** Replicas that died, and were started again. */
  crashes = 0
  /** The one replica whose main database is hit too. Only it may need the operator. */
  readonly victim: number | undefined
  #setAside: { readonly path: string; atMs: number } | undefined
  readonly #site: Site
  readonly #random: Random
  readonly #history: readonly string[]

  /** @param history the blocks from height 1, as they were served before the damage */
  constructor(site: Site, seed: number, history: readonly string[]) {
    this.#site = site
    this.#random = new Random(seed)
    this.#history = history
    this.victim = seed % 3 === 0 ? this.#random.pick(IDS) : undefined
  }

  get neededOperator(): boolean {
    return this.#setAside !== undefined
  }

  /** @throws Error at the first violation */
  async run(): Promise<void> {
    const site = this.#site
    await site.cluster.start()
    const load = site.startLoad(1)
    try {
      await waitFor('the first receipts', () => load.seen.size >= IDS.length)
      const ledgers = IDS.map((id) => site.path(id, 'data', 'ledger'))
      const planned = await planHits(this.#random, ledgers, this.victim, join(site.cluster.folder, '../scratch'))
      this.hits = planned.filter((hit) => strike(ledgers[hit.replica] as string, hit))
      // Some replicas compact before they notice the damage, and all do afterwards.
      await site.compact(IDS.filter(() => this.#random.chance(0.5)))
      await this.#heal(load)
      await site.compact(IDS)
      do await this.#heal(load)
      while (!(await this.#verify(load)))
    } finally {
      load.stop()
    }
  }

  /** Waits until all replicas have written new blocks, and serve all old ones. */
  async #heal(load: Load): Promise<void> {
    const site = this.#site
    const tips = await Promise.all(IDS.map(async (id) => (await site.status(id))?.finalized ?? 0))
    const target = Math.max(...tips, newestSeen(load)) + 4
    const unread = IDS.map(() => new Set(this.#history.keys()))
    const isHealed = async (id: number): Promise<boolean> => {
      await this.#attend(id)
      await this.#read(id, unread[id] as Set<number>)
      const { finalized = 0, health, history } = (await site.status(id)) ?? {}
      const isWhole = history?.gaps.length === 0 && history.damaged === undefined && unread[id]?.size === 0
      return isWhole && health === 'running' && finalized >= target
    }
    await waitFor('the replicas to heal', async () => {
      await this.#importIfStuck()
      return (await Promise.all(IDS.map(isHealed))).every(Boolean)
    })
  }

  async #read(id: number, unread: Set<number>): Promise<void> {
    for (const index of unread) {
      const served = await servedBlock(this.#site, id, index + 1)
      if (served === undefined) return
      ok(served === this.#history[index], `replica ${id} served a wrong block ${index + 1}`)
      unread.delete(index)
    }
  }

  /** Restarts a dead replica as a supervisor would, and calls the operator if that does not help. */
  async #attend(id: number): Promise<void> {
    const site = this.#site
    if (site.process(id) === undefined) {
      this.crashes += 1
      for (let attempt = 0; attempt < START_ATTEMPTS && site.process(id) === undefined; attempt++)
        await site.cluster.startReplica(id).catch(quiet)
      if (site.process(id) === undefined) return await this.#replaceLedger(id, 'it does not start')
    }
    const { health, problem = '' } = (await site.status(id)) ?? {}
    // After a failed compaction, the replica restarts itself.
    if (health !== 'halted' || problem.startsWith('ledger/write-failed')) return
    ok(problem.includes('etalon ledger import'), `replica ${id} halted without naming the steps: ${problem}`)
    await this.#replaceLedger(id, problem)
  }

  /** Follows the steps that the error names. */
  async #replaceLedger(id: number, why: string): Promise<void> {
    ok(id === this.victim && !this.neededOperator, `replica ${id} needs an operator: ${why}`)
    const site = this.#site
    await site.cluster.stopReplica(id)
    this.#setAside = { path: site.path(id, 'old-ledger'), atMs: performance.now() }
    renameSync(site.path(id, 'data', 'ledger'), this.#setAside.path)
    rmSync(site.path(id, 'data', 'wal'))
    await site.cluster.startReplica(id)
  }

  /** The ledger that was set aside may have the last copy of a block. */
  async #importIfStuck(): Promise<void> {
    const site = this.#site
    if (this.#setAside === undefined || performance.now() - this.#setAside.atMs < PATIENCE_MS) return
    for (const id of IDS) {
      if ((await site.status(id))?.history?.damaged === undefined) continue
      await site.cluster.stopReplica(id)
      await importLedger(readConfig(site.path(id, 'config.json')), this.#setAside.path, quiet).catch(
        (error: unknown) => {
          if (!(error instanceof EtalonError && error.code === 'backup/damaged')) throw error
        },
      )
      await site.cluster.startReplica(id)
      break
    }
    this.#setAside.atMs = performance.now()
  }

  /** Runs `ledger verify --replay` on all replicas. Returns `false` if it found damage that the victim had not read yet. */
  async #verify(load: Load): Promise<boolean> {
    const site = this.#site
    ok(load.contradictions.length === 0, 'a transaction got two different receipts')
    const acknowledged = newestSeen(load)
    await site.cluster.stop()
    let newest = 0
    for (const id of IDS) {
      const folder = {
        data: site.path(id, 'data'),
        ledger: site.path(id, 'data', 'ledger'),
        genesis: site.cluster.genesis,
      }
      const { blocks, problems, replayed } = await auditLedger(folder, true, quiet)
      newest = Math.max(newest, blocks)
      if (problems.length === 0 && replayed) continue
      await this.#replaceLedger(id, `its ledger does not verify: ${problems[0]?.detail}`)
      await Promise.all(IDS.filter((other) => other !== id).map((other) => site.cluster.startReplica(other)))
      return false
    }
    ok(newest >= acknowledged, `the acknowledged block ${acknowledged} is lost`)
    return true
  }
}

const newestSeen = (load: Load): number => Math.max(0, ...Array.from(load.seen.values(), ({ height }) => height))
