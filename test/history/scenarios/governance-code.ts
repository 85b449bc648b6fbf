import type { Call, Driver } from '../driver.ts'
import { algorithmFile, contractFile, uploads } from '../generate/code.ts'
import {
  DELAY_MS,
  decision,
  deployment,
  replacement,
  retireKeys,
  retirement,
  runDeployments,
  takeoversOf,
} from '../generate/deployments.ts'
import { call, enact, keyAt, proposal } from '../generate/network.ts'
import { sha256, World } from '../generate/world.ts'
import { admit } from './governance.ts'

/** What governance has from version 2.4.0 on. */

const numbers = (length: number): number[] => Array.from({ length }, (_, i) => i)
const upload = (file: string, parts?: number): Call[] => uploads('governance', 'lab', file, parts)
const probe = (version = '1.0.0'): string => contractFile('probe', version)
const CALL = call('probe.call', 'maker', {})

async function deploy(driver: Driver, file: string): Promise<void> {
  await driver.must(...upload(file), ...decision(driver, [deployment(file)]))
}

const tryProposals = (driver: Driver, proposals: readonly (readonly object[])[]): Promise<void> =>
  driver.tryEach(proposals.map((changes) => proposal(driver, changes)))

async function parts(driver: Driver): Promise<void> {
  const [first, second, third] = upload(probe(), 3) as [Call, Call, Call]
  const [otherFirst, otherSecond] = upload(probe('2.0.0'), 2) as [Call, Call]
  const changed = (it: Call, more: object): Call => ({ ...it, args: { ...(it.args as object), ...more } })
  for (const calls of [
    [second, first, third, second, second, third, third],
    [first, second, otherFirst, second, otherSecond],
    [first, second, ...upload(probe('2.0.0'))],
    [first, { ...first, from: 'maker' }, second, changed(third, { text: 'junk' }), third],
    [first, changed(second, { parts: 1 }), changed(second, { parts: 2 })],
    [{ ...first, member: 'operator' }, { ...first, client: 'collector' }, changed(first, { text: 'é' })],
    ...[262_144, 262_145].map((length) => upload(probe().padEnd(length))),
  ])
    await driver.aside(() => driver.block(calls))
}

async function declarations(driver: Driver): Promise<void> {
  const edits: readonly (readonly [string, string])[] = [
    ['/* etalon', ' /* etalon'],
    ['{', ''],
    ['"summary": ""', '"summary": "*/"'],
    ['"summary": ""', '"summary": "\\u202e"'],
    ['"summary": ""', `"summary": "${'s'.repeat(501)}"`],
    ['"engine": 1', '"engine": 2'],
    ...[0, 500, 501, 1.5].map((cost) => ['"cost": 10', `"cost": ${cost}`] as const),
    ['"reads"', '"writes": [], "reads"'],
    ['"events": []', '"events": ["pki/anchored"]'],
    ['"call"', '"constructor"'],
    ['"additionalProperties": false', '"minimum": 1'],
    ['"type": "object"', '"type": "boolean"'],
    ...['{"type":"string"}', '{"type":"integer","minimum":0}', '{"anyOf":7}', '{"const":1}', '7'].map(
      (schema) => ['"type": "object"', `"type": "object", "properties": {"a": ${schema}}`] as const,
    ),
    ['"type": "object"', '"type": "object", "required": ["a"]'],
  ]
  const query = { summary: '', args: { type: 'object', additionalProperties: false }, refusals: [] }
  const withQueries = (names: readonly string[]): string =>
    contractFile('probe', '1.0.0', { queries: names.map((name) => ({ ...query, name })) })
  const files = [
    ...edits.map(([from, to]) => probe().replace(from, to)),
    ...[64, 65].map((count) => withQueries(numbers(count).map((i) => `q${i}`))),
    withQueries(['ask', 'ask']),
    algorithmFile('scale'),
  ]
  await driver.tryEach(files.flatMap((file) => upload(file)))
}

