import { admissionStatement } from '../../../src/protocol/codec/key-statement.ts'
import { readyStatement } from '../../../src/protocol/codec/ready-statement.ts'
import type { Call, Driver } from '../driver.ts'
import { provesAdmissions } from '../generate/governance.ts'
import { call, DAY_MS, enact, hexSignature, keyAt, memberSignature, proposal, VOTERS } from '../generate/network.ts'

const list = <T>(length: number, make: (index: number) => T): T[] => Array.from({ length }, (_, index) => make(index))

const admission = (index: number) => ({
  kind: 'admit',
  organization: `o${index}`,
  name: 'Newcomer',
  roles: ['enroller'],
  admin: { name: 'admin', keyType: 'ed25519', publicKey: keyAt('ed25519', 2_000 + index).key },
})

/** Admits the organizations o0, o1 and so on, with the role `enroller`. */
export async function admit(driver: Driver, count: number): Promise<void> {
  const all = list(count, admission)
  for (let from = 0; from < count; from += 8) await enact(driver, ...all.slice(from, from + 8))
}

const addition = (index: number, more: object = {}) => ({
  kind: 'add',
  organization: `o${index}`,
  consensusKey: keyAt('ed25519', 3_000 + index).key,
  peerId: `new${index}`,
  addresses: [],
  ...more,
})

function ready(driver: Driver, replica: number, index: number, timeMs = driver.timeMs): Call {
  const said = { replica, height: driver.height, timeMs, header: '5e'.repeat(32) }
  const signature = hexSignature(keyAt('ed25519', 3_000 + index), readyStatement(said))
  return call('governance.ready', 'ptb', { ...said, signature })
}

const register = (driver: Driver) => driver.get('governance/register') as { proposals: number; replicas: number }
const vote = (id: number, from: string, approve = true): Call =>
  call('governance.vote', from, { proposal: id, approve })
const BOUNDS = [{ kind: 'bounds' }]

async function deadlines(driver: Driver): Promise<void> {
  const { proposals: id, replicas: replica } = register(driver)
  const expiresMs = driver.timeMs + DAY_MS
  await driver.must(proposal(driver, [addition(0)]), ...list(3, () => proposal(driver, BOUNDS)))
  await driver.tryAround(expiresMs, vote(id, 'ptb'))
  await driver.tryAround(expiresMs, ready(driver, replica, 0, expiresMs - 1))
  await driver.tryAround(
    expiresMs,
    call('governance.propose', 'inmetro', { title: 't', changes: BOUNDS, expiresMs: expiresMs + 9 }),
  )
  const saidMs = driver.timeMs
  for (const ms of [saidMs + 1, saidMs + 60_001]) await driver.tryAround(ms, ready(driver, replica, 0, saidMs + 1))
  await driver.must(ready(driver, replica, 0), vote(id, 'ptb'), vote(id, 'body'))
  await driver.tryAround(saidMs + 60_000, vote(id, 'grid'))
  for (const ms of [0, 90 * DAY_MS]) {
    const endMs = driver.timeMs + 1_000 + ms
    await driver.tryAround(
      endMs - ms,
      call('governance.propose', 'ptb', { title: 't', changes: BOUNDS, expiresMs: endMs }),
    )
  }
}

async function room(driver: Driver): Promise<void> {
  await driver.aside(() =>
    driver.block([...list(17, (i) => proposal(driver, BOUNDS, `o${i}`)), proposal(driver, BOUNDS)]),
  )
  const eight = (from: string, more: object = {}): Call =>
    proposal(
      driver,
      list(8, (i) => addition(i, more)),
      from,
    )
  const one = (from: string): Call => proposal(driver, [addition(0)], from)
  await driver.aside(() => driver.block([eight('o0'), one('o0'), ...list(11, (i) => eight(`o${i + 1}`)), one('o20')]))
  // Escapes double the length of these addresses, so the list of candidates exceeds the limit of a value.
  const addresses = list(2, () => `/${'"'.repeat(127)}`)
  await driver.aside(() => driver.block(list(12, (i) => eight(`o${i}`, { addresses }))))
}

