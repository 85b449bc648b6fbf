import { readDate } from '../../../apps/readers/table/dates.js'
import { defined } from '../../../base/defined.js'
import type { MethodResult } from '../../../client/calls/typed.js'
import { REPORTED_RESULTS_MAX } from '../../../contracts/fuel/v1-1/report.js'
import { submitting } from '../../command.js'
import { usage } from '../../output.js'
import { submitCall } from '../../submit/submit-call.js'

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

export const inspect = submitting('inspect')
  .description('record an inspection of a listed station')
  .argument('<station>', 'REGION/ID of the station')
  .option('--passed', 'the station passed the inspection')
  .option('--failed', 'the station failed the inspection')
  .option('--date <day>', 'inspection date, such as 2026-03-31 (default: now); requires fuel 1.2.0')
  .option('--note <text>', 'remark of up to 200 characters, visible to anyone who can read the ledger')
  .action(async (station, options) => {
    checkStation(station)
    const { passed = false, failed = false, note } = options
    if (passed === failed) throw usage('an inspection needs one outcome', 'Pass either --passed or --failed.')
    const dateMs = options.date === undefined ? undefined : dayMs(options.date)
    await submitCall(
      'fuel',
      'inspectStation',
      { station, passed, ...defined({ note, dateMs }) },
      options,
      ({ result }) => {
        const { earlierVerdict } = result as MethodResult<'fuel', 'inspectStation'>
        const earlier = earlierVerdict === null ? '' : `; the earlier verdict ${earlierVerdict} stays visible`
        return `${station} ${passed ? 'passed' : 'failed'}; only later months count${earlier}`
      },
    )
  })

export const withdraw = submitting('withdraw')
  .description("withdraw your organization's results at listed stations, for example after a wrong match")
  .argument('<stations...>', `REGION/ID of up to ${REPORTED_RESULTS_MAX} stations`)
  .action(async (ids, options) => {
    const stations = [...new Set(ids)]
    for (const station of stations) checkStation(station)
    if (stations.length > REPORTED_RESULTS_MAX) {
      throw usage(`too many stations: ${stations.length}`, `Name at most ${REPORTED_RESULTS_MAX} at a time.`)
    }
    await submitCall('fuel', 'withdrawResults', { stations }, options, () => `withdrawn at ${stations.join(', ')}`)
  })
