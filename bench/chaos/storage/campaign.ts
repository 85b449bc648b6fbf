import { freePorts } from '../../../src/node/cluster/local-ports.ts'
import { GatewayEpisode } from './gateway.ts'
import { EPISODES, type Episode } from './history.ts'
import { REPLICAS } from './network.ts'
import { type Call, type Fault, INJECTIONS, type Injection } from './strace.ts'
import { survey, trial } from './trial.ts'

export const EPISODE_NAMES = [...(Object.keys(EPISODES) as Episode[]), 'gateway'] as const

export interface StorageOptions {
  /** Default: all. */
  readonly episode?: readonly (typeof EPISODE_NAMES)[number][]
  /** Selects points by their names, such as `restart data/wal fdatasync pool 2 EIO`. */
  readonly match?: RegExp
  /** Range among the selected points, from 1. */
  readonly from?: number
  readonly to?: number
  /** Plants a bug that the checks must find. */
  readonly planted?: boolean
  /** Ends the campaign early. */
  readonly signal?: AbortSignal
}

export interface StorageResult {
  /** Calls of each episode. Each gives a point for every injection that applies to it. */
  readonly calls: Record<string, number>
  /** Changes that strace cannot select, because another thread made the same one on the same file before. */
  shadowed: number
  /** Points at calls that change a file. */
  points: number
  /** Points at calls that open, list or read one. */
  readPoints: number
  /** Points of the gateway's episode: failed reads, and damaged bytes. */
  gatewayPoints: number
  ran: number
  /** Number of passed points by the reaction of the replica. */
  readonly reactions: Record<string, number>
  /** Points whose call did not occur again, because timing decides how many records share a write. */
  readonly missed: string[]
  readonly violations: string[]
}

interface Point {
  readonly name: string
  /** The points of one kind, at the same kind of file and call, take turns with the others. */
  readonly kind: string
  readonly nth: number
  /** @returns the reaction, or `undefined` if the call did not occur */
  play(): Promise<string | undefined>
}

const ATTEMPTS_MAX = 2
/** The files whose reads are points: the ledger without its checkpoints, which are created anew. */
const READ_FILES = /^data\/ledger(?!\/checkpoints)/
/** Only a call that takes a path can report that the file is missing. */
const BY_PATH = /^(open|f?access|stat$)/

const callName = ({ file, syscall, thread, nth }: Call): string => `${file} ${syscall} ${thread} ${nth}`

function pointAt(episode: string, fault: Fault, play: Point['play']): Point {
  const kind = `${fault.file.replace(/\d+/g, '')} ${fault.syscall}`
  return { name: `${episode} ${callName(fault)} ${fault.injection}`, kind, nth: fault.nth, play }
}

const distinct = (calls: readonly Call[]): readonly Call[] => [
  ...new Map(calls.map((it) => [callName(it), it])).values(),
]

async function gatewayPoints(gateway: GatewayEpisode): Promise<readonly Point[]> {
  const faults = distinct(await gateway.survey()).flatMap((call) =>
    injectionsAt('reading', call).map((injection) => ({ ...call, injection })),
  )
  return [
    ...faults.map((fault) => pointAt('gateway', fault, () => gateway.failRead(fault))),
    ...gateway.damages().map((it, nth) => ({
      name: `gateway ${it.file} byte ${it.at} ${it.kind}`,
      kind: `${it.file} ${it.kind}`,
      nth,
      play: () => gateway.damage(it),
    })),
  ]
}

function injectionsAt(episode: Episode, { syscall, nth }: Call): readonly Injection[] {
  if (episode !== 'reading') return Object.keys(INJECTIONS) as Injection[]
  const injections: Injection[] = ['read-EIO']
  // Only the first call of each kind gets the other errors too, which halves the time.
  if (nth === 1) injections.push('outage')
  if (nth === 1 && BY_PATH.test(syscall)) injections.push('read-ENOENT')
  return injections
}

/** Lists the writes, syncs, renames and reads of the history, and plays it again with a fault at each. */
export async function runStorage(options: StorageOptions, say: (text: string) => void): Promise<StorageResult> {
  const gateway = (options.episode ?? EPISODE_NAMES).includes('gateway') ? await GatewayEpisode.prepare() : undefined
  try {
    return await runPoints(options, gateway, say)
  } finally {
    await gateway?.close()
  }
}

async function runPoints(
  options: StorageOptions,
  gateway: GatewayEpisode | undefined,
  say: (text: string) => void,
): Promise<StorageResult> {
  const { episode: episodes = EPISODE_NAMES, match, from = 1, to, planted = false } = options
  const ports = await freePorts(2 * REPLICAS)
  const result: StorageResult = {
    calls: {},
    shadowed: 0,
    points: 0,
    readPoints: 0,
    gatewayPoints: 0,
    ran: 0,
    reactions: {},
    missed: [],
    violations: [],
  }
  const points: Point[] = []
  for (const episode of episodes) {
    if (episode === 'gateway') continue
    const isReading = episode === 'reading'
    const all = (await survey({ episode, ports, planted })).filter(({ file }) => !isReading || READ_FILES.test(file))
    const calls = distinct(all)
    say(`${episode}: ${calls.length} calls`)
    result.calls[episode] = calls.length
    if (!isReading) result.shadowed += all.length - calls.length
    const faults = calls.flatMap((call) => injectionsAt(episode, call).map((injection) => ({ ...call, injection })))
    points.push(...faults.map((fault) => pointAt(episode, fault, () => trial({ episode, ports, planted }, fault))))
    result[isReading ? 'readPoints' : 'points'] += faults.length
  }
  const ofGateway = gateway === undefined ? [] : await gatewayPoints(gateway)
  result.gatewayPoints = ofGateway.length
  points.push(...ofGateway)
  const selected = kindsFirst(points.filter((point) => match?.test(point.name) ?? true))
  // Trials cannot overlap in one process, because some episodes set its clock back.
  for (const [i, point] of selected.slice(from - 1, to).entries()) {
    if (options.signal?.aborted) break
    const { name } = point
    let reaction: string | undefined
    try {
      for (let attempt = 0; reaction === undefined && attempt < ATTEMPTS_MAX; attempt++) reaction = await point.play()
      if (reaction === undefined) result.missed.push(name)
      else result.reactions[reaction] = (result.reactions[reaction] ?? 0) + 1
    } catch (error) {
      // An interrupt also reaches the replicas, so this trial proves nothing.
      if (options.signal?.aborted) break
      const { message } = error as Error
      result.violations.push(`${name}: ${message.split('\n')[0]}`)
      reaction = `VIOLATION: ${message}`
    }
    if (reaction !== undefined) result.ran += 1
    for (const line of `${from + i}/${selected.length} ${name}: ${reaction ?? 'missed'}`.split('\n')) say(line)
  }
  return result
}

/** Orders points so that every kind of file and call has its turn before any has another. Injections alternate. */
function kindsFirst(points: readonly Point[]): readonly Point[] {
  const kinds = new Map<string, Point[]>()
  for (const point of points.toSorted((a, b) => a.nth - b.nth || a.name.localeCompare(b.name, 'en'))) {
    const { kind } = point
    kinds.set(kind, [...(kinds.get(kind) ?? []), point])
  }
  const { length } = Object.keys(INJECTIONS)
  return [...kinds.values()]
    .flatMap((ofKind, kind) => ofKind.map((point, i) => ({ point, turn: i - (i % length) + ((i + kind) % length) })))
    .sort((a, b) => a.turn - b.turn)
    .map(({ point }) => point)
}
