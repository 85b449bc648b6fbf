import { CaseChoice, casesText, isCase, whyNotClosedAlone } from '../../../apps/meters/index.ts'
import { defined } from '../../../base/defined.ts'
import { EtalonError } from '../../../base/errors.ts'
import type { PkiMethods } from '../../../contracts/generated/calls.ts'
import { instrumentStateKey, type VerifiedReceipt } from '../../../entries/client.ts'
import { type CaseSelector, mayClose, openCases } from '../../../metrology/rules/pki/cases.ts'
import type { InstrumentRecord } from '../../../metrology/rules/pki/key-status.ts'
import type { SubmitOptions } from '../../command.ts'
import { optionalTime } from '../../options/times.ts'
import { readerOf, submitCall } from '../../submit/submit-call.ts'
import { submitterOf } from '../../submit/submitter.ts'
import { escaped } from '../../table.ts'
import { demanded, forOneOrList, NEEDED, oneOrList } from './import.ts'
import { keyNumber, REASON, SINCE } from './options.ts'
import { demandPki, runsPki, UPGRADE } from './pki-version.ts'

/** Commands that impose and lift suspensions. */

export const suspend = forOneOrList('suspend')
  .description('suspend an instrument, or one of its keys with --number')
  .option('--number <n>', 'key number')
  .option('--reason <text>', `reason, in free text (${NEEDED})`)
  .option('--case <name>', 'name by which `resume` lifts it (default: the reason); requires pki 2.4.0')
  .option(...SINCE)
  .option('--reserved', 'only your organization or an NMI can lift it; requires pki 2.3.0')
  .action(async (id, options) => {
    const { number, reason, since, reserved, case: name } = options
    if (reserved)
      await demandPki(options, '2.3.0', '--reserved', 'Without --reserved, any notified body can lift the suspension.')
    if (name !== undefined) await demandPki(options, '2.4.0', '--case', 'Without --case, the reason names the case.')
    await oneOrList(
      'suspend',
      (instrument) => {
        const given = defined({ key: keyNumber(number), sinceMs: optionalTime('--since', since), reserved, case: name })
        return submitCall('pki', 'suspend', { instrument, reason: demanded('--reason', reason), ...given }, options)
      },
      async ({ suspending }) => suspending({ hasCases: await runsPki(options, '2.4.0'), reserved, case: name }),
    )(id, options)
  })

function resumedText({ result }: VerifiedReceipt): string | undefined {
  const { instrument, remaining = [] } = result as ReturnType<PkiMethods['resume']>
  const lines = remaining.map(({ key, by, reserved, case: name }) => {
    const what = key === null ? instrument : `key ${key} of ${instrument}`
    return escaped(`${what} is still suspended by ${by}${reserved ? ' (reserved)' : ''}${name ? `: ${name}` : ''}`)
  })
  return lines.length === 0 ? undefined : lines.join('\n')
}

/**
 * Versions of `pki` before 2.4.0 choose the suspensions to lift themselves, so this refuses unless they would close
 * exactly the case that is meant.
 * @throws EtalonError `pki/ambiguous-case`, `pki/not-suspended`, `pki/suspension-reserved`
 */
async function demandOneCase(
  { instrument, key = null, reason = '' }: { instrument: string; key?: number | null; reason?: string },
  selector: CaseSelector,
  options: SubmitOptions,
): Promise<void> {
  const submitting = submitterOf(options)
  const { organization } = submitting.identity
  const client = readerOf(options, submitting)
  const { value } = await client.state(instrumentStateKey(instrument), { minHeight: await client.height() })
  const { roles } = await client.query('identity', 'organization', { id: organization })
  const history = (value as InstrumentRecord | undefined)?.history ?? []
  const open = openCases(history, key)
  // The network refuses such a call itself.
  if (!open.some((it) => mayClose(it, organization, roles.includes('nmi')))) return
  const choice = new CaseChoice(selector, { organization, roles })
  choice.add({ history, key, reason })
  const chosen = choice.chosen()
  const wanted = open.find((it) => chosen !== undefined && isCase(it, chosen))
  if (wanted === undefined) {
    const code = selector.name === undefined ? 'pki/ambiguous-case' : 'pki/not-suspended'
    const remedy = 'Name a case that you may close with --case and --imposed-by. Nothing was sent.'
    throw EtalonError.reported(code, `${instrument} is suspended for ${casesText(open)}`, remedy)
  }
  const refusal = whyNotClosedAlone(history, wanted, { organization, roles })
  if (refusal !== undefined) throw EtalonError.reported(refusal.code, refusal.reason, `${UPGRADE} Nothing was sent.`)
}

export const resume = forOneOrList('resume')
  .description('close one case for which an instrument is suspended, or one key with --number')
  .option('--number <n>', 'key number')
  .option('--case <name>', 'the case to close, if there are several; one without a name goes by its reason')
  .option('--imposed-by <organization>', 'whose case to close, if several organizations use its name')
  .option('--since <time>', 'when it takes effect (default: the block time); requires pki 2.4.0')
  .option(...REASON)
  .action(async (id, options) => {
    const { number, reason, since, case: name, imposedBy } = options
    const selector = { name, by: imposedBy }
    if (since !== undefined) await demandPki(options, '2.4.0', '--since', 'Without --since, it takes effect now.')
    await oneOrList(
      'resume',
      async (instrument) => {
        const args = { instrument, ...defined({ key: keyNumber(number), reason }) }
        const terms = defined({ case: name, imposedBy, sinceMs: optionalTime('--since', since) })
        const hasCases = await runsPki(options, '2.4.0')
        if (!hasCases) await demandOneCase(args, selector, options)
        await submitCall('pki', 'resume', hasCases ? { ...args, ...terms } : args, options, resumedText)
      },
      async ({ resuming }) => resuming({ hasCases: await runsPki(options, '2.4.0'), ...selector }),
    )(id, options)
  })
