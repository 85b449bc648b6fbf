import { connectAsync, type MqttClient } from 'mqtt'
import type { Reading } from './meters.ts'
import type { Mosquitto } from './mosquitto.ts'

/** Messages that await the acknowledgement of the broker together. */
const WINDOW = 500

/** Publishes readings in their order, with QoS 1. */
export class Publisher {
  readonly #broker: Mosquitto
  readonly #readings: readonly Reading[]
  /** How many readings the broker had acknowledged by a time. */
  #marks: { readonly count: number; readonly timeMs: number }[] = []
  #client: MqttClient | undefined

  constructor(broker: Mosquitto, readings: readonly Reading[]) {
    this.#broker = broker
    this.#readings = readings
  }

  get count(): number {
    return this.#marks.at(-1)?.count ?? 0
  }

  async publishUpTo(end: number): Promise<void> {
    this.#client ??= await connectAsync(this.#broker.url, { reconnectPeriod: 0 })
    const client = this.#client
    while (this.count < end) {
      const count = Math.min(this.count + WINDOW, end)
      const window = this.#readings.slice(this.count, count)
      await Promise.all(window.map(({ message }) => client.publishAsync('meters/records', message, { qos: 1 })))
      this.#marks.push({ count, timeMs: Date.now() })
    }
  }

  /**
   * Goes back to the last save of a broker that was killed, which has lost the messages since then.
   * @returns the number of readings that are published again
   */
  async rewind(): Promise<number> {
    await this.close()
    const { count } = this
    const { savedMs } = this.#broker
    this.#marks = this.#marks.filter(({ timeMs }) => timeMs + 1 < savedMs)
    return count - this.count
  }

  async close(): Promise<void> {
    await this.#client?.endAsync(true)
    this.#client = undefined
  }
}
