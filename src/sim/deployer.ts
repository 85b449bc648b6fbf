import type { Random } from '../base/random.js'
import { uploadCalls } from '../contracts/code/store.js'
import { hashText } from '../contracts/engine/text.js'
import { resultOf } from './acknowledged.js'
import { DEPLOYED, fileOf, TOTAL } from './deployed-code.js'
import type { Machine } from './machine.js'
import { EPOCH_MS } from './process.js'
import type { SimMs } from './scheduler.js'
import type { Call } from './transactions.js'
import type { Submission, Workload } from './workload.js'
import type { World } from './world.js'

const PAUSE_MS_SPREAD = 3_000
const PROPOSAL_VALID_FOR_MS = 3_600_000

/** Organizations that deploy code and replace it again and again, while clients call it and query every replica. */
export class Deployer {
  readonly #world: World
  readonly #random: Random
  readonly #workload: Workload
  readonly #procedure = this.#deployments()
  /** The last call of `governance`. */
  #pending: Submission | undefined
  #calls: Submission[] = []

  constructor(world: World, random: Random, workload: Workload) {
    this.#world = world
    this.#random = random
    this.#workload = workload
  }

  /** Keeps them busy until an instant. */
  run(untilMs: SimMs): void {
    const { scheduler } = this.#world
    if (scheduler.nowMs >= untilMs) return
    this.#govern()
    this.#call()
    for (const machine of this.#world.correct()) void this.#query(machine)
    scheduler.after(1 + this.#random.below(PAUSE_MS_SPREAD), () => this.run(untilMs))
  }

  /** Yields the calls of `governance`, and gets their results. If one is lost, the next version is tried. */
  *#deployments(): Generator<Call, never, unknown> {
    const { crypto, genesis, scheduler } = this.#world
    const govern = (organization: number, method: string, args: unknown): Call => {
      return { organization, who: 'admin', contract: 'governance', method, args }
    }
    for (let version = 1; ; version++) {
      const file = fileOf(version)
      const code = hashText(crypto.suite, file)
      for (const part of uploadCalls(file, code)) yield govern(0, 'upload', part)
      const changes = [{ kind: 'code', contract: DEPLOYED, version: `${version}.0.0`, code }]
      const expiresMs = EPOCH_MS + scheduler.nowMs + PROPOSAL_VALID_FOR_MS
      const proposed = yield govern(0, 'propose', { title: 'code', changes, expiresMs })
      if (proposed === undefined) continue
      const { proposal } = proposed as { readonly proposal: number }
      for (const organization of genesis.organizations.keys()) {
        const voted = yield govern(organization, 'vote', { proposal, approve: true })
        if ((voted as { readonly status: string } | undefined)?.status !== 'approved') continue
        this.#world.count('code.deployed')
        break
      }
    }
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
    this.#calls.push(this.#workload.submit({ organization, who: 'client', contract: DEPLOYED, method, args: {} }))
  }

  async #query({ address, running }: Machine): Promise<void> {
    if (running === undefined) return
    const { ledger, runtime } = running
    const answer = await runtime.query(DEPLOYED, 'total', {}, ledger, ledger.tip().header.height)
    if (answer.ok && answer.value === TOTAL) this.#world.count('code.queries')
    else if (answer.ok || answer.code !== 'runtime/unknown-contract')
      this.#world.violate('code', address, `the purses do not hold ${TOTAL}: ${JSON.stringify(answer)}`)
  }
}
