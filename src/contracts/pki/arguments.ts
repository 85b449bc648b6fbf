import { PEM_LENGTH_MAX } from '../../metrology/formats/frozen/public-key.ts'
import { RECORD_LENGTH_MAX } from '../../metrology/formats/frozen/records/record.ts'
import { KEY_USAGES } from '../../metrology/rules/pki/key-status.ts'
import { Time } from '../engine/argument-types.ts'
import { object, Type } from '../engine/type.ts'
import { when } from '../engine/version-table.ts'
import { PLAIN, TEXT } from './patterns.ts'
import type { Rules } from './versions.ts'

/** The contract's argument schemas. */

/** Length in base64 of the longest signature, which is 139 bytes of DER on P-521. */
export const SIGNATURE_LENGTH_MAX = 188
/**
 * Maximum length of the reason for a status change.
 * @limit characters. Beyond the limit: `runtime/invalid-arguments`
 */
export const REASON_LENGTH_MAX = 128
/**
 * Maximum number of keys per instrument over its lifetime.
 * @limit keys. Beyond the limit: `pki/too-many-keys`
 */
export const KEYS_MAX = 16
/**
 * Maximum number of seals per instrument.
 * @limit seals. Beyond the limit: `runtime/invalid-arguments`
 */
export const SEALS_MAX = 8
/**
 * Maximum length of a seal number.
 * @limit characters. Beyond the limit: `runtime/invalid-arguments`
 */
export const SEAL_LENGTH_MAX = 32
/**
 * Maximum number of records per anchored batch.
 * @limit records. Beyond the limit: `runtime/invalid-arguments`
 */
export const BATCH_RECORDS_MAX = 1_048_576

export const Instrument = Type.String({ minLength: 1, maxLength: 96, pattern: '^[A-Za-z0-9][A-Za-z0-9._:-]*$' })
export const Approval = Type.String({ minLength: 1, maxLength: 96, pattern: '^[A-Za-z0-9][A-Za-z0-9._:/-]*$' })
export const InstrumentType = Type.String({ minLength: 1, maxLength: 64, pattern: TEXT })
export const Serial = Type.String({ minLength: 1, maxLength: 64, pattern: PLAIN })
export const Signature = Type.String({ minLength: 1, maxLength: SIGNATURE_LENGTH_MAX })
/** The signed message. For `ocmf` and `jws`, it is the whole record. */
export const Message = Type.String({ maxLength: RECORD_LENGTH_MAX })
export const Counter = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER })
export const Reason = Type.String({ minLength: 1, maxLength: REASON_LENGTH_MAX, pattern: TEXT })
export const KeyNumber = Type.Integer({ minimum: 1, maximum: KEYS_MAX })
export const Key = Type.String({ minLength: 1, maxLength: PEM_LENGTH_MAX })
export const Seals = Type.Array(
  Type.String({ minLength: 1, maxLength: SEAL_LENGTH_MAX, pattern: '^[A-Za-z0-9._:/ -]+$' }),
  {
    minItems: 1,
    maxItems: SEALS_MAX,
  },
)

const FIRST_FORMATS = ['etalon-1', 'etalon-2', 'fabpki', 'ocmf', 'jws'] as const
const METER_FORMATS = ['alfen', 'pcdf', 'sml', 'mennekes', 'signed-meter-value'] as const

export const formatArgument = (rules: Rules) =>
  Type.Union([...FIRST_FORMATS, ...when(rules.readsMeterFormats, ...METER_FORMATS)].map(Type.Literal))

export const Curve = Type.Union([
  Type.Literal('p256'),
  Type.Literal('p384'),
  Type.Literal('p521'),
  Type.Literal('secp256k1'),
  Type.Literal('brainpoolP256r1'),
  Type.Literal('brainpoolP384r1'),
  Type.Literal('brainpoolP512r1'),
  Type.Literal('secp192r1'),
  Type.Literal('secp192k1'),
  Type.Literal('ed25519'),
])
export const Clock = Type.Union([
  Type.Literal('unknown'),
  Type.Literal('informative'),
  Type.Literal('relative'),
  Type.Literal('synchronized'),
])
const Usage = Type.Union([
  Type.Literal('measure'),
  Type.Literal('software'),
  Type.Literal('config'),
  Type.Literal('tls'),
])
export const Usages = Type.Array(Usage, { minItems: 1, maxItems: KEY_USAGES.length })

/** How an authority confirmed an instrument's key: on the instrument itself, or from a register. */
export const Attested = Type.Union([Type.Literal('instrument'), Type.Literal('register')])

/** The parts of a signed record. */
export const recordArguments = (rules: Rules) => ({
  format: formatArgument(rules),
  message: Message,
  signature: Type.Optional(Signature),
  counter: Type.Optional(Counter),
  timeMs: Type.Optional(Time),
  clock: Type.Optional(Clock),
})

/**
 * The arguments for a new key. `pem` and `publicKey` both accept any encoding that formats/frozen/public-key.ts parses.
 */
export const newKeyArguments = (rules: Rules) => ({
  pem: Type.Optional(Key),
  publicKey: Type.Optional(Key),
  curve: Type.Optional(Curve),
  /** The new key's signature over the proof-of-possession statement. */
  possession: Type.Optional(Signature),
  /** A record signed with the new key. It proves possession for instruments that cannot sign arbitrary text. */
  record: Type.Optional(object(recordArguments(rules))),
  validUntilMs: Type.Optional(Time),
})

/**
 * Selects an instrument and optionally a key. Without `key`, `suspend` and `resume` affect the whole instrument, while
 * `revoke` and `retire` use its default key.
 */
export const SCOPE = { instrument: Instrument, key: Type.Optional(KeyNumber) } as const
