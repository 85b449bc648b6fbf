import type { LoadResult } from '../../../apps/benchmark/index.ts'
import { Latencies, Load, randomText, serveAgent } from '../../../apps/benchmark/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import { PAYLOAD_LENGTH_MAX } from '../../../contracts/logbook/model.ts'
import type { EtalonClient, Submitted } from '../../../entries/client.ts'
import { sleep } from '../../../platform/timers.ts'
import { group, submittingAs } from '../../command.ts'
import { printResult, readDuration, readInteger, say, usage } from '../../output.ts'
import { submittingClient } from '../../submit/submit-call.ts'
import { card } from '../../table.ts'
import { run } from './run.ts'

/** Largest value of `--clients`. */
const CLIENTS_MAX = 10_000

const agent = group('agent')
  .description('serve `etalon bench run`, which starts this command on each of its machines')
  .action(async () => {
    await serveAgent()
    process.exit()
  })

/** Measures the throughput and latency of a running network, as seen by one client process. */
export const bench = submittingAs('bench')
  .option('--clients <n>', 'number of transactions in flight', '20')
  .option('--for <duration>', 'how long to measure', '10s')
  .option('--length <n>', 'length of the random base64 text in each entry', '100')
  .option('--yes', 'confirm writing the entries, which stay on the ledger permanently (required)')
  .addHelpText(
    'after',
    `
Without \`run\`, this measures a network that is running. Each transaction is an unlisted entry of the logbook.
As soon as its receipt is verified, the next one is sent. The measurement includes the work of this process.`,
  )
  .action(async (options) => {
    const clients = readInteger('--clients', options.clients, 1, CLIENTS_MAX)
    const length = readInteger('--length', options.length, 1, PAYLOAD_LENGTH_MAX)
    const forMs = readDuration(options.for)
    if (options.yes !== true)
      throw usage("the benchmark's entries stay on the ledger permanently", 'Add --yes to write them.')
    const { client } = submittingClient(options)
    say(`${clients} transactions at a time for ${options.for}`)
    const measured = await measure(client, clients, forMs, length)
    if (measured.done === 0 && measured.unanswered > 0) throw await noneFinal(client, measured.unanswered)
    const { p50, p99, max } = Latencies.of([measured.latencies]).percentiles
    const result = {
      transactions: measured.done,
      refused: measured.retries,
      seconds: Math.round(measured.seconds * 10) / 10,
      perSecond: Math.round(measured.finalized / measured.seconds),
      latencyMs: { p50: Math.round(p50), p99: Math.round(p99), max: Math.round(max) },
      unanswered: measured.unanswered,
    }
    const { transactions, refused, perSecond, latencyMs, unanswered } = result
    const text = card(`${perSecond} transactions per second`, [
      ['final', String(transactions)],
      ['refused', String(refused)],
      ['unanswered', String(unanswered)],
      ['latency', `${latencyMs.p50} ms median, ${latencyMs.p99} ms p99, ${latencyMs.max} ms max`],
    ])
    printResult(options.json, result, text)
  })
  .enablePositionalOptions()
  .addCommand(run)
  .addCommand(agent)

/**
 * Runs a closed-loop load. It stops at the first failure, so that a live network in trouble gets no more transactions.
 */
async function measure(client: EtalonClient, clients: number, forMs: number, length: number): Promise<LoadResult> {
  const failure = new AbortController()
  const entry = (): object => ({ category: 'bench', subject: 'bench', payload: randomText(length) })
  const load = await Load.connect([client], {
    next: async () => ({ home: 0, isSigned: false, transaction: await client.encode('logbook', 'append', entry()) }),
    failed: (_, submitted) => failure.abort(errorOf(submitted)),
  })
  load.begin()
  load.setClients(clients)
  await sleep(forMs, failure.signal)
  if (failure.signal.aborted) {
    load.close()
    throw failure.signal.reason
  }
  return await load.end()
}

/** Returns the error for a run in which nothing became final, with the reason that a replica gives. */
async function noneFinal(client: EtalonClient, unanswered: number): Promise<EtalonError> {
  const { stale } = await client.status()
  const why = stale === undefined ? '' : `, and the replica may be behind the network: ${stale}`
  return new EtalonError('transaction/outcome-unknown', `none of ${unanswered} transactions became final${why}`, {
    remedy: '`etalon why` explains what holds the network up.',
  })
}

function errorOf(submitted: Submitted): EtalonError {
  if (submitted.kind === 'lost') return new EtalonError('client/unreachable', 'the replica closed the channel')
  const { code, detail } = submitted.kind === 'final' ? submitted.proven.receipt : submitted
  return EtalonError.reported(code, detail, 'See docs/reference/errors.md.')
}
