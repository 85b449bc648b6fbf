import { Command, type CommandUnknownOpts } from '@commander-js/extra-typings'
import { RELEASE } from '../base/release.ts'
import { runCommand } from './run-command.ts'
import { versionText } from './version.ts'

const AFTER_HELP = `
First steps:
  etalon up                                   run a local network
  etalon status                               check on its replicas
  etalon contracts logbook                    see what a contract accepts
  etalon log append note meter-17 'seal replaced' \\
    --key .etalon/up/maker/admin.key.json --out receipt.json
  etalon verify receipt.json                  verify the receipt offline

Exit status: 0 success, 1 check failed, 2 usage error, 3 outcome unknown,
4 disk failed.
docs/README.md lists the guides for each role, and docs/reference/cli.md
describes every command.`

interface Entry {
  readonly description: string
  readonly load: () => Promise<CommandUnknownOpts>
}

/** The top-level commands, grouped by their heading in the help. Each command's module is loaded on demand. */
const GROUPS: Readonly<Record<string, Readonly<Record<string, Entry>>>> = {
  'Common commands:': {
    up: {
      description: 'run a local network, with one process per organization',
      load: async () => (await import('./commands/up.ts')).up,
    },
    status: {
      description: 'show the status of replicas and archives',
      load: async () => (await import('./commands/status.ts')).status,
    },
    verify: {
      description: 'verify a receipt, proof, bill, export or certificate offline',
      load: async () => (await import('./commands/verify/index.ts')).verifyWith(() => import('./commands/ledger.ts')),
    },
    init: {
      description: 'create the keys and files for a network',
      load: async () => (await import('./commands/init/index.ts')).init,
    },
    start: {
      description: 'run a replica until it is stopped',
      load: async () => (await import('./commands/start.ts')).start,
    },
  },
  'Metrology:': {
    meter: {
      description: 'manage instrument keys, signed records and bills',
      load: async () => (await import('./commands/meter/index.ts')).meter,
    },
    gateway: {
      description: 'receive, anchor and archive signed records, and serve proofs',
      load: async () => (await import('./commands/gateway/index.ts')).gateway,
    },
    measure: {
      description: 'approve measuring software, and compute results with it',
      load: async () => (await import('./commands/measure/index.ts')).measure,
    },
    fuel: {
      description: 'find fuel stations that under-deliver',
      load: async () => (await import('./commands/fuel/index.ts')).fuel,
    },
    log: {
      description: 'use the logbook and the calibration certificate registry',
      load: async () => (await import('./commands/log/index.ts')).log,
    },
    privacy: {
      description: 'sum encrypted readings, and share confidential documents',
      load: async () => (await import('./commands/privacy/index.ts')).privacy,
    },
  },
  'Contracts and data:': {
    contracts: {
      description: 'describe contracts: methods, arguments, roles and refusals',
      load: async () => (await import('./commands/contracts.ts')).contracts,
    },
    code: {
      description: 'build, run and inspect deployed contracts and algorithms',
      load: async () => (await import('./commands/code.ts')).code,
    },
    tx: {
      description: 'submit transactions, and look up their receipts',
      load: async () => (await import('./commands/tx.ts')).tx,
    },
    query: {
      description: 'query a contract on one replica, without a proof',
      load: async () => (await import('./commands/query.ts')).query,
    },
    state: {
      description: 'read a state key, with proof of its presence or absence',
      load: async () => (await import('./commands/state.ts')).state,
    },
    events: {
      description: 'print verified events from final blocks',
      load: async () => (await import('./commands/events.ts')).events,
    },
    export: {
      description: 'export final blocks as a file or tables, or verify an export',
      load: async () => (await import('./commands/export.ts')).exportBlocks,
    },
    feed: {
      description: 'stream the ledger into PostgreSQL tables',
      load: async () => (await import('./commands/feed.ts')).feed,
    },
    timestamp: {
      description: 'time-stamp final blocks, so that evidence outlives the keys',
      load: async () => (await import('./commands/timestamp/index.ts')).timestamp,
    },
  },
  'Organizations and keys:': {
    org: {
      description: 'manage organizations, members, proposals and votes',
      load: async () => (await import('./commands/org/index.ts')).org,
    },
    keys: {
      description: 'create and show keys and tokens',
      load: async () => (await import('./commands/keys.ts')).keys,
    },
    genesis: {
      description: 'show a genesis file and its network id',
      load: async () => (await import('./commands/genesis.ts')).genesis,
    },
  },
  'Troubleshooting:': {
    why: {
      description: 'explain whether blocks are being finalized, and what to do',
      load: async () => (await import('./commands/why.ts')).why,
    },
    doctor: {
      description: 'check a replica and the machine it runs on',
      load: async () => (await import('./commands/doctor.ts')).doctor,
    },
    logs: {
      description: "pretty-print a replica's log",
      load: async () => (await import('./commands/logs.ts')).logs,
    },
    config: {
      description: "show a replica's configuration",
      load: async () => (await import('./commands/config.ts')).config,
    },
    diff: {
      description: 'find the first block that differs between two replicas',
      load: async () => (await import('./commands/diff.ts')).diff,
    },
  },
  'Maintenance:': {
    backup: {
      description: "back up a replica's keys and ledger, even while it runs",
      load: async () => (await import('./commands/backup.ts')).backup,
    },
    restore: {
      description: 'restore a replica from a backup',
      load: async () => (await import('./commands/restore.ts')).restore,
    },
    snapshot: {
      description: 'list, export and import state snapshots',
      load: async () => (await import('./commands/snapshot.ts')).snapshot,
    },
    ledger: {
      description: "maintain a stopped replica's ledger",
      load: async () => (await import('./commands/ledger.ts')).ledger,
    },
    recovery: {
      description: 'restart a network that has lost too many disks',
      load: async () => (await import('./commands/recovery/index.ts')).recovery,
    },
  },
  'Other commands:': {
    bench: {
      description: 'benchmark a running network; `bench run` starts its own',
      load: async () => (await import('./commands/bench/index.ts')).bench,
    },
    context: {
      description: 'name networks, and choose the default one',
      load: async () => (await import('./commands/context.ts')).context,
    },
    completion: {
      description: 'print a completion script for bash, zsh or fish',
      load: async () => (await import('./commands/completion.ts')).completion(createProgram),
    },
  },
}

