import { existsSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { EtalonError } from '../../../base/errors.js'
import type { RecoveryLink } from '../../../chain/index.js'
import { encodeViewLinks } from '../../../codec/view-links.js'
import { decodeLogRecord } from '../../../codec/wal.js'
import { openWriteAheadLog } from '../../../ledger/index.js'
import { type NodeConfig, readConfig } from '../../../node/config.js'
import { openConfiguredLedger } from '../../../node/configured-ledger.js'
import { FileKeyRing } from '../../../node/key-ring.js'
import { readReplicaKeys } from '../../../node/keystore.js'
import { replaceFile } from '../../../node/replace-file.js'
import type { Ledger } from '../../../ports.js'
import { leftBehindError } from '../../../replica/index.js'
import { command } from '../../command.js'
import { CheckFailed, printResult, say } from '../../output.js'
import { openStatement, type Statement, signedLink, statementRows, statementSummary } from '../../recovery/statement.js'
import { card } from '../../table.js'

/**
 * Step 4 at each stopped replica: checks a recovery against genesis, ledger and key file, and records it in the ledger.
 */
export const apply = command('apply')
  .description('step 4, at each stopped replica: apply the recovery to its ledger')
  .argument('<file>', 'signed statement')
  .requiredOption('--config <file>', 'config file of the replica')
  .option('--yes', 'apply the recovery; without this option, only show its effect')
  .action(async (path, options) => {
    const config = readConfig(options.config)
    const statement = openStatement(path, config.genesisDocument)
    const link = signedLink(statement)
    checkKey(config, link)
    mkdirSync(config.data, { recursive: true, mode: 0o700 })
    const ledger = await openConfiguredLedger(config)
    try {
      const { height } = ledger.tip().header
      checkLedger(ledger, link)
      const isKnown = checkFirst(config, ledger, statement, link)
      const behind = await votesAbove(config, link)
      const rows = [...statementRows(statement), ['own ledger', `height ${height}`] as const, ...behindRows(behind)]
      if (options.yes !== true && !isKnown) {
        printResult(
          options.json,
          { ...statementSummary(statement), applied: false },
          card('dry run: nothing was changed', rows),
        )
        say('applying the recovery discards everything above its base; add --yes to apply it')
        throw new CheckFailed()
      }
      await ledger.recover(link)
      const result = { ...statementSummary(statement), applied: true, known: isKnown, height, leftBehind: behind }
      printResult(
        options.json,
        result,
        card(isKnown ? 'the recovery was applied before' : 'the recovery was applied', rows),
      )
      say(`start the replica: etalon start ${options.config}`)
    } finally {
      await ledger.close()
    }
  })

/** Checks that a member has the key that the statement names. @throws EtalonError `recovery/no-key` */
function checkKey({ keys, replica }: NodeConfig, { view }: RecoveryLink): void {
  const member = view.replicas.find(({ id }) => id === replica)
  if (member === undefined) {
    say(`replica ${replica} is not a member of view ${view.id} and will follow it`)
    return
  }
  if (new FileKeyRing(keys, readReplicaKeys(keys)).signer(member.consensusKey) !== undefined) return
  throw new EtalonError('recovery/no-key', `${keys} lacks the key that the statement names for replica ${replica}`)
}

/** @throws EtalonError `replica/left-behind`, `recovery/other-block` */
function checkLedger(ledger: Ledger, link: RecoveryLink): void {
  const { header, hash } = ledger.tip()
  const base = link.sealed.header.height
  const isApplied = ledger.recoveries().some(({ view }) => view.id === link.view.id)
  if (header.height > base && !isApplied) throw leftBehindError(header.height, link)
  if (header.height !== base || hash === link.sealed.hash) return
  throw new EtalonError(
    'recovery/other-block',
    `the ledger has block ${hash} at height ${base}, the statement's base is ${link.sealed.hash}`,
  )
}

/** Returns whether this statement was applied before. @throws EtalonError `recovery/second-statement` */
function checkFirst(config: NodeConfig, ledger: Ledger, { unsigned, digest }: Statement, link: RecoveryLink): boolean {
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
 * Returns the heights above the base that this replica accepted in the old view. It cannot know whether they became
 * final.
 */
async function votesAbove(config: NodeConfig, { sealed, view }: RecoveryLink): Promise<readonly number[]> {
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

const behindRows = (heights: readonly number[]): readonly (readonly [string, string])[] =>
  heights.length === 0 ? [] : [['discarded', `votes of this replica for height ${heights.join(', ')}`]]
