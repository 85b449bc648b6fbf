// docs/reference/etalon.1: the manual page, made from the program.
import { SHARED } from '../../dist/src/cli/command.js'
import { createProgram } from '../../dist/src/cli/program.js'
import { argumentUsage, commandsOf } from './reference-cli.mjs'

export async function manPage() {
  const program = await createProgram()
  const commands = commandsOf(program)
  const parts = [
    '.TH ETALON 1',
    '.SH NAME',
    `etalon \\- ${escaped(program.description())}`,
    '.SH SYNOPSIS',
    '.B etalon',
    '\\fIcommand\\fR [\\fIargument\\fR ...] [\\fIoption\\fR ...]',
    '.SH COMMANDS',
    ...commands.flatMap(commandLines),
    ...Object.values(SHARED).flatMap((heading) => sharedLines(heading, commands)),
    '.SH EXIT STATUS',
    ...[
      ['0', 'Success.'],
      ['1', 'A check failed, a contract refused the transaction, or an error occurred.'],
      ['2', 'A usage error, an existing output file, or a missing input file other than a key or token.'],
      ['3', 'The transaction outcome is unknown.'],
      ['4', 'A ledger file cannot be read from disk. Restarting will not help.'],
    ].flatMap(([status, text]) => item(status, text)),
  ]
  return `${parts.join('\n')}\n`
}

function commandLines({ name, command }) {
  const usage = [name, ...command.registeredArguments.map(argumentUsage)].join(' ')
  const own = command.options.filter(({ helpGroupHeading }) => !Object.values(SHARED).includes(helpGroupHeading))
  const shared = Object.values(SHARED).filter((heading) =>
    command.options.some(({ helpGroupHeading }) => helpGroupHeading === heading),
  )
  return [
    `.SS "${escaped(usage)}"`,
    `${escaped(sentence(command.description()))}.`,
    ...(shared.length === 0 ? [] : [`Accepts ${shared.map(titleOf).join(' and ')}.`]),
    ...command.registeredArguments.flatMap((it) => item(it.name(), it.description)),
    ...own.flatMap(optionLines),
  ]
}

/** The options that several commands share, each one once. */
function sharedLines(heading, commands) {
  const options = commands.flatMap(({ command }) => command.options.filter((it) => it.helpGroupHeading === heading))
  const unique = options.filter(({ flags }, i) => options.findIndex((it) => it.flags === flags) === i)
  return [`.SH ${titleOf(heading).toUpperCase()}`, ...unique.flatMap(optionLines)]
}

function optionLines({ flags, description, defaultValue, mandatory, negate }) {
  const otherwise = defaultValue === undefined || negate ? '' : ` (default ${defaultValue})`
  return item(flags, `${description}${mandatory ? ' (required)' : otherwise}`)
}
const item = (term, text) => ['.TP', `.B ${escaped(term)}`, escaped(sentence(text))]
const titleOf = (heading) => heading.replace(':', '').toLowerCase()
const sentence = (text) => text.charAt(0).toUpperCase() + text.slice(1)

/** Backslashes, hyphens, and dots or quotes at the start of a line have a meaning in roff. */
const escaped = (text) =>
  text
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replaceAll('"', '\\(dq')
    .replaceAll('\n', ' ')
    .replace(/^([.'])/, '\\&$1')
