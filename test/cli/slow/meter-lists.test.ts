import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { parse } from 'csv-parse/sync'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type Meter, makeMeter, proposal } from '../../../src/apps/demo/meter.ts'
import { toHex } from '../../../src/base/bytes.ts'
import { foundingVersions } from '../../../src/contracts/index.ts'
import { InProcessNetwork, PATIENT, TEST_CLIENT, TEST_TOKEN, testSeed, until } from '../../support/in-process.ts'
import { inProcess, lastJson, temporaryFolder } from '../support.ts'

/** Runs the commands that take lists against a replica. org0 is the manufacturer, and org1 the authority. */

const at = temporaryFolder()
const networks: InProcessNetwork[] = []
afterAll(() => Promise.all(networks.map((it) => it.close())))

/** Starts the first replica of a network. In a network of more than one, nothing becomes final. */
async function start(
  name: string,
  replicas: number,
  contracts = foundingVersions(),
  roles: Record<number, readonly string[]> = { 2: ['utility'] },
) {
  const network = new InProcessNetwork(replicas, PATIENT, { endorsements: 1 }, 3)
  networks.push(network)
  const organizations = network.genesis.organizations.map((it, i) => ({ ...it, roles: roles[i] ?? it.roles }))
  Object.assign(network.genesis, { contracts, organizations })
  const { counters } = await network.start(0)
  const url = await network.serve(0)
  writeFileSync(at(name), JSON.stringify(network.genesis))
  const text = (by: string, ...args: string[]) =>
    inProcess('meter', ...args, '--key', at(`${by}.key`), '--url', url, '--genesis', at(name))
  const json = async (by: string, ...args: string[]) => {
    const outcome = await text(by, ...args, '--json')
    return { exit: outcome.exit, ...lastJson(outcome) }
  }
  const client = network.client(url)
  const shown = (instrument: string) => client.query('pki', 'instrument', { instrument })
  return { url, text, json, client, shown, submissions: () => new Map(counters.entries()).get('submissions') ?? 0 }
}

let net: Awaited<ReturnType<typeof start>>

beforeAll(async () => {
  for (const [name, organization, seed] of [
    ['maker', 'org0', 'admin 0'],
    ['nmi', 'org1', 'admin 1'],
    ['utility', 'org2', 'admin 2'],
    ['stranger', 'org0', 'nobody'],
  ] as const) {
    const key = { keyType: 'ed25519', seed: toHex(testSeed(seed)) }
    writeFileSync(at(`${name}.key`), JSON.stringify({ format: 'etalon-member-key-1', organization, ...key }), {
      mode: 0o600,
    })
  }
  net = await start('genesis.json', 1)
})

let files = 0
function file(...lines: readonly string[]): string {
  const path = at(`list-${++files}.csv`)
  writeFileSync(path, `${lines.join('\n')}\n`)
  return path
}
const meters = (prefix: string, count: number) => Array.from({ length: count }, (_, i) => makeMeter(`${prefix}-${i}`))
const rowOf = ({ id, pem }: Meter) => `${id},"${pem}"`
const listOf = (all: readonly Meter[]) => file('instrument,public-key', ...all.map(rowOf))
const TYPE = ['--type', 'energy meter']
const hexKey = (): string => makeMeter('').point

/** Returns the code of each refused row by its line. */
const codesOf = (result: object) =>
  Object.fromEntries(
    (result as { firstRefused: { line: number; code: string }[] }).firstRefused.map((it) => [it.line, it.code]),
  )

