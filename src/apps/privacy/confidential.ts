import { xchacha20poly1305 } from '@noble/ciphers/chacha.js'
import { x25519 } from '@noble/curves/ed25519.js'
import { hkdf } from '@noble/hashes/hkdf.js'
import { sha256 } from '@noble/hashes/sha2.js'
import { concatBytes, fromBase64, fromHex, fromUtf8, toBase64, toHex, utf8 } from '../../base/bytes.ts'
import { leafHash, MerkleTree, verifyInclusion } from '../../base/crypto/index.ts'
import { EtalonError } from '../../base/errors.ts'
import { newerFormat, refuseNewer } from '../../base/file-formats.ts'
import { FILE_JSON } from '../../base/file-json.ts'
import { withoutMark } from '../../base/file-text.ts'
import { jsonExcess } from '../../base/json-limits.ts'
import type { Digest } from '../../protocol/types/index.ts'

/**
 * Confidential documents (docs/explanation/contracts/privacy.md). A document is a list of named fields, each with its
 * own salt. The ledger stores the root of the Merkle tree over the fields and the hash of the ciphertext. The envelope
 * is not on the ledger. It holds the ciphertext and the content key, sealed to each recipient: X25519 (RFC 7748),
 * HKDF-SHA-256 (RFC 5869), XChaCha20-Poly1305.
 */

/** A named field of a confidential document. */
export interface Field {
  /** Must not contain line breaks. */
  readonly name: string
  readonly value: string
}

/** A field with its salt, as in an opened document. */
export interface SaltedField extends Field {
  /** 32 bytes in hexadecimal. Without the salt, nobody can test guesses against the root. */
  readonly salt: string
}

/** A member that can open a document, with its registered encryption key. */
export interface Recipient {
  readonly organization: string
  readonly member: string
  readonly version: number
  /** X25519 public key, in hexadecimal. */
  readonly publicKey: string
}

/** Context that binds an envelope to its document. */
export interface DocumentPlace {
  readonly networkId: Digest
  readonly document: string
}

interface Sealed {
  readonly organization: string
  readonly member: string
  readonly version: number
  readonly ephemeral: string
  readonly key: string
}

interface Envelope {
  readonly format: typeof ENVELOPE
  readonly document: string
  readonly root: Digest
  readonly nonce: string
  readonly ciphertext: string
  readonly sealed: readonly Sealed[]
}

/** Selected fields of a document, with proofs that they belong to it. */
export interface Disclosure {
  readonly format: typeof DISCLOSURE
  readonly document: string
  readonly fields: readonly (SaltedField & { readonly index: number; readonly path: readonly string[] })[]
}

const ENVELOPE = 'etalon-envelope-1'
const DISCLOSURE = 'etalon-disclosure-1'
/** The nonce for sealing a content key. It can be constant, because each sealing key is used only once. */
const NONCE_ONCE = new Uint8Array(24)

const random = (length: number): Uint8Array => crypto.getRandomValues(new Uint8Array(length))

/**
 * Generates an X25519 key pair, both keys in hexadecimal. Register the public key with `privacy.registerRecipient`.
 * @example
 * const { secretKey, publicKey } = generateRecipientKey()
 */
export function generateRecipientKey(): { readonly secretKey: string; readonly publicKey: string } {
  const secret = x25519.utils.randomSecretKey()
  return { secretKey: toHex(secret), publicKey: toHex(x25519.getPublicKey(secret)) }
}

/**
 * Encrypts a document.
 * @returns `envelope`, the file to send to the recipients, and `commitment` and `ciphertext` for `privacy.publish`
 * @example
 * const fields = [{ name: 'owner', value: 'Alice' }]
 * const { envelope, commitment } = sealDocument({ networkId, document: 'contract-5' }, fields, recipients)
 */
