import { decodeEnvelope } from '../../protocol/codec/consensus.ts'
import { decodeFrame, type Frame } from '../../protocol/codec/frame.ts'
import type { CodecContext } from '../../protocol/codec/transaction.ts'
import type { MessageKind, Signed } from '../../protocol/types/index.ts'
import { type Machine, mayVote } from '../machine.ts'
import type { Address } from '../network.ts'
import type { World } from '../world.ts'
import type { Fault } from './fault.ts'

/** The consensus messages that the isolated machine may still send. Neither kind proves that a height is final. */
const HARMLESS: readonly MessageKind[] = ['propose', 'write']
const PROOFS: readonly Frame['kind'][] = ['certificate', 'status', 'reply', 'snapshot-reply', 'installation']

/**
 * A fault that delivers ACCEPTs to only one machine, the isolated one, and waits until the others have executed and
 * accepted several heights without finalizing them. The others then lose power and keep only their synced data. With
 * the `lone` parameter, the isolated machine, which holds the certificates, is also disconnected. After the restart,
 * the others must reach the same decisions as the isolated machine.
 *
 * With the `thaw` parameter, the fault first lets the ACCEPTs through again, and cuts the power at the first ACCEPT for
 * a new height. That vote may rely on a certificate that is not yet durable.
 */
export class Blackout {
  readonly #world: World
  readonly #codec: CodecContext
  #armed: Fault | undefined
  /** Highest height that was accepted since the fault began. */
  #accepted = 0
  #isThawed = false
  #struck: readonly Machine[] = []

  constructor(world: World, codec: CodecContext) {
    this.#world = world
    this.#codec = codec
  }

  arm(fault: Fault): void {
    const [lone = 0] = fault.targets
    this.#armed = fault
    this.#accepted = 0
    this.#isThawed = false
    this.#world.network.withhold = (from, to, frame) => this.#withholds(lone, from, to, frame)
  }

  /** Ends the fault, and restarts the machines that lost power. */
  disarm(fault: Fault): void {
    if (fault.kind !== 'blackout') return
    this.#release(fault)
    for (const machine of this.#struck) this.#world.start(machine)
    this.#struck = []
  }

  heal(): void {
    if (this.#armed !== undefined) this.#release(this.#armed)
    this.#struck = []
  }

  /** Observes a message that a machine sent. */
  heard({ message }: Signed): void {
    const fault = this.#armed
    if (fault === undefined || message.kind !== 'accept') return
    const { depth = 2, holdMs = 0, thaw = 0 } = fault.parameters
    const [lone = 0] = fault.targets
    const isNew = message.height > this.#accepted
    if (isNew) this.#accepted = message.height
    if (!(this.#isThawed ? isNew : this.#isRipe(lone, depth))) return
    if (thaw === 1 && !this.#isThawed) {
      this.#isThawed = true
      return
    }
    // Wait `holdMs` before cutting the power, because the last ACCEPTs are still in flight to the isolated machine.
    this.#world.scheduler.after(holdMs, () => {
      if (this.#armed === fault) this.#strike(fault, lone)
    })
  }

  #isRipe(lone: Address, depth: number): boolean {
    const others = this.#others(lone).filter(({ running }) => running !== undefined)
    const deep = others.filter(({ running }) => {
      const { executed, finalized } = running?.replica.status() ?? { executed: 0, finalized: 0 }
      return executed - finalized >= depth
    })
    return deep.length > 0 && 2 * deep.length >= others.length
  }

  #strike(fault: Fault, lone: Address): void {
    const world = this.#world
    this.#release(fault)
    const others = this.#others(lone)
    const standing = world.machine(lone).running?.replica.status()
    world.count('blackouts')
    world.note(-1, 'blackout', `all but r${lone}, which has ${standing?.finalized} final`)
    if (fault.parameters.lone === 1) world.network.cutOff([lone])
    for (const machine of others) world.losePower(machine)
    this.#struck = others
  }

  #release(fault: Fault): void {
    if (this.#armed !== fault) return
    this.#armed = undefined
    this.#world.network.withhold = undefined
  }

  #others = (lone: Address): readonly Machine[] =>
    this.#world.machines.filter(mayVote).filter(({ address, gone }) => address !== lone && !gone)

  #withholds(lone: Address, from: Address, to: Address, bytes: Uint8Array): boolean {
    if (to === lone || this.#isThawed) return false
    const frame = decodeFrame(this.#codec.sha256, bytes)
    if (frame === undefined) return false
    if (frame.kind !== 'envelope') return from === lone && PROOFS.includes(frame.kind)
    const kind = decodeEnvelope(this.#codec, frame.bytes)?.signed.message.kind
    if (kind === undefined || kind === 'accept') return true
    return from === lone && !HARMLESS.includes(kind)
  }
}
