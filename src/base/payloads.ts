import { toBase64, toHex, utf8 } from './bytes.ts'
import { Random } from './random.ts'

export const CONTENTS = ['random', 'readings'] as const

/** What a benchmark's payloads hold. Links and ledgers compress, so its figures depend on that. */
export type Content = (typeof CONTENTS)[number]

/**
 * Typical length of a reading, in bytes.
 * @internal
 */
export const READING_BYTES = 490

/** Payloads are cut from supplies of this size, because one allocation for each would burden the load generator. */
const SUPPLY_BYTES = 48 * 1024
const METERS = 20_000

/** Draws payloads for benchmarks and simulations. None repeats. */
export class Payloads {
  readonly #random: Random
  readonly #supply: (length: number) => Uint8Array
  #bytes: Uint8Array = new Uint8Array(0)
  #text = ''

  /** @param drawBytes a faster source of bytes. Without it, the same seed always gives the same payloads */
  constructor(seed: number, drawBytes = (length: number): Uint8Array => this.#seededBytes(length)) {
    this.#random = new Random(seed)
    this.#supply = (length) => drawBytes(Math.max(length, SUPPLY_BYTES))
  }

  /** Returns random base64, which compression shortens by a quarter at most, or a reading, whatever its length. */
  text(content: Content, length: number): string {
    if (content === 'readings') return this.#reading()
    if (this.#text.length < length) this.#text = toBase64(this.#supply(length))
    const text = this.#text.slice(0, length)
    this.#text = this.#text.slice(length)
    return text
  }

  /** Returns random bytes, which cannot be compressed, or a reading, whatever its length. */
  bytes(content: Content, length: number): Uint8Array {
    if (content === 'readings') return utf8(this.#reading())
    if (this.#bytes.length < length) this.#bytes = this.#supply(length)
    const bytes = this.#bytes.subarray(0, length)
    this.#bytes = this.#bytes.subarray(length)
    return bytes
  }

  #seededBytes(length: number): Uint8Array {
    const words = new Uint32Array(Math.ceil(length / 4))
    for (let i = 0; i < words.length; i++) words[i] = this.#random.uint32()
    return new Uint8Array(words.buffer)
  }

  /** Invents an OCMF record of one of many meters. Its signature is random, so it compresses like a real one. */
  #reading(): string {
    const random = this.#random
    const serial = 10_000_000 + 37 * random.below(METERS)
    const time = `2027-01-05T10:15:${`${random.below(60)}`.padStart(2, '0')},000+0100 S`
    const kilowattHours = random.below(90_000_000) / 1_000
    const gateway = `"GI":"Bench meter","GS":"G${serial}","GV":"2.4.1","PG":"F${1 + random.below(99_999)}"`
    const meter = `"MV":"Bench","MM":"B-100","MS":"${serial}","MF":"1.2"`
    const user = '"IS":false,"IL":"NONE","IF":[],"IT":"NONE","ID":""'
    const value = `"TM":"${time}","TX":"T","RV":${kilowattHours},"RI":"1-b:1.8.0","RU":"kWh","RT":"AC","EF":"","ST":"G"`
    const signature = `30440220${toHex(this.bytes('random', 32))}0220${toHex(this.bytes('random', 32))}`
    return `OCMF|{"FV":"1.0",${gateway},${meter},${user},"RD":[{${value}}]}|{"SA":"ECDSA-secp256r1-SHA256","SD":"${signature}"}`
  }
}
