import { nativeSuite } from '../../base/crypto/native.ts'
import { ed25519PublicKey } from '../../base/crypto/native-keys.ts'
import { createSigner } from '../../node/keys/index.ts'

const PROBE_EVERY_MS = 100
const PROBE_DOSE = 16
const SEED = new Uint8Array(32).fill(7)

/**
 * Measures the CPU time of one signature verification in µs, sampled at short intervals while the replicas are under
 * load. This is a lower bound on the cost of a signed transaction on this machine under that load.
 */
export class VerifyProbe {
  readonly #timer: NodeJS.Timeout
  readonly #message = new Uint8Array(52).fill(7)
  readonly #publicKey = ed25519PublicKey(SEED)
  readonly #signature = createSigner(SEED).sign(this.#message)
  #rounds = 0
  /** CPU time that the probe's verifications have used so far, in µs. */
  cpuMicros = 0

  constructor() {
    this.#timer = setInterval(() => this.#dose(), PROBE_EVERY_MS)
    this.#dose()
  }

  #dose(): void {
    const cpu = process.cpuUsage()
    for (let i = 0; i < PROBE_DOSE; i++) nativeSuite.verifyEd25519(this.#publicKey, this.#message, this.#signature)
    const { user, system } = process.cpuUsage(cpu)
    this.cpuMicros += user + system
    this.#rounds += PROBE_DOSE
  }

  stop(): void {
    clearInterval(this.#timer)
  }

  get microsPerVerify(): number {
    return this.cpuMicros / this.#rounds
  }
}
