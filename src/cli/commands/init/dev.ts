import { join } from 'node:path'
import { createDevelopmentNetwork } from '../../../node/config/index.ts'
import { readTextFile } from '../../../platform/whole-file.ts'
import { parseGenesis } from '../../../protocol/codec/genesis.ts'
import { command } from '../../command.ts'
import { printResult, readInteger, usage } from '../../output.ts'
import { columns, indent } from '../../table.ts'
import { genesisSummary } from '../../text/genesis-text.ts'

/** Maximum number of replicas in a development network. */
const REPLICAS_MAX = 31

/** Creates all files of a development network, including all private keys. */
export const dev = command('init')
  .option('--dev', 'create a development network with all private keys')
  .option('--replicas <n>', 'number of organizations', '4')
  .option('--out <dir>', 'output folder')
  .option('--p2p-port <port>', 'first peer-to-peer port', '4001')
  .option('--api-port <port>', 'first API port', '8001')
  .action(async (options) => {
    const { dev, out } = options
    if (dev !== true || out === undefined) {
      const remedy =
        '`etalon init --dev --out DIR` creates a development network. ' +
        '`etalon init organization` and `etalon init genesis` create a real one.'
      throw usage('nothing to create', remedy)
    }
    const replicas = readInteger('--replicas', options.replicas, 1, REPLICAS_MAX)
    const p2pPort = readInteger('--p2p-port', options.p2pPort, 1, 65_535 - replicas)
    const apiPort = readInteger('--api-port', options.apiPort, 1, 65_535 - replicas)
    const ports = Array.from({ length: replicas }, (_, i) => ({ p2p: p2pPort + i, api: apiPort + i }))
    const network = await createDevelopmentNetwork({ folder: out, replicas, ports, createdMs: Date.now() })
    const summary = genesisSummary(parseGenesis(readTextFile(network.genesis)))
    const made = network.replicas.map(({ organization, config, adminKey, tokenFile }, i) => {
      return { organization, config, adminKey, tokenFile, url: `http://127.0.0.1:${ports[i]?.api}` }
    })
    const text = [
      `development network ${summary.network}, id ${summary.networkId}`,
      indent(columns(made.map(({ organization, config, url }) => [organization, config, url]))),
      `genesis: ${network.genesis}; keys and tokens: ${join(out, 'ORGANIZATION')}/`,
      'start each replica in its own terminal:',
      indent(made.map(({ config }) => `etalon start ${config}`).join('\n')),
    ].join('\n')
    const { networkId } = summary
    printResult(options.json, { network: summary.network, networkId, genesis: network.genesis, replicas: made }, text)
  })
