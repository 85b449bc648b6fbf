import { randomBytes } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.js'
import { attestationStatement, saltedInputHash } from '../../src/metrology/rules/attestation.js'
import { readReplicaKeys } from '../../src/node/keys/keystore.js'
import { createSigner } from '../../src/node/keys/signer.js'
import { inProcess, lastJson } from '../cli/support.js'
import { NET } from '../contracts/measuring-bench.js'
import type { Processes } from '../support/processes.js'
import { resultWith, wasiProgram } from '../support/wasi-program.js'

/** Records results of programs for the system `tank`, on a network of one replica. 1.0.0 is WASI, and 2.0.0 JavaScript. */
export async function recordPrograms(processes: Processes) {
  const { cluster } = processes
  const at = (name: string) => join(cluster.folder, name)
  const fileWith = (name: string, content: string | Uint8Array): string => {
    writeFileSync(at(name), content)
    return at(name)
  }
  const as = async (organization: string, ...args: readonly string[]) => {
    const key = cluster.adminKeyFile(organization)
    const outcome = await inProcess(...args, '--key', key, '--up', cluster.folder, '--json')
    expect(outcome.exit, outcome.stderr).toBe(0)
    return lastJson(outcome)
  }
  const measure = async (version: string, code: string, parameters: string, vector: string, rawData: Uint8Array) => {
    const terms = ['--certificate', 'X', '--source', fileWith('source.tar', 'sources'), '--code', code]
    await as('maker', 'measure', 'propose', 'volume', version, parameters, ...terms, '--vector', fileWith('v', vector))
    await as('notified', 'measure', 'approve', 'volume', version, '--code', code)
    if (version === '1.0.0') await as('utility', 'measure', 'register', 'tank', 'volume')
    const receipt = at(`tank-${version}.json`)
    const raw = `@${fileWith('raw', rawData)}`
    const { transaction } = await as('utility', 'measure', 'run', 'tank', version, raw, '--out', receipt)
    const [rawDataFile, saltFile] = ['raw-data', 'salt.txt'].map((name) => join(`${receipt}.data`, name))
    return { transaction, receipt, rawData, rawDataFile, saltFile, salt: readFileSync(saltFile, 'utf8').trim() }
  }

  const secret = randomBytes(24).toString('hex')
  const binary = Buffer.concat([Buffer.from(`1 ${secret}`), Buffer.from([0xff, 0, 0x0d, 0x0a, 0xfe])])
  const wasi = await measure('1.0.0', fileWith('volume.wasm', wasiProgram({ padding: 40_000 })), '{}', '123', binary)
  const json = Buffer.from(JSON.stringify({ gram: 700, secret }))
  const js = await measure('2.0.0', fileWith('net.js', NET), '{"tare":200}', '{"gram":300}', json)
  const version = await as('maker', 'measure', 'show', 'volume', '1.0.0')

  /** Records a result that the replica's key signed without running the program. It has the salt of `wasi`. */
  const falseResult = async (rawData: string): Promise<string> => {
    const inputHash = saltedInputHash(nativeSuite, Buffer.from(wasi.salt, 'hex'), Buffer.from(rawData))
    const measurement = { system: 'tank', version: '1.0.0', inputHash }
    const network = Buffer.from(processes.client(0).light.networkId).toString('hex')
    const claim = { view: 0, result: resultWith(11) }
    const [seed] = readReplicaKeys(at('nmi/keys.json')).consensusSeeds
    const signature = createSigner(seed).sign(attestationStatement({ ...version, ...measurement, ...claim, network }))
    const attested = { ...claim, signatures: [{ replica: 0, signature: Buffer.from(signature).toString('base64') }] }
    const args = JSON.stringify({ ...measurement, attested })
    return (await as('utility', 'tx', 'submit', 'measuring', 'measureAttested', args)).transaction
  }
  const falseResults: Record<string, string> = {}
  for (const rawData of ['123', '!too cold', 'T', 'L']) falseResults[rawData] = await falseResult(rawData)

  const withdrawal = JSON.stringify({ software: 'volume', version: '1.0.0', reason: 'replaced' })
  await as('notified', 'tx', 'submit', 'measuring', 'withdraw', withdrawal)
  return {
    secret,
    wasi,
    js,
    version,
    falseResults,
    genesis: fileWith('tank-genesis.json', JSON.stringify(cluster.genesis)),
  }
}
