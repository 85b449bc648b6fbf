import { fromBase64, toHex } from '../../base/bytes.ts'
import { Hash, Name } from '../engine/argument-types.ts'
import { defineMethod } from '../engine/contract.ts'
import { object, Type } from '../engine/type.ts'
import { type DocumentRecord, documents, holdersOf, isErased, recipientKeys } from './records.ts'

/**
 * Maximum length of a ciphertext that is stored on the ledger, in base64.
 * @limit characters. Beyond the limit: Store a longer document elsewhere. The ledger then keeps only its hash.
 */
export const CIPHERTEXT_LENGTH_MAX = 32_768
/**
 * Maximum number of recipients per confidential document.
 * @limit recipients. Beyond the limit: `runtime/invalid-arguments`
 */
export const RECIPIENTS_MAX = 16
/**
 * Maximum number of fields per confidential document.
 * @limit fields. Beyond the limit: `runtime/invalid-arguments`
 */
export const FIELDS_MAX = 1_024

export const DocumentName = Type.String({ minLength: 1, maxLength: 96, pattern: '^[A-Za-z0-9][A-Za-z0-9._:-]*$' })

/**
 * The small-order points of Curve25519, including their non-canonical encodings (RFC 7748, section 6.1). Anyone can
 * decrypt data that is encrypted to one of them.
 */
const SMALL_ORDER: ReadonlySet<string> = new Set([
  '0000000000000000000000000000000000000000000000000000000000000000',
  '0100000000000000000000000000000000000000000000000000000000000000',
  'e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b800',
  '5f9c95bca3508c24b1d0b1559c83ef5b04445cc4581c8e86d8224eddd09f1157',
  'ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f',
  'edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f',
  'eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f',
])

export const registerRecipient = defineMethod({
  summary:
    "Registers the caller's X25519 key, which encrypts the keys of confidential documents. It replaces the previous one.",
  args: object({ publicKey: Hash }),
  roles: 'any',
  signed: true,
  events: ['privacy/recipient-registered'],
  refusals: ['privacy/bad-recipient-key'],
  handler(ctx, { publicKey }) {
    const { organization, member } = ctx.caller
    const topBit = Number.parseInt(publicKey.slice(-2), 16) >= 0x80
    if (topBit || SMALL_ORDER.has(publicKey)) {
      return ctx.refuse('privacy/bad-recipient-key', 'its highest bit is set, or it is a point of small order')
    }
    const old = recipientKeys.get(ctx.state, [organization, member])
    const version = (old?.version ?? 0) + 1
    const registered = { height: ctx.height, timeMs: ctx.timeMs }
    recipientKeys.set(ctx.state, [organization, member], { organization, member, publicKey, version, registered })
    ctx.emit('privacy/recipient-registered', { organization, member, publicKey, version })
    return { organization, member, version }
  },
})

export const publish = defineMethod({
  summary:
    'Commits to a confidential document: hash of the ciphertext, Merkle root of its salted fields, and recipients.',
  args: object({
    document: DocumentName,
    ciphertextHash: Hash,
    ciphertext: Type.Optional(Type.String({ minLength: 4, maxLength: CIPHERTEXT_LENGTH_MAX })),
    root: Hash,
    fields: Type.Integer({ minimum: 1, maximum: FIELDS_MAX }),
    recipients: Type.Array(
      object({ organization: Name, member: Name, version: Type.Integer({ minimum: 1, maximum: 1_000_000 }) }),
      { maxItems: RECIPIENTS_MAX },
    ),
  }),
  roles: 'any',
  signed: true,
  events: ['privacy/published'],
  refusals: [
    'privacy/document-exists',
    'privacy/ciphertext-mismatch',
    'privacy/unknown-recipient',
    'privacy/stale-recipient-key',
  ],
  handler(ctx, { document, ciphertextHash, ciphertext, root, fields, recipients }) {
    const { organization, member } = ctx.caller
    documents.needFree(ctx, document, 'privacy/document-exists')
    if (ciphertext !== undefined) {
      const bytes = fromBase64(ciphertext)
      if (bytes === undefined || toHex(ctx.crypto.sha256(bytes)) !== ciphertextHash) {
        return ctx.refuse('privacy/ciphertext-mismatch', 'expected the base64 of the bytes with this SHA-256')
      }
    }
    for (const { organization: id, member: name, version } of recipients) {
      const known = recipientKeys.need(ctx, [id, name], 'privacy/unknown-recipient')
      if (known.version !== version) {
        return ctx.refuse('privacy/stale-recipient-key', `the key of ${id}/${name} has the version ${known.version}`)
      }
    }
    const record: DocumentRecord = {
      document,
      organization,
      member,
      ciphertextHash,
      root,
      fields,
      recipients,
      published: { height: ctx.height, timeMs: ctx.timeMs },
      destroyed: [],
    }
    documents.set(ctx.state, document, record)
    ctx.emit('privacy/published', { document, organization, member, ciphertextHash, root, fields, recipients })
    return { document, entry: ctx.transaction, onLedger: ciphertext !== undefined }
  },
})

export const destroyKey = defineMethod({
  summary:
    'States that the caller has destroyed its key to a document. The document is erased once all holders have done so.',
  args: object({ document: DocumentName }),
  roles: 'any',
  signed: true,
  events: ['privacy/key-destroyed', 'privacy/erased'],
  refusals: ['privacy/unknown-document', 'privacy/not-holder', 'privacy/already-destroyed'],
  handler(ctx, { document }) {
    const { organization, member } = ctx.caller
    const record = documents.need(ctx, document, 'privacy/unknown-document')
    const isCaller = (it: { readonly organization: string; readonly member: string }): boolean =>
      it.organization === organization && it.member === member
    if (!holdersOf(record).some(isCaller)) {
      return ctx.refuse('privacy/not-holder', `${organization}/${member} never had the key of ${document}`)
    }
    if (record.destroyed.some(isCaller)) {
      return ctx.refuse('privacy/already-destroyed', `${organization}/${member} has already stated this`)
    }
    const statement = { organization, member, height: ctx.height, timeMs: ctx.timeMs }
    const after = { ...record, destroyed: [...record.destroyed, statement] }
    documents.set(ctx.state, document, after)
    ctx.emit('privacy/key-destroyed', { document, organization, member })
    const erased = isErased(after)
    if (erased) ctx.emit('privacy/erased', { document })
    return { document, destroyed: after.destroyed.length, holders: holdersOf(after).length, erased }
  },
})
