import { EtalonError, usage } from '../../../../base/errors.ts'
import type { PartOptions } from '../../../tables/index.ts'
import type { Field } from './fields.ts'
import { type Fields, type ListFile, openList, requireFields } from './list-file.ts'

/** Maps the columns of a bill table, either in etalon's own layout or as exported by an OCPP backend. */

const COMMON: readonly Field[] = ['from', 'end', 'billed', 'bill', 'register', 'serial', 'user', 'outlet']
const READINGS: readonly Field[] = ['start-value', 'stop-value']
const PLACE: readonly Field[] = ['station', 'connector']

const READING_TITLES = {
  'start-value': /^(?:startvalue?|meterstart)(?:[[(]?[km]?wh[\])]?)?$/,
  'stop-value': /^(?:stopvalue?|meterstop)(?:[[(]?[km]?wh[\])]?)?$/,
} as const

const BY_METER: Fields = { found: ['instrument', ...COMMON], named: READINGS, lastResort: READING_TITLES }

/** Column titles used by SteVe, and by OCPP.Core in English and German. */
const BY_CONNECTOR: Fields = {
  found: [...PLACE, ...COMMON],
  named: [...READINGS, 'tag'],
  keys: PLACE,
  lastResort: {
    ...READING_TITLES,
    billed: /^(?:charged|geladen)$/,
    bill: /^trans(?:ac|ak)tions?(?:pk|id)?$/,
    user: /^(?:starttagid|rfidnummer)$/,
    tag: /^(?:starttag|rfidkarte)$/,
  },
}

/** Alternative field names, as used in the help and the manual. */
const ALIASES: Readonly<Record<string, Field>> = { meter: 'instrument', to: 'end', card: 'user' }

/** @throws EtalonError as `openList` */
export async function openBillList(
  path: string,
  columns: readonly string[],
  isByConnector: boolean,
  options: PartOptions,
): Promise<ListFile> {
  const mappings = columns.map((it) => it.replace(/^(?:meter|to|card)(?==)/, (name) => ALIASES[name] ?? name))
  const open = async (fields: Fields): Promise<ListFile> => {
    const list = await openList(path, fields, mappings, options)
    const hasReadings = READINGS.every((it) => list.columns.has(it))
    requireFields(list, { needs: hasReadings ? ['from', 'end'] : ['from', 'end', 'billed'], fields }, {})
    return list
  }
  if (isByConnector) return open(BY_CONNECTOR)
  const list = await open(BY_METER).catch((error: unknown) =>
    error instanceof EtalonError ? error : Promise.reject(error),
  )
  // SteVe uses the title `evse_id` for the connector number, whereas other lists use it for the meter.
  const isNumbered = (it: ListFile): boolean =>
    !mappings.some((mapping) => mapping.startsWith('instrument=')) &&
    !it.columns.has('billed') &&
    it.titles[it.columns.get('instrument') ?? -1] === 'evse_id'
  if (!(list instanceof EtalonError) && !isNumbered(list)) return list
  if ((await open(BY_CONNECTOR).catch(() => undefined)) === undefined && list instanceof EtalonError) throw list
  const remedy =
    'Pass the list from `etalon meter import LOG --prepare FILE` as --meters FILE, or use --column meter=TITLE.'
  throw usage(`${path} names stations or connectors, but no meters`, remedy)
}
