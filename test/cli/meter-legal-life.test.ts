import { readFileSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { readerOf } from '../../src/cli/submit/submit-call.ts'
import { EtalonClient, fleetBatchOf, fleetLeaf, fleetRecordFile, instrumentStateKey } from '../../src/entries/client.ts'
import type { BareRecord } from '../../src/metrology/rules/pki/signed-record.ts'
import { START_MS, stationRecord } from '../contracts/pki-station.ts'
import { testKey } from '../contracts/pki-support.ts'
import { RealNetwork } from '../support/real-network.ts'
import { inProcess, lastJson, temporaryFolder } from './support.ts'

/** Follows three meters through their legal life with the commands, against one replica. */

const at = temporaryFolder()
let cluster: RealNetwork

const keys = [1, 2, 3].map((seed) => testKey('p256', 950 + seed))
const keyOf = (meter: number) => keys[meter - 1] as (typeof keys)[number]
const iso = (seconds: number): string => new Date(START_MS + seconds * 1_000).toISOString()
const by = (organization: string, ...args: string[]) =>
  inProcess(...args, '--key', at('up', organization, 'admin.key.json'))
const json = async (organization: string, ...args: string[]) => lastJson(await by(organization, ...args, '--json'))
const reading = (meter: number, seconds: number, more: object = {}): string =>
  stationRecord(
    `F${seconds}`,
    [{ at: seconds, value: seconds, reason: 'C' }],
    { MS: `S-${meter}`, ...more },
    keyOf(meter),
  )

let files = 0
function file(...lines: readonly string[]): string {
  const path = at(`file-${++files}`)
  writeFileSync(path, `${lines.join('\n')}\n`)
  return path
}

/** Runs a list twice. The second run must find every row done. */
async function twice(organization: string, rows: number, ...args: string[]): Promise<void> {
  expect(await json(organization, 'meter', ...args)).toMatchObject({ done: rows, refused: 0 })
  expect(await json(organization, 'meter', ...args)).toMatchObject({ done: 0, already: rows })
}

/** Anchors a record in a fleet batch. Returns a function that verifies its proof with the newest state. */
async function inFleet(organization: string, meter: number, record: BareRecord) {
  const entry = { instrument: `m-${meter}`, key: 1, record }
  const batch = fleetBatchOf(nativeSuite.sha256, [fleetLeaf(nativeSuite.sha256, entry)])
  const out = at(`receipt-${++files}`)
  await by(organization, 'tx', 'submit', 'pki', 'anchorRecords', JSON.stringify(batch.statement), '--out', out)
  return async () => {
    const state = await readerOf({}).stateFile(instrumentStateKey(entry.instrument))
    const receipt = readFileSync(out, 'utf8')
    return inProcess('verify', file(fleetRecordFile(entry, { index: 0, path: batch.path(0), receipt, state })))
  }
}

let list: string
const IMPORT = ['--type', 'energy meter', '--curve', 'p256', '--operator', 'utility']

beforeAll(async () => {
  cluster = await RealNetwork.start(1, { folder: at('up'), organizations: 4 })
  const [replica] = cluster.nodes
  vi.stubEnv('ETALON_URL', replica?.url ?? '')
  vi.stubEnv('ETALON_GENESIS', at('up', 'genesis.json'))
  list = file('instrument,public-key,serial', ...keys.map(({ key }, i) => `m-${i + 1},${key},S-${i + 1}`))
  await by('maker', 'meter', 'import', list, ...IMPORT)
})
afterAll(async () => {
  vi.unstubAllEnvs()
  await cluster?.stop()
})

const anchor = (record: string, meter = 1) => by('utility', 'meter', 'anchor', `m-${meter}`, record)

it('etalon meter correct-endorsement backdates the endorsements of a list of meters, making earlier readings valid', async () => {
  const attested = await by('notified', 'meter', 'import', list, '--curve', 'p256', '--attest', 'register')
  expect(attested.stderr).toContain('without --since, records from before this endorsement are not valid')
  expect((await anchor(reading(1, 1))).stderr).toContain('pki/not-endorsed')
  const ids = file('m-1', 'm-2', 'm-3')
  await twice('notified', 3, 'correct-endorsement', '--list', ids, '--since', iso(0), '--reason', 'in use since')
  expect(await anchor(reading(1, 1))).toMatchObject({ exit: 0, stderr: '' })
})

it('no command sends a user id without --publish-personal-data, or prints it', async () => {
  const record = reading(1, 2, { IS: true, IT: 'ISO14443', ID: '1F2D3A4F' })
  const values = [reading(1, 3), record].map((it) => `<value><signedData>${it}</signedData></value>`)
  const key = ['--public-key', file(keyOf(1).key), '--curve', 'p256', '--record', file(record)]
  const rows = file('instrument,public-key,record', `m-9,${keyOf(1).key},"${record.replaceAll('"', '""')}"`)
  const height = await readerOf({}).height()
  for (const args of [
    ['meter', 'anchor', 'm-1', record],
    ['meter', 'anchor', 'm-1', `@${file(`<values>${values.join('')}</values>`)}`],
    ['meter', 'propose', 'm-9', '--type', 'charger', ...key],
    ['meter', 'import', rows, ...IMPORT],
    ['log', 'append', 'note', 'm-1', record],
    ['tx', 'submit', 'pki', 'anchor', JSON.stringify({ instrument: 'm-1', format: 'ocmf', message: record })],
  ]) {
    const { exit, stdout, stderr } = await by('maker', ...args)
    expect([exit > 0, stdout + stderr], args.join(' ')).toEqual([
      true,
      expect.stringContaining('--publish-personal-data'),
    ])
    expect(stdout + stderr).not.toContain('1F2D3A4F')
  }
  const client = new EtalonClient({ genesis: cluster.genesis, urls: cluster.urls(), identity: cluster.identity(3) })
  const args = { instrument: 'absent', format: 'ocmf', message: record } as const
  await expect(client.submit('pki', 'anchor', args)).rejects.toMatchObject({ code: 'cli/personal-data' })
  expect(await readerOf({}).height()).toBe(height)
  expect(await client.submit('pki', 'anchor', args, { publishPersonalData: true })).toMatchObject({ status: 'refused' })
  expect(await by('utility', 'meter', 'anchor', 'm-1', record, '--publish-personal-data')).toMatchObject({ exit: 0 })
})

it("a reading taken after the meter's legal verification expired gets a finding, whether it was anchored alone or in a fleet batch", async () => {
  const verify = await inFleet('utility', 2, { format: 'ocmf', message: reading(2, 100) })
  expect((await verify()).stdout).toContain('no findings')
  const periods = file('meter,since,until', `m-1,${iso(0)},${iso(100)}`, `m-2,${iso(0)},${iso(100)}`, 'm-3,,')
  const set = ['set-verification', '--list', periods]
  expect((await by('notified', 'meter', ...set, '--column', 'since=')).stderr).toContain(
    'until is your own declaration',
  )
  const columns = ['--column', 'since=since', '--column', 'until=until']
  await twice('notified', 3, ...set, ...columns, '--until', '2099-01-01T00:00:00Z')
  const finding = { exit: 0, stdout: expect.stringContaining('verification-expired: The period') }
  expect([await anchor(reading(1, 100)), await verify()]).toMatchObject([finding, finding])
  const status = async (seconds: number) =>
    lastJson(await inProcess('meter', 'status', 'm-1', '--at', iso(seconds), '--json'))
  expect([await status(99), await status(100)]).toMatchObject([
    { entitled: true, verifiedUntilMs: START_MS + 100_000, verificationExpired: false },
    { entitled: true, verificationExpired: true },
  ])
})

it('etalon meter records a meter exchange, and corrects a serial number', async () => {
  await twice(
    'utility',
    1,
    'exchange',
    '--list',
    file('meter,successor,at', `m-1,m-3,${iso(200)}`),
    '--column',
    'at=at',
  )
  expect((await anchor(reading(1, 200))).exit).toBe(0)
  expect((await anchor(reading(1, 201))).stderr).toContain('pki/retired')
  await twice('nmi', 1, 'correct-serial', '--list', file('meter,serial', 'm-1,S-01'), '--reason', 'zero lost')
  const { stdout } = await inProcess('meter', 'show', 'm-1')
  expect(stdout).toContain(`exchanged  at ${iso(200)}, successor m-3`)
  expect(stdout).toMatch(/corrected +instrument +nmi .* serial S-01, was S-1; zero lost/)
  const found = lastJson(await inProcess('meter', 'list', '--serial', 'S-01', '--json'))
  expect(found).toMatchObject({ instruments: [{ instrument: 'm-1', status: 'retired' }] })
  const shared = await by('nmi', 'meter', 'correct-serial', '--list', list, '--serial', 'S-9', '--reason', 'all')
  expect(shared.stderr).toContain('--list cannot be used with --serial')
})

it("a record with an unsigned counter that a meter's former operator anchored is valid only if it was anchored before the meter was transferred", async () => {
  const record = { format: 'fabpki', message: '42', signature: keyOf(2).sign('42') } as const
  const before = await inFleet('utility', 2, { ...record, counter: 1 })
  await twice('utility', 1, 'transfer', '--list', file('m-2'), '--to', 'nmi')
  const [after, next] = [
    await inFleet('utility', 2, { ...record, counter: 2 }),
    await inFleet('nmi', 2, { ...record, counter: 3 }),
  ]
  expect([await before(), await after(), await next()].map(({ exit }) => exit)).toEqual([0, 1, 0])
  expect(await json('maker', 'meter', 'import', list, ...IMPORT)).toMatchObject({ already: 3, refused: 0 })
})

it('etalon meter set-verification, correct-serial, correct-endorsement, transfer and exchange accept a single instrument id instead of --list', async () => {
  for (const [organization, args, result] of [
    ['nmi', ['set-verification', 'm-2', '--until', '2099-01-01T00:00:00Z'], { untilMs: Date.UTC(2099, 0) }],
    ['nmi', ['correct-serial', 'm-2', '--serial', 'S-02', '--reason', 'zero lost'], { previousSerial: 'S-2' }],
    ['notified', ['correct-endorsement', 'm-2', '--since', iso(1), '--reason', 'later'], { previousSinceMs: START_MS }],
    ['nmi', ['transfer', 'm-2', '--to', 'utility'], { from: 'nmi', to: 'utility' }],
    ['utility', ['exchange', 'm-3', '--successor', 'm-2', '--at', iso(300)], { successor: 'm-2' }],
  ] as const) {
    expect(await json(organization, 'meter', ...args), args[0]).toMatchObject({ result })
  }
})

it('the status shows the archives, and warns about an archive that has had no closing for 48 hours', async () => {
  const status = (...args: string[]) => inProcess('status', ...args)
  expect((await status()).stdout).not.toContain('archive')
  const submit = (method: string, args: object) => json('utility', 'tx', 'submit', 'pki', method, JSON.stringify(args))
  const [id, root] = ['aa'.repeat(32), 'bb'.repeat(32)]
  await submit('openArchive', { archive: 1, id: root })
  await submit('openArchive', { archive: 2, id })
  const { time } = (await submit('closeArchive', { id, closing: 1, previous: '0'.repeat(64), root })) as {
    time: string
  }
  const later = async (ms: number, ...args: string[]) => {
    const clock = vi.spyOn(Date, 'now').mockReturnValue(Date.parse(time) + ms)
    return await status(...args).finally(() => clock.mockRestore())
  }
  const { stdout } = await later(48 * 3_600_000)
  expect(stdout).toMatch(new RegExp(`\nutility 2 +current +\\S+ +1 +${time}\nutility 1 +ended \\S+ +\\S+ +0 +-\n$`))
  const warning = `warning: archive 2 of utility has had no closing since ${time}`
  expect(await later(48 * 3_600_000 + 1)).toMatchObject({ exit: 0, stdout: expect.stringContaining(warning) })
  expect(lastJson(await later(49 * 3_600_000, '--json'))).toMatchObject({
    archives: [
      { organization: 'utility', archive: 2, stopped: true },
      { archive: 1, stopped: false },
    ],
  })
})
