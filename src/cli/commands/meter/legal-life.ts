import { defined } from '../../../base/defined.ts'
import { optionalTime, readTime } from '../../options/times.ts'
import { usage } from '../../output.ts'
import { submitCall } from '../../submit/submit-call.ts'
import { submitForInstrument } from './approval-warnings.ts'
import { demanded, forOneOrList, NEEDED, oneOrList } from './import.ts'
import { keyNumber, REASON } from './options.ts'

/** Commands for an instrument's legal lifecycle. They require pki 2.2.0. */

const NEEDED_REASON = ['--reason <text>', `reason, in free text (${NEEDED})`] as const

export const setVerification = forOneOrList('set-verification')
  .description('set the verification period, as an authority; readings after it get a finding')
  .option('--until <time>', `first moment after the period; in a list, a date alone is its last day (${NEEDED})`)
  .option('--since <time>', 'when it was verified (default: the block time)')
  .option(...REASON)
  .action(
    oneOrList('setVerification', (instrument, options) => {
      const untilMs = readTime('--until', demanded('--until', options.until))
      const given = defined({ sinceMs: optionalTime('--since', options.since), reason: options.reason })
      return submitForInstrument('setVerification', { instrument, untilMs, ...given }, options)
    }),
  )

export const transfer = forOneOrList('transfer')
  .description('transfer an instrument to another operator, as its operator, its registrar or an NMI')
  .option('--to <organization>', `the new operator (${NEEDED})`)
  .option(...REASON)
  .action(
    oneOrList('transfer', (instrument, options) => {
      const args = { instrument, operator: demanded('--to', options.to), ...defined({ reason: options.reason }) }
      return submitCall('pki', 'transfer', args, options)
    }),
  )

/**
 * Throws if an option is combined with `--list`. Use it for options whose value must differ in every row, so that a
 * shared default would make no sense.
 */
function refuseForList(flag: string, value: string | undefined, list: string | undefined): void {
  if (value === undefined || list === undefined) return
  throw usage(`--list cannot be used with ${flag}`, `Add the column ${flag.slice(2)} to the list.`)
}

export const exchange = forOneOrList('exchange')
  .description('record that another instrument replaced this one, and permanently retire its keys')
  .option('--successor <instrument>', `id of the new instrument (${NEEDED})`)
  .option('--at <time>', `time of the exchange, at or after the final reading (${NEEDED})`)
  .option(...REASON)
  .action((id, options) => {
    refuseForList('--successor', options.successor, options.list)
    return oneOrList('exchange', (instrument) => {
      const successor = demanded('--successor', options.successor)
      const given = { sinceMs: readTime('--at', demanded('--at', options.at)), ...defined({ reason: options.reason }) }
      return submitCall('pki', 'exchange', { instrument, successor, ...given }, options)
    })(id, options)
  })

export const correctSerial = forOneOrList('correct-serial')
  .description("correct an instrument's serial number, as an authority")
  .option('--serial <text>', `the correct serial number (${NEEDED})`)
  .option(...NEEDED_REASON)
  .action((id, options) => {
    refuseForList('--serial', options.serial, options.list)
    return oneOrList('correctSerial', (instrument) => {
      const given = { serial: demanded('--serial', options.serial), reason: demanded('--reason', options.reason) }
      return submitCall('pki', 'correctSerial', { instrument, ...given }, options)
    })(id, options)
  })

export const correctEndorsement = forOneOrList('correct-endorsement')
  .description("correct the --since of your organization's endorsement")
  .option('--since <time>', `when the instrument started using the key (${NEEDED})`)
  .option('--number <n>', 'key number (default: the last one your organization endorsed)')
  .option(...NEEDED_REASON)
  .action(
    oneOrList('correctEndorsement', (instrument, options) => {
      const sinceMs = readTime('--since', demanded('--since', options.since))
      const given = defined({ key: keyNumber(options.number), reason: demanded('--reason', options.reason) })
      return submitCall('pki', 'correctEndorsement', { instrument, sinceMs, ...given }, options)
    }),
  )
