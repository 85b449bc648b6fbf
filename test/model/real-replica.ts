/** A real core in the terms of the model: two values per height, and headers that spell their chain. */
import { type Effect, type ExecutedHeight, type Input, ReplicaCore, type WalRecord } from '../../src/consensus/index.ts'
import type { FinalityCertificate, Message, PreparedCertificate, Value } from '../../src/protocol/types/index.ts'
import { markVerified } from '../../src/protocol/types/verified.ts'
import { signedBy, testOptions } from '../consensus/cluster.ts'
import { certChain, certHeight, certOf, certRegency, digit, type Model, upTo, withDigit } from './state.ts'

const WALL_MS = 1_000_000
/** A sender that never votes. */
const NOBODY_KNOWN = 99

export const digestAt = (k: number, value: number): string => `${k}=${value}`
export const valueIn = (digest: string): number => Number(digest.split('=')[1])
export const headerAt = (k: number, chain: number): string => `${k}:${upTo(chain, k)}`
export const chainIn = (header: string): number => Number(header.split(':')[1])

export const valueAt = (k: number, value: number): Value => ({
  digest: digestAt(k, value),
  timestampMs: WALL_MS,
  batches: [],
  bytes: Uint8Array.of(k, value),
})

const signatures = [0, 1, 2].map((replica) => ({ replica, signature: new Uint8Array(64) }))

export const preparedAt = (k: number, regency: number, value: number): PreparedCertificate => ({
  kind: 'write',
  view: 0,
  cid: k,
  regency,
  digest: digestAt(k, value),
  signatures,
})

export function finalityOf(cert: number): FinalityCertificate {
  const [k, chain] = [certHeight(cert), certChain(cert)]
  const block = { digest: digestAt(k, digit(chain, k)), header: headerAt(k, chain) }
  return { kind: 'accept', view: 0, cid: k, regency: certRegency(cert), ...block, signatures }
}

export const certIn = ({ cid, regency, header }: FinalityCertificate): number =>
  certOf(0, cid, regency, chainIn(header))

export const blockAt = (k: number, chain: number): ExecutedHeight => ({
  height: k,
  digest: digestAt(k, digit(chain, k)),
  header: headerAt(k, chain),
  heads: [],
})

/** A core with a log that is synced at once, a ledger, and executions that wait until they are run. */
export class RealReplica {
  log: WalRecord[] = []
  /** Certificates of the tip of the ledger, and of the newest final block that is executed. */
  tip: FinalityCertificate | undefined
  final: FinalityCertificate | undefined
  /** The values of the executed blocks. */
  chain = 0
  executions: Extract<Effect, { kind: 'execute' }>[] = []
  nowMs = 0
  core: ReplicaCore
  readonly #x: number
  readonly #c: Model
  readonly #choose: (k: number) => number

  /** @param choose returns the value that this replica proposes at a height */
  constructor(x: number, c: Model, choose: (k: number) => number) {
    this.#x = x
    this.#c = c
    this.#choose = choose
    this.core = this.restart()
  }

  restart(): ReplicaCore {
    const options = testOptions(this.#x, 4, {
      window: this.#c.w,
      // In a view that ends, a leader proposes without any batch.
      lastHeight: this.#c.heights,
      makeValue: () => {
        const k = this.core.mark()?.proposed ?? 0
        return valueAt(k, this.#choose(k))
      },
      readValue: ([k = 0, value = 0]) => valueAt(k, value),
    })
    const { tip, log } = this
    this.final = tip
    this.chain = tip === undefined ? 0 : chainIn(tip.header)
    this.executions = []
    const ledger = tip === undefined ? { height: 0 } : { height: tip.cid, certificate: tip }
    this.core = new ReplicaCore(options, { ...ledger, heads: [], records: [...log] })
    this.core.start({ monotonicMs: this.nowMs, wallMs: WALL_MS })
    return this.core
  }

  step(input: Input): readonly Effect[] {
    const effects = this.core.step(input, { monotonicMs: this.nowMs, wallMs: WALL_MS })
    for (const effect of effects) {
      if (effect.kind === 'persist') this.log.push(effect.record)
      if (effect.kind === 'execute') this.executions.push(effect)
      if (effect.kind === 'final') this.final = effect.certificate
    }
    return effects
  }

  /** Runs the oldest waiting execution, and returns its result. */
  execute(): Input | undefined {
    const next = this.executions.shift()
    if (next === undefined) return undefined
    const { token, height, value } = next
    if (height <= (this.final?.cid ?? 0)) return this.execute()
    this.chain = withDigit(this.chain, height, valueIn(value.digest))
    return { kind: 'executed', token, block: blockAt(height, this.chain) }
  }

  /** Takes the blocks of a certificate as if from a peer. They replace all speculative ones. */
  adopt(certificate: FinalityCertificate): Input {
    const from = (this.final?.cid ?? 0) + 1
    this.chain = chainIn(certificate.header)
    this.final = certificate
    this.executions = []
    const blocks = Array.from({ length: certificate.cid - from + 1 }, (_, i) => blockAt(from + i, this.chain))
    return { kind: 'adopted', blocks, certificate: markVerified(certificate), kept: false }
  }

  /** Returns whether the core has locked a value that is not final. Only then it has no use for another WRITE. */
  isLocked(k: number, regency: number, value: number): boolean {
    const wanted = (digest: string): boolean =>
      this.core.wants(signedBy(NOBODY_KNOWN, { kind: 'write', height: k, regency, digest }))
    return wanted('another value') && !wanted(digestAt(k, value))
  }
}

export const messageFrom = (sender: number, message: Message): Input => ({
  kind: 'message',
  message: markVerified(signedBy(sender, message)),
})
