import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { generate } from 'mqtt-packet'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { DELIVERY_BYTES_MAX, Inbox } from '../../../../src/apps/gateway/inbox.ts'
import { Topics } from '../../../../src/apps/gateway/inputs/topics.ts'
import { eventually } from '../../../support/eventually.ts'
import { Broker } from '../broker.ts'
import { type Caller, World } from '../support.ts'

const world = new World()

interface Start {
  readonly data?: string
  readonly topics?: readonly string[]
  readonly clientId?: string
  readonly pauseMs?: number
}

function start(
  { url }: Broker,
  { data = world.newFolder(), topics = ['meters/#'], ...more }: Start = {},
): Promise<Caller> {
  return world.start({ data, mqtt: { url, topics: new Topics(topics), protocolVersion: 5, pauseMs: 20, ...more } })
}

/** Runs a gateway until it is healthy. @returns its warnings */
async function visit(broker: Broker, options: Start = {}): Promise<object> {
  const gateway = await start(broker, options)
  await gateway.healthy()
  const { warnings } = await gateway.health()
  await gateway.stop()
  return warnings
}

/** Returns a data folder as 0.2.0 leaves it: with a random client id, and without a note of its session. */
async function releasedFolder(): Promise<{ data: string; id: string }> {
  const data = world.newFolder()
  await (await world.start({ data })).stop()
  const path = join(data, 'gateway.json')
  const { format, network, id } = JSON.parse(readFileSync(path, 'utf8'))
  writeFileSync(path, JSON.stringify({ format, network, id }))
  return { data, id }
}

it('a message with QoS 0 causes one warning in the log, the health report and the metrics', async () => {
  const broker = await Broker.start()
  const gateway = await start(broker)
  await gateway.healthy()
  broker.publish('meters/a', 'first')
  await eventually(() => broker.acknowledged.length === 1, 'the acknowledgement')
  expect((await gateway.health()).warnings).toEqual({})
  for (const topic of ['meters/a', 'meters/b']) broker.publish(topic, 'lossy', 2, 0)
  broker.publish('meters/a', 'last', 3)
  await eventually(() => broker.acknowledged.length === 2, 'the last acknowledgement')
  expect(await gateway.warning('qos-0')).toContain('QoS 1')
  expect(gateway.log.filter(({ warning }) => warning === 'qos-0')).toHaveLength(1)
})

it("the broker's password does not follow a reference to another server", async () => {
  const [broker, stranger] = [await Broker.start(), await Broker.start()]
  const mqtt = { url: broker.url, topics: new Topics(['#']), protocolVersion: 5, pauseMs: 20 } as const
  await (await world.start({ mqtt: { ...mqtt, username: 'gateway', password: 'secret' } })).healthy()
  const properties = { serverReference: new URL(stranger.url).host }
  const moved = generate({ cmd: 'disconnect', reasonCode: 0x9d, properties }, { protocolVersion: 5 })
  for (const socket of broker.connections.values()) socket.end(moved)
  await eventually(() => broker.passwords.length + stranger.passwords.length === 2, 'the next connection')
  expect([broker.passwords, stranger.passwords]).toEqual([['secret', 'secret'], []])
})

