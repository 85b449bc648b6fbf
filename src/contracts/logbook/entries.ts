import { DECIMAL_LENGTH_MAX } from '../../metrology/formats/frozen/decimal.ts'
import { DISTRIBUTION_LENGTH_MAX, parseQuantity, type QuantityText } from '../../metrology/formats/frozen/quantity.ts'
import { UNIT_LENGTH_MAX } from '../../metrology/formats/frozen/units.ts'
import { Hash } from '../engine/argument-types.ts'
import { defineMethod, type MethodContext } from '../engine/contract.ts'
import { hashText } from '../engine/text.ts'
import { object, type Static, Type } from '../engine/type.ts'
import { categories, PAYLOAD_LENGTH_MAX, subjects } from './records.ts'

/**
 * Maximum number of references per entry.
 * @limit references. Beyond the limit: `runtime/invalid-arguments`
 */
export const REFERENCES_MAX = 16
/**
 * Maximum number of quantities per entry.
 * @limit quantities. Beyond the limit: `runtime/invalid-arguments`
 */
export const QUANTITIES_MAX = 16
/**
 * Maximum length of the subject of an entry written with `record`.
 *
 * At up to four bytes per character, it fits in a state key.
 * @limit characters. Beyond the limit: `runtime/invalid-arguments`
 */
export const SUBJECT_LENGTH_MAX = 96

export const Category = Type.String({ minLength: 1, maxLength: 64 })
export const Subject = Type.String({ minLength: 1, maxLength: SUBJECT_LENGTH_MAX })
const Payload = Type.String({ maxLength: PAYLOAD_LENGTH_MAX })
const References = Type.Array(Type.String({ minLength: 1, maxLength: 128 }), { maxItems: REFERENCES_MAX })
const Decimal = Type.String({ minLength: 1, maxLength: DECIMAL_LENGTH_MAX })

const Quantity = object({
  name: Type.String({ minLength: 1, maxLength: 64 }),
  value: Decimal,
  unit: Type.String({ minLength: 1, maxLength: UNIT_LENGTH_MAX }),
  uncertainty: Type.Optional(Decimal),
  coverageFactor: Type.Optional(Decimal),
  coverageProbability: Type.Optional(Decimal),
  distribution: Type.Optional(Type.String({ minLength: 1, maxLength: DISTRIBUTION_LENGTH_MAX })),
})

export const append = defineMethod({
  summary: 'Appends an entry permanently. The payload stays in the transaction, and the receipt contains its SHA-256.',
  args: object({
    category: Category,
    subject: Type.String({ minLength: 1, maxLength: 128 }),
    payload: Type.Optional(Payload),
    payloadHash: Type.Optional(Hash),
    references: Type.Optional(References),
  }),
  roles: 'any',
  events: ['logbook/appended'],
  refusals: ['logbook/empty', 'logbook/hash-mismatch'],
  handler(ctx, { category, subject, payload, payloadHash, references }) {
    if (payload === undefined && payloadHash === undefined) {
      return ctx.refuse('logbook/empty', 'an entry needs a payload or a payloadHash')
    }
    const hash = payload === undefined ? payloadHash : hashText(ctx.crypto, payload)
    if (hash === undefined || (payloadHash !== undefined && payloadHash !== hash)) {
      return ctx.refuse('logbook/hash-mismatch', `the SHA-256 of the payload is ${hash}`)
    }
    const { organization, member } = ctx.caller
    const entry = { category, member, organization, payloadHash: hash, subject }
    ctx.emit('logbook/appended', references === undefined ? entry : { ...entry, references })
    return { entry: ctx.transaction, payloadHash: hash }
  },
})

export const record = defineMethod({
  summary:
    'Appends a listed entry, which can be found by subject, category and time. Quantities must conform to the D-SI.',
  args: object({
    category: Category,
    subject: Subject,
    payload: Type.Optional(Payload),
    payloadHash: Type.Optional(Hash),
    quantities: Type.Optional(Type.Array(Quantity, { minItems: 1, maxItems: QUANTITIES_MAX })),
    references: Type.Optional(References),
  }),
  roles: 'any',
  events: ['logbook/recorded'],
  refusals: ['logbook/empty', 'logbook/hash-mismatch', 'logbook/bad-quantity'],
  handler(ctx, { category, subject, payload, payloadHash, quantities, references }) {
    if (payload === undefined && payloadHash === undefined && quantities === undefined) {
      return ctx.refuse('logbook/empty', 'an entry needs a payload, a payloadHash or quantities')
    }
    const hash = payload === undefined ? payloadHash : hashText(ctx.crypto, payload)
    if (payloadHash !== undefined && payloadHash !== hash) {
      return ctx.refuse('logbook/hash-mismatch', `the SHA-256 of the payload is ${hash}`)
    }
    const checked = (quantities ?? []).map(checkedQuantity)
    const bad = checked.find((it) => 'problem' in it)
    if (bad !== undefined && 'problem' in bad) return ctx.refuse('logbook/bad-quantity', `${bad.name}: ${bad.problem}`)
    const { organization, member } = ctx.caller
    const inSubject = nextOf(ctx, subjects, subject)
    const inCategory = nextOf(ctx, categories, category)
    ctx.emit('logbook/recorded', {
      category,
      subject,
      organization,
      member,
      payloadHash: hash ?? null,
      quantities: checked.flatMap((it) => ('problem' in it ? [] : [it])),
      references: references ?? [],
      inSubject,
      inCategory,
    })
    return { entry: ctx.transaction, payloadHash: hash ?? null, inSubject, inCategory }
  },
})

type NamedQuantity = { readonly name: string } & { readonly [K in keyof QuantityText]: string }

/** Validates a quantity, and converts its unit to canonical form. The other fields stay as written. */
function checkedQuantity({
  name,
  ...text
}: Static<typeof Quantity>): NamedQuantity | { readonly name: string; readonly problem: string } {
  const quantity = parseQuantity(text)
  return 'problem' in quantity ? { name, ...quantity } : { name, ...text, unit: quantity.unit.canonical }
}

/** Appends this transaction to a chain. Returns its position in the chain and the previous transaction's id. */
function nextOf(
  { state, transaction, height, timeMs }: MethodContext,
  chains: typeof subjects,
  id: string,
): { readonly counter: number; readonly previous: string | null } {
  const end = chains.get(state, id)
  const counter = (end?.counter ?? 0) + 1
  chains.set(state, id, { counter, last: transaction, height, timeMs })
  return { counter, previous: end?.last ?? null }
}
