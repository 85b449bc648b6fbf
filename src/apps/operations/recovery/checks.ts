import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { EtalonError } from '../../../base/errors.ts'
import { openWriteAheadLog } from '../../../ledger/index.ts'
import type { NodeConfig } from '../../../node/config/index.ts'
import { FileKeyRing, readReplicaKeys } from '../../../node/keys/index.ts'
import { replaceFile } from '../../../platform/replace-file.ts'
import type { RecoveryLink } from '../../../protocol/chain/index.ts'
import { encodeViewLinks } from '../../../protocol/codec/view-links.ts'
import { decodeLogRecord } from '../../../protocol/codec/wal.ts'
import type { Ledger } from '../../../protocol/ports.ts'
import { leftBehindError } from '../../../replica/index.ts'
import type { Say } from '../../reporting/index.ts'
import type { Statement } from './statement.ts'

/** The checks that a stopped replica runs before it applies a recovery. */

/**
 * If this replica is in the new view, checks that it has the key named in the statement.
 * @throws EtalonError `recovery/no-key`
 */
export function checkKey({ keys, replica }: NodeConfig, { view }: RecoveryLink, say: Say): void {
  const member = view.replicas.find(({ id }) => id === replica)
  if (member === undefined) {
    say(`replica ${replica} is not a member of view ${view.id} and will follow it`)
    return
  }
  if (new FileKeyRing(keys, readReplicaKeys(keys)).signer(member.consensusKey) !== undefined) return
  throw new EtalonError('recovery/no-key', `${keys} lacks the key that the statement names for replica ${replica}`)
}

/**
 * Checks that the ledger does not conflict with the recovery's base block.
 * @throws EtalonError `replica/left-behind`, `recovery/other-block`
 */
export function checkLedger(ledger: Ledger, link: RecoveryLink): void {
  const { header, hash } = ledger.tip()
  const base = link.sealed.header.height
  const isApplied = ledger.recoveries().some(({ view }) => view.id === link.view.id)
  if (header.height > base && !isApplied) throw leftBehindError(header.height, link)
  if (header.height !== base || hash === link.sealed.hash) return
  throw new EtalonError(
    'recovery/other-block',
    `the ledger has block ${hash} at height ${base}, but the statement's base is ${link.sealed.hash}`,
  )
}

/**
 * Returns whether this statement has already been applied. Throws if a conflicting statement has.
 * @throws EtalonError `recovery/second-statement`
 */
export function checkFirst(
  config: NodeConfig,
  ledger: Ledger,
  { unsigned, digest }: Statement,
  link: RecoveryLink,
): boolean {
  const known = ledger.recoveries().find(({ view }) => view.id === link.view.id)
  if (known === undefined) return false
  const kept = JSON.stringify([known.view, known.sealed.hash, known.recovery?.reason, known.recovery?.timeMs])
  const given = JSON.stringify([unsigned.view, unsigned.sealed.hash, link.recovery.reason, link.recovery.timeMs])
  if (kept === given) return true
  const evidence = join(config.data, `second-recovery-${digest.slice(0, 16)}.json`)
  replaceFile(evidence, Buffer.from(encodeViewLinks([known, link])).toString())
  throw new EtalonError(
    'recovery/second-statement',
    `another statement for view ${link.view.id - 1} was applied here; both are saved in ${evidence}`,
  )
}

/**
 * Returns the heights above the base for which this replica logged an ACCEPT in the old view. The replica cannot know
 * whether those blocks became final.
 */
export async function votesAbove(config: NodeConfig, { sealed, view }: RecoveryLink): Promise<readonly number[]> {
  const path = join(config.data, 'wal')
  if (!existsSync(path)) return []
  const log = await openWriteAheadLog({ path })
  const heights = new Set<number>()
  try {
    for (const bytes of log.records()) {
      const record = decodeLogRecord(bytes)
      if (record?.kind !== 'accept' || record.prepared.view >= view.id) continue
      if (record.prepared.cid > sealed.header.height) heights.add(record.prepared.cid)
    }
  } finally {
    await log.close()
  }
  return [...heights].sort((a, b) => a - b)
}
