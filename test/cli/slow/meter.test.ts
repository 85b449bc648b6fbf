import { generateKeyPairSync, sign } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { nobleSuite } from '../../../src/base/crypto/index.ts'
import { READABLE_MESSAGE } from '../../../src/cli/text/receipt-text.ts'
import { batchOf } from '../../../src/entries/client.ts'
import type { BareRecord } from '../../../src/metrology/rules/pki/signed-record.ts'
import { possessionStatement } from '../../../src/metrology/rules/pki/statements.ts'
import { BEGIN, END, key as stationKey, stationRecord } from '../../contracts/pki-station.ts'
import { ocmfOf, testKey } from '../../contracts/pki-support.ts'
import { edl40Sml, mennekesXml } from '../../support/meter-records.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { inProcess, lastJson, temporaryFolder } from '../support.ts'

/** Runs `etalon meter` against a replica in a network of four organizations. */

const at = temporaryFolder()
let cluster: RealNetwork

beforeAll(async () => {
  cluster = await RealNetwork.start(1, { folder: at('up'), organizations: 4 })
  const [replica] = cluster.nodes
  vi.stubEnv('ETALON_URL', replica?.url ?? '')
  vi.stubEnv('ETALON_GENESIS', at('up', 'genesis.json'))
})
afterAll(async () => {
  vi.unstubAllEnvs()
  await cluster?.stop()
})

const keyFile = (organization: string) => join(at('up'), organization, 'admin.key.json')
const meter = (...args: readonly string[]) => inProcess('meter', ...args)
const by = (organization: string, ...args: readonly string[]) =>
  meter(...args, '--key', keyFile(organization), '--json')
const done = async (organization: string, ...args: readonly string[]) => {
  const outcome = await by(organization, ...args)
  expect([outcome.exit, outcome.stderr], args.join(' ')).toEqual([0, expect.any(String)])
  return lastJson(outcome) as {
    readonly result: Record<string, unknown>
    readonly height: number
    readonly time: string
  }
}

function instrumentKey(name: string, namedCurve?: string): string {
  const pair = namedCurve === undefined ? generateKeyPairSync('ed25519') : generateKeyPairSync('ec', { namedCurve })
  const path = at(`${name}.pem`)
  writeFileSync(path, pair.privateKey.export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600 })
  writeFileSync(at(`${name}.pub`), pair.publicKey.export({ type: 'spki', format: 'pem' }))
  return path
}

async function alive(instrument: string, key: string): Promise<void> {
  await done('maker', 'propose', instrument, '--type', 'energy meter', '--operator', 'utility', '--instrument-key', key)
  await done('notified', 'endorse', instrument)
}

const iso = (ms = Date.now()) => new Date(ms).toISOString()

