import { offline, PAST, REPLICA, reading, SEVERAL, submitting, type Way } from './way.ts'

/** The methods of both SDKs, and the TypeScript functions that take a client. sdk-call.mjs and sdk_call.py call them. */

const NEEDS_SERVICE = { leftOut: 'it submits like `submit`, and then needs an embedded service to reply' }

export const TYPESCRIPT: readonly Way[] = [
  offline('clockAheadMs'),
  reading('encode', { isBestEffort: true }),
  reading('status', REPLICA),
  ...['receipt', 'content', 'block', 'outcome'].map((name) => reading(name, PAST)),
  ...['height', 'blocks', 'query', 'state', 'keys', 'entries', 'stateFile'].map((it) => reading(it)),
  ...['confirmedQuery', 'quorumState'].map((name) => reading(name, SEVERAL)),
  ...[
    'anchoredRecords',
    'judgedRecords',
    'currentVerdict',
    'verifyRecord',
    'endOfChain',
    'eventsOfChain',
    'listLog',
    'exportLog',
  ].map((it) => reading(it)),
  ...['submit', 'submitEncoded', 'contract', 'log.submit'].map((name) => submitting(name)),
  submitting('measure', SEVERAL),
  submitting('channel', { needsTunnel: true }),
  submitting('log.invoke', NEEDS_SERVICE),
  reading('log.query', { leftOut: 'it needs an embedded service to answer' }),
]

/** The methods of `Client`. Those of `AsyncClient` have the same names, apart from `aclose`. */
export const PYTHON: readonly Way[] = [
  offline('close'),
  reading('prepare', { isBestEffort: true }),
  ...['receipt', 'content', 'block', 'outcome'].map((name) => reading(name, PAST)),
  ...['height', 'blocks', 'events', 'query', 'state'].map((name) => reading(name)),
  reading('confirmed_query', SEVERAL),
  ...['submit', 'log.submit'].map((name) => submitting(name)),
  submitting('send', { mayResend: true }),
  submitting('measure', SEVERAL),
  submitting('log.invoke', NEEDS_SERVICE),
  reading('log.query', { leftOut: 'it needs an embedded service to answer' }),
]
