// Generates docs/reference/http-api.md and metrics.md from the routes and metrics of a replica.
import fastify from 'fastify'
import { FEED_METRICS } from '../../dist/src/apps/export/feed/metrics.js'
import { GATEWAY_METRICS } from '../../dist/src/apps/gateway/metrics.js'
import { TIMESTAMP_METRICS } from '../../dist/src/apps/timestamp/metrics.js'
import { metricsOf } from '../../dist/src/node/api/metrics.js'
import { registerRoutes } from '../../dist/src/node/api/routes.js'

const HTTP_HEADER = `# HTTP API

Each replica serves this API at the \`api.host\` and \`api.port\` in its [configuration](configuration.md). \`GET /openapi.json\` returns the full description,
with the type and meaning of every response field. Later releases may add fields and values, so ignore those that you do not know. JavaScript clients should use \`etalon/client\`, which encodes transactions and verifies proofs ([write a client](../how-to/write-a-client.md)).

- Errors have the content type \`application/problem+json\` and a stable \`code\` ([errors](errors.md)). [Rules for clients](clients.md) says which may be retried.
- \`authorization: Bearer TOKEN\` identifies a client that the replica vouches for. A call beyond [the token's limits](configuration.md#token-limits) gets status 403 and \`identity/not-authorized\`. Signed transactions need no token.
- Transaction content may name people, so members sign requests for it: \`authorization: Etalon key=PUBLICKEY, type=ed25519, until=MS, signature=HEX\`. The signature covers \`etalon/read/1\`, a zero byte, the 32-byte network id, and the string \`MS PATH\`. MS is network time (\`timeMs\` in the status), and the path is percent-encoded and includes the query. A signature of the path \`/v1/blocks/*/receipts\` is valid for every block.
- [Reads](../explanation/reads.md) explains who vouches for each route's response.
- \`/v1/channel\` is a WebSocket that carries many transactions at a time. \`etalon/client\` uses it through \`Channel\`. A client that sets \`shared_paths\` gets one proof for each run of consecutive receipts.
- \`/v1/events\` sends a \`block\` event for each final block, whose data matches the schema \`BlockEvent\`. To resume, send the last id as \`Last-Event-ID\`, as browsers do. With \`contract\`, only blocks with that contract's events are sent. Ids without data are sent in between, so a listener need not resume from its last match.

Any HTTP client can submit a call as JSON. While \`npm start\` runs:

\`\`\`
curl http://127.0.0.1:8001/v1/calls/logbook/append \\
  -H "authorization: Bearer $(cat .etalon/up/nmi/client.token)" -H 'content-type: application/json' \\
  -d '{"category":"note","subject":"first","payload":"hello"}'
\`\`\`

The response is the receipt with its proof; \`etalon verify\` checks it. The replica vouches for the client, so this works only at its own organization's replica.
To [retry safely](../how-to/retry-safely.md), send an \`Idempotency-Key\` and \`validUntil\`, and repeat both. On this route, \`transaction/expired\` proves that the call never executed.

With \`minHeight\`, a request waits up to a few seconds for the replica to finalize that height. A replica that is behind or cut off [serves its state only on request](clients.md#stale-answers).

`

const METRICS_HEADER = `# Metrics

A replica's \`GET /metrics\` returns these metrics in Prometheus format. Every service on this page also has the default process metrics, such as
\`etalon_process_cpu_seconds_total\` and \`etalon_nodejs_eventloop_lag_p99_seconds\`. [Monitor a replica](../how-to/monitor.md) explains what to alert on.

Names that end in \`_total\` are counters. The others are gauges, unless marked otherwise.

`

const GATEWAY_HEADER = `
## Gateway

[A gateway](../how-to/run-a-gateway.md) serves these at its own \`GET /metrics\`.

`

const FEED_HEADER = `
## Feed

[\`etalon feed --metrics-port PORT\`](../how-to/query-with-sql.md) serves these.

`

const TIMESTAMP_HEADER = `
## Time stamps

[\`etalon timestamp --metrics-port PORT\`](../how-to/prove-the-age.md) serves these.

`

/** Routes and metrics use the modules of a replica only when they are called. */
const NO_MODULES = {}

/** Descriptions that only repeat the route's path. */
const OBVIOUS_PARAMETERS = ['block height', 'transaction id']

export async function httpApiPage() {
  const app = fastify()
  await registerRoutes(app, { metrics: metricsOf(NO_MODULES) })
  await app.ready()
  const { paths } = app.swagger()
  await app.close()
  const rows = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, { summary, parameters = [] }]) => {
      const names = parameters
        .filter(({ description }) => description !== undefined && !OBVIOUS_PARAMETERS.includes(description))
        .map(({ name, description }) => (name === 'minHeight' ? '`minHeight`' : `\`${name}\`: ${description}`))
      return `| \`${method.toUpperCase()} ${path.replace('{*}', '{key}')}\` | ${summary} | ${names.join('<br>')} |`
    }),
  )
  return `${HTTP_HEADER}| route | what it does | parameters |\n|---|---|---|\n${rows.sort().join('\n')}\n`
}

function metricRow({ name, help, label, type }) {
  const implied = name.endsWith('_total') ? 'counter' : 'gauge'
  const mark = type === undefined || type === implied ? '' : ` (${type})`
  return `| \`${name}\`${mark} | ${help}${label === undefined ? '' : ` By \`${label}\`.`} |`
}

export async function metricsPage() {
  const ofReplica = metricsOf(NO_MODULES)
    .registry.getMetricsAsArray()
    .map((metric) => ({ name: metric.name, help: metric.help, type: metric.constructor.name.toLowerCase() }))
  return [
    [METRICS_HEADER, ofReplica],
    [GATEWAY_HEADER, GATEWAY_METRICS],
    [FEED_HEADER, FEED_METRICS],
    [TIMESTAMP_HEADER, TIMESTAMP_METRICS],
  ]
    .map(([header, metrics]) => `${header}| metric | meaning |\n|---|---|\n${metrics.map(metricRow).join('\n')}\n`)
    .join('')
}
