import { createECDH, type ECDH, hash } from 'node:crypto'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { toHex } from '../../base/bytes.ts'
import { CURVES } from '../../base/crypto/curves.ts'
import { possessionStatement, timedRecordStatement } from '../../metrology/rules/pki/statements.ts'
import { energyReading, ocmfRecord } from '../demo/index.ts'

/** The curves that real meters use, with their names in OpenSSL and in OCMF. */
export const FLEET_CURVES = {
  p256: ['prime256v1', 'secp256r1'],
  brainpoolP256r1: ['brainpoolP256r1', 'brainpool256r1'],
  secp192r1: ['prime192v1', 'secp192r1'],
  secp256k1: ['secp256k1', 'secp256k1'],
  p384: ['secp384r1', 'secp384r1'],
} as const

export const FLEET_FORMATS = ['ocmf', 'etalon-2'] as const

export interface FleetOrder {
  readonly meters: number
  readonly curve: keyof typeof FLEET_CURVES
  readonly format: (typeof FLEET_FORMATS)[number]
  /** Number of the first meter, if several fleets share a network. */
  readonly first?: number
  /** Path of a file that records the fleet's progress, so that a later run can continue. */
  readonly file?: string
}

interface Listed {
  readonly instrument: string
  readonly serial: string
  readonly publicKey: string
  readonly curve: FleetOrder['curve']
}

type AnchorArguments = Readonly<Record<string, unknown> & { instrument: string; message: string }>

/**
 * A prime larger than any fleet size. Stepping through the meter numbers by this stride visits every meter once, but
 * not in key order.
 */
const STRIDE = 61_803_419

/**
 * Simulated meters that send their readings in turn. They share their ECDSA nonces: `nextReading` always uses the same
 * one, and `householdReading` uses one per counter value. That reveals their keys, but makes signing twenty times
 * cheaper for the clients, which share the cores with the replicas. The cost of verification is unchanged.
 */
export class Fleet {
  readonly size: number
  readonly first: number
  /** Whether the meters have yet to be registered. */
  readonly isNew: boolean
  readonly #order: FleetOrder
  readonly #ecdh: ECDH
  readonly #groupOrder: bigint
  readonly #firstKey: bigint
  readonly #nonces = new Map<number, { readonly r: bigint; readonly inverse: bigint }>()
  /** Number of readings so far. */
  #sent: number

