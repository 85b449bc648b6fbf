import {
  type Answer,
  COMPONENTS,
  count,
  described,
  flag,
  hash,
  headOf,
  type Json,
  listOf,
  type Operation,
  object,
  type Schema,
  text,
} from '../../../node/api/index.ts'
import { FINDING_CODES } from '../store/rows.ts'

/**
 * The OpenAPI description of a gateway's routes. It is not used to validate requests or responses at run time, so only
 * the tests keep it in step with the routes.
 */

const TAGS = {
  Records: 'Deliver records, and read them with their proofs',
  Archive: 'Closings, series, erasures and holds',
  Operation: "State of this gateway, and what needs its operator's attention",
} as const

interface Route extends Answer<keyof typeof TAGS> {
  readonly summary: string
  /** The required (`needs`) and optional (`takes`) query parameters. */
  readonly needs?: readonly Parameter[]
  readonly takes?: readonly Parameter[]
}

const TIME = 'ISO 8601 with a zone, or milliseconds since 1970'
const PARAMETERS = {
  instrument: 'Id of an instrument',
  id: 'Id of a record',
  counter: 'Counter of a record',
  number: 'Number of an entry that was set aside',
  from: `Start of the period: ${TIME}`,
  to: `End of the period (exclusive): ${TIME}`,
  wait: 'With `false`, the answer is 202 as soon as the body is stored',
  key: 'Filters by key number',
  stream: 'Filters by counter stream',
  user: 'Shows the records with this user id, and hides others',
  counters: 'Shows the records with these counters, separated by commas, and hides others',
  replace: 'Number of the archive that ends',
  code: 'Selects by the code',
  after: 'The `after` of the previous page',
} as const
type Parameter = keyof typeof PARAMETERS

const orNull = (schema: Schema): Schema => ({ ...schema, type: [schema.type, 'null'] })
const mapOf = (values: Schema): Schema => ({ type: 'object', additionalProperties: values })
const time: Schema = { type: 'string', format: 'date-time' }
const file = (format: string): Schema => ({ ...mapOf({}), description: `${format}; see docs/reference/proofs.md` })

const known: Schema = { const: false, description: 'Present only if the gateway does not know the instrument' }
const place = { instrument: text, key: count, stream: text }
const facts = {
  id: text,
  ...place,
  counter: orNull(count),
  time: orNull(time),
  source: text,
  received: time,
  record: { ...mapOf({}), description: 'The signed record; see docs/reference/formats.md' },
}
const anchored = object({ transaction: hash, height: count, time, index: orNull(count) })
const record = object({ ...facts, anchored: orNull(anchored) })
const outcome = object(
  { outcome: { enum: ['accepted', 'duplicate', 'set-aside'] } },
  { id: text, findings: listOf(text), erased: flag, number: count, code: text, detail: text },
)
const period = { instrument: text, from: time, to: time }
const closing = object({
  archive: orNull(count),
  closing: count,
  root: hash,
  records: count,
  chains: count,
  height: orNull(count),
  time: orNull(time),
})
const finding = object({ code: text, ...place, counter: count, count, time, found: time })
const entry = { number: count, code: text, detail: text, source: text, instrument: orNull(text), received: time }
const counted = object({ count })

const PERIOD = ['from', 'to'] as const
const NOT_FOUND = ['gateway/not-found']
const NOT_CLOSED = ['gateway/not-closed', 'gateway/other-archive', 'gateway/archive-behind']
const EVERYWHERE = [
  'gateway/invalid-request',
  'gateway/unauthorized',
  'gateway/busy',
  'gateway/database-away',
  'gateway/database-refused',
  'gateway/store-failed',
  'api/internal',
]

const delivery: Omit<Route, 'id' | 'summary'> = {
  tag: 'Records',
  takes: ['wait'],
  body: {
    description: 'A record or a container of records, with any content type; see docs/reference/formats.md',
    required: true,
    content: { '*/*': { schema: { type: 'string', format: 'binary' } } },
  },
  schema: object({ records: listOf(outcome) }),
  accepted: object({ records: { type: 'null' } }),
  problems: ['api/too-large'],
}