describe('meter import', () => {
  it('supports a dry run, resumes a partial import, lets an authority attest the keys, and submits no row twice', async () => {
    const all = meters('a', 150)
    const list = listOf(all)
    const before = net.submissions()
    expect(await net.json('maker', 'import', list, ...TYPE, '--dry-run')).toMatchObject({
      exit: 0,
      dryRun: true,
      done: 150,
    })
    expect(net.submissions()).toBe(before)
    await net.json('maker', 'import', listOf(all.slice(30, 100)), ...TYPE)
    const { exit, stdout, stderr } = await net.text('maker', 'import', list, ...TYPE, '--report', at('none.csv'))
    expect([exit, stdout]).toEqual([0, `${list}: 150 rows\n  registered          80\n  already registered  70\n`])
    expect(stderr).toContain('columns: instrument, public-key\n')
    expect([net.submissions(), existsSync(at('none.csv'))]).toEqual([before + 150, false])

    expect(await net.json('nmi', 'import', list, '--endorse')).toMatchObject({
      exit: 1,
      codes: { 'pki/not-attested': 150 },
    })
    expect(await net.json('nmi', 'import', list, '--attest', 'register')).toMatchObject({ exit: 0, done: 150 })
    expect(await net.json('nmi', 'import', list, '--attest', 'register')).toMatchObject({ exit: 0, already: 150 })
    expect(net.submissions()).toBe(before + 300)
    expect(await net.shown('a-149')).toMatchObject({
      status: 'active',
      keys: [{ key: all[149]?.point, possession: 'register' }],
    })
  })

  it("reads a meter's type, operator, serial number, seals and key details from columns, and falls back to the options for empty cells", async () => {
    const [one, two] = [makeMeter('007'), makeMeter('b-2')]
    const list = file(
      'Delivery 17',
      'Meter ID;Public Key;Curve;Possession;Type;Operator;S/N;Seals;Usage;Valid until;Colour',
      `007;${one.point};P-256;${proposal('org0', one).possession};gas meter;org2;0042;S-1, S-2;measure,tls;01.07.2099;red`,
      `b-2;"${two.pem}";;;;;N/A;;;;`,
    )
    const options = [...TYPE, '--operator', 'org1', '--zone', 'Europe/Berlin', '--column', 'serial=S/N']
    const { exit, stderr } = await net.text('maker', 'import', list, ...options)
    expect([exit, stderr]).toEqual([0, expect.stringMatching(/"S\/N" as serial.*; ignored: "Colour"\n/)])
    const key = { possession: 'proof', usages: ['measure', 'tls'], validUntilMs: Date.parse('2099-06-30T22:00:00Z') }
    const facts = { type: 'gas meter', operator: 'org2', serial: '0042', seals: ['S-1', 'S-2'], keys: [key] }
    expect(await net.shown('007')).toMatchObject(facts)
    expect(await net.shown('b-2')).toMatchObject({ type: 'energy meter', operator: 'org1', serial: null })
    expect(await net.json('maker', 'import', list, ...options)).toMatchObject({ exit: 0, already: 2 })
    const changed = await net.json('maker', 'import', list, ...options, '--operator', 'org0')
    expect(changed).toMatchObject({
      already: 1,
      firstRefused: [{ reason: 'b-2 is registered with the operator org1' }],
    })
  })

  it('refuses rows that conflict with each other or with the ledger, and imports the remaining rows', async () => {
    const [taken, shared, fine] = [makeMeter('c-0'), makeMeter('c-3'), hexKey()]
    await net.client.submit('pki', 'propose', proposal('org0', taken))
    const compressed = `0${2 + (Number.parseInt(shared.point.slice(-1), 16) % 2)}${shared.point.slice(2, 66)}`
    const list = file(
      'instrument,public-key,operator,possession',
      `c-0,${hexKey()},,`,
      `c-1,${hexKey()},,`,
      `c-2,${fine},,`,
      `c-3,${shared.point},,`,
      `c-1,${hexKey()},,`,
      `c-4,${compressed},,`,
      `c-2,${fine},,`,
      `c-5,${taken.point},,`,
      `c-6,${hexKey()},nobody,`,
      `c-7,${hexKey()},,${proposal('org0', taken).possession}`,
    )
    const foreseen = {
      ...{ 2: 'list/conflict', 3: 'list/duplicate', 5: 'list/duplicate', 6: 'list/duplicate', 7: 'list/duplicate' },
      ...{ 9: 'pki/key-in-use', 10: 'pki/unknown-organization', 11: 'pki/bad-possession' },
    }
    const args = ['import', list, ...TYPE, '--curve', 'p256']
    expect(codesOf(await net.json('maker', ...args, '--dry-run'))).toEqual(foreseen)
    const before = net.submissions()
    const result = await net.json('maker', ...args)
    expect(result).toMatchObject({
      exit: 1,
      rows: 9,
      done: 1,
      refused: 8,
      dropped: [{ reason: 'repeated row', lines: [8] }],
    })
    expect(codesOf(result)).toEqual(foreseen)
    expect(net.submissions()).toBe(before + 3)
  })

  it.each([
    ['m 1,KEY,,', 'has the character " "; an id has letters'],
    ['m-1,04ab,,', 'public-key: the key is not a point of p256'],
    ['m-1,,,', 'public-key is empty'],
    ['m-1,KEY,1.23457E+11,', 'a spreadsheet has rounded'],
    ['m-1,KEY,,46023', 'is not a time'],
    ['m-1,KEY,,2099-01-01', 'has no time zone'],
    ['m-1,KEY,,03/04/2099', 'the day or the month first'],
    ['m-1,KEY', 'the row is incomplete'],
    ['m-1,KEY,,,more', 'the row has 5 cells and the header 4'],
  ])('reports what is wrong with the row "%s"', async (row, reason) => {
    const list = file('instrument,public-key,serial,valid-until', row.replace('KEY', hexKey()))
    expect(await net.json('maker', 'import', list, ...TYPE, '--curve', 'p256')).toMatchObject({
      exit: 1,
      firstRefused: [{ line: 2, code: 'list/bad-row', reason: expect.stringContaining(reason) }],
    })
  })

  it('refuses a valid row as a duplicate if a malformed row has the same instrument id', async () => {
    const list = file('instrument,public-key', rowOf(makeMeter('u-1')), 'u-1,04ab')
    expect(codesOf(await net.json('maker', 'import', list, ...TYPE))).toEqual({
      2: 'list/duplicate',
      7: 'list/bad-row',
    })
  })

  it('writes refused rows to a report that escapes spreadsheet formulas and can be corrected and re-imported', async () => {
    const [one, two] = [makeMeter('0099'), makeMeter('d-2')]
    const list = file('instrument;public-key;type;operator', `0099;"${one.pem}";=1+1;typo`, `d-2;${two.point};@x;`)
    const report = at('refused.csv')
    expect(await net.json('maker', 'import', list, '--report', report)).toMatchObject({ exit: 1, refused: 2, report })
    const rows: string[][] = parse(readFileSync(report), { bom: true, delimiter: ';' })
    expect(rows.map((cells) => [0, 1, 3, 5].map((i) => cells[i]))).toEqual([
      ['refused line', 'refused code', 'instrument', 'type'],
      ['2', 'pki/unknown-organization', "'0099", "'=1+1"],
      ['7', 'list/bad-row', 'd-2', "'@x"],
    ])
    expect(readFileSync(report, 'utf8')).not.toMatch(/(?:^|[;,\n])"?[=+@-]/)
    expect(await net.json('maker', 'import', list, '--report', report)).toMatchObject({
      exit: 2,
      error: { code: 'cli/exists' },
    })

    writeFileSync(report, readFileSync(report, 'utf8').replace('"typo"', '"org2"'))
    expect(await net.json('maker', 'import', report, '--report', at('again.csv'))).toMatchObject({
      done: 1,
      refused: 1,
    })
    expect(await net.shown('0099')).toMatchObject({ type: '=1+1', operator: 'org2', keys: [{ key: one.point }] })
    expect(parse(readFileSync(at('again.csv')), { bom: true, delimiter: ';' })[0]).toEqual(rows[0])
  })

  it('attests a key only if it matches the registered key, and uses the attest column only if --column selects it', async () => {
    const [one, two] = meters('e', 2) as [Meter, Meter]
    await net.json('maker', 'import', listOf([one, two]), ...TYPE)
    const list = file('instrument,public-key,attest', `${rowOf(one)},register`, `${rowOf(makeMeter(two.id))},register`)
    expect(await net.json('nmi', 'import', list, '--endorse')).toMatchObject({ codes: { 'pki/not-attested': 1 } })
    const result = await net.json('nmi', 'import', list, '--endorse', '--column', 'attest=attest')
    expect(result).toMatchObject({ done: 1, codes: { 'list/conflict': 1 } })
    expect((await net.shown(two.id)).status).toBe('proposed')
  })

  it('stops immediately if the submitter is not authorized', async () => {
    const args = ['import', listOf(meters('g', 20)), ...TYPE]
    const before = net.submissions()
    expect(await net.json('utility', ...args)).toMatchObject({ exit: 1, error: { code: 'identity/not-authorized' } })
    expect(await net.json('stranger', ...args)).toMatchObject({
      exit: 1,
      unsent: 20,
      error: { code: 'identity/unknown-key' },
    })
    expect(net.submissions()).toBe(before + 1)
  })

  it('can register meters with a client token, but requires a key to endorse them', async () => {
    writeFileSync(at('token'), TEST_TOKEN, { mode: 0o600 })
    const client = ['--organization', 'org0', '--client', TEST_CLIENT, '--token-file', at('token')]
    const args = [
      'meter',
      'import',
      listOf(meters('t', 2)),
      ...client,
      '--url',
      net.url,
      '--genesis',
      at('genesis.json'),
    ]
    expect(lastJson(await inProcess(...args, ...TYPE, '--json'))).toMatchObject({ done: 2 })
    expect(await inProcess(...args, '--endorse', '--dry-run')).toMatchObject({
      exit: 2,
      stderr: expect.stringContaining('Use --key'),
    })
  })

  it('works on a network that runs pki 2.0.0', async () => {
    const old = await start('old.json', 1, { ...foundingVersions(), pki: '2.0.0' })
    const all = meters('h', 3)
    await old.json('maker', 'import', listOf(all.slice(1)), ...TYPE)
    expect(await old.json('maker', 'import', listOf(all), ...TYPE)).toMatchObject({ exit: 0, done: 1, already: 2 })
  })

  it('reports the outcome of the in-flight transaction as unknown after a second Ctrl-C', async () => {
    const stuck = await start('stuck.json', 2)
    const others = process.listeners('SIGINT')
    const running = stuck.json('maker', 'import', listOf(meters('i', 4)), ...TYPE, '--report', at('unknown.csv'))
    await until(() => stuck.submissions() > 0, 'a transaction has arrived')
    const own = process.listeners('SIGINT').find((it) => !others.includes(it))
    own?.('SIGINT')
    own?.('SIGINT')
    expect(await running).toMatchObject({ exit: 3, done: 0, unknown: 1, unsent: 3, error: { code: 'list/stopped' } })
    expect(readFileSync(at('unknown.csv'), 'utf8')).toMatch(
      /"transaction\/outcome-unknown","transaction [0-9a-f]{64} may.*"i-0"/,
    )
    expect(process.listeners('SIGINT')).toEqual(others)
    const again = await stuck.json('maker', 'import', listOf(meters('j', 4)), ...TYPE, '--timeout', '200ms')
    expect(again).toMatchObject({ done: 0, error: { message: expect.stringContaining('answered no row for 0.2 s') } })
  })
})

describe('a bulk meter command', () => {
  async function active(prefix: string): Promise<string> {
    const list = listOf(meters(prefix, 2))
    await net.json('maker', 'import', list, ...TYPE)
    await net.json('nmi', 'import', list, '--attest', 'instrument')
    return file(`${prefix}-0`, `${prefix}-1`)
  }

  it.each([
    ['suspend', 'nmi', ['--reason', 'recall'], 'suspended'],
    ['retire', 'maker', [], 'retired'],
    ['revoke', 'nmi', ['--reason', 'leak', '--since', '2020-01-01T00:00:00Z'], 'revoked'],
  ])('accepts a list of plain ids, and does nothing on a second run: meter %s', async (name, by, options, status) => {
    const args = [name, '--list', await active(name), ...options]
    expect(await net.json(by, ...args)).toMatchObject({ exit: 0, rows: 2, done: 2 })
    expect(await net.json(by, ...args)).toMatchObject({ exit: 0, already: 2 })
    expect((await net.shown(`${name}-0`)).status).toBe(status)
  })

  it('refuses the same rows in a dry run as in a real run', async () => {
    const ids = await active('r')
    await active('s')
    const [past, future] = ['2020-01-01T00:00:00Z', '2999-01-01T00:00:00Z']
    const fresh = ['import', listOf(meters('v', 1)), ...TYPE]
    const exchanges = file('Alter Zähler;Neuer Zähler', 'r-0;s-0', 'r-1;s-0', 's-1;nobody')
    const runs: [string, string[], object][] = [
      ['maker', [...fresh, '--valid-until', past], { 'pki/bad-validity': 1 }],
      ['maker', [...fresh, '--valid-until', '20201231235959', '--zone', 'UTC'], { 'pki/bad-validity': 1 }],
      ['stranger', fresh, {}],
      ['nmi', ['revoke', '--list', ids, '--reason', 'r', '--since', future], { 'pki/invalid-since-in-future': 2 }],
      ['utility', ['transfer', '--list', ids, '--to', 'org2'], { 'pki/other-operator': 2 }],
      ['nmi', ['correct-serial', '--list', file('id,serial', 'r-0,42.0'), '--reason', 'r'], { 'list/bad-row': 1 }],
      [
        'maker',
        ['exchange', '--list', exchanges, '--at', past],
        { 'pki/bad-exchange': 1, 'pki/unknown-instrument': 1 },
      ],
    ]
    for (const [by, args, codes] of runs) {
      const before = net.submissions()
      const dry = await net.json(by, ...args, '--dry-run')
      expect([dry, net.submissions()]).toMatchObject([{ exit: 1, codes }, before])
      expect(codesOf(await net.json(by, ...args))).toEqual(codesOf(dry))
    }
  })

  it('backdates an existing suspension, but refuses to resume a meter when only a key is suspended', async () => {
    const ids = await active('k')
    await net.json('nmi', 'suspend', '--list', file('id,key number,reason', 'k-0,,one', 'k-1,1,other'))
    const earlier = await net.json('nmi', 'suspend', '--list', file('k-0', 'k-9'), '--reason', 'one', '--since', '1')
    expect(codesOf(earlier)).toEqual({ 2: 'pki/unknown-instrument' })
    expect(earlier).toMatchObject({ done: 1 })
    expect(await net.json('nmi', 'resume', '--list', ids)).toMatchObject({ done: 1, codes: { 'pki/not-suspended': 1 } })
    expect([(await net.shown('k-0')).status, (await net.shown('k-1')).status]).toEqual(['active', 'suspended'])
  })

  it('does not revoke a replacement key when a revocation is run again', async () => {
    await active('l')
    const args = [
      'revoke',
      '--list',
      file('instrument;since;reason', 'l-0;2020-01-01T00:00:00Z;leak'),
      '--column',
      'since=since',
    ]
    expect(await net.json('nmi', ...args)).toMatchObject({ done: 1 })
    await net.client.submit('pki', 'addKey', { instrument: 'l-0', publicKey: hexKey(), curve: 'p256' })
    expect(await net.json('nmi', ...args)).toMatchObject({ exit: 0, already: 1 })
    expect((await net.shown('l-0')).keys.map(({ status }) => status)).toEqual(['revoked', 'proposed'])
  })

  it.each([
    ['suspend m-1 --reason r --dry-run', '--dry-run needs --list'],
    ['suspend m-1 --reason r --list LIST', '--list cannot be used with the instrument'],
    ['suspend --reason r', 'no instrument given'],
    ['suspend m-1', 'required option --reason'],
    ['revoke m-1 --reason r', 'required option --since'],
    ['revoke --list LIST --reason r', 'since is your own declaration'],
    ['retire --list LIST --out receipt.json', '--list cannot be used with --out'],
    ['retire --list LIST --column colour=x', 'invalid --column'],
    ['import LIST --type t', 'has no column public-key'],
    ['import LIST --endorse --valid-until 1', '--valid-until does not apply'],
    ['import LIST --attest hearsay', 'invalid --attest'],
  ])('rejects invalid usage: %s', async (line, message) => {
    const args = line.split(' ').map((it) => (it === 'LIST' ? file('instrument', 'm-1') : it))
    expect(await net.json('nmi', ...args)).toMatchObject({
      exit: 2,
      error: { message: expect.stringContaining(message) },
    })
  })
})

describe('a reserved suspension', () => {
  /** Starts a network with two active meters. `maker` is also a notified body, and `utility` is market surveillance. */
  async function surveilled(pki: string) {
    const roles = { 0: ['manufacturer', 'notified-body'], 2: ['surveillance'] }
    const own = await start(`pki-${pki}.json`, 1, { ...foundingVersions(), pki }, roles)
    const list = listOf(meters('r', 2))
    await own.json('maker', 'import', list, ...TYPE)
    await own.json('nmi', 'import', list, '--attest', 'register')
    return { ...own, list }
  }

  it('is imposed and lifted by list, where a second run changes nothing', async () => {
    const { json, text, shown, list, url } = await surveilled('2.3.0')
    await json('nmi', 'suspend', 'r-0', '--reason', 'complaint')
    const reserve = () => json('utility', 'suspend', '--list', list, '--reserved', '--reason', 'recall')
    expect([await reserve(), await reserve()]).toMatchObject([{ done: 2 }, { exit: 0, already: 2 }])
    const { stdout } = await inProcess('meter', 'show', 'r-0', '--url', url, '--genesis', at('pki-2.3.0.json'))
    expect(stdout).toMatch(/suspended +by org2 since \S+, reserved \(only org2 or an NMI can lift it\): recall\n/)
    expect(await json('maker', 'resume', '--list', list, '--dry-run')).toMatchObject({
      done: 1,
      stillSuspended: 1,
      codes: { 'pki/suspension-reserved': 1 },
    })
    const resume = () => json('utility', 'resume', '--list', list)
    expect([await resume(), await resume()]).toMatchObject([
      { exit: 0, done: 2, stillSuspended: 1 },
      { exit: 0, already: 2, stillSuspended: 1 },
    ])
    expect([await shown('r-0'), await shown('r-1')]).toMatchObject([{ status: 'suspended' }, { status: 'active' }])
    await json('utility', 'suspend', 'r-0', '--reserved', '--reason', 'recall')
    expect((await text('maker', 'resume', 'r-0')).stdout).toMatch(/^r-0 is still suspended by org2 \(reserved\)\n/)
  })

  it("is refused with the needed version on an older network, like market surveillance's new calls", async () => {
    const { text, list } = await surveilled('2.2.0')
    for (const target of [['r-0'], ['--list', list]]) {
      const { exit, stderr } = await text('utility', 'suspend', ...target, '--reserved', '--reason', 'recall')
      expect([exit, stderr]).toEqual([1, expect.stringContaining('--reserved needs pki 2.3.0')])
      await text('utility', 'suspend', ...target, '--reason', 'recall')
      expect((await text('utility', 'resume', ...target)).stderr).toContain('market surveillance needs pki 2.3.0')
    }
  })
})
