import { generateKeyPairSync, type KeyObject, sign } from 'node:crypto'
import { utf8 } from '../src/base/bytes.ts'
import { isProblem } from '../src/metrology/formats/frozen/problem.ts'
import { type PublicKey, parsePublicKey } from '../src/metrology/formats/frozen/public-key.ts'
import { ownScheme } from '../src/metrology/rules/pki/signed-record.ts'
import { possessionStatement, recordStatement } from '../src/metrology/rules/pki/statements.ts'
import { chargingSession } from './charging.ts'

/** Instruments with keys of each algorithm, and a sequence of records that they sign. */
export interface PkiCase {
  /** Name that consists of the curve and the format. */
  readonly name: string
  /** Arguments of `propose`. */
  readonly proposal: object
  /** Arguments of `anchor` for the n-th record, from 0. */
  record(n: number): object
}

/** Curves by their OpenSSL names, without Ed25519. */
const CURVES = ['P-256', 'P-384', 'secp256k1', 'brainpoolP256r1', undefined] as const

const INSTRUMENT = 'meter-1'

export function pkiCases(): readonly PkiCase[] {
  return [...CURVES.map((curve) => ownCase(instrumentOf(curve))), ocmfCase(instrumentOf('P-256'))]
}

interface Instrument {
  readonly publicKey: PublicKey
  readonly signText: (text: string) => string
}

function instrumentOf(namedCurve: string | undefined): Instrument {
  const pair = namedCurve === undefined ? generateKeyPairSync('ed25519') : generateKeyPairSync('ec', { namedCurve })
  const publicKey = instrumentPublicKey(pair.publicKey)
  const hash = ownScheme(publicKey.curve)?.hash ?? null
  return { publicKey, signText: (text) => sign(hash, utf8(text), pair.privateKey).toString('base64') }
}

export function instrumentPublicKey(key: KeyObject): PublicKey {
  const parsed = parsePublicKey(key.export({ type: 'spki', format: 'der' }).toString('hex'))
  if (isProblem(parsed)) throw new Error(parsed.problem)
  return parsed
}

function proposalOf({ publicKey: { key, curve }, signText }: Instrument): object {
  const possession = signText(possessionStatement('org', INSTRUMENT, key))
  return { instrument: INSTRUMENT, type: 'meter', publicKey: key, curve, possession }
}

function ownCase(instrument: Instrument): PkiCase {
  return {
    name: `${instrument.publicKey.curve}, etalon-1`,
    proposal: proposalOf(instrument),
    record(n) {
      const [counter, message] = [n + 1, `reading ${n}`]
      const signature = instrument.signText(recordStatement(INSTRUMENT, counter, message))
      return { instrument: INSTRUMENT, format: 'etalon-1', counter, message, signature }
    },
  }
}

function ocmfCase(instrument: Instrument): PkiCase {
  return {
    name: `${instrument.publicKey.curve}, ocmf`,
    proposal: proposalOf(instrument),
    record(n) {
      const header = { PG: `T${n + 1}`, MS: '1', IS: false, IT: 'NONE' }
      const values = { TM: '2026-03-01T08:00:00,000+0100 U', begin: 1000 + n, end: 1001 + n }
      return { instrument: INSTRUMENT, ...chargingSession(header, values, instrument.signText) }
    },
  }
}
