import type { Accept, Signed, Write } from '../types/index.ts'
import { ExactReader } from './exact.ts'
import { isCount, kindOfNumber, toDigest } from './statements.ts'

/** Field numbers from etalon.proto. A vote's envelope has no proofs. */
const ENVELOPE = { kind: 1, sender: 2, view: 3, body: 4, signature: 5 } as const
const VOTE = { height: 1, regency: 2, digest: 3, header: 4 } as const

const envelope = new ExactReader(['uint32', 'uint32', 'uint32', 'bytes', 'bytes'])
const vote = new ExactReader(['uint64', 'uint64', 'bytes', 'bytes'])

/**
 * Decodes the envelope of a WRITE or ACCEPT. Most messages are votes, so their encoding is checked while they are read,
 * instead of by encoding them again.
 * @returns `undefined` for any other message, and for a malformed or non-canonical vote
 */
export function decodeVote(bytes: Uint8Array): Signed<Write | Accept> | undefined {
  if (!envelope.read(bytes) || envelope.length(ENVELOPE.signature) !== 64) return undefined
  const kind = kindOfNumber(envelope.number(ENVELOPE.kind))
  if (kind !== 'write' && kind !== 'accept') return undefined
  const message = decodeBody(kind, envelope.bytes(ENVELOPE.body))
  if (message === undefined) return undefined
  const sender = envelope.number(ENVELOPE.sender)
  const view = envelope.number(ENVELOPE.view)
  return { sender, view, message, signature: envelope.bytes(ENVELOPE.signature), bytes }
}

function decodeBody(kind: 'write' | 'accept', body: Uint8Array): Write | Accept | undefined {
  if (!vote.read(body)) return undefined
  const height = vote.number(VOTE.height)
  const regency = vote.number(VOTE.regency)
  const digest = toDigest(vote.bytes(VOTE.digest))
  if (digest === undefined || !isCount(height) || !isCount(regency) || regency === 0) return undefined
  if (kind === 'write') return vote.length(VOTE.header) === 0 ? { kind, height, regency, digest } : undefined
  const header = toDigest(vote.bytes(VOTE.header))
  return header === undefined ? undefined : { kind, height, regency, digest, header }
}
