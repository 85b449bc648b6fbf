import { setTimeout as sleep } from 'node:timers/promises'
import { connectAsync } from 'mqtt'
import { BenchError } from '../report/bench-error.ts'
import type { Households, Reading } from './meters.ts'
import { type GatewayProcess, until } from './processes.ts'

const TICK_MS = 200
/** The readings of every so many ticks are sent twice. */
const TWICE_EVERY = 5
/** Ticks that await their acknowledgements. At this number, the load pauses. */
const OPEN_MAX = 100
/** Time after which a sender turns to the next gateway, ms. */
const DELIVERY_MS = 5_000
const RETRY_MS = 400

/** A steady load, half over MQTT and half over HTTP. What was acknowledged is never sent again. */
export class Senders {
  readonly sent: Reading[] = []
  readonly counts = { sentTwice: 0, retries: 0, acknowledgedMaxMs: 0 }
  readonly #gateways: readonly GatewayProcess[]
  readonly #signal: AbortSignal
  #turn = 0

  /** @param signal gives up all requests */
  constructor(gateways: readonly GatewayProcess[], signal: AbortSignal) {
    this.#gateways = gateways
    this.#signal = signal
  }

  /** Sends so many readings per second, and returns when all are acknowledged. */
  async run(brokerUrl: string, households: Households, rate: number, isOver: () => boolean): Promise<void> {
    const mqtt = await connectAsync(brokerUrl, { reconnectPeriod: 0 })
    const open = new Set<Promise<unknown>>()
    const next = (): readonly string[] =>
      Array.from({ length: Math.ceil((rate * TICK_MS) / 2_000) }, () => {
        const reading = households.readingAt(this.sent.length)
        this.sent.push(reading)
        return reading.message
      })
    try {
      for (let tick = 1; !isOver(); tick++) {
        const [published, posted] = [next(), next()]
        const twice = tick % TWICE_EVERY === 0 ? [...published, ...posted] : []
        this.counts.sentTwice += twice.length
        const acknowledged: Promise<unknown> = Promise.all([
          ...published.map((message) => mqtt.publishAsync('meters/records', message, { qos: 1 })),
          this.#deliver(posted),
          twice.length > 0 && this.#deliver(twice),
        ]).then(() => open.delete(acknowledged))
        open.add(acknowledged)
        // A tick that has failed stays open, and ends the load here.
        const pause = sleep(TICK_MS, undefined, { signal: this.#signal })
        await Promise.race([pause, Promise.all([pause, ...open])])
        if (open.size >= OPEN_MAX) await Promise.race(open)
      }
      await Promise.all(open)
    } finally {
      await mqtt.endAsync(true)
    }
  }

  async #deliver(messages: readonly string[]): Promise<void> {
    const startMs = performance.now()
    await this.post('/v1/records?wait=false', DELIVERY_MS, messages.join('\n'))
    this.counts.acknowledgedMaxMs = Math.max(this.counts.acknowledgedMaxMs, Math.round(performance.now() - startMs))
  }

  /** Tries the gateways in turn, as a load balancer does. @throws BenchError on any error status but 503 */
  post(path: string, timeoutMs: number, body: string | null = null): Promise<void> {
    let turn = this.#turn++
    return until(`a gateway takes ${path}`, async () => {
      const running = this.#gateways.filter(({ isRunning, url }) => isRunning && url !== '')
      const answer = await running[turn++ % running.length]
        ?.fetch(path, { method: 'POST', body, signal: AbortSignal.timeout(timeoutMs) })
        .then(async (it) => ({ ok: it.ok, status: it.status, text: await it.text() }))
        .catch(() => undefined)
      if (answer?.ok === true) return true
      if (answer !== undefined && answer.status !== 503) throw new BenchError(`${path} answered ${answer.text}`)
      this.counts.retries += 1
      this.#signal.throwIfAborted()
      return await sleep(RETRY_MS, false)
    })
  }
}
