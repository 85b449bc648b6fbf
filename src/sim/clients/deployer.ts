import type { Random } from '../../base/random.ts'
import { uploadCalls } from '../../contracts/code/store.ts'
import { hashText } from '../../contracts/engine/text.ts'
import type { Change } from '../../contracts/governance/model.ts'
import { resultOf } from '../checks/acknowledged.ts'
import type { Machine } from '../machine.ts'
import { EPOCH_MS } from '../process.ts'
import type { SimMs } from '../scheduler.ts'
import type { Call } from '../transactions.ts'
import type { World } from '../world.ts'
import { DEPLOYED, fileOf, TOTAL } from './deployed-code.ts'
import type { Submission, Workload } from './workload.ts'

const PAUSE_MS_SPREAD = 3_000
const PROPOSAL_VALID_FOR_MS = 3_600_000
const RETIRE_CHANCE = 0.4

function govern(organization: number, method: string, args: unknown): Call {
  return { organization, who: 'admin', contract: 'governance', method, args }
}

/**
 * Simulates organizations that keep deploying, replacing and retiring code, while clients call it and query every
 * correct replica.
 */
export class Deployer {
  readonly #world: World
  readonly #random: Random
  readonly #workload: Workload
  readonly #procedure = this.#deployments()
  /** The most recent call to `governance`. */
  #pending: Submission | undefined
  #calls: Submission[] = []

  constructor(world: World, random: Random, workload: Workload) {
    this.#world = world
    this.#random = random
    this.#workload = workload
  }

  /** Generates activity until `untilMs`. */
  run(untilMs: SimMs): void {
    const { scheduler } = this.#world
    if (scheduler.nowMs >= untilMs) return
    this.#govern()
    this.#call()
    for (const machine of this.#world.correct()) void this.#query(machine, this.#random.pick(DEPLOYED))
    scheduler.after(1 + this.#random.below(PAUSE_MS_SPREAD), () => this.run(untilMs))
  }

  /**
   * Yields successive calls to `governance`, and receives their results. A lost call is not retried. If that leaves a
   * change unapproved, the generator moves on to the next change.
   */
  *#deployments(): Generator<Call, never, unknown> {
    const running = new Set<string>()
    for (let version = 1; ; version++) {
      const contract = this.#random.pick(DEPLOYED)
      if (running.has(contract) && this.#random.chance(RETIRE_CHANCE)) {
        running.delete(contract)
        if (yield* this.#decide({ kind: 'retire', contract })) this.#world.count('code.retired')
        continue
      }
      const file = fileOf(contract, version)
      const code = hashText(this.#world.crypto.suite, file)
      for (const part of uploadCalls(file, code)) yield govern(0, 'upload', part)
      const isApproved = yield* this.#decide({ kind: 'code', contract, version: `${version}.0.0`, code })
      if (!isApproved) continue
      this.#world.count('code.deployed')
      if (running.has(contract)) this.#world.count('code.replaced')
      running.add(contract)
    }
  }

  /** Proposes a change and votes for it. Returns whether a receipt reported its approval. */
  *#decide(change: Change): Generator<Call, boolean, unknown> {
    const { genesis, scheduler } = this.#world
    const expiresMs = EPOCH_MS + scheduler.nowMs + PROPOSAL_VALID_FOR_MS
    const proposed = yield govern(0, 'propose', { title: 'code', changes: [change], expiresMs })
    if (proposed === undefined) return false
    const { proposal } = proposed as { readonly proposal: number }
    for (const organization of genesis.organizations.keys()) {
      const voted = yield govern(organization, 'vote', { proposal, approve: true })
      if ((voted as { readonly status: string } | undefined)?.status === 'approved') return true
    }
    return false
  }

  #govern(): void {
    if (this.#pending !== undefined && this.#isOpen(this.#pending)) return
    const acknowledged = this.#pending?.acknowledged
    const next = this.#procedure.next(acknowledged && resultOf(acknowledged))
    this.#pending = this.#workload.submit(next.value)
  }

  #isOpen({ acknowledged, made }: Submission): boolean {
    return acknowledged === undefined && EPOCH_MS + this.#world.scheduler.nowMs <= made.validUntilMs
  }

  #call(): void {
    for (const { acknowledged } of this.#calls) {
      if (acknowledged !== undefined) this.#world.count(resultOf(acknowledged) ? 'code.done' : 'code.refused')
    }
    this.#calls = this.#calls.filter((call) => this.#isOpen(call))
    const organization = this.#random.below(this.#world.genesis.organizations.length)
    const method = this.#random.chance(0.25) ? 'spill' : 'move'
    const contract = this.#random.pick(DEPLOYED)
    this.#calls.push(this.#workload.submit({ organization, who: 'client', contract, method, args: {} }))
  }

  async #query({ address, running }: Machine, contract: string): Promise<void> {
    if (running === undefined) return
    const { ledger, runtime } = running
    const answer = await runtime.query(contract, 'total', {}, ledger, ledger.tip().header.height)
    if (answer.ok && answer.value === TOTAL) this.#world.count('code.queries')
    else if (answer.ok || answer.code !== 'runtime/unknown-contract')
      this.#world.violate('code', address, `the ${contract} do not hold ${TOTAL}: ${JSON.stringify(answer)}`)
  }
}
