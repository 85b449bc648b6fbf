import { defineContract, type MethodContext, Name, Type, table } from 'etalon/contracts'

/** A value, and the block time at which its lease ends, if it has one. */
export type Entry = { readonly value: string; readonly expiresMs: number | null }

const entries = table<Entry>('entries')
const Value = Type.String({ maxLength: 1_024 })
const Put = { key: Name, value: Value, leaseMs: Type.Optional(Type.Integer({ minimum: 1, maximum: 86_400_000 })) }

/** Returns the entry, or `null` if there is none or its lease has ended. */
export const liveAt = (timeMs: number, entry: Entry | null = null): Entry | null =>
  timeMs < (entry?.expiresMs ?? Number.POSITIVE_INFINITY) ? entry : null

function write(ctx: MethodContext, { key, value, leaseMs }: { key: string; value: string; leaseMs?: number }): Entry {
  const entry = { value, expiresMs: leaseMs === undefined ? null : ctx.timeMs + leaseMs }
  entries.set(ctx.state, key, entry)
  return entry
}

/** Each method that changes a key returns its new entry, which is how watchers learn of it. */
export const store = defineContract({
  name: 'store',
  methods: {
    put: { args: Put, cost: 30, handler: write },
    /** Compare-and-swap. Without `expected`, the key must have no value. */
    swap: {
      args: { ...Put, expected: Type.Optional(Value) },
      cost: 30,
      handler(ctx, args) {
        const value = liveAt(ctx.timeMs, entries.get(ctx.state, args.key))?.value
        if (value !== args.expected) ctx.refuse('store/mismatch', `${args.key} does not have the expected value`)
        return write(ctx, args)
      },
    },
    delete: {
      args: { key: Name },
      handler(ctx, { key }) {
        entries.delete(ctx.state, key)
        return null
      },
    },
    /** Only causes a block, because block time stands still in an idle network. */
    tick: { handler: () => null },
  },
  queries: {
    get: {
      args: { key: Name },
      handler: (ctx, { key }) => ({ entry: liveAt(ctx.timeMs, entries.get(ctx.state, key)), height: ctx.height }),
    },
  },
})
