import { runLoad } from '../../tasks/load.js'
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
    const result = await runLoad(client, channel, { clients, forMs, payload: 'x'.repeat(length) })
    channel.close()
    const { transactions, refused, perSecond, latencyMs } = result
    const text = card(`${perSecond} transactions per second`, [
      ['final', String(transactions)],
      ['refused', String(refused)],
      ['latency', `${latencyMs.p50} ms median, ${latencyMs.p99} ms for 99 %, ${latencyMs.max} ms longest`],
    ])
    printResult(options.json, result, text)
  })
