import { generateKeyPairSync } from 'node:crypto'
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { recipientsOf } from '../../../src/apps/privacy/documents.ts'
import { toHex } from '../../../src/base/bytes.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { EtalonClient, sealDocument } from '../../../src/entries/client.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { inProcess, lastJson, temporaryFolder } from '../support.ts'

/** test/docs runs docs/explanation/contracts/privacy.md against four replicas. These tests cover errors. */

const at = temporaryFolder()
const up = at('up')
const secret = at('sum.key.json')

let cluster: RealNetwork
let key: string

beforeAll(async () => {
  cluster = await RealNetwork.start(1, { folder: up })
  key = cluster.adminKeyFile('nmi')
  // The keys of test/vectors/paillier, because creating one takes long.
  const vectors = JSON.parse(readFileSync('test/vectors/paillier/phe.json', 'utf8')) as {
    keys: readonly { p: string; q: string }[]
  }
  const [first, second] = vectors.keys
  writeFileSync(secret, JSON.stringify({ format: 'etalon-paillier-1', p: first?.p, q: first?.q }), { mode: 0o600 })
  writeFileSync(at('other.key.json'), JSON.stringify({ format: 'etalon-paillier-1', p: second?.p, q: second?.q }), {
    mode: 0o600,
  })
})
afterAll(() => cluster?.stop())

const privacy = (...args: readonly string[]) => inProcess('privacy', ...args, '--up', up)
const fails = (code: string, exit = 1) => ({ exit, stderr: expect.stringContaining(`error ${code}`) })

describe('for encrypted sums, etalon privacy', () => {
  it('creates a 2048-bit key in a file with mode 0600', async () => {
    const out = at('new.key.json')
    const made = await inProcess('privacy', 'keygen', '--out', out, '--json')
    const { n } = lastJson(made) as { n: string }
    expect(BigInt(`0x${n}`).toString(2)).toHaveLength(2_048)
    expect(statSync(out).mode & 0o777).toBe(0o600)
    expect(await inProcess('privacy', 'keygen', '--out', out)).toMatchObject(fails('keys/exists', 2))
  })

  it('registers an encryption key, and reports that an open cohort has no sum yet', async () => {
    const registered = await privacy('register-key', 'sums', '--secret', secret, '--key', key, '--json')
    expect(lastJson(registered)).toMatchObject({ result: { outcome: 'registered' } })
    const cohort = { cohort: 'c-1', key: 'sums', minimum: 5, valueMax: 100, unit: '\\watt\\hour' }
    await inProcess('tx', 'submit', 'privacy', 'createCohort', JSON.stringify(cohort), '--key', key, '--up', up)
    const shown = await privacy('verify-sum', 'c-1', '--json')
    expect([shown.exit, lastJson(shown)]).toEqual([1, expect.objectContaining({ holds: false, sum: null })])
    expect(await privacy('open', 'c-1', '--secret', secret, '--key', key)).toMatchObject(
      fails('privacy/cohort-not-closed'),
    )
  })

  it("refuses to open a cohort's sum with a secret key that does not match the cohort's key", async () => {
    const opened = await privacy('open', 'c-1', '--secret', at('other.key.json'), '--key', key)
    expect(opened).toMatchObject({ ...fails('keys/invalid'), stdout: '' })
    expect(opened.stderr).toContain('other.key.json is not the secret of the key sums, which cohort c-1 uses')
  })

  it('rejects an unknown cohort or meter, an out-of-range value, and the wrong kind of key file', async () => {
    const meterKey = at('meter.pem')
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
    writeFileSync(meterKey, privateKey.export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600 })
    const contribute = (cohort: string, value: string, file = meterKey) =>
      privacy('contribute', cohort, 'm-1', value, '--meter-key', file, '--key', key)
    expect(await contribute('c-9', '1')).toMatchObject(fails('sums/unknown-cohort'))
    expect(await contribute('c-1', '101')).toMatchObject(fails('cli/usage', 2))
    expect(await contribute('c-1', '-1')).toMatchObject(fails('cli/usage', 2))
    expect(await contribute('c-1', '1', secret)).toMatchObject(fails('keys/invalid'))
    expect(await contribute('c-1', '1')).toMatchObject(fails('privacy/unknown-meter'))
    expect(await privacy('open', 'c-1', '--secret', meterKey, '--key', key)).toMatchObject(fails('keys/invalid'))
  })
})

