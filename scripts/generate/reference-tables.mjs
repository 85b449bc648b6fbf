// Generates the section "Tables" of docs/reference/tables.md from the schema.
import { EVENT_KEY, OF_EVENT } from '../../dist/src/apps/export/tables/columns.js'
import { FINDING } from '../../dist/src/apps/export/tables/groups/stations.js'
import { SCHEMA_VERSION, TABLES } from '../../dist/src/apps/export/tables/schema.js'

const HEADING = '## Tables\n'

const code = (names) => names.map((name) => `\`${name}\``).join(', ')
const namesOf = (columns) => code(columns.map(({ name }) => name))
const rowOf = ({ name, type, about }) => `| \`${name}\` | ${type} | ${about} |`
const listOf = (columns) => ['| column | type | meaning |', '|---|---|---|', ...columns.map(rowOf)].join('\n')

/** Leaves out the leading columns and the `X_text` of each decimal, which the page explains once. */
function listedColumns({ columns }) {
  const texts = columns.filter(({ type }) => type === 'decimal').map(({ name }) => `${name}_text`)
  return columns.filter((column) => !OF_EVENT.includes(column) && !texts.includes(column.name))
}

/** These names recur, but their descriptions make sense only within a table. */
const NEVER_SHARED = [
  'change',
  'counter',
  'gap',
  'name',
  'value',
  ...FINDING.map(({ name }) => name),
  'first_month',
  'last_month',
  'valid_from',
  'valid_until',
  'verdict',
]

/** Returns the columns that several tables define identically, by name. */
function sharedColumns() {
  const all = Object.values(TABLES).flatMap(listedColumns)
  const recurs = (column) => all.filter((other) => rowOf(other) === rowOf(column)).length > 1
  return new Map(all.filter((it) => recurs(it) && !NEVER_SHARED.includes(it.name)).map((it) => [it.name, it]))
}

const SHARED = sharedColumns()
const isShared = (column) => SHARED.has(column.name) && rowOf(SHARED.get(column.name)) === rowOf(column)

function section([name, table]) {
  const { about, columns, key, events = [], items } = table
  const leading = columns.filter((column) => OF_EVENT.includes(column))
  const usualKey = items === undefined ? EVENT_KEY : [...EVENT_KEY, 'item_index']
  const facts = [
    ['Events', code(events)],
    ['Key', code(key) === code(usualKey) ? '' : code(key)],
    ['Leading columns', leading.length === OF_EVENT.length ? '' : namesOf(leading)],
    ['Shared columns', namesOf(listedColumns(table).filter(isShared))],
  ].flatMap(([label, names]) => (names === '' ? [] : `- ${label}: ${names}`))
  const own = listedColumns(table).filter((column) => !isShared(column))
  const parts = [`### ${name}`, about, facts.join('\n'), own.length === 0 ? '' : listOf(own)]
  return parts.filter((part) => part !== '').join('\n\n')
}

/** @param {string} page the existing page, whose text above the heading is kept */
export function tablesPage(page) {
  const parts = [
    `This is schema version ${SCHEMA_VERSION}. \`npm run codegen\` generates this section.`,
    `Unless stated otherwise, a table's key is ${code(EVENT_KEY)}, plus \`item_index\` if it has one, and its leading columns are:`,
    listOf(OF_EVENT),
    'Several tables share the following columns. The `X_text` column that follows each [decimal](#types) is not listed.',
    listOf([...SHARED.values()]),
    ...Object.entries(TABLES).map(section),
  ]
  return `${page.slice(0, page.indexOf(HEADING))}${HEADING}\n${parts.join('\n\n')}\n`
}
