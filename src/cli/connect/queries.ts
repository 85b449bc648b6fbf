import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { LightClient } from '../../client/light-client.ts'
import type { Trust } from '../../client/reads/agreement.ts'
import { Queries, type QueryCall, type QueryOutcome } from '../../client/reads/queries.ts'
import { QuorumReads } from '../../client/reads/quorum-read.ts'
import type { ReadTerms } from '../../client/reads/reads.ts'
import { askReplica } from '../../client/transport/ask.ts'
import { errorOf, type FailedAttempt } from '../../client/transport/attempts.ts'
import { distinctUrls } from '../../client/transport/bearer-token.ts'
import { DEFAULT_TIMEOUT_MS } from '../../client/transport/environment.ts'
import { gather } from '../../client/transport/gather.ts'
import { Requests } from '../../client/transport/requests.ts'
import { parseGenesis } from '../../protocol/codec/genesis.ts'
import { isSameJson } from '../../protocol/codec/same-json.ts'
import type { Genesis, Height } from '../../protocol/types/index.ts'
import type { NetworkOptions } from '../command.ts'
import { genesisOf, HOW_TO_GIVE_GENESIS, namesGenesis, urlsOf } from '../network.ts'
import { usage } from '../output.ts'
import { optionalReader } from '../submit/submitter.ts'
import { readPolicy } from './read-policy.ts'

/** Queries for commands that verify no proof, and so need no genesis file. */
interface CommandQueries {
  readonly network: string
  ask(call: QueryCall, trust?: Trust, minHeight?: Height): Promise<QueryOutcome>
  keysUnder(prefix: string): Promise<readonly string[]>
}

/**
 * Maximum number of state keys that a command lists under one prefix.
 * @limit keys. Beyond the limit: `client/unexpected-answer`
 */
const LISTED_KEYS_MAX = 100_000

/** @throws EtalonError `cli/usage`, `cli/unreadable`, `client/unreachable`, and the errors of a reader's key or token */
export async function queriesOf(options: NetworkOptions, policy = readPolicy(options)): Promise<CommandQueries> {
  const urls = urlsOf(options)
  const reader = optionalReader(options)
  // A key signs only for a network that the user has named.
  const isNamed = reader.identity !== undefined || namesGenesis(options)
  const genesis = isNamed ? genesisOf(options) : await reportedGenesis(distinctUrls(urls))
  const light = new LightClient(genesis, nativeSuite)
  const requests = new Requests({ urls, ...policy, ...reader }, light, nativeSuite.sha256)
  const queries = new Queries(requests, policy.onUnconfirmed)
  const { rejectStale = true } = policy
  const catchUpMs = rejectStale ? requests.timeoutMs : 0
  const terms: ReadTerms = { least: 0, rejectStale, catchUpMs, signal: new AbortController().signal }
  return {
    network: genesis.network,
    async ask(call, trust = 'usual', minHeight = 0) {
      const certified = trust === 'fresh' ? await new QuorumReads(requests, light, nativeSuite.sha256).height() : 0
      const outcome = await queries.query(call, trust, { ...terms, least: Math.max(minHeight, certified) })
      // A replica that names the network itself could pose as its only voter.
      return isNamed || outcome.urls.length > 1 ? outcome : { ...outcome, isConfirmed: false }
    },
    async keysUnder(prefix) {
      const keys: string[] = []
      while (keys.length <= LISTED_KEYS_MAX) {
        const page = await queries.entries(prefix, keys.at(-1), 'usual', terms)
        if (page.length === 0) return keys
        keys.push(...page.map(({ key }) => key))
      }
      throw new EtalonError('client/unexpected-answer', `more than ${LISTED_KEYS_MAX} keys begin with ${prefix}`)
    },
  }
}

/** Returns the genesis that most of the answering replicas serve, so that one liar cannot say how many must agree. */
async function reportedGenesis(urls: readonly string[]): Promise<Genesis> {
  const failed: FailedAttempt[] = []
  const genesisAt = async (url: string, signal: AbortSignal): Promise<Genesis> => {
    try {
      return parseGenesis(JSON.stringify(await askReplica(url, '/v1/genesis', { signal })))
    } catch (error) {
      failed.push({ url, error: error as EtalonError, elsewhere: true })
      throw error
    }
  }
  const ofMost = (all: readonly Genesis[], count: number): Genesis | undefined =>
    all.find((genesis) => 2 * all.filter((other) => isSameJson(genesis, other)).length > count)
  const suffice = (some: readonly Genesis[]): boolean => ofMost(some, urls.length) !== undefined
  const served = await gather(urls, genesisAt, suffice, undefined, AbortSignal.timeout(DEFAULT_TIMEOUT_MS))
  if (served.length === 0) throw errorOf(failed)
  const genesis = ofMost(served, served.length)
  if (genesis !== undefined) return genesis
  throw usage('no genesis file given, and the replicas serve different ones', HOW_TO_GIVE_GENESIS)
}
