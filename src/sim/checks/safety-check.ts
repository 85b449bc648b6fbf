import type { Digest, Height, Signed } from '../../protocol/types/index.ts'
import type { FinalBlock } from '../../replica/index.ts'
import { Ballots } from '../clients/ballots.ts'
import type { Machine } from '../machine.ts'
import { EPOCH_MS } from '../process.ts'
import type { SeenBlock, World } from '../world.ts'
import type { Acknowledged } from './acknowledged.ts'
import { Agreement, ChainCheck, dateProblem, ExactlyOnce } from './checkers.ts'
import { LedgerCheck } from './ledger-check.ts'

/** Keeps the one chain that a history has decided, and checks every vote, block, receipt and ledger against it. */
export class SafetyCheck {
  readonly agreement = new Agreement()
  readonly #world: World
  readonly #chain: ChainCheck
  readonly #ballots = new Ballots()
  readonly #once = new ExactlyOnce()
  readonly #denied: Digest[] = []

  constructor(world: World) {
    this.#world = world
    this.#chain = new ChainCheck(world.crypto.suite, world.genesis)
  }

  sent(machine: Machine, signed: Signed): void {
    const { message, sender, view } = signed
    if (message.kind !== 'accept') return
    const votes = this.#chain.votesNeeded({ ...signed, message })
    const header = votes && this.#ballots.note(sender, view, message, votes)
    if (header) this.#checkAgreement(machine, message.height, header)
  }

  final(machine: Machine, block: FinalBlock): void {
    const world = this.#world
    const { sealed, finality } = block
    const { height, transactions } = sealed.header
    world.note(machine.address, 'final', `block ${height} ${sealed.hash.slice(0, 8)} ${transactions} tx`)
    for (const { header, hash } of [sealed, ...finality.headers]) this.#checkAgreement(machine, header.height, hash)
    this.#checkProof(machine, block)
    world.report('misdated', machine, dateProblem(sealed, EPOCH_MS + world.scheduler.nowMs))
  }

  receipt(machine: Machine, block: FinalBlock): void {
    this.#checkAgreement(machine, block.sealed.header.height, block.sealed.hash)
    this.#checkProof(machine, block)
  }

  written(machine: Machine, { height, hash, transactions }: SeenBlock): void {
    this.#checkAgreement(machine, height, hash)
    this.#world.report('executed-twice', machine, this.#once.check(height, transactions))
  }

  /** Registers a transaction that the SDK reported as not executed, and that must never appear in the chain. */
  deny(id: Digest): void {
    this.#denied.push(id)
  }

  /** Forgets the blocks above `base`, which a recovery has abandoned. */
  rewind(base: Height): void {
    this.agreement.rewind(base)
    this.#once.rewind(base)
  }

  checkLedgers(receipts: readonly Acknowledged[]): void {
    const world = this.#world
    for (const id of this.#denied)
      if (this.#once.has(id)) world.violate('client', -1, `the SDK reported ${id} as not executed`)
    const check = new LedgerCheck(this.#chain, this.agreement, world.genesis.parameters.window)
    for (const machine of world.correct()) {
      const { running } = machine
      if (running === undefined) world.violate('stuck', machine.address, `it is down: ${machine.halt}`)
      else check.check(running, receipts, (kind, problem) => world.report(kind, machine, problem))
    }
  }

  #checkAgreement(machine: Machine, height: Height, hash: Digest): void {
    this.#world.report('agreement', machine, this.agreement.check(height, hash))
  }

  #checkProof(machine: Machine, { sealed, finality }: FinalBlock): void {
    const { running } = machine
    // The chain check needs every view created so far.
    if (running !== undefined && !this.#chain.knows(finality.certificate.view)) this.#chain.learn(running.ledger)
    this.#world.report('chain', machine, this.#chain.finalityProblem(sealed, finality))
  }
}
