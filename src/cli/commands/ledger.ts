import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { DataFolder, LogWitness } from '../../apps/operations/index.ts'
import { auditLedger, BACKUP, progress, type Report } from '../../apps/operations/index.ts'
import { markDamage } from '../../ledger/index.ts'
import { refuseUnreadable } from '../../node/storage/index.ts'
import { isFormat2 } from '../../protocol/codec/format-2.ts'
import { type HeightRanges, rangesText } from '../../protocol/types/index.ts'
import { checking, collect, group, MODULE } from '../command.ts'
import { type DataOptions, dataFolderOf } from '../files/data-folder.ts'
import { failUnless, printResult, say } from '../output.ts'
import { card, escaped, indent } from '../table.ts'
import { ledgerImport } from './ledger-import.ts'
import { ledgerPrune } from './ledger-prune.ts'

const PROBLEMS_SHOWN = 20
const WITHOUT_MODULES = "whether blocks skipped transactions, which needs the custom contracts' modules (--module)"

/** Verifies the whole ledger of a stopped replica. */
export const ledgerVerify = checking('verify')
  .description('verify a whole ledger: chain, certificates, transactions, receipts and state')
  .option('--config <file>', "the replica's config file")
  .option('--data <dir>', 'data folder of the replica, together with --genesis')
  .option('--replay', 'also re-execute every transaction, and compare the receipts')
  .option(...MODULE, collect)
  .action((options) => printLedger(options))

/** Returns extra fields for the JSON result. */
type More = (holds: boolean) => object

/** Verifies a ledger, and prints the report. */
export async function printLedger(options: DataOptions & VerifyFlags, more: More = () => ({})): Promise<void> {
  const folder = await dataFolderOf(options)
  const { data, genesis } = folder
  await refuseUnreadable(data)
  if (isFormat2(genesis)) return await verifyFormat2(folder, options, more)
  const modules = [...(folder.modules ?? []), ...(options.module ?? [])]
  const { witness, ...report } = await auditLedger({ ...folder, modules }, options.replay === true, say)
  const holds = report.problems.length === 0
  if (folder.isConfigured === true && !existsSync(join(data, BACKUP.manifest)))
    await markDamage(folder.ledger, report.damaged ?? [], report.damagedFiles ?? [])
  const result = {
    holds,
    ...more(holds),
    network: genesis.network,
    ...report,
    ...(witness.reached === undefined ? {} : { reached: witness.reached, accepted: witness.accepted }),
  }
  printResult(options.json, result, reportText(result, [['log', witnessText(witness)]]))
  failUnless(holds)
}

/**
 * Verifies a format-2 ledger, as written by release 138621a. Its contracts are no longer shipped, so everything except
 * execution is checked.
 */
async function verifyFormat2(
  { ledger, genesis }: DataFolder,
  { json, replay }: VerifyFlags,
  more: More,
): Promise<void> {
  say(`checking ${ledger}`)
  const report = await (await import('../../apps/ledger-format-2/index.ts')).verifyLedger(
    ledger,
    genesis,
    progress(say),
  )
  if (replay === true)
    say('skipping the replay, because this release does not include the contracts of release 138621a')
  const { blocks, finalized, problems } = report
  const result = {
    holds: problems.length === 0,
    ...more(problems.length === 0),
    network: genesis.network,
    release: '138621a',
    ...report,
    replayed: false,
  }
  const open = `up to block ${finalized}; no quorum signed the later results, or the state`
  const rows = [
    ['release', '138621a; transactions are not replayed'],
    ...(finalized === blocks ? [] : [['final', open] as const]),
  ] as const
  printResult(json, result, reportText(result, rows))
  failUnless(result.holds)
}

interface VerifyFlags {
  readonly json?: true | undefined
  readonly replay?: true | undefined
  readonly module?: readonly string[]
}

function reportText(report: Report, rows: readonly (readonly [string, string])[]): string {
  const {
    blocks,
    certified,
    oldest,
    older = [],
    replayed,
    attestedResults = 0,
    transactions,
    stateKeys,
    problems,
  } = report
  const attested = `${attestedResults}; their signatures were checked, but the programs were not run`
  const text = card(problems.length === 0 ? 'the ledger is valid' : 'the ledger is invalid', [
    ['blocks', `${blocks}, ${certified} with their own certificate`],
    ...(oldest === 1 ? [] : [['kept', keptText(oldest, older)] as const]),
    ...(report.damaged === undefined ? [] : [['damaged blocks', rangesText(report.damaged)] as const]),
    ...rows,
    ['transactions', `${transactions}${replayed ? ', replayed' : ''}`],
    ...(report.withoutModules ? [['not checked', WITHOUT_MODULES] as const] : []),
    ...(attestedResults === 0 ? [] : [['attested results', attested] as const]),
    ['state', `${stateKeys} keys`],
    ['problems', problems.length === 0 ? 'none' : String(problems.length)],
  ])
  if (problems.length === 0) return text
  const lines = problems.slice(0, PROBLEMS_SHOWN).map(({ code, height, detail }) => {
    return `${code}${height === undefined ? '' : ` at height ${height}`}: ${escaped(detail)}`
  })
  const more =
    problems.length > PROBLEMS_SHOWN ? [`and ${problems.length - PROBLEMS_SHOWN} more; --json lists all`] : []
  return `${text}\n${indent([...lines, ...more].join('\n'), '    ')}`
}

const keptText = (oldest: number, older: HeightRanges): string =>
  older.length === 0
    ? `from block ${oldest} on; older blocks were pruned`
    : `blocks ${rangesText(older)}, and from block ${oldest} on; the others are missing`

export const ledger = group('ledger').addCommand(ledgerVerify).addCommand(ledgerPrune).addCommand(ledgerImport)

function witnessText({ accepted = 0, problem, reached }: LogWitness): string {
  if (problem !== undefined) return 'damaged'
  if (reached === undefined) return 'none, so losing the newest blocks would go undetected'
  const votes = accepted > reached ? `, and has votes up to height ${accepted}` : ''
  return `reached height ${reached}${votes}`
}
