import type { EtalonClient } from '../../entries/client.ts'
import { writeNewFile } from '../../platform/new-file.ts'
import { reading } from '../command.ts'
import { readHeight } from '../options/arguments.ts'
import { printResult, say, usage } from '../output.ts'
import { readerOf } from '../submit/submit-call.ts'

/** Reads a state key, and verifies the proof of its presence or absence. */
export const state = reading('state')
  .argument('<key>', 'CONTRACT/KEY, e.g. identity/organizations/ptb')
  .option('--min-height <h>', 'wait until the replica has reached this height')
  .option('--quorum', 'ask all replicas, and use the newest answer of a quorum')
  .option('--out <file>', 'write the value with its proof, for `etalon verify`')
  .action(async (key, options) => {
    const client = readerOf(options)
    if (options.out !== undefined) {
      if (options.quorum === true) throw usage('--out cannot be used with --quorum', 'Use one of them.')
      writeNewFile(options.out, await client.stateFile(key, { minHeight: readHeight(options.minHeight) }))
      say(`written to ${options.out}; verify it with: etalon verify ${options.out}`)
    }
    const { height, value, replicas } = await read(client, key, options.minHeight, options.quorum)
    const present = value !== undefined
    const of = replicas === undefined ? {} : { replicas }
    const result = { key, present, ...(present ? { value } : {}), height, ...of, network: client.light.genesis.network }
    printResult(options.json, result, present ? JSON.stringify(value, undefined, 2) : 'absent')
    const proof = height === 0 ? 'by the genesis' : 'by the signatures of a quorum'
    const newest = replicas === undefined ? '' : `; newest answer from replicas ${replicas.join(', ')}`
    say(`${present ? 'present' : 'absent'} at height ${height}, proven ${proof}${newest}`)
  })

async function read(client: EtalonClient, key: string, minHeight: string | undefined, quorum = false) {
  if (quorum) {
    if (minHeight !== undefined) throw usage('--quorum cannot be used with --min-height', 'Use one of them.')
    return await client.quorumState(key)
  }
  const state = await client.state(key, { minHeight: readHeight(minHeight) })
  return { ...state, replicas: undefined }
}