async function eviction(driver: Driver): Promise<void> {
  const files = numbers(8).map((i) => contractFile(`probe-${i}`, '1.0.0'))
  const [approved = '', shared = '', dropped = '', ...later] = files
  await deploy(driver, approved)
  await driver.must(...upload(shared), ...uploads('governance', 'maker', shared, 2), ...upload(dropped, 2))
  const [proposed, ...votes] = decision(driver, [deployment(dropped)])
  await driver.must(proposed as Call, ...upload(approved), ...upload(shared))
  await driver.must(...later.flatMap((file) => upload(file)), ...votes)
  for (const file of files) await driver.ask('governance.code', { code: sha256(file) })
}

async function names(driver: Driver): Promise<void> {
  const module = (contract: string) => ({ kind: 'contract', contract, version: '1.0.0', code: sha256(''), from: 9_000 })
  await enact(driver, module('absent'))
  for (const name of ['lanes', 'pki', 'wal', 'api', 'absent', 'free']) {
    const file = contractFile(name, '1.0.0')
    await driver.aside(() => driver.block([...upload(file), proposal(driver, [deployment(file)])]))
  }
  await driver.must(...upload(probe()), ...upload(probe('1.10.0')), ...upload(probe('1.9.0')))
  const [first, next] = [deployment(probe()), deployment(probe('1.10.0'))]
  await tryProposals(driver, [
    ...[
      [first, next],
      [first, retirement('probe')],
      [first, module('probe')],
      [module('probe'), first],
    ],
    ...[{ contract: 'other' }, { version: '1.0.1' }, { code: sha256('') }].map((more) => [{ ...first, ...more }]),
    ...['probe', 'pki'].map((name) => [retirement(name)]),
  ])
  await enact(driver, next)
  await tryProposals(driver, [[first], [next], [deployment(probe('1.9.0'))], [module('probe')]])
}

/** Several decisions in one block, of which only the last one on each name ever runs. */
async function oneBlock(driver: Driver): Promise<void> {
  const [first, second, other] = [probe(), probe('1.1.0'), contractFile('other', '1.0.0')]
  await driver.must(...[first, second, other].flatMap((file) => upload(file)))
  for (const changes of [
    [deployment(first), deployment(second)],
    [deployment(first), deployment(other)],
    [deployment(first), retirement('probe')],
    [deployment(first), retirement('probe'), deployment(second)],
  ]) {
    await driver.aside(async () => {
      await driver.block([...changes.flatMap((change, i) => decision(driver, [change], i)), CALL])
      await driver.ask('probe.ask')
      await driver.block([CALL, call('other.call', 'maker', {})])
    })
  }
}

async function failures(driver: Driver): Promise<void> {
  for (const body of ['for (;;);', 'return \'["invalid",""]\'', 'return \'["done",7]\'', 'return host("[]")']) {
    await driver.aside(async () => {
      await deploy(driver, contractFile('probe', '1.0.0', {}, body))
      await driver.block([CALL])
      await driver.ask('probe.ask')
    })
  }
}

async function mostContracts(driver: Driver): Promise<void> {
  const files = numbers(33).map((i) => contractFile(`probe-${i}`, '1.0.0', { genesis: false }))
  for (const file of files.slice(0, 31)) await deploy(driver, file)
  const [last = '', extra = ''] = files.slice(31)
  await driver.must(...upload(last), ...upload(extra))
  await tryProposals(driver, [[deployment(last), deployment(extra)]])
  await enact(driver, deployment(last))
  await tryProposals(driver, [[deployment(extra)], [retirement('probe-0'), deployment(extra)]])
  await deploy(driver, contractFile('probe-0', '1.1.0'))
}

async function mostVersions(driver: Driver): Promise<void> {
  for (const minor of numbers(128)) await deploy(driver, probe(`1.${minor}.0`))
  await driver.block([...upload(probe('2.0.0')), proposal(driver, [deployment(probe('2.0.0'))]), CALL])
  await enact(driver, retirement('probe'))
}

