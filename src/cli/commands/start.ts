import { setFlagsFromString } from 'node:v8'
import { createAttester } from '../../apps/measuring/index.ts'
import { DEFAULTS, LiveOptions, readConfig } from '../../node/config/index.ts'
import { RestartingNode } from '../../node/index.ts'
import { adjustableLogger, guardStandardStreams } from '../../node/monitoring/index.ts'
import { command } from '../command.ts'
import { EXIT, exitOf, printJson, say, sayError, usage } from '../output.ts'
import { handleSignals } from '../signals.ts'
import { V8_FLAGS } from '../v8-flags.ts'

/** A umask that makes new files accessible only to their owner. */
const OWNER_ONLY = 0o077
const DIGEST = /^[0-9a-f]{64}$/

/** Runs one replica until it is stopped. Reports to the parent process, if there is one, and to the terminal. */
export const start = command('start')
  .argument('<config>', "the replica's config file")
  .option('--abandon-header <hash>', 'abandon a header that this replica accepted; see error replica/execution-changed')
  .action(async (path, options) => {
    const { abandonHeader } = options
    if (abandonHeader !== undefined && !DIGEST.test(abandonHeader)) {
      const remedy = "Copy the 64 hexadecimal digits from `advice` in this replica's status."
      throw usage(`--abandon-header ${abandonHeader} is not a header hash`, remedy)
    }
    guardStandardStreams()
    const whenStopped = handleSignals()
    const config = readConfig(path)
    const organization =
      config.genesisDocument.replicas.find(({ id }) => id === config.replica)?.organization ?? config.organization
    const logger = adjustableLogger(config.logLevel ?? DEFAULTS.logLevel, { replica: config.replica })
    const live = new LiveOptions(config)
    process.on('SIGHUP', () => live.reload(path, logger))
    let halted = false
    const onHalt = (): void => {
      halted = true
    }
    process.on('unhandledRejection', (error) => {
      sayError(error)
      process.exit(exitOf(error) === EXIT.diskFailed ? EXIT.diskFailed : EXIT.failed)
    })
    for (const flag of V8_FLAGS) setFlagsFromString(flag)
    // Set the umask, because LevelDB has no option for the permissions of its files.
    process.umask(OWNER_ONLY)
    const node = await RestartingNode.start(config, {
      logger,
      live,
      onHalt,
      createAttester,
      ...(abandonHeader === undefined ? {} : { abandonedHeader: abandonHeader }),
    })
    const stopped = whenStopped()
    const url = node.node?.url
    const finalized = node.node?.replica.status().finalized
    const started = { kind: 'started', replica: config.replica, organization, url, finalized, pid: process.pid }
    process.send?.(started)
    if (options.json === true) printJson(started)
    else say(`replica ${config.replica} of ${organization} at ${url}, finalized height ${finalized}`)
    await stopped
    await node.stop()
    // The log and the ledger are closed by now. Exit explicitly, so that timers and sockets left behind by libraries do
    // not keep the process alive.
    process.exit(halted ? EXIT.failed : 0)
  })
