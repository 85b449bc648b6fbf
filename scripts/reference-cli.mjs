// docs/reference/cli.md: a section for each command with its description, usage and options, made from the program.
import { SHARED } from '../dist/src/cli/command.js'
import { createProgram } from '../dist/src/cli/program.js'

/** @param {string} text current page, with notes below the generated parts */
export async function cliPage(text) {
  const [intro, ...old] = text.split(/^(?=## )/m)
  const notes = new Map(old.map(readNotes))
  const commands = inPageOrder(commandsOf(await createProgram()), [...notes.keys()])
  const sections = [...sharedSections(commands), ...commands.map(commandSection)]
  const unknown = [...notes.keys()].filter((title) => !sections.some((section) => section.title === title))
  const lost = unknown.filter((title) => notes.get(title) !== '')
  if (lost.length > 0) throw new Error(`cli.md has notes on commands that do not exist: ${lost.join(', ')}`)
  const parts = sections.map(({ title, body }) =>
    [`## ${title}`, ...body, notes.get(title)].filter(Boolean).join('\n\n'),
  )
  return `${[intro.trimEnd(), ...parts].join('\n\n')}\n`
}

/**
 * The examples on the page build on each other, so top-level commands keep their places there. New ones go last.
 * @param {readonly { name: string }[]} commands
 * @param {readonly string[]} titles of the current sections
 */
function inPageOrder(commands, titles) {
  const topLevelOf = (name) => /etalon ([a-z-]+)/.exec(name)?.[1]
  const order = [...titles, ...commands.map(({ name }) => name)].map(topLevelOf)
  const rank = ({ name }) => order.indexOf(topLevelOf(name))
  return commands.toSorted((a, b) => rank(a) - rank(b))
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
const linkTo = (title) => `[${title}](#${title.toLowerCase().replaceAll(' ', '-')})`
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