export function sealDocument(
  { networkId, document }: DocumentPlace,
  fields: readonly Field[],
  recipients: readonly Recipient[],
): {
  readonly envelope: string
  readonly commitment: {
    readonly document: string
    readonly ciphertextHash: Digest
    readonly root: Digest
    readonly fields: number
    readonly recipients: { organization: string; member: string; version: number }[]
  }
  readonly ciphertext: string
} {
  if (fields.some(({ name }) => name.includes('\n'))) {
    throw new EtalonError('confidential/bad-field', 'a field name contains a line break')
  }
  const salted = fields.map(({ name, value }): SaltedField => ({ name, value, salt: toHex(random(32)) }))
  const root = toHex(treeOf(salted).root)
  const contentKey = random(32)
  const nonce = random(24)
  const encrypted = xchacha20poly1305(contentKey, nonce, bindingOf({ networkId, document }, root)).encrypt(
    utf8(JSON.stringify(salted)),
  )
  const ciphertext = toBase64(encrypted)
  const envelope: Envelope = {
    format: ENVELOPE,
    document,
    root,
    nonce: toHex(nonce),
    ciphertext,
    sealed: recipients.map((recipient) => sealKey({ networkId, document }, recipient, contentKey)),
  }
  return {
    envelope: `${JSON.stringify(envelope, undefined, 2)}\n`,
    commitment: {
      document,
      ciphertextHash: toHex(sha256(encrypted)),
      root,
      fields: fields.length,
      recipients: recipients.map(({ organization, member, version }) => ({ organization, member, version })),
    },
    ciphertext,
  }
}

function sealKey(place: DocumentPlace, recipient: Recipient, contentKey: Uint8Array): Sealed {
  const { organization, member, version, publicKey } = recipient
  const ephemeral = x25519.utils.randomSecretKey()
  const own = x25519.getPublicKey(ephemeral)
  const theirs = fromHex(publicKey, 32)
  if (theirs === undefined) throw malformed('a recipient key is not 32 bytes long')
  const key = sealingKey(place, recipient, x25519.getSharedSecret(ephemeral, theirs), own, theirs)
  const sealed = xchacha20poly1305(key, NONCE_ONCE).encrypt(contentKey)
  return { organization, member, version, ephemeral: toHex(own), key: toHex(sealed) }
}

function sealingKey(
  { networkId, document }: DocumentPlace,
  { organization, member }: { readonly organization: string; readonly member: string },
  shared: Uint8Array,
  ephemeral: Uint8Array,
  recipient: Uint8Array,
): Uint8Array {
  const info = utf8(`etalon privacy seal 1\n${networkId}\n${document}\n${organization}/${member}`)
  return hkdf(sha256, shared, concatBytes(ephemeral, recipient), info, 32)
}

const bindingOf = ({ networkId, document }: DocumentPlace, root: string): Uint8Array =>
  utf8(`etalon privacy document 1\n${networkId}\n${document}\n${root}`)

/** The decrypted document. */
export interface OpenedDocument {
  readonly document: string
  /** The document's Merkle root. Compare it with the record on the ledger. */
  readonly root: Digest
  readonly ciphertextHash: Digest
  readonly fields: readonly SaltedField[]
}

/**
 * Decrypts an envelope.
 * @param secretKey X25519 secret key, in hexadecimal
 * @throws EtalonError `confidential/malformed`, `confidential/not-a-recipient`, `confidential/cannot-open`
 * @example
 * const { fields, root } = openEnvelope(networkId, await readFile('contract-5.json', 'utf8'), secretKey)
 */
export function openEnvelope(networkId: Digest, text: string, secretKey: string): OpenedDocument {
  const { document, root, nonce, ciphertext, sealed } = readEnvelope(text)
  const place = { networkId, document }
  const secret = fromHex(secretKey, 32)
  const encrypted = fromBase64(ciphertext)
  const iv = fromHex(nonce, 24)
  if (secret === undefined || encrypted === undefined || iv === undefined) throw malformed('it is damaged')
  const contentKey = sealed.map((it) => unsealKey(place, it, secret)).find((key) => key !== undefined)
  if (contentKey === undefined) {
    const message = `nothing in the envelope of ${document} is sealed to this key`
    throw new EtalonError('confidential/not-a-recipient', message)
  }
  try {
    const plain = xchacha20poly1305(contentKey, iv, bindingOf(place, root)).decrypt(encrypted)
    const fields = JSON.parse(fromUtf8(plain) ?? '') as readonly SaltedField[]
    if (toHex(treeOf(fields).root) !== root) throw new RangeError('another root')
    return { document, root, ciphertextHash: toHex(sha256(encrypted)), fields }
  } catch (cause) {
    throw new EtalonError('confidential/cannot-open', `the envelope of ${document} was changed`, { cause })
  }
}

