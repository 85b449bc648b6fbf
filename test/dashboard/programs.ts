import { generateKeyPairSync, randomBytes, sign } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { attestationStatement, saltedInputHash } from '../../src/metrology/rules/attestation.ts'
import { readReplicaKeys } from '../../src/node/keys/keystore.ts'
import { createSigner } from '../../src/node/keys/signer.ts'
import { inProcess, lastJson } from '../cli/support.ts'
import { NET } from '../contracts/measuring-bench.ts'
import type { RealNetwork } from '../support/real-network.ts'
import { resultWith, wasiProgram } from '../support/wasi-program.ts'

/** Records results of programs for the system `tank`, on a network of one replica. 1.0.0 is WASI, and 2.0.0 JavaScript. */
export async function recordPrograms(processes: RealNetwork) {
  const at = (name: string) => join(processes.folder, name)
  const fileWith = (name: string, content: string | Uint8Array): string => {
    writeFileSync(at(name), content, { mode: 0o600 })
    return at(name)
  }
  const as = async (organization: string, ...args: readonly string[]) => {
    const key = processes.adminKeyFile(organization)
    const outcome = await inProcess(...args, '--key', key, '--up', processes.folder, '--json')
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
  const falseResult = async (rawData: string, system = 'tank', approved = version): Promise<string> => {
    const inputHash = saltedInputHash(nativeSuite, Buffer.from(wasi.salt, 'hex'), Buffer.from(rawData))
    const measurement = { system, version: approved.version, inputHash }
    const network = Buffer.from(processes.client(0).light.networkId).toString('hex')
    const claim = { view: 0, result: resultWith(11) }
    const [seed] = readReplicaKeys(at('nmi/keys.json')).consensusSeeds
    const signature = createSigner(seed).sign(attestationStatement({ ...approved, ...measurement, ...claim, network }))
    const attested = { ...claim, signatures: [{ replica: 0, signature: Buffer.from(signature).toString('base64') }] }
    const args = JSON.stringify({ ...measurement, attested })
    return (await as('utility', 'tx', 'submit', 'measuring', 'measureAttested', args)).transaction
  }
  const falseResults: Record<string, string> = {}
  for (const rawData of ['123', '!too cold', 'T', 'L', '~']) falseResults[rawData] = await falseResult(rawData)

  const withdrawal = JSON.stringify({ software: 'volume', version: '1.0.0', reason: 'replaced' })
  await as('notified', 'tx', 'submit', 'measuring', 'withdraw', withdrawal)

  const approved = async (software: string, code: string, ...options: readonly string[]) => {
    const terms = ['--certificate', 'X', '--source', at('source.tar'), '--code', at(code), '--vector', at('v')]
    await as('maker', 'measure', 'propose', software, '1.0.0', '{}', ...terms, ...options)
    await as('notified', 'measure', 'approve', software, '1.0.0', '--code', at(code))
  }

  /** The system `old-tank` runs a program without a profile. Returns false results, with a NaN and without. */
  const withoutProfile = async () => {
    await approved('old-volume', 'volume.wasm', '--no-profile')
    await as('utility', 'measure', 'register', 'old-tank', 'old-volume')
    const record = await as('maker', 'measure', 'show', 'old-volume', '1.0.0')
    return { '~': await falseResult('~', 'old-tank', record), 123: await falseResult('123', 'old-tank', record) }
  }

  /**
   * The system `shop` has results with a tare of 200, and then a tare of 210. The last result is late, and comes after
   * the instrument's verification has expired. Returns that result's folder.
   */
  const withDeviceValues = async (): Promise<string> => {
    const range = ['--device-parameters', '{"tare":{"minimum":0,"maximum":500}}', '--device-values', '{"tare":50}']
    await approved('scale', 'net.js', ...range)
    const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
    const pem = fileWith('s.pem', privateKey.export({ type: 'pkcs8', format: 'pem' }))
    const key = fileWith('s.pub', publicKey.export({ type: 'spki', format: 'pem' }))
    const { stdout } = await inProcess('meter', 'statement', 'possession', 's-1', key, '--organization', 'maker')
    const possession = sign('sha256', Buffer.from(stdout), privateKey).toString('base64')
    await as('maker', 'meter', 'propose', 's-1', '--type', 'scale', '--public-key', key, '--possession', possession)
    await as('notified', 'meter', 'endorse', 's-1')
    await as('maker', 'measure', 'register', 'shop', 'scale', '--instrument', 's-1')
    await as('maker', 'measure', 'calibrate', 'shop', '1.0.0', '{"tare":200}', '--reason', 'factory')
    for (const counter of ['1', '3', '2']) {
      if (counter === '2')
        await as('notified', 'meter', 'set-verification', 's-1', '--since', '1000', '--until', '2000')
      const options = ['--counter', counter, '--instrument-key', pem, '--out', at(`shop-${counter}.json`)]
      await as('maker', 'measure', 'run', 'shop', '1.0.0', '{"gram":700}', ...options)
    }
    await as(
      'notified',
      'measure',
      'calibrate',
      'shop',
      '1.0.0',
      '{"tare":210}',
      '--reason',
      '<b>drift</b>',
      '--from-counter',
      '4',
    )
    return at('shop-2.json.data')
  }

  return {
    withoutProfile,
    withDeviceValues,
    revokeScale: () => as('nmi', 'meter', 'revoke', 's-1', '--since', '1000', '--reason', 'key was read out'),
    secret,
    wasi,
    js,
    version,
    falseResults,
    genesis: fileWith('tank-genesis.json', JSON.stringify(processes.genesis)),
  }
}
