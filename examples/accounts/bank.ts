import { defineContract, Name, Type, table } from 'etalon/contracts'

type Account = { readonly owner: string; readonly cents: number }

const accounts = table<Account>('accounts')
const Cents = Type.Integer({ minimum: 1, maximum: 1_000_000_000 })

/** Accounts that organizations keep for their customers. Only a metrology institute issues money. */
export const bank = defineContract({
  name: 'bank',
  methods: {
    open: {
      args: { id: Name },
      handler(ctx, { id }) {
        accounts.needFree(ctx, id, 'bank/exists')
        accounts.set(ctx.state, id, { owner: ctx.caller.organization, cents: 0 })
      },
    },
    issue: {
      args: { to: Name, cents: Cents },
      roles: ['nmi'],
      handler(ctx, { to, cents }) {
        const account = accounts.need(ctx, to, 'bank/unknown')
        accounts.set(ctx.state, to, { ...account, cents: account.cents + cents })
      },
    },
    transfer: {
      args: { from: Name, to: Name, cents: Cents },
      handler(ctx, { from, to, cents }) {
        const payer = accounts.need(ctx, from, 'bank/unknown')
        if (payer.owner !== ctx.caller.organization) ctx.refuse('bank/not-yours', `${from} belongs to ${payer.owner}`)
        if (payer.cents < cents) ctx.refuse('bank/too-little', `${from} has only ${payer.cents} cents`)
        accounts.set(ctx.state, from, { ...payer, cents: payer.cents - cents })
        // Read after the debit, because both accounts may be the same. A refusal undoes the debit.
        const payee = accounts.need(ctx, to, 'bank/unknown')
        accounts.set(ctx.state, to, { ...payee, cents: payee.cents + cents })
      },
    },
  },
  queries: {
    balance: { args: { id: Name }, handler: (ctx, { id }) => accounts.need(ctx, id, 'bank/unknown').cents },
  },
})
