import { resolve } from 'node:path'
import {
  GATEWAY_KEY_BYTES_MAX,
  type GatewayOptions,
  isDatabase,
  ownTokenPath,
  startGateway,
  TokenFile,
  Topics,
  USUAL_WORKERS,
  usualWorkers,
} from '../../../apps/gateway/index.ts'
import { resizeKeyCache } from '../../../base/crypto/native.ts'
import { defined } from '../../../base/defined.ts'
import { DAY_MS } from '../../../base/units.ts'
import { BATCH_RECORDS_MAX } from '../../../contracts/pki/model.ts'
import { readSecretText } from '../../../node/keys/index.ts'
import { createLogger, guardStandardStreams } from '../../../node/monitoring/index.ts'
import { isLoopback } from '../../../platform/loopback.ts'
import { readTextFile } from '../../../platform/whole-file.ts'
import { collect, type OptionsOf, submittingAs } from '../../command.ts'
import { PUBLISH_PERSONAL_DATA } from '../../options/personal-data.ts'
import { EXIT, printJson, readDuration, readInteger, say, sayError, usage, wholeNumber } from '../../output.ts'
import { handleSignals } from '../../signals.ts'
import { signerFailed } from '../../submit/external-signer.ts'
import { submittingClient } from '../../submit/submit-call.ts'
import { addressOf, SCHEMA_OPTION, warnOfDamagedBackup } from './data.ts'

/** A umask that makes new files accessible only to their owner. */
const OWNER_ONLY = 0o077
const DEFAULT_WAIT = { batch: '10s', single: '2s' } as const

const declared = submittingAs('gateway')
  // Not declared with `requiredOption`, because the subcommands would then require it too.
  .option(
    '--data <dir>',
    'folder that holds the records and their proofs, or postgres://USER@HOST/DATABASE to share them with other gateways (required)',
  )
  .option(...SCHEMA_OPTION)
  .option(
    '--workers <n>',
    `threads that check records (default: one per core, up to ${USUAL_WORKERS} and as memory allows; 0 on a single core)`,
  )
  .option('--single', 'anchor each record in its own transaction instead of batching, unless it names a user')
  .option(...PUBLISH_PERSONAL_DATA)
  .option('--batch-size <n>', 'maximum records per batch', '10000')
  .option('--wait <duration>', 'how long a record waits for its batch to fill (default: 10s; 2s with --single)')
  .option('--backlog <n>', 'backlog size at which the inputs stop accepting records', '1000000')
  .option('--keep <duration>', 'delete records and their proofs at this age, such as 400d (default, and 0d: never)')
  .option('--close-every <duration>', 'time between closings, at most 1d; 0d: only on request', '1d')
  .option('--salvage', 'if a log or a table in the data folder is damaged, continue with every intact record')
  .option('--folder <dir>', 'ingest files that appear in this folder')
  .optionsGroup('HTTP options:')
  .option('--host <address>', 'address to listen on; anything but loopback requires --operator-token-file', '127.0.0.1')
  .option('--port <port>', 'port to listen on', '8100')
  .option(
    '--operator-token-file <file>',
    'file with the bearer tokens that requests must send, one per line; required with PostgreSQL (default: operator.token in the data folder, which local deliveries do not need)',
  )
  .option('--sender-token-file <file>', 'file with further tokens, which can only deliver records')
  .option('--reader-token-file <file>', 'file with further tokens, which can only read, as for monitoring or billing')
  .option('--access-log <file>', 'append one JSON line per request to this file')
  .option(
    '--trusted-proxy <address>',
    'address or range of a reverse proxy whose X-Forwarded-For names the client in the logs, may be repeated',
    collect,
  )
  .option('--tls-certificate <file>', 'serve HTTPS with this certificate (PEM)')
  .option('--tls-key <file>', 'private key of that certificate (PEM)')
  .optionsGroup('MQTT options:')
  .option('--mqtt <url>', 'subscribe to this broker: mqtt://HOST:PORT, or mqtts:// for TLS')
  .option('--topic <filter>', 'topic filter, may be repeated; a level {instrument} names the instrument', collect)
  .option(
    '--mqtt-client-id <id>',
    'MQTT client id (default: the id saved in the data folder; a new folder derives it from the topics)',
  )
  .option('--mqtt-version <version>', 'MQTT version: 5 or 3.1.1 (default: 5)')
  .option('--mqtt-user <name>', 'MQTT user name')
  .option('--mqtt-password-file <file>', "file with that user's password")
  .option('--mqtt-ca <file>', "CA certificates for verifying the broker (default: Node's)")
  .option('--mqtt-certificate <file>', 'client certificate for the broker (PEM)')
  .option('--mqtt-key <file>', 'private key of that certificate (PEM)')
  .optionsGroup('')

