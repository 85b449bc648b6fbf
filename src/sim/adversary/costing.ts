import type { Actor, MakeActor, Tools } from '../../adversary/actor.ts'
import { carriesBatch } from '../../adversary/known-batches.ts'
import { concatBytes } from '../../base/bytes.ts'
import { decodeEnvelope, encodeEnvelope, encodeMessageBody, messageStatement } from '../../protocol/codec/consensus.ts'
import { encodeFrame, type Frame } from '../../protocol/codec/frame.ts'
import { encodeWire, wire } from '../../protocol/codec/wire.ts'
import { LIMITS, type Message, type ReplicaId, type Signed } from '../../protocol/types/index.ts'
import { randomDigest } from './mutate.ts'

const NO_DIGEST = '00'.repeat(32)

/** Number of forged votes sent with each message. `FETCHES` is the number of fetch requests sent with each status. */
const FORGED = 4
const FETCHES = 4
const SIGNATURE_BYTES = 64

export const laneToLeaderAlone: MakeActor = ({ acted, codec, self }): Actor => {
  let leader: ReplicaId | undefined
  const note = ({ message, sender }: Signed): void => {
    if (message.kind === 'propose') leader = sender
  }
  return {
    own: (signed, _, bytes) => {
      note(signed)
      return [bytes]
    },
    other: (frame, to, bytes) => {
      const isMeant = (carriesBatch(frame) && to !== leader && leader !== self) || frame?.kind === 'reply'
      if (!isMeant) return [bytes]
      acted()
      return []
    },
    heard: (frame) => {
      const signed = frame.kind === 'envelope' ? decodeEnvelope(codec, frame.bytes)?.signed : undefined
      if (signed !== undefined) note(signed)
      return []
    },
  }
}

/**
 * Number of bytes by which the padding falls short of the maximum message size. This leaves room for the other fields
 * of one STOPDATA without locks, but not for a second STOPDATA.
 */
const UNPADDED_BYTES = 256

/**
 * Pads its STOPDATA to almost the maximum message size, so that a SYNC that included it would be too large. It sends
 * the STOPDATA ahead of its STOP, so that it is the first one to reach the next leader.
 */
export const padStopData: MakeActor = ({ acted, codec, members, self, signWith }): Actor => {
  // The padding is a protobuf field whose number STOPDATA does not use, so decoders skip it.
  const padding = encodeWire(wire.Frame, { recovery: new Uint8Array(LIMITS.envelopeBytesMax - UNPADDED_BYTES) })
  const base = { height: 0, regency: 0, digest: NO_DIGEST, header: NO_DIGEST }
  let padded = 0
  return {
    own: ({ message: { kind, regency }, view }, to, bytes) => {
      if (kind === 'stop-data' || kind === 'sync' || kind === 'propose') return []
      if (kind !== 'stop' || regency <= padded || to !== members[regency % members.length]) return [bytes]
      acted()
      padded = regency
      const message: Message = { kind: 'stop-data', regency, base, locks: [] }
      const body = concatBytes(encodeMessageBody(message), padding)
      const signature = signWith(messageStatement(codec, view, message, body))
      return [encodeFrame({ kind: 'envelope', bytes: encodeEnvelope('stop-data', self, view, body, signature) }), bytes]
    },
  }
}

export const flood: MakeActor = (tools): Actor => ({
  own: ({ message, view }, _, bytes) => {
    tools.acted()
    return [bytes, ...Array.from({ length: FORGED }, () => forged(message, view, tools))]
  },
  other: (frame, _, bytes) => {
    if (frame?.kind !== 'status') return [bytes]
    tools.acted()
    return [bytes, ...Array.from({ length: FETCHES }, () => fetch(frame, tools))]
  },
})

/**
 * Forges a vote in another replica's name, for a plausible height. The vote costs each receiver a signature check, but
 * gives the receiver no reason to disconnect.
 */
function forged(message: Message, view: number, { random, victim }: Tools): Uint8Array {
  const height = 'height' in message ? message.height : 1
  const vote: Message = { kind: 'write', height, regency: Math.max(1, message.regency), digest: randomDigest(random) }
  const signature = Uint8Array.from({ length: SIGNATURE_BYTES }, () => random.below(256))
  return encodeFrame({
    kind: 'envelope',
    bytes: encodeEnvelope('write', victim, view, encodeMessageBody(vote), signature),
  })
}

function fetch({ status }: Extract<Frame, { kind: 'status' }>, { random }: Tools): Uint8Array {
  const batches = Array.from({ length: LIMITS.fetchItemsMax }, () => randomDigest(random))
  const request = { batches, values: [], fromHeight: 1, toHeight: status.final, held: [] }
  return encodeFrame({ kind: 'fetch', request })
}
