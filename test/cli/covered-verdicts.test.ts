import { generateKeyPairSync } from 'node:crypto'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { DAY_MS, HOUR_MS } from '../../src/base/units.ts'
import { readerOf } from '../../src/cli/submit/submit-call.ts'
import { entitlementOf, nobleSuite, readStateFile } from '../../src/entries/client.ts'
import { freePorts } from '../../src/node/cluster/local-ports.ts'
import { office } from './office.ts'
import { inProcess, lastJson } from './support.ts'

/** A command succeeds only if its evidence covers the question. */

const { at, by, network } = office()
const START_MS = Date.now()
const iso = (ms: number): string => new Date(ms).toISOString()

async function call(organization: string, method: string, args: object) {
  const outcome = await by(organization, 'tx', 'submit', 'pki', method, JSON.stringify(args), '--json')
  expect(outcome.exit, outcome.stdout).toBe(0)
}

/** Registers a meter whose key has been active for a year. */
async function register(instrument: string, more: object = {}): Promise<void> {
  const pair = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  writeFileSync(at(`${instrument}.pem`), pair.privateKey.export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600 })
  const publicKey = pair.publicKey.export({ type: 'spki', format: 'der' }).toString('hex')
  await call('maker', 'propose', { instrument, type: 'meter', operator: 'maker', publicKey, ...more })
  await call('notified', 'endorse', { instrument, attested: 'register', sinceMs: START_MS - 365 * DAY_MS })
}

/** Returns the arguments that sign a record. It has no time unless one is given. */
const record = (instrument: string, message: string, counter: number, timeMs?: number): string[] => [
  ...[instrument, message, '--counter', `${counter}`, '--instrument-key', at(`${instrument}.pem`)],
  ...(timeMs === undefined ? ['--format', 'etalon-1'] : ['--time', iso(timeMs)]),
]

async function verified(...args: string[]) {
  const outcome = await inProcess('meter', 'verify', ...args, '--json')
  const { verdict, undecided } = lastJson(outcome).legal
  return [outcome.exit, undecided ?? verdict]
}

const later = (ms: number): void => void vi.spyOn(Date, 'now').mockReturnValue(START_MS + ms)
afterEach(() => vi.restoreAllMocks())

describe('a record of a key that was revoked afterwards', () => {
  const WEEK_AGO_MS = START_MS - 7 * DAY_MS
  let revokedAt = 0

  beforeAll(async () => {
    await register('stolen')
    const anchor = (...args: string[]) => by('maker', 'meter', 'anchor', ...args, '--json')
    await anchor(...record('stolen', 'late', 1, WEEK_AGO_MS), '--out', at('honest.json'))
    await anchor(...record('stolen', 'undated', 2))
    const { time } = lastJson(await anchor(...record('stolen', 'prompt', 3, START_MS)))
    await vi.waitFor(() => expect(Date.now()).toBeGreaterThan(Date.parse(time) + 1))
    const theft = lastJson(await anchor(...record('stolen', 'forged', 4, START_MS)))
    revokedAt = theft.height + 1
    await call('nmi', 'revoke', { instrument: 'stolen', invalidSinceMs: Date.parse(theft.time), reason: 'read out' })
  })

  it.each([
    ['anchored at once', 'prompt', 3, START_MS],
    ['anchored a week after its time', 'late', 1, WEEK_AGO_MS],
    ['anchored without a time', 'undated', 2, undefined],
  ])('passes if it was %s', async (_, message, counter, timeMs) => {
    expect(await verified(...record('stolen', message, counter, timeMs))).toEqual([0, 'entitled'])
  })

  it.each([
    ['was never anchored', 'other', 9, WEEK_AGO_MS],
    ['was never anchored, and has no time', 'other', 9, undefined],
    ['was anchored after the theft', 'forged', 4, START_MS],
    ['repeats an anchored message with another time', 'late', 1, WEEK_AGO_MS + 1],
    ['repeats an anchored message with another counter', 'late', 9, WEEK_AGO_MS],
  ])('is undecided if it %s', async (_, message, counter, timeMs) => {
    expect(await verified(...record('stolen', message, counter, timeMs))).toEqual([1, 'not-anchored'])
  })

  it('is not entitled if it is dated after the revocation, and entitled by what was known before', async () => {
    expect(await verified(...record('stolen', 'other', 9, Date.now()))).toEqual([1, 'not-entitled'])
    const known = ['--known-at', `${revokedAt - 1}`]
    expect(await verified(...record('stolen', 'other', 9, WEEK_AGO_MS), ...known)).toEqual([0, 'entitled'])
  })

  it('passes offline with its receipt', async () => {
    await inProcess('meter', 'proof', 'stolen', '--out', at('stolen.json'))
    expect(await inProcess('verify', at('honest.json'), '--proof', at('stolen.json'))).toMatchObject({ exit: 0 })
  })
})

it('a record without a time fails once its key has expired', async () => {
  await register('brief', { validUntilMs: START_MS + DAY_MS })
  expect(await verified(...record('brief', '1', 1))).toEqual([0, 'entitled'])
  later(2 * DAY_MS)
  expect(await verified(...record('brief', '1', 1))).toEqual([1, 'not-entitled'])
})

