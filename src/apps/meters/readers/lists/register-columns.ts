import { usage } from '../../../../base/errors.ts'
import { isBareIdTitle, isBlank, isRowNumberTitle, quoted, titleList } from '../../../tables/index.ts'
import type { Field } from './fields.ts'
import type { Defaults, Fields, ListFile } from './list-file.ts'
import { isReference, resultOf } from './register-cells.ts'

/** Finds the columns of an authority's lists of instruments, inspections, repairs and licences. */

const NUMBER = '(?:id|number|no|nr|nummer|code|kennung)'
const NUMERO = '(?:id|n|no|numero|codigo|cod)(?:d[aeo])?'
const form = (words: string): RegExp => new RegExp(`^(?:${words})$`)
/** Matches titles such as `Store ID`, `Standortnummer` or `Código do posto`. */
const numberOf = (words: string, portuguese: string): RegExp => form(`(?:${words})${NUMBER}|${NUMERO}(?:${portuguese})`)

const TITLES = {
  instrument: [
    /^instrument$/,
    numberOf('instrument|device|meter|zahler|(?:mess)?gerate?', 'inmetro|instrumento|medidor'),
    /^(?:inmetro(?:number|no)|meter)$/,
    /^id$/,
  ],
  serial: [
    form(
      'serial(?:number|num|no|nr)?|s/n|(?:serien|fabrik)(?:nummer|nr)|n(?:umer)?o?(?:de)?serie(?:(?:do)?fabricante)?',
    ),
  ],
  type: [
    /^type$/,
    form(
      '(?:device|instrument|meter)type|(?:mess)?gerate(?:art|typ)|typ|tipo(?:d[eo])?(?:medidor|instrumento|equipamento)?',
    ),
  ],
  make: [form('make|manufacturer|hersteller|fabrikat|fabricante|marca')],
  model: [form('modell?|modelo')],
  approval: [
    /^approval$/,
    form(
      `(?:type)?approval(?:${NUMBER}|ordinance)?|(?:bauart)?zulassung(?:snummer|snr)?|portaria(?:de)?(?:aprovacao|inmetro)?|aprovacao(?:de)?(?:modelo)?`,
    ),
  ],
  place: [
    /^place$/,
    numberOf('place|store|station|site|location|standort|filial|tankstellen', 'local|posto|estabelecimento|isimp'),
    form('store|station|site|location|standort|aufstellort|local(?:d[ae])?(?:verificacao|instalacao)?'),
  ],
  // A nozzle's number is not a pump's.
  pump: [form(`(?:pump|(?:zapf)?saulen?|bomba)${NUMBER}?|${NUMERO}bomba`)],
  holder: [
    /^holder$/,
    numberOf('holder|owner|customer|halter|verwender|kunden', 'proprietario|detentor'),
    form('owner|halter|verwender|proprietario|detentor'),
  ],
  deleted: [form('(?:is)?(?:deleted|removed)|geloscht|stillgelegt|excluido|baixado')],
  date: [
    form(
      '(?:inspection|verification|test|repair)date|dateof(?:inspection|verification|test|repair)|(?:inspected|verified|repaired)(?:on|at)|(?:pruf|eich|instandsetzungs|reparatur)datum|gepruftam|data(?:d[aeo])?(?:(?:ultima)?verificacao|laudo|ensaio|inspecao|reparo)',
    ),
    form('date|datum|data'),
  ],
  result: [form('(?:inspection|test)?result|outcome|pass/?fail|(?:pruf)?ergebnis|(?:ultimo)?resultado')],
  order: [form('order|sequence(?:number|no)?|reihenfolge|sequencia')],
  reinspection: [form('(?:is)?re(?:inspection|test)|nachprufung|reinspecao')],
  service: [form('service(?:type)?|inspectiontype|prufart|tipo(?:de)?servico')],
  'last-valid-day': [
    /^lastvalidday$/,
    form(
      'valid(?:until|to|through)|expir(?:es|y|ation)(?:date)?|gultigbis|geeichtbis|validoate|(?:data(?:d[ae])?)?validade',
    ),
  ],
  deadline: [form('deadline|(?:repair|verify)by|frist|prazo')],
  error: [
    form(
      String.raw`(?:measured)?error|(?:(?:measured)?error|deviation|(?:mess)?abweichung|fehler|erro)[[(]?(?:in|em)?(?:%|percent|prozent)[\])]?`,
    ),
  ],
  seal: [form(`(?:new)?seals?${NUMBER}?|(?:ne[wu]e?)?plomben?${NUMBER}?|siegel|(?:novos?)?lacres?`)],
  certificate: [form(`(?:certificate|eichschein)${NUMBER}?|(?:${NUMERO})?certificado`)],
  repairer: [
    form(
      `(?:repair(?:ers?)?)?mark|(?:repairer|licen[cs]e)${NUMBER}|instandsetzer(?:kennzeichen|${NUMBER})|marca(?:de)?reparo|(?:${NUMERO})?autorizacao`,
    ),
    form('repairer|licen[cs]e|instandsetzer|permissionaria'),
  ],
  kind: [form('kinds?|(?:instrument|device)?types?|(?:mess)?geratearten?|tipos?(?:de)?(?:instrumentos?)?')],
  since: [form('since|(?:valid)?from|issued(?:on)?|gultig(?:ab|von)|seit|(?:valido)?desde')],
} as const satisfies Fields['titles']