describe('for confidential documents, etalon privacy', () => {
  const own = at('nmi.recipient.json')
  const envelope = at('envelope.json')
  const seal = (document: string, fields: string, ...rest: readonly string[]) =>
    privacy('seal', document, fields, '--key', key, ...rest)

  it('seals, decrypts, discloses and verifies a document', async () => {
    expect((await privacy('recipient', '--secret', own, '--key', key)).exit).toBe(0)
    const sealed = await seal(
      'd-1',
      '{"a":"1","b":"2"}',
      '--to',
      'nmi/admin',
      '--envelope',
      envelope,
      '--on-ledger',
      '--json',
    )
    expect(lastJson(sealed)).toMatchObject({ result: { document: 'd-1', onLedger: true } })
    const read = await privacy('unseal', envelope, '--secret', own, '--json')
    expect(lastJson(read)).toMatchObject({
      published: true,
      fields: [
        { name: 'a', value: '1' },
        { name: 'b', value: '2' },
      ],
    })
    const out = at('a.json')
    expect((await privacy('disclose', envelope, '--secret', own, '--field', 'a', '--out', out)).exit).toBe(0)
    expect(lastJson(await privacy('verify-disclosure', out, '--json'))).toMatchObject({
      document: 'd-1',
      organization: 'nmi',
      fields: [{ name: 'a', value: '1' }],
    })
    writeFileSync(at('b.json'), readFileSync(out, 'utf8').replace('"1"', '"3"'))
    expect(await privacy('verify-disclosure', at('b.json'))).toMatchObject(fails('confidential/not-proven'))
  })

  it('reports an envelope that differs from the published document', async () => {
    const later = at('later.json')
    expect(await seal('d-1', '{"a":"1"}', '--to', 'nmi/admin', '--envelope', later)).toMatchObject(
      fails('privacy/document-exists'),
    )
    const read = await privacy('unseal', later, '--secret', own)
    expect([read.exit, read.stderr]).toEqual([1, expect.stringContaining('the ledger contains a DIFFERENT document')])
  })

  it('reports an envelope whose document was never published', async () => {
    const urls = cluster.urls()
    const client = new EtalonClient({ genesis: cluster.genesis, urls, suite: nativeSuite })
    const place = { networkId: toHex(client.light.networkId), document: 'unpublished' }
    const sealed = sealDocument(place, [{ name: 'a', value: '1' }], await recipientsOf(client, ['nmi/admin']))
    writeFileSync(at('unpublished.json'), sealed.envelope)
    const read = await privacy('unseal', at('unpublished.json'), '--secret', own)
    expect([read.exit, read.stderr]).toEqual([1, expect.stringContaining('the ledger contains NO document')])
  })

  it('rejects invalid usage and invalid files', async () => {
    const target = ['--envelope', at('x.json')] as const
    expect(await seal('d-2', '{"a":1}', ...target)).toMatchObject(fails('cli/usage', 2))
    expect(await seal('d-2', '{}', ...target)).toMatchObject(fails('cli/usage', 2))
    expect(await seal('d-2', '{"a":"1"}', '--envelope', envelope)).toMatchObject(fails('cli/exists', 2))
    expect(await seal('d-2', '{"a":"1"}', ...target, '--to', 'nmi/nobody')).toMatchObject(
      fails('confidential/unknown-recipient'),
    )
    expect(await privacy('unseal', envelope, '--secret', secret)).toMatchObject(fails('keys/invalid'))
    expect(await privacy('unseal', own, '--secret', own)).toMatchObject(fails('confidential/malformed'))
    const disclose = (...fields: readonly string[]) =>
      privacy('disclose', envelope, '--secret', own, '--out', at('y.json'), ...fields)
    expect(await disclose()).toMatchObject(fails('cli/usage', 2))
    expect(await disclose('--field', 'z')).toMatchObject(fails('cli/usage', 2))
    for (const text of ['{', '{}', 'null', '{"format":"etalon-disclosure-1","document":"d-1","fields":[{"name":1}]}']) {
      writeFileSync(at('z.json'), text)
      expect(await privacy('verify-disclosure', at('z.json'))).toMatchObject(fails('confidential/not-a-disclosure'))
    }
  })
})
