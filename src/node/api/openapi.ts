import { type Answer, COMPONENTS, described, type Json, type Operation, type Schema, text } from './description.ts'
import { SCHEMAS } from './generated/schemas.ts'

/**
 * The response schemas of each route. They are used only for the OpenAPI document, never to filter responses, so a
 * newer replica can add fields.
 */

/** The parts of an OpenAPI document that `completed` modifies. */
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

const READ = ['api/unauthorized', 'read/behind', 'state/not-final', 'replica/busy']
const CALL = ['api/too-large', 'runtime/unknown-contract', 'runtime/invalid-arguments', 'identity/unknown-organization']
const SUBMIT = [
  ...[...CALL, 'api/unauthorized', 'transaction/malformed', 'transaction/bad-signature', 'transaction/too-large'],
  ...['transaction/foreign-vouching', 'transaction/expired', 'transaction/over-cost', 'transaction/valid-too-long'],
  ...['transaction/wrong-network', 'replica/busy', 'replica/disk-full', 'replica/following', 'replica/halted'],
  ...['replica/stopping', 'runtime/unknown-method', 'runtime/signature-required', 'identity/over-budget'],
  ...['identity/not-authorized', 'identity/unknown-key', 'identity/wrong-organization'],
]

const REQUEST_SCHEMAS = {
  Arguments: {
    title: 'Arguments',
    description: 'The arguments of a method or query, by name. `GET /v1/contracts` returns the schema for each.',
    type: 'object',
    additionalProperties: true,
  },
}

/** Refers to a named schema, so that client generators give its type a meaningful name. */
const ref = (name: keyof typeof SCHEMAS | keyof typeof REQUEST_SCHEMAS): Schema => ({
  $ref: `#/components/schemas/${name}`,
})

const ARGUMENTS = {
  description: 'The arguments as a JSON object; defaults to `{}`',
  content: { 'application/json': { schema: ref('Arguments') } },
}

const ENCODED = {
  description: 'An encoded transaction, see `TransactionBody` in src/protocol/codec/etalon.proto',
  required: true,
  content: { 'application/octet-stream': { schema: { type: 'string', format: 'binary' } } },
}