describe('etalon meter', () => {
  it("manages a meter from type approval to key revocation, and proves each key's status offline", async () => {
    writeFileSync(at('certificate.pdf'), 'certificate')
    await done(
      'nmi',
      'approve-type',
      'DE-26-M-1',
      at('certificate.pdf'),
      '--type',
      'energy meter',
      '--manufacturer',
      'maker',
      '--valid-until',
      iso(Date.now() + 1e9),
    )
    const [old, fresh] = [instrumentKey('old', 'P-256'), instrumentKey('fresh')]
    const proposed = await done(
      'maker',
      'propose',
      'm-1',
      '--type',
      'energy meter',
      '--operator',
      'utility',
      '--approval',
      'DE-26-M-1',
      '--serial',
      'SN-1',
      '--seal',
      'A',
      '--seal',
      'B',
      '--usage',
      'measure',
      '--instrument-key',
      old,
    )
    expect(proposed.result).toMatchObject({ status: 'proposed' })
    await done('notified', 'endorse', 'm-1', '--number', '1')
    await done('nmi', 'suspend', 'm-1', '--reason', 'look')
    expect((await meter('status', 'm-1')).stdout).toContain('suspended')
    await done('nmi', 'resume', 'm-1')
    await done('utility', 'break-seal', 'm-1', '--reason', 'repair')
    await done('notified', 'renew-seal', 'm-1', '--seal', 'C')
    const { time } = await done('maker', 'rotate', 'm-1', '--instrument-key', fresh, '--old-key', old)
    const revoked = await done('nmi', 'revoke', 'm-1', '--since', time, '--reason', 'stolen')
    expect((await meter('show', 'm-1')).stdout).toMatch(
      /seals +C\n.*key 1 +p256 +measure +retired\n.*key 2 +ed25519 +measure +revoked/s,
    )
    await done('nmi', 'withdraw-type', 'DE-26-M-1', '--reason', 'over')
    const out = at('proof.json')
    expect((await meter('proof', 'm-1', '--out', out)).exit).toBe(0)
    vi.stubEnv('ETALON_URL', 'http://127.0.0.1:9')
    const check = async (...args: readonly string[]) =>
      lastJson(await meter('check', out, '--at', time, ...args, '--json'))
    expect(await check()).toMatchObject({
      status: 'revoked',
      entitled: false,
      key: 2,
      invalidSinceMs: Date.parse(time),
    })
    expect(await check('--known-at', String(revoked.height - 1))).toMatchObject({ status: 'active', entitled: true })
    expect(await check('--number', '1')).toMatchObject({ status: 'retired', curve: 'p256' })
    expect(await check('--number', '7')).toMatchObject({ status: 'unknown', curve: null })
    const [replica] = cluster.running()
    vi.stubEnv('ETALON_URL', replica?.url ?? '')
  })

  it('rotates to a new key if a signed record proves possession or an authority attests the key', async () => {
    const old = instrumentKey('worn', 'P-256')
    await alive('m-rotated', old)
    const [next, last] = [testKey('p256', 941), testKey('p256', 942)]
    const publicKey = ({ key }: typeof next) => {
      writeFileSync(at('next.pub'), key)
      return ['--public-key', at('next.pub'), '--curve', 'p256']
    }
    writeFileSync(at('next.ocmf'), ocmfOf(next, 'ECDSA-secp256r1-SHA256', { FV: '1.0', PG: 'T1', RD: [] }))
    const rotate = ['rotate', 'm-rotated', '--old-key', old, '--record', at('next.ocmf')]
    const wrong = await by('utility', ...rotate, ...publicKey(last))
    expect([wrong.exit, wrong.stdout]).toEqual([1, expect.stringContaining('pki/bad-possession')])
    expect((await done('utility', ...rotate, ...publicKey(next))).result).toMatchObject({ key: 2, status: 'active' })
    const given = ['--since', iso(Date.now() - 1_000), '--reason', 'stolen', '--attest', 'instrument']
    const replaced = await done('nmi', 'emergency-rotate', 'm-rotated', ...publicKey(last), ...given)
    expect(replaced.result).toMatchObject({ key: 3, replaces: 2, status: 'active' })
  })

  it('refuses to register an RSA key', async () => {
    const { publicKey } = generateKeyPairSync('rsa', { modulusLength: 2_048 })
    writeFileSync(at('rsa.pub'), publicKey.export({ type: 'spki', format: 'pem' }))
    const refused = await by('maker', 'propose', 'm-rsa', '--type', 'meter', '--public-key', at('rsa.pub'))
    expect([refused.exit, refused.stdout]).toEqual([2, expect.stringContaining('RSA keys cannot be registered')])
  })

  it("rejects a modified proof, another network's proof, and a file that is not a proof", async () => {
    const key = instrumentKey('prover', 'P-256')
    await alive('m-proof', key)
    const out = at('good.proof.json')
    await meter('proof', 'm-proof', '--out', out)
    const text = readFileSync(out, 'utf8')
    const code = async (changed: string) => {
      const path = at(`changed-${Math.random()}.json`)
      writeFileSync(path, changed)
      const outcome = await meter('check', path, '--json')
      expect(outcome.exit).not.toBe(0)
      return (lastJson(outcome) as { error: { code: string } }).error.code
    }
    const { answer, ...rest } = JSON.parse(text) as { answer: Record<string, unknown>; network: string }
    const record = Buffer.from(answer.value as string, 'base64').toString()
    const withAnswer = (more: object) => JSON.stringify({ ...rest, answer: { ...answer, ...more } })
    const value = (changed: string) => Buffer.from(changed).toString('base64')
    expect(await code(withAnswer({ value: value(record.replace('"activated"', '"retired"')) }))).toBe(
      'proof/not-proven',
    )
    expect(await code(withAnswer({ value: null }))).toBe('proof/not-proven')
    expect(await code(withAnswer({ certificate: null }))).toBe('proof/not-proven')
    expect(await code(withAnswer({ certificate: { view: 3, signatures: [] } }))).toBe('proof/not-proven')
    expect(await code(withAnswer({ header: 'x' }))).toBe('proof/not-proven')
    expect(await code(text.replace('instruments/m-proof', 'instruments/m-other'))).toBe('proof/not-proven')
    expect(await code(text.replace(rest.network, '0'.repeat(64)))).toBe('proof/other-network')
    expect(await code('{}')).toBe('proof/not-a-proof')
    expect(await code('nonsense')).toBe('proof/not-a-proof')
    await meter('proof', 'nobody', '--out', at('absent.json'))
    expect(lastJson(await meter('check', at('absent.json'), '--json'))).toMatchObject({ status: 'unknown', key: 0 })
  })

  it('prints the statements for external signing, and rejects a bad proof of possession', async () => {
    instrumentKey('outside', 'secp384r1')
    const shown = await meter('statement', 'possession', 'm-out', at('outside.pub'), '--organization', 'maker')
    expect(shown.stdout).toMatch(/^etalon pki possession 2\nmaker\nm-out\n04[0-9a-f]{192}$/)
    const asJson = await meter('statement', 'rotation', 'm-out', at('outside.pub'), '--json')
    expect(lastJson(asJson)).toEqual({ statement: shown.stdout.replace('possession 2\nmaker', 'rotation 1') })
    const refused = await by(
      'maker',
      'propose',
      'm-out',
      '--type',
      't',
      '--public-key',
      at('outside.pub'),
      '--possession',
      'AAAA',
    )
    expect([refused.exit, lastJson(refused)]).toEqual([1, expect.objectContaining({ code: 'pki/bad-possession' })])
    expect(refused.stderr).toContain('what to do: Sign the text from `etalon meter statement possession`')
  })

  it.each<[string, readonly string[]]>([
    ['no key at all', ['propose', 'm', '--type', 't']],
    [
      'two proofs of possession',
      ['propose', 'm', '--type', 't', '--public-key', 'there.pub', '--possession', 'x', '--record', 'there.pub'],
    ],
    ['an instrument with --public-key', ['verify', 'm', 'x', '--public-key', 'there.pub']],
    ['an instrument without a message', ['verify', 'm']],
    [
      'a private key and a proof of possession',
      ['propose', 'm', '--type', 't', '--instrument-key', 'x', '--possession', 'y'],
    ],
    ['a time without a time zone', ['revoke', 'm', '--since', '2026-01-01T00:00:00', '--reason', 'r']],
    ['key number 0', ['endorse', 'm', '--number', '0']],
    ['a proof of possession without an organization', ['statement', 'possession', 'm', 'there.pub']],
    ['an unknown statement', ['statement', 'anything', 'm', 'there.pub']],
    ['an invalid height', ['status', 'm', '--known-at', 'x']],
    ['an invalid counter', ['sign', 'm', 'x', '--counter', '-1']],
    ['no counter', ['sign', 'm', 'x', '--instrument-key', 'there.pem']],
    ['a second signature for OCMF', ['sign', 'm', 'x', '--format', 'ocmf', '--instrument-key', 'there.pem']],
  ])('reports invalid usage when given %s', async (_, args) => {
    instrumentKey('there', 'P-256')
    const named = args.map((arg) => (arg.startsWith('there.') ? at(arg) : arg))
    const signed = ['propose', 'revoke', 'endorse'].includes(args[0] ?? '') ? ['--key', keyFile('maker')] : []
    const outcome = await meter(...named, ...signed)
    expect([outcome.exit, outcome.stderr]).toEqual([2, expect.stringContaining('error cli/usage')])
  })

  it('rejects a key file that contains no key', async () => {
    writeFileSync(at('garbage.pem'), 'garbage', { mode: 0o600 })
    const pem = await by('maker', 'propose', 'm', '--type', 't', '--instrument-key', at('garbage.pem'))
    expect([pem.exit, pem.stderr]).toEqual([1, expect.stringContaining('error keys/invalid')])
    const pub = await meter('statement', 'possession', 'm', at('garbage.pem'))
    expect([pub.exit, pub.stderr]).toEqual([1, expect.stringContaining('error keys/invalid')])
  })
})