it('a record that is dated after all that is known is undecided, online and offline', async () => {
  await register('ahead')
  const args = record('ahead', '1', 1, START_MS + DAY_MS)
  expect(await verified(...args)).toEqual([1, 'dated-after-proof'])
  await by('maker', 'meter', 'anchor', ...args, '--out', at('ahead.json'))
  await inProcess('meter', 'proof', 'ahead', '--out', at('ahead.proof.json'))
  writeFileSync(at('batch'), (await inProcess('meter', 'sign', ...record('ahead', '2', 2, START_MS + DAY_MS))).stdout)
  await by('maker', 'meter', 'anchor-batch', 'ahead', at('batch'), '--out', at('batch.json'))
  const batch = ['--instrument', 'ahead', '--receipt', at('batch.json'), '--out', at('extracted.json')]
  await inProcess('meter', 'extract', at('batch'), '1', ...batch)
  // The files stay undecided when that time has come.
  later(2 * DAY_MS)
  for (const files of [
    [at('ahead.json')],
    [at('ahead.json'), '--proof', at('ahead.proof.json')],
    [at('extracted.json')],
  ])
    expect(await inProcess('verify', ...files)).toMatchObject({
      exit: 1,
      stdout: expect.stringMatching(/^NOT DECIDED/),
    })
  expect(await verified(...args)).toEqual([0, 'entitled'])
})

describe("an instrument's proof", () => {
  const [SCALE, METER] = ['utility::scale', 'proven']
  const fileOf = (id: string): string => at(`${id.replaceAll(':', '')}.json`)
  const check = (id: string, ...more: string[]) => inProcess('meter', 'check', fileOf(id), ...more)

  beforeAll(async () => {
    await call('utility', 'enter', { instrument: SCALE, type: 'scale' })
    await call('utility', 'inspect', { instrument: SCALE, passed: true, untilMs: START_MS + 100 * DAY_MS })
    await register(METER, { validUntilMs: START_MS + 100 * DAY_MS })
    for (const id of [SCALE, METER]) await inProcess('meter', 'proof', id, '--out', fileOf(id))
  })

  it.each([
    [SCALE, 'may be used', 'must not be used'],
    [METER, 'entitled', 'not entitled'],
  ])('of %s answers for its own time, and for a later one only by an expiry', async (id, yes, no) => {
    later(30 * DAY_MS)
    const { timeMs, provenAtMs } = lastJson(await check(id, '--json'))
    expect([timeMs, timeMs < START_MS + HOUR_MS]).toEqual([provenAtMs, true])
    const title = async (...more: string[]) => {
      const { exit, stdout } = await check(id, ...more)
      return [exit, stdout.split(': ')[0]]
    }
    expect(await title()).toEqual([0, `${yes} as of ${iso(timeMs)}`])
    expect(await title('--at', iso(timeMs + 300_000))).toEqual([0, yes])
    expect(await title('--at', iso(timeMs + 300_001))).toEqual([1, 'NOT DECIDED'])
    expect(await title('--at', 'now')).toEqual([1, 'NOT DECIDED'])
    expect(await title('--at', iso(START_MS + 100 * DAY_MS))).toEqual([1, no])
    // Online, the same question is about now.
    expect((await inProcess('meter', 'status', id)).exit).toBe(0)
    expect((await inProcess('meter', 'status', id, '--at', iso(START_MS + 31 * DAY_MS))).exit).toBe(1)
    expect((await inProcess('meter', 'status', id, '--allow-stale')).stdout).toMatch(/^NOT DECIDED/)
  })

  it('has the same limit in the SDK', () => {
    const state = readStateFile(readerOf({}).light, nobleSuite.sha256, readFileSync(fileOf(METER), 'utf8'))
    expect(entitlementOf(state)).toMatchObject({ entitled: true, timeMs: state.provenAtMs })
    const afterwards = entitlementOf(state, { timeMs: state.provenAtMs + HOUR_MS })
    expect(afterwards).toMatchObject({ entitled: false, undecided: 'after-proof' })
  })
})

it('etalon contracts asks the replica, however its address is given', async () => {
  const url = `http://127.0.0.1:${(await freePorts(1))[0]}`
  mkdirSync(at('config', 'etalon'), { recursive: true })
  const contexts = { dead: { url: [url], genesis: at('up', 'genesis.json') } }
  const saved = { format: 'etalon-contexts-1', current: 'dead', contexts }
  writeFileSync(at('config', 'etalon', 'contexts.json'), JSON.stringify(saved))
  const exitWith = async (env: Readonly<Record<string, string>>, ...args: string[]) => {
    const before = { ETALON_URL: network().urls()[0], XDG_CONFIG_HOME: process.env.XDG_CONFIG_HOME }
    Object.assign(process.env, { ETALON_URL: '' }, env)
    const { exit } = await inProcess('contracts', ...args)
    Object.assign(process.env, before)
    return exit
  }
  const byOption = await exitWith({}, '--url', url)
  expect([byOption === 0, await exitWith({})]).toEqual([false, 0])
  expect([await exitWith({ ETALON_URL: url }), await exitWith({ XDG_CONFIG_HOME: at('config') })]).toEqual([
    byOption,
    byOption,
  ])
})
