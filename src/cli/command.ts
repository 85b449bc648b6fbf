import { Command, Help, type OptionValues } from '@commander-js/extra-typings'

/**
 * Builders that create a command with a shared set of options, and infer the options' types. The help and
 * docs/reference/cli.md are generated from the commands.
 */

/** Help headings for the shared options, which the reference page describes only once. */
export const SHARED = {
  network: 'Network options:',
  reader: 'Reader options:',
  submitter: 'Submitter options:',
} as const

const UP = ['--up <dir>', 'folder created by `etalon up` (default: .etalon/up, if it exists)'] as const
const GENESIS = ['--genesis <file>', 'genesis file (or ETALON_GENESIS)'] as const

/** The option that names the receivers of a bearer token. */
export const TOKEN_URL = [
  '--token-url <url>',
  'URL that may receive the token; may be repeated (required with several URLs, except in an `up` folder)',
  collect,
] as const

/** The option for contracts that are not built in. */
export const MODULE = ['--module <file>', 'JavaScript module with custom contracts; may be repeated'] as const

const help = new Help()

/**
 * Creates a command without shared options. It is used for commands that group subcommands, and is the base of the
 * other builders.
 */
export const group = (name: string) =>
  new Command(name)
    .exitOverride()
    .showHelpAfterError('(--help lists commands and options)')
    .configureHelp({
      optionDescription: (option) => `${help.optionDescription(option)}${option.mandatory ? ' (required)' : ''}`,
    })

/** Creates a command whose only shared option is `--json`, such as one that works on local files. */
export const command = (name: string) => group(name).option('--json', 'print the result as JSON')

/** A command that checks something offline, against the genesis. */
export const checking = (name: string) =>
  command(name)
    .optionsGroup(SHARED.network)
    .option(...GENESIS)
    .option(...UP)
    .optionsGroup('')

/** A command that contacts replicas and shows their answers without proof. */
export const contacting = (name: string) =>
  command(name)
    .optionsGroup(SHARED.network)
    .option('--url <url>', 'replica URL; may be repeated (or ETALON_URL)', collect)
    .option(...UP)
    .optionsGroup('')

const withGenesis = (name: string) =>
  contacting(name)
    .optionsGroup(SHARED.network)
    .option(...GENESIS)
    .optionsGroup('')

/** A command that reads the ledger. A replica may require the reader to authenticate. */
export const reading = (name: string) =>
  withGenesis(name)
    .optionsGroup(SHARED.reader)
    .option('--key <file>', 'member key file, for replicas that restrict reads')
    .option('--token-file <file>', 'bearer token file, for replicas that restrict reads')
    .option(...TOKEN_URL)
    .option('--allow-stale', 'read from a replica that is behind or cut off, as in an audit')
    .optionsGroup('')

/** A command that acts on behalf of a member or a client. */
export const submittingAs = (name: string) =>
  withGenesis(name)
    .optionsGroup(SHARED.submitter)
    .option('--key <file>', 'member key file to sign with')
    .option('--organization <id>', 'organization of a client that uses a token instead of a key')
    .option('--client <name>', "that client's name in the replica's config")
    .option('--token-file <file>', "file with that client's bearer token")
    .option(...TOKEN_URL)
    .optionsGroup('')

/** A command that submits a transaction and verifies its receipt. */
export const submitting = (name: string) =>
  submittingAs(name)
    .optionsGroup(SHARED.submitter)
    .option('--out <file>', 'write the receipt to a file')
    .optionsGroup('')

/** Options of a command, as its action receives them. */
export type OptionsOf<Declared extends { opts(): unknown }> = Readonly<ReturnType<Declared['opts']>>
export type NetworkOptions = OptionsOf<ReturnType<typeof reading>>
export type SubmitOptions = OptionsOf<ReturnType<typeof submitting>>

/** Collects the values of an option that may be repeated. */
export function collect(value: string, earlier: readonly string[] | undefined): readonly string[] {
  return [...(earlier ?? []), value]
}

/**
 * Returns a function that adds options to a command. The caller supplies their type, because the compiler cannot infer
 * it for a generic command.
 */
export const addingOptions =
  <Added>(definitions: Readonly<Record<string, readonly unknown[]>>) =>
  <Args extends unknown[], Options extends OptionValues>(
    to: Command<Args, Options>,
  ): Command<Args, Options & Added> => {
    const untyped = to as unknown as { option(...definition: readonly unknown[]): unknown }
    for (const definition of Object.values(definitions)) untyped.option(...definition)
    return to as never
  }
