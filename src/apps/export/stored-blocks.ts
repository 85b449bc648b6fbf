import { toHex } from '../../base/bytes.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import { LightClient } from '../../client/index.ts'
import { blockProblem } from '../../client/reads/block-document.ts'
import { corrupt } from '../../ledger/corrupt.ts'
import { openLedgerCopy } from '../../ledger/index.ts'
import { reading } from '../../ledger/level/storage.ts'
import { isFormat2 } from '../../protocol/codec/format-2.ts'
import { provenBlockDocument } from '../../protocol/codec/proven-block.ts'
import { viewLinkDocument } from '../../protocol/codec/view-links.ts'
import type { Ledger } from '../../protocol/ports.ts'
import { loadFinalBlock, ViewSchedule, viewLinks } from '../../replica/index.ts'
import type { DataFolder } from '../operations/index.ts'
import { lostBlocks, readWitness } from '../operations/index.ts'
import type { Say } from '../reporting/index.ts'
import type { BlockSource } from './file.ts'

const { sha256 } = nativeSuite

/**
 * Runs a task on a stopped replica's blocks. It does not modify the folder, and needs no contracts.
 * @param hasEnd whether the task names its last block, and so notices if a damaged log has lost it
 * @throws EtalonError `ledger/locked` if the replica is running, `ledger/corrupt`, `ledger/format`
 */
export async function withStoredBlocks<T>(
  folder: DataFolder,
  say: Say,
  task: (source: BlockSource) => Promise<T>,
  hasEnd = false,
): Promise<T> {
  const { data, ledger: path, genesis } = folder
  if (isFormat2(genesis)) return await (await import('../ledger-format-2/index.ts')).withArchive(path, genesis, task)
  const light = new LightClient(genesis, nativeSuite)
  const witness = await readWitness(data, genesis.parameters.window)
  const ledger = await openLedgerCopy({ path, networkId: toHex(light.networkId), suite: nativeSuite }, hasEnd)
  const run = async (): Promise<T> => {
    const { height } = ledger.tip().header
    const lost = lostBlocks(height, witness)
    if (lost !== undefined) say(lost.detail)
    else if ((witness.accepted ?? 0) > height)
      say(`the log has votes above height ${height}; start the replica to complete those blocks`)
    return await task(sourceOf(ledger, light))
  }
  return await reading(run).finally(() => ledger.close())
}

/**
 * Returns a source that serves the same data as the replica's API would, and verifies every block against the genesis.
 */
function sourceOf(ledger: Ledger, light: LightClient): BlockSource {
  const finalized = ledger.tip().header.height
  const views = new ViewSchedule(sha256, light.genesis)
  views.load(ledger, finalized + 1, ledger.recoveries())
  const links = viewLinks({ views, sha256 }, ledger, views.current.view.id)
  const unlinked = light.follow(links)
  if (unlinked !== undefined) throw corrupt(`${unlinked}.`)
  return {
    range: async () => ({ oldest: ledger.oldest(), older: ledger.held().slice(0, -1), finalized }),
    links: (after, to) => links.slice(after, to).map(viewLinkDocument),
    async *blocks(from, to) {
      for (let height = from; height <= to; height++) {
        const block = loadFinalBlock(ledger, sha256, height)
        if (block === undefined) throw corrupt(`the block at height ${height} is missing.`)
        const document = provenBlockDocument(light.networkId, block)
        const problem = blockProblem(light, sha256, document, height)
        if (problem !== undefined) throw corrupt(`at height ${height}: ${problem}.`)
        yield document
      }
    },
  }
}
