import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { toBase64, utf8 } from '../../../../src/base/bytes.ts'
import type { ContractDescription } from '../../../../src/contracts/engine/describe.ts'
import { JOBS } from '../../../../src/contracts/identity/model.ts'
import type { Identity } from '../../../../src/entries/client.ts'
import { contractFileOf } from '../../../../src/node/cluster/built-contracts.ts'
import { adminOf, deployByVotes } from '../../../../src/node/governance/index.ts'
import { packCommands } from '../../../../src/protocol/codec/commands.ts'
import { handWritten } from '../../../support/built-code.ts'
import { eventually } from '../../../support/eventually.ts'
import { caughtUp } from '../../../support/forwarding-observer.ts'
import { post, signedRead } from '../../../support/http.ts'
import type { RealNetwork } from '../../../support/real-network.ts'
import type { RealNode } from '../../../support/real-node.ts'
import { sampleOf } from '../../../support/schema-sample.ts'
import { bearer, clientAt, encoded, enroll, entry, holderOf, type Member, reloadWith, startVoter } from './support.ts'

/**
 * Tries every method and every route that a replica describes, with each kind of credential. Limits only take rights
 * away, so an allowed request must fare like one without limits: roles, kinds and the contract may still refuse it.
 */

const CREDENTIALS: readonly (readonly [string, readonly string[] | undefined, (call: string) => boolean])[] = [
  ['unlimited', undefined, () => true],
  ['star', ['*'], () => true],
  ['empty', [], () => false],
  ...Object.entries(JOBS).map(([job, calls]) => [job, [job], (call: string) => calls.includes(call)] as const),
  ['method', ['logbook.append'], (call) => call === 'logbook.append'],
  ['contract', ['measuring.*'], (call) => call.startsWith('measuring.')],
  ['custom', ['probe.call', 'orders.append'], (call) => ['probe.call', 'orders.append'].includes(call)],
]

const FINAL = 'final'
const LIMITED = 'beyond its limits'

let network: RealNetwork
let voter: RealNode
let observer: RealNode
const members = new Map<string, Member>()
/** Arguments for each `CONTRACT.METHOD`. They must be valid, because a replica checks them before a member's limits. */
const calls = new Map<string, unknown>()

beforeAll(async () => {
  network = await startVoter()
  voter = network.node(0)
  await deployByVotes([adminOf(voter.client())], contractFileOf(handWritten('return "{}"', {}, 10)))
  observer = await network.addObserver()
  await network.admit(observer)
  for (const [name, allow] of CREDENTIALS) members.set(name, await enroll(voter, name, allow))
  const { contracts } = await voter.get<{ contracts: readonly ContractDescription[] }>('/v1/contracts')
  for (const { name: contract, methods } of contracts)
    for (const { name, args } of methods) calls.set(`${contract}.${name}`, await sampleOf(args))
  calls.set('orders.append', packCommands([utf8('one')]))
  await caughtUp(observer.configure({ contracts: voter.config().contracts }), [voter.url])
  const tokens = CREDENTIALS.map(([name, allow]) => entry(name, allow))
  for (const node of [voter, observer]) reloadWith(node, tokens, { reads: 'members', requestsPerSecond: 1_000_000 })
})
afterAll(() => network?.close())

const memberNamed = (name: string): Member => members.get(name) as Member

/** Returns the code of a refusal, or `LIMITED` if it is due to limits rather than roles or kinds. */
const verdictOf = ({ code = '', detail = '' }): string =>
  code === 'identity/not-authorized' && /is read-only|is not allowed to call/.test(detail) ? LIMITED : code

const verdictIn = async (response: Response): Promise<string> =>
  response.ok ? response.arrayBuffer().then(() => FINAL) : verdictOf((await response.json()) as object)

const headersOf = (identity: Identity) => ('client' in identity ? bearer(identity.client) : {})
const encodeAll = (identity: Identity, names: readonly string[]) =>
  Promise.all(names.map((call) => encoded(voter, identity, call, calls.get(call))))

/** Submits calls, and returns their verdicts in order. */
type Way = (node: RealNode, identity: Identity, names: readonly string[]) => Promise<readonly string[]>

const singly: Way = async (node, identity, names) => {
  const send = (bytes: Uint8Array) => post(`${node.url}/v1/transactions`, bytes, headersOf(identity))
  return Promise.all((await encodeAll(identity, names)).map(({ bytes }) => send(bytes).then(verdictIn)))
}

const inBatch: Way = async (node, identity, names) => {
  const transactions = (await encodeAll(identity, names)).map(({ bytes }) => toBase64(bytes))
  const response = await post(
    `${node.url}/v1/transactions/batch`,
    JSON.stringify({ transactions }),
    headersOf(identity),
  )
  const { results } = (await response.json()) as { results: readonly { problem?: object }[] }
  return results.map(({ problem }) => (problem === undefined ? FINAL : verdictOf(problem)))
}

const onChannel: Way = async (node, identity, names) => {
  const channel = await clientAt(node, identity).channel()
  const answers = await Promise.all((await encodeAll(identity, names)).map((it) => channel.submit(it)))
  channel.close()
  return answers.map((it) => (it.kind === 'refused' ? verdictOf(it) : it.kind))
}

