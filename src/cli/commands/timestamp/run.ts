import {
  Authority,
  healthOf,
  Stamper,
  type StamperOptions,
  StampFolder,
  TIMESTAMP_METRICS,
} from '../../../apps/timestamp/index.ts'
import { type TrustStore, trustStoreOf } from '../../../apps/x509/index.ts'
import { timeText } from '../../../base/time-text.ts'
import { createLogger, guardStandardStreams, registryOfFamilies } from '../../../node/monitoring/index.ts'
import { refuseFormat2 } from '../../../protocol/codec/format-2.ts'
import { collect, command, reading } from '../../command.ts'
import { blockReaderOf } from '../../connect/read-policy.ts'
import { readTrustFiles } from '../../files/certificate-files.ts'
import { serveMetrics } from '../../metrics-server.ts'
import { genesisOf } from '../../network.ts'
import {
  EXIT,
  errorDocument,
  failUnless,
  printJson,
  printResult,
  readDuration,
  say,
  sayError,
  usage,
} from '../../output.ts'
import { handleSignals } from '../../signals.ts'
import { card } from '../../table.ts'

const DATA = ['--data <dir>', 'folder for the headers and their time stamps'] as const
const TSA = [
  '--tsa <url>',
  'time-stamp authority (RFC 3161); may be repeated (or ETALON_TSA, space-separated)',
  collect,
] as const
const TRUST = [
  '--tsa-trust <file>',
  'accept only stamps under these certificates, PEM or DER; may be repeated',
  collect,
] as const
const CRL = [
  '--crl <file>',
  'revocation list to embed, if the certificates have no HTTP URL for one; may be repeated',
  collect,
] as const
const RENEW = ['--renew-before <duration>', 'how long before expiry to renew a stamp', '180d'] as const

export const run = reading('timestamp')
  .option(DATA[0], `${DATA[1]} (required)`)
  .option(...TSA)
  .option(...TRUST)
  .option(...CRL)
  .option('--every <duration>', 'interval between stamps from each authority', '1d')
  .option(...RENEW)
  .option('--once', 'stamp the current final blocks, renew what is due, and exit')
  .option('--metrics-port <port>', 'serve GET /metrics and GET /health on this port')
  .option('--metrics-host <address>', 'address to serve them on', '127.0.0.1')
  .addHelpText('after', '\ndocs/how-to/prove-the-age.md describes what the stamps prove.')
  .action(async (flags) => {
    const { data, json } = flags
    if (data === undefined)
      throw usage("required option '--data <dir>' not specified", 'Name a folder for the time stamps.')
    const options = stamperOptions(flags)
    const genesis = genesisOf(flags)
    refuseFormat2(genesis)
    const network = blockReaderOf(genesis, flags)
    const whenStopped = flags.once === true ? undefined : handleSignals()
    await withStamper(new StampFolder(data, genesis), options, json, async (stamper) => {
      const metrics = await serveMetrics(
        flags,
        () => registryOfFamilies(TIMESTAMP_METRICS, stamper),
        () => healthOf(stamper),
      )
      if (flags.once === true) return await stamper.pass(network, true)
      guardStandardStreams()
      // It is safe to exit at any time, because the folder is consistent between any two steps.
      void whenStopped?.().then(() => process.exit(EXIT.ok))
      if (json === true) printJson({ kind: 'started', metrics, pid: process.pid })
      else say(`stamping into ${data}${metrics === null ? '' : `, metrics at ${metrics}`}`)
      await stamper.follow(network)
    })
  })

export const renew = command('renew')
  .description('renew time stamps that expire soon, even if the network no longer exists')
  .requiredOption(...DATA)
  .option(...TSA)
  .option(...TRUST)
  .option(...CRL)
  .option(...RENEW)
  .option('--all', 'renew every stamp, for example before an authority shuts down')
  .option('--rehash', 'rehash all files and stamps with SHA-512, and use it for later stamps too')
  .action(async (flags) => {
    const kind = flags.rehash === true ? 'rehash' : flags.all === true ? 'all' : 'due'
    await withStamper(new StampFolder(flags.data), stamperOptions(flags), flags.json, (stamper) => stamper.renew(kind))
  })

interface Flags extends Partial<Record<'tsa' | 'tsaTrust' | 'crl', readonly string[]>> {
  readonly every?: string
  readonly renewBefore: string
}

function stamperOptions({ tsa, tsaTrust, crl, every = '1d', renewBefore }: Flags): StamperOptions {
  const authorities = (tsa ?? process.env.ETALON_TSA?.match(/\S+/g) ?? []).map((it) => new Authority(it))
  if (authorities.length === 0) throw usage('no time-stamp authority given', 'Use --tsa URL. There is no default.')
  if (new Set(authorities.map(({ name }) => name)).size < authorities.length)
    throw usage('--tsa names an authority twice', 'Name each one once.')
  const everyMs = readDuration(every)
  if (everyMs < 100) throw usage(`invalid --every "${every}"`, 'Use a duration such as 1h or 1d.')
  const trust = (): TrustStore =>
    trustStoreOf(readTrustFiles(tsaTrust), readTrustFiles(crl)) ?? { anchors: [], revocationLists: [] }
  // Read the files once now, so that an invalid one fails the command immediately.
  trust()
  return { authorities, trust, everyMs, renewBeforeMs: readDuration(renewBefore) }
}

/** Runs a task while holding the folder's lock, and then prints the status of the folder's time stamps. */
async function withStamper(
  folder: StampFolder,
  options: StamperOptions,
  json: true | undefined,
  task: (stamper: Stamper) => Promise<void>,
): Promise<void> {
  const lock = folder.lock()
  const stamper = new Stamper(options, folder, createLogger('info'))
  await task(stamper).finally(() => lock.release())
  const { summary, counts, failures } = stamper
  const { warnings } = healthOf(stamper)
  const expires = Number.isFinite(summary.expiresMs) ? timeText(summary.expiresMs) : null
  const authorities = [...summary.stamped].map(([authority, { height, timeMs }]) => ({
    authority,
    height,
    time: timeText(timeMs),
  }))
  const text = card(`rounds: ${counts.stamped} stamped, ${counts.renewed} renewed`, [
    ...authorities.map((it) => ['stamped', `up to block ${it.height} at ${it.time} by ${it.authority}`] as const),
    ...(expires === null ? [] : [['first expiry', expires] as const]),
    ...warnings.map((it) => ['warning', it] as const),
  ])
  for (const error of failures.values()) sayError(error)
  printResult(
    json,
    { ...counts, authorities, expires, warnings, errors: [...failures.values()].map(errorDocument) },
    text,
  )
  failUnless(failures.size === 0)
}
