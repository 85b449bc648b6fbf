import { createReadStream, renameSync, rmSync, statSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { EtalonError } from '../../base/errors.js'
import { newerText, refuseNewer } from '../../base/formats.js'
import { timeText } from '../../base/time-text.js'
import { decodeFrame, encodeFrame, type SnapshotReply } from '../../codec/frame.js'
import { nativeSuite } from '../../crypto/native.js'
import { type NodeConfig, readConfig } from '../../node/config.js'
import { configuredRuntime, openConfiguredLedger } from '../../node/configured-ledger.js'
import { CounterMap } from '../../node/counters.js'
import { inlineVerifier } from '../../node/inline-verifier.js'
import { hasContractsOf, missingContractsText } from '../../node/missing-contracts.js'
import { FRAME_HEADER_BYTES, FrameDecoder, writeFrameHeader } from '../../p2p/framing.js'
import { DEFAULT_LIMITS } from '../../p2p/limits.js'
import type { Logger } from '../../ports.js'
import {
  adoptReplies,
  contextOf,
  type ReplicaContext,
  type SnapshotSummary,
  snapshotReplies,
} from '../../replica/index.js'
import type { SealedHeader } from '../../types/index.js'
import { askReplica } from '../ask.js'
import { refuseData, requireLedger } from '../backup-files.js'
import { command, contacting, group } from '../command.js'
import { refuseExisting } from '../files.js'
import { endpointsOf } from '../network.js'
import { printResult, say } from '../output.js'
import { card, columns } from '../table.js'

interface Held {
  readonly replica: number
  readonly organization: string
  readonly snapshots: readonly SnapshotSummary[]
}

const list = contacting('list')
  .description('list the state snapshots that replicas hold for others')
  .action(async (options) => {
    const replicas = await Promise.all(
      endpointsOf(options).map(async ({ url }) => ({ url, ...((await askReplica(url, '/v1/snapshots')) as Held) })),
    )
    const rows = replicas.flatMap(({ replica, organization, snapshots }) =>
      snapshots.map(({ height, header, timeMs, bytes }) => [
        ...[replica, organization, height, bytes].map(String),
        timeText(timeMs),
        header,
      ]),
    )
    const table = columns([['replica', 'organization', 'height', 'bytes', 'time', 'header'], ...rows])
    printResult(options.json, { replicas }, rows.length === 0 ? 'no replica has a snapshot yet' : table)
  })

const exportSnapshot = command('export')
  .description('write the state of a stopped replica to a file, for a new replica')
  .argument('<file>', 'file to write')
  .requiredOption('--config <file>', 'config file of the stopped replica')
  .action(async (path, options) => {
    refuseExisting(path)
    const config = readConfig(options.config)
    requireLedger(config)
    const ledger = await openConfiguredLedger(config)
    try {
      const context = contextIn(config)
      const { hash, header } = ledger.tip()
      context.views.load(ledger, header.height + 1, ledger.recoveries())
      if (header.height === 0) throw new EtalonError('cli/no-ledger', 'the ledger has no block yet')
      const bytes = await writeReplies(path, snapshotReplies(context, { ledger, logger: LOGGER }))
      const result = { file: path, height: header.height, header: hash, bytes }
      printResult(options.json, result, card(`snapshot in ${path}`, [...rowsOf(ledger.tip()), ['bytes', `${bytes}`]]))
    } finally {
      await ledger.close()
    }
  })

const importSnapshot = command('import')
  .description('start the ledger of a new replica from such a file, verified against the genesis')
  .argument('<file>', 'file written by `etalon snapshot export`')
  .requiredOption('--config <file>', 'config file of the replica, which has no data yet')
  .action(async (path, options) => {
    const config = readConfig(options.config)
    await refuseNewerSnapshot(path)
    await refuseData(config)
    const sealed = await importInto(config, path)
    const { height } = sealed.header
    const result = { replica: config.replica, height, header: sealed.hash, data: config.data }
    printResult(options.json, result, card(`snapshot installed in ${config.data}`, rowsOf(sealed)))
    say(`start the replica: etalon start ${options.config}`)
  })

/** Bytes in which the first line of a newer snapshot must end. */
const FORMAT_LINE_BYTES_MAX = 4_096

/** A snapshot of a later format begins with a line of JSON that names it. @throws EtalonError `release/newer` */
async function refuseNewerSnapshot(path: string): Promise<void> {
  // Reading the start of a pipe would consume it.
  if (!statSync(path).isFile()) return
  const start = await text(createReadStream(path, { end: FORMAT_LINE_BYTES_MAX - 1 }))
  refuseNewer(newerText(start.split('\n')[0] ?? '', path))
}

const rowsOf = ({ hash, header }: SealedHeader): readonly (readonly [string, string])[] => [
  ['block', `${header.height}, header ${hash}`],
  ['time', timeText(header.timeMs)],
]

/** An unfinished ledger has another name, so that no replica starts with it. @throws EtalonError `snapshot/invalid` */
async function importInto(config: NodeConfig, path: string): Promise<SealedHeader> {
  const partial = join(config.data, 'import.partial')
  rmSync(partial, { recursive: true, force: true })
  try {
    const sealed = await install({ ...config, data: partial }, path)
    renameSync(join(partial, 'ledger'), join(config.data, 'ledger'))
    return sealed
  } finally {
    rmSync(partial, { recursive: true, force: true })
  }
}

/** @throws EtalonError `snapshot/invalid`, `runtime/contract-missing` */
async function install(config: NodeConfig, path: string): Promise<SealedHeader> {
  const runtime = await configuredRuntime(config)
  const ledger = await openConfiguredLedger(config, { runtime })
  try {
    const modules = { ledger, counters: new CounterMap(), verifier: inlineVerifier(nativeSuite) }
    const context = contextIn(config)
    context.views.load(ledger, 1, [])
    const sealed = await adoptReplies(context, modules, readReplies(path))
    if (sealed === undefined) throw invalid(path)
    // Only now does the ledger show which contracts it needs.
    if (hasContractsOf(ledger, runtime)) return sealed
    throw new EtalonError('runtime/contract-missing', await missingContractsText(config.data, ledger, runtime))
  } finally {
    await ledger.close()
  }
}

const contextIn = ({ genesisDocument, organization = '', replica: id }: NodeConfig): ReplicaContext =>
  contextOf(genesisDocument, { id, organization }, nativeSuite)

const invalid = (path: string): EtalonError =>
  new EtalonError('snapshot/invalid', `${path} is not a whole snapshot of this network`)

/** Writes the frames that a peer would receive. @returns size of the file */
async function writeReplies(path: string, replies: AsyncIterable<SnapshotReply>): Promise<number> {
  const file = await open(path, 'wx', 0o600)
  let bytes = 0
  try {
    for await (const reply of replies) {
      const frame = encodeFrame({ kind: 'snapshot-reply', reply })
      const length = new Uint8Array(FRAME_HEADER_BYTES)
      writeFrameHeader(length, 0, frame.length)
      await file.writev([length, frame])
      bytes += length.length + frame.length
    }
    await file.sync()
    return bytes
  } catch (error) {
    rmSync(path)
    throw error
  } finally {
    await file.close()
  }
}

/** @throws EtalonError `snapshot/invalid` */
async function* readReplies(path: string): AsyncGenerator<SnapshotReply, void, void> {
  const decoder = new FrameDecoder(DEFAULT_LIMITS.frameBytesMax.transfer)
  for await (const chunk of createReadStream(path)) {
    decoder.push(chunk as Buffer)
    for (let bytes = decoder.next(); bytes !== undefined; bytes = decoder.next()) {
      const frame = bytes === 'oversize' ? undefined : decodeFrame(nativeSuite.sha256, bytes)
      if (frame?.kind !== 'snapshot-reply') throw invalid(path)
      yield frame.reply
    }
  }
  if (decoder.midFrame) throw invalid(path)
}

/** Names the part that could not be read. */
const LOGGER: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: (fields, text) => say(`${text}: ${JSON.stringify(fields)}`),
  error: (fields, text) => say(`${text}: ${JSON.stringify(fields)}`),
}

export const snapshot = group('snapshot').addCommand(list).addCommand(exportSnapshot).addCommand(importSnapshot)
