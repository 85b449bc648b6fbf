import { createECDH } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { runsVersion } from '../../src/apps/operations/index.ts'
import { readerOf } from '../../src/cli/submit/submit-call.ts'
import { BUILT_IN_CONTRACTS } from '../../src/contracts/index.ts'
import { RealNetwork } from '../support/real-network.ts'
import { inProcess, lastJson, temporaryFolder } from './support.ts'

/** Cases, effective times and lists by status, on a network that switches from pki 2.3.0 to 2.4.0 and back. */

const at = temporaryFolder()
let cluster: RealNetwork

const by = (organization: string, ...args: string[]) => inProcess(...args, '--key', cluster.adminKeyFile(organization))
/** The organization `utility` has the role `surveillance`. */
const office = (...args: string[]) => by('utility', 'meter', ...args)
const counts = async (...args: string[]) => lastJson(await office(...args, '--json'))
const shown = async (id: string) => lastJson(await inProcess('meter', 'show', id, '--json'))
const open = async (id: string) =>
  ((await shown(id)).cases as { name: string; by: string }[]).map((it) => `${it.name}/${it.by}`)
const failed = (text: string) => ({ exit: expect.toSatisfy((it) => it > 0), stderr: expect.stringContaining(text) })

let files = 0
function file(...lines: readonly string[]): string {
  writeFileSync(at(`file-${++files}`), `${lines.join('\n')}\n`)
  return at(`file-${files}`)
}

async function call(method: string, args: object): Promise<void> {
  expect(await by('utility', 'tx', 'submit', 'pki', method, JSON.stringify(args))).toMatchObject({ exit: 0 })
}

let proposals = 0
async function switchTo(version: string): Promise<void> {
  await by('nmi', 'org', 'propose', 'contract', 'pki', version, '--yes')
  await by('nmi', 'org', 'vote', String(proposals++), '--approve', '--yes')
  await vi.waitFor(async () => expect(await runsVersion(readerOf({}), 'pki', '2.4.0')).toBe(version === '2.4.0'), {
    timeout: 30_000,
  })
}

const [START, LATER] = ['2024-01-01T00:00:00Z', '2025-01-01T00:00:00Z']

beforeAll(async () => {
  const contracts = BUILT_IN_CONTRACTS.filter(({ name, version }) => name !== 'pki' || version <= '2.3.0')
  cluster = await RealNetwork.start(1, { folder: at('up'), organizations: 4, contracts })
  vi.stubEnv('ETALON_URL', cluster.urls()[0] ?? '')
  vi.stubEnv('ETALON_GENESIS', at('up', 'genesis.json'))
  const rows = [...'abcdefghij'].map((id) => `${id},${createECDH('prime256v1').generateKeys('hex')},p256`)
  const list = file('instrument,public-key,curve', ...rows)
  await by('maker', 'meter', 'import', list, '--type', 'energy meter')
  await by('notified', 'meter', 'import', list, '--attest', 'register', '--since', START)
})
afterAll(async () => {
  vi.unstubAllEnvs()
  await cluster?.stop()
})