const ROUTES: Readonly<Record<string, Route>> = {
  'post /v1/records': { id: 'deliver', summary: 'Takes records', ...delivery },
  'post /v1/instruments/{instrument}/records': {
    id: 'deliverFor',
    summary: 'Takes records of one instrument',
    ...delivery,
  },
  'get /v1/records/{id}': {
    id: 'getRecord',
    tag: 'Records',
    summary: 'Returns a record',
    schema: record,
    problems: NOT_FOUND,
  },
  'get /v1/records/{id}/proof': {
    id: 'getProof',
    tag: 'Records',
    summary: 'Returns the proof of a record',
    schema: file('A proof file'),
    problems: [...NOT_FOUND, 'gateway/not-anchored'],
  },
  'get /v1/instruments/{instrument}/records': {
    id: 'listRecords',
    tag: 'Records',
    summary: 'Lists records by their time; `next` is the `from` of the next page',
    takes: PERIOD,
    schema: object({ records: listOf(object({ ...facts, closed: flag })), next: orNull(time) }, { known }),
  },
  'get /v1/instruments/{instrument}/records/{counter}': {
    id: 'getRecordsByCounter',
    tag: 'Records',
    summary: 'Returns the records with a counter',
    takes: ['key', 'stream'],
    schema: object({ records: listOf(record) }, { known }),
  },
  'get /v1/instruments/{instrument}/records/{counter}/proof': {
    id: 'getProofByCounter',
    tag: 'Records',
    summary: 'Returns the proof of the record with a counter',
    takes: ['key', 'stream'],
    schema: file('A proof file'),
    problems: [...NOT_FOUND, 'gateway/not-anchored', 'gateway/ambiguous'],
  },
  'post /v1/closings': {
    id: 'close',
    tag: 'Archive',
    summary: 'Closes the archive, and waits until that is final',
    schema: closing,
    problems: NOT_CLOSED,
  },
  'post /v1/archive': {
    id: 'replaceArchive',
    tag: 'Archive',
    summary: "Ends the organization's archive, and opens the next one",
    needs: ['replace'],
    schema: object({ archive: count }),
    problems: NOT_CLOSED,
  },
  'get /v1/instruments/{instrument}/series': {
    id: 'getSeries',
    tag: 'Archive',
    summary: 'Returns the series of a period',
    needs: PERIOD,
    takes: ['user', 'counters'],
    schema: file('A series'),
    problems: [...NOT_FOUND, 'gateway/not-closed', 'proof/too-large'],
  },
  'delete /v1/instruments/{instrument}/records': {
    id: 'erase',
    tag: 'Archive',
    summary: 'Permanently erases the records of a period',
    needs: PERIOD,
    schema: object({ ...period, records: count, onLedger: count, aside: count, outside: count, unread: count }),
    problems: [...NOT_FOUND, 'gateway/held'],
  },
  'get /v1/erasures': {
    id: 'listErasures',
    tag: 'Archive',
    summary: 'Lists the erased periods',
    takes: ['after'],
    schema: object({ erasures: listOf(object(period)), after: orNull(text) }),
  },
  'get /v1/holds': {
    id: 'listHolds',
    tag: 'Archive',
    summary: 'Lists the held periods',
    schema: object({ holds: listOf(object(period)) }),
  },
  'put /v1/instruments/{instrument}/holds': {
    id: 'hold',
    tag: 'Archive',
    summary: 'Protects a period from deletion and erasure',
    needs: PERIOD,
    schema: object({ ...period, deletedUntil: orNull(time) }),
    problems: NOT_FOUND,
  },
  'delete /v1/instruments/{instrument}/holds': {
    id: 'release',
    tag: 'Archive',
    summary: 'Releases the hold with exactly this period',
    needs: PERIOD,
    schema: object(period),
    problems: NOT_FOUND,
  },
  'get /v1/findings': {
    id: 'listFindings',
    tag: 'Operation',
    summary: 'Lists conflicts, gaps and decreases',
    takes: ['instrument', 'code', 'after'],
    schema: object({ findings: listOf(finding), after: orNull(text) }),
  },
  'delete /v1/findings': {
    id: 'dismissFindings',
    tag: 'Operation',
    summary: 'Dismisses findings',
    takes: ['instrument', 'code', 'after'],
    schema: counted,
  },
  'get /v1/aside': {
    id: 'listAside',
    tag: 'Operation',
    summary: 'Lists what was set aside',
    takes: ['code', 'after'],
    schema: object({ entries: listOf(object(entry)), after: orNull(count) }),
  },
  'post /v1/aside/retry': {
    id: 'retryAside',
    tag: 'Operation',
    summary: 'Retries what was set aside',
    takes: ['code', 'after'],
    schema: counted,
  },
  'delete /v1/aside': {
    id: 'discardAside',
    tag: 'Operation',
    summary: 'Discards what was set aside',
    takes: ['code', 'after'],
    schema: counted,
  },
  'get /v1/aside/{number}': {
    id: 'getEntry',
    tag: 'Operation',
    summary: 'Returns an entry that was set aside, with its content',
    schema: object({ ...entry, text }),
    problems: NOT_FOUND,
  },
  'post /v1/aside/{number}/retry': {
    id: 'retryEntry',
    tag: 'Operation',
    summary: 'Retries one entry',
    schema: counted,
    problems: NOT_FOUND,
  },
  'delete /v1/aside/{number}': {
    id: 'discardEntry',
    tag: 'Operation',
    summary: 'Discards one entry',
    schema: counted,
    problems: NOT_FOUND,
  },
  'get /v1/health': {
    id: 'getHealth',
    tag: 'Operation',
    summary: 'Returns problems, warnings and counts; it needs no token',
    schema: object({
      healthy: flag,
      problems: mapOf(text),
      warnings: mapOf(text),
      backlog: count,
      waitingFiles: count,
      aside: count,
      instruments: count,
      findings: object(Object.fromEntries(FINDING_CODES.map((code) => [code, count]))),
      closing: orNull(closing),
      leader: flag,
      members: count,
    }),
    also: { 503: 'The gateway has a problem' },
  },
  'get /metrics': {
    id: 'getMetrics',
    tag: 'Operation',
    summary: 'Returns metrics in the Prometheus text format',
    schema: text,
    type: 'text/plain',
  },
}

/** Returns the OpenAPI document of a gateway. */
export function openApiDocument(): Json {
  const paths: Record<string, Record<string, Operation>> = {}
  for (const [name, route] of Object.entries(ROUTES)) {
    const [method = '', path = ''] = name.split(' ')
    const operation = { summary: route.summary, parameters: parametersOf(path, route) }
    paths[path] = { ...paths[path], [method]: described(operation, route, EVERYWHERE) }
  }
  const tags = Object.entries(TAGS).map(([name, description]) => ({ name, description }))
  return { ...headOf('etalon gateway', 'See docs/how-to/run-a-gateway.md.'), tags, paths, components: COMPONENTS }
}

function parametersOf(path: string, { needs = [], takes = [] }: Route): readonly Json[] {
  const inPath = (path.match(/(?<={)\w+/g) ?? []) as Parameter[]
  return [...inPath, ...needs, ...takes].map((name) => ({
    name,
    in: inPath.includes(name) ? 'path' : 'query',
    required: !takes.includes(name),
    description: PARAMETERS[name],
    schema: text,
  }))
}
