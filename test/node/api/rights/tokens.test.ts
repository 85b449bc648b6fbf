import { setTimeout } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { tokenFindings } from '../../../../src/node/checkup/token-checkup.ts'
import { readConfig } from '../../../../src/node/config/config.ts'
import { expectProblem, post, signedRead } from '../../../support/http.ts'
import type { RealNode } from '../../../support/real-node.ts'
import { bearer, clientAt, encoded, enroll, entry, holderOf, NOTE, reloadWith, startVoter } from './support.ts'

const REFUSED = 'identity/not-authorized'
let node: RealNode

beforeAll(async () => {
  node = (await startVoter()).node(0)
})
afterAll(() => node?.network.close())

const append = (headers: Record<string, string>, query = '') =>
  post(`${node.url}/v1/calls/logbook/append${query}`, JSON.stringify(NOTE), headers)

describe('a limited token', () => {
  it('is refused with its name and the call, even if it does not wait', async () => {
    reloadWith(node, [entry('monitor', ['reader']), entry('station', ['gateway'])])
    expect(await expectProblem(await append(bearer('monitor'), '?wait=accepted'), 403, REFUSED)).toMatchObject({
      detail: 'the token monitor is read-only, and cannot call logbook.append',
    })
    expect(await expectProblem(await append(bearer('station')), 403, REFUSED)).toMatchObject({
      detail: 'the token station is not allowed to call logbook.append',
    })
  })

  it.each([1, -1])('gets no rights from another token with its name (order %i)', async (step) => {
    const entries = [entry('narrow', [], 'billing'), entry('wide', undefined, 'billing')]
    reloadWith(node, step === 1 ? entries : entries.toReversed())
    expect([(await append(bearer('narrow'))).status, (await append(bearer('wide'))).status]).toEqual([403, 200])
  })

  it("cannot submit in another token's name", async () => {
    reloadWith(node, [entry('narrow', []), entry('wide')])
    const { bytes } = await encoded(node, holderOf(node, 'wide'), 'logbook.append', NOTE)
    await expectProblem(await post(`${node.url}/v1/transactions`, bytes, bearer('narrow')), 401, 'api/unauthorized')
  })

  it('delivers a signed call, which has the rights of its key', async () => {
    reloadWith(node, [entry('narrow', []), entry('wide')])
    const deliver = async (name: string, allow: readonly string[], token: string) => {
      const { bytes } = await encoded(node, await enroll(node, name, allow), 'logbook.append', NOTE)
      return (await post(`${node.url}/v1/transactions`, bytes, bearer(token))).status
    }
    expect([await deliver('writer', ['*'], 'narrow'), await deliver('viewer', [], 'wide')]).toEqual([200, 403])
  })

  it('follows each reload on a channel that is already open', async () => {
    reloadWith(node, [entry('line')])
    const holder = holderOf(node, 'line')
    const channel = await clientAt(node, holder).channel()
    const submitUnder = async (entries: readonly object[]) => {
      reloadWith(node, entries)
      return channel.submit(await encoded(node, holder, 'logbook.append', NOTE))
    }
    expect(await submitUnder([entry('line', []), entry('other', undefined, 'line')])).toMatchObject({ code: REFUSED })
    expect(await submitUnder([entry('line', ['logbook.*'])])).toMatchObject({ kind: 'final' })
    expect(await submitUnder([entry('other', undefined, 'line')])).toEqual({ kind: 'lost' })
  })

  it('gets the receipt when it repeats a call from before its limits', async () => {
    reloadWith(node, [entry('retrying')])
    const query = `?validUntil=${Date.now() + 300_000}`
    const keyed = (key: string) => append({ ...bearer('retrying'), 'idempotency-key': key }, query)
    const { bytes } = await encoded(node, holderOf(node, 'retrying'), 'logbook.append', NOTE)
    const raw = () => post(`${node.url}/v1/transactions`, bytes, bearer('retrying'))
    const receipts = [await (await keyed('first')).text(), await (await raw()).text()]
    reloadWith(node, [entry('retrying', [])])
    expect([await (await keyed('first')).text(), await (await raw()).text()]).toEqual(receipts)
    await expectProblem(await keyed('second'), 403, REFUSED)
  })

  it('is told about its limits when a keyed call has expired, so that it stops retrying', async () => {
    reloadWith(node, [entry('late', [])])
    const response = await append({ ...bearer('late'), 'idempotency-key': 'k' }, `?validUntil=${Date.now() - 1}`)
    await expectProblem(response, 403, REFUSED)
  })

  it('cannot have a valid call ordered by asking to settle it', async () => {
    reloadWith(node, [entry('narrow', [])])
    const { bytes } = await encoded(node, holderOf(node, 'narrow'), 'logbook.append', NOTE)
    await expectProblem(await post(`${node.url}/v1/transactions?settle=true`, bytes, bearer('narrow')), 403, REFUSED)
  })
})

