import { utf8 } from '../../base/bytes.ts'
import { Hash, Name } from '../engine/argument-types.ts'
import { defineMethod, type MethodContext } from '../engine/contract.ts'
import { hashText } from '../engine/text.ts'
import { object, Type } from '../engine/type.ts'
import {
  certificateHashes,
  certificateIssuers,
  certificates,
  DCC_ITEMS_MAX,
  DCC_SIGNATURE_STATES,
  type DccRecord,
} from './records.ts'

/**
 * Maximum number of identifications, such as serial numbers, per calibrated item.
 * @limit identifications. Beyond the limit: `runtime/invalid-arguments`
 */
export const DCC_IDENTIFICATIONS_MAX = 16
/**
 * Maximum length of a name or an identification value in a certificate.
 * @limit characters. Beyond the limit: `runtime/invalid-arguments`
 */
export const DCC_TEXT_LENGTH_MAX = 512
/**
 * Maximum size of a certificate identifier.
 *
 * Together with the organization name, it must fit in a state key.
 * @limit bytes. Beyond the limit: `logbook/dcc-long-identifier`
 */
export const DCC_IDENTIFIER_BYTES_MAX = 400
/**
 * Maximum number of times that a revoked certificate file can be replaced under the same identifier.
 * @limit files. Beyond the limit: `logbook/dcc-replaced-too-often`
 */
export const DCC_REPLACED_MAX = 32
/** Cost units per call. Even a small call may rewrite a 64 KiB record. */
const DCC_COST = 32

/** A certificate identifier, with no leading or trailing white space. */
export const DccIdentifier = Type.String({
  minLength: 1,
  maxLength: DCC_IDENTIFIER_BYTES_MAX,
  pattern: '^\\S(.*\\S)?$',
})
const ShortText = Type.String({ minLength: 1, maxLength: DCC_TEXT_LENGTH_MAX })
const DateText = Type.String({ minLength: 10, maxLength: 10, pattern: '^\\d{4}-\\d{2}-\\d{2}$' })

const Item = object({
  name: ShortText,
  identifications: Type.Array(object({ issuer: Type.String({ minLength: 1, maxLength: 32 }), value: ShortText }), {
    maxItems: DCC_IDENTIFICATIONS_MAX,
  }),
})

const SignatureState = Type.Union(DCC_SIGNATURE_STATES.map((state) => Type.Literal(state)))

export const registerDcc = defineMethod({
  summary:
    'Registers a digital calibration certificate by the hash of its file. It may supersede an earlier one, or correct a revoked one.',
  args: object({
    identifier: DccIdentifier,
    hash: Hash,
    schemaVersion: Type.String({ minLength: 1, maxLength: 32, pattern: '^\\d+\\.\\d+\\.\\d+[0-9A-Za-z.-]*$' }),
    laboratory: ShortText,
    items: Type.Array(Item, { minItems: 1, maxItems: DCC_ITEMS_MAX }),
    performed: object({ begin: DateText, end: DateText }),
    signature: Type.Optional(SignatureState),
    supersedes: Type.Optional(DccIdentifier),
  }),
  roles: ['laboratory', 'nmi', 'notified-body'],
  signed: true,
  cost: DCC_COST,
  events: ['logbook/dcc-registered', 'logbook/dcc-superseded'],
  refusals: [
    'logbook/dcc-exists',
    'logbook/dcc-same-file',
    'logbook/dcc-long-identifier',
    'logbook/dcc-replaced-too-often',
    'logbook/dcc-unknown',
    'logbook/dcc-bad-dates',
    'logbook/dcc-superseded',
  ],
  handler(ctx, { identifier, hash, schemaVersion, laboratory, items, performed, signature, supersedes }) {
    const { organization, member } = ctx.caller
    const bytes = utf8(identifier).length
    if (bytes > DCC_IDENTIFIER_BYTES_MAX) return ctx.refuse('logbook/dcc-long-identifier', `it has ${bytes} bytes`)
    const replaced = replacedFiles(ctx, identifier)
    const other = certificateHashes.get(ctx.state, [hash, organization])
    if (other !== undefined) return ctx.refuse('logbook/dcc-same-file', `the file is registered as ${other}`)
    if (!isDate(performed.begin) || !isDate(performed.end) || performed.end < performed.begin) {
      return ctx.refuse('logbook/dcc-bad-dates', `the calibration lasts from ${performed.begin} to ${performed.end}`)
    }
    const now = { height: ctx.height, timeMs: ctx.timeMs }
    if (supersedes !== undefined) {
      const old = certificates.need(ctx, [organization, supersedes], 'logbook/dcc-unknown')
      if (old.supersededBy !== null) {
        return ctx.refuse('logbook/dcc-superseded', `${old.supersededBy.identifier} supersedes ${supersedes}`)
      }
      certificates.set(ctx.state, [organization, supersedes], { ...old, supersededBy: { identifier, ...now } })
      ctx.emit('logbook/dcc-superseded', { identifier: supersedes, by: identifier, organization })
    }
    const record: DccRecord = {
      identifier,
      hash,
      schemaVersion,
      organization,
      laboratory,
      items,
      performed,
      signature: signature ?? 'not-checked',
      supersedes: supersedes ?? null,
      registered: now,
      replaced,
      supersededBy: null,
      revoked: null,
    }
    certificates.set(ctx.state, [organization, identifier], record)
    certificateHashes.set(ctx.state, [hash, organization], identifier)
    certificateIssuers.set(ctx.state, [hashText(ctx.crypto, identifier), organization], organization)
    ctx.emit('logbook/dcc-registered', { identifier, hash, organization, member, supersedes: supersedes ?? null })
    return { identifier, hash, status: 'valid' }
  },
})