describe('under pki 2.3.0', () => {
  it('refuses what the version would not record, or would lift too', async () => {
    await office('suspend', 'a', '--reason', 'fraud')
    const list = ['--list', file('a', 'b')]
    expect(await counts('suspend', ...list, '--reason', 'recall')).toMatchObject({ done: 1, already: 0, refused: 1 })
    expect(await counts('suspend', ...list, '--reason', 'recall', '--reserved')).toMatchObject({ done: 2 })
    expect(await office('resume', ...list)).toMatchObject(
      failed('"fraud" by utility (1 open), "recall" by utility (2 open)'),
    )
    expect(await office('resume', 'a', '--case', 'recall')).toMatchObject(failed('would lift "fraud" by utility'))
    expect(await counts('resume', ...list, '--case', 'recall')).toMatchObject({ done: 1, refused: 1 })
    expect([await open('a'), await open('b')]).toEqual([['fraud/utility', 'recall/utility'], []])
  })

  it("does not go on to another body's case when a command is repeated", async () => {
    await by('notified', 'meter', 'suspend', 'c', '--reason', 'fraud')
    await office('suspend', 'c', '--reason', 'recall', '--reserved')
    expect(await office('resume', 'c')).toMatchObject({ exit: 0 })
    expect(await office('resume', 'c')).toMatchObject(failed('pki/ambiguous-case'))
    expect(await counts('resume', '--list', file('c'))).toMatchObject({ already: 1, stillSuspended: 1 })
    expect(await open('c')).toEqual(['fraud/notified'])
  })

  it.each([
    ['Result', 'Pass', 'Fail', ''],
    ['Befund', 'ok', 'nicht bestanden', 'durchgefallen'],
    ['passed', 'yes', 'no', '0'],
  ])('verifies only the rows that passed, by the column %s', async (title, ...results) => {
    const list = file(`instrument,${title}`, ...results.map((it, i) => `${'abc'[i]},${it}`))
    const outcome = await office(
      'set-verification',
      '--list',
      list,
      '--until',
      '2099-01-01T00:00:00Z',
      '--dry-run',
      '--json',
    )
    expect(lastJson(outcome)).toMatchObject({ done: 1, refused: 2 })
    expect(outcome.stdout).toContain('etalon meter inspect')
  })

  it('says which options need the vote', async () => {
    for (const args of [
      ['suspend', 'd', '--reason', 'r', '--case', 'c'],
      ['resume', 'a', '--since', LATER],
      ['renew-seal', 'a', '--seal', 'S-1', '--since', LATER],
    ])
      expect(await office(...args)).toMatchObject(failed('needs pki 2.4.0'))
    expect(await inProcess('meter', 'list', '--due', '2030-01')).toMatchObject(failed('need pki 2.4.0'))
  })

  it.each([
    ['suspend', 'since', '--reason', 'r'],
    ['revoke', 'since', '--reason', 'r'],
    ['resume', 'since'],
    ['set-verification', 'since', '--until', '2099-01-01T00:00:00Z'],
    ['exchange', 'at'],
  ])('%s takes the time of effect from one source that was asked for', async (command, field, ...more) => {
    const args = [command, '--list', file(`instrument,successor,${field}`, `d,e,${START}`), ...more]
    expect(await office(...args)).toMatchObject(failed(`--column "${field}=${field}"`))
    if (command === 'resume') return
    const both = ['--column', `${field}=${field}`, `--${field}`, LATER]
    expect(await office(...args, ...both)).toMatchObject(failed('cannot be used with --column'))
  })
})

