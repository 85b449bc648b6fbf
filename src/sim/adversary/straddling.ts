import type { MakeActor, Tools } from '../../adversary/actor.ts'
import { makeValue } from '../../protocol/codec/block.ts'
import { decodeEnvelope, encodeEnvelope, encodeMessageBody, messageStatement } from '../../protocol/codec/consensus.ts'
import { encodeFrame } from '../../protocol/codec/frame.ts'
import type { Message, ScheduledView, TimeMs } from '../../protocol/types/index.ts'
import { randomDigest } from './mutate.ts'

/**
 * Attacks a view change by sending messages that are signed for the wrong view, both earlier and later (rules V1 and
 * V3).
 */
export const straddleViews: MakeActor = (tools) => {
  const { acted, codec, self, sign, victim, views } = tools
  const attacked = new Set<string>()
  return {
    own: ({ message, view }, to, bytes, nowMs) => {
      acted()
      const next = views()?.byId(view + 1)
      if (next === undefined) return view === 0 ? [bytes] : [sign(message, view - 1), bytes]
      // Withhold ACCEPTs from all but the victim, so that replicas enter the next view at different times.
      const usual = message.kind === 'accept' && to !== victim ? [] : [bytes]
      if (attacked.has(`${view} ${to}`)) return usual
      attacked.add(`${view} ${to}`)
      return [...usual, ...atBorder(tools, next, message.regency, nowMs + to)]
    },
    // After this replica has been removed from the view, it keeps voting: it signs copies of the victim's votes with
    // its last key.
    heard: (frame) => {
      if (frame.kind !== 'envelope' || views()?.current.members.has(self) !== false) return []
      const signed = decodeEnvelope(codec, frame.bytes)?.signed
      return signed?.sender === victim && 'digest' in signed.message ? [sign(signed.message, signed.view)] : []
    },
  }
}

/**
 * Returns a proposal and votes for the first height of the next view, signed for both views, plus forged ACCEPTs from
 * all other members.
 */
function atBorder(tools: Tools, { view, from: height }: ScheduledView, regency: number, timeMs: TimeMs): Uint8Array[] {
  const { codec, count, random, self, sign, signWith } = tools
  count('view-borders-attacked')
  const value = makeValue(codec.sha256, timeMs, [])
  const vote = { height, regency: 1, digest: value.digest }
  const accept: Message = { kind: 'accept', ...vote, header: randomDigest(random) }
  const messages: Message[] = [{ kind: 'propose', height, regency: 1, value }, { kind: 'write', ...vote }, accept]
  const body = encodeMessageBody(accept)
  const signature = signWith(messageStatement(codec, view.id, accept, body))
  const forged = view.replicas
    .filter(({ id }) => id !== self)
    .map(({ id }) => encodeFrame({ kind: 'envelope', bytes: encodeEnvelope('accept', id, view.id, body, signature) }))
  return [...messages.flatMap((one) => [sign({ ...one, regency }, view.id - 1), sign(one, view.id)]), ...forged]
}
