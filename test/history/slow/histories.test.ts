import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { afterAll, describe, expect, it, onTestFinished } from 'vitest'
import { nobleSuite } from '../../../src/base/crypto/noble.ts'
import { RELEASE } from '../../../src/base/release.ts'
import { KEY_CURVES } from '../../../src/metrology/formats/frozen/public-key.ts'
import { CONDITION_EVENTS } from '../../../src/metrology/rules/pki/condition.ts'
import { LEGAL_STATUSES } from '../../../src/metrology/rules/pki/legal-status.ts'
import { shortOrLong } from '../../support/search.ts'
import { THIS_BUILD } from '../build.ts'
import { fileOf, type History, historyNames, readHistory } from '../files.ts'
import { declaredBy, reachedBy } from '../reach.ts'
import { record } from '../record.ts'
import { replay } from '../replay.ts'

/** SHA-256 of each history. A line is never changed or removed: a difference in a replay is a bug of the build. */
const PINNED: Readonly<Record<string, string>> = {
  'fuel@1.0.0': '88ae084528eec6d8cdcad909c6781d610b60ee45950276cdf678876e0406c17d',
  'fuel@1.1.0': 'a154a793ec574cf698bd03e7a3dc137f162e1e4ad4575cf457e6ce8c0918cb1f',
  'fuel@1.2.0': '52c204696d29693b39951af5022aa4e6d7ee5a3c3fb9066d4b10c053f3cc1d35',
  'fuel@1.3.0': '008d361ec3285ea81346bd3b6cbe66c009830d5d8159449d0351a22087f875d7',
  'governance@2.2.0': '02dcd1a6b41fecb38b1cf352c3a51560791906bbb1db8b154d7218da0aac7d26',
  'governance@2.3.0': '5dab588a0b1b0d4098e2c93196d9dd5b75299a7e6dfe3c288afaaad410b1fe09',
  'governance@2.4.0': 'bb2732835725a0a804f9b6a4035eda850b8143e3e225721f542bc4e9ce8496cb',
  'governance@2.5.0': '2a5f386ccbbe1c18f56c42a6d41ebd064c895d792a4b83a00b5cacb658cda97f',
  'identity@2.0.0': '042f6c18d913412bb142e702b02022b7c0962653f236e7ab384a8b431a6d5060',
  'logbook@2.0.0': '41c6ba27a325268792cfc2df3c7ed46dc82bf4777fb24bde6b1bc021d948554f',
  'measuring@1.0.0': '458ceebe54aeff7d599fd1616bebd3546bdb708b13b791a69f33d805c2559a33',
  'measuring@1.1.0': '2aad7dfa36abb3bc7c2aeb9dcc5012ef87e21061f20a8f7b0a5202049965ee97',
  'measuring@1.2.0': '41a0d09b25b63604ad36cf30bad080da4aa785bdcbd747707f7ccd8a7c2ac0cd',
  'measuring@1.3.0': 'd5bad979958d2dfdcdd5cedcd2c53d5058eadcd52b88f06076bf24b0ebc1df2a',
  'measuring@1.4.0': '0a0c187b8bac88a1e9c34c3275fdc1573edfd0cdb969f6e40da0fedab7aad432',
  'measuring@1.5.0': 'aa73b88379b3c4a8dfdb530a282e80f05bbffdcd41557ad35aa09b7b4cb6edb4',
  'pki@2.0.0': 'e3529eddb77cb4de122a6bed4fa894755582eb2ca582124c5e8e7f52a36329ab',
  'pki@2.1.0': '2c609e0f81325cbb18e150614b9420092cb4833fd7f139b1a9e8302a916dbc6f',
  'pki@2.2.0': '46c03393555e472f0ce1c87db51754ca0e10204459dca561f3b40fcae0925c97',
  'pki@2.3.0': '61301903ff6f8bd522e72452c63b76486a2060c0a9141ae0540361c51648abd2',
  'pki@2.4.0': 'ea51a2014605d9ae4d3bb163fe8500695c9e803ca104f3e48310fe59e0c539f7',
  'privacy@1.0.0': 'b836040d870255583ef8cb91f8e7f2c6e5bceca85a576a53a85e0013fc5f9d5a',
  'runtime@1e5742b': '0934907bc0f6d59ab809b4d52bcc10171dda63eed2b0d54a104b3cd671a14f91',
}