describe('the MQTT broker session', () => {
  it('is reported as lost if the broker drops it, whether or not the gateway was running at the time', async () => {
    const [broker, data] = [await Broker.start(), world.newFolder()]
    expect([await visit(broker, { data }), await visit(broker, { data })]).toEqual([{}, {}])
    broker.sessions.clear()
    expect(await visit(broker, { data })).toEqual({ 'session-lost': expect.stringContaining('lost the session') })
    const gateway = await start(broker, { data })
    await gateway.healthy()
    broker.sessions.clear()
    for (const socket of broker.connections.values()) socket.destroy()
    await gateway.warning('session-lost')
    await eventually(() => broker.filters.length === 1, 'the new subscription')
    const released = await releasedFolder()
    expect(await visit(broker, released)).toHaveProperty('session-lost')
  })

  it('causes a warning if the broker shortens its lifetime', async () => {
    const broker = await Broker.start()
    broker.properties = { sessionExpiryInterval: 60 }
    expect(await (await start(broker)).warning('session-expires')).toContain('60 s')
  })

  it('retries a refused subscription, and keeps its old topics until the retry succeeds', async () => {
    const [broker, data] = [await Broker.start(), world.newFolder()]
    await visit(broker, { data, topics: ['old/#', 'both'] })
    broker.grants.push(1, 0, ...Array<number>(100_000).fill(0x97))
    const refused = await start(broker, { data, topics: ['both', 'new/#'] })
    await eventually(async () => /new\/#.*Quota/.test((await refused.health()).problems.mqtt ?? ''), 'the refusal')
    expect(broker.filters).toContain('old/#')
    broker.grants.length = 0
    await refused.healthy()
    expect(broker.filters).toEqual(['both', 'new/#'])
  })

  it('keeps subscriptions that release 0.2.0 left behind, and warns about their messages until the operator removes those subscriptions', async () => {
    const [broker, { data, id }] = [await Broker.start(), await releasedFolder()]
    broker.sessions.set(id, new Set(['site/+/records']))
    const gateway = await start(broker, { data })
    await gateway.healthy()
    expect((await gateway.health()).warnings).toEqual({})
    for (const site of [7, 8]) broker.publish(`site/${site}/records`, `not wanted ${site}`, site)
    await eventually(async () => (await gateway.aside()).length === 2, 'both messages')
    expect(await gateway.warning('old-topic')).toMatch(/site\/7\/records.*--topic/)
    expect(gateway.log.filter(({ warning }) => warning === 'old-topic')).toHaveLength(1)
    await gateway.healthy()
    await gateway.stop()
    expect(broker.unsubscribed).toEqual([])
    await visit(broker, { data, topics: ['meters/#', 'site/+/records'] })
    expect(await visit(broker, { data })).toEqual({})
    expect(broker.sessions).toEqual(new Map([[id, new Set(['meters/#'])]]))
  })
})

describe('a PUBACK', () => {
  it('is not sent for a message that arrived before a reconnect, because its packet id may now refer to a different message', async () => {
    const broker = await Broker.start()
    const gateway = await start(broker)
    await gateway.healthy()
    let sync = (): void => undefined
    const accept = vi.spyOn(Inbox.prototype, 'accept').mockReturnValueOnce(new Promise((resolve) => (sync = resolve)))
    onTestFinished(() => accept.mockRestore())
    broker.publish('meters/a', 'first', 1)
    await eventually(() => accept.mock.calls.length === 1, 'the first message')
    for (const socket of broker.connections.values()) socket.destroy()
    await eventually(() => gateway.log.some(({ resumed }) => resumed === true), 'the second connection')
    sync()
    broker.publish('meters/a', 'second', 2)
    await eventually(() => broker.acknowledged.includes(2), 'the PUBACK')
    expect(broker.acknowledged).toEqual([2])
  })

  it('frees buffer space, so that a session can receive more data in total than the buffer holds', async () => {
    const broker = await Broker.start()
    await (await start(broker)).healthy()
    const ids = [1, 2, 3, 4, 5, 6]
    for (const id of ids) broker.publish('meters/a', 'x'.repeat(DELIVERY_BYTES_MAX + 1), id)
    await eventually(() => broker.acknowledged.length === ids.length, 'all PUBACKs')
    expect(broker.acknowledged).toEqual(ids)
  })
})

describe('an UNSUBSCRIBE', () => {
  const SHARED = '$share/all/meters/#'

  /** Runs a gateway until it has taken a message, and the broker has seen what it sent before its stop. */
  async function take(broker: Broker, options: Start, topic = 'meters/1'): Promise<void> {
    const gateway = await start(broker, options)
    await gateway.healthy()
    const before = (await gateway.aside()).length
    broker.publish(topic, `message ${before}`)
    await eventually(async () => (await gateway.aside()).length > before, 'the message')
    await gateway.stop()
  }

  it('is not sent if the topics have not changed, even after a restart', async () => {
    const broker = await Broker.start()
    const options = { data: world.newFolder(), topics: [SHARED], clientId: 'one' }
    await take(broker, options)
    await take(broker, options)
    expect([broker.unsubscribed, broker.filters]).toEqual([[], [SHARED]])
  })

  it("is sent for each of the gateway's former topic filters, even while matching messages still arrive", async () => {
    const [broker, data] = [await Broker.start(), world.newFolder()]
    const old = Array.from({ length: 9 }, (_, i) => `old/${i}/#`)
    await visit(broker, { data, topics: old })
    await take(broker, { data }, 'old/1/records')
    expect([broker.unsubscribed, broker.filters]).toEqual([old.map((it) => [it]), ['meters/#']])
  })

  it.each([
    ['meters/#', SHARED],
    [SHARED, 'meters/#'],
    ['$share/other/meters/#', SHARED],
  ])(
    'for the old filter %s leaves the new subscription to %s in place, even if the broker ignores the $share prefix',
    async (old, wanted) => {
      const [broker, data] = [await Broker.start(), world.newFolder()]
      broker.ignoresPrefix = true
      await visit(broker, { data, topics: [old] })
      await take(broker, { data, topics: [wanted] })
      expect(broker.filters).toEqual([wanted])
    },
  )

  it('is not sent for subscriptions that the gateway inherited from an existing session', async () => {
    const broker = await Broker.start()
    broker.sessions.set('one', new Set(['meters/#', '+/+/+']))
    const options = { data: world.newFolder(), topics: [SHARED], clientId: 'one' }
    expect(await visit(broker, options)).toEqual({ 'old-topic': expect.stringMatching(/such as meters\/#.*--topic/) })
    await take(broker, options, 'meters/1/records')
    expect(await visit(broker, options)).toEqual({})
    expect([broker.unsubscribed, broker.filters]).toEqual([[], ['meters/#', '+/+/+', SHARED]])
  })

  it.each(['reason code', 'disconnect'] as const)(
    'that fails with a %s causes a warning, is retried after a restart, and does not block the UNSUBSCRIBE for the next topic',
    async (refusal) => {
      const [broker, data] = [await Broker.start(), world.newFolder()]
      await visit(broker, { data, topics: ['refused/#', 'old/#'] })
      broker.forbidden.set('refused/#', refusal)
      expect(await visit(broker, { data })).toEqual({ 'old-topic': expect.stringContaining('to refused/# (') })
      expect(broker.unsubscribed).toEqual([['refused/#'], ['old/#']])
      broker.forbidden.clear()
      expect(await visit(broker, { data })).toEqual({})
      expect(broker.filters).toEqual(['meters/#'])
    },
  )
})

describe('the MQTT client id', () => {
  it('is derived from the initial topics, and stays the same if the topics change later', async () => {
    const [broker, data] = [await Broker.start(), world.newFolder()]
    await visit(broker, { topics: ['a', 'b'] })
    await visit(broker, { data, topics: ['b', 'a'] })
    await visit(broker, { data, topics: ['c'] })
    expect([broker.sessions.size, broker.filters]).toEqual([1, ['c']])
    await visit(broker, { topics: ['d'] })
    expect(broker.sessions.size).toBe(2)
    expect(await visit(broker, { data, clientId: 'other' })).toEqual({
      'client-id': expect.stringContaining(`session ${[...broker.sessions.keys()][0]}`),
    })
  })

  describe.each([true, false])('(disconnect reason sent: %s)', (givesReason) => {
    it('is reported as the cause of the disconnects if two gateways share it', async () => {
      const broker = Object.assign(await Broker.start(), { givesReason })
      const pair = [await start(broker, { clientId: 'twin' }), await start(broker, { clientId: 'twin' })]
      const cause = /another client with the client id twin/
      for (const gateway of pair) {
        await eventually(async () => cause.test((await gateway.health()).problems.mqtt ?? ''), 'the cause')
        expect(JSON.stringify(gateway.log)).toMatch(cause)
      }
      await pair[0]?.stop()
      await pair[1]?.healthy()
    })

    it('differs between new gateways that run side by side with the same options, even after a restart', async () => {
      const broker = Object.assign(await Broker.start(), { givesReason })
      const options = [0, 1].map(() => ({ data: world.newFolder(), topics: ['$share/all/meters/#'] }))
      const pair = await Promise.all(options.map((it) => start(broker, it)))
      await eventually(() => broker.filters.length === 2, 'two sessions')
      await Promise.all(pair.map((it) => it.stop()))
      broker.connections.clear()
      for (const it of options) expect(await visit(broker, it)).toEqual({})
      expect([broker.sessions.size, broker.connections.size]).toEqual([2, 2])
    })
  })
})