async function switches(driver: Driver): Promise<void> {
  const to = (version: string, ahead: number) => {
    return { kind: 'contract', contract: 'absent', version, code: sha256(version), from: driver.height + ahead }
  }
  const cancel = { kind: 'cancel-switch', contract: 'absent' }
  await tryProposals(driver, [[cancel], [to('1.0.0', 90), cancel], [to('1.0.0', 90), to('2.0.0', 80)]])
  await enact(driver, to('1.0.0', 12))
  for (const change of [to('1.0.0', 0), to('1.0.0', 90), to('2.0.0', 11), to('2.0.0', 12)])
    await driver.aside(() => enact(driver, change))
  for (let i = 0; i < 9; i++) {
    await driver.aside(() => driver.block(decision(driver, [cancel])))
    await driver.block([])
  }
}

const NEW_KEY = keyAt('ed25519', 4_200)
const keep = (organization: string): object => ({ kind: 'keep-admins', organization })
const enroll = (from: string, name: string, { key }: typeof NEW_KEY): Call =>
  call('identity.enroll', from, { name, kind: 'admin', keyType: 'ed25519', publicKey: key })

async function takeover(driver: Driver): Promise<void> {
  const change = replacement('oil', NEW_KEY)
  await tryProposals(driver, [
    ...[[keep('oil')], [change, keep('oil')], [{ ...change, organization: 'lab' }], [replacement('nobody', NEW_KEY)]],
    [{ ...change, admin: { ...change.admin, publicKey: '00'.repeat(32) } }],
    [replacement('oil', NEW_KEY, DELAY_MS - 1)],
  ])
  await driver.must(enroll('oil', 'thief', keyAt('ed25519', 4_201)), enroll('rival', 'squatter', NEW_KEY))
  await enact(driver, change)
  const dueMs = takeoversOf(driver)[0]?.dueMs ?? 0
  const retire = (from: string, members: string[] = [], isLast = true): Call =>
    retireKeys(driver, from, 'oil', members, isLast)
  await driver.tryEach([enroll('oil', 'second', keyAt('ed25519', 4_202))])
  for (const it of [proposal(driver, [keep('oil')]), retire('ptb', ['thief'])]) await driver.tryAround(dueMs, it)
  for (const other of [keep('oil'), replacement('oil', keyAt('p256', 4_203)), { kind: 'expel', organization: 'oil' }])
    await driver.aside(() => enact(driver, other))

  driver.timeMs = dueMs
  const all = ['admin', 'operator', 'thief']
  for (const calls of [
    [
      retire('maker'),
      { ...retire('ptb'), client: 'collector' },
      call('governance.retireKeys', 'ptb', retire('ptb').args),
    ],
    [retire('ptb', all), retire('ptb', all), retire('body', ['nobody'], false), retire('body'), retire('grid')],
    [retire('ptb', ['admin']), retire('body'), retire('grid', ['thief'], false)],
  ])
    await driver.aside(() => driver.block(calls))
  // The confirmation of an organization stops counting when its replica leaves.
  await driver.must(retire('grid', ['operator']), retire('ptb', ['admin', 'thief'], false))
  await enact(driver, { kind: 'remove', replica: 3 })
  await driver.block([retire('ptb', [], false), retire('grid'), retire('ptb')])
}

async function mostTakeovers(driver: Driver): Promise<void> {
  await admit(driver, 33)
  const changes = numbers(33).map((i) => replacement(`o${i}`, keyAt('ed25519', 4_300 + i)))
  for (const change of changes.slice(0, 31)) await enact(driver, change)
  await tryProposals(driver, [changes.slice(31)])
  await enact(driver, ...changes.slice(31, 32))
  await tryProposals(driver, [changes.slice(32), changes.slice(0, 1)])
}

export async function governanceCodeScenario(driver: Driver): Promise<void> {
  const ofCode = [parts, declarations, eviction, names, oneBlock, failures, mostContracts, mostVersions]
  for (const part of [...ofCode, switches, takeover, mostTakeovers]) await driver.aside(() => part(driver))
  for (const seed of [1, 2]) await driver.aside(() => runDeployments(new World(driver, seed), 12))
}