const asJson: Way = (node, identity, names) =>
  Promise.all(
    names.map(async (call) => {
      const url = `${node.url}/v1/calls/${call.replace('.', '/')}?validUntil=${Date.now() + 300_000}`
      return verdictIn(
        await post(url, JSON.stringify(calls.get(call)), { ...headersOf(identity), 'idempotency-key': call }),
      )
    }),
  )

/** The routes that submit calls, and how to use them. */
const SUBMISSIONS = {
  '/v1/transactions': singly,
  '/v1/transactions/batch': inBatch,
  '/v1/calls/{contract}/{method}': asJson,
  '/v1/channel': onChannel,
}

/** Returns the verdict on each call. It repeats those for which the replica was busy. */
async function verdictsOf(way: Way, node: RealNode, identity: Identity): Promise<Readonly<Record<string, string>>> {
  const verdicts: Record<string, string> = {}
  let open = [...calls.keys()]
  await eventually(async () => {
    const answers = await way(node, identity, open)
    for (const [i, call] of open.entries()) verdicts[call] = answers[i] as string
    open = open.filter((call) => verdicts[call] === 'replica/busy')
    return open.length === 0
  }, 'the replica takes every call')
  return verdicts
}

/** Compares each credential with the unlimited one. Returns the calls of the latter that became final. */
async function expectLimits(
  way: Way,
  node: RealNode,
  identityOf: (name: string) => Identity,
): Promise<readonly string[]> {
  const usual = Object.entries(await verdictsOf(way, node, identityOf('unlimited')))
  expect(usual.filter(([, verdict]) => verdict === LIMITED)).toEqual([])
  for (const [name, , isAllowed] of CREDENTIALS.slice(1)) {
    const expected = usual.map(([call, verdict]) => [call, isAllowed(call) ? verdict : LIMITED])
    expect(await verdictsOf(way, node, identityOf(name)), name).toEqual(Object.fromEntries(expected))
  }
  return usual.filter(([, verdict]) => verdict === FINAL).map(([call]) => call)
}

describe('every method', () => {
  const SOME = expect.arrayContaining(['logbook.append', 'probe.call', 'pki.anchorRecords'])

  it('is listed, including those of the jobs, of deployed code and of a log', () => {
    const expected = [...Object.values(JOBS).flat(), 'probe.call', 'orders.append']
    expect([...calls.keys()]).toEqual(expect.arrayContaining(expected))
  })

  it.each(Object.entries(SUBMISSIONS))("is held to a token's limits at %s", async (_, way) => {
    expect(await expectLimits(way, voter, (name) => holderOf(voter, name))).toEqual(SOME)
  })

  it.each([
    ['a voter', '/v1/transactions'],
    ['a voter', '/v1/transactions/batch'],
    ['a voter', '/v1/channel'],
    ['an observer', '/v1/transactions/batch'],
    ['an observer', '/v1/channel'],
  ] as const)("is held to a member's limits by %s at %s", async (where, route) => {
    const executed = await expectLimits(SUBMISSIONS[route], where === 'a voter' ? voter : observer, memberNamed)
    expect(executed).toEqual(SOME)
    expect(executed).toContain('orders.append')
  })

  it("is held to a token's limits by an observer, which vouches for no call", async () => {
    expect(await expectLimits(inBatch, observer, (name) => holderOf(observer, name))).toEqual([])
  })
})

describe.each(['a voter', 'an observer'])('every other route of %s', (where) => {
  /** The routes that are a step of a call. All others are reads. */
  const STEPS: Readonly<Record<string, string>> = { '/v1/attestations/{system}/{version}': 'measuring.measureAttested' }

  it.each(['member', 'token'])('serves a limited %s, unless it is a step of a forbidden call', async (kind) => {
    const node = where === 'a voter' ? voter : observer
    const { paths } = await node.get<{ paths: Record<string, object> }>('/openapi.json')
    expect(Object.keys(paths)).toEqual(expect.arrayContaining(Object.keys(STEPS)))
    const values: Readonly<Record<string, string>> = {
      ...{ id: (await voter.append('read me')).transaction, height: '1', key: 'identity%2Fnone' },
      ...{ contract: 'identity', query: 'organizations', log: 'orders', system: 'tank', version: '1.0.0' },
    }
    const ask = async (method: string, route: string, name: string): Promise<string> => {
      const path = route.replaceAll(/{(\w+)}/g, (_, it) => values[it] ?? expect.fail(`no value for ${it}`))
      const headers =
        kind === 'token' ? bearer(name) : await signedRead(network.genesis, memberNamed(name).signer, path)
      const response = await (method === 'post'
        ? post(node.url + path, '{}', headers)
        : fetch(node.url + path, { headers }))
      if (!response.ok) return verdictIn(response)
      await response.body?.cancel()
      return 'served'
    }
    await node.reaches(await network.height())
    for (const [route, operations] of Object.entries(paths).filter(([it]) => !(it in SUBMISSIONS)))
      for (const method of Object.keys(operations)) {
        const verdicts = await Promise.all(CREDENTIALS.map(([name]) => ask(method, route, name)))
        const [usual] = verdicts
        expect([LIMITED, 'api/unauthorized'], route).not.toContain(usual)
        const step = STEPS[route]
        const expected = CREDENTIALS.map(([, , isAllowed]) => (step === undefined || isAllowed(step) ? usual : LIMITED))
        expect(verdicts, route).toEqual(expected)
      }
  })
})
