import { addingOptions, collect, type SubmitOptions } from '../../command.ts'

/** The options of all commands that take a list. */
export interface ListOptions extends SubmitOptions {
  readonly dryRun?: true
  readonly report?: string
  readonly column?: readonly string[]
  readonly part?: string
  readonly verbatim?: readonly string[]
  readonly zone?: string
  readonly dates?: string
  readonly timeout?: string
}

export const LIST_OPTIONS = {
  dryRun: ['--dry-run', 'check the list against the network without sending anything'],
  report: ['--report <file>', 'write refused rows to a CSV file that you can fix and import again'],
  column: ['--column <field=title>', 'read a field from the column with this header; may be repeated', collect],
  part: ['--part <name>', 'which worksheet (xlsx) or ZIP entry to read, if there are several'],
  verbatim: [
    '--verbatim <field>',
    'accept new values of instrument, serial or seal that look like converted numbers or dates; may be repeated',
    collect,
  ],
  zone: ['--zone <zone>', 'time zone of times in the list that have no offset, such as Europe/Berlin or +01:00'],
  dates: [
    '--dates <order>',
    "dmy or mdy, if no row shows whether 03/04/2026 has the day or the month first; 1900 or 1904 for a spreadsheet's serial dates",
  ],
  timeout: ['--timeout <duration>', 'give up if no row gets an answer for this long (default: 1m)'],
} as const

export const withListOptions = addingOptions<Pick<ListOptions, keyof typeof LIST_OPTIONS>>(LIST_OPTIONS)
