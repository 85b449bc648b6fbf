// Generates docs/reference/http-api.md and metrics.md from the routes and metrics of a replica.
import fastify from 'fastify'
import { FEED_METRICS } from '../dist/src/apps/export/feed/metrics.js'
import { GATEWAY_METRICS } from '../dist/src/apps/gateway/metrics.js'
import { TIMESTAMP_METRICS } from '../dist/src/apps/timestamp/metrics.js'
import { metricsOf } from '../dist/src/node/api/metrics.js'
import { registerRoutes } from '../dist/src/node/api/routes.js'

const HTTP_HEADER = `# HTTP API

Each replica serves this API at \`api.host\` and \`api.port\` of its [configuration](configuration.md). \`GET /openapi.json\` returns the full description
with all schemas. Clients in JavaScript should use \`etalon/client\`, which encodes transactions and verifies proofs ([write a client](../how-to/write-a-client.md)).

- An error has the content type \`application/problem+json\` and a stable \`code\` ([errors](errors.md)). [Rules for clients](clients.md) says which may be retried.
- \`authorization: Bearer TOKEN\` identifies a client that the replica vouches for. Signed transactions need no token.
- The content of a transaction may name people. Members read it with a signature: \`authorization: Etalon key=PUBLICKEY, type=ed25519, until=MS, signature=HEX\`. It signs \`etalon/read/1\`, a zero byte, the 32 bytes of the network id, and the text \`MS PATH\`. The time is that of the network (\`timeMs\` of the status), and the path is percent-encoded and includes the query.
- [Reads](../explanation/reads.md) explains who vouches for the answer of each route.
- \`/v1/channel\` is a WebSocket that carries many transactions at a time. \`etalon/client\` uses it through \`Channel\`.
- \`/v1/events\` sends an event \`block\` for each final block. A listener that sends the last id as \`Last-Event-ID\`, as browsers do, resumes after it. With \`contract\`, only blocks with events of that contract are sent. Ids without data come in between, so that a listener need not resume at its last match.

Any HTTP client can submit a call as JSON. While \`npm start\` runs:

\`\`\`
curl http://127.0.0.1:8001/v1/calls/logbook/append \\
  -H "authorization: Bearer $(cat .etalon/up/nmi/client.token)" -H 'content-type: application/json' \\
  -d '{"category":"note","subject":"first","payload":"hello"}'
\`\`\`

The answer is the receipt with its proof; \`etalon verify\` checks it. The replica vouches for the client, so this works only at the replica of its
own organization. To retry safely, send an \`Idempotency-Key\` and \`validUntil\`, and repeat both: the network executes equal requests once.

`

const METRICS_HEADER = `# Metrics

\`GET /metrics\` returns these metrics in the format of Prometheus, together with the default metrics of the process, such as
\`etalon_process_cpu_seconds_total\` and \`etalon_nodejs_eventloop_lag_p99_seconds\`. [Monitor a replica](../how-to/monitor.md) explains what to alert on.

`

const GATEWAY_HEADER = `
## Gateway

[A gateway](../how-to/run-a-gateway.md) serves these at its own \`GET /metrics\`, also with the default metrics of the process.

`

const FEED_HEADER = `
## Feed

[\`etalon feed --metrics-port PORT\`](../how-to/query-with-sql.md) serves these, also with the default metrics of the process.

`

const TIMESTAMP_HEADER = `
## Time stamps

[\`etalon timestamp --metrics-port PORT\`](../how-to/prove-the-age.md) serves these, also with the default metrics of the process.

`

/** Routes and metrics use the modules of a replica only when they are called. */
const NO_MODULES = {}

export async function httpApiPage() {
  const app = fastify()
  await registerRoutes(app, { metrics: metricsOf(NO_MODULES) })
  await app.ready()
  const { paths } = app.swagger()
  await app.close()
  const rows = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, { summary, parameters = [] }]) => {
      const described = parameters.filter(({ description }) => description !== undefined)
      const names = described.map(({ name, description }) => `\`${name}\`: ${description}`)
      return `| \`${method.toUpperCase()} ${path.replace('{*}', '{key}')}\` | ${summary} | ${names.join('<br>')} |`
    }),
  )
  return `${HTTP_HEADER}| route | what it does | parameters |\n|---|---|---|\n${rows.sort().join('\n')}\n`
}

export async function metricsPage() {
  const rows = metricsOf(NO_MODULES)
    .registry.getMetricsAsArray()
    .map((metric) => `| \`${metric.name}\` | ${metric.constructor.name.toLowerCase()} | ${metric.help} |`)
  const rowOf = ({ name, help, label }) => {
    const type = name.endsWith('_total') ? 'counter' : 'gauge'
    return `| \`${name}\` | ${type} | ${help}${label === undefined ? '' : ` By \`${label}\`.`} |`
  }
  const table = (lines) => `| metric | type | meaning |\n|---|---|---|\n${lines.join('\n')}\n`
  return `${METRICS_HEADER}${table(rows)}${GATEWAY_HEADER}${table(GATEWAY_METRICS.map(rowOf))}${FEED_HEADER}${table(FEED_METRICS.map(rowOf))}${TIMESTAMP_HEADER}${table(TIMESTAMP_METRICS.map(rowOf))}`
}
