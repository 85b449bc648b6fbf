import type { Action, EventMethod, LifeMethod } from '../../../apps/meters/index.ts'
import { expandedDate } from '../../../apps/meters/index.ts'
import { timeText } from '../../../base/time-text.ts'
import { KEY_CURVES } from '../../../metrology/formats/frozen/public-key.ts'
import { KEY_USAGES } from '../../../metrology/rules/pki/key-status.ts'
import { collect, submitting, submittingAs } from '../../command.ts'
import { PUBLISH_PERSONAL_DATA } from '../../options/personal-data.ts'
import { readTime } from '../../options/times.ts'
import { say, usage } from '../../output.ts'
import { LIST_OPTIONS, type ListOptions, withListOptions } from './list-options.ts'
import { keyNumber } from './options.ts'
import { explainingSurveillance } from './surveillance.ts'

/** Commands that take a list of instruments. An option supplies the default for rows whose cell is empty or missing. */

const REGISTERING = ['type', 'operator', 'approval', 'usage', 'validUntil', 'format'] as const
const ENDORSING = ['since', 'number'] as const
const WITH_KEYS = [
  ...([
    'prepare',
    'operator',
    'usage',
    'validUntil',
    'curve',
    'format',
    'publishPersonalData',
    'endorse',
    'attest',
  ] as const),
  ...ENDORSING,
]
const WITHOUT_KEYS = [
  'region',
  'holder',
  'public',
  'closeMissing',
  'wholeRegister',
  'correctSerials',
  'restore',
] as const

export const flagOf = (option: string): string => `--${option.replace(/[A-Z]/g, (it) => `-${it.toLowerCase()}`)}`

const UNDATED =
  'without --since, records from before this endorsement are not valid; `etalon meter correct-endorsement` can backdate it'

export const importList = withListOptions(
  submittingAs('import')
    .description("register or endorse a list of instruments, or enter an authority's register; run it again to resume")
    .argument(
      '<file>',
      'table with the columns instrument and public-key, and others named like the options of `propose`; or the log of an OCPP backend',
    )
    .option(
      '--prepare <file>',
      "only list a log's keys and their connectors, for registration and for `meter bills --meters`",
    )
    .option('--type <type>', 'instrument type')
    .option('--operator <organization>', 'organization that operates the instruments (default: the manufacturer)')
    .option('--approval <id>', 'type approval of the instruments')
    .option(
      '--usage <usage>',
      `what the keys may sign, may be repeated: ${KEY_USAGES.join(', ')} (default: measure)`,
      collect,
    )
    .option('--valid-until <time>', 'when the keys expire')
    .option('--curve <name>', `curve, if the public keys are raw points: ${KEY_CURVES.join(', ')}`)
    .option('--format <format>', 'record format, if it cannot be detected (default: ocmf)')
    .option(...PUBLISH_PERSONAL_DATA)
    .option('--endorse', 'endorse the keys for your organization, instead of registering them')
    .option(
      '--attest <source>',
      'endorse and attest the keys: read off the `instrument`, or taken from a public `register`',
    )
    .option('--since <time>', 'for endorsements: when the instruments started using the keys')
    .option('--number <n>', 'for endorsements: key number (default: the key in the row)')
    .option(
      '--without-keys',
      "enter instruments without keys in your authority's register, or update them; requires pki 2.4.0",
    )
    .option(
      '--region <name>',
      'without keys: the places are ids of the stations that `fuel import` listed in this region',
    )
    .option('--holder <reference>', 'without keys: reference to the owner, such as a customer number')
    .option('--public', 'without keys: let members-only replicas show the instruments to anyone')
    .option('--no-public', 'without keys: stop showing them (default: as before, and not public if new)')
    .option(
      '--close-missing',
      'without keys: remove instruments that the file lacks, among the types and regions that it has',
    )
    .option('--whole-register', 'without keys: the file is your whole register, so all other instruments are missing')
    .option('--correct-serials', 'without keys: a different serial number is a correction, and not another instrument')
    .option('--restore', 'without keys: bring back the removed instruments that the file lists'),
).action(async (path, options) => {
  const isKeyless = options.withoutKeys === true
  const misplaced = (isKeyless ? WITH_KEYS : WITHOUT_KEYS).find((name) => options[name] !== undefined)
  if (misplaced !== undefined && isKeyless)
    throw usage(`${flagOf(misplaced)} does not apply to instruments without keys`, 'Omit it.')
  if (misplaced !== undefined) throw usage(`${flagOf(misplaced)} needs --without-keys`, 'Add it, or omit the option.')
  if (isKeyless) return await (await import('./import-register.ts')).importRegister(path, options)
  const { type, operator, approval, curve, format, attest } = options
  const { asList, prepareList } = await import('./import-log.ts')
  if (options.prepare !== undefined) return prepareList(path, options.prepare, options.json)
  const isEndorsing = options.endorse === true || attest !== undefined
  const other = (isEndorsing ? REGISTERING : ENDORSING).find((name) => options[name] !== undefined)
  if (other !== undefined) {
    const flag = flagOf(other)
    if (isEndorsing) throw usage(`${flag} does not apply to an endorsement`, 'Omit it. The manufacturer states it.')
    throw usage(`${flag} applies only to an endorsement`, 'Add --endorse or --attest, or omit it.')
  }
  if (attest !== undefined && attest !== 'instrument' && attest !== 'register') {
    throw usage(`invalid --attest "${attest}"`, 'Use instrument or register.')
  }
  if (isEndorsing && options.since === undefined && !options.column?.some((it) => it.startsWith('since='))) say(UNDATED)
  if (isEndorsing) return await asList(path, (list) => submitEvents('endorse', list, options))
  const { submitList, register, registerWithoutUsers } = await import('./list-actions.ts')
  const validUntil = isoTime('--valid-until', options.validUntil)
  const defaults = { type, operator, approval, curve, format, usage: options.usage?.join(), 'valid-until': validUntil }
  const action = options.publishPersonalData === true ? register : registerWithoutUsers
  await asList(path, (list) => submitList(list, action, defaults, options))
})

