import { Front, type FrontOptions, isSubmission } from './front.ts'
import type { Way } from './way.ts'
import type { World } from './world.ts'

/** The surroundings through which every reading and submitting way is driven. */

export interface Setting {
  readonly urls: readonly string[]
  /** The servers behind them. */
  readonly targets: readonly string[]
  readonly env: Readonly<Record<string, string>>
  /** What has reached a server. */
  readonly fronts: readonly Front[]
  /** What a client must not connect to directly. */
  readonly firewalls: readonly Front[]
}

export interface Surrounding {
  /** What a failure must mention. Without it, the way must work as it does with current replicas. */
  readonly cause?: RegExp
  appliesTo?(way: Way): boolean
  start(world: World, way: Way): Promise<Setting>
}

async function behind(targets: readonly string[], options?: FrontOptions): Promise<Setting> {
  const fronts = await Promise.all(targets.map((target) => Front.start(target, options)))
  return { urls: fronts.map(({ url }) => url), targets, env: {}, fronts, firewalls: [] }
}

/** Three of the four voters, which are a quorum. */
const current = (world: World, { ofGateway }: Way) => (ofGateway ? [world.gatewayUrl] : world.currentUrls)
const ofReplicas = ({ ofGateway }: Way): boolean => !ofGateway

async function behindProxy(world: World, way: Way, refusesTunnels: boolean): Promise<Setting> {
  const targets = current(world, way)
  const { urls, fronts: firewalls } = await behind(targets, { drops: true })
  const proxy = await Front.start(targets[0], { proxies: firewalls, refusesTunnels })
  const env = { NODE_USE_ENV_PROXY: '1', HTTP_PROXY: proxy.url, NO_PROXY: world.directAddresses.join(',') }
  return { urls, targets, env, fronts: [proxy], firewalls }
}

export const SURROUNDINGS = {
  current: { start: (world, way) => behind(current(world, way)) },
  stale: {
    cause: /read\/behind|behind the network|cut off/,
    appliesTo: ofReplicas,
    start: (world) => behind(world.staleUrls),
  },
  dead: {
    cause: /client\/unreachable|does not answer|did not answer|not responding|no channel|none of these/,
    start: async (world) => ({ ...(await behind([])), urls: [world.deadUrl] }),
  },
  'one dead': {
    appliesTo: (way) => ofReplicas(way) && way.about !== 'replica',
    async start(world) {
      const setting = await behind(world.currentUrls)
      return { ...setting, urls: [world.deadUrl, ...setting.urls] }
    },
  },
  pruned: { cause: /prune/, appliesTo: ofReplicas, start: (world) => behind([world.prunedUrl]) },
  proxy: { start: (world, way) => behindProxy(world, way, false) },
  'proxy without tunnels': {
    appliesTo: ({ kind, needsTunnel }) => kind === 'submitting' && !needsTunnel,
    start: (world, way) => behindProxy(world, way, true),
  },
  redirect: {
    cause: /redirects to/,
    start: (world, way) =>
      behind(current(world, way), { redirects: way.kind === 'reading' ? () => true : isSubmission }),
  },
  untrusted: {
    cause: /certificate is not trusted|CERTIFICATE_VERIFY_FAILED/,
    start: (world, way) => behind(current(world, way), { tls: world.untrusted }),
  },
} satisfies Record<string, Surrounding>

export type SurroundingName = keyof typeof SURROUNDINGS
