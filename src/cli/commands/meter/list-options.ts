import { addingOptions, collect, type SubmitOptions } from '../../command.js'

/** The options of all commands that take a list. */
export interface ListOptions extends SubmitOptions {
  readonly dryRun?: true
  readonly report?: string
  readonly column?: readonly string[]
  readonly part?: string
  readonly verbatim?: readonly string[]
  readonly zone?: string
  readonly timeout?: string
}

export const LIST_OPTIONS = {
  dryRun: ['--dry-run', 'check the list against the network, and send nothing'],
  report: ['--report <file>', 'write the refused rows to a CSV file, which can be corrected and passed again'],
  column: ['--column <field=title>', 'read a field from the column with this title, may be repeated', collect],
  part: ['--part <name>', 'sheet of a workbook (xlsx) or file of a ZIP, if there are several'],
  verbatim: [
    '--verbatim <field>',
    'accept new values of instrument, serial or seal that look like converted numbers or dates, may be repeated',
    collect,
  ],
  zone: ['--zone <zone>', 'time zone of times in the list that have no offset, such as Europe/Berlin or +01:00'],
  timeout: ['--timeout <duration>', 'stop if the network answers no row for this long (default: 1m)'],
} as const

export const withListOptions = addingOptions<Pick<ListOptions, keyof typeof LIST_OPTIONS>>(LIST_OPTIONS)
