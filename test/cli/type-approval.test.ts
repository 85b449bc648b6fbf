import { generateKeyPairSync } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { readApproval } from '../../src/apps/meters/type-approval.ts'
import { EtalonError } from '../../src/base/errors.ts'
import { EtalonClient } from '../../src/entries/client.ts'
import { GENESIS } from '../apps/bills/series/operator.ts'
import { BRAKE_PARAMETERS } from '../contracts/measuring-support.ts'
import { testKey } from '../contracts/pki-support.ts'
import { RealNetwork } from '../support/real-network.ts'
import { firstDays, household } from './bill-support.ts'
import { inProcess, lastJson, temporaryFolder } from './support.ts'

/** The status of a type approval is a notice in every command that shows or judges an instrument. */

const at = temporaryFolder()
let cluster: RealNetwork
let heightBefore: number

const [BAD, GOOD] = ['DE/T-1', 'T-2']
const WITHDRAWN = /DE\/T-1, WITHDRAWN by notified at 20\S+Z: reads 4 % high/
const withdrawn = { approval: BAD, status: 'withdrawn', withdrawn: { by: 'notified', reason: 'reads 4 % high' } }
const unchecked = { approval: BAD, status: 'not-checked' }
const SIGNED = ['--format', 'etalon-1', '--instrument-key', at('m-1.pem')]
const UNTIL = ['--until', '2099-01-01T00:00:00Z']

async function etalon(...args: string[]) {
  const outcome = await inProcess(...args)
  expect(outcome.exit, outcome.stdout + outcome.stderr).toBe(0)
  return outcome
}
const by = (organization: string, ...args: string[]) => etalon(...args, '--key', cluster.adminKeyFile(organization))
const json = async (...args: string[]) => lastJson(await etalon(...args, '--json'))

function file(name: string, text: string): string {
  writeFileSync(at(name), text, { mode: 0o600 })
  return at(name)
}

beforeAll(async () => {
  cluster = await RealNetwork.start(1, { folder: at('up'), organizations: 4 })
  const [replica] = cluster.nodes
  vi.stubEnv('ETALON_URL', replica?.url ?? '')
  vi.stubEnv('ETALON_GENESIS', at('up', 'genesis.json'))
  const terms = [file('certificate', 'text'), '--type', 'meter', '--manufacturer', 'maker']
  await by('notified', 'meter', 'approve-type', BAD, ...terms)
  await by('notified', 'meter', 'approve-type', GOOD, ...terms, '--valid-until', '2098-01-01T00:00:00Z')
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' })
  const pem = file('m-1.pem', privateKey.export({ type: 'pkcs8', format: 'pem' }).toString())
  await by('maker', 'meter', 'propose', 'm-1', '--type', 'meter', '--approval', BAD, '--instrument-key', pem)
  const rows = [BAD, BAD, BAD, GOOD, ''].map((it, i) => `m-${i + 2},${testKey('p256', 970 + i).key},${it}\n`)
  const list = file('list.csv', `instrument,public-key,approval\n${rows.join('')}`)
  await by('maker', 'meter', 'import', list, '--type', 'meter', '--curve', 'p256')
  expect((await by('notified', 'meter', 'endorse', 'm-1')).stderr).toBe('')
  heightBefore = Number((await json('meter', 'show', 'm-1')).height)
  await by('notified', 'meter', 'withdraw-type', BAD, '--reason', 'reads 4 % high')
})
afterAll(async () => {
  vi.unstubAllEnvs()
  await cluster?.stop()
})

it.each([['show'], ['status'], ['readings'], ['verify', '42', '--counter', '1', ...SIGNED]])(
  'meter %s reports a withdrawal with its date and reason, and still succeeds',
  async (command, ...more) => {
    const { stdout, stderr } = await etalon('meter', command, 'm-1', ...more)
    expect(stdout + stderr).toMatch(WITHDRAWN)
    expect((await json('meter', command, 'm-1', ...more)).typeApproval).toMatchObject(withdrawn)
  },
)

it('distinguishes a valid, an expired and a missing approval, and respects --known-at', async () => {
  const status = async (...args: string[]) =>
    lastJson(await inProcess('meter', 'status', ...args, '--json')).typeApproval
  expect([
    await status('m-5', '--at', '2097-12-31T23:59:59.999Z'),
    await status('m-5', '--at', '2098-01-01T00:00:00Z'),
    await status('m-1', '--known-at', `${heightBefore}`),
    await status('m-6'),
  ]).toMatchObject([{ status: 'valid' }, { status: 'expired' }, { status: 'valid', withdrawn: null }, undefined])
})