type EventOptions = ListOptions &
  Partial<Readonly<Record<'list' | 'number' | 'reason' | 'since' | 'attest' | 'curve' | 'until' | 'to' | 'at', string>>>

type ListActions = typeof import('./list-actions.ts')
/** Builds a list's action from the module that only lists load. */
type ActionOf = (actions: ListActions) => Promise<Action>

async function submitEvents(
  method: EventMethod | LifeMethod,
  path: string,
  options: EventOptions,
  actionOf?: ActionOf,
): Promise<void> {
  const { reason, attest, curve, to } = options
  const actions = await import('./list-actions.ts')
  const [number, since] = [keyNumber(options.number)?.toString(), isoTime('--since', options.since)]
  const [until, at] = [isoTime('--until', options.until), isoTime('--at', options.at)]
  const defaults = { reason, attest, curve, since, until, to, at, 'key-number': number }
  const action = (await actionOf?.(actions)) ?? actions.EVENT_ACTIONS[method as keyof ListActions['EVENT_ACTIONS']]
  await actions.submitList(path, action, defaults, options)
}

/**
 * Converts a time option to the form of a table cell. A compact date such as 20341231 is passed through unchanged, so
 * that it is read as a date and not as milliseconds.
 */
function isoTime(option: string, text: string | undefined): string | undefined {
  return text === undefined || expandedDate(text) !== undefined ? text : timeText(readTime(option, text))
}

/** Creates a command that accepts either one instrument or a list. */
export const forOneOrList = (name: string) =>
  withListOptions(
    submitting(name)
      .argument('[instrument]', 'instrument id, unless --list is given')
      .option('--list <file>', 'table of instruments, or one id per line; run it again to resume'),
  )

/** Builds the action for a `forOneOrList` command. @param one submits the call for a single instrument */
export const oneOrList =
  <Options extends EventOptions>(
    method: EventMethod | LifeMethod,
    one: (instrument: string, options: Options) => Promise<void>,
    actionOf?: ActionOf,
  ) =>
  async (instrument: string | undefined, options: Options): Promise<void> => {
    const target = targetOf(instrument, options)
    await explainingSurveillance(method, options, () =>
      'list' in target ? submitEvents(method, target.list, options, actionOf) : one(target.id, options),
    )
  }

/**
 * Returns whether a command is given one id or a list.
 * @param forBoth the options of lists that the command also takes for one id
 * @throws EtalonError `cli/usage`
 */
export function targetOf(
  id: string | undefined,
  options: ListOptions & { readonly list?: string },
  noun = 'instrument',
  forBoth: readonly string[] = [],
): { readonly list: string } | { readonly id: string } {
  const { list, out } = options
  if (list !== undefined) {
    if (id !== undefined) throw usage(`--list cannot be used with the ${noun} ${id}`, 'Use one of them.')
    if (out !== undefined)
      throw usage('--list cannot be used with --out', 'A list has no single receipt. Use --report FILE.')
    return { list }
  }
  if (id === undefined) throw usage(`no ${noun} given`, 'Name one, or use --list FILE.')
  const name = Object.keys(LIST_OPTIONS).find((it) => it in options && !forBoth.includes(it))
  if (name !== undefined) throw usage(`${flagOf(name)} needs --list`, 'Use --list FILE, or omit the option.')
  return { id }
}

export const NEEDED = 'required, unless the list has it'

/** Returns the value of an option that is required unless `--list` is used. @throws EtalonError `cli/usage` */
export function demanded(flag: string, value: string | undefined): string {
  if (value !== undefined) return value
  throw usage(`required option ${flag} not specified`, `Add ${flag}.`)
}
