import { featuresOf, pumpOf } from '../../../apps/fuel/index.ts'
import { listRegister } from '../../../apps/meters/index.ts'
import { runsVersion } from '../../../apps/operations/index.ts'
import { readDate } from '../../../apps/tables/index.ts'
import { defined } from '../../../base/defined.ts'
import { EtalonError } from '../../../base/errors.ts'
import type { MethodResult } from '../../../client/calls/typed.ts'
import { REPORTED_RESULTS_MAX } from '../../../contracts/fuel/model.ts'
import { type SubmitOptions, submitting } from '../../command.ts'
import { readInteger, say, usage } from '../../output.ts'
import { readerOf, submitCall } from '../../submit/submit-call.ts'
import { submitterOf } from '../../submit/submitter.ts'

/** Commands that change the evidence on listed stations. */

function checkStation(id: string): void {
  if (id.includes('/')) return
  throw usage(`${id} is not the id of a listed station`, 'Write it as REGION/ID, as `etalon fuel ranking` shows it.')
}

function dayMs(text: string): number {
  const timeMs = /^\d{4}-\d\d-\d\d$/.test(text) ? readDate(text, 'dmy')?.ms : undefined
  if (timeMs === undefined || timeMs < 0) throw usage(`invalid --date "${text}"`, 'Write a date like 2026-03-31.')
  return timeMs
}

/** Returns the number given with `--pump`, after checking that the network can record an inspection of one pump. */
async function checkedPump(text: string, station: string, options: SubmitOptions): Promise<string> {
  const pump = pumpOf(text.trim())
  if (pump === undefined) throw usage(`invalid --pump "${text}"`, "Write the pump's number, from 1 to 999.")
  const { hasPumps } = await featuresOf(readerOf(options, submitterOf(options)), station)
  if (hasPumps) return pump
  const remedy =
    'Have its organizations switch, as docs/how-to/upgrade.md describes. Without --pump, an inspection covers the whole station.'
  throw EtalonError.reported(
    'runtime/invalid-arguments',
    '--pump needs fuel 1.3.0, but the network runs an older version',
    remedy,
  )
}

/**
 * Guards against a mistyped pump. An authority's register has all of a station's pumps, whereas surveys know only those
 * that a fleet uses often.
 */
async function checkKnown(pump: string, station: string, options: SubmitOptions): Promise<void> {
  const client = readerOf(options, submitterOf(options))
  const timeMs = Date.now()
  const { pumps = [] } = await client.query('fuel', 'stationVerdict', { station, timeMs })
  if (pumps.some((it) => it.pump === pump)) return
  const hasRegister = await runsVersion(client, 'pki', '2.4.0')
  const rows = hasRegister ? (await listRegister(client, { timeMs, place: station })).instruments : []
  const registered = rows.flatMap((it) => (it.status !== 'removed' && it.pump !== null ? it.pump : []))
  if (registered.includes(pump)) return
  const known = [...new Set([...registered, ...pumps.map((it) => it.pump)])].sort((a, b) => Number(a) - Number(b))
  const message = `${station} has no known pump ${pump}, only ${known.join(', ')}`
  if (registered.length > 0) throw usage(message, 'Check the number. If the register lacks this pump, add --new-pump.')
  if (known.length > 0) say(`warning: ${message}`)
}

interface InspectOptions extends SubmitOptions {
  readonly pump?: string | undefined
  readonly reason?: string | undefined
}

async function withdrawInspection(station: string, number: string, options: InspectOptions): Promise<void> {
  const height = readInteger('--withdraw', number, 0, Number.MAX_SAFE_INTEGER)
  const { reason } = options
  if (options.pump === undefined)
    throw usage('--withdraw needs --pump', 'Name the pump. An inspection of a whole station cannot be withdrawn.')
  if (reason === undefined) throw usage('--withdraw needs --reason', 'Say why the inspection was a mistake.')
  const pump = await checkedPump(options.pump, station, options)
  if (!(await runsVersion(readerOf(options, submitterOf(options)), 'fuel', '1.4.0'))) {
    const remedy = 'Record the right result instead. Only inspections recorded after the switch can be withdrawn.'
    const message = '--withdraw needs fuel 1.4.0, but the network runs an older version'
    throw EtalonError.reported('runtime/unknown-method', message, remedy)
  }
  await submitCall('fuel', 'withdrawInspection', { station, pump, height, reason }, options, ({ result }) => {
    const { verdict, failedInspection } = result as MethodResult<'fuel', 'withdrawInspection'>
    const failure = failedInspection ? ', and it failed the inspection before' : ''
    return `the inspection no longer counts; the verdict on pump ${pump} of ${station} is ${verdict}${failure}`
  })
}

export const inspect = submitting('inspect')
  .description('record an inspection of a listed station, or record or withdraw that of one of its pumps')
  .argument('<station>', 'REGION/ID of the station')
  .option('--passed', 'the station passed the inspection')
  .option('--failed', 'the station failed the inspection')
  .option('--pump <number>', 'the only pump that was inspected (default: all); requires fuel 1.3.0')
  .option('--new-pump', "accept a pump that is not among the station's registered instruments")
  .option('--date <day>', 'inspection date, such as 2026-03-31 (default: now); requires fuel 1.2.0')
  .option('--note <text>', 'remark of up to 200 characters, visible to anyone who can read the ledger')
  .option('--withdraw <height>', "withdraw the pump's newest inspection, recorded at this height; requires fuel 1.4.0")
  .option('--reason <text>', 'why the inspection is withdrawn, in up to 200 characters')
  .action(async (station, options) => {
    checkStation(station)
    const { passed = false, failed = false, note } = options
    if (options.withdraw !== undefined) {
      if (passed || failed || note !== undefined || options.date !== undefined)
        throw usage('--withdraw records no new inspection', 'Leave out --passed, --failed, --date and --note.')
      return await withdrawInspection(station, options.withdraw, options)
    }
    if (options.reason !== undefined) throw usage('--reason needs --withdraw', 'Use --note for a remark.')
    if (passed === failed) throw usage('an inspection needs one outcome', 'Pass either --passed or --failed.')
    const dateMs = options.date === undefined ? undefined : dayMs(options.date)
    const pump = options.pump === undefined ? undefined : await checkedPump(options.pump, station, options)
    if (pump !== undefined && options.newPump !== true) await checkKnown(pump, station, options)
    await submitCall(
      'fuel',
      'inspectStation',
      { station, passed, ...defined({ note, dateMs, pump }) },
      options,
      ({ result }) => {
        const { earlierVerdict } = result as MethodResult<'fuel', 'inspectStation'>
        const earlier = earlierVerdict === null ? '' : `; the earlier verdict ${earlierVerdict} stays visible`
        const [subject, scope] = pump === undefined ? [station, ''] : [`pump ${pump} of ${station}`, ' for this pump']
        return `${subject} ${passed ? 'passed' : 'failed'}; only later months count${scope}${earlier}`
      },
    )
  })

export const withdraw = submitting('withdraw')
  .description(
    "withdraw your organization's results at listed stations and their pumps, for example after a wrong match",
  )
  .argument('<stations...>', `REGION/ID of up to ${REPORTED_RESULTS_MAX} stations`)
  .action(async (ids, options) => {
    const stations = [...new Set(ids)]
    for (const station of stations) checkStation(station)
    if (stations.length > REPORTED_RESULTS_MAX) {
      throw usage(`too many stations: ${stations.length}`, `Name at most ${REPORTED_RESULTS_MAX} at a time.`)
    }
    await submitCall('fuel', 'withdrawResults', { stations }, options, () => `withdrawn at ${stations.join(', ')}`)
  })