/**
 * Returns the files that the caller's organization has already registered under an identifier, if any. Refuses the call
 * if the latest one has not been revoked, or if the file has been replaced too often.
 */
function replacedFiles(
  ctx: MethodContext<'logbook/dcc-exists' | 'logbook/dcc-replaced-too-often'>,
  identifier: string,
): DccRecord['replaced'] {
  const existing = certificates.get(ctx.state, [ctx.caller.organization, identifier])
  if (existing === undefined) return []
  const { hash, revoked, replaced } = existing
  if (revoked === null) return ctx.refuse('logbook/dcc-exists', `${identifier} is registered with the hash ${hash}`)
  if (replaced.length >= DCC_REPLACED_MAX) {
    return ctx.refuse('logbook/dcc-replaced-too-often', `${identifier} already had ${replaced.length} other files`)
  }
  return [...replaced, { hash, height: revoked.height, timeMs: revoked.timeMs }]
}

export const revokeDcc = defineMethod({
  summary: 'Revokes a digital calibration certificate, giving a reason.',
  args: object({
    identifier: DccIdentifier,
    organization: Type.Optional(Name),
    reason: Type.String({ minLength: 1, maxLength: 256 }),
  }),
  roles: ['laboratory', 'nmi', 'notified-body'],
  signed: true,
  cost: DCC_COST,
  events: ['logbook/dcc-revoked'],
  refusals: ['logbook/dcc-unknown', 'logbook/dcc-not-issuer', 'logbook/dcc-revoked'],
  handler(ctx, { identifier, organization: issuer = ctx.caller.organization, reason }) {
    const { organization, roles, member } = ctx.caller
    const record = certificates.need(ctx, [issuer, identifier], 'logbook/dcc-unknown')
    if (issuer !== organization && !roles.includes('nmi')) {
      return ctx.refuse('logbook/dcc-not-issuer', `${issuer} registered ${identifier}`)
    }
    if (record.revoked !== null) return ctx.refuse('logbook/dcc-revoked', record.revoked.reason)
    const revoked = { organization, reason, height: ctx.height, timeMs: ctx.timeMs }
    certificates.set(ctx.state, [issuer, identifier], { ...record, revoked })
    ctx.emit('logbook/dcc-revoked', { identifier, issuer, organization, member, reason })
    return { identifier, organization: issuer, status: 'revoked' }
  },
})

const DAYS = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31] as const

/** Returns whether a `YYYY-MM-DD` string is a valid Gregorian date. */
function isDate(text: string): boolean {
  const [year = 0, month = 0, day = 0] = text.split('-').map(Number)
  const leap = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0)
  const days = month === 2 && !leap ? 28 : (DAYS[month - 1] ?? 0)
  return day >= 1 && day <= days
}
