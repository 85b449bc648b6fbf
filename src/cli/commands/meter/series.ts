import { parseSeries } from '../../../apps/bills/index.ts'
import { callGateway } from '../../../apps/gateway/index.ts'
import { countOtherUsers } from '../../../apps/meters/index.ts'
import { defined } from '../../../base/defined.ts'
import { EtalonError } from '../../../base/errors.ts'
import { timeText } from '../../../base/time-text.ts'
import type { LightClient } from '../../../entries/client.ts'
import { refuseExisting, writeNewFile } from '../../../platform/new-file.ts'
import { lightOf } from '../../check.ts'
import { checking, collect, type OptionsOf } from '../../command.ts'
import { readBillPeriod } from '../../options/bill-period.ts'
import { printResult, readInteger, say } from '../../output.ts'
import { readToken } from '../../submit/submitter.ts'
import { printSeries } from '../verify/series.ts'

const declared = checking('series')
  .description("download a period's records from a gateway as one file, so that a customer can check a bill")
  .argument('<instrument>', 'instrument id')
  .requiredOption('--from <time>', 'start of the period, such as 2026-03-01T00:00:00+01:00, or a date with --zone')
  .requiredOption('--to <time>', 'end of the period; a date includes the whole day')
  .option('--zone <zone>', 'time zone of dates and of times without an offset, such as Europe/Berlin or +01:00')
  .requiredOption('--out <file>', 'file to write')
  .option('--user <id>', 'reveal only the records with this user id')
  .option('--counter <n>', 'reveal only the record with this counter; may be repeated', collect)
  .option('--gateway <url>', 'gateway URL', 'http://127.0.0.1:8100')
  .option('--token-file <file>', "file with the gateway's operator token, such as operator.token in its data folder")

/** Saves a series, and verifies it if a genesis file is available. */
export const series = declared.action(async (instrument, options) => {
  const { out, user, counter, zone, json } = options
  const { fromMs = 0, toMs = 0 } = readBillPeriod(options)
  const counters = counter
    ?.flatMap((it) => it.split(','))
    .map((it) => readInteger('--counter', it, 0, Number.MAX_SAFE_INTEGER))
  const light = lightAtHand(options)
  refuseExisting(out)
  const query = { from: timeText(fromMs), to: timeText(toMs), user, counters: counters?.join(',') }
  const token = options.tokenFile === undefined ? undefined : readToken(options.tokenFile)
  const text = await callGateway(
    options.gateway,
    token,
    `/v1/instruments/${encodeURIComponent(instrument)}/series`,
    query,
  )
  const file = parseSeries(text)
  if (file.instrument !== instrument || file.fromMs !== fromMs || file.toMs !== toMs) {
    throw new EtalonError('gateway/no-answer', `${options.gateway} sent the series of another instrument or period`)
  }
  writeNewFile(out, text)
  if (countOtherUsers(file, user) > 0) {
    const why =
      user === undefined
        ? 'for one of them, use --user'
        : "their records contradict this user's, or --counter names them"
    say(`warning: ${out} shows the cards of several users, so do not give it to a driver; ${why}`)
  }
  if (light === undefined) {
    return printResult(json, { file: out }, `series written to ${out}; not verified, because no genesis file was given`)
  }
  say(`series written to ${out}`)
  await printSeries(text, defined({ zone, json }), { light, finish: () => ({ file: out }) })
})

function lightAtHand(options: OptionsOf<typeof declared>): LightClient | undefined {
  try {
    return lightOf(options)
  } catch (error) {
    if (error instanceof EtalonError && error.code === 'cli/usage') return undefined
    throw error
  }
}
