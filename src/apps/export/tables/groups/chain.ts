import { EVENT_KEY, integer, json, OF_BLOCK, OF_EVENT, OF_TRANSACTION, type Table, text } from '../columns.ts'

/** The tables that cover every block, transaction and event. */

export const CHAIN = {
  blocks: {
    about: 'One row per block.',
    key: ['height'],
    columns: [
      ...OF_BLOCK,
      text('hash', 'hash', 'header hash'),
      text('previous_hash', 'header.previous', 'hash of the previous header'),
      text('state_root', 'header.stateRoot', 'state root after the block'),
      integer('transactions', 'header.transactions', 'number of transactions'),
    ],
  },
  transactions: {
    about: 'One row per executed transaction, from its receipt. A receipt has neither the caller nor the arguments.',
    key: ['height', 'transaction_index'],
    columns: [
      ...OF_TRANSACTION,
      text('status', 'transaction.status', '`done` or `refused`'),
      text('code', 'transaction.code', 'refusal code; empty if done'),
      text('detail', 'transaction.detail', 'refusal detail; empty if done'),
      json('result', 'result', "the method's result"),
    ],
  },
  events: {
    about: 'One row per event from any contract, including custom contracts.',
    key: EVENT_KEY,
    columns: [...OF_EVENT, text('name', 'name', 'such as `pki/anchored`'), json('data', 'data', 'event data')],
  },
} satisfies Record<string, Table>