describe('under pki 2.4.0', () => {
  beforeAll(() => switchTo('2.4.0'))

  it('closes an older suspension by its reason', async () => {
    await office('resume', 'a', '--case', 'recall')
    expect(await open('a')).toEqual(['fraud/utility'])
  })

  it('lifts one case throughout a list, however often it is repeated', async () => {
    const list = ['--list', file('instrument,since', `d,${START}`, `e,${START}`)]
    const suspend = ['suspend', ...list, '--case', 'R-1', '--reason', 'reads high', '--since', LATER]
    await office('suspend', 'd', '--reason', 'fraud', '--since', LATER)
    expect([await counts(...suspend), await counts(...suspend)]).toMatchObject([{ done: 2 }, { already: 2 }])
    expect(await shown('e')).toMatchObject({ cases: [{ name: 'R-1', sinceMs: Date.parse(LATER) }] })
    const resume = ['resume', ...list, '--column', 'since=']
    expect(await office(...resume)).toMatchObject(failed('pki/ambiguous-case'))
    expect(await counts(...resume, '--case', 'R-1')).toMatchObject({ done: 2, stillSuspended: 1 })
    for (const more of [['--case', 'R-1'], []]) expect(await counts(...resume, ...more)).toMatchObject({ already: 2 })
    expect(await office(...resume, '--reason', 'again')).toMatchObject(failed('pki/ambiguous-case'))
    expect(await counts(...suspend)).toMatchObject({ codes: { 'list/conflict': 2 } })
    await by('notified', 'meter', 'suspend', 'e', '--case', 'R-1', '--reason', 'its own')
    expect(await counts(...resume, '--case', 'R-1')).toMatchObject({ done: 0, already: 2 })
    expect(await office('resume', '--list', file('e'))).toMatchObject(failed('pki/ambiguous-case'))
    expect([await open('d'), await open('e')]).toEqual([['fraud/utility'], ['R-1/notified']])
    expect(await counts('resume', '--list', file('e'), '--case', 'R-1', '--imposed-by', 'notified')).toMatchObject({
      done: 1,
    })
  })

  it('backdates a suspension of a retired meter, a resumption and new seals', async () => {
    await by('maker', 'meter', 'retire', 'f')
    const suspend = ['suspend', '--list', file('f'), '--reason', 'recall']
    expect(await counts(...suspend)).toMatchObject({ codes: { 'pki/wrong-state': 1 } })
    expect(await counts(...suspend, '--since', START)).toMatchObject({ done: 1 })
    await office('resume', 'f', '--since', LATER)
    await office('break-seal', 'g', '--reason', 'cut', '--since', START)
    await office('renew-seal', 'g', '--seal', 'S-2', '--since', LATER)
    const status = async (id: string, time: string) =>
      lastJson(await inProcess('meter', 'status', id, '--at', time, '--json')).status
    expect([
      await status('f', START),
      await status('f', LATER),
      await status('g', START),
      await status('g', LATER),
    ]).toEqual(['suspended', 'active', 'seal-broken', 'active'])
  })

  it('lists instruments with and without keys by status, due date and place, as CSV that lists read', async () => {
    for (const id of [1, 2, 3, 4])
      await call('enter', {
        instrument: `utility::${id}`,
        type: '=pump',
        approval: 'Portaria 1/96',
        place: `north/${id}`,
      })
    const periods = file(
      'instrument;from;last day',
      'utility::1;02/01/2024;31/01/2090',
      'utility::2;13/01/2024;01/02/2090',
      'h;13/01/2024;05/01/2090',
    )
    const verify = [
      'set-verification',
      '--list',
      periods,
      '--column',
      'since=from',
      '--column',
      'until=last day',
      '--zone',
      'America/New_York',
    ]
    expect([await counts(...verify), await counts(...verify)]).toMatchObject([{ done: 3 }, { already: 3 }])
    await call('inspect', { instrument: 'utility::3', passed: false, errorPpm: -15_000 })
    const listed = async (...args: string[]) =>
      (lastJson(await inProcess('meter', 'list', '--json', ...args)).instruments as { instrument: string }[]).map(
        (it) => it.instrument,
      )
    expect(await listed('--due', '2090-01')).toEqual(['h', 'utility::1', 'utility::3'])
    expect(await listed('--due', '2090-01-30', '--place', 'north')).toEqual(['utility::3'])
    expect(await listed('--status', 'rejected,unknown', '--registrar', 'utility')).toEqual(['utility::3', 'utility::4'])
    expect(await listed('--approval', 'Portaria 1/96')).toHaveLength(4)
    const { stdout, stderr } = await inProcess('meter', 'list', '--due', '2090-01', '--place', 'north', '--csv')
    expect(stderr).toContain('no verification is recorded for 1')
    expect(stdout).toContain(`"utility::1","'=pump"`)
    const list = ['--list', file(stdout)]
    for (const args of [['suspend', '--reason', 'overdue'], ['resume'], ['transfer', '--to', 'maker'], ['retire']])
      expect([await counts(...args, ...list), await counts(...args, ...list)], args[0]).toMatchObject([
        { done: 2 },
        { already: 2 },
      ])
    expect(await listed('--status', 'removed', '--place', 'north')).toEqual(['utility::1', 'utility::3'])
    await call('inspect', { instrument: 'h', passed: false })
    expect((await inProcess('meter', 'list')).stdout).toMatch(/^h .* rejected$/m)
  })

  it('gives the same status without keys in show, status, check and verify', async () => {
    await call('inspect', { instrument: 'utility::4', passed: false, errorPpm: -15_000 })
    const { stdout } = await inProcess('meter', 'show', 'utility::4')
    expect(stdout).toMatch(/status +REJECTED.*place +north\/4.*entry 1 .* rejected .*error -1.5 %/s)
    expect(stdout).not.toContain('seal-broken')
    for (const [id, exit, verdict, status] of [
      ['utility::2', 0, 'may be used', 'verified until 2090-02-02T05:00:00.000Z'],
      ['utility::4', 1, 'must not be used', 'REJECTED'],
    ] as const) {
      const out = at(`proof-${exit}`)
      await inProcess('meter', 'proof', id, '--out', out)
      for (const outcome of [await inProcess('meter', 'status', id), await inProcess('meter', 'check', out)])
        expect(outcome).toMatchObject({
          exit,
          stdout: expect.stringMatching(`^${verdict}: ${id}\n +status +${status}`),
        })
      expect((await inProcess('verify', out)).stdout).toContain(`that block: ${status}`)
    }
  })
})