export const COMMANDS: Readonly<Record<string, Entry>> = Object.assign({}, ...Object.values(GROUPS))

/**
 * Builds the command tree.
 * @param names top-level commands to load; the others have only a name and a description
 * @param version what `--version` prints
 */
export async function createProgram(names = Object.keys(COMMANDS), version = RELEASE): Promise<CommandUnknownOpts> {
  const program = new Command('etalon')
    .description('BFT consensus node for legal metrology')
    .version(version, '-V, --version', 'print the release; with --json, also the build')
    // Tie each option to the command that it follows, because `etalon init` and its subcommands have options with the
    // same names.
    .enablePositionalOptions()
    .showHelpAfterError('(--help lists all commands)')
    .addHelpText('after', AFTER_HELP)
    .exitOverride()
  for (const [heading, entries] of Object.entries(GROUPS)) {
    program.commandsGroup(heading)
    for (const [name, { description, load }] of Object.entries(entries)) {
      const command = names.includes(name) ? await load() : new Command()
      program.addCommand(command.name(name).description(description))
    }
  }
  // Declaring the help command here puts it in the last group, instead of under its own heading.
  program.helpCommand('help [command]', 'show help for a command')
  return program
}

/**
 * Runs one command line.
 * @param args without the name of the program
 * @returns exit status
 */
export async function run(args: readonly string[]): Promise<number> {
  const called = args.find((arg) => arg !== 'help' && !arg.startsWith('-'))
  const program = await createProgram(called === undefined ? [] : [called], versionText(args))
  return await runCommand(program, args)
}
