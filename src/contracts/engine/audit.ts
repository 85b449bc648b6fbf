import { Limit } from './argument-types.ts'
import { defineQuery, type Json, type MethodContext } from './contract.ts'
import { object, Type } from './type.ts'

/**
 * An audit log of changes to permissions and settings. Each entry is emitted as an event and also stored in the state,
 * so that it can be listed and proved without reading blocks. Such changes are rare, so a row for each is affordable.
 */

const LENGTH = 'audit-length'
const PREFIX = 'audit/'
const DIGITS = 10

const entryKey = (index: number): string => `${PREFIX}${String(index).padStart(DIGITS, '0')}`

/** One change, with its author and transaction. */
export type AuditEntry = {
  readonly index: number
  readonly event: string
  readonly organization: string
  readonly member: string
  readonly height: number
  readonly timeMs: number
  readonly transaction: string
  readonly data: Json
}

/** Emits an event and appends it to the audit log. */
export function announce<E extends string>(ctx: MethodContext<string, E>, event: E, data: Json): void {
  const index = ctx.state.get<number>(LENGTH) ?? 0
  const { height, timeMs, transaction, caller } = ctx
  const { organization, member } = caller
  const entry: AuditEntry = { index, event, organization, member, height, timeMs, transaction, data }
  ctx.state.set(entryKey(index), entry)
  ctx.state.set(LENGTH, index + 1)
  ctx.emit(event, data)
}

export const audit = defineQuery({
  summary:
    'Changes to permissions and settings, in chronological order. `after` is the last index of the previous page.',
  args: object({
    limit: Type.Optional(Limit),
    after: Type.Optional(Type.Integer({ minimum: 0, maximum: 9_999_999_999 })),
  }),
  refusals: [],
  async handler(ctx, { limit = 100, after }) {
    const entries = await ctx.list<AuditEntry>(PREFIX, limit, after === undefined ? undefined : entryKey(after))
    return entries.map(({ value }) => value)
  },
})
