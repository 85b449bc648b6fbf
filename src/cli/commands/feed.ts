import { FEED_METRICS, Feed, healthOf } from '../../apps/export/index.ts'
import { networkOf } from '../../node/config/index.ts'
import { createLogger, guardStandardStreams, registryOfFamilies } from '../../node/monitoring/index.ts'
import { refuseFormat2 } from '../../protocol/codec/format-2.ts'
import { reading } from '../command.ts'
import { blockReaderOf } from '../connect/read-policy.ts'
import { serveMetrics } from '../metrics-server.ts'
import { genesisOf } from '../network.ts'
import { checkDatabase } from '../options/database-options.ts'
import { EXIT, printJson, say, sayError, wholeNumber } from '../output.ts'
import { handleSignals } from '../signals.ts'
import { signerFailed } from '../submit/external-signer.ts'

/** Interval between progress lines during a backfill, in milliseconds. */
const REPORT_MS = 10_000
/** How many blocks a feed may lag before it reports its progress. */
const USUAL_LAG = 1_000

/** Streams a network's blocks into PostgreSQL until it is stopped or, with `--once`, has caught up. */
export const feed = reading('feed')
  .argument('<database>', 'postgres://USER@HOST:PORT/DATABASE; put the password into PGPASSWORD or ~/.pgpass')
  .option('--schema <name>', 'database schema; created if missing', 'public')
  .option('--from <height>', 'block at which new tables start (default: 1)')
  .option('--once', 'exit once the tables have caught up')
  .option('--metrics-port <port>', 'serve GET /metrics and GET /health on this port')
  .option('--metrics-host <address>', 'address to serve them on', '127.0.0.1')
  .addHelpText('after', '\ndocs/how-to/query-with-sql.md describes the tables and the guarantees.')
  .action(async (url, options) => {
    const { schema, json } = options
    checkDatabase(url, schema)
    const from = wholeNumber('--from', options.from, 1)
    const genesis = genesisOf(options)
    refuseFormat2(genesis)
    const network = networkOf(genesis)
    const chain = blockReaderOf(genesis, options)
    const running = new Feed(chain, { url, schema, network, from }, createLogger('info'))
    const { progress } = running
    const whenStopped = handleSignals()
    const metrics = await serveMetrics(
      options,
      () => registryOfFamilies(FEED_METRICS, progress),
      () => healthOf(progress),
    )
    guardStandardStreams()
    const stopped = whenStopped()
    if (json === true) printJson({ kind: 'started', metrics, pid: process.pid })
    else say(`feeding the schema ${schema}${metrics === null ? '' : `, metrics at ${metrics}`}`)
    setInterval(() => {
      const { position, finalized, unfilled } = progress
      if (finalized - position.height > USUAL_LAG) say(`block ${position.height} of ${finalized}`)
      if (unfilled > 0) say(`filling the new tables, with ${unfilled} blocks to go`)
    }, REPORT_MS).unref()
    const once = options.once === true
    void signerFailed.then((error) => running.reportSigner(error))
    // With --once, exit if the signer fails. The command would otherwise wait forever.
    if (once) void signerFailed.then(sayError).then(() => process.exit(EXIT.failed))
    const isCutShort = await Promise.race([stopped.then(() => once), running.run(once).then(() => false)])
    const { position, rows } = progress
    if (json === true) printJson({ kind: 'ended', height: position.height, rows })
    else
      say(
        position.hash === null
          ? 'the feed has not written any blocks'
          : `the tables contain blocks up to ${position.height}`,
      )
    // Exiting is safe here, because PostgreSQL rolls back any uncommitted work.
    process.exit(isCutShort ? EXIT.failed : EXIT.ok)
  })
