import { nativeSuite } from '../../base/crypto/native.ts'
import { EtalonError } from '../../base/errors.ts'
import { askFirst, askReplica } from '../../client/transport/ask.ts'
import { describeContracts, RUNTIME_REFUSALS, refusalMeanings } from '../../contracts/engine/describe.ts'
import { newestVersions } from '../../contracts/engine/next-version.ts'
import {
  type ContractDescription,
  codeHashOf,
  type Description,
  type MethodDescription,
  type QueryDescription,
} from '../../contracts/index.ts'
import type { NodeStatus } from '../../node/api/index.ts'
import { loadContracts, readConfig } from '../../node/config/index.ts'
import type { ContractVersion } from '../../protocol/types/index.ts'
import { collect, contacting, MODULE, type OptionsOf } from '../command.ts'
import { namesReplica } from '../connect/named-replica.ts'
import { urlsOf } from '../network.ts'
import { printResult, sayingOnce, usage } from '../output.ts'
import { columns, indent, wrap } from '../table.ts'
import { callersText } from '../text/code-text.ts'
import { argumentRows } from '../text/schema-text.ts'

const declared = contacting('contracts')
  .argument('[contract]', 'contract to describe in full')
  .argument('[member]', 'one of its methods or queries')
  .option('--config <file>', "a replica's config file, to load its modules")
  .option(...MODULE, collect)
  .addHelpText(
    'after',
    `
Describes the newest versions in this release and in the given modules. If a replica is given (by --url, --up,
ETALON_URL or a context), and for a contract that is not found otherwise, it asks the replica for the versions in force.`,
  )

type Options = OptionsOf<typeof declared>

interface Catalogue {
  readonly described: readonly ContractDescription[]
  readonly versions: readonly ContractVersion[]
}

/** Describes all contracts briefly, one contract in full, or a single method or query. */
export const contracts = declared.action(async (name, member, options) => {
  const { described: all, versions } = await catalogueOf(name, options)
  if (name === undefined) {
    printResult(options.json, { contracts: all, refusals: refusalMeanings(RUNTIME_REFUSALS), versions }, overview(all))
    return
  }
  const contract = all.find((candidate) => candidate.name === name)
  if (contract === undefined) {
    const names = all.map((candidate) => candidate.name).join(', ')
    throw usage(
      `there is no contract ${name} here, or its module is missing`,
      `The contracts are: ${names}. For any other, pass --config, --module, or the --url of a replica that has it.`,
    )
  }
  const chosen = member === undefined ? contract : narrowed(contract, member)
  const own = versions.filter((it) => it.name === name)
  const code = own.find(({ version }) => version === contract.version)?.code ?? ''
  printResult(options.json, { ...chosen, code, versions: own }, inFull(chosen, code, own))
})

async function catalogueOf(wanted: string | undefined, options: Options): Promise<Catalogue> {
  const { config, module = [] } = options
  const isLocal = config !== undefined || module.length > 0
  if (!isLocal && namesReplica(options)) return await catalogueOfReplica(options)
  const all = await loadContracts([...(config === undefined ? [] : (readConfig(config).contracts ?? [])), ...module])
  const versions = all.map((it) => ({ name: it.name, version: it.version, code: codeHashOf(it, nativeSuite) }))
  const local = { described: describeContracts(newestVersions(all)), versions }
  if (isLocal || wanted === undefined || all.some(({ name }) => name === wanted)) return local
  try {
    return await catalogueOfReplica(options)
  } catch (error) {
    if (error instanceof EtalonError) return local
    throw error
  }
}

async function catalogueOfReplica(options: Options): Promise<Catalogue> {
  const urls = urlsOf(options)
  const { url, answer } = await askFirst(urls, (url) => askReplica(url, '/v1/contracts', {}, sayingOnce('warning')))
  const { contractVersions: versions = [] } = (await askReplica(url, '/v1/status')) as NodeStatus
  return { described: (answer as Description).contracts, versions }
}

function narrowed(contract: ContractDescription, member: string): ContractDescription {
  const methods = contract.methods.filter(({ name }) => name === member)
  const queries = contract.queries.filter(({ name }) => name === member)
  if (methods.length + queries.length > 0) return { ...contract, methods, queries }
  const known = [...contract.methods, ...contract.queries].map(({ name }) => name)
  throw usage(`${contract.name} has no method or query ${member}`, `It has: ${known.join(', ')}.`)
}

function overview(all: readonly ContractDescription[]): string {
  const parts = all.map(({ name, version, summary, methods, queries }) => {
    const rows = [
      ...methods.map((method) => ['method', method.name, method.summary]),
      ...queries.map((query) => ['query', query.name, query.summary]),
    ]
    return `${name} ${version}\n${indent(`${summary}\n${columns(rows)}`)}`
  })
  const refusals = columns(refusalMeanings(RUNTIME_REFUSALS).map(({ code, text }) => [code, text]))
  const hint = '`etalon contracts CONTRACT` shows arguments, roles and refusals'
  return [...parts, `any call can be refused with\n${indent(refusals)}`, hint].join('\n\n')
}

const LEGEND = 'NAME? is optional; string lengths are in characters'

function inFull(contract: ContractDescription, code: string, versions: readonly ContractVersion[]): string {
  const others = versions.filter(({ version }) => version !== contract.version)
  const codes = [`code ${code || 'not reported'}`, ...others.map((it) => `also version ${it.version}, code ${it.code}`)]
  if (contract.deployed !== undefined)
    codes.push(`runs from the ledger; \`etalon code show ${contract.name}\` proves it`)
  const head = `${contract.name} ${contract.version}\n${indent([wrap(contract.summary), ...codes].join('\n'))}`
  const methods = contract.methods.map((method) => methodText(method, contract.deployed !== undefined))
  return [head, ...methods, ...contract.queries.map(queryText), LEGEND].join('\n\n')
}

function methodText(method: MethodDescription, isDeployed: boolean): string {
  const { roles, kinds, signed, cost } = method
  const callers = callersText({
    ...(roles.length > 0 ? { roles } : {}),
    ...(kinds.length > 0 ? { kinds } : {}),
    signed,
  })
  const caller = isDeployed ? `${callers}; cost ${cost}` : callers
  const events = section(
    'events',
    method.events.map(({ code, text }) => [code, text]),
  )
  return [
    `method ${method.name}`,
    indent([wrap(method.summary), caller, ...common(method), ...events].join('\n')),
  ].join('\n')
}

function queryText(query: QueryDescription): string {
  return [`query ${query.name}`, indent([wrap(query.summary), ...common(query)].join('\n'))].join('\n')
}

function common({ args, refusals }: QueryDescription): readonly string[] {
  const rows = argumentRows(args)
  const refused = section(
    'refusals',
    refusals.map(({ code, text }) => [code, text]),
  )
  return [...(rows.length === 0 ? ['no arguments'] : section('arguments', rows)), ...refused]
}

function section(title: string, rows: readonly (readonly string[])[]): readonly string[] {
  return rows.length === 0 ? [] : [title, indent(columns(rows))]
}
