/**
 * The statements that instruments sign, as UTF-8. Each field is on its own line. The encoding is unambiguous as long as
 * only the last field contains a line break, which these functions do not check.
 */

/**
 * Returns the text that proves possession of a private key. It names the organization, so nobody else can reuse the
 * signature.
 * @param organization the organization that registers the key
 * @param key uncompressed point or Ed25519 key, in hexadecimal, as in the record
 * @example
 * const possession = sign(possessionStatement('acme', 'meter-7', publicKey))
 */
export function possessionStatement(organization: string, instrument: string, key: string): string {
  return `etalon pki possession 2\n${organization}\n${instrument}\n${key}`
}

/**
 * Returns the statement that the old key signs to authorize the new one.
 * @example
 * const coSignature = signWithOldKey(rotationStatement('meter-7', newPublicKey))
 * @param key the new key, as it appears in the record
 */
export function rotationStatement(instrument: string, key: string): string {
  return `etalon pki rotation 1\n${instrument}\n${key}`
}

/**
 * Returns the statement that is signed for an `etalon-1` record. It includes the instrument and its counter, so the
 * record counts only once.
 * @example
 * const signature = sign(recordStatement('meter-7', 42, '17.3 kWh'))
 */
export function recordStatement(instrument: string, counter: number, message: string): string {
  return `etalon pki record 1\n${instrument}\n${counter}\n${message}`
}

/**
 * Returns the statement that is signed for an `etalon-2` record, which also covers the time and the clock status.
 * @param timeMs time of the measurement, in milliseconds since the Unix epoch (UTC)
 * @example
 * const signature = sign(timedRecordStatement('meter-7', 42, Date.now(), 'synchronized', '17.3 kWh'))
 */
export function timedRecordStatement(
  instrument: string,
  counter: number,
  timeMs: number,
  clock: string,
  message: string,
): string {
  return `etalon pki record 2\n${instrument}\n${counter}\n${timeMs}\n${clock}\n${message}`
}

/**
 * The fields of a batch's signed statement. `root` is the root of the RFC 6962 tree over its records' leaves, in
 * counter order.
 */
export interface BatchStatement {
  readonly instrument: string
  readonly firstCounter: number
  readonly lastCounter: number
  readonly count: number
  /** The Merkle root, in hexadecimal. */
  readonly root: string
}

/**
 * Returns the statement that is signed for a batch.
 * @example
 * const signature = sign(batchStatement(batch.statement))
 */
export function batchStatement({ instrument, firstCounter, lastCounter, count, root }: BatchStatement): string {
  return `etalon pki batch 1\n${instrument}\n${firstCounter}\n${lastCounter}\n${count}\n${root}`
}

/** A record in a batch. */
export interface LeafRecord {
  readonly format: string
  readonly message: string
  readonly signature?: string | undefined
  readonly counter?: number | undefined
  readonly timeMs?: number | undefined
  readonly clock?: string | undefined
}

/**
 * Returns the content of a leaf in a batch's Merkle tree, to be hashed according to RFC 6962. Fields that the record
 * lacks are left empty.
 * @example
 * const leaf = leafStatement({ format: 'etalon-1', message: '17.3 kWh', signature, counter: 42 })
 */
export function leafStatement({ format, message, signature = '', counter, timeMs, clock = '' }: LeafRecord): string {
  return `etalon pki leaf 1\n${format}\n${counter ?? ''}\n${timeMs ?? ''}\n${clock}\n${signature}\n${message}`
}