/** What a release declares and no input can produce, with the reason. */
const UNREACHABLE: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'runtime@1e5742b': {
    'runtime refuses identity/invalid-client': 'the codec rejects such a name before the runtime sees it',
  },
  'measuring@1.0.0': {
    'query measuring.reevaluate refuses measuring/other-code': 'a version of the contract never loses an algorithm',
  },
  'pki@2.4.0': {
    'method pki.breakSeal emits pki/seal-renewed': 'a broken seal never puts an instrument back into use',
    'method pki.breakSeal refuses pki/history-full': 'it has room beyond that of all entries that can be repeated',
    'method pki.retire emits pki/serial-listed': 'an instrument without keys is listed when it is entered',
    'method pki.setVerification emits pki/seal-broken': 'a period never takes an instrument out of use',
    'method pki.setVerification emits pki/seal-renewed': 'a period ends neither a rejection nor a broken seal',
    'method pki.suspend refuses pki/history-full': 'an open suspension needs no room',
  },
}

const HISTORIES = new Map(historyNames().map((name) => [name, readHistory(name)]))
const entriesOf = (name: string): History['entries'] => HISTORIES.get(name)?.entries ?? []

// Other test files run in this process afterwards.
afterAll(() => HISTORIES.clear())

it('the stored histories match the pinned list of names and hashes', () => {
  const hashes = historyNames().map((name) => [
    name,
    createHash('sha256')
      .update(readFileSync(fileOf(name)))
      .digest('hex'),
  ])
  expect(Object.fromEntries(hashes)).toEqual(PINNED)
})