describe('a read-only credential', () => {
  it.each(['token', 'member'])('of a %s settles an outcome on an idle network, and reads', async (kind) => {
    reloadWith(node, [entry('narrow', [])], { reads: 'members' })
    const identity = kind === 'token' ? holderOf(node, 'narrow') : await enroll(node, 'settler', [])
    const client = clientAt(node, identity)
    const transaction = await encoded(node, identity, 'logbook.append', NOTE, 200)
    await setTimeout(400)
    expect(await client.outcome(transaction)).toBeUndefined()
    expect(await client.query('identity', 'organizations', {})).not.toEqual([])
    reloadWith(node, [], { reads: 'open' })
  })

  it('of a member cannot have the replica vouch for it by signing the request', async () => {
    const { signer } = await enroll(node, 'anna', [])
    reloadWith(node, [entry('anna')])
    const signed = (path: string) => signedRead(node.network.genesis, signer, path)
    await expectProblem(await append(await signed('/v1/calls/logbook/append')), 401, 'api/unauthorized')
    const { bytes } = await encoded(node, holderOf(node, 'anna'), 'logbook.append', NOTE)
    for (const headers of [{}, await signed('/v1/transactions')])
      await expectProblem(await post(`${node.url}/v1/transactions`, bytes, headers), 401, 'api/unauthorized')
  })
})

describe('the config', () => {
  it.each([
    [[entry('a', ['pki.*', 'readr'])], '/clients/0/allow/1: must be reader, gateway, inspector, CONTRACT.METHOD'],
    [[entry('a', ['pki'])], '/clients/0/allow/0'],
    [[{ ...entry('a'), allow: 'reader' }], '/clients/0/allow'],
    [[{ ...entry('a'), allow: null }], '/clients/0/allow'],
    [[entry('a', Array(65).fill('*'))], '/clients/0/allow'],
    [[entry('a', []), entry('a', undefined, 'b')], '/clients/1/tokenHash: /clients/0 has the same token'],
    [[entry('a'), entry('a', [], 'b')], '/clients/1/tokenHash: /clients/0 has the same token'],
  ])('rejects unclear limits (%#)', (clients, message) => {
    expect(() => readConfig(node.configure({ clients }).configPath)).toThrow(message)
  })

  it('may list a token without limits twice', () => {
    const clients = [entry('a'), entry('a', undefined, 'b')]
    expect(readConfig(node.configure({ clients }).configPath).clients).toHaveLength(2)
  })

  it("shows each token's rights in doctor, up to a limit", () => {
    const many = Array.from({ length: 100 }, (_, i) => entry(`reader-${i}`, []))
    const clients = [entry('a'), entry('b', ['gateway']), entry('c', ['logbook.append']), ...many, entry('z')]
    const texts = tokenFindings({ clients }).map(({ text }) => text)
    expect(texts.slice(0, 4)).toEqual([
      'a: every call',
      'b: the calls of a gateway',
      'c: logbook.append',
      'reader-0: read-only',
    ])
    expect(texts.slice(100)).toEqual([expect.stringMatching(/^and 4 more, 1 of them without limits/)])
  })
})
