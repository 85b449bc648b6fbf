import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { toBase64, toHex, utf8 } from '../../../src/base/bytes.ts'
import { CURVES } from '../../../src/base/crypto/curves.ts'
import { EtalonClient, possessionStatement } from '../../../src/entries/client.ts'
import { createDevelopmentNetwork } from '../../../src/node/config/network-files.ts'
import { spawned, temporaryFolder } from '../../cli/support.ts'
import { RealNetwork } from '../../support/real-network.ts'

const at = temporaryFolder()
let processes: RealNetwork | undefined

function onMachine(behaviour: string): void {
  vi.stubEnv('NODE_OPTIONS', `--import ${resolve('test/support/other-openssl.mjs')}`)
  vi.stubEnv('OTHER_OPENSSL', behaviour)
}

afterEach(async ({ task }) => {
  vi.unstubAllEnvs()
  await processes?.close(task.result?.state === 'fail')
  processes = undefined
})

describe('a replica with a nonstandard runtime or OpenSSL', () => {
  it.each([
    ['no-small-curves', 'secp192r1', 'secp192r1, secp192k1'],
    ['forbids-brainpool', 'brainpoolP256r1', 'brainpoolP256r1, brainpoolP384r1, brainpoolP512r1'],
  ] as const)(
    'falls back to the noble library for curves that OpenSSL cannot verify: %s',
    async (behaviour, curve, lacking) => {
      onMachine(behaviour)
      processes = await RealNetwork.start(1, { organizations: 3, processes: true })
      expect(processes.node(0).log).toContain(`OpenSSL lacks ${lacking};`)
      const { genesis } = processes
      const maker = new EtalonClient({
        genesis,
        urls: [processes.node(0).url],
        identity: processes.identity(2),
        timeoutMs: 200_000,
      })
      const { noble, spki } = CURVES[curve]
      const { secretKey } = noble().keygen()
      const point = noble().getPublicKey(secretKey, false)
      const pem = `-----BEGIN PUBLIC KEY-----\n${toBase64(Buffer.concat([spki.uncompressed, point]))}\n-----END PUBLIC KEY-----`
      const propose = (signed: string) => {
        const statement = utf8(possessionStatement('maker', signed, toHex(point)))
        const possession = toBase64(noble().sign(statement, secretKey, { format: 'der' }))
        return maker.submit('pki', 'propose', { instrument: 'm1', type: 'charger', pem, possession })
      }
      expect(await propose('another')).toMatchObject({ code: 'pki/bad-possession' })
      expect(await propose('m1')).toMatchObject({ status: 'done' })
    },
  )

  it.each([
    ['accepts-all-on-p384', 'a bad signature on p384'],
    ['rejects-all-on-p521', 'a good signature on p521'],
    ['mixes-up-escaped-keys', 'escaped keys in JSON'],
    ['other-big-integers', 'a result of the measuring algorithm speed-1'],
  ])(
    'refuses to start, and creates no data folder, if its self-test computes a wrong result: %s',
    async (behaviour, what) => {
      const ports = [{ p2p: 0, api: 0 }]
      await createDevelopmentNetwork({ folder: at(behaviour), replicas: 1, ports, createdMs: Date.now() })
      onMachine(behaviour)
      const config = at(behaviour, 'nmi', 'config.json')
      const { exit, stderr } = await spawned(['start', config])
      expect(stderr).toContain(`system/self-test: this machine computes a wrong result for ${what}`)
      expect(exit).toBe(1)
      expect(existsSync(at(behaviour, 'nmi', 'data'))).toBe(false)
      expect((await spawned(['doctor', config])).stdout).toMatch(/PROBLEM +self-test/)
    },
  )
})
