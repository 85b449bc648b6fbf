import { bytesOf, der, membersOf, octetsOf, oid, parse, TAG, tagOf } from '../../x509/index.ts'
import { digest, HASH_IDS, type HashName, nodeOf } from './hash-tree.ts'

/** Evidence records (RFC 4998), in the form that docs/reference/proofs.md specifies. */

/** A time stamp token, and the reduced hash tree whose root the token covers. */
export interface Stamp {
  readonly tree: readonly (readonly Buffer[])[]
  readonly token: Buffer
}

/** A time stamp and its renewals. A new hash function begins a new chain. */
export interface StampChain {
  readonly hash: HashName
  readonly stamps: readonly Stamp[]
}

/**
 * Maximum number of time stamps in one evidence record, counting the first stamp and its renewals.
 * @limit stamps. Beyond the limit: A longer record is invalid, so renewals stop at the limit.
 */
export const STAMPS_MAX = 100

const ALGORITHMS = { sha256: oid(HASH_IDS.sha256), sha512: oid(HASH_IDS.sha512) }
const TREE = TAG.context + 2

/**
 * Builds the reduced hash tree (RFC 4998) from the hashes in `own` and the Merkle path above them. Validators disagree
 * on how to treat a first list with only one hash, so a lone hash is listed together with its sibling.
 */
export function reducedTree(own: readonly Buffer[], path: readonly Buffer[]): Stamp['tree'] {
  const joined = own.length === 1 ? 1 : 0
  const first = [...own, ...path.slice(0, joined)].sort(Buffer.compare)
  return first.length === 1 ? [] : [first, ...path.slice(joined).map((it) => [it])]
}

function encodeStamp(hash: HashName, { tree, token }: Stamp): Buffer {
  const lists = tree.map((list) =>
    der(
      TAG.sequence,
      list.map((it) => der(TAG.octets, [it])),
    ),
  )
  return der(TAG.sequence, [
    der(TAG.context, [ALGORITHMS[hash]]),
    ...(lists.length === 0 ? [] : [der(TREE, lists)]),
    token,
  ])
}

const encodeChains = (chains: readonly StampChain[]): Buffer =>
  der(
    TAG.sequence,
    chains.map(({ hash, stamps }) =>
      der(
        TAG.sequence,
        stamps.map((it) => encodeStamp(hash, it)),
      ),
    ),
  )

export function encodeRecord(chains: readonly StampChain[]): Buffer {
  const algorithms = [...new Set(chains.map(({ hash }) => hash))].map((it) => der(TAG.sequence, [ALGORITHMS[it]]))
  return der(TAG.sequence, [der(TAG.integer, [Buffer.of(1)]), der(TAG.sequence, algorithms), encodeChains(chains)])
}

/**
 * Decodes a record, and checks that re-encoding it gives the same bytes, so that no byte goes unchecked.
 * @throws Error
 */
export function decodeRecord(bytes: Uint8Array): readonly StampChain[] {
  const chains = membersOf(membersOf(parse(bytes)).at(-1)).map((chain): StampChain => {
    const stamps = membersOf(chain).map(membersOf)
    return {
      hash: bytesOf(stamps[0]?.[0]).includes(ALGORITHMS.sha512) ? 'sha512' : 'sha256',
      stamps: stamps.map((members) => ({
        tree: membersOf(members.find((it) => tagOf(it) === TREE)).map((list) => membersOf(list).map(octetsOf)),
        token: bytesOf(members.at(-1)),
      })),
    }
  })
  if (chains.length === 0 || chains.some(({ stamps }) => stamps.length === 0) || !encodeRecord(chains).equals(bytes)) {
    throw new Error('it is not an evidence record in the form that etalon writes')
  }
  if (chains.flatMap(({ stamps }) => stamps).length > STAMPS_MAX)
    throw new Error(`it has more than ${STAMPS_MAX} time stamps`)
  return chains
}

/** Returns the hash that a chain's first stamp covers: the file and all earlier chains (RFC 4998, section 5.2). */
export const leafOf = (hash: HashName, file: Uint8Array, earlier: readonly StampChain[]): Buffer =>
  earlier.length === 0 ? digest(hash, file) : digest(hash, digest(hash, file), digest(hash, encodeChains(earlier)))

/**
 * Returns the hashes that a renewal covers. The RFC requires only the chain's last token, but Bouncy Castle requires
 * all of them.
 */
export const renewedHashes = (hash: HashName, earlier: readonly { readonly token: Buffer }[]): Buffer[] =>
  earlier.map(({ token }) => digest(hash, token))

/**
 * Returns the root of a reduced tree, or `undefined` if the tree is malformed or its first list does not contain all
 * the hashes in `own`.
 */
export function rootOf(hash: HashName, own: readonly Buffer[], tree: Stamp['tree']): Buffer | undefined {
  const [first = own.slice(0, 1), ...above] = tree
  // Require all hashes to have the same length. Otherwise the concatenated bytes under a node could be split in more
  // than one way.
  const isSound = tree.every((list) => list.length > 0 && list.every((it) => it.length === own[0]?.length))
  if (!isSound || !own.every((it) => first.some((listed) => listed.equals(it)))) return undefined
  return above.reduce((node, list) => nodeOf(hash, [node, ...list]), nodeOf(hash, first))
}
