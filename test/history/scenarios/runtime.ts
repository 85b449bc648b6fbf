import type { Call, Driver } from '../driver.ts'
import { contractOf } from '../generate/generate.ts'
import { ODD_JSON } from '../generate/mutate.ts'
import { call, enact, keyAt } from '../generate/network.ts'
import { ODD_CHARACTERS } from '../generate/world.ts'
import { PROBE_ACTIONS, PROBE_CONTRACTS, PROBE_VALUES } from '../probe.ts'

/** No hash covers the schemas of queries. The refusal of a wrong argument states its bounds. */
export async function querySchemas(driver: Driver, contract: string): Promise<void> {
  for (const [name, { args }] of Object.entries(contractOf(driver, contract).queries)) {
    const wrong = Object.fromEntries(Object.keys(args.properties ?? {}).map((member) => [member, null]))
    await driver.ask(`${contract}.${name}`, { unknown: 0, ...wrong })
    for (const member of Object.keys(wrong)) {
      await driver.ask(`${contract}.${name}`, { [member]: null, ...wrong })
      await driver.ask(`${contract}.${name}`, { ...wrong, [member]: undefined })
    }
  }
}

const ENTRY = { category: 'a', subject: 'b', payload: 'c' }
const append = (args: unknown): Call => call('logbook.append', 'maker', args)
const raw = (text: string): Call => append(Buffer.from(text))

async function parsing(driver: Driver): Promise<void> {
  const entry = JSON.stringify(ENTRY)
  const brokenUtf8 = ['c080', 'eda080', 'f4908080', 'ff', 'e282', 'efbfbd'].map((hex) =>
    append(Buffer.concat([Buffer.from('{"category":"a","subject":"b","payload":"'), Buffer.from(`${hex}227d`, 'hex')])),
  )
  const withSize = (value: string): Call => call('probe.act', 'maker', Buffer.from(`{"action":"","size":${value}}`))
  await driver.block([
    ...ODD_JSON.flatMap((value) => [
      raw(value),
      raw(`{"category":"a","subject":"b","payload":${value}}`),
      withSize(value),
    ]),
    ...['', ' ', `\ufeff${entry}`, `${entry}x`, ` \t\r\n${entry}\n`, `${entry}${entry}`].map(raw),
    ...[48 * 1024, 48 * 1024 + 1].map((length) => raw(entry.padEnd(length))),
    ...brokenUtf8,
    ...Object.getOwnPropertyNames(Object.prototype).map((name) => raw(`{"${name}":0}`)),
    ...ODD_CHARACTERS.flatMap((it) => [append({ ...ENTRY, subject: it, payload: it }), append({ ...ENTRY, [it]: 0 })]),
    ...[0, 1, 68, 69].map((length) => append({ ...ENTRY, ['k'.repeat(length)]: 0 })),
    ...[0, 1, 64, 65].flatMap((length) =>
      ['a', '\u{1f600}'].map((it) => append({ ...ENTRY, category: it.repeat(length) })),
    ),
    // A length counts code points, however many of them form one letter.
    ...['\u0301', '\u200d', '\ufe0f', '\u{1f1e9}'].map((it) => append({ ...ENTRY, category: `e${it.repeat(64)}` })),
    ...[0, 16, 17].map((length) => append({ ...ENTRY, references: Array.from({ length }, () => 'r') })),
    ...['a', '€', '\u{1f600}'].map((it) => append({ ...ENTRY, payload: it.repeat(4_096) })),
    ...[[''], 'r', {}].map((references) => append({ ...ENTRY, references })),
    ...['0', '100000', '100001'].map(withSize),
    // A valid member at its bound comes before the wrong one.
    ...[0, 100_000].map((size) => call('probe.act', 'maker', { size, action: 0 })),
    ...[1, 64].map((length) => append({ category: 'a'.repeat(length), subject: 0 })),
    ...[0, 16].map((length) => append({ references: Array.from({ length }, () => 'r'), ...ENTRY, subject: 0 })),
    ...[true, 0].map((approve) => call('governance.vote', 'ptb', { approve, proposal: '' })),
  ])
  for (const value of ODD_JSON) {
    try {
      await driver.ask('identity.organizations', { limit: JSON.parse(value) })
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error
    }
  }
}