export const ENTRY_FIELDS: Fields = {
  found: ['instrument', 'serial', 'type', 'make', 'model', 'approval', 'place', 'pump', 'holder', 'deleted'],
  named: ['public'],
  keys: ['instrument', 'serial'],
  titles: TITLES,
}

const VISIT = ['instrument', 'serial', 'date', 'order', 'deadline', 'seal'] as const
/** An authority's remarks often name people, so they are read only on request. */
const OF_VISITS = { named: ['reason'], keys: ['instrument', 'serial'], titles: TITLES } as const

export const INSPECTION_FIELDS: Fields = {
  ...OF_VISITS,
  found: [...VISIT, 'result', 'reinspection', 'service', 'last-valid-day', 'valid-for', 'error', 'certificate'],
}
export const REPAIR_FIELDS: Fields = { ...OF_VISITS, found: [...VISIT, 'repairer'] }
export const LICENCE_FIELDS: Fields = {
  found: ['repairer', 'kind', 'since', 'last-valid-day', 'valid-for', 'verify-within'],
  // Naming a member lets it report repairs, which is the issuer's own decision.
  named: ['member', 'reason'],
  keys: ['repairer'],
  titles: TITLES,
}

/** Number of rows whose values decide what a column holds. */
const SAMPLE_ROWS = 1_000
/** The fields that say what happened and when. An option must not stand in for some of a column's cells. */
const DECISIVE: readonly Field[] = ['date', 'since', 'result', 'last-valid-day']

/** A list whose columns have been checked against their values. */
export interface RegisterFile extends ListFile {
  readonly notes: readonly string[]
}

/** Stands for the list of a command that takes all values from its options. */
export const NO_FILE: RegisterFile = {
  ...{ path: '', separator: ',', titles: [], columns: new Map(), keepsDigits: new Set(), dates: new Map() },
  ...{ mapped: new Map(), notes: [] },
  async *rows() {},
}

/**
 * Drops the columns whose titles promise more than their values keep: those of names and addresses.
 * @throws EtalonError `cli/usage` if the list's meaning is in doubt
 */
export async function checkColumns(list: ListFile, fields: Fields, defaults: Defaults): Promise<RegisterFile> {
  const sample: (readonly string[])[] = []
  for await (const { cells } of list.rows()) if (sample.push(cells) === SAMPLE_ROWS) break
  const valuesOf = (index = -1): string[] => sample.map((it) => it[index] ?? '').filter((it) => !isBlank(it))
  const columns = new Map(list.columns)
  const titleOf = (field: Field): string => list.titles[columns.get(field) ?? -1] ?? ''
  const mapped = list.mapped
  const notes: string[] = []

  const serial = columns.get('serial')
  if (!columns.has('instrument') && serial !== undefined) {
    const id = list.titles.find((it) => isBareIdTitle(it) && !isRowNumberTitle(it))
    if (id !== undefined)
      throw usage(
        `the column ${quoted(id)} counts the rows, so it is not taken as the id`,
        `Name the column of the ids with --column instrument=TITLE, be it this one or ${quoted(titleOf('serial'))}.`,
      )
    columns.set('instrument', serial)
    notes.push('the list has no column of ids, so the serial number is the id')
  }

  for (const field of ['place', 'holder'] as const) {
    const values = mapped.has(field) ? [] : valuesOf(columns.get(field))
    if (2 * values.filter((it) => !isReference(it)).length <= values.length) continue
    const remedy = `name a column of references, such as customer numbers, with --column ${field}=TITLE`
    notes.push(`${quoted(titleOf(field))} holds names or addresses, which are never sent; for the ${field}, ${remedy}`)
    columns.delete(field)
  }

  const twice = DECISIVE.find((it) => columns.has(it) && defaults[it] !== undefined)
  if (twice !== undefined)
    throw usage(
      `both an option and the column ${quoted(titleOf(twice))} give the ${twice}`,
      `Omit the option, or ignore the column with --column ${twice}=`,
    )
  if (fields.found.includes('result') && !columns.has('result') && !mapped.has('result')) {
    // A single letter could be anything in a column of unknown meaning.
    const contradicts = (cell: string): boolean => cell.length > 1 && resultOf(cell) === (defaults.result === 'failed')
    const results = list.titles.filter((_, i) => valuesOf(i).some(contradicts))
    if (defaults.result === undefined || results.length > 0)
      throw usage(
        defaults.result !== undefined
          ? `the column ${titleList(results)} has results that contradict --${defaults.result}`
          : `${list.path} has no column result, only ${titleList(list.titles)}`,
        'Name its column with --column result=TITLE. If all rows have one result, use --passed or --failed.',
      )
  }
  // Otherwise only the rejections would be recorded, and leave every instrument that ever failed out of use.
  const hasPass = defaults.result === 'passed' || valuesOf(columns.get('result')).some((it) => resultOf(it))
  if (hasPass && !(['last-valid-day', 'valid-for'] as const).some((it) => columns.has(it) || defaults[it]))
    throw usage(
      `${list.path} does not say how long a verification is valid`,
      'Add --valid-for, such as 1y, 18mo or unlimited, or name a column with --column last-valid-day=TITLE.',
    )
  const keepsDigits = new Set(list.keepsDigits)
  if (columns.get('instrument') === serial && keepsDigits.has('serial')) keepsDigits.add('instrument')
  return { ...list, columns, keepsDigits, notes }
}
