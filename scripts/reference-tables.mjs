// Generates the section "Tables" of docs/reference/tables.md from the schema.
import { OF_EVENT } from '../dist/src/apps/export/tables/columns.js'
import { SCHEMA_VERSION, TABLES } from '../dist/src/apps/export/tables/schema.js'

const HEADING = '## Tables\n'

const code = (names) => names.map((name) => `\`${name}\``).join(', ')

const listOf = (columns) =>
  [
    '| column | type | meaning |',
    '|---|---|---|',
    ...columns.map(({ name, type, about }) => `| \`${name}\` | ${type} | ${about} |`),
  ].join('\n')

function section([name, { about, columns, key, events }]) {
  const shared = columns.filter((column) => OF_EVENT.includes(column))
  const facts = [
    ...(events === undefined ? [] : [`- Events: ${code(events)}`]),
    `- Key: ${code(key)}`,
    `- Shared columns: ${shared.length === OF_EVENT.length ? 'all' : code(shared.map((column) => column.name))}`,
  ]
  const own = columns.filter((column) => !shared.includes(column))
  return [`### ${name}`, about, facts.join('\n'), listOf(own)].join('\n\n')
}

/** @param {string} page the existing page, whose text above the heading is kept */
export function tablesPage(page) {
  const intro = `This is schema version ${SCHEMA_VERSION}. \`npm run codegen\` generates this section. Each table begins with shared columns:`
  const parts = [intro, listOf(OF_EVENT), ...Object.entries(TABLES).map(section)]
  return `${page.slice(0, page.indexOf(HEADING))}${HEADING}\n${parts.join('\n\n')}\n`
}
