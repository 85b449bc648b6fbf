import { toHex } from '../../../../base/bytes.ts'
import { fromBinaryText } from '../binary-text.ts'
import { isProblem, type Problem } from '../problem.ts'
import { childOf, parseXmlText } from '../xml-text.ts'
import { EDL40_LENGTH, edl40Seal, readEdl40 } from './edl40.ts'
import { type MeterFormat, type MeterRecord, PLAIN_RECORD } from './record.ts'

/**
 * The `signedMeterValue` XML element from EMH meters. It contains the signed EDL40 bytes, the signature and the key
 * (S.A.F.E. transparency software, github.com/SAFE-eV/transparenzsoftware, format/sml/SignatureOnly).
 */
export const SIGNED_METER_VALUE: MeterFormat = {
  recognises: (text) => /<(?:\w+:)?signedMeterValue[\s>]/.test(text),
  read,
}

function read(text: string): MeterRecord | Problem {
  const document = parseXmlText(text)
  if (isProblem(document)) return document
  const [bytes, signature, key] = ['encodedMeterValue', 'meterValueSignature', 'publicKey'].map((name) => {
    const content = childOf(document.root, name)?.text ?? ''
    return fromBinaryText(content)
  })
  if (bytes?.length !== EDL40_LENGTH) return { problem: `encodedMeterValue is not ${EDL40_LENGTH} bytes` }
  if (signature === undefined || signature.length < 48)
    return { problem: 'meterValueSignature is missing or too short' }
  const { pagination, serials, reading } = readEdl40(bytes, 0)
  return {
    ...PLAIN_RECORD,
    seals: [edl40Seal(bytes, signature)],
    publicKey: key === undefined ? undefined : toHex(key),
    counter: pagination,
    serials,
    readings: [reading],
  }
}