async function callers(driver: Driver): Promise<void> {
  const signed = (keyType: 'ed25519' | 'p256', publicKey: string): Call => ({
    ...append(ENTRY),
    authentication: { mode: 'signed', keyType, publicKey },
  })
  const robot = keyAt('ed25519', 1).key
  const retirement = call('identity.retire', 'maker', { name: 'robot' })
  await driver.block([
    ...['nothing.append', 'logbook.erase', 'logbook.é', 'logbook.constructor', 'constructor.name', 'logbook.dcc'].map(
      (method) => ({ ...append(ENTRY), method }),
    ),
    ...['', 'c', 'c'.repeat(64), 'c'.repeat(65), 'C'].map((client) => ({ ...append(ENTRY), client })),
    { ...append(ENTRY), from: 'nobody', client: 'c' },
    { ...retirement, client: 'c' },
    { ...retirement, member: 'operator' },
    call('fuel.analyse', 'maker', { region: 'r' }),
    signed('ed25519', keyAt('ed25519', 100).key),
    // Each change of identity is in force for the next transaction of the block.
    signed('ed25519', robot),
    call('identity.enroll', 'maker', { name: 'robot', keyType: 'ed25519', publicKey: robot, kind: 'client' }),
    signed('ed25519', robot),
    retirement,
    signed('ed25519', robot),
  ])
  const ofOil = [call('fuel.registerStation', 'oil', { station: 's', region: 'r' }), { ...append(ENTRY), from: 'oil' }]
  for (const change of [{ kind: 'roles', roles: ['utility'] }, { kind: 'expel' }]) {
    await driver.block([...ofOil, ...ofOil.map((it) => ({ ...it, client: 'c' }))])
    await enact(driver, { ...change, organization: 'oil' })
  }
  await driver.block([...ofOil, ...ofOil.map((it) => ({ ...it, client: 'c' }))])
  for (const query of ['nothing.dcc', 'logbook.append', 'logbook.constructor', 'é.é']) await driver.ask(query)
}

const LIMITS: Readonly<Record<string, readonly number[]>> = {
  value: Array.from({ length: PROBE_VALUES }, (_, index) => index),
  depth: [32, 33],
  result: [5_459, 5_460, 65_534, 65_535],
  events: [0, 64, 65],
  event: [65_534, 65_535],
  detail: [510, 511, 512, 513],
  keys: [256, 257],
  delete: [1, 257],
  key: [506, 507],
  wideKey: [168, 169],
  store: [65_534, 65_535],
}

const act = (action: string, size = 0, contract = 'probe'): Call => call(`${contract}.act`, 'maker', { action, size })

async function limits(driver: Driver): Promise<void> {
  for (const action of PROBE_ACTIONS) {
    for (const size of LIMITS[action] ?? [0]) {
      await driver.tryEach([act(action, size)])
      await driver.ask('probe.look', { action, size })
    }
  }
  await driver.block([call('probe.act', 'maker', { action: 'changeArguments', size: 0, list: [] })])
  await driver.block([act('keys', 3), act('read', 2), act('delete', 2), act('read', 1), act('fail'), act('read', 2)])
  await driver.block([act('read', 2), act('delete', 3), act('read', 2), { ...act('context'), client: 'c' }])
}

async function versions(driver: Driver): Promise<void> {
  const change = (index: number, from: number) => {
    const contract = PROBE_CONTRACTS[index] as (typeof PROBE_CONTRACTS)[number]
    const code = driver.build.codeHashOf(contract, driver.build.suite)
    return { kind: 'contract', contract: contract.name, version: contract.version, code, from }
  }
  const watch = async (): Promise<void> => {
    for (let i = 0; i < 8; i++) {
      await driver.block([act('version'), act('context'), act('version', 0, 'later'), act('context', 0, 'later')])
      await driver.ask('probe.look', { action: 'version', size: 0 })
    }
  }
  for (const wrong of [{ version: '3.0.0' }, { code: '00'.repeat(32) }]) {
    await driver.aside(async () => {
      await enact(driver, { ...change(1, 0), ...wrong })
      await watch()
    })
  }
  await enact(driver, change(1, 0), change(2, driver.height + 8), change(0, driver.height + 11))
  await watch()
  await enact(driver, { kind: 'parameters', contract: 'probe', values: '{"level":9}' })
  await watch()
}

/** Rules of the engine, on a network with the contracts of probe.ts. */
export async function runtimeScenario(driver: Driver): Promise<void> {
  for (const part of [parsing, callers, limits, versions]) await part(driver)
}