it('there is a history for every released contract version, and for no other version', () => {
  const rows = readFileSync('docs/reference/compatibility.md', 'utf8').matchAll(
    /^\| (`.*`) \| \[?([\d.]+)\b.* \| (\S+) \|$/gm,
  )
  const listed = [...rows].flatMap(([, names = '', version, since]) =>
    names.split(', ').map((name) => ({ name: `${name.replaceAll('`', '')}@${version}`, since })),
  )
  const released = listed.filter(({ since }) => since !== RELEASE).map(({ name }) => name)
  expect(listed.map(({ name }) => name).sort()).toEqual(
    THIS_BUILD.BUILT_IN_CONTRACTS.map(({ name, version }) => `${name}@${version}`).sort(),
  )
  expect(historyNames().filter((name) => !name.startsWith('runtime@'))).toEqual(released.sort())
})

describe.each(historyNames())('the history of %s', (name) => {
  const { release, code, declared } = HISTORIES.get(name) as History

  it(`has the same outcomes on this build as on ${release}`, async () => {
    const found = await replay(THIS_BUILD, entriesOf(name))
    if (found !== undefined) expect.fail(found)
  })

  it('covers every declared method, query, event and refusal, except those known to be unreachable', () => {
    const reached = reachedBy(entriesOf(name))
    expect(declared.length).toBeGreaterThan(10)
    expect(declared.filter((fact) => !reached.has(fact))).toEqual(Object.keys(UNREACHABLE[name] ?? {}))
  })

  if (code === null) return
  it('matches the code hash and declared interface of that contract version in this build', () => {
    const versions = THIS_BUILD.BUILT_IN_CONTRACTS.filter((it) => `${it.name}@${it.version}` === name)
    expect(versions.map((it) => THIS_BUILD.codeHashOf(it, THIS_BUILD.suite))).toEqual([code])
    expect(versions.flatMap(declaredBy)).toEqual(declared)
  })
})

describe('the recorded histories', () => {
  const eventsOf = (name: string, event: string): Record<string, unknown>[] =>
    entriesOf(name)
      .flatMap(([, { transactions = [] }]) => transactions.flatMap((it) => ('events' in it ? it.events : [])))
      .flatMap(([emitted, data]) => (emitted === event ? JSON.parse(data) : []))

  /** Returns the values that a member has in the state changes of a history. */
  function stored(name: string, table: string, member: string): Set<string> {
    const values = entriesOf(name).flatMap(([, { changes = [] }]) => changes.filter(([key]) => key.startsWith(table)))
    const pattern = new RegExp(`"${member}":\\[?"([^"]*)"`, 'g')
    return new Set(values.flatMap(([, value]) => [...(value ?? '').matchAll(pattern)].map(([, found = '']) => found)))
  }

  it('include records anchored by pki 2.0.0 in 5 formats and on 10 curves, with 19 kinds of finding', () => {
    const anchored = eventsOf('pki@2.0.0', 'pki/anchored')
    const valuesOf = (member: string) => new Set(anchored.flatMap((event) => event[member]))
    expect(valuesOf('format')).toEqual(new Set(['etalon-1', 'etalon-2', 'fabpki', 'ocmf', 'jws']))
    // The scenario names an instrument after its curve.
    expect(KEY_CURVES.filter((curve) => valuesOf('instrument').has(curve))).toHaveLength(10)
    // Of the 20 findings, `counter-not-new` is a refusal here.
    expect(valuesOf('findings').size).toBe(19)
  })

  it('include anchored records in the formats that pki 2.1.0 added', () => {
    const formats = new Set(eventsOf('pki@2.1.0', 'pki/anchored').map(({ format }) => format))
    expect([...formats]).toEqual(expect.arrayContaining(['alfen', 'pcdf', 'sml', 'mennekes', 'signed-meter-value']))
  })

  it('include the verification-expired finding that pki 2.2.0 added', () => {
    expect(eventsOf('pki@2.2.0', 'pki/anchored').flatMap(({ findings }) => findings)).toContain('verification-expired')
  })

  it('include results from every built-in measuring algorithm', () => {
    const results = entriesOf('measuring@1.0.0').flatMap(([, { transactions = [] }]) => transactions)
    const used = results.flatMap((it) => ('result' in it ? (/"algorithm":"([^"]+)"/.exec(it.result)?.[1] ?? []) : []))
    expect(new Set(used)).toEqual(new Set(['brake-1', 'brake-2', 'energy-1', 'speed-1']))
  })

  it('cover every verdict, basis and reason in fuel 1.0.0 findings, and every `counting` value of a refuel', () => {
    const found = (member: string) => stored('fuel@1.0.0', 'fuel/findings/', member)
    expect(found('verdict')).toEqual(new Set(['conforming', 'inconclusive', 'suspect']))
    expect(found('bases')).toEqual(new Set(['sequential', 'posterior', 'cusum']))
    expect(found('reasons').size).toBe(6)
    expect(new Set(eventsOf('fuel@1.0.0', 'fuel/refuelled').map(({ counting }) => counting)).size).toBe(10)
  })

  it('cover every station verdict and every reachable survey `standing` in fuel 1.1.0', () => {
    const valuesOf = (event: string, member: string) => new Set(eventsOf('fuel@1.1.0', event).map((it) => it[member]))
    expect(valuesOf('fuel/station-judged', 'stationVerdict')).toEqual(new Set(['suspect', 'lead', 'inconclusive']))
    expect(valuesOf('fuel/station-judged', 'earlierVerdict')).toEqual(new Set(['suspect', 'lead', null]))
    // A report that has expired is refused, so no event has that standing.
    expect(valuesOf('fuel/surveyed', 'standing')).toEqual(new Set(['counts', 'before-inspection', 'station-full']))
  })

  it('cover every survey `standing` that is new in fuel 1.2.0', () => {
    const standings = new Set(eventsOf('fuel@1.2.0', 'fuel/surveyed').map(({ standing }) => standing))
    expect([...standings]).toEqual(expect.arrayContaining(['expired', 'before-sale', 'older', 'thinner', 'copy']))
  })

  it('include the reserved suspensions that pki 2.3.0 added', () => {
    expect(eventsOf('pki@2.3.0', 'pki/suspended').map(({ reserved }) => reserved)).toContain(true)
  })

  it('cover every legal status of pki 2.4.0, and each kind of entry that can be withdrawn', () => {
    const statuses = eventsOf('pki@2.4.0', 'pki/status-judged').flatMap(({ changes }) => changes.map((it) => it.status))
    expect(new Set(statuses)).toEqual(new Set(LEGAL_STATUSES))
    const withdrawn = eventsOf('pki@2.4.0', 'pki/entry-withdrawn').map(({ event }) => event)
    expect(new Set(withdrawn)).toEqual(new Set(CONDITION_EVENTS))
  })

  it('include the retired parameters that measuring 1.5.0 added', () => {
    expect(stored('measuring@1.5.0', 'measuring/software/', 'retiredParameters')).toContain('offset')
  })

  it('cover every verdict on a pump in fuel 1.3.0', () => {
    const verdicts = eventsOf('fuel@1.3.0', 'fuel/pumps-judged').flatMap(({ outlook }) =>
      outlook.map((it) => it.verdict),
    )
    expect(new Set(verdicts)).toEqual(new Set(['suspect', 'lead', 'inconclusive']))
  })

  it('include a switch from fuel 1.0.0, which has no surveys, to 1.1.0', () => {
    const codes = entriesOf('fuel@1.1.0')
      .flatMap(([, { transactions = [] }]) => transactions)
      .flatMap((it) => ('method' in it && it.method === 'fuel.listStations' ? it.code : []))
    expect([...new Set(codes.slice(0, 8))]).toEqual(['runtime/unknown-method', ''])
  })

  it.each(['fuel@1.0.0', 'fuel@1.1.0', 'pki@2.0.0', 'privacy@1.0.0'])('include a settings change for %s', (name) => {
    const keys = entriesOf(name).flatMap(([, { changes = [] }]) => changes.map(([key]) => key))
    expect(keys).toContain(`governance/parameters/${name.split('@')[0]}`)
  })
})

// Only these contracts have tasks.
it.each(
  shortOrLong(
    ['measuring@1.0.0'],
    ['fuel@1.0.0', 'fuel@1.1.0', 'measuring@1.0.0', 'pki@2.0.0', 'pki@2.1.0', 'pki@2.2.0', 'privacy@1.0.0'],
  ),
)('a history has the same outcomes with worker threads: %s', async (name) => {
  const { WorkerPool } = await import('../../../src/node/workers/worker-pool.ts')
  const pool = new WorkerPool(2)
  onTestFinished(() => pool.close())
  const outputs: (string | undefined)[] = []
  const run = async (jobs) => {
    const done = await pool.run(jobs)
    outputs.push(...done)
    return done
  }
  const found = await replay(THIS_BUILD, entriesOf(name), { count: 2, run })
  if (found !== undefined) expect.fail(found)
  expect(outputs.filter((output) => output !== undefined).length).toBeGreaterThan(20)
})

// The scenario of pki has every curve and every form of a signature. Governance verifies Ed25519 and P-256.
const GOVERNANCE = ['governance@2.2.0', 'governance@2.3.0']
it.each(shortOrLong(GOVERNANCE, ['pki@2.0.0', 'pki@2.1.0', 'pki@2.2.0', ...GOVERNANCE]))(
  'the first scenario of a history has the same outcomes with the noble crypto suite: %s',
  async (name) => {
    const entries = entriesOf(name)
    const scenario = entries.slice(
      0,
      entries.findIndex(([step], index) => index > 0 && 'genesis' in step),
    )
    expect(scenario.length).toBeGreaterThan(100)
    const found = await replay({ ...THIS_BUILD, suite: nobleSuite }, scenario)
    if (found !== undefined) expect.fail(found)
  },
)

it('a history has the same outcomes on a build that also has a newer version of the contract', async () => {
  const first = THIS_BUILD.BUILT_IN_CONTRACTS.filter(({ name }) => name === 'identity').slice(0, 1)
  const newer = first.map((it) => ({ ...it, version: '99.0.0', methods: {}, queries: {}, refusals: {} }))
  const build = { ...THIS_BUILD, BUILT_IN_CONTRACTS: [...THIS_BUILD.BUILT_IN_CONTRACTS, ...newer] }
  expect(newer).toHaveLength(1)
  expect(await replay(build, entriesOf('identity@2.0.0'))).toBeUndefined()
})

describe('the history recorder', () => {
  const recording = { build: THIS_BUILD, release: '1e5742b', folder: 'test/fixtures/histories', captured: () => '' }

  it('refuses to record a history again', async () => {
    await expect(record({ ...recording, name: 'pki@2.0.0' })).rejects.toThrow('never recorded again')
  })

  it('refuses a version that the build lacks', async () => {
    await expect(record({ ...recording, name: 'pki@0.0.1' })).rejects.toThrow('1e5742b has no pki@0.0.1')
  })
})