it('warns once per list, and reads each approval once', async () => {
  const state = vi.spyOn(EtalonClient.prototype, 'state')
  const ids = file('ids', 'm-3\nm-4\nm-5\nm-6\n')
  const endorsed = await by('notified', 'meter', 'import', ids, '--attest', 'register')
  const keys = state.mock.calls.map(([key]) => key)
  state.mockRestore()
  expect(keys.sort()).toEqual([`pki/approvals/${BAD}`, `pki/approvals/${GOOD}`])
  const tried = await by('nmi', 'meter', 'set-verification', '--list', ids, ...UNTIL, '--dry-run')
  for (const { stderr } of [endorsed, tried])
    expect(stderr.match(/^warning.*/gm)).toEqual([expect.stringMatching(WITHDRAWN)])
})

it('warns an authority that endorses or verifies an instrument of a withdrawn type', async () => {
  expect((await by('notified', 'meter', 'endorse', 'm-2', '--attest', 'register')).stderr).toMatch(WITHDRAWN)
  expect((await by('nmi', 'meter', 'set-verification', 'm-2', ...UNTIL)).stderr).toMatch(WITHDRAWN)
  expect((await by('nmi', 'meter', 'set-verification', 'm-5', ...UNTIL)).stderr).toBe('')
  expect((await by('nmi', 'meter', 'suspend', 'm-2', '--reason', 'recall')).stderr).toBe('')
})

it.each([
  ['1.0.0', BAD, 1],
  ['1.0.1', GOOD, 0],
  ['1.0.2', 'Prüfschein 7, Nachtrag 2', 0],
])(
  'warns about software %s only if its certificate %s is a withdrawn approval',
  async (version, certificate, count) => {
    const terms = [JSON.stringify({ brake: BRAKE_PARAMETERS }), '--algorithm', 'brake-2', '--certificate', certificate]
    await by('maker', 'measure', 'propose', 'brake', version, ...terms)
    const { stderr } = await by('notified', 'measure', 'approve', 'brake', version)
    expect(stderr.match(/^warning.*/gm) ?? []).toEqual(Array(count).fill(expect.stringMatching(WITHDRAWN)))
  },
)

it('says offline that the approval was not checked', async () => {
  const [receipt, batch, proof, record] = [at('receipt'), at('batch'), at('proof'), at('record')]
  await by('maker', 'meter', 'anchor', 'm-1', '42', '--counter', '1', ...SIGNED, '--out', receipt)
  const records = file('records', (await etalon('meter', 'sign', 'm-1', '43', '--counter', '2', ...SIGNED)).stdout)
  await by('maker', 'meter', 'anchor-batch', 'm-1', records, '--out', batch)
  await etalon('meter', 'extract', records, '1', '--instrument', 'm-1', '--receipt', batch, '--out', record)
  await etalon('meter', 'proof', 'm-1', '--out', proof)
  expect((await etalon('verify', receipt)).stdout).toMatch(/approval +not checked/)
  for (const command of [
    ['meter', 'check', proof],
    ['verify', proof],
    ['verify', record],
    ['verify', receipt, '--proof', proof],
  ]) {
    const { stdout, stderr } = await etalon(...command)
    expect(stdout + stderr).toContain(`${BAD}, not checked for a withdrawal`)
    const result = await json(...command)
    expect(result.verdicts ?? result).toMatchObject({ typeApproval: unchecked })
  }
})

it('says the same about a bill, as text, as JSON and on its page', async () => {
  const meter = household(1, 6 * 3_600_000)
  meter.approval = BAD
  const verify = [
    'verify',
    file('series', firstDays(meter, 1)),
    '--genesis',
    file('genesis', GENESIS),
    '--billed',
    '9.6 kWh',
  ]
  expect(await json(...verify)).toMatchObject({ complete: true, findings: [], typeApproval: unchecked })
  const { stdout } = await etalon(...verify, '--page', at('page.html'), '--language', 'de')
  expect(stdout).toContain(`That the type approval ${BAD} still stands. This was not checked.`)
  expect(readFileSync(at('page.html'), 'utf8')).toContain(`Bauartzulassung ${BAD}`)
})

it('reports an approval that cannot be read as not checked, instead of failing', async () => {
  const state = () => Promise.reject(new EtalonError('client/no-quorum', 'too few replicas responded'))
  expect(await readApproval({ state }, BAD)).toEqual(unchecked)
})

it('meter list --approval refuses an unknown approval, instead of printing an empty list', async () => {
  expect(await inProcess('meter', 'list', '--approval', 'T-9')).toMatchObject({
    exit: 1,
    stdout: '',
    stderr: expect.stringContaining('pki/unknown-approval'),
  })
})
