import { toHex } from '../base/bytes.ts'
import { nativeSuite } from '../base/crypto/native.ts'
import { decodeEnvelope } from '../protocol/codec/consensus.ts'
import type { Frame } from '../protocol/codec/frame.ts'
import { decodeWire, wire } from '../protocol/codec/wire.ts'
import type { Certificate, Message } from '../protocol/types/index.ts'
import { unpackFrame } from '../replica/common/deflation.ts'

const { sha256 } = nativeSuite
const CODEC = { networkId: new Uint8Array(32), sha256 }
const short = (digest: string): string => digest.slice(0, 8)

/** Describes a frame for the reader of a transcript. */
export function describeFrame(bytes: Uint8Array): string {
  const frame = unpackFrame(sha256, bytes).frame
  return frame === undefined ? 'malformed' : describe(frame)
}

function describe(frame: Frame): string {
  switch (frame.kind) {
    case 'envelope':
      return describeEnvelope(frame.bytes)
    case 'batch':
      return describeBatch(frame.bytes)
    case 'piece':
      return `PIECE of r${frame.piece.author}'s batch ${short(toHex(frame.piece.root))}`
    case 'status': {
      const { regency, requested, executed, final, abstention } = frame.status
      return `STATUS regency ${regency} requested ${requested} executed ${executed} final ${final} ${abstention ?? ''}`
    }
    case 'fetch': {
      const { batches, values, fromHeight, toHeight } = frame.request
      return `FETCH ${batches.length} batches, ${values.length} values, blocks ${fromHeight}..${toHeight}`
    }
    case 'reply': {
      const { batches, values, blocks } = frame.reply
      const heights = blocks.map(({ sealed }) => sealed.header.height)
      return `REPLY ${batches.length} batches, ${values.length} values, blocks ${heights.join(' ')}`
    }
    case 'checkpoint-request':
      return `CHECKPOINT REQUEST ${frame.request.id}: ${frame.request.names.length} chunks`
    case 'checkpoint-reply':
      return `CHECKPOINT REPLY ${frame.reply.id}: ${frame.reply.chunks.length} chunks`
    case 'snapshot-request': {
      const { height, manifest, chunks, fromHeight, toHeight } = frame.request
      const what = manifest ? 'manifest' : `${chunks.length} chunks, blocks ${fromHeight}..${toHeight}`
      return `SNAPSHOT REQUEST at ${height}: ${what}`
    }
    case 'snapshot-reply': {
      const { height, manifest, chunks, blocks } = frame.reply
      return `SNAPSHOT at ${height}: manifest of ${manifest.length} bytes, ${chunks.length} chunks, ${blocks.length} blocks`
    }
    case 'certificate':
      return `CERTIFICATE ${describeCertificate(frame.certificate)}`
    case 'installation':
      return `INSTALLATION of ${frame.stops.map(describeEnvelope).join(', ')}`
    case 'evidence':
      return `EVIDENCE ${describeEnvelope(frame.first)} and ${describeEnvelope(frame.second)}`
    default:
      return frame.kind.toUpperCase()
  }
}

/** Identifies a batch by its lane, incarnation and number. */
function describeBatch(bytes: Uint8Array): string {
  const envelope = decodeWire(wire.Batch, bytes)
  const body = envelope === undefined ? undefined : decodeWire(wire.BatchBody, envelope.body)
  if (body === undefined) return 'BATCH, malformed'
  const { lane, incarnation, number, transactions } = body
  return `BATCH ${lane}/${incarnation}/${number} of ${transactions.length} transactions`
}

const describeCertificate = ({ kind, cid: height, regency, digest }: Certificate): string =>
  `${kind} ${height}@${regency} ${short(digest)}`

function describeEnvelope(bytes: Uint8Array): string {
  const carried = decodeEnvelope(CODEC, bytes)
  return carried === undefined ? 'malformed' : `${describeMessage(carried.signed.message)} by r${carried.signed.sender}`
}

export function describeMessage(message: Message): string {
  switch (message.kind) {
    case 'propose': {
      const { height, regency, value } = message
      return `PROPOSE height ${height} regency ${regency} value ${short(value.digest)} of ${value.batches.length} batches`
    }
    case 'write':
      return `WRITE height ${message.height} regency ${message.regency} ${short(message.digest)}`
    case 'accept':
      return `ACCEPT height ${message.height} regency ${message.regency} ${short(message.digest)} header ${short(message.header)}`
    case 'stop':
      return `STOP regency ${message.regency} ${message.reason} ${message.start}.${message.number}`
    case 'stop-data': {
      const locks = message.locks.map(({ height, regency }) => `${height}@${regency}`).join(' ')
      const { height, regency } = message.base
      return `STOPDATA regency ${message.regency} base ${height}@${regency} locks [${locks}]`
    }
    case 'sync': {
      const of = message.stopData.map(({ sender, message: { base } }) => `r${sender} from ${base.height}`).join(', ')
      return `SYNC regency ${message.regency} of ${of}`
    }
  }
}
