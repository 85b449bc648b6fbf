import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { p256 } from '@noble/curves/nist.js'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { toHex, utf8 } from '../../../src/base/bytes.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { type ClientSigner, EtalonClient, p256Signer, signWith } from '../../../src/entries/client.ts'
import { admissionStatement } from '../../../src/protocol/codec/key-statement.ts'
import { Shell } from '../../support/console.ts'
import { signedRead } from '../../support/http.ts'
import { followPage } from '../../support/pages.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { BUILT, inProcess, lastJson, temporaryFolder } from '../support.ts'

const hasSoftHsm =
  existsSync('/usr/lib/softhsm/libsofthsm2.so') &&
  ['pkcs11-tool', 'openssl'].every((program) => spawnSync(program, ['--help']).error === undefined)
if (!hasSoftHsm) console.warn('SoftHSM, OpenSC or OpenSSL is not installed, so the how-to on an HSM is skipped')

const NOTE = { category: 'note', subject: 'device', payload: 'signed elsewhere' }
const at = temporaryFolder()
let cluster: RealNetwork
let url: string

/** Returns a device whose every signature has a high s. */
function deviceOf(secret: Uint8Array, format: 'compact' | 'der' = 'compact') {
  const sign = (statement: Uint8Array): Uint8Array => {
    const { r, s } = p256.Signature.fromBytes(p256.sign(statement, secret))
    return new p256.Signature(r, p256.Point.Fn.neg(s)).toBytes(format)
  }
  return { ...p256Signer(secret), sign }
}

const secret = p256.utils.randomSecretKey()
const device = deviceOf(secret)
const clientOf = (signer: ClientSigner): EtalonClient =>
  new EtalonClient({ genesis: cluster.genesis, urls: [url], identity: { organization: 'nmi', signer } })
const asAdmin = (...args: readonly string[]) => inProcess(...args, '--key', cluster.adminKeyFile('nmi'), '--json')

beforeAll(async () => {
  cluster = await RealNetwork.start(1, { folder: at('.etalon', 'up'), organizations: 4 })
  url = cluster.node(0).url
  vi.stubEnv('ETALON_URL', url)
  vi.stubEnv('ETALON_GENESIS', at('.etalon', 'up', 'genesis.json'))
  writeFileSync(
    at('public.json'),
    JSON.stringify({ organization: 'nmi', keyType: 'p256', publicKey: device.publicKey }),
  )
  expect((await asAdmin('org', 'enroll', 'high', '--public', at('public.json'), '--kind', 'operator')).exit).toBe(0)
})
afterAll(async () => {
  vi.unstubAllEnvs()
  await cluster?.stop()
})

describe('a high-S ECDSA signature', () => {
  it.each<[string, ClientSigner]>([
    ['r || s', device],
    ['DER', deviceOf(secret, 'der')],
    ['a promise', { ...device, sign: async (statement) => device.sign(statement) }],
  ])('is normalized for transactions, reads and other statements if the signer returns it as %s', async (_, signer) => {
    const client = clientOf(signer)
    const { status, transaction } = await client.submit('logbook', 'append', NOTE)
    expect(status).toBe('done')
    expect(await client.content(transaction)).toMatchObject({ args: NOTE })
    const signature = await signWith(signer, utf8('text'))
    expect(nativeSuite.verifyP256(p256.getPublicKey(secret), utf8('text'), signature)).toBe(true)
  })

  it('is refused by a replica if it is sent without normalization', async () => {
    const client = clientOf(device)
    const sign = vi.spyOn(device, 'sign')
    onTestFinished(() => sign.mockRestore())
    const encoded = await client.encode('logbook', 'append', NOTE)
    const bytes = Uint8Array.from(encoded.bytes)
    bytes.set(sign.mock.results[0]?.value, bytes.length - 64)
    await expect(client.submitEncoded({ ...encoded, bytes })).rejects.toMatchObject({
      code: 'transaction/bad-signature',
    })
    expect((await client.submitEncoded(encoded)).status).toBe('done')
    const path = `/v1/transactions/${encoded.id}/content`
    const statusWith = async (signer: ClientSigner): Promise<number> =>
      (await fetch(`${url}${path}`, { headers: await signedRead(cluster.genesis, signer, path) })).status
    expect([await statusWith(device), await statusWith(p256Signer(secret))]).toEqual([401, 200])
  })

  it("is normalized if it is the proof of possession in an organization's admission file", async () => {
    const { keyType, publicKey, sign } = deviceOf(p256.utils.randomSecretKey())
    const members = [{ name: 'admin', keyType, publicKey, kind: 'admin' }]
    const organization = { id: 'lab', name: 'Lab', roles: ['nmi'], members }
    const possession = toHex(sign(utf8(admissionStatement('lab', publicKey))))
    writeFileSync(at('lab.json'), JSON.stringify({ format: 'etalon-founder-1', organization, possession }))
    const proposed = await asAdmin('org', 'propose', 'admit', at('lab.json'))
    expect([proposed.exit, proposed.stderr]).toEqual([0, expect.not.stringContaining('can void')])
  })
})

describe('the ETALON_SIGNER command', () => {
  function submit(command: string, key = at('public.json')) {
    vi.stubEnv('ETALON_SIGNER', command)
    onTestFinished(() => void vi.stubEnv('ETALON_SIGNER', undefined))
    return inProcess('tx', 'submit', 'logbook', 'append', JSON.stringify(NOTE), '--key', key, '--json')
  }

  it('may return a high-S ECDSA signature', async () => {
    const program = `import { p256 } from "@noble/curves/nist.js"
      import { buffer } from "node:stream/consumers"
      const { r, s } = p256.Signature.fromBytes(p256.sign(await buffer(process.stdin), Buffer.from("${toHex(secret)}", "hex")))
      process.stdout.write(new p256.Signature(r, p256.Point.Fn.neg(s)).toBytes())`
    expect(lastJson(await submit(`'${process.execPath}' --input-type=module -e '${program}'`))).toMatchObject({
      status: 'done',
    })
  })

  it.each([
    ['PIN=secret; echo wrong PIN >&2; exit 3', 'exited with 3: wrong PIN'],
    ['echo text', 'printed 5 bytes that are not a valid signature'],
  ])('fails with an error that gives the cause but no secrets from the command line: %s', async (command, text) => {
    const { exit, stdout, stderr } = await submit(command)
    expect([exit, stdout + stderr]).toEqual([1, expect.stringContaining(text)])
    expect(stdout + stderr).not.toContain('secret')
  })

  it('is not run again by the same CLI process once it has failed', async () => {
    for (let i = 0; i < 2; i++) expect((await submit(`echo tried >> '${at('attempts')}'; exit 1`)).exit).toBe(1)
    expect(readFileSync(at('attempts'), 'utf8')).toBe('tried\n')
  })

  it('is not used for a key file that contains the secret key', async () => {
    expect(lastJson(await submit('exit 1', cluster.adminKeyFile('nmi')))).toMatchObject({ status: 'done' })
  })
})

it.skipIf(!hasSoftHsm)('the steps in keep-a-key-in-an-hsm.md work with SoftHSM', async () => {
  const shell = new Shell(at(), {})
  onTestFinished(() => shell.close())
  await shell.run(`etalon() { '${process.execPath}' '${BUILT}' "$@"; }`)
  await followPage('docs/how-to/keep-a-key-in-an-hsm.md', shell)
})
