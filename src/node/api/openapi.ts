import {
  type Answer,
  COMPONENTS,
  count,
  described,
  flag,
  hash,
  type Json,
  listOf,
  mark,
  type Operation,
  object,
  open,
  text,
} from './description.js'

/**
 * Answers of each route, for the OpenAPI document only. Answers are not filtered by these schemas, so a newer replica
 * can add members.
 */

/** The parts of an OpenAPI document that are changed here. */
export interface Document extends Json {
  readonly paths?: Readonly<Record<string, Readonly<Record<string, Operation>>>>
  readonly components?: Json
}

const TAGS = {
  Transactions: 'Submit transactions, and read their receipts with proofs',
  Reads: 'State, blocks and events',
  Network: 'What the network consists of',
  Operation: 'State of this replica, for its operator',
} as const

const receipt = object({ format: { const: 'etalon-receipt-1' } })
const proof = { header: text, certificate: { type: ['object', 'null'] } }
const forwardTo = listOf(object({ url: text }, { problem: text }))
const observer = object({}, { lagMs: count, executedFrom: count, forwardingProblem: text, forwardTo })
const observers = listOf(object({ replica: count, organization: text, connected: flag }, { finalized: count }))
const READ = ['api/unauthorized', 'read/behind', 'state/not-final', 'replica/busy']
const SUBMIT = [
  ...[
    'api/unauthorized',
    'api/too-large',
    'transaction/malformed',
    'transaction/bad-signature',
    'transaction/too-large',
  ],
  ...['transaction/foreign-vouching', 'transaction/expired', 'transaction/over-cost', 'transaction/valid-too-long'],
  ...['transaction/wrong-network', 'replica/busy', 'replica/disk-full', 'replica/following', 'replica/halted'],
  'replica/stopping',
  'identity/over-budget',
]

const ENCODED = {
  description: 'An encoded transaction, see `TransactionBody` in src/protocol/codec/etalon.proto',
  required: true,
  content: { 'application/octet-stream': { schema: { type: 'string', format: 'binary' } } },
}