/** Signs messages with ascending counters, as lines of a file of records. */
async function signedLines(instrument: string, key: string, messages: readonly string[]): Promise<readonly string[]> {
  const lines: string[] = []
  for (const [index, message] of messages.entries()) {
    const counter = ['--format', 'etalon-1', '--counter', String(index + 1)]
    lines.push((await meter('sign', instrument, message, ...counter, '--instrument-key', key)).stdout)
  }
  return lines
}

describe('records', () => {
  it('are signed, anchored and verified one by one', async () => {
    const key = instrumentKey('one', 'secp256k1')
    await alive('m-2', key)
    const args = [
      'm-2',
      'reading 1',
      '--counter',
      '1',
      '--time',
      iso(),
      '--clock',
      'synchronized',
      '--instrument-key',
      key,
    ]
    const { result } = await done('utility', 'anchor', ...args)
    expect(result).toMatchObject({ cryptographic: { verdict: 'good' }, quality: { findings: [] } })
    const verified = await meter('verify', ...args, '--json')
    expect([verified.exit, lastJson(verified)]).toEqual([0, expect.objectContaining({ key: 1 })])
    const signed = await meter('sign', 'm-2', 'hello', '--format', 'fabpki', '--instrument-key', key)
    const { signature } = JSON.parse(signed.stdout) as { signature: string }
    const other = await meter('verify', 'm-2', 'hullo', '--format', 'fabpki', '--signature', signature, '--json')
    expect([other.exit, lastJson(other)]).toEqual([1, expect.objectContaining({ cryptographic: { verdict: 'bad' } })])
  })

  it('are anchored even if their quantity is not machine-readable, and the output says so', async () => {
    const key = instrumentKey('unreadable', 'P-256')
    await alive('m-20', key)
    const ending = async (counter: number, message: string) => {
      const signed = ['--format', 'etalon-1', '--counter', String(counter), '--instrument-key', key]
      const { stdout } = await meter('anchor', 'm-20', message, ...signed, '--key', keyFile('utility'))
      return stdout.slice(stdout.indexOf('  final '))
    }
    expect(await ending(1, '{"value":"1015.30","unit":"kWh"}')).toMatch(
      / quality +quantity-unreadable: .*\n +quantity +none: /,
    )
    expect(await ending(2, '1011.5 kWh')).toContain('  quantity   none: programs can read a message such as {"value"')
    expect(await ending(3, READABLE_MESSAGE)).not.toMatch(/unreadable|none/)
  })

  it('in OCMF are read from a file', async () => {
    const key = instrumentKey('charger', 'P-256')
    await alive('m-3', key)
    const stamp = iso().replace('.', ',').replace('Z', '+0000 S')
    const payload = `{"FV":"1.0","PG":"T5","MS":"1","RD":[{"TM":"${stamp}","RV":1.20,"RI":"1-0:1.8.0","RU":"kWh","ST":"G"}]}`
    const { stdout } = await meter('sign', 'm-3', payload, '--format', 'fabpki', '--instrument-key', key)
    const { signature } = JSON.parse(stdout) as { signature: string }
    writeFileSync(at('record.ocmf'), `OCMF|${payload}|{"SE":"base64","SD":"${signature}"}\n`)
    const { result } = await done('utility', 'anchor', 'm-3', `@${at('record.ocmf')}`, '--format', 'ocmf')
    expect(result).toMatchObject({ counter: 5, readings: { last: { value: '1.20', obis: '1-0:1.8.0*255' } } })
    const listed = async (...filter: readonly string[]) =>
      (lastJson(await meter('readings', 'm-3', ...filter, '--json')) as { readonly records: readonly unknown[] })
        .records
    expect(await listed('--register', '1-0:1.8.0', '--from', iso(Date.now() - 3_600_000))).toHaveLength(1)
    expect(await listed('--register', '1-0:2.8.0')).toEqual([])
    expect(await listed('--to', '2020-01-01')).toEqual([])
    expect((await meter('readings', 'm-3', '--register', 'energy')).exit).toBe(2)
  })

  it('can be extracted from an anchored batch with a proof, which fails if it is edited', async () => {
    const key = instrumentKey('many', 'P-256')
    await alive('m-4', key)
    const lines: string[] = []
    for (let i = 1; i <= 5; i++) {
      const { stdout } = await meter(
        'sign',
        'm-4',
        `reading ${i}`,
        '--format',
        'etalon-1',
        '--counter',
        String(i),
        '--instrument-key',
        key,
      )
      lines.push(stdout)
    }
    writeFileSync(at('records'), lines.join(''))
    const receipt = at('batch.json')
    expect(
      (await by('utility', 'anchor-batch', 'm-4', at('records'), '--instrument-key', key, '--out', receipt)).exit,
    ).toBe(0)
    const take = (position: string, out: string) =>
      meter('extract', at('records'), position, '--instrument', 'm-4', '--receipt', receipt, '--out', out)
    expect((await take('4', at('four.json'))).exit).toBe(0)
    expect((await take('6', at('six.json'))).exit).toBe(2)
    const page = await meter('check-record', at('four.json'), '--page', at('four.html'))
    expect([page.exit, page.stderr]).toEqual([0, `page written to ${at('four.html')}\n`])
    expect(readFileSync(at('four.html'), 'utf8')).toContain('etalon-batch-record-1')
    const checked = await meter('check-record', at('four.json'), '--json')
    expect(lastJson(checked)).toMatchObject({
      valid: true,
      instrument: 'm-4',
      index: 4,
      count: 5,
      record: { message: 'reading 4' },
    })
    const text = readFileSync(at('four.json'), 'utf8')
    for (const [from, to, code] of [
      ['reading 4', 'reading 5', 'proof/not-proven'],
      ['"index":3', '"index":2', 'proof/not-proven'],
      ['etalon-batch-record-1', 'etalon-batch-record-0', 'proof/not-a-proof'],
      ['etalon-batch-record-1', 'etalon-batch-record-2', 'release/newer'],
      ['"counter":4', '"counter":"4"', 'proof/not-a-proof'],
    ] as const) {
      writeFileSync(at('forged.json'), text.replace(from, to))
      expect((await meter('check-record', at('forged.json'))).stderr).toContain(`error ${code}`)
    }
    const { instrument: _, ...bare } = JSON.parse(text) as Record<string, unknown>
    writeFileSync(at('bare.json'), JSON.stringify(bare))
    const unchecked = await meter('check-record', at('bare.json'))
    expect([unchecked.exit, unchecked.stdout]).toEqual([1, expect.stringMatching(/^anchored; signature not checked/)])
    writeFileSync(at('disorder'), [lines[1], lines[0]].join(''))
    writeFileSync(at('broken'), '{"format":"etalon-1"}\n')
    writeFileSync(at('empty'), '\n')
    writeFileSync(at('text'), (lines[0] ?? '').replace('"counter":1', '"counter":"1"'))
    for (const name of ['disorder', 'broken', 'empty', 'text']) {
      const refused = await by('utility', 'anchor-batch', 'm-4', at(name))
      expect([refused.exit, refused.stderr], name).toEqual([1, expect.stringContaining('error records/invalid')])
    }
  })
  it('are valid only if the instrument signed them, even if an operator has anchored a forged one', async () => {
    const key = instrumentKey('honest', 'P-256')
    await alive('m-5', key)
    const lines = await signedLines('m-5', key, ['reading 1', 'reading 2', 'reading 3'])
    const forged = lines.join('').replace('reading 2', 'reading 9')
    writeFileSync(at('forged'), forged)
    const refused = await by('utility', 'anchor-batch', 'm-5', at('forged'))
    expect([refused.exit, refused.stderr]).toEqual([
      1,
      expect.stringMatching(/error records\/bad-signature: record 2:/),
    ])

    // An operator who uses its own program to anchor the batch.
    const records = forged
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as BareRecord)
    const { statement } = batchOf(nobleSuite.sha256, 'm-5', records)
    const submitted = ['tx', 'submit', 'pki', 'anchorBatch', JSON.stringify(statement), '--key', keyFile('utility')]
    expect((await inProcess(...submitted, '--out', at('forged.receipt'))).exit).toBe(0)
    const take = ['extract', at('forged'), '--instrument', 'm-5', '--receipt', at('forged.receipt')]
    await meter(...take, '2', '--out', at('forged-2'))
    const bad = await meter('check-record', at('forged-2'), '--json')
    expect([bad.exit, lastJson(bad)]).toEqual([
      1,
      expect.objectContaining({ valid: false, cryptographic: { verdict: 'bad' } }),
    ])
    expect((await meter('check-record', at('forged-2'))).stdout).toMatch(/^NOT VALID: record 2 of 3 of m-5\n/)
    await meter(...take, '3', '--out', at('honest-3'))
    expect((await meter('check-record', at('honest-3'))).stdout).toMatch(/^valid: record 3 of 3 of m-5\n/)
  })

  it('are not valid if a newer proof shows a backdated revocation of the key', async () => {
    const key = instrumentKey('stolen', 'P-256')
    await alive('m-6', key)
    const before = iso()
    writeFileSync(at('stolen'), (await signedLines('m-6', key, ['reading 1'])).join(''))
    const receipt = at('stolen.receipt')
    expect((await by('utility', 'anchor-batch', 'm-6', at('stolen'), '--out', receipt)).exit).toBe(0)
    await meter('extract', at('stolen'), '1', '--instrument', 'm-6', '--receipt', receipt, '--out', at('old-status'))
    expect((await meter('readings', 'm-6')).stdout).toContain('see check-record')
    await done('nmi', 'revoke', 'm-6', '--since', before, '--reason', 'stolen')
    expect((await meter('readings', 'm-6')).stdout).toContain('NOT VALID: key revoked')
    await meter('proof', 'm-6', '--out', at('m-6.proof'))
    const old = await meter('check-record', at('old-status'))
    expect([old.exit, old.stdout]).toEqual([
      0,
      expect.stringMatching(/not known +events after height \d+, such as a rev/),
    ])
    const newer = await meter('check-record', at('old-status'), '--proof', at('m-6.proof'), '--json')
    expect([newer.exit, lastJson(newer)]).toEqual([
      1,
      expect.objectContaining({ valid: false, legal: expect.objectContaining({ status: 'revoked' }) }),
    ])
  })
  it("are reported as undecided if the instrument's state proof predates their anchoring", async () => {
    const key = instrumentKey('tampered', 'P-256')
    await alive('m-8', key)
    const [old, receipt, honest] = [at('m-8.old'), at('m-8.receipt'), at('m-8.honest')]
    await meter('proof', 'm-8', '--out', old)
    const { time } = await done('nmi', 'suspend', 'm-8', '--reason', 'tampered')
    await done('nmi', 'resume', 'm-8')
    const signing = ['--counter', '1', '--time', time, '--clock', 'synchronized', '--instrument-key', key]
    writeFileSync(at('m-8.records'), (await meter('sign', 'm-8', 'reading 999', ...signing)).stdout)
    await done('utility', 'anchor-batch', 'm-8', at('m-8.records'), '--out', receipt)
    const extract = ['extract', at('m-8.records'), '1', '--instrument', 'm-8', '--receipt', receipt]
    expect((await meter(...extract, '--out', honest)).exit).toBe(0)
    const suspended = expect.objectContaining({ valid: false, legal: expect.objectContaining({ status: 'suspended' }) })
    for (const more of [[], ['--proof', old]]) {
      const checked = await meter('check-record', honest, ...more, '--json')
      expect([checked.exit, lastJson(checked)]).toEqual([1, suspended])
    }
    const refused = await meter(...extract, '--proof', old, '--out', at('m-8.cheat'))
    expect([refused.exit, refused.stderr]).toEqual([1, expect.stringContaining('error proof/too-old')])

    // An operator who writes the old proof into the file.
    const file = { ...(JSON.parse(readFileSync(honest, 'utf8')) as object), instrument: readFileSync(old, 'utf8') }
    writeFileSync(at('m-8.cheat'), JSON.stringify(file))
    const cheat = await meter('check-record', at('m-8.cheat'))
    expect([cheat.exit, cheat.stdout]).toEqual([1, expect.stringMatching(/^NOT DECIDED: record 1 of 1 of m-8\n/)])
    expect(cheat.stdout).toContain('only known up to a height before the record was anchored')
    await meter('proof', 'm-8', '--out', at('m-8.new'))
    const known = await meter('check-record', at('m-8.cheat'), '--proof', at('m-8.new'), '--json')
    expect([known.exit, lastJson(known)]).toEqual([1, suspended])
  })
  it('whose time zone is not signed are valid only if the key was entitled in every possible zone', async () => {
    const key = testKey('p256', 932)
    writeFileSync(at('field.pub'), key.key)
    const possession = key.sign(possessionStatement('maker', 'm-9', key.key))
    const proof = ['--public-key', at('field.pub'), '--curve', 'p256', '--possession', possession]
    await done('maker', 'propose', 'm-9', '--type', 'charger', '--operator', 'utility', ...proof)
    await done('notified', 'endorse', 'm-9', '--attest', 'instrument', '--since', iso(Date.now() - 2 * 86_400_000))
    const message = edl40Sml(key, { seconds: Math.trunc(Date.now() / 1_000) })
    writeFileSync(at('m-9.records'), JSON.stringify({ format: 'sml', message }))
    await done('utility', 'anchor-batch', 'm-9', at('m-9.records'), '--out', at('m-9.receipt'))
    const extract = ['extract', at('m-9.records'), '1', '--instrument', 'm-9', '--receipt', at('m-9.receipt')]
    await meter(...extract, '--out', at('m-9.record'))
    const valid = await meter('check-record', at('m-9.record'))
    expect([valid.exit, valid.stdout]).toEqual([
      0,
      expect.stringMatching(/^valid: .*key +entitled to sign from .* to /s),
    ])
    await done('nmi', 'suspend', 'm-9', '--since', iso(Date.now() - 3_600_000), '--reason', 'tampered')
    await meter('proof', 'm-9', '--out', at('m-9.proof'))
    const open = await meter('check-record', at('m-9.record'), '--proof', at('m-9.proof'))
    expect([open.exit, open.stdout]).toEqual([
      1,
      expect.stringMatching(/^NOT DECIDED: .*suspended at some of the possible times from .*; the zone is not signed/s),
    ])
  })
  it('are listed with a notice where their signed firmware version changes', async () => {
    const path = instrumentKey('firmware', 'P-256')
    await alive('m-fw', path)
    for (const [i, MF] of ['1.4.2', '1.4.2', '9.8.7'].entries()) {
      const payload = JSON.stringify({ FV: '1.0', PG: `F${i + 1}`, MF, RD: [] })
      const SD = sign('sha256', Buffer.from(payload), readFileSync(path)).toString('hex')
      const { exit, stderr } = await by('nmi', 'anchor', 'm-fw', `OCMF|${payload}|${JSON.stringify({ SD })}`)
      expect([exit, stderr.includes('firmware')], stderr).toEqual([0, MF === '9.8.7'])
    }
    const requests = vi.spyOn(globalThis, 'fetch')
    const anonymous = await meter('readings', 'm-fw', '--json')
    expect(requests.mock.calls.map(([url]) => String(url)).filter((url) => url.includes('/content'))).toEqual([])
    requests.mockRestore()
    expect([anonymous.exit, anonymous.stderr]).toEqual([0, expect.stringContaining('of 3 records were not compared')])
    expect(lastJson(anonymous)).toMatchObject({ firmwareChanges: [], coverage: { firmwareNotCompared: 3 } })
    const listed = await by('nmi', 'readings', 'm-fw')
    expect(listed.exit).toBe(0)
    expect(listed.stderr).toContain('firmware version of the meter changed from "1.4.2" to "9.8.7" at counter 3')
    expect(lastJson(listed)).toMatchObject({
      firmwareChanges: [{ component: 'meter', from: '1.4.2', to: '9.8.7', counter: 3 }],
      coverage: { firmwareNotCompared: 0 },
    })
  })
  it("get that notice within one file, without reading the file's records back", async () => {
    const path = instrumentKey('firmwares', 'P-256')
    await alive('m-fws', path)
    const records = ['1.0', '1.0', '2.0', '2.0'].map((MF, i) => {
      const payload = JSON.stringify({ FV: '1.0', PG: `F${i + 1}`, MF, RD: [] })
      const SD = sign('sha256', Buffer.from(payload), readFileSync(path)).toString('hex')
      return `OCMF|${payload}|${JSON.stringify({ SD })}`
    })
    writeFileSync(at('m-fws.txt'), records.join('\n'))
    const requests = vi.spyOn(globalThis, 'fetch')
    const { exit, stderr } = await by('nmi', 'anchor', 'm-fws', `@${at('m-fws.txt')}`)
    const paths = requests.mock.calls.map(([url]) => new URL(url).pathname)
    requests.mockRestore()
    expect([exit, stderr]).toEqual([0, expect.stringContaining('changed from "1.0" to "2.0" at counter 3')])
    expect(paths.filter((it) => it.startsWith('/v1/transactions'))).toEqual(records.map(() => '/v1/transactions'))
  })
  it('get a valid receipt, which becomes invalid once a newer proof shows a backdated revocation', async () => {
    const key = instrumentKey('late', 'P-256')
    await alive('m-7', key)
    const time = iso()
    const record = ['m-7', '42', '--counter', '1', '--time', time, '--clock', 'synchronized', '--instrument-key', key]
    await meter('proof', 'm-7', '--out', at('m-7.old'))
    await done('utility', 'anchor', ...record, '--out', at('m-7.receipt'))
    const older = await inProcess('verify', at('m-7.receipt'), '--proof', at('m-7.old'))
    expect([older.exit, older.stderr]).toEqual([1, expect.stringContaining('error proof/too-old')])
    const alone = await inProcess('verify', at('m-7.receipt'))
    expect(alone.exit).toBe(0)
    expect(alone.stdout).toMatch(/^valid\n.*\n {2}signature +good \(key 1\)\n {2}key +entitled to sign at .*\n/s)
    expect(alone.stdout).toMatch(/not known +events after height \d+, such as a revocation/)
    const listed = async () => lastJson(await meter('readings', 'm-7', '--json'))
    expect(await listed()).toMatchObject({
      records: [{ counter: 1, legal: { verdict: 'entitled', status: 'active' } }],
    })
    await done('nmi', 'revoke', 'm-7', '--since', time, '--reason', 'stolen')
    expect(await listed()).toMatchObject({
      knownAtHeight: expect.any(Number),
      records: [{ legal: { verdict: 'not-entitled', status: 'revoked', invalidSinceMs: Date.parse(time) } }],
    })
    const table = await meter('readings', 'm-7')
    expect(table.stdout).toMatch(/counter 1: format etalon-2 +NOT VALID: key revoked +[0-9a-f]{64}/)
    expect(table.stderr).toContain('1 NOT VALID')
    await meter('proof', 'm-7', '--out', at('m-7.proof'))
    const page = ['--page', at('m-7.html')]
    const newer = await inProcess('verify', at('m-7.receipt'), '--proof', at('m-7.proof'), ...page)
    expect(readFileSync(at('m-7.html'), 'utf8')).toMatch(/id="state">"\{/)
    expect([newer.exit, newer.stdout]).toEqual([1, expect.stringMatching(/^NOT VALID: the key was not entitled/)])
    writeFileSync(at('m-7.edited'), `\uFEFF${readFileSync(at('m-7.receipt'), 'utf8').replaceAll('\n', '\r\n')}`)
    const edited = await inProcess('verify', at('m-7.edited'))
    expect([edited.exit, edited.stdout]).toEqual([
      0,
      expect.stringMatching(/^valid \(reformatted, contents proven\)\n/),
    ])
  })
})

