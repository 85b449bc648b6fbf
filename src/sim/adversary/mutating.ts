import type { MakeActor, Tools } from '../../adversary/actor.ts'
import { decodeEnvelope, encodeEnvelope, encodeMessageBody } from '../../protocol/codec/consensus.ts'
import { encodeFrame } from '../../protocol/codec/frame.ts'
import type { MessageKind, Signed } from '../../protocol/types/index.ts'
import { withFlippedBit } from './forwarding.ts'
import { BODY_FIELDS, ENVELOPE_FIELDS, type EnvelopeField, Mutator } from './mutate.ts'

const MUTATE_CHANCE = 0.3
/** Probability of mutating a STOPDATA or SYNC. It is higher because these messages are rare. */
const MUTATE_RARE_CHANCE = 0.8
const GARBAGE_CHANCE = 0.03
const GARBAGE_BYTES_MAX = 300

/** The message kinds that a mutated envelope may claim to have. */
const KINDS = Object.keys(BODY_FIELDS) as MessageKind[]

/** Mutates its messages at random. */
export const mutate: MakeActor = (tools) => {
  const { random, acted, count } = tools
  const mutator = new Mutator(random, tools.codec.sha256)
  return {
    own: (signed, _, bytes) => mutated(signed, bytes, mutator, tools),
    other: (frame, _, bytes) => {
      if (!random.chance(GARBAGE_CHANCE)) return [bytes]
      count(`mutated.frame.${frame?.kind ?? 'unknown'}`)
      acted()
      return [withFlippedBit(bytes, random)]
    },
  }
}

function mutated(signed: Signed, bytes: Uint8Array, mutator: Mutator, tools: Tools): readonly Uint8Array[] {
  const { random, acted, count, sign } = tools
  if (random.chance(GARBAGE_CHANCE)) {
    count('mutated.garbage')
    acted()
    return [bytes, garbage(tools)]
  }
  const { kind } = signed.message
  const rare = kind === 'stop-data' || kind === 'sync'
  if (!random.chance(rare ? MUTATE_RARE_CHANCE : MUTATE_CHANCE)) return [bytes]
  acted()
  const field = mutator.nextField(kind)
  count(`mutated.${kind}.${field}`)
  const around = ENVELOPE_FIELDS.find((name) => name === field)
  if (around !== undefined) return [otherEnvelope(signed, around, tools)]
  const { message, proofs } = mutator.mutate(signed, field)
  return [sign(message, signed.view, proofs)]
}

const garbage = ({ random }: Tools): Uint8Array =>
  Uint8Array.from({ length: 1 + random.below(GARBAGE_BYTES_MAX) }, () => random.below(256))

/** Combines the same body with another kind, view, sender or signature. */
function otherEnvelope(signed: Signed, field: EnvelopeField, { codec, random, sign, signWith, victim }: Tools) {
  const { message, view, sender, signature } = signed
  if (field === 'view') return sign(message, view + 1)
  const body = encodeMessageBody(message)
  const kind = field === 'kind' ? random.pick(KINDS.filter((other) => other !== message.kind)) : message.kind
  const by = field === 'sender' ? victim : sender
  const wrong = field === 'signature' ? signature.map((byte) => byte ^ 1) : signature
  // A signature covers the message kind. If the kind was changed and the body still decodes, sign the message again so
  // that the signature is valid.
  const read = decodeEnvelope(codec, encodeEnvelope(kind, by, view, body, wrong))
  const again = field === 'kind' && read !== undefined ? signWith(read.statement) : wrong
  return encodeFrame({ kind: 'envelope', bytes: encodeEnvelope(kind, by, view, body, again) })
}