type Options = OptionsOf<typeof declared>

/** Runs a gateway until it is stopped. */
export const run = declared
  .addHelpText('after', '\ndocs/how-to/run-a-gateway.md describes the inputs, the routes and the guarantees.')
  .action(async (options) => {
    const own = gatewayOptions(options)
    const { client, submitter, urls } = submittingClient(options)
    const distinct = new Set(urls.map((url) => url.replace(/\/+$/, '')))
    const network = { client, organization: submitter.identity.organization, urls: [...distinct], signerFailed }
    const whenStopped = handleSignals()
    resizeKeyCache(GATEWAY_KEY_BYTES_MAX)
    // Set the umask, because LevelDB has no option for the permissions of its files.
    const mask = process.umask(OWNER_ONLY)
    const running = await startGateway(own, network, createLogger('info')).catch((error: unknown) => {
      process.umask(mask)
      throw error
    })
    guardStandardStreams()
    const stopped = whenStopped()
    const { url } = running
    const operatorTokenFile = options.operatorTokenFile ?? ownTokenPath(own.data)
    if (options.json === true) printJson({ kind: 'started', url, mode: own.mode, operatorTokenFile, pid: process.pid })
    else {
      say(`gateway at ${url}, anchoring ${own.mode === 'batch' ? 'in batches' : 'single records'}`)
      say(`its operator token is in ${operatorTokenFile}`)
    }
    const failure = await Promise.race([stopped, running.failed])
    if (failure !== undefined) sayError(failure)
    await running.stop()
    // The store is closed by now. Exit explicitly, so that requests to unresponsive replicas do not keep the process
    // alive.
    process.exit(failure === undefined ? EXIT.ok : EXIT.failed)
  })

function gatewayOptions(options: Options): GatewayOptions {
  const { data, folder, keep } = options
  if (data === undefined) throw usage("required option '--data <dir>' not specified", "Pass the gateway's data folder.")
  warnOfDamagedBackup(data)
  const mode = options.single === true ? 'single' : 'batch'
  return {
    data,
    schema: addressOf({ ...options, data })?.schema,
    workers: wholeNumber('--workers', options.workers, 0, 64) ?? usualWorkers(),
    mode,
    publishPersonalData: options.publishPersonalData,
    salvage: options.salvage,
    batchSize: readInteger('--batch-size', options.batchSize, 1, BATCH_RECORDS_MAX),
    waitMs: readDuration(options.wait ?? DEFAULT_WAIT[mode]),
    backlogMax: readInteger('--backlog', options.backlog, 1, Number.MAX_SAFE_INTEGER),
    keepMs: keep === undefined ? undefined : readDuration(keep),
    closeEveryMs: closingInterval(options.closeEvery),
    folder: folder === undefined ? undefined : { path: ownFolder(folder, data) },
    mqtt: mqttOptions(options),
    http: httpOptions(options, data),
  }
}

function closingInterval(text: string): number {
  const ms = readDuration(text)
  if (ms === 0 || (ms >= 1_000 && ms <= DAY_MS)) return ms
  throw usage(`invalid --close-every "${text}"`, 'Use a time from 1s to 1d, or 0d to close only on request.')
}

