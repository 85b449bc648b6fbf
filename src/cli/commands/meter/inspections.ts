import { INSPECTION_KINDS, renews } from '../../../metrology/rules/pki/inspections.ts'
import { usage } from '../../output.ts'
import { demanded, flagOf, NEEDED, targetOf } from './import.ts'
import { forVisits, LAST_DAY, licenceOptions, type VisitFlags } from './inspection-options.ts'

/** The commands with which an authority keeps its register. They require pki 2.4.0. */

/** @throws EtalonError `cli/usage` if an option is combined with one of some others */
function refuseBeside<Options extends object>(
  options: Options,
  name: keyof Options & string,
  others: readonly (keyof Options & string)[],
): void {
  const other = options[name] === undefined ? undefined : others.find((it) => options[it] !== undefined)
  if (other !== undefined) throw usage(`${flagOf(name)} cannot be used with ${flagOf(other)}`, 'Omit one of them.')
}

function visitTarget(instrument: string | undefined, options: VisitFlags) {
  refuseBeside(options, 'deadline', ['deadlineIn'])
  refuseBeside(options, 'registrar', ['withKeys'])
  refuseBeside(options, 'withdraw', ['list', 'date', 'order', 'seal', 'deadline', 'deadlineIn'])
  refuseBeside(options, 'list', ['seal'])
  if (options.withdraw !== undefined) demanded('--reason', options.reason)
  return targetOf(instrument, options, 'instrument', ['zone', 'verbatim'])
}

export const inspect = forVisits('inspect')
  .description("record a verification or a rejection, as an authority, and its result for a listed station's pump")
  .option('--passed', 'the instrument was verified')
  .option('--failed', 'the instrument was rejected, and must not be used')
  .option('--kind <kind>', `${INSPECTION_KINDS.join(', ')}; passing the last two renews nothing; requires pki 2.5.0`)
  .option(...LAST_DAY)
  .option('--valid-for <period>', 'how long a verification is valid, such as 2y, 18mo or unlimited')
  .option('--to-year-end', 'extend --valid-for to the end of the calendar year')
  .option('--error <percent>', 'measured error, such as -0.7')
  .option('--certificate <number>', 'number of the certificate or report')
  .action(async (instrument, options) => {
    const target = visitTarget(instrument, options)
    const validity = ['lastValidDay', 'validFor', 'toYearEnd'] as const
    refuseBeside(options, 'withdraw', ['passed', 'failed', 'kind', 'error', 'certificate', ...validity])
    refuseBeside(options, 'passed', ['failed', 'deadline', 'deadlineIn'])
    refuseBeside(options, 'failed', validity)
    refuseBeside(options, 'lastValidDay', ['validFor', 'toYearEnd'])
    refuseBeside(options, 'list', ['error', 'certificate'])
    const kind = INSPECTION_KINDS.find((it) => it === options.kind)
    if (kind !== options.kind)
      throw usage(`invalid --kind "${options.kind}"`, `Use one of: ${INSPECTION_KINDS.join(', ')}.`)
    const period = validity.find((it) => options[it] !== undefined)
    if ('id' in target && !renews(kind) && period !== undefined)
      throw usage(`a ${kind} does not renew the verification`, `Omit ${flagOf(period)}, or use another --kind.`)
    const result = options.passed ? 'passed' : options.failed && 'failed'
    if ('id' in target && result === undefined && options.withdraw === undefined)
      throw usage('an inspection needs one result', 'Pass either --passed or --failed.')
    const { error, certificate, lastValidDay, validFor } = options
    const values = { result, kind, error, certificate, 'last-valid-day': lastValidDay, 'valid-for': validFor }
    await (await import('./visits.ts')).recordVisits('inspect', target, values, options)
  })

export const repair = forVisits('repair')
  .description('record a repair under a licence, as its repairer or an authority')
  .option('--repairer <mark>', `the repairer's mark (${NEEDED})`)
  .option('--issuer <organization>', 'authority that issued the marks without a prefix (default: yours)')
  .action(async (instrument, options) => {
    const target = visitTarget(instrument, options)
    refuseBeside(options, 'withdraw', ['repairer', 'issuer'])
    if ('id' in target && options.withdraw === undefined) demanded('--repairer', options.repairer)
    await (await import('./visits.ts')).recordVisits('repair', target, { repairer: options.repairer }, options)
  })

export const license = licenceOptions
  .description('license a repairer for some types of instrument, or revoke its licence, as an authority')
  .action(async (mark, options) => {
    const target = targetOf(mark, options, 'mark', ['zone'])
    refuseBeside(options, 'revoke', ['list', 'kind', 'lastValidDay', 'validFor', 'verifyWithin', 'member'])
    refuseBeside(options, 'lastValidDay', ['validFor'])
    if (options.revoke) demanded('--reason', options.reason)
    else if ('id' in target) demanded('--kind', options.kind?.[0])
    await (await import('./licences.ts')).recordLicences(target, options)
  })
