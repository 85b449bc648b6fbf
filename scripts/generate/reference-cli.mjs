// The command reference, made from the program: docs/reference/cli.md has the shared options, and docs/reference/cli/
// has a page for each group of `etalon --help`.
import { SHARED } from '../../dist/src/cli/command.js'
import { createProgram } from '../../dist/src/cli/program.js'

const program = await createProgram()
const GROUPS = [...Map.groupBy(program.commands, (command) => command.helpGroup())].map(([heading, commands]) => ({
  title: heading.replace(':', ''),
  link: `cli/${/^\w+/.exec(heading)[0].toLowerCase()}.md`,
  commands,
}))

/** Maps each page to the function that makes it from its current text, which has notes below the generated parts. */
export const CLI_PAGES = Object.fromEntries([
  ['docs/reference/cli.md', overviewPage],
  ...GROUPS.map((group) => [`docs/reference/${group.link}`, (text) => groupPage(group, text)]),
])

function overviewPage(text) {
  const [intro] = text.split(/^(?=## )/m)
  const rows = GROUPS.map(({ title, link, commands }) => [
    `[${title}](${link})`,
    commands.map((command) => `\`${command.name()}\``).join(', '),
  ])
  return pageOf(intro, [{ title: 'Commands', body: [table(rows)] }, ...sharedSections(commandsOf(program))], text)
}

function groupPage({ title, commands }, text) {
  const intro = `# ${title}\n\n[The command line](../cli.md) lists the other groups, and explains the exit status and the shared options.`
  const rows = commands.map((command) => {
    const [first] = commandsOf({ commands: [command] })
    return [`[\`${command.name()}\`](#${anchorOf(first.name)})`, command.description()]
  })
  return pageOf(`${intro}\n\n${table(rows)}`, commandsOf({ commands }).map(commandSection), text)
}

/** Joins generated sections, each followed by the notes that it has in the current text. */
function pageOf(intro, sections, text) {
  const [, ...old] = text.split(/^(?=## )/m)
  const notes = new Map(old.map(readNotes))
  const unknown = [...notes.keys()].filter((title) => !sections.some((section) => section.title === title))
  const lost = unknown.filter((title) => notes.get(title) !== '')
  if (lost.length > 0) throw new Error(`a page has notes on commands that are not in its group: ${lost.join(', ')}`)
  const parts = sections.map(({ title, body }) =>
    [`## ${title}`, ...body, notes.get(title)].filter(Boolean).join('\n\n'),
  )
  return `${[intro.trimEnd(), ...parts].join('\n\n')}\n`
}

/** Splits a section into its title and the notes: all text below the generated description, usage and table. */
function readNotes(section) {
  const [title, ...blocks] = section.trimEnd().split('\n\n')
  if (title.includes('`etalon ')) blocks.splice(0, 2)
  if (blocks[0]?.startsWith('| ')) blocks.shift()
  return [title.slice('## '.length), blocks.join('\n\n')]
}

/** Returns all commands that can be called, with their full names. */
export function commandsOf(parent, prefix = 'etalon') {
  return parent.commands.flatMap((command) => {
    const name = `${prefix} ${command.name()}`
    const isCallable = command.commands.length === 0 || command.options.length > 0
    return [...(isCallable ? [{ name, command }] : []), ...commandsOf(command, name)]
  })
}

/** One section for each group of options that several commands share. */
function sharedSections(commands) {
  return Object.values(SHARED).map((heading) => {
    const options = commands.flatMap(({ command }) => command.options.filter((it) => it.helpGroupHeading === heading))
    const unique = options.filter(({ flags }, i) => options.findIndex((it) => it.flags === flags) === i)
    return { title: titleOf(heading), body: [table(unique.map(optionRow))] }
  })
}

function commandSection({ name, command }) {
  const shared = Object.values(SHARED).filter((heading) =>
    command.options.some((it) => it.helpGroupHeading === heading),
  )
  const own = command.options.filter(
    ({ helpGroupHeading, long }) => !shared.includes(helpGroupHeading) && long !== '--json',
  )
  const rows = [
    ...command.registeredArguments.map((it) => [`\`${it.name()}\``, it.description, it.defaultValue]),
    ...own.map(optionRow),
    ...shared.map((heading) => [linkTo(titleOf(heading)), sharedNames(command, heading)]),
  ]
  const usage = [name, ...command.registeredArguments.map(argumentUsage), '[options]'].join(' ')
  return {
    title: `\`${name}\``,
    body: [
      `${sentence(command.description())}.`,
      `\`\`\`\n${usage}\n\`\`\``,
      ...(rows.length === 0 ? [] : [table(rows)]),
    ],
  }
}

const titleOf = (heading) => heading.replace(':', '')
const anchorOf = (title) => title.toLowerCase().replaceAll(' ', '-')
const linkTo = (title) => `[${title}](../cli.md#${anchorOf(title)})`
const sharedNames = ({ options }, heading) =>
  options.flatMap(({ long, helpGroupHeading }) => (helpGroupHeading === heading ? [`\`${long}\``] : [])).join(', ')
const optionRow = ({ flags, description, defaultValue, mandatory, negate }) => [
  `\`${flags}\``,
  mandatory ? `${description} (required)` : description,
  negate ? undefined : defaultValue,
]

export function argumentUsage(argument) {
  const name = `${argument.name()}${argument.variadic ? '...' : ''}`
  return argument.required ? `<${name}>` : `[${name}]`
}

function table(rows) {
  const lines = rows.map(([name, text, value]) => {
    const otherwise = value === undefined ? '' : ` (default \`${value}\`)`
    return `| ${name} | ${sentence(text)}${otherwise} |`.replaceAll('\n', ' ')
  })
  return ['| | |', '|---|---|', ...lines].join('\n')
}

const sentence = (text) => text.charAt(0).toUpperCase() + text.slice(1)
