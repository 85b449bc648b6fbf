import { createReadStream, statSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { text } from 'node:stream/consumers'
import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { newerText, refuseNewer } from '../../base/file-formats.ts'
import type { NodeConfig } from '../../node/config/index.ts'
import { CounterMap } from '../../node/monitoring/index.ts'
import { stableCheckpointsOf } from '../../node/services/index.ts'
import { inlineVerifier } from '../../node/workers/index.ts'
import { FRAME_HEADER_BYTES, FrameDecoder, writeFrameHeader } from '../../p2p/framing.ts'
import { DEFAULT_LIMITS } from '../../p2p/limits.ts'
import { unfinishedFile } from '../../platform/unfinished-file.ts'
import { decodeFrame, encodeFrame, type SnapshotReply } from '../../protocol/codec/frame.ts'
import type { Logger } from '../../protocol/ports.ts'
import type { SealedHeader } from '../../protocol/types/index.ts'
import { adoptReplies, snapshotReplies } from '../../replica/index.ts'
import { contextIn, installLedger, refuseData, requireLedger, withLedger } from './stopped-ledger.ts'

/** Writes the state of a stopped replica to a new file. @throws EtalonError `cli/no-ledger`, `ledger/locked` */
export async function writeSnapshot(
  config: NodeConfig,
  path: string,
  logger: Logger,
): Promise<{ readonly sealed: SealedHeader; readonly bytes: number; readonly hasCheckpoints: boolean }> {
  requireLedger(config)
  return await withLedger(config, async (ledger) => {
    const sealed = ledger.tip()
    if (sealed.header.height === 0) throw new EtalonError('cli/no-ledger', 'the ledger has no blocks yet')
    const hasCheckpoints = (await stableCheckpointsOf(ledger)).length > 0
    const file = unfinishedFile(path)
    try {
      const bytes = await writeReplies(file.path, snapshotReplies(contextIn(config, ledger), { ledger, logger }))
      file.finish()
      return { sealed, bytes, hasCheckpoints }
    } finally {
      file.discard()
    }
  })
}

/** Initializes a replica's ledger from a snapshot file. @throws EtalonError `snapshot/invalid`, `cli/exists` */
export async function installSnapshot(config: NodeConfig, path: string): Promise<SealedHeader> {
  await refuseNewerSnapshot(path)
  await refuseData(config)
  return await installLedger(config, 'import.partial', (partial) => install(partial, path))
}

/** Number of bytes that are read to detect a snapshot in a newer format. Its first line must end within them. */
const FORMAT_LINE_BYTES_MAX = 4_096

/**
 * Rejects a snapshot in a newer format, which starts with a line of JSON that names the format.
 * @throws EtalonError `release/newer`
 */
async function refuseNewerSnapshot(path: string): Promise<void> {
  // Skip this check for a pipe, because reading its first bytes would consume them.
  if (!statSync(path).isFile()) return
  const start = await text(createReadStream(path, { end: FORMAT_LINE_BYTES_MAX - 1 }))
  refuseNewer(newerText(start.split('\n')[0] ?? '', path))
}

/** @throws EtalonError `snapshot/invalid` */
function install(config: NodeConfig, path: string): Promise<SealedHeader> {
  return withLedger(config, async (ledger) => {
    const modules = { ledger, counters: new CounterMap(), verifier: inlineVerifier(nativeSuite) }
    const sealed = await adoptReplies(contextIn(config, ledger), modules, readReplies(path))
    if (sealed === undefined) throw invalid(path)
    return sealed
  })
}

const invalid = (path: string): EtalonError =>
  new EtalonError('snapshot/invalid', `${path} is not a complete snapshot of this network`)

/** Writes the same frames that a peer would receive. @returns the size of the file in bytes */
async function writeReplies(path: string, replies: AsyncIterable<SnapshotReply>): Promise<number> {
  const file = await open(path, 'wx', 0o600)
  let bytes = 0
  try {
    for await (const reply of replies) {
      const frame = encodeFrame({ kind: 'snapshot-reply', reply })
      const length = new Uint8Array(FRAME_HEADER_BYTES)
      writeFrameHeader(length, 0, frame.length)
      // Avoid `writev`, which would report success after a partial write if the disk fills up.
      await file.appendFile(Buffer.concat([length, frame]))
      bytes += length.length + frame.length
    }
    await file.sync()
    return bytes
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