const ANSWERS: Readonly<Record<string, Answer<keyof typeof TAGS>>> = {
  'post /v1/transactions': {
    id: 'submitTransaction',
    tag: 'Transactions',
    schema: receipt,
    problems: [...SUBMIT, 'transaction/outcome-unknown'],
    forwarded: true,
    body: ENCODED,
  },
  'post /v1/transactions/batch': {
    id: 'submitTransactions',
    tag: 'Transactions',
    schema: object({ results: listOf(object({}, { receipt: text, problem: open })) }),
    problems: ['api/unauthorized', 'api/too-large', 'replica/busy'],
  },
  'get /v1/transactions/{id}/content': {
    id: 'getTransaction',
    tag: 'Transactions',
    schema: object({ transaction: text }),
    problems: ['api/unauthorized', 'state/not-final', 'transaction/unknown', 'transaction/not-held'],
  },
  'post /v1/calls/{contract}/{method}': {
    id: 'submitCall',
    tag: 'Transactions',
    schema: receipt,
    problems: SUBMIT,
    accepted: object({ transaction: hash, validUntil: count }),
  },
  'post /v1/attestations/{system}/{version}': {
    id: 'attest',
    tag: 'Transactions',
    schema: object({
      replica: count,
      view: count,
      codeHash: hash,
      parametersHash: hash,
      result: open,
      signature: text,
    }),
    problems: [
      ...[...READ, 'api/too-large', 'replica/stopping'],
      ...['measure/not-attesting', 'measure/not-in-force', 'measure/program-failed', 'measuring/bad-input'],
      ...['measuring/unknown-system', 'measuring/not-operator', 'measuring/retired', 'measuring/other-method'],
    ],
    body: { ...ENCODED, description: 'A salt of 32 bytes, followed by up to 8 MiB of raw data' },
  },
  'get /v1/transactions/{id}': {
    id: 'getReceipt',
    tag: 'Transactions',
    schema: receipt,
    problems: [...READ, 'transaction/unknown', 'transaction/not-held'],
    kept: true,
  },
  'get /v1/state/{key}': {
    id: 'getState',
    tag: 'Reads',
    schema: object({ height: count, key: text, value: { type: ['string', 'null'] }, proof: open, ...proof }),
    problems: READ,
  },
  'get /v1/entries': {
    id: 'listEntries',
    tag: 'Reads',
    schema: object({ height: count, entries: listOf(object({ key: text, value: {} })) }),
    problems: READ,
  },
  'post /v1/query/{contract}/{query}': {
    id: 'query',
    tag: 'Reads',
    schema: object({ height: count, value: {} }, { observer: mark }),
    problems: [...READ, 'api/too-large', 'runtime/invalid-arguments', 'identity/unknown-organization'],
  },
  'get /v1/blocks/{height}': {
    id: 'getBlock',
    tag: 'Reads',
    schema: object(
      { hash, height: count, previous: hash, timeMs: count, proof: open, receipts: listOf(open) },
      { observer: mark },
    ),
    problems: [...READ, 'block/unknown', 'block/pruned'],
  },
  'get /v1/blocks/{height}/receipts': {
    id: 'getBlockReceipts',
    tag: 'Reads',
    schema: object({
      format: { const: 'etalon-block-1' },
      height: count,
      hash,
      transactions: listOf(open),
      proof: open,
    }),
    problems: [...READ, 'block/unknown', 'block/pruned'],
  },
  'get /v1/events': {
    id: 'getEvents',
    tag: 'Reads',
    schema: text,
    type: 'text/event-stream',
    problems: ['api/unauthorized', 'replica/busy'],
  },
  'get /v1/contracts': { id: 'getContracts', tag: 'Network', schema: {} },
  'get /v1/genesis': {
    id: 'getGenesis',
    tag: 'Network',
    schema: object({
      format: text,
      network: text,
      createdMs: count,
      organizations: listOf(open),
      replicas: listOf(open),
    }),
  },
  'get /v1/views': {
    id: 'getViews',
    tag: 'Network',
    schema: object(
      { view: count, links: listOf(open) },
      { addresses: listOf(text), peerPorts: listOf(count), observer: mark },
    ),
  },
  'get /v1/evidence': {
    id: 'getEvidence',
    tag: 'Network',
    schema: object({ evidence: listOf(object({ replica: count, reason: text, messages: listOf(text) })) }),
    problems: ['api/unauthorized'],
  },
  'get /v1/status': {
    id: 'getStatus',
    tag: 'Operation',
    schema: object(
      { replica: count, organization: text, network: text, health: text, view: count, finalized: count },
      { stale: text, observer, observers },
    ),
  },
  'get /v1/snapshots': {
    id: 'getSnapshots',
    tag: 'Operation',
    schema: object({
      replica: count,
      organization: text,
      snapshots: listOf(object({ height: count, header: text, timeMs: count, bytes: count })),
    }),
  },
  'get /v1/health': {
    id: 'getHealth',
    tag: 'Operation',
    schema: object(
      { healthy: flag, health: text, voting: count, votesNeeded: count, quorum: text },
      { problem: text, stale: text, observer },
    ),
    also: { 503: 'The replica does not work, is far behind, or too few replicas vote' },
  },
  'get /v1/live': {
    id: 'getLive',
    tag: 'Operation',
    schema: object({ live: flag }, { reason: text }),
    also: { 503: 'The replica has halted' },
  },
  'get /v1/ready': {
    id: 'getReady',
    tag: 'Operation',
    schema: object({ ready: flag }, { reason: text }),
    also: { 503: 'The replica cannot serve clients now' },
  },
  'get /metrics': { id: 'getMetrics', tag: 'Operation', schema: text, type: 'text/plain' },
}

const EVERYWHERE = ['api/invalid-request', 'api/too-many-requests', 'api/internal']

/** Adds names, answers and problems to the document that the routes result in. */
export function completed(document: Document): Document {
  const paths = Object.entries(document.paths ?? {}).map(([path, methods]) => {
    const named = path.replace('{*}', '{key}')
    const operations = Object.entries(methods).map(
      ([method, operation]) => [method, described(operation, answerOf(`${method} ${named}`), EVERYWHERE)] as const,
    )
    return [named, Object.fromEntries(operations)] as const
  })
  const tags = Object.entries(TAGS).map(([name, description]) => ({ name, description }))
  return {
    ...document,
    paths: Object.fromEntries(paths),
    tags,
    components: { ...document.components, ...COMPONENTS },
  }
}

function answerOf(route: string): Answer {
  const answer = ANSWERS[route]
  if (answer === undefined) throw new Error(`the answers of ${route} are not described`)
  return answer
}
