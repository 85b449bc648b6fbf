import { setImmediate as yieldToEvents } from 'node:timers/promises'
import { EtalonError } from '../../base/errors.ts'
import { timeText } from '../../base/time-text.ts'
import { DAY_MS } from '../../base/units.ts'
import type { Logger } from '../../protocol/ports.ts'
import { type HashName, HashTree, nodeOf } from './age/hash-tree.ts'
import { renewedHashes, STAMPS_MAX } from './age/record.ts'
import type { Authority } from './authority.ts'
import type { Embedder } from './embed.ts'
import type { Round, StampFolder, StoredStamp } from './folder.ts'
import { decoded, encoded, newestStamp, recordsOf, stampsOf, treeOver } from './rounds.ts'

/** Renews the stamps of many rounds with one request (RFC 4998, section 5.2). */

/**
 * The kind of renewal. `due` renews the stamps that expire soon, `all` renews every stamp, and `rehash` hashes the
 * files again with SHA-512, in every round that does not use it yet.
 */
export type Renewal = 'due' | 'all' | 'rehash'

/**
 * A `due` renewal is postponed while a revocation list cannot be downloaded. It goes ahead anyway once the stamp has at
 * most this many ms left.
 */
const LAST_CALL_MS = 7 * DAY_MS

/**
 * Returns the midpoint of a stamp's lifetime. No renewal is due before then. If an authority uses short-lived
 * certificates, an earlier renewal would probably get the same certificate and gain nothing.
 */
export const halfLifeMs = ({ timeMs, expiresMs }: Prepared['old']): number => (timeMs + expiresMs) / 2

export interface RenewalModules {
  readonly folder: StampFolder
  /** The authorities, in the order in which they are tried. */
  readonly authorities: readonly Authority[]
  readonly embedder: Embedder
  readonly logger: Logger
  /** Called with an error when a round cannot be renewed. One error may cover several rounds. */
  readonly onFailure: (error: unknown) => void
}

interface Prepared {
  readonly number: number
  readonly leaf: Buffer
  /** The segments' new roots, if this renewal starts a new chain. */
  readonly roots: readonly string[] | undefined
  readonly old: Pick<StoredStamp, 'timeMs' | 'expiresMs'>
}

/**
 * Renews the rounds with these numbers. If the process is killed, each round either has the new stamp or is still due.
 * @param hash the hash algorithm of the rounds' newest chain, or of the new chain for a rehash
 * @returns the number of renewed rounds
 * @throws EtalonError `timestamp/no-stamp`, `proof/unsupported-algorithm`
 */
export async function renew(
  numbers: readonly number[],
  hash: HashName,
  kind: Renewal,
  modules: RenewalModules,
): Promise<number> {
  const { folder, logger, onFailure } = modules
  const prepared: Prepared[] = []
  for (const number of numbers) await prepare(number, hash, kind, modules).then((it) => prepared.push(it), onFailure)
  if (prepared.length === 0) return 0
  const tree = new HashTree(
    hash,
    prepared.map(({ leaf }) => leaf),
  )
  const helps = ({ timeMs, expiresMs }: StoredStamp, { old }: Prepared): boolean =>
    timeMs >= old.timeMs && (kind !== 'due' || expiresMs > old.expiresMs)
  const stamp = await firstStamp(hash, tree.root, (it) => prepared.some((round) => helps(it, round)), modules)
  let rounds = 0
  for (const [i, it] of prepared.entries()) {
    if (!helps(stamp, it)) continue
    const own = { ...stamp, path: tree.pathOf(i).map(encoded) }
    const round = folder.rounds.read(it.number)
    const chains = it.roots === undefined ? round.chains : [...round.chains, { hash, roots: it.roots, stamps: [] }]
    folder.rounds.write(
      it.number,
      withStamps({ ...round, chains }, (all) => [...all, own]),
    )
    rounds += 1
    await yieldToEvents()
  }
  logger.info({ rounds, hash, authority: stamp.authority, expires: timeText(stamp.expiresMs) }, 'renewed time stamps')
  const left = prepared.filter((it) => !helps(stamp, it) && (kind !== 'due' || halfLifeMs(it.old) <= Date.now()))
  if (left.length > 0)
    onFailure(new EtalonError('timestamp/no-stamp', `the new time stamp does not extend ${left.length} rounds`))
  return rounds
}

const withStamps = (round: Round, change: (stamps: readonly StoredStamp[]) => readonly StoredStamp[]): Round => ({
  ...round,
  chains: round.chains.map((it) => (it === round.chains.at(-1) ? { ...it, stamps: change(it.stamps) } : it)),
})

/**
 * Prepares a round for renewal. Current revocation lists are embedded in its newest token first, because the token
 * cannot change once the renewal covers it.
 */
async function prepare(
  number: number,
  hash: HashName,
  kind: Renewal,
  { folder, embedder, logger }: RenewalModules,
): Promise<Prepared> {
  await yieldToEvents()
  const stored = folder.rounds.read(number)
  if (stampsOf(stored).length >= STAMPS_MAX)
    throw new EtalonError('timestamp/no-stamp', `a round has ${STAMPS_MAX} time stamps, which is the limit`)
  const { token, ...old } = newestStamp(stored)
  const { bytes, awaitsList, distrust } = await embedder.complete(decoded(token))
  if (awaitsList && kind === 'due' && old.expiresMs - Date.now() > LAST_CALL_MS) {
    throw new EtalonError(
      'timestamp/no-list',
      `the renewal of the stamps of ${old.authority} is waiting for a revocation list`,
    )
  }
  if (distrust !== undefined)
    logger.error(
      { round: number, why: distrust },
      'found a time stamp that is not trusted; its renewal may prove only its own time',
    )
  const round = withStamps(stored, (all) => all.with(-1, { ...old, token: encoded(bytes) }))
  if (encoded(bytes) !== token) folder.rounds.write(number, round)
  if (kind !== 'rehash') {
    const tokens = (round.chains.at(-1)?.stamps ?? []).map((it) => ({ token: decoded(it.token) }))
    return { number, old, roots: undefined, leaf: nodeOf(hash, renewedHashes(hash, tokens)) }
  }
  const roots = round.segments.map((it, i) => treeOver(hash, recordsOf(round, i, folder.segments.read(it.number))).root)
  return { number, old, roots: roots.map(encoded), leaf: new HashTree(hash, roots).root }
}

async function firstStamp(
  hash: HashName,
  root: Buffer,
  helps: (stamp: StoredStamp) => boolean,
  { authorities, embedder }: RenewalModules,
): Promise<StoredStamp> {
  const causes: string[] = []
  let isUnsupported = false
  for (const authority of authorities) {
    const stamp = await authority.stamp(hash, root, embedder).catch(({ code, message }: EtalonError) => {
      isUnsupported ||= code === 'proof/unsupported-algorithm'
      return message
    })
    if (typeof stamp !== 'string' && helps(stamp)) return stamp
    causes.push(
      typeof stamp === 'string'
        ? stamp
        : `the stamp of ${authority.name} extends nothing: it is dated ${timeText(stamp.timeMs)}, and expires at ${timeText(stamp.expiresMs)}`,
    )
  }
  const code = isUnsupported ? 'proof/unsupported-algorithm' : 'timestamp/no-stamp'
  throw new EtalonError(code, `no authority renewed the time stamps: ${causes.join('; ')}`)
}
