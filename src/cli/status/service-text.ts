import type { LogCheckpoints, NodeStatus, ServiceStatus } from '../../node/api/index.ts'

type State = Pick<NodeStatus, 'checkpoints' | 'organization' | 'services'>

const VERBS = { running: 'is running', waiting: 'is waiting', halted: 'has halted', stopped: 'is stopped' } as const

function serviceText(organization: string, service: ServiceStatus): string {
  const { log, state, reason, code, applied, lag, checkpoint } = service
  const why = reason === undefined ? '' : `, because ${reason}${code === undefined ? '' : ` (${code})`}`
  return [
    `The service of ${log} at ${organization} ${VERBS[state]}${why}.`,
    `It has applied block ${applied}, with a lag of ${lag} ${lag === 1 ? 'block' : 'blocks'}.`,
    ...(checkpoint?.saved ? [`Saving checkpoint ${checkpoint.saved} paused it for ${checkpoint.pauseMs} ms.`] : []),
    ...(checkpoint?.missed ? ['It missed its newest checkpoint.'] : []),
    ...(state === 'halted' || checkpoint?.missed ? ["The replica's log has the error."] : []),
  ].join(' ')
}

function checkpointText({ log, stable, stalled }: LogCheckpoints): string {
  const fact =
    stable === 0 ? `${log} has no stable checkpoint.` : `The newest stable checkpoint of ${log} is block ${stable}.`
  const advice =
    'Checkpoints have stalled, so pruning waits: check that a quorum of services runs, and saves equal bytes.'
  return stalled ? `${fact} ${advice}` : fact
}

/** Returns each log's checkpoints according to the replica that knows the newest, because others may be behind. */
function checkpointsIn(states: readonly State[]): readonly LogCheckpoints[] {
  const all = states.flatMap(({ checkpoints = [] }) => checkpoints)
  const ascending = all.sort((a, b) => a.stable - b.stable || Number(a.stalled) - Number(b.stalled))
  return [...new Map(ascending.map((it) => [it.log, it])).values()]
}

/** Describes every replicated service, and every log's checkpoints. */
export const serviceSentences = (states: readonly State[]): readonly string[] => [
  ...states.flatMap(({ organization, services = [] }) => services.map((it) => serviceText(organization, it))),
  ...checkpointsIn(states).map(checkpointText),
]

/** Returns whether a service has halted, or a log's checkpoints have stalled. */
export const hasServiceTrouble = (states: readonly State[]): boolean =>
  states.some(({ services = [] }) => services.some(({ state }) => state === 'halted')) ||
  checkpointsIn(states).some(({ stalled }) => stalled)