async function conflicts(driver: Driver): Promise<void> {
  const expulsion = { kind: 'expel', organization: 'o0' }
  const late = admission(200)
  const lateAs = (kind: string, more: object = {}) => ({ kind, organization: late.organization, ...more })
  const version = (from: number) => ({
    kind: 'contract',
    contract: 'absent',
    version: '1.0.0',
    code: 'ab'.repeat(32),
    from,
  })
  const proposals = [
    VOTERS.map((_, replica) => ({ kind: 'remove', replica })),
    ...['organization', 'consensusKey', 'peerId'].map((name) => [
      addition(0),
      addition(1, { [name]: (addition(0) as Record<string, unknown>)[name] }),
    ]),
    [{ kind: 'rotate', replica: 9, consensusKey: addition(0).consensusKey }],
    [addition(0), { kind: 'rotate', replica: register(driver).replicas, consensusKey: addition(1).consensusKey }],
    [addition(0), expulsion],
    [expulsion, addition(0)],
    [expulsion, expulsion],
    [late, late],
    [late, { ...late, organization: 'other' }],
    [{ ...late, admin: admission(0).admin }],
    [late, lateAs('roles', { roles: [] }), lateAs('expel')],
    [late, addition(0, { organization: late.organization })],
    ...[0, 1].map((more) => [version(1_000), version(1_000 + more)]),
    ...['{"a', '[]', '{"approvalRequired":1.5}', '{"approvalRequired":1}'].map((values) => [
      { kind: 'parameters', contract: 'pki', values },
    ]),
  ]
  await driver.tryEach(proposals.map((changes) => proposal(driver, changes)))
  for (const bounds of [{ transactionsMax: 2_048 }, { transactionsMax: 512 }, { bytesMax: 2 ** 20 }, { costMax: 9 }]) {
    await driver.aside(() => enact(driver, { kind: 'bounds', ...bounds }))
  }
  await enact(driver, late, lateAs('roles', { roles: [] }), lateAs('expel'))
  const announcement = call('governance.announceKey', 'ptb', {
    consensusKey: 'ab'.repeat(32),
    signature: '0'.repeat(128),
  })
  await driver.block([
    ...[late, lateAs('expel'), addition(0, { organization: late.organization })].map((it) => proposal(driver, [it])),
    { ...announcement, client: 'collector' },
    call('identity.enroll', 'ptb', { ...admission(201).admin, name: 'replica', kind: 'admin' }),
    {
      ...announcement,
      authentication: { mode: 'signed', keyType: 'ed25519', publicKey: admission(201).admin.publicKey },
    },
  ])
  for (let i = 0; i < 8; i++) await enact(driver, ...list(8, (k) => version(1_000 + 8 * i + k)))
  await driver.block([proposal(driver, [version(2_000)])])
}

/** Adds replicas until the view is full. Each vote has a larger quorum. */
async function largestView(driver: Driver): Promise<void> {
  for (let added = 0; added < 96; added += 8) {
    const { proposals: id, replicas } = register(driver)
    const voters = [...VOTERS, ...list(added, (i) => `o${i}`)]
    await driver.must(
      proposal(
        driver,
        list(8, (i) => addition(added + i)),
      ),
      ...list(8, (i) => ready(driver, replicas + i, added + i)),
    )
    if (added < 24) await driver.aside(() => driver.block(voters.map((from) => vote(id, from, false))))
    await driver.block(voters.map((from) => vote(id, from)))
  }
  await driver.block([proposal(driver, [addition(96)])])
  for (const query of ['governance.audit', 'identity.organizations']) await driver.ask(query)
}

/** Admits an admin who proves to hold a key, which a member enrolls before or after the proposal. */
async function possession(driver: Driver): Promise<void> {
  for (const keyType of ['ed25519', 'p256'] as const) {
    const signer = keyAt(keyType, 2_300)
    const key = { keyType, publicKey: signer.compressed }
    const proven = (organization: string, signedFor = organization, by = signer) => ({
      ...{ ...admission(0), organization, admin: { name: 'admin', ...key } },
      possession: memberSignature(by, admissionStatement(signedFor, key.publicKey)),
    })
    const squat = (kind: string): Call => call('identity.enroll', 'lab', { name: 'squatter', kind, ...key })
    const ofSquatter = (method: string, args: object = {}): Call =>
      call(`identity.${method}`, 'lab', { name: 'squatter', ...args })
    await driver.tryEach(
      [
        [proven('late', 'other')],
        [proven('late', 'late', keyAt(keyType, 2_301))],
        [{ ...proven('late'), possession: '0'.repeat(128) }],
        [{ ...proven('late'), possession: memberSignature(signer, admissionStatement('late', key.publicKey), 'high') }],
        [proven('late'), proven('other')],
      ].map((changes) => proposal(driver, changes)),
    )
    const rotation = ofSquatter('rotate', { keyType, publicKey: keyAt(keyType, 2_301).compressed })
    const id = register(driver).proposals
    const votes = VOTERS.slice(0, 3).map((from) => vote(id, from))
    for (const change of [proven('late'), { ...proven('late'), possession: undefined }]) {
      const proposed = proposal(driver, [change])
      for (const calls of [
        [proposed],
        [squat('admin'), proposed],
        [proposed, squat('operator')],
        [proposed, squat('admin'), ofSquatter('retire')],
        [proposed, squat('admin'), rotation],
      ]) {
        await driver.aside(() => driver.block([...calls, ...votes, ofSquatter('retire')]))
      }
    }
    await driver.aside(async () => {
      for (const organization of ['late', 'other']) await enact(driver, proven(organization))
    })
  }
}

export async function governanceScenario(driver: Driver): Promise<void> {
  await admit(driver, 97)
  for (const part of [deadlines, room, conflicts, largestView]) await driver.aside(() => part(driver))
  if (provesAdmissions(driver)) await possession(driver)
}
