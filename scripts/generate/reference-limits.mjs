// Generates docs/reference/limits.md from the constants whose doc comment ends with a tag of the form
// `@limit UNIT. Beyond the limit: CONSEQUENCE`, and docs/internals/bounds.md from those with `@bound` in its place.
import { readdirSync, readFileSync } from 'node:fs'
import { runInNewContext } from 'node:vm'
import ts from 'typescript'
import * as units from '../../dist/src/base/units.js'
import { newestVersions } from '../../dist/src/contracts/engine/next-version.js'
import { BUILT_IN_CONTRACTS } from '../../dist/src/contracts/index.js'
import { DEFAULT_PARAMETERS } from '../../dist/src/protocol/codec/genesis.js'
import { defaultBudgets } from '../../dist/src/replica/peering/peer-budgets.js'

/** The folders to scan, by the prefix that their files have in `SECTIONS`. */
const SOURCES = {
  '': new URL('../../src/', import.meta.url),
  'dashboard/': new URL('../../dashboard/src/', import.meta.url),
}

const HEADER = `# Limits

These are the limits that an operator, a client or a contract can reach. [Errors](errors.md) explains the codes. The genesis file sets further limits, the
[network parameters](configuration.md#network-parameters). \`npm run codegen\` generates this page from the code, and another with the [internal bounds](../internals/bounds.md).`

const BOUNDS_HEADER = `# Internal bounds

These bounds protect a process from faulty peers and crafted files, size its caches and queues, or shorten its reports. Ordinary use does not reach them, or
needs no action when it does. [Limits](../reference/limits.md) has those that users can meet. \`npm run codegen\` generates both pages from the code.`

