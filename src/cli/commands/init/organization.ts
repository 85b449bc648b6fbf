import {
  ADDRESS_EXAMPLE,
  addressProblem,
  createOrganization,
  type FounderFiles,
  givenAddresses,
  type Settings,
} from '../../../apps/operations/index.ts'
import { webSocketAddress } from '../../../net/peer-address.ts'
import { refuseReplicaIds } from '../../../node/checkup/index.ts'
import { ROLES, type Role } from '../../../protocol/types/index.ts'
import { collect, command, type OptionsOf } from '../../command.ts'
import { checkName, readRoles } from '../../options/names.ts'
import { printResult, readInteger, say, usage } from '../../output.ts'
import { columns, indent } from '../../table.ts'

const declared = command('organization')
  .description("found a network, step 1: create one organization's keys and files")
  .requiredOption('--id <id>', 'short name of the organization: a-z 0-9 . _ -')
  .requiredOption('--name <name>', 'full name of the organization')
  .option('--roles <roles>', `metrology roles, comma-separated: ${ROLES.join(', ')} (default: none)`)
  .option('--admin <name>', 'name of the first administrator', 'admin')
  .option('--replica-id <n>', 'replica id agreed with the other founders; omit it to run no replica')
  .option(
    '--address <address>',
    'address at which peers reach the replica, e.g. /dns4/…/tcp/4001 or /dns4/…/tcp/443/wss; may be repeated. `none` if it only dials out',
    collect,
  )
  .option(
    '--listen <address>',
    'address on which the replica listens (default: port and IP version of --address, on all interfaces or on loopback)',
    collect,
  )
  .option('--api-host <host>', 'API host', '127.0.0.1')
  .option('--api-port <port>', 'API port', '8001')
  .option('--api-reads <who>', 'who may read through the API: members, or open to all', 'members')
  .requiredOption('--out <dir>', 'output folder')

type Options = OptionsOf<typeof declared>

/** Creates the keys and files of one founding organization. Only `public.json` is shared. */
export const organization = declared.action(async (options) => {
  const roles = checkOptions(options)
  const settings = readSettings(options)
  const files = await createOrganization(
    { ...options, address: givenAddresses(options.address ?? []) },
    roles,
    settings,
  )
  report(options, files, settings !== undefined)
})

/** @throws EtalonError `cli/usage` */
function checkOptions({ id, admin, name, roles: text, replicaId, address = [], listen = [] }: Options): Role[] {
  checkName('--id', id)
  checkName('--admin', admin)
  if (name.length < 1 || name.length > 200)
    throw usage(`--name has ${name.length} characters`, 'Use a name of 1 to 200 characters.')
  const problem = addressProblem([...givenAddresses(address), ...listen])
  if (problem !== undefined)
    throw usage(problem, `Use an address such as ${ADDRESS_EXAMPLE} or /ip6/2001:db8::1/tcp/4001.`)
  if (listen.some((it) => webSocketAddress(it)?.scheme === 'wss'))
    throw usage('--listen cannot use TLS', 'Listen on a /ws address, and let a reverse proxy add TLS.')
  if (replicaId === undefined && address.length + listen.length > 0) {
    throw usage('--address and --listen need --replica-id', 'Add --replica-id with the id that the founders agreed on.')
  }
  if (replicaId !== undefined && address.length === 0) {
    throw usage('--replica-id needs --address', `Add --address, such as ${ADDRESS_EXAMPLE}. Peers connect to it.`)
  }
  return text === undefined ? [] : readRoles(text)
}

/** Returns `undefined` for an organization without a replica. @throws EtalonError `cli/usage` */
function readSettings(options: Options): Settings | undefined {
  if (options.replicaId === undefined) return undefined
  const id = readInteger('--replica-id', options.replicaId, 0, Number.MAX_SAFE_INTEGER)
  refuseReplicaIds([{ id }])
  return { id, api: readApi(options) }
}

/** @throws EtalonError `cli/usage` */
export function readApi({
  apiHost,
  apiPort,
  apiReads: reads,
}: Pick<Options, 'apiHost' | 'apiPort' | 'apiReads'>): Settings['api'] {
  if (reads !== 'members' && reads !== 'open') {
    throw usage(`--api-reads ${reads} is not known`, 'Use members or open.')
  }
  // Strip the brackets that a URL puts around an IPv6 address, because sockets do not accept them.
  const host = apiHost.replace(/^\[(.*)\]$/, '$1')
  return { host, port: readInteger('--api-port', apiPort, 1, 65_535), reads }
}

function report({ id, out, json }: Options, files: FounderFiles, replica: boolean): void {
  const rows = [
    ...(replica ? [[files.keys, "secret: the replica's keys, for signing votes"]] : []),
    [files.adminKey, 'secret: admin key, for signing transactions'],
    ...(replica ? [[files.config, 'replica configuration']] : []),
    [files.public, 'public: send it to the other founders'],
  ]
  const { adminKey } = files
  const made = { organization: id, public: files.public, adminKey }
  const result = replica ? { ...made, keys: files.keys, config: files.config } : made
  printResult(json, result, `organization ${id}\n${indent(columns(rows))}`)
  say("to found a network: collect every founder's public.json and run `etalon init genesis`")
  say('to join one: send public.json to a member, who runs `etalon org propose admit`')
  if (replica) say(`then: copy genesis.json to ${out}, and run \`etalon start ${files.config}\``)
}
