import { Count, defineContract, Name, table } from '../../../src/contracts/index.ts'

const payments = table<number>('payments')

/** Counts the payments of each invoice. It deliberately accepts duplicates. */
export default defineContract({
  name: 'invoices',
  methods: {
    pay: {
      args: { invoice: Name, cents: Count },
      handler: (ctx, { invoice }) => payments.set(ctx.state, invoice, (payments.get(ctx.state, invoice) ?? 0) + 1),
    },
  },
  queries: {
    payments: { args: { invoice: Name }, handler: (ctx, { invoice }) => payments.get(ctx.state, invoice) ?? 0 },
  },
})