function unsealKey(place: DocumentPlace, sealed: Sealed, secret: Uint8Array): Uint8Array | undefined {
  const ephemeral = fromHex(sealed.ephemeral, 32)
  const encrypted = fromHex(sealed.key)
  if (ephemeral === undefined || encrypted === undefined) return undefined
  try {
    const own = x25519.getPublicKey(secret)
    const key = sealingKey(place, sealed, x25519.getSharedSecret(secret, ephemeral), ephemeral, own)
    return xchacha20poly1305(key, NONCE_ONCE).decrypt(encrypted)
  } catch {
    // This entry is sealed to a different key.
    return undefined
  }
}

function readEnvelope(text: string): Envelope {
  const excess = jsonExcess(text, FILE_JSON)
  if (excess !== undefined) throw malformed(`it has ${excess}`)
  let envelope: Partial<Envelope>
  try {
    envelope = JSON.parse(withoutMark(text)) as Partial<Envelope>
  } catch {
    throw malformed('it is not JSON')
  }
  refuseNewer(newerFormat(envelope, 'the envelope'))
  const { format, document, root, nonce, ciphertext, sealed } = envelope ?? {}
  const texts = [document, root, nonce, ciphertext].every((it) => typeof it === 'string')
  const keys =
    Array.isArray(sealed) && sealed.every((it) => typeof it?.ephemeral === 'string' && typeof it.key === 'string')
  if (format !== ENVELOPE || !texts || !keys) throw malformed('it has another form')
  return envelope as Envelope
}

function malformed(why: string): EtalonError {
  return new EtalonError('confidential/malformed', `this is not an envelope: ${why}`)
}

/**
 * Discloses selected fields. Anyone with the ledger record can verify them without learning the names or values of the
 * other fields.
 * @example
 * const disclosure = discloseFields(openEnvelope(networkId, text, secretKey), ['owner'])
 */
export function discloseFields({ document, fields }: OpenedDocument, names: readonly string[]): Disclosure {
  const tree = treeOf(fields)
  const chosen = fields.flatMap((field, index) =>
    names.includes(field.name) ? [{ ...field, index, path: tree.path(index).map(toHex) }] : [],
  )
  return { format: DISCLOSURE, document, fields: chosen }
}

/**
 * Verifies disclosed fields against the root and the field count in the document's record.
 * @example
 * const { value } = await client.state(privacyKeys.document('contract-5'))
 * if (!verifyDisclosure(value as DocumentRecord, disclosure)) throw new Error('not from this document')
 */
export function verifyDisclosure(
  record: { readonly document: string; readonly root: Digest; readonly fields: number },
  disclosure: Disclosure,
): boolean {
  const root = fromHex(record.root, 32)
  if (root === undefined || disclosure.format !== DISCLOSURE || disclosure.document !== record.document) return false
  return disclosure.fields.every((field) => {
    // Reject a line break in the name, because it would let one leaf be read as two different name-value pairs.
    if (field.name.includes('\n') || fromHex(field.salt, 32) === undefined) return false
    const path = field.path.map((hex) => fromHex(hex, 32) ?? new Uint8Array(0))
    return verifyInclusion(sha256, leafHash(sha256, leafOf(field)), field.index, record.fields, path, root)
  })
}

const leafOf = ({ name, value, salt }: SaltedField): Uint8Array =>
  utf8(`etalon privacy field 1\n${salt}\n${name}\n${value}`)

const treeOf = (fields: readonly SaltedField[]): MerkleTree => MerkleTree.ofData(sha256, fields.map(leafOf))
