import { runsVersion } from '../../../apps/operations/index.js'
import { defined } from '../../../base/defined.js'
import { EtalonError } from '../../../base/errors.js'
import type { PkiMethods } from '../../../contracts/generated/calls.js'
import type { VerifiedReceipt } from '../../../entries/client.js'
import type { SubmitOptions } from '../../command.js'
import { optionalTime } from '../../options/times.js'
import { readerOf, submitCall } from '../../submit/submit-call.js'
import { submitterOf } from '../../submit/submitter.js'
import { demanded, forOneOrList, NEEDED, oneOrList } from './import.js'
import { keyNumber, REASON, SINCE } from './options.js'

/** Commands that impose and lift suspensions. */

/** @throws EtalonError `runtime/invalid-arguments` if the network has no reserved suspensions */
async function demandReservations(options: SubmitOptions): Promise<void> {
  if (await runsVersion(readerOf(options, submitterOf(options)), 'pki', '2.3.0')) return
  throw EtalonError.reported(
    'runtime/invalid-arguments',
    '--reserved needs pki 2.3.0, but the network runs an older version',
    'Have its organizations switch, as docs/how-to/upgrade.md describes. Without --reserved, any notified body can lift the suspension.',
  )
}

export const suspend = forOneOrList('suspend')
  .description('suspend an instrument, or one of its keys with --number')
  .option('--number <n>', 'key number')
  .option('--reason <text>', `reason, in free text (${NEEDED})`)
  .option(...SINCE)
  .option('--reserved', 'only your organization or an NMI can lift it; requires pki 2.3.0')
  .action(async (id, options) => {
    const { number, reason, since, reserved } = options
    if (reserved) await demandReservations(options)
    await oneOrList('suspend', (instrument) => {
      const given = defined({ key: keyNumber(number), sinceMs: optionalTime('--since', since), reserved })
      return submitCall('pki', 'suspend', { instrument, reason: demanded('--reason', reason), ...given }, options)
    })(id, options)
  })

function remainingText({ result }: VerifiedReceipt): string | undefined {
  const { instrument, remaining = [] } = result as ReturnType<PkiMethods['resume']>
  const lines = remaining.map(({ key, by, reserved }) => {
    const what = key === null ? instrument : `key ${key} of ${instrument}`
    return `${what} is still suspended by ${by}${reserved ? ' (reserved)' : ''}`
  })
  return lines.length === 0 ? undefined : lines.join('\n')
}

export const resume = forOneOrList('resume')
  .description('lift the suspension of an instrument, or of one key with --number')
  .option('--number <n>', 'key number')
  .option(...REASON)
  .action(
    oneOrList('resume', (instrument, options) => {
      const given = defined({ key: keyNumber(options.number), reason: options.reason })
      return submitCall('pki', 'resume', { instrument, ...given }, options, remainingText)
    }),
  )
