import { Command, type CommandUnknownOpts } from '@commander-js/extra-typings'
import { RELEASE } from '../base/release.js'
import { runCommand } from './run-command.js'

const AFTER_HELP = `
Your commands (docs/README.md has your pages):
  customer                verify
  inspector               verify, meter show, meter readings, fuel ranking, export
  fleet                   fuel survey, fuel report
  operator of meters      meter import, gateway, meter series
  operator of a replica   init, start, status, why, doctor, backup, org
  programmer              up, contracts, code, tx, query, state, events
  researcher              bench run

First steps:
  etalon up                                   run four organizations on this machine
  etalon status                               show the state of their replicas
  etalon contracts logbook                    show which transactions a contract accepts
  etalon log append note meter-17 'seal replaced' \\
    --key .etalon/up/maker/admin.key.json --out receipt.json
  etalon verify receipt.json                  verify the receipt offline

Exit status: 0 success, 1 check failed, 2 usage error, 3 outcome unknown, 4 disk failed.
docs/reference/cli.md describes all commands.`

interface Entry {
  readonly description: string
  readonly load: () => Promise<CommandUnknownOpts>
}

/** All top-level commands. A module is loaded only if its command is called, which keeps `etalon --help` fast. */
export const COMMANDS: Readonly<Record<string, Entry>> = {
  up: {
    description: 'run a network of organizations on this machine, one process each',
    load: async () => (await import('./commands/up.js')).up,
  },
  start: {
    description: 'run one replica until it is stopped',
    load: async () => (await import('./commands/start.js')).start,
  },
  init: {
    description: 'create the files of a network; --dev creates a development network',
    load: async () => (await import('./commands/init/index.js')).init,
  },
  keys: {
    description: 'create and show keys and tokens',
    load: async () => (await import('./commands/keys.js')).keys,
  },
  genesis: {
    description: 'show the contents of a genesis file and its network id',
    load: async () => (await import('./commands/genesis.js')).genesis,
  },
  status: {
    description: 'show the state of replicas, and the archives of organizations',
    load: async () => (await import('./commands/status.js')).status,
  },
  why: {
    description: 'explain whether blocks become final, who does not vote, and what to do',
    load: async () => (await import('./commands/why.js')).why,
  },
  doctor: {
    description: 'check what a replica needs of its machine, and the replica itself if it runs',
    load: async () => (await import('./commands/doctor.js')).doctor,
  },
  config: {
    description: 'show the configuration of a replica',
    load: async () => (await import('./commands/config.js')).config,
  },
  contracts: {
    description: 'describe contracts: methods, arguments, roles and refusals',
    load: async () => (await import('./commands/contracts.js')).contracts,
  },
  code: {
    description: 'build code that runs from the ledger, and read the code that is there',
    load: async () => (await import('./commands/code.js')).code,
  },
  tx: {
    description: 'submit transactions, and find their receipts',
    load: async () => (await import('./commands/tx.js')).tx,
  },
  query: {
    description: 'send a query to a contract; the answer comes from one replica, without proof',
    load: async () => (await import('./commands/query.js')).query,
  },
  state: {
    description: 'read a key of the state with a proof of its presence or absence',
    load: async () => (await import('./commands/state.js')).state,
  },
  events: {
    description: 'print the events of final blocks, each one proven',
    load: async () => (await import('./commands/events.js')).events,
  },
  diff: {
    description: 'find the first block that differs between two replicas',
    load: async () => (await import('./commands/diff.js')).diff,
  },
  export: {
    description: 'write final blocks with their receipts to a file or as tables, or verify such a file offline',
    load: async () => (await import('./commands/export.js')).exportBlocks,
  },
  verify: {
    description: 'verify a file of evidence offline: receipt, proof, export, series, meter record or certificate',
    load: async () => (await import('./commands/verify/index.js')).verify,
  },
  org: {
    description: 'organizations, their members, proposals and votes',
    load: async () => (await import('./commands/org/index.js')).org,
  },
  meter: {
    description: 'keys of measuring instruments, and the records signed with them',
    load: async () => (await import('./commands/meter/index.js')).meter,
  },
  gateway: {
    description: 'take signed records from a folder, HTTP or MQTT, anchor and archive them, and hand out their proofs',
    load: async () => (await import('./commands/gateway/index.js')).gateway,
  },
  feed: {
    description: 'follow the network into the tables of a PostgreSQL database',
    load: async () => (await import('./commands/feed.js')).feed,
  },
  timestamp: {
    description: 'have final blocks time-stamped by authorities, so that evidence outlives the keys of the network',
    load: async () => (await import('./commands/timestamp/index.js')).timestamp,
  },
  measure: {
    description: 'approved measuring software, measuring systems and their results',
    load: async () => (await import('./commands/measure/index.js')).measure,
  },
  fuel: {
    description: 'find fuel stations that deliver too little, from what fleets were billed',
    load: async () => (await import('./commands/fuel/index.js')).fuel,
  },
  log: {
    description: 'the immutable log and the registry of calibration certificates',
    load: async () => (await import('./commands/log/index.js')).log,
  },
  privacy: {
    description: 'sums of encrypted readings, and confidential documents',
    load: async () => (await import('./commands/privacy/index.js')).privacy,
  },
  ledger: {
    description: 'maintain the ledger of a stopped replica',
    load: async () => (await import('./commands/ledger.js')).ledger,
  },
  snapshot: {
    description: 'list the state snapshots of replicas, and carry one to a new replica in a file',
    load: async () => (await import('./commands/snapshot.js')).snapshot,
  },
  backup: {
    description: 'back up the keys and the ledger of a replica, also while it runs',
    load: async () => (await import('./commands/backup.js')).backup,
  },
  restore: {
    description: 'restore a replica from a backup',
    load: async () => (await import('./commands/restore.js')).restore,
  },
  recovery: {
    description: 'begin a new view by a signed statement after the loss of too many disks',
    load: async () => (await import('./commands/recovery/index.js')).recovery,
  },
  logs: {
    description: 'print the log of a replica in a readable form',
    load: async () => (await import('./commands/logs.js')).logs,
  },
  bench: {
    description: 'measure the throughput and the latency of a running network; `bench run` starts its own',
    load: async () => (await import('./commands/bench/index.js')).bench,
  },
  context: {
    description: 'name networks, and select one for commands without options',
    load: async () => (await import('./commands/context.js')).context,
  },
  completion: {
    description: 'print a script that completes commands in bash, zsh or fish',
    load: async () => (await import('./commands/completion.js')).completion(createProgram),
  },
}

/** @param names top-level commands to load; the others have only a name and a description */
export async function createProgram(names = Object.keys(COMMANDS)): Promise<CommandUnknownOpts> {
  const program = new Command('etalon')
    .description('BFT consensus node for legal metrology')
    .version(RELEASE)
    // `etalon init` and its subcommands have options with the same names.
    .enablePositionalOptions()
    .showHelpAfterError('(--help lists all commands)')
    .addHelpText('after', AFTER_HELP)
    .exitOverride()
  for (const [name, { description, load }] of Object.entries(COMMANDS)) {
    const command = names.includes(name) ? await load() : new Command()
    program.addCommand(command.name(name).description(description))
  }
  return program
}

/**
 * Runs one command line.
 * @param args without the name of the program
 * @returns exit status
 */
export async function run(args: readonly string[]): Promise<number> {
  const called = args.find((arg) => arg !== 'help' && !arg.startsWith('-'))
  const program = await createProgram(called === undefined ? [] : [called])
  return await runCommand(program, args)
}