it('after a vote back, two open cases are closed one at a time or not at all', async () => {
  for (const name of ['one', 'two', 'three']) await office('suspend', 'i', '--case', name, '--reason', 'r')
  await office('resume', 'i', '--case', 'three')
  await office('suspend', 'j', '--case', 'one', '--reason', 'r')
  await by('notified', 'meter', 'suspend', 'j', '--case', 'two', '--reason', 'r')
  await switchTo('2.3.0')
  expect(await office('resume', 'i')).toMatchObject(failed('pki/ambiguous-case'))
  const resume = ['resume', '--list', file('i', 'j'), '--case', 'one']
  expect([await counts(...resume), await counts(...resume)]).toMatchObject([
    { done: 1, refused: 1 },
    { already: 1, refused: 1 },
  ])
  expect([await open('i'), await open('j')]).toEqual([['one/utility', 'two/utility'], ['two/notified']])
})

describe('etalon fuel import', () => {
  const STATIONS = ['501,Creek Fuel,140 Creek Rd', '502,Mall Fuel,200 Mall Dr', '503,Pike Petrol,1155 Pike St']
  const edition = (title: string, rows: readonly string[], ...more: string[]) =>
    by(
      'utility',
      'fuel',
      'import',
      file(`${title},store_id,name,address`, ...rows.map((row, i) => `${i + 1},${row}`)),
      '--json',
      ...more,
    )

  it.each(['_id', '#', 'row', 'index', 'OBJECTID', ''])('does not take the column "%s" for the id', async (title) => {
    const { columns } = lastJson(await edition(title, STATIONS, '--region', 'pa', '--dry-run'))
    expect(columns).toEqual({ name: 'name', address: 'address' })
  })

  it('refuses an id that counts the rows beside another one, and asks before it moves ids', async () => {
    expect(await edition('id', STATIONS, '--region', 'pa')).toMatchObject(failed('counts the rows'))
    const forced = ['--region', 'pa', '--column', 'id=id']
    expect(await edition('id', STATIONS, ...forced)).toMatchObject({ exit: 0 })
    expect(await edition('id', STATIONS.slice(1), ...forced, '--same-owners')).toMatchObject(failed('2 ids move'))
    expect(lastJson(await edition('id', STATIONS.slice(1), ...forced, '--yes'))).toMatchObject({ updated: 2 })
  })
})
