import { toHex } from '../../src/base/bytes.ts'
import type { TestKey } from '../contracts/pki-support.ts'
import { bytesOf } from './meter-records.ts'

/** Returns the SubjectPublicKeyInfo of a key of P-256 in hexadecimal. */
export const spkiOf = ({ key }: TestKey): string => `3059301306072a8648ce3d020106082a8648ce3d030107034200${key}`

/** Returns a signed value of an EMH meter in the JSON of chargeIT. @param key of secp192r1 */
export function chargeItValue(key: TestKey): object {
  const [meterId, register, customer, seconds] = ['0901454D480000000007', '0100011100FF', '235DD5BB', 1_775_116_800]
  const signed = Buffer.alloc(320)
  signed.set(bytesOf(meterId.toLowerCase()))
  signed.writeUInt32LE(seconds + 7_200, 10)
  signed.writeUInt8(0x88, 14)
  signed.writeUInt32LE(5_000, 15)
  signed.writeUInt32LE(26, 19)
  signed.set(bytesOf(`${register.toLowerCase()}1eff`), 23)
  signed.writeBigUInt64LE(116_765n, 31)
  signed.set([0, 4], 39)
  signed.write(customer, 41)
  signed.writeUInt32LE(seconds + 7_140, 169)
  const time = (timestamp: number) => ({ timestamp, localOffset: 60, seasonOffset: 60 })
  return {
    meterInfo: { meterId, publicKey: key.key.slice(2).toUpperCase() },
    contract: { id: customer, timestampLocal: time(seconds - 60) },
    measurementId: '0000001A',
    measurand: { id: register },
    measuredValue: { timestampLocal: time(seconds), value: '116765', scale: -1, unitEncoded: 30 },
    additionalInfo: { indexes: { timer: 5_000, logBook: '0004' }, status: '88' },
    signature: toHex(key.signRaw(signed)),
  }
}
