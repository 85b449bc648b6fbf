import { readFileSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { RealNetwork } from '../../support/real-network.ts'
import { newSigner, signedDcc, unsignedDcc } from '../../support/signed-dcc.ts'
import { inProcess, lastJson, temporaryFolder } from '../support.ts'

/** test/docs runs docs/explanation/contracts/logbook.md against four replicas. These tests cover errors. */

const at = temporaryFolder()
const up = at('up')
const vector = (name: string): string => `test/vectors/dcc/${name}.xml`

let cluster: RealNetwork
let key: string

beforeAll(async () => {
  cluster = await RealNetwork.start(1, { folder: up })
  key = cluster.adminKeyFile('nmi')
  for (const [category, subject] of [
    ['check', 'scale'],
    ['repair', 'scale'],
    ['check', 'meter'],
    ['check', 'scale'],
  ] as const) {
    await log('append', category, subject, 'text', '--key', key)
  }
})
afterAll(() => cluster?.stop())

const log = (...args: readonly string[]) => inProcess('log', ...args, '--up', up)

interface Entry {
  readonly counter: number
  readonly time: string
  readonly category: string
  readonly subject: string
}
const entriesOf = (outcome: Awaited<ReturnType<typeof log>>) =>
  (lastJson(outcome) as { entries: readonly Entry[] }).entries

describe('etalon log list', () => {
  it('lists by subject, by category and by time', async () => {
    const bySubject = entriesOf(await log('list', '--subject', 'scale', '--json'))
    expect(bySubject.map(({ counter, category }) => [counter, category])).toEqual([
      [3, 'check'],
      [2, 'repair'],
      [1, 'check'],
    ])
    const byCategory = entriesOf(await log('list', '--category', 'check', '--json'))
    expect(byCategory.map(({ subject }) => subject)).toEqual(['scale', 'meter', 'scale'])
    const time = bySubject[1]?.time ?? ''
    const at2 = entriesOf(await log('list', '--subject', 'scale', '--from', time, '--to', time, '--json'))
    expect(at2.map(({ counter }) => counter)).toContain(2)
    expect(entriesOf(await log('list', '--subject', 'scale', '--to', '2020-01-01', '--json'))).toEqual([])
    expect((await log('list', '--subject', 'scale', '--limit', '1')).stderr).toContain('1 entries, proven')
    expect((await log('list', '--subject', 'nothing')).stdout).toBe('no entries\n')
  })

  it.each([[[]], [['--subject', 'a', '--category', 'b']], [['--subject', 'a', '--from', 'yesterday']]])(
    'rejects invalid usage: %j',
    async (args) => {
      expect(await log('list', ...args)).toMatchObject({ exit: 2, stderr: expect.stringContaining('cli/usage') })
    },
  )
})

describe('etalon log append', () => {
  it("records a file's hash and the entry's references", async () => {
    const file = at('note.txt')
    writeFileSync(file, 'abc')
    const done = await log(
      'append',
      'note',
      'box',
      '--file',
      file,
      '--reference',
      'a',
      '--reference',
      'b',
      '--key',
      key,
      '--json',
    )
    expect(lastJson(done)).toMatchObject({
      // FIPS 180-2, B.1
      result: { payloadHash: 'ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad' },
      events: [{ name: 'logbook/recorded', data: { references: ['a', 'b'] } }],
    })
  })

  it("prints the entry's sequence numbers in plain language, and `etalon verify` describes the entry in its receipt", async () => {
    const first = await log('append', 'sealing', 'pump-1', 'abc', '--key', key)
    expect(first.stdout).toMatch(/entry +number 1 about this subject\n +number 1 in this category\n/)
    const [, id] = /transaction (\w+)/.exec(first.stdout) ?? []
    await log('append', 'sealing', 'pump-2', 'abc', '--reference', 'order-7', '--key', key, '--out', at('entry.json'))
    const { stdout } = await inProcess('verify', at('entry.json'), '--up', up)
    expect(stdout).toContain(`
  outcome    done
  event      logbook/recorded
  subject    pump-2
  category   sealing
  author     admin of nmi
  entry      number 1 about this subject
             number 2 in this category, after ${id}
  payload    SHA-256 ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad
  reference  order-7
  block `)
  })

  it('appends an entry with --unlisted, which `log list` then omits', async () => {
    const done = await log('append', 'note', 'box-2', 'text', '--unlisted', '--key', key, '--json')
    expect(lastJson(done)).toMatchObject({ events: [{ name: 'logbook/appended' }] })
    expect((await log('list', '--subject', 'box-2')).stdout).toBe('no entries\n')
  })

  it.each([[['text', '--file', 'x']], [['--quantities', '[]', '--unlisted']]])(
    'rejects invalid usage: %j',
    async (args) => {
      expect(await log('append', 'a', 'b', ...args, '--key', key)).toMatchObject({ exit: 2 })
    },
  )
})

describe('etalon log export', () => {
  const verify = (text: string) => {
    const file = at(`export-${Math.random()}.json`)
    writeFileSync(file, text)
    return inProcess('log', 'verify-export', file, '--genesis', at('up', 'genesis.json'), '--json')
  }
  const exported = async (...filter: readonly string[]): Promise<string> => {
    const file = at(`out-${Math.random()}.json`)
    const done = await log('export', '--subject', 'scale', '--out', file, ...filter)
    expect(done.exit).toBe(0)
    return readFileSync(file, 'utf8')
  }
  interface Document {
    receipts: unknown[]
    filter: { toMs?: number; fromMs?: number }
    chain: { by: string; name: string }
    end?: object
  }
  const edited = (text: string, edit: (document: Document) => void): string => {
    const document = JSON.parse(text) as Document
    edit(document)
    return JSON.stringify(document)
  }

  it('writes a file that can be verified offline', async () => {
    const whole = await verify(await exported())
    expect([whole.exit, entriesOf(whole).map(({ counter }) => counter)]).toEqual([0, [3, 2, 1]])
  })

  it('includes the entries just outside a time range, to prove that the range is complete', async () => {
    const [, second] = entriesOf(await log('list', '--subject', 'scale', '--json'))
    const text = await exported('--from', second?.time ?? '', '--to', second?.time ?? '')
    const read = await verify(text)
    expect(entriesOf(read).map(({ time }) => time)).toEqual(entriesOf(read).map(() => second?.time))
    expect(entriesOf(read).map(({ counter }) => counter)).toContain(2)
    expect((JSON.parse(text) as Document).receipts).toHaveLength(3)
  })

  it('writes a file whose verification reports the period and the block height that it covers', async () => {
    const [newest] = entriesOf(await log('list', '--subject', 'scale', '--json'))
    const shown = await verify(await exported('--to', '2020-01-01'))
    expect(lastJson(shown)).toMatchObject({ period: { from: null, to: '2020-01-01T23:59:59.999Z' }, entries: [] })
    expect(shown.stderr).toContain('all 0 entries of the subject scale until 2020-01-01T23:59:59.999Z')
    const whole = lastJson(await verify(await exported())) as { height: number }
    expect(whole.height).toBeGreaterThanOrEqual((newest as unknown as { height: number }).height)
  })

  it('can prove that a subject has no entries', async () => {
    const file = at('nothing.json')
    await log('export', '--subject', 'nobody', '--out', file)
    expect(entriesOf(await verify(readFileSync(file, 'utf8')))).toEqual([])
  })

  it.each<[string, (document: Document) => void]>([
    ['its newest entry removed', ({ receipts }) => receipts.shift()],
    ['a middle entry removed', ({ receipts }) => receipts.splice(1, 1)],
    ['its oldest entry removed', ({ receipts }) => receipts.pop()],
    ['all entries removed', ({ receipts }) => receipts.splice(0)],
    ['a duplicate entry', ({ receipts }) => receipts.push(receipts[2])],
    ['entries in another order', ({ receipts }) => receipts.reverse()],
    ['its end proof removed', (document) => delete document.end],
    [
      'the name of another subject',
      ({ chain }) => {
        chain.name = 'meter'
      },
    ],
    [
      'another receipt',
      ({ receipts }) => {
        receipts[0] = {}
      },
    ],
    ['the end proof of another chain', ({ end }) => Object.assign(end ?? {}, { key: 'logbook/subjects/meter' })],
    ['a field that nothing proves', (document) => Object.assign(document, { remark: 'checked' })],
    ['an extra field in its chain', ({ chain }) => Object.assign(chain, { by2: 'nmi' })],
    ['a changed end proof', ({ end }) => Object.assign((end as { answer: object }).answer, { value: 'bnVsbA==' })],
  ])('writes a file that becomes invalid with %s', async (_, edit) => {
    const refused = await verify(edited(await exported(), edit))
    expect([refused.exit, refused.stderr]).toEqual([1, expect.stringContaining('error log/not-proven')])
  })

  it('has a companion command, verify-export, that rejects files that are not exports', async () => {
    for (const text of ['', '[]', '{}', '{"format":"etalon-log-export-1","chain":{},"filter":{}}']) {
      expect((await verify(text)).stderr).toContain('error log/not-proven')
    }
  })
})

describe('etalon log dcc', () => {
  const check = async (file: string) => lastJson(await log('dcc', 'check', file, '--json'))

  it('registers certificates, and reports them as valid, superseded, revoked, altered or unknown', async () => {
    expect(await check(vector('dcc-3.3.0'))).toMatchObject({ status: 'unknown', record: null })
    const signed = await log('dcc', 'register', vector('dcc-3.3.0'), '--key', key)
    expect([signed.exit, signed.stderr]).toEqual([0, expect.stringContaining('signature: none')])
    expect(await check(vector('dcc-3.3.0'))).toMatchObject({ status: 'valid', signature: { state: 'none' } })
    const altered = at('altered.xml')
    writeFileSync(altered, readFileSync(vector('dcc-3.3.0'), 'utf8').replace('10.05', '10.50'))
    const told = await log('dcc', 'check', altered)
    expect([told.exit, told.stdout]).toEqual([1, expect.stringContaining('CLN-2026-330: altered')])
    // The file names the certificate that it replaces.
    await log('dcc', 'register', vector('dcc-3.3.0-substitute'), '--key', key)
    expect(await check(vector('dcc-3.3.0'))).toMatchObject({ status: 'superseded' })
    await log('dcc', 'revoke', 'CLN-2026-330-1', 'wrong reference', '--key', key)
    expect(await check(vector('dcc-3.3.0-substitute'))).toMatchObject({ status: 'revoked' })
  })

  it('checks the signature of a certificate', async () => {
    await log('dcc', 'register', vector('signed-p256'), '--key', key)
    const shown = await log('dcc', 'check', vector('signed-p256'))
    expect([shown.exit, shown.stdout]).toEqual([0, expect.stringContaining('valid for the whole file, by C=DE')])
    const broken = at('broken.xml')
    writeFileSync(broken, readFileSync(vector('signed-p256'), 'utf8').replace('10.05', '10.50'))
    expect((await log('dcc', 'check', broken)).stdout).toContain('INVALID: ')
  })

  it('registers a certificate with an invalid signature only with --unverified, and records that the signature is invalid', async () => {
    const laboratory = await newSigner('Laboratory')
    const genuine = at('genuine.xml')
    const broken = at('not-genuine.xml')
    writeFileSync(genuine, signedDcc(laboratory, { text: unsignedDcc('LAB-7') }))
    writeFileSync(broken, readFileSync(genuine, 'utf8').replace('20.05', '20.50'))
    const refused = await log('dcc', 'register', broken, '--key', key)
    expect([refused.exit, refused.stderr]).toEqual([1, expect.stringContaining('error dcc/bad-signature')])
    expect((await log('dcc', 'register', broken, '--unverified', '--key', key)).exit).toBe(0)
    const told = await log('dcc', 'check', broken)
    expect([told.exit, told.stdout]).toEqual([1, expect.stringContaining('despite an invalid signature')])
    expect(told.stdout).toContain('LAB-7: NOT VALID')
    await log('dcc', 'revoke', 'LAB-7', 'not genuine', '--key', key)
    expect((await log('dcc', 'register', genuine, '--key', key)).exit).toBe(0)
    expect(await check(genuine)).toMatchObject({ status: 'valid', record: { signature: 'valid' } })
    expect(await check(broken)).toMatchObject({ status: 'revoked' })

    writeFileSync(at('anchor.pem'), laboratory.certificate.toString('pem'))
    const trusted = await log('dcc', 'check', genuine, '--trust', at('anchor.pem'))
    expect([trusted.exit, trusted.stdout]).toEqual([0, expect.stringMatching(/trust +the signer was trusted at/)])
    writeFileSync(at('other.pem'), (await newSigner('Other')).certificate.toString('pem'))
    const foreign = await log('dcc', 'check', genuine, '--trust', at('other.pem'))
    expect([foreign.exit, foreign.stdout]).toEqual([1, expect.stringContaining('NOT TRUSTED')])
    expect(foreign.stdout).toContain('LAB-7: NOT VALID, because its signer is not trusted')
  })

  it('does not accept a certificate without a signature if a trusted signer is required', async () => {
    const unsigned = at('unsigned.xml')
    writeFileSync(unsigned, unsignedDcc('LAB-8'))
    await log('dcc', 'register', unsigned, '--key', key)
    expect((await log('dcc', 'check', unsigned)).exit).toBe(0)
    writeFileSync(at('any.pem'), (await newSigner('Any')).certificate.toString('pem'))
    const told = await log('dcc', 'check', unsigned, '--trust', at('any.pem'))
    expect([told.exit, told.stdout]).toEqual([1, expect.stringContaining('no trusted signature was found')])
  })

  it('validates the file against a schema and the schemas that it imports', async () => {
    const root = (version: string): string => `<xs:schema xmlns:xs="http://www.w3.org/2001/XMLSchema"
      xmlns:v="urn:version" targetNamespace="https://ptb.de/dcc">
      <xs:import namespace="urn:version" schemaLocation="https://example.org/v1/version.xsd"/>
      <xs:element name="digitalCalibrationCertificate"><xs:complexType>
        <xs:sequence><xs:any processContents="skip" maxOccurs="unbounded"/></xs:sequence>
        <xs:attribute name="schemaVersion" type="v:${version}" use="required"/>
      </xs:complexType></xs:element></xs:schema>`
    writeFileSync(
      at('version.xsd'),
      `<xs:schema xmlns:xs="http://www.w3.org/2001/XMLSchema" targetNamespace="urn:version">
      <xs:simpleType name="three"><xs:restriction base="xs:string"><xs:pattern value="3[.].*"/></xs:restriction></xs:simpleType>
      <xs:simpleType name="two"><xs:restriction base="xs:string"><xs:pattern value="2[.].*"/></xs:restriction></xs:simpleType>
      </xs:schema>`,
    )
    writeFileSync(at('checked.xml'), unsignedDcc('LAB-9'))
    await log('dcc', 'register', at('checked.xml'), '--key', key)
    const compare = (schema: string) => {
      writeFileSync(at('dcc.xsd'), schema)
      return log('dcc', 'check', at('checked.xml'), '--schema', at('dcc.xsd'), '--schema', at('version.xsd'))
    }
    expect(await compare(root('three'))).toMatchObject({ exit: 0, stderr: expect.stringContaining('the file matches') })
    const other = await compare(root('two'))
    expect([other.exit, other.stdout]).toEqual([1, expect.stringContaining('does not match the schema')])
    expect(other.stderr).toMatch(/schema: line [0-9]+: .*schemaVersion/)
    expect((await compare('no schema')).stderr).toContain('error dcc/bad-schema')
  })

  it('refuses to register a file that has a DOCTYPE declaration', async () => {
    const bomb = at('bomb.xml')
    writeFileSync(bomb, '<!DOCTYPE a [<!ENTITY b "c">]><a>&b;</a>')
    expect(await log('dcc', 'register', bomb, '--key', key)).toMatchObject({
      exit: 1,
      stderr: expect.stringContaining('error dcc/document-type'),
    })
  })
})
