import { setTimeout as pause } from 'node:timers/promises'
import { EtalonError } from '../../base/errors.js'
import type { Channel, EtalonClient } from '../../client/index.js'
import { submittingAs } from '../command.js'
import { printResult, readDuration, readInteger, say, usage } from '../output.js'
import { submittingClient } from '../submit-call.js'
import { card } from '../table.js'

/** Largest value of `--clients`. */
const CLIENTS_MAX = 10_000
/** Largest value of `--length`, characters. */
const PAYLOAD_LENGTH_MAX = 10_000

/** Measures the throughput and the latency that a running network offers to one client process. */
export const bench = submittingAs('bench')
  .option('--clients <n>', 'number of transactions that wait at any time', '20')
  .option('--for <duration>', 'how long to measure', '10s')
  .option('--length <n>', 'length of the text in each entry', '100')
  .option('--yes', 'write the entries, which stay in the ledger for ever (required)')
  .addHelpText(
    'after',
    `
Each transaction is an unlisted entry of the logbook. As soon as its receipt is verified, the next one is sent. The
measurement includes the work of this process.`,
  )
  .action(async (options) => {
    const clients = readInteger('--clients', options.clients, 1, CLIENTS_MAX)
    const length = readInteger('--length', options.length, 1, PAYLOAD_LENGTH_MAX)
    const forMs = readDuration(options.for)
    if (options.yes !== true) throw usage('the entries stay in the ledger for ever', 'Add --yes to write them.')
    const { client } = submittingClient(options)
    const channel = await client.channel()
    say(`${clients} transactions at a time for ${options.for}`)
    const result = await new Measurement(client, channel, 'x'.repeat(length)).run(clients, forMs)
    channel.close()
    const { transactions, refused, perSecond, latencyMs } = result
    const text = card(`${perSecond} transactions per second`, [
      ['final', String(transactions)],
      ['refused', String(refused)],
      ['latency', `${latencyMs.p50} ms median, ${latencyMs.p99} ms for 99 %, ${latencyMs.max} ms longest`],
    ])
    printResult(options.json, result, text)
  })

/** Closed-loop clients on one channel. */
class Measurement {
  readonly #client: EtalonClient
  readonly #channel: Channel
  readonly #payload: string
  readonly #latenciesMs: number[] = []
  #refused = 0

  constructor(client: EtalonClient, channel: Channel, payload: string) {
    this.#client = client
    this.#channel = channel
    this.#payload = payload
  }

  async run(clients: number, forMs: number) {
    const startMs = performance.now()
    await Promise.all(Array.from({ length: clients }, () => this.#loop(startMs + forMs)))
    const seconds = (performance.now() - startMs) / 1_000
    const sorted = this.#latenciesMs.sort((a, b) => a - b)
    const at = (share: number): number =>
      Math.round(sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0)
    return {
      transactions: sorted.length,
      refused: this.#refused,
      seconds: Math.round(seconds * 10) / 10,
      perSecond: Math.round(sorted.length / seconds),
      latencyMs: { p50: at(0.5), p99: at(0.99), max: at(1) },
    }
  }

  /** Submits one transaction after another. */
  async #loop(untilMs: number): Promise<void> {
    while (performance.now() < untilMs) {
      const args = { category: 'bench', subject: 'bench', payload: this.#payload }
      const transaction = await this.#client.encode('logbook', 'append', args)
      const sentMs = performance.now()
      const submitted = await this.#channel.submit(transaction)
      if (submitted.kind === 'final') this.#latenciesMs.push(performance.now() - sentMs)
      else if (submitted.kind === 'lost') throw new EtalonError('client/unreachable', 'the replica closed the channel')
      else if (submitted.retryAfterMs === 0)
        throw EtalonError.reported(submitted.code, submitted.detail, 'See docs/reference/errors.md.')
      else {
        this.#refused += 1
        await pause(submitted.retryAfterMs)
      }
    }
  }
}
