import { collect, type OptionsOf, submitting } from '../../command.ts'
import { forOneOrList, NEEDED } from './import.ts'
import { withListOptions } from './list-options.ts'

/** The options of the commands with which an authority keeps its register. */

export const LAST_DAY = [
  '--last-valid-day <day>',
  'last day of the validity, such as 2027-12-31, 12/2027 or 2027',
] as const
const REASON = ['--reason <text>', 'remark, visible to anyone who can read the ledger'] as const

export const forVisits = (name: string) =>
  forOneOrList(name)
    .option('--date <day>', 'its day, such as 2026-03-31, with --zone; or its time (default: now; required for a list)')
    .option('--order <n>', "its position among the instrument's events of that day (default: 0)")
    .option('--seal <number>', 'seal that was applied; may be repeated', collect)
    .option('--deadline <day>', 'last day for the repair after a rejection, or for the verification after a repair')
    .option('--deadline-in <period>', 'that deadline as a period after the date, such as 30d')
    .option('--registrar <organization>', 'authority whose register the ids without a prefix are in (default: yours)')
    .option('--with-keys', 'ids without a prefix are those of instruments with keys')
    .option('--withdraw <entry>', 'withdraw the entry with this number in `meter show`, with --reason')
    .option(...REASON)

export type VisitFlags = OptionsOf<ReturnType<typeof forVisits>>

export const licenceOptions = withListOptions(
  submitting('license')
    .argument('[mark]', "the repairer's mark, unless --list is given")
    .option('--list <file>', 'table of licences, with one row per term; run it again to resume'),
)
  .option('--kind <type>', `instrument type that the licence covers; may be repeated (${NEEDED})`, collect)
  .option('--since <day>', 'first day, with --zone, or a time (default: now; required for a list)')
  .option(...LAST_DAY)
  .option('--valid-for <period>', 'how long the licence is valid, such as 5y or unlimited')
  .option('--verify-within <period>', 'how long a repaired instrument may be used without a verification, such as 30d')
  .option('--member <organization>', "the repairer's organization, which may then report its repairs itself")
  .option('--revoke', 'end the licence as of --since, with --reason')
  .option(...REASON)

export type LicenceFlags = OptionsOf<typeof licenceOptions>
