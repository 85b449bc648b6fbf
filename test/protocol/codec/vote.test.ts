import { expect, it } from 'vitest'
import { concatBytes, equalBytes, toHex } from '../../../src/base/bytes.ts'
import { sha256 } from '../../../src/base/crypto/native-sha256.ts'
import { decodeEnvelope, encodeEnvelope, encodeMessageBody } from '../../../src/protocol/codec/consensus.ts'
import { kindOfNumber, statementBytes } from '../../../src/protocol/codec/statements.ts'
import { decodeWire, wire } from '../../../src/protocol/codec/wire.ts'

const context = { sha256, networkId: new Uint8Array(32) }
const digestOf = (digit) => digit.padStart(64, '1')
const SIGNATURE = new Uint8Array(64).fill(7)
const WRITE = { kind: 'write', height: 300, regency: 1, digest: digestOf('a') }
const ACCEPT = { ...WRITE, kind: 'accept', header: digestOf('b') }

/** The rule as releases apply it: a vote is valid if protobufjs decodes it, and encodes it to the same bytes again. */
function byRoundTrip(bytes) {
  const envelope = decodeWire(wire.Envelope, bytes)
  const vote = envelope && decodeWire(wire.Vote, envelope.body)
  if (vote === undefined) return undefined
  const { sender, view, signature } = envelope
  const { height, regency, digest, header } = vote
  const kind = kindOfNumber(envelope.kind)
  if (signature.length !== 64 || digest.length !== 32 || header.length !== { write: 0, accept: 32 }[kind])
    return undefined
  if (regency === 0 || ![height, regency].every(Number.isSafeInteger)) return undefined
  const message = { kind, height, regency, digest: toHex(digest), ...(kind === 'accept' && { header: toHex(header) }) }
  const again = encodeEnvelope(kind, sender, view, encodeMessageBody(message), signature)
  return equalBytes(bytes, again) ? { sender, view, message, signature, bytes } : undefined
}

/** Cuts, deletes, inserts, replaces and pads at every position. */
function* changed(bytes) {
  for (let at = 0; at <= bytes.length; at++) {
    const splice = (count, ...added) => concatBytes(bytes.subarray(0, at), added, bytes.subarray(at + count))
    yield* [splice(bytes.length), splice(1), splice(1, bytes[at] | 0x80, 0), splice(0, 0x32, 0), splice(0, 0x08, 1)]
    for (const byte of [0, bytes[at] + 1, bytes[at] - 1, 0x7f, 0x80]) yield* [splice(0, byte), splice(1, byte)]
  }
}

it.each([
  [WRITE, 0],
  [{ ...WRITE, height: 0, regency: 0 }, 1],
  [{ ...ACCEPT, height: 0 }, 200],
  [{ ...ACCEPT, height: Number.MAX_SAFE_INTEGER, regency: Number.MAX_SAFE_INTEGER }, 2 ** 32 - 1],
])(
  'the vote decoder accepts a mutated vote if and only if it re-encodes to the same bytes (sample %#)',
  (message, number) => {
    const wrap = (body, signature = SIGNATURE) => encodeEnvelope(message.kind, number, number, body, signature)
    const body = encodeMessageBody(message)
    const bodies = [...changed(body), encodeMessageBody(WRITE), encodeMessageBody(ACCEPT)]
    const envelopes = [...changed(wrap(body)), ...bodies.map((it) => wrap(it)), wrap(body, SIGNATURE.subarray(1))]
    for (const bytes of envelopes)
      expect(JSON.stringify(decodeEnvelope(context, bytes)?.signed), toHex(bytes)).toBe(
        JSON.stringify(byRoundTrip(bytes)),
      )
    expect(envelopes.some(byRoundTrip)).toBe(true)
  },
)

it('the bytes signed for an ACCEPT end with its own value digest and header hash, even after other ACCEPTs were encoded', () => {
  for (const pair of ['ab', 'ab', 'ba', 'ca', 'bb', 'dc', 'ab']) {
    const [digest, header] = [...pair].map(digestOf)
    const statement = statementBytes(context.networkId, { ...ACCEPT, view: 0, digest, header })
    expect(toHex(statement.subarray(-64))).toBe(digest + header)
  }
})