/** A limit belongs to the first section that matches its file. */
const SECTIONS = [
  ['Transactions and networks', /^protocol\/(types\/|codec\/commands)/],
  [
    'API and SDK',
    /^(node\/api(?!\/query-scheduler)|node\/services\/(queries|replies)|client|apps\/(records(?!\/offline)|logbook|bills\/series|measuring\/client))\/|^protocol\/codec\/(block-page|chain-page|channel|idempotency|query-answers|receipt-code|view-links)/,
  ],
  ['Replica', /^(replica|node|ledger|p2p|apps\/measuring\/attestation)\/|^protocol\/codec\/(packed-frames|recovery)/],
  ['Names and addresses', /^(net|apps\/postgres)\//],
  ['Gateway', /^apps\/gateway\//],
  ['Dashboard', /^dashboard\//],
  ['Benchmark', /^apps\/benchmark\/|^cli\/commands\/bench\//],
  ['Any contract', /^contracts\/engine\//],
  ['Code on the ledger', /^contracts\/(code|debug|sandbox)\//],
  ...newestVersions(BUILT_IN_CONTRACTS).map(({ name }) => [`Contract ${name}`, new RegExp(`^contracts/${name}/`)]),
  ['Formats', /^(metrology|sealed|base\/crypto)\/|^base\/(file-json|json-limits)|^apps\/records\/offline\/loose-keys/],
  ['Calibration certificates', /^apps\/certificates\/dcc\//],
  ['Signers and time stamps', /^apps\/(timestamp|x509)\//],
  ['Command-line files and tables', /^(cli|apps|platform)\//],
]

/** Comments for constants of src/sealed, whose files never change. */
const SEALED = {
  DECIMAL_LENGTH_MAX: 'Maximum length of a decimal number. @limit characters. Beyond the limit: The number is invalid.',
  DECIMAL_EXPONENT_MAX: 'Largest exponent after `e`. @limit (absolute value). Beyond the limit: The number is invalid.',
}

/** Larger units, largest first. */
const MULTIPLES = {
  bytes: { MiB: 1_048_576, KiB: 1_024 },
  ms: { days: 86_400_000, min: 60_000, s: 1_000 },
}

function amount(value, unit) {
  const fits = ([, size]) => value % size === 0
  const [name, size] = Object.entries(MULTIPLES[unit] ?? {}).find(fits) ?? [unit, 1]
  return `${(value / size).toLocaleString('en')} ${name}`.replace(/^1 days$/, '1 day')
}

function commentOf(node) {
  const comment = node.getFullText().slice(0, node.getLeadingTriviaWidth())
  const [, text = ''] = /.*\/\*\*(.*?)\*\/\s*$/s.exec(comment) ?? []
  // Paragraphs after the first explain the value to maintainers.
  return text
    .replace(/\n\s*\*\n.*?(?=@limit|@bound)/s, ' ')
    .replace(/\s*\n\s*\*?\s*/g, ' ')
    .trim()
}

/**
 * Returns the limits of one source file. A value may be computed from units, and from other constants of the same file.
 * @param {'@limit' | '@bound'} tag
 * @throws if a tag is malformed, or is not at a constant or at a property of one
 */
export function limitsOf(file, text, tag = '@limit') {
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true)
  const constants = source.statements.filter(ts.isVariableStatement).map((node) => {
    const [{ name, initializer }] = node.declarationList.declarations
    return {
      node,
      name,
      initializer: initializer && ts.isAsExpression(initializer) ? initializer.expression : initializer,
    }
  })
  const properties = constants.flatMap(({ initializer }) =>
    (initializer?.properties ?? []).map((node) => ({ node, name: node.name, initializer: node.initializer })),
  )
  const scope = { ...units }
  const evaluate = (expression) => runInNewContext(expression.getText(), scope)
  for (const { name, initializer } of constants) {
    Object.defineProperty(scope, name.getText(), { get: () => evaluate(initializer) })
  }
  const limits = [...constants, ...properties].flatMap(({ node, name, initializer }) => {
    const comment = (file.startsWith('sealed/') ? SEALED[name?.getText()] : commentOf(node)) ?? ''
    const [, meaning, unit, beyond] = new RegExp(`^(.+) ${tag} ([^.]+)\\. Beyond the limit: (.+)$`).exec(comment) ?? []
    return meaning === undefined ? [] : [{ file, meaning, limit: amount(Number(evaluate(initializer)), unit), beyond }]
  })
  if (limits.length < text.split(tag).length - 1) throw new Error(`${file}: a ${tag} is malformed or misplaced`)
  return limits
}

const table = (columns, rows) =>
  [columns, columns.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n')

/** Drops the unit if the description begins with it, as in "Maximum number of seals: 8 seals". */
function withoutRepeatedUnit(limit, meaning) {
  const [number, ...unit] = limit.split(' ')
  const subject = meaning.toLowerCase().split(/\W+/).slice(0, 4)
  return unit.length === 1 && unit[0].length > 3 && subject.includes(unit[0]) ? number : limit
}

/** A consequence gets its own table once a section repeats it this often. */
const REPEATS_MIN = { sentence: 5, code: 9 }

/** Returns a section's tables, so that a frequent consequence is stated only once. */
function tablesOf(rows) {
  const rowsWith = (consequence) => rows.filter(([, , beyond]) => beyond === consequence)
  const frequent = [...new Set(rows.map(([, , beyond]) => beyond))].filter(
    (beyond) => rowsWith(beyond).length >= REPEATS_MIN[beyond.endsWith('.') ? 'sentence' : 'code'],
  )
  const others = rows.filter(([, , beyond]) => !frequent.includes(beyond))
  const shared = frequent.flatMap((beyond) => {
    const intro = beyond.endsWith('.')
      ? `Beyond these limits, ${beyond[0].toLowerCase()}${beyond.slice(1, -1)}:`
      : `Beyond these limits, the error is ${beyond}:`
    const cells = rowsWith(beyond).map(([what, limit]) => [what, limit])
    return [intro, table(['what', 'limit'], cells)]
  })
  return others.length === 0 ? shared : [table(['what', 'limit', 'beyond the limit'], others), ...shared]
}

function sections(tag) {
  const limits = Object.entries(SOURCES)
    .flatMap(([prefix, folder]) =>
      readdirSync(folder, { recursive: true })
        .filter((file) => /\.tsx?$/.test(file))
        .sort()
        .map((file) => [prefix + file, readFileSync(new URL(file, folder), 'utf8')]),
    )
    .filter(([file, text]) => file.startsWith('sealed/') || text.includes(tag))
    .flatMap(([file, text]) => limitsOf(file, text, tag))
  const rows = new Map(SECTIONS.map(([title]) => [title, []]))
  for (const { file, meaning, limit, beyond } of limits) {
    const [title] = SECTIONS.find(([, files]) => files.test(file)) ?? []
    if (title === undefined) throw new Error(`${file}: no section of limits.md matches this file`)
    rows.get(title).push([meaning.replace(/\.$/, ''), withoutRepeatedUnit(limit, meaning), beyond])
  }
  return [...rows]
    .filter(([, cells]) => cells.length > 0)
    .map(([title, cells]) => [`## ${title}`, ...tablesOf(cells)].join('\n\n'))
}

function costs() {
  const methods = newestVersions(BUILT_IN_CONTRACTS).flatMap((contract) =>
    Object.entries(contract.methods).map(([name, { cost = 1 }]) => ({ name: `\`${contract.name}.${name}\``, cost })),
  )
  const rows = [...new Set(methods.map(({ cost }) => cost))]
    .filter((cost) => cost > 1)
    .sort((a, b) => b - a)
    .map((cost) => [methods.flatMap((it) => (it.cost === cost ? it.name : [])).join(', '), cost.toLocaleString('en')])
  return `## Method costs

A block executes at most \`proposalCostMax\` cost units, and skips further transactions with \`transaction/over-cost\`. A method that costs more cannot be
called. The \`governance\` methods cost 1, so no limit can block the vote that changes it.

Transactions are never interrupted. The longest, \`fuel.analyse\` on the largest region, blocks a replica's thread for up to 0.8 s. A contract
outside this repository must limit its own methods' running time.

${table(['methods', 'cost units'], [...rows, ['all others', '1']])}`
}

function budgets() {
  const { perSecond, burstSeconds } = defaultBudgets(4, DEFAULT_PARAMETERS.window)
  const rows = Object.entries(perSecond).map(([name, { checks, bytes }]) => [
    `\`${name}\``,
    checks.toLocaleString('en'),
    amount(bytes, 'bytes'),
  ])
  return `## Peer budgets

These budgets are per second, with four replicas and the default window. The check budgets grow with both. A peer can save up ${burstSeconds} seconds' worth. Beyond that,
the replica pauses reading from it, which \`etalon_peers_total{kind="paused.CLASS"}\` counts.

${table(['class', 'signature checks', 'bytes'], rows)}`
}

const MEMORY = `## Memory for files

A file that is read in one piece takes about twice its size outside the heap, for its bytes and its text, or three times if the text is not ASCII. A
compressed file counts with its unpacked size. Lists, statements, level logs and block exports in plain files are streamed.

| file | heap | peak memory |
| --- | --- | --- |
| A gateway's input file: one JSON message of 249 MiB with 167,000 records, without storing them | 256 MB | 570 MiB |
| A table of 500,000 lines with seven columns, up to the check of its intervals | 256 MB | 420 MiB |
| A workbook with ten million numbers, in 236 MiB of XML | 256 MB | 640 MiB |
| A receipt with almost the maximum number of JSON values, up to the check of its network | 256 MB | 420 MiB |

Each file was generated, and read by a new process of Node 26 on 64-bit Linux. The heap is the value of \`--max-old-space-size\` with which that succeeded.
Peak memory is the process's largest resident set (\`VmHWM\`), of which Node and etalon take about 70 MiB. A command also needs heap for what it keeps,
such as a survey's refuels or a logbook export's entries.`

export const limitsPage = () => `${[HEADER, ...sections('@limit'), MEMORY, costs()].join('\n\n')}\n`

export const boundsPage = () => `${[BOUNDS_HEADER, ...sections('@bound'), budgets()].join('\n\n')}\n`
