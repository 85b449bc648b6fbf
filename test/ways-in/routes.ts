import { offline, PAST, REPLICA, reading, submitting, type Way } from './way.ts'

/** Every route of a replica, as its name in the OpenAPI document, and the path and body of a request. */
export const ROUTES: readonly Way[] = [
  reading('GET /v1/state/{key} /v1/state/identity%2Forganizations%2Fmaker'),
  reading('GET /v1/entries /v1/entries?prefix=identity/organizations/'),
  reading('POST /v1/query/{contract}/{query} /v1/query/governance/view {}'),
  reading('GET /v1/blocks/{height} /v1/blocks/$HEIGHT', PAST),
  reading('GET /v1/blocks/{height}/receipts /v1/blocks/$HEIGHT/receipts', PAST),
  reading(
    'GET /v1/chains/{id} /v1/chains/$TRANSACTION?event=logbook/recorded&field=subject&value=scale&place=inSubject',
    PAST,
  ),
  reading('GET /v1/events /v1/events?from=$HEIGHT', PAST),
  reading('GET /v1/transactions/{id} /v1/transactions/$TRANSACTION', PAST),
  reading('GET /v1/transactions/{id}/content /v1/transactions/$TRANSACTION/content', PAST),
  reading('GET /v1/genesis /v1/genesis', PAST),
  reading('GET /v1/blocks/{height} /v1/blocks/latest', REPLICA),
  reading('GET /v1/contracts /v1/contracts', REPLICA),
  reading('GET /v1/views /v1/views', REPLICA),
  reading('GET /v1/status /v1/status', REPLICA),
  reading('GET /v1/health /v1/health', REPLICA),
  reading('GET /v1/ready /v1/ready', REPLICA),
  offline('GET /v1/live /v1/live'),
  offline('GET /v1/evidence /v1/evidence'),
  offline('GET /v1/snapshots /v1/snapshots'),
  offline('GET /metrics /metrics'),
  submitting(
    'POST /v1/calls/{contract}/{method} /v1/calls/logbook/append {"category":"note","subject":"s-#","payload":"x"}',
  ),
  submitting('POST /v1/transactions /v1/transactions $BYTES'),
  submitting('POST /v1/transactions/batch /v1/transactions/batch {"transactions":["$BASE64"]}'),
  submitting('POST /v1/attestations/{system}/{version}', {
    leftOut: 'its request is signed. `measure run` and both SDKs drive it',
  }),
  reading('POST /v1/logs/{log}/query', { leftOut: 'it needs an embedded service to answer' }),
  reading('GET /v1/logs/{log}/replies/{id}', {
    leftOut: 'it needs an embedded service, and returns only what follows from a final block',
  }),
]

const OWN_ARCHIVE = { leftOut: "it uses the gateway's own archive. `etalon gateway` covers how that reaches replicas" }

const READ_FROM_GATEWAY = [
  ...['/v1/instruments/{instrument}/records', '/v1/instruments/{instrument}/series'],
  ...['/v1/instruments/{instrument}/records/{counter}', '/v1/instruments/{instrument}/records/{counter}/proof'],
  ...['/v1/records/{id}', '/v1/records/{id}/proof', '/v1/health', '/metrics'],
].map((path) => `GET ${path}`)

const SUBMIT_TO_GATEWAY = [
  ...['/v1/records', '/v1/instruments/{instrument}/records', '/v1/closings', '/v1/archive'],
  ...['/v1/aside/retry', '/v1/aside/{number}/retry'],
].map((path) => `POST ${path}`)

const LOCAL_TO_GATEWAY = [
  ...['GET /v1/erasures', 'DELETE /v1/instruments/{instrument}/records', 'GET /v1/findings', 'DELETE /v1/findings'],
  ...['GET /v1/holds', 'PUT /v1/instruments/{instrument}/holds', 'DELETE /v1/instruments/{instrument}/holds'],
  ...['GET /v1/aside', 'DELETE /v1/aside', 'GET /v1/aside/{number}', 'DELETE /v1/aside/{number}'],
]

export const GATEWAY_ROUTES: readonly Way[] = [
  ...READ_FROM_GATEWAY.map((line) => reading(line, OWN_ARCHIVE)),
  ...SUBMIT_TO_GATEWAY.map((line) => submitting(line, OWN_ARCHIVE)),
  ...LOCAL_TO_GATEWAY.map((line) => offline(line, OWN_ARCHIVE)),
]
