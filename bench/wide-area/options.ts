import { CONTENTS } from '../../src/base/payloads.ts'
import { PAYLOAD_LENGTH_MAX } from '../../src/contracts/logbook/model.ts'
import { LIMITS, type ReplicaId } from '../../src/protocol/types/index.ts'
import { STRATEGIES } from '../../src/sim/adversary/strategies.ts'
import type { Settings } from '../../src/sim/wide-area/settings.ts'
import { REGION_SIDES_MS, type Region } from '../../src/sim/wide-area/sites.ts'

export class WrongUsage extends Error {}

interface Parser<Value> {
  readonly placeholder: string
  readonly expected: string
  /** Returns `undefined` for invalid text. */
  parse(text: string): Value | undefined
}

interface Option<Value> extends Parser<Value> {
  readonly flag: string
  readonly help: string
}

/** Number of runs in one sweep. */
const RUNS_MAX = 1_000

const numberIn = (min: number, max: number, placeholder: string): Parser<number> => ({
  placeholder,
  expected: `a number from ${min} to ${max}`,
  parse: (text) => (/^\d*\.?\d+$/.test(text) && Number(text) >= min && Number(text) <= max ? Number(text) : undefined),
})

const integerIn = (min: number, max: number): Parser<number> => ({
  placeholder: 'N',
  expected: `a whole number from ${min} to ${max}`,
  parse: (text) => (text.includes('.') ? undefined : numberIn(min, max, 'N').parse(text)),
})

export const oneOf = <Name extends string>(names: readonly Name[]): Parser<Name> => ({
  placeholder: 'NAME',
  expected: `one of ${names.join(', ')}`,
  parse: (text) => names.find((name) => name === text),
})

const MBIT = numberIn(0.01, 100_000, 'MBIT')

const IDS: Parser<readonly ReplicaId[]> = {
  placeholder: 'IDS',
  expected: 'replica numbers such as 0+2',
  parse: (text) => (/^\d+(\+\d+)*$/.test(text) ? [...new Set(text.split('+').map(Number))] : undefined),
}

const LINKS: Parser<Settings['cut']> = {
  placeholder: 'LINKS',
  expected: 'pairs of different replicas such as 0-1+0-2',
  parse(text) {
    if (!/^\d+-\d+(\+\d+-\d+)*$/.test(text)) return undefined
    const links = text.split('+').map((link) => link.split('-').map(Number) as [ReplicaId, ReplicaId])
    return links.every(([a, b]) => a !== b) ? links : undefined
  },
}

const option = <Value>(flag: string, parser: Parser<Value>, help: string): Option<Value> => ({ flag, help, ...parser })

export const OPTIONS: { readonly [Name in keyof Settings]: Option<Settings[Name]> } = {
  replicas: option('replicas', integerIn(2, LIMITS.replicasMax), 'size of the network'),
  sites: option('sites', oneOf(Object.keys(REGION_SIDES_MS) as Region[]), 'lan, europe or world'),
  uplinkMbit: option('uplink', MBIT, "each replica's uplink, Mbit/s"),
  downlinkMbit: option('downlink', MBIT, "each replica's downlink (default unlimited)"),
  slow: option('slow', IDS, 'replicas on a slow line, such as 0+2'),
  slowUplinkMbit: option('slow-uplink', MBIT, 'their uplink'),
  slowDownlinkMbit: option('slow-downlink', MBIT, 'their downlink (default --downlink)'),
  cut: option('cut', LINKS, 'links that drop everything, such as 0-1+0-2'),
  rate: option('rate', numberIn(0, 100_000, 'N'), 'open loop: transactions per second'),
  clients: option('clients', integerIn(0, 100_000), 'closed loop: clients that wait for each receipt'),
  at: option('at', IDS, 'replicas that take this load (default all but the faulty and late ones)'),
  content: option('content', oneOf(CONTENTS), 'random base64, or readings: OCMF records of many meters'),
  payloadBytes: option('payload', integerIn(0, PAYLOAD_LENGTH_MAX), 'bytes per random logbook entry'),
  bulk: option('bulk', integerIn(0, 10_000), 'extra clients at each of --bulk-at that upload 4 kB entries'),
  bulkAt: option('bulk-at', IDS, 'replicas that take the upload'),
  attack: option(
    'attack',
    oneOf(['none', ...STRATEGIES] as const),
    'strategy of replicas 1 to f, or none as a control',
  ),
  dead: option('dead', integerIn(0, LIMITS.replicasMax), 'kill replicas 1 to N when the measurement begins'),
  late: option('late', IDS, 'replicas that start only then, and must catch up'),
  warmUpSeconds: option('warm-up', integerIn(0, 3_600), 'seconds of load before measuring; 0 with --attack'),
  seconds: option('seconds', integerIn(1, 3_600), 'simulated seconds to measure'),
  seed: option('seed', integerIn(0, 2 ** 31), 'determines the sites and every other random choice'),
}

export const SETTING_NAMES = Object.keys(OPTIONS) as readonly (keyof Settings)[]

/** Formats a setting the way its option takes it. */
export function settingText(value: Settings[keyof Settings]): string {
  return typeof value === 'object' ? value.map((it) => [it].flat().join('-')).join('+') : `${value ?? ''}`
}

/** Parses the comma-separated values of an option. */
export function parseList<Value>(flag: string, list: string, { parse, expected }: Parser<Value>): readonly Value[] {
  return [...new Set(list.split(','))].map((text) => {
    const value = parse(text)
    if (value === undefined) throw new WrongUsage(`--${flag} "${text}": expected ${expected}`)
    return value
  })
}

/** Returns every combination of the values on a command line. */
export function sweepOf(flags: Readonly<Record<string, unknown>>): readonly Partial<Settings>[] {
  let all: readonly Partial<Settings>[] = [{}]
  for (const name of SETTING_NAMES) {
    const { flag } = OPTIONS[name]
    const list = flags[flag]
    if (typeof list !== 'string') continue
    const values = parseList<unknown>(flag, list, OPTIONS[name])
    if (all.length * values.length > RUNS_MAX) throw new WrongUsage(`a sweep has at most ${RUNS_MAX} runs`)
    all = all.flatMap((settings) => values.map((value) => ({ ...settings, [name]: value })))
  }
  return all
}

/** Reports a flag that would silently have no effect. */
export function unusedFlagProblem(
  flags: Readonly<Record<string, unknown>>,
  { slow, bulk }: Settings,
): string | undefined {
  const slowFlag = ['slow-uplink', 'slow-downlink'].find((flag) => flag in flags)
  if (slowFlag !== undefined && slow.length === 0) return `--${slowFlag} needs --slow`
  if ('payload' in flags && flags.content === 'readings') return '--payload needs --content random'
  if ('bulk-at' in flags && !('bulk' in flags) && bulk === 0) return '--bulk-at needs --bulk'
  return undefined
}