const ANSWERS: Readonly<Record<string, Answer<keyof typeof TAGS>>> = {
  'post /v1/transactions': {
    id: 'submitTransaction',
    tag: 'Transactions',
    schema: ref('ReceiptDocument'),
    problems: [...SUBMIT, 'transaction/outcome-unknown'],
    forwarded: true,
    body: ENCODED,
  },
  'post /v1/transactions/batch': {
    id: 'submitTransactions',
    tag: 'Transactions',
    schema: ref('BatchResults'),
    problems: ['api/unauthorized', 'api/too-large', 'replica/busy'],
  },
  'get /v1/transactions/{id}/content': {
    id: 'getTransaction',
    tag: 'Transactions',
    schema: ref('TransactionContent'),
    problems: ['api/unauthorized', 'state/not-final', 'transaction/unknown', 'transaction/not-held'],
  },
  'post /v1/calls/{contract}/{method}': {
    id: 'submitCall',
    tag: 'Transactions',
    schema: ref('ReceiptDocument'),
    problems: SUBMIT,
    accepted: ref('AcceptedCall'),
    body: ARGUMENTS,
  },
  'post /v1/attestations/{system}/{version}': {
    id: 'attest',
    tag: 'Transactions',
    schema: ref('AttestationAnswer'),
    problems: [
      ...[...READ, 'api/too-large', 'identity/not-authorized', 'replica/stopping'],
      ...['measure/not-attesting', 'measure/not-in-force', 'measure/program-failed', 'measuring/bad-input'],
      ...['measuring/unknown-system', 'measuring/not-operator', 'measuring/retired', 'measuring/other-method'],
    ],
    body: { ...ENCODED, description: 'A salt of 32 bytes, followed by up to 8 MiB of raw data' },
  },
  'get /v1/transactions/{id}': {
    id: 'getReceipt',
    tag: 'Transactions',
    schema: ref('ReceiptDocument'),
    problems: [...READ, 'transaction/unknown', 'transaction/not-held'],
    kept: true,
  },
  'get /v1/logs/{log}/replies/{id}': {
    id: 'getReply',
    tag: 'Transactions',
    schema: ref('CommandReply'),
    problems: [...READ, 'reply/pending', 'reply/no-service', 'reply/not-kept', 'reply/unusable'],
  },
  'post /v1/logs/{log}/query': {
    id: 'queryService',
    tag: 'Reads',
    schema: ref('CommandReply'),
    problems: [...READ, 'api/too-large', 'identity/not-authorized', 'reply/pending', 'reply/no-service'],
    body: { ...ENCODED, description: "Up to 32 KiB for the service's `query`" },
  },
  'get /v1/state/{key}': {
    id: 'getState',
    tag: 'Reads',
    schema: ref('ProvenValue'),
    problems: READ,
  },
  'get /v1/entries': {
    id: 'listEntries',
    tag: 'Reads',
    schema: ref('Entries'),
    problems: READ,
  },
  'post /v1/query/{contract}/{query}': {
    id: 'query',
    tag: 'Reads',
    schema: ref('QueryResult'),
    problems: [...READ, ...CALL, 'runtime/unknown-query', 'runtime/answer-too-large', 'read/overtaken'],
    body: ARGUMENTS,
  },
  'get /v1/blocks/{height}': {
    id: 'getBlock',
    tag: 'Reads',
    schema: ref('BlockSummary'),
    problems: [...READ, 'block/unknown', 'block/pruned'],
    kept: true,
  },
  'get /v1/blocks/{height}/receipts': {
    id: 'getBlockReceipts',
    tag: 'Reads',
    schema: ref('BlockPage'),
    problems: [...READ, 'block/unknown', 'block/pruned'],
    kept: true,
  },
  'get /v1/chains/{id}': {
    id: 'getChainPage',
    tag: 'Reads',
    schema: ref('ChainPage'),
    problems: [...READ, 'transaction/unknown', 'transaction/not-held'],
  },
  'get /v1/events': {
    id: 'getEvents',
    tag: 'Reads',
    schema: { ...text, description: 'The data of a `block` event matches the schema `BlockEvent`.' },
    type: 'text/event-stream',
    problems: ['api/unauthorized', 'replica/busy'],
  },
  'get /v1/contracts': { id: 'getContracts', tag: 'Network', schema: ref('Description') },
  'get /v1/genesis': { id: 'getGenesis', tag: 'Network', schema: ref('Genesis') },
  'get /v1/views': { id: 'getViews', tag: 'Network', schema: ref('ViewLinks') },
  'get /v1/evidence': {
    id: 'getEvidence',
    tag: 'Network',
    schema: ref('EvidenceList'),
    problems: ['api/unauthorized'],
  },
  'get /v1/status': { id: 'getStatus', tag: 'Operation', schema: ref('NodeStatus') },
  'get /v1/snapshots': { id: 'getSnapshots', tag: 'Operation', schema: ref('Snapshots') },
  'get /v1/health': {
    id: 'getHealth',
    tag: 'Operation',
    schema: ref('Health'),
    also: { 503: 'The replica is not running, is far behind, or sees too few voting replicas' },
  },
  'get /v1/live': {
    id: 'getLive',
    tag: 'Operation',
    schema: ref('Liveness'),
    also: { 503: 'The replica has halted' },
  },
  'get /v1/ready': {
    id: 'getReady',
    tag: 'Operation',
    schema: ref('Readiness'),
    also: { 503: 'The replica cannot serve clients now' },
  },
  'get /metrics': { id: 'getMetrics', tag: 'Operation', schema: text, type: 'text/plain' },
}

const EVERYWHERE = ['api/invalid-request', 'api/too-many-requests', 'api/internal']

/** Adds operation ids, responses and errors to the OpenAPI document generated from the routes. */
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
    components: { ...document.components, ...COMPONENTS, schemas: { ...SCHEMAS, ...REQUEST_SCHEMAS } },
  }
}

function answerOf(route: string): Answer {
  const answer = ANSWERS[route]
  if (answer === undefined) throw new Error(`the answers of ${route} are not described`)
  return answer
}
