import { createHash, createPrivateKey, createPublicKey, sign } from 'node:crypto'
import { nativeSuite } from '../../../../src/base/crypto/native.ts'
import { LightClient, parseGenesis } from '../../../../src/entries/client.ts'
import { testGenesis } from '../../../support/in-process.ts'

/** A network of one replica that certifies any state, written from docs/reference/proofs.md. */

export function hash(...parts: readonly (Uint8Array | string)[]): Buffer {
  return parts.reduce((it, part) => it.update(part), createHash('sha256')).digest()
}

export function u64(count: number): Buffer {
  const bytes = Buffer.alloc(8)
  bytes.writeBigUInt64BE(BigInt(count))
  return bytes
}

export const ZEROS: Buffer = Buffer.alloc(32)

export interface TreeProof {
  siblings: (string | null)[]
  other?: { keyHash: string; valueHash: string }
}

/** Returns the root of a sparse Merkle tree, and the proof of one key or of its absence. */
export function treeOf(values: ReadonlyMap<string, Uint8Array>, key: string): { root: string; proof: TreeProof } {
  const all = [...values].map(([name, value]) => ({ keyHash: hash('\x04', name), valueHash: hash('\x05', value) }))
  const wanted = hash('\x04', key)
  const bit = (keyHash: Buffer, depth: number) => ((keyHash[depth >> 3] as number) >> (7 - (depth % 8))) & 1
  const proof: TreeProof = { siblings: [] }
  const node = (leaves: typeof all, depth: number, isOnPath: boolean): Buffer => {
    const [only] = leaves
    if (only === undefined) return ZEROS
    if (leaves.length === 1) {
      if (isOnPath && !only.keyHash.equals(wanted))
        proof.other = { keyHash: only.keyHash.toString('hex'), valueHash: only.valueHash.toString('hex') }
      return hash('\x02', only.keyHash, only.valueHash)
    }
    const sides = [0, 1].map((side) => {
      const below = leaves.filter(({ keyHash }) => bit(keyHash, depth) === side)
      return node(below, depth + 1, isOnPath && bit(wanted, depth) === side)
    })
    const sibling = sides[1 - bit(wanted, depth)] as Buffer
    if (isOnPath) proof.siblings.unshift(sibling === ZEROS ? null : sibling.toString('hex'))
    return hash('\x03', ...sides)
  }
  return { root: node(all, 0, true).toString('hex'), proof }
}

const PKCS8_OF_ED25519 = Buffer.from('302e020100300506032b657004220420', 'hex')
const secret = createPrivateKey({
  key: Buffer.concat([PKCS8_OF_ED25519, hash('replica')]),
  format: 'der',
  type: 'pkcs8',
})
const consensusKey = createPublicKey(secret).export({ type: 'spki', format: 'der' }).subarray(-32).toString('hex')
const founded = testGenesis(1)

/** The text of the genesis file. */
export const GENESIS: string = JSON.stringify({
  ...founded,
  replicas: founded.replicas.map((it) => ({ ...it, consensusKey })),
})
const genesis = parseGenesis(GENESIS)

export const newLight = (): LightClient => new LightClient(genesis, nativeSuite)
const networkId = Buffer.from(newLight().networkId)

const varint = (count: number): number[] =>
  count < 128 ? [count] : [(count % 128) + 128, ...varint(Math.floor(count / 128))]

/** Returns the text of a state file that proves a value at a height. `undefined` proves that the key has none. */
export function stateFile(key: string, value: object | undefined, height: number, timeMs: number): string {
  const bytes = value === undefined ? undefined : Buffer.from(JSON.stringify(value))
  const { root, proof } = treeOf(new Map(bytes === undefined ? [] : [[key, bytes]]), key)
  const digest = (field: number, it: Buffer = ZEROS) => [field * 8 + 2, 32, ...it]
  const header = Buffer.from([
    ...[8, ...varint(height), ...[2, 3, 4, 5].flatMap((field) => digest(field))],
    ...[...digest(6, Buffer.from(root, 'hex')), 56, ...varint(timeMs), ...digest(8), ...digest(9)],
  ])
  const vote = [Buffer.of(0, 0, 0, 0, 3), u64(1), u64(height), ZEROS, hash('etalon/header/1\0', header)]
  const signature = sign(null, Buffer.concat([Buffer.from('etalon/consensus/2'), networkId, ...vote]), secret)
  const certificate = { view: 0, regency: 1, signatures: [{ replica: 0, signature: signature.toString('base64') }] }
  const answer = { height, key, value: bytes?.toString('base64') ?? null, proof, header: header.toString('base64') }
  const network = networkId.toString('hex')
  return JSON.stringify({ format: 'etalon-state-1', network, key, views: [], answer: { ...answer, certificate } })
}