/** Rejects a `--folder` that is the gateway's own storage, because the gateway moves the files that it ingests. */
function ownFolder(folder: string, data: string): string {
  if (![resolve(data), resolve(data, 'store')].includes(resolve(folder))) return folder
  throw usage("--folder is the gateway's own storage folder", 'Use a folder that holds only incoming records.')
}

function httpOptions(options: Options, data: string): GatewayOptions['http'] {
  const { host, operatorTokenFile, senderTokenFile, tlsCertificate: certificate, tlsKey: key } = options
  if (operatorTokenFile === undefined) {
    if (senderTokenFile !== undefined) throw needsToken('--sender-token-file')
    if (!isLoopback(host)) throw needsToken(`--host ${host}`)
    if (isDatabase(data)) throw needsToken('a gateway with PostgreSQL')
  }
  demandBoth('--tls-certificate', certificate, '--tls-key', key)
  const open = (path: string): TokenFile => new TokenFile(path)
  return {
    host,
    port: readInteger('--port', options.port, 0, 65_535),
    tokens:
      operatorTokenFile === undefined
        ? 'own'
        : { operator: open(operatorTokenFile), sender: optional(senderTokenFile, open) },
    readerTokens: optional(options.readerTokenFile, open),
    accessLog: options.accessLog,
    trustedProxies: options.trustedProxy,
    tls: certificate === undefined || key === undefined ? undefined : { certificate, key },
  }
}

const needsToken = (what: string): Error =>
  usage(
    `${what} needs --operator-token-file`,
    'Create that file with `etalon keys token --out FILE`, and give the token to the programs that call the gateway.',
  )

function mqttOptions(options: Options): GatewayOptions['mqtt'] {
  const { mqtt: url, topic, mqttUser, mqttPasswordFile, mqttCa, mqttCertificate, mqttKey, mqttVersion = '5' } = options
  demandBoth('--mqtt', url, '--topic', topic)
  if (url === undefined || topic === undefined) {
    if (!Object.keys(options).some((name) => name.startsWith('mqtt'))) return undefined
    throw usage('an MQTT option was given without a broker', 'Add --mqtt and --topic.')
  }
  const { protocol, hostname, username, password } = URL.canParse(url) ? new URL(url) : ({} as Partial<URL>)
  if (username || password) {
    throw usage('--mqtt contains credentials, which other users can see', 'Use --mqtt-user and --mqtt-password-file.')
  }
  if (!hostname || (protocol !== 'mqtt:' && protocol !== 'mqtts:')) {
    throw usage('--mqtt is not a valid broker URL', 'Write it like mqtt://127.0.0.1:1883, or mqtts:// for TLS.')
  }
  if (protocol === 'mqtt:' && (mqttCa ?? mqttCertificate) !== undefined) {
    throw usage('MQTT certificates require TLS', 'Write the address with mqtts://.')
  }
  if (!['5', '3.1.1'].includes(mqttVersion)) throw usage(`invalid --mqtt-version "${mqttVersion}"`, 'Use 5 or 3.1.1.')
  demandBoth('--mqtt-certificate', mqttCertificate, '--mqtt-key', mqttKey)
  if (mqttPasswordFile !== undefined) demandBoth('--mqtt-user', mqttUser, '--mqtt-password-file', mqttPasswordFile)
  return {
    url,
    topics: new Topics(topic),
    protocolVersion: mqttVersion === '5' ? 5 : 4,
    ...defined({
      clientId: options.mqttClientId,
      username: mqttUser,
      password: optional(mqttPasswordFile, readSecretText)?.replace(/[\r\n]+$/, ''),
      ca: optional(mqttCa, readTextFile),
      cert: optional(mqttCertificate, readTextFile),
      key: optional(mqttKey, readSecretText),
    }),
  }
}

const optional = <T>(path: string | undefined, read: (path: string) => T): T | undefined =>
  path === undefined ? undefined : read(path)

function demandBoth(one: string, first: unknown, other: string, second: unknown): void {
  if ((first === undefined) === (second === undefined)) return
  const [given, missing] = first === undefined ? [other, one] : [one, other]
  throw usage(`${given} needs ${missing}`, `Add ${missing}.`)
}
