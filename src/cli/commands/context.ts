import { resolve } from 'node:path'
import { defined } from '../../base/defined.ts'
import { EtalonError } from '../../base/errors.ts'
import { collect, command, group, TOKEN_URL } from '../command.ts'
import { type Context, readContexts, writeContexts } from '../connect/contexts.ts'
import { readGenesisFile } from '../files/genesis-file.ts'
import { readUrls, urlsOf } from '../network.ts'
import { printResult, usage } from '../output.ts'
import { submitterOf } from '../submit/submitter.ts'
import { columns } from '../table.ts'

const NAME = /^[a-z0-9][a-z0-9._-]{0,63}$/

const add = command('add')
  .description('save a network under a name, optionally with a submitter')
  .argument('<name>', 'name of the context')
  .requiredOption('--url <url>', 'replica URL; may be repeated', collect)
  .requiredOption('--genesis <file>', 'genesis file of the network')
  .option('--key <file>', 'member key file to sign with')
  .option('--organization <id>', 'organization of a client that uses a token instead of a key')
  .option('--client <name>', "that client's name in the replica's config")
  .option('--token-file <file>', "file with that client's bearer token")
  .option(...TOKEN_URL)
  .action((name, { json, ...options }) => {
    if (!NAME.test(name))
      throw usage(`${name} is not a valid context name`, 'Use lower-case letters, digits, dots and hyphens.')
    const { contexts, ...rest } = readContexts()
    if (Object.hasOwn(contexts, name)) {
      throw new EtalonError('cli/exists', `the context ${name} already exists`, { remedy: 'Remove it first.' })
    }
    readGenesisFile(options.genesis)
    const { key, organization, client, tokenFile } = options
    const hasSubmitter = [key, organization, client, tokenFile].some((option) => option !== undefined)
    if (hasSubmitter) submitterOf(options)
    const context: Context = {
      url: urlsOf(options),
      genesis: resolve(options.genesis),
      ...defined({ key: key && resolve(key), organization, client, tokenFile: tokenFile && resolve(tokenFile) }),
      ...defined({ tokenUrl: options.tokenUrl?.flatMap(readUrls) }),
    }
    writeContexts({ ...rest, contexts: { ...contexts, [name]: context } })
    printResult(json, { name, ...context }, `context ${name} added; select it with \`etalon context use ${name}\``)
  })

const use = command('use')
  .description('choose the default context for network and submitter options')
  .argument('[name]', 'name of the context; without it, no context is used')
  .action((name, options) => {
    const { current: _, ...rest } = readContexts()
    if (name !== undefined) checkName(name, rest.contexts)
    writeContexts({ ...rest, ...(name === undefined ? {} : { current: name }) })
    printResult(options.json, { current: name ?? null }, `context in use: ${name ?? 'none'}`)
  })

const list = command('list')
  .description('list all contexts')
  .action((options) => {
    const { current = null, contexts } = readContexts()
    const rows = Object.entries(contexts).map(([name, { url, key, client }]) => [
      name === current ? '*' : '',
      name,
      url.join(' '),
      key ?? client ?? 'read-only',
    ])
    const text = rows.length === 0 ? 'no contexts' : columns(rows)
    printResult(options.json, { current, contexts }, text)
  })

const remove = command('remove')
  .description('remove a context, keeping the files it refers to')
  .argument('<name>', 'name of the context')
  .action((name, options) => {
    const { current, contexts, format } = readContexts()
    checkName(name, contexts)
    const { [name]: _, ...others } = contexts
    writeContexts({ format, contexts: others, ...(current === undefined || current === name ? {} : { current }) })
    printResult(options.json, { removed: name }, `context ${name} removed`)
  })

/** @throws EtalonError `cli/usage` */
function checkName(name: string, contexts: Readonly<Record<string, Context>>): void {
  if (!Object.hasOwn(contexts, name))
    throw usage(`there is no context ${name}`, 'List the contexts with `etalon context list`.')
}

export const context = group('context').addCommand(add).addCommand(use).addCommand(list).addCommand(remove)
