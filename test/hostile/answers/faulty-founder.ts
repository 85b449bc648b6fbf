import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { decodeFrame, encodeFrame, type Frame } from '../../../src/protocol/codec/frame.ts'
import { foundAlone, growToFour } from '../../support/grown-network.ts'
import { type InProcessNetwork, type InProcessReplica, until } from '../../support/in-process.ts'

export const FOUNDER = 0
export const VICTIM = 3

/** Returns the frame itself, another one to send in its place, or `undefined` to withhold it. */
export type Rewrite = (frame: Frame) => Frame | undefined

export const unchanged: Rewrite = (frame) => frame

/** JSON of about this size with as many objects as fit. */
export const emptyObjects = (bytes: number): string => `[${'{},'.repeat(Math.floor(bytes / 3))}{}]`

/** A network that has grown from one voter to four, and whose founder misbehaves towards the last one to join. */
export class FaultyFounder {
  readonly network: InProcessNetwork
  founder: Rewrite = unchanged
  others: Rewrite = unchanged

  private constructor(network: InProcessNetwork) {
    this.network = network
    for (const id of [0, 1, 2]) {
      const { transport } = network.get(id)
      const send = transport.send.bind(transport)
      transport.send = (to, traffic, bytes) => {
        const frame = to === VICTIM ? decodeFrame(nativeSuite.sha256, bytes) : undefined
        if (frame === undefined) return send(to, traffic, bytes)
        const sent = id === FOUNDER ? this.founder(frame) : this.others(frame)
        return sent === undefined || send(to, traffic, sent === frame ? bytes : encodeFrame(sent))
      }
    }
  }

  static async grow(): Promise<FaultyFounder> {
    const network = await foundAlone()
    await growToFour(network)
    // A replica takes a snapshot when it starts.
    for (const id of [0, 1, 2]) {
      await network.stop(id)
      await network.start(id)
    }
    return new FaultyFounder(network)
  }

  get victim(): InProcessReplica {
    return this.network.get(VICTIM)
  }

  /** Applies a fault. The others stay silent until it has struck, so that the victim cannot avoid it by luck. */
  strike(fault: Rewrite, common: Rewrite = unchanged): () => number {
    let strikes = 0
    this.founder = (frame) => {
      const sent = fault(frame)
      if (sent !== frame) strikes += 1
      return sent && common(sent)
    }
    this.others = (frame) => (strikes > 0 ? common(frame) : undefined)
    return () => strikes
  }

  /** Starts the victim, and tells it the newest view, as its search for the voters would. */
  async start(options: Parameters<InProcessNetwork['start']>[1] = {}): Promise<InProcessReplica> {
    const victim = await this.network.start(VICTIM, options)
    victim.replica.learnView(this.network.get(1).replica.context.views.newest)
    await until(() => this.network.get(FOUNDER).transport.connected().includes(VICTIM), 'the founder is connected')
    return victim
  }

  async send(frame: Frame): Promise<void> {
    const bytes = encodeFrame(frame)
    await until(() => this.network.get(FOUNDER).transport.send(VICTIM, 'transfer', bytes), 'the frame is sent')
  }

  /** Stops the victim, and ends all faults. */
  async reset(): Promise<void> {
    await this.network.stop(VICTIM)
    this.founder = unchanged
    this.others = unchanged
  }
}
