import type { FastifyInstance } from 'fastify'
import { defined } from '../../base/defined.ts'
import { quorumOf } from '../../protocol/types/quorum.ts'
import { STATUS_MS_MAX } from '../../replica/index.ts'
import type { ApiModules } from './modules.ts'
import type { Health, Liveness, Readiness } from './responses.ts'

/** Routes that supervisors and load balancers poll. */
export const PROBES: readonly string[] = ['/v1/health', '/v1/live', '/v1/ready']

/** Registers the liveness, readiness and health probes. */
export function healthRoutes(app: FastifyInstance, modules: ApiModules): void {
  app.get<{ Reply: Liveness }>(
    '/v1/live',
    { schema: { summary: "Returns 503 if the replica has halted, otherwise 200, regardless of the network's state" } },
    async (_request, reply) => {
      const { health, problem } = modules.replica.status()
      return health === 'halted' ? reply.code(503).send({ live: false, reason: problem }) : { live: true }
    },
  )

  app.get<{ Reply: Readiness }>(
    '/v1/ready',
    { schema: { summary: 'Returns 200 while the replica can serve clients, otherwise 503 with the reason' } },
    async (_request, reply) => {
      const { healthy, health, problem, advice, stale, voting, votesNeeded } = healthOf(modules)
      if (healthy) return { ready: true }
      const fact = health === 'running' ? `${voting} of ${votesNeeded} needed replicas vote.` : `It is ${health}.`
      const behind = stale && `This replica may be behind the network: ${stale}.`
      return reply.code(503).send({ ready: false, reason: problem ?? advice ?? behind ?? fact })
    },
  )

  app.get(
    '/v1/health',
    {
      schema: {
        summary: 'Returns 200 if the replica is running, is not far behind, and sees a voting quorum, otherwise 503',
      },
    },
    async (_request, reply) => {
      const answer = healthOf(modules)
      return reply.code(answer.healthy ? 200 : 503).send(answer)
    },
  )
}

function healthOf({ replica, context, configProblem }: ApiModules): Health {
  const { health, problem, sandboxProblem, connected, diskHung, observer, queued, stale, staleCode } = replica.status()
  const { voting, needed, silent, ...more } = replica.network()
  const behind = blocksBehind(replica)
  // A voter that is at most one window behind can still vote on the open heights. Observers are judged by their time
  // lag instead.
  const isFarBehind = observer === undefined && behind > context.genesis.parameters.window
  const isCatchingUp = isFarBehind && diskHung !== true
  const advice =
    more.advice ?? (isCatchingUp ? `This replica is catching up: it is ${behind} blocks behind the others.` : undefined)
  return {
    healthy: health === 'running' && more.quorum === 'present' && (problem ?? advice ?? stale) === undefined,
    health,
    connected: connected.length,
    needed: needed - 1,
    voting,
    votesNeeded: needed,
    silent,
    behind,
    ...more,
    ...defined({
      problem,
      sandboxProblem,
      stale,
      staleCode,
      queued,
      observer,
      advice,
      configProblem: configProblem?.(),
    }),
  }
}

/** Returns how many final blocks this replica lacks. Only a height that f + 1 peers report counts, since f may lie. */
export function blocksBehind(replica: Pick<ApiModules['replica'], 'peers' | 'status'>): number {
  const peers = replica.peers()
  const heights = peers
    .map(({ finalized = 0, silentForMs = 0 }) => (silentForMs > STATUS_MS_MAX ? 0 : finalized))
    .sort((a, b) => b - a)
  const { finalized, observer } = replica.status()
  const confirmed = heights[quorumOf(peers.length + (observer === undefined ? 1 : 0)).f] ?? 0
  return Math.max(0, confirmed - finalized)
}
