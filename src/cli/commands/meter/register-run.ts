import {
  type AnyAction,
  BadRow,
  cellsReader,
  checkColumns,
  type Defaults,
  type Fields,
  type ListMethod,
  NO_FILE,
  NO_PERIOD,
  openList,
  periodOf,
  type Refusal,
  type RegisterFile,
  readerFor,
  type TimeField,
} from '../../../apps/meters/index.ts'
import { inFile } from '../../../apps/tables/index.ts'
import { EtalonError } from '../../../base/errors.ts'
import { remedyOf } from '../../../contracts/remedies.ts'
import { refuseExisting } from '../../../platform/new-file.ts'
import { say, usage } from '../../output.ts'
import type { ListOptions } from './list-options.ts'
import { demandPki } from './pki-version.ts'
import { openSession, type Session } from './submit-list.ts'

/** What the commands of an authority's register share. One item is read like a row whose cells are the options. */

export type Target = { readonly list: string } | { readonly id: string }

const OTHERWISE = 'Until then, `meter set-verification` and `meter suspend` serve instruments with keys.'

/** @param command the command's name, for the message if the network lacks it */
export async function registerSession(method: ListMethod, command: string, options: ListOptions): Promise<Session> {
  refuseExisting(options.report ?? options.out)
  await demandPki(options, '2.4.0', `\`meter ${command}\``, OTHERWISE)
  return await openSession(method, options)
}

export async function openRegisterFile(
  path: string,
  fields: Fields,
  defaults: Defaults,
  options: ListOptions & { readonly deadlineIn?: string },
): Promise<RegisterFile> {
  const list = await openList(path, fields, options.column, options)
    .then((it) => checkColumns(it, fields, defaults, options.deadlineIn))
    .catch(inFile(path))
  for (const note of list.notes) say(note)
  return list
}

/** Returns the start of the day, or the time, that an option gives. @throws EtalonError `cli/usage` */
export function optionTime(field: TimeField, defaults: Defaults, options: ListOptions): number | undefined {
  try {
    return cellsReader(NO_FILE, defaults, options)({ line: 0, cells: [] }).time(field)
  } catch (error) {
    if (!(error instanceof BadRow)) throw error
    const remedy = 'Write a day like 2026-03-31, with --zone, or a time like 2026-03-31T12:00:00Z.'
    throw usage(`invalid --${field} "${defaults[field]}"`, remedy)
  }
}

/** Checks the options that are days or periods once, so that a typing error does not refuse every row of a list. */
export function checkTimes(defaults: Defaults, options: ListOptions): Defaults {
  for (const field of ['date', 'since', 'last-valid-day', 'deadline'] as const) {
    const text = defaults[field]
    if (text === undefined) continue
    if (/^(?:\d{4}-\d\d-\d\d(?:T[\d:.]+)?|(?:\d\d?\/)?\d{4})$/.test(text) && options.zone === undefined)
      throw usage(`--${field} ${text} has no time zone`, 'Add --zone, such as Europe/Berlin or UTC.')
    optionTime(field, defaults, options)
  }
  for (const field of ['valid-for', 'verify-within'] as const)
    if (defaults[field] !== 'unlimited') optionalPeriod(`--${field}`, defaults[field])
  return defaults
}

export function optionalPeriod(flag: string, text: string | undefined): ReturnType<typeof periodOf> {
  const period = periodOf(text ?? '')
  if (text !== undefined && period === undefined) throw usage(`${flag} "${text}" ${NO_PERIOD}`, 'Use y, mo, w or d.')
  return period
}

/** Returns the request that the options make. @throws EtalonError `cli/usage` */
export function requestFrom<Of extends AnyAction>(
  action: Of,
  defaults: Defaults,
  options: ListOptions,
): ReturnType<Of['read']> {
  const request = readerFor(action, cellsReader(NO_FILE, defaults, options))({ line: 0, cells: [] })
  if ('code' in request) throw usage(request.reason, 'Correct the option of that name. --help describes it.')
  return request as ReturnType<Of['read']>
}

export const refusalError = ({ code, reason }: Refusal): EtalonError =>
  EtalonError.reported(code, reason, `${remedyOf(code) ?? 'See `etalon meter show`.'} Nothing was changed.`)