  /** @throws Error if the file belongs to another fleet */
  constructor(order: FleetOrder) {
    const { meters, curve, format, file } = order
    const saved =
      file !== undefined && existsSync(file)
        ? (JSON.parse(readFileSync(file, 'utf8')) as FleetOrder & { sent: number })
        : undefined
    if (saved !== undefined && (saved.meters !== meters || saved.curve !== curve || saved.format !== format)) {
      throw new Error(`the folder has a fleet of ${saved.meters} meters on ${saved.curve} that send ${saved.format}`)
    }
    this.size = meters
    this.first = order.first ?? 0
    this.isNew = saved === undefined
    this.#order = order
    this.#sent = saved?.sent ?? 0
    this.#ecdh = createECDH(FLEET_CURVES[curve][0])
    this.#groupOrder = numberOf(toHex(CURVES[curve].order))
    this.#firstKey = this.#groupOrder / 3n
    // Save a position far ahead, so that if this run is killed, the next one does not reuse its counters.
    if (!this.isNew) this.save(this.#sent + meters * 1_000_000)
  }

  save(sent = this.#sent): void {
    const { file, ...fleet } = this.#order
    if (file !== undefined) writeFileSync(file, JSON.stringify({ ...fleet, sent }))
  }

  /** Returns a meter's id, serial number, public key and curve, as its manufacturer would list them. */
  listed(meter: number): Listed {
    const publicKey = this.#point(this.#firstKey + BigInt(meter))
    return { instrument: idOf(meter), serial: serialOf(meter), publicKey, curve: this.#order.curve }
  }

  /** Returns the arguments of `pki.propose`. */
  proposal(meter: number, organization: string): object {
    const listed = this.listed(meter)
    const statement = possessionStatement(organization, listed.instrument, listed.publicKey)
    return { ...listed, type: 'meter', possession: this.#sign(meter, statement).toString('base64') }
  }

  /** Returns the arguments of `pki.anchor` for the meter whose turn it is. */
  nextReading(): AnchorArguments {
    const meter = this.meterAt(this.#sent)
    const counter = Math.floor(this.#sent / this.size) + 1
    this.#sent += 1
    const { format } = this.#order
    const instrument = idOf(meter)
    const wattHours = ((meter * 7_919) % 9_000_000) + counter * (50 + (meter % 400))
    const timeMs = Date.now()
    if (format === 'etalon-2') {
      const message = `{"value":${(wattHours / 1_000).toFixed(3)},"unit":"\\\\kilo\\\\watt\\\\hour","obis":"1-0:1.8.0"}`
      const clock = 'synchronized'
      const signature = this.#sign(meter, timedRecordStatement(instrument, counter, timeMs, clock, message))
      return { instrument, format, counter, timeMs, clock, message, signature: signature.toString('base64') }
    }
    const header = { GI: 'bench', GV: '1.4', PG: `F${counter}`, MV: 'bench' }
    return { instrument, format, message: this.#ocmf(meter, header, timeMs, wattHours) }
  }

  /** Returns the number of the meter that sends the reading with this index. */
  meterAt(index: number): number {
    return this.first + (((index % this.size) * STRIDE) % this.size)
  }

  /**
   * Returns a household reading with all the usual OCMF fields. Each counter uses a different nonce, so that one
   * meter's readings compress no better than real ones.
   */
  householdReading(meter: number, counter: number, timeMs: number): AnchorArguments {
    const usual = 50 + (meter % 400)
    const wattHours = ((meter * 7_919) % 9_000_000) + counter * usual + ((counter * counter * 7_919 + meter) % usual)
    const header = { GV: '1.4', PG: `F${counter}`, MV: 'EMH', MM: 'eHZ' }
    return { instrument: idOf(meter), message: this.#ocmf(meter, header, timeMs, wattHours, counter) }
  }

  #ocmf(meter: number, header: object, timeMs: number, wattHours: number, nonce = 0): string {
    const reading = energyReading(timeMs, wattHours, { RT: 'AC', EF: '' })
    return ocmfRecord({ ...header, MS: serialOf(meter) }, [reading], (payload) => ({
      SA: `ECDSA-${FLEET_CURVES[this.#order.curve][1]}-SHA256`,
      SD: this.#sign(meter, payload, 'sha256', nonce).toString('hex'),
    }))
  }

  #nonce(number: number): { readonly r: bigint; readonly inverse: bigint } {
    const { bytes, noble } = CURVES[this.#order.curve]
    const known = this.#nonces.get(number)
    if (known !== undefined) return known
    const nonce = this.#groupOrder / 7n + BigInt(number)
    const r = numberOf(this.#point(nonce).slice(2, 2 + 2 * bytes)) % this.#groupOrder
    const made = { r, inverse: noble().Point.Fn.inv(nonce) }
    this.#nonces.set(number, made)
    return made
  }

  /** Returns the uncompressed public key in hexadecimal. */
  #point(secret: bigint): string {
    this.#ecdh.setPrivateKey(bytesOf(secret))
    return this.#ecdh.getPublicKey('hex')
  }

  /** Returns an ECDSA signature in DER. */
  #sign(
    meter: number,
    text: string,
    algorithm = this.#order.curve === 'p384' ? 'sha384' : 'sha256',
    nonce = 0,
  ): Buffer {
    const { r, inverse } = this.#nonce(nonce)
    const digest = numberOf(hash(algorithm, text).slice(0, 2 * CURVES[this.#order.curve].bytes))
    const s = (inverse * (digest + r * (this.#firstKey + BigInt(meter)))) % this.#groupOrder
    return derOf(0x30, Buffer.concat([integerOf(r), integerOf(s)]))
  }
}

const serialOf = (meter: number): string => `1EMH${String(meter).padStart(10, '0')}`
const idOf = (meter: number): string => `meter-${serialOf(meter)}`
const numberOf = (hex: string): bigint => BigInt(`0x${hex}`)

function bytesOf(number: bigint): Buffer {
  const hex = number.toString(16)
  return Buffer.from(hex.length % 2 === 0 ? hex : `0${hex}`, 'hex')
}

const derOf = (tag: number, content: Buffer): Buffer => Buffer.concat([Buffer.of(tag, content.length), content])

function integerOf(number: bigint): Buffer {
  const bytes = bytesOf(number)
  return derOf(0x02, (bytes[0] as number) < 0x80 ? bytes : Buffer.concat([Buffer.of(0), bytes]))
}