describe('for meters that are already installed, etalon meter', () => {
  const since = ['--since', '2026-01-01T00:00:00Z']
  const publish = '--publish-personal-data'

  it("registers a charger from its record, and detects the record's format when anchoring", async () => {
    const key = testKey('secp192r1', 71)
    writeFileSync(at('mennekes.xml'), mennekesXml(key))
    writeFileSync(at('mennekes.pub'), key.key)
    const proof = ['--public-key', at('mennekes.pub'), '--curve', 'secp192r1', '--record', at('mennekes.xml')]
    await done('maker', 'propose', 'amtron', '--type', 'charger', ...proof, publish)
    await done('notified', 'endorse', 'amtron', ...since)
    expect(lastJson(await meter('verify', 'amtron', at('mennekes.xml'), '--json'))).toMatchObject({
      cryptographic: { verdict: 'good' },
    })
    const { result } = await done('utility', 'anchor', 'amtron', `@${at('mennekes.xml')}`, publish)
    expect(result).toMatchObject({
      counter: 34,
      legal: { verdict: 'entitled' },
      readings: { last: { value: '33000.0' } },
    })
  })

  it("reports a reading as undecided if the key's entitlement depends on the reading's unknown time zone", async () => {
    const key = testKey('secp192r1', 72)
    writeFileSync(at('edl.pub'), key.key)
    await done('maker', 'propose', 'edl', '--type', 'charger', '--public-key', at('edl.pub'), '--curve', 'secp192r1')
    await done('notified', 'endorse', 'edl', '--attest', 'register', '--since', '2026-03-01T08:00:00Z')
    await done('utility', 'anchor', 'edl', edl40Sml(key), publish, '--out', at('edl.receipt.json'))
    expect((await meter('proof', 'edl', '--out', at('edl.proof.json'))).exit).toBe(0)
    for (const proof of [[], ['--proof', at('edl.proof.json')]]) {
      const { exit, stdout } = await inProcess('verify', at('edl.receipt.json'), ...proof)
      expect([exit, stdout]).toEqual([1, expect.stringMatching(/^NOT DECIDED.*\n {2}key +NOT DECIDED/s)])
    }
    expect((await meter('readings', 'edl')).stdout).toContain('NOT DECIDED')
  })

  it('anchors the new record in an XML container, but exits with status 1 because the other record is already anchored', async () => {
    const [begin, end] = [stationRecord('T1', [BEGIN]), stationRecord('T2', [END])]
    const values = [end, begin, end].map((it) => `<value><signedData>${it}</signedData></value>`)
    writeFileSync(at('bill.xml'), `<values>${values.join('')}</values>`)
    writeFileSync(at('station.pub'), stationKey.key)
    const proof = ['--public-key', at('station.pub'), '--curve', 'p256', '--record', at('bill.xml')]
    await done('maker', 'propose', 'station', '--type', 'charger', ...proof)
    await done('notified', 'endorse', 'station', ...since)
    await done('utility', 'anchor', 'station', begin)
    const withOut = await by('utility', 'anchor', 'station', at('bill.xml'), '--out', at('one.json'))
    expect([withOut.exit, withOut.stderr]).toEqual([2, expect.stringContaining('the file has 2 records')])
    const outcome = await by('utility', 'anchor', 'station', at('bill.xml'))
    expect([outcome.exit, outcome.stderr]).toEqual([1, expect.stringContaining('1 of 2 records anchored')])
    expect(lastJson(outcome)).toMatchObject({ result: { counter: 2, quality: { findings: [] } } })
    const lines = (await meter('sign', 'station', at('bill.xml'))).stdout.trim().split('\n')
    expect(lines.map((it) => JSON.parse(it))).toEqual([begin, end].map((message) => ({ format: 'ocmf', message })))
  })
})
