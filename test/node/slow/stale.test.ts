import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { BlockReader } from '../../../src/apps/operations/block-reader.ts'
import { StampFolder } from '../../../src/apps/timestamp/folder.ts'
import { healthOf } from '../../../src/apps/timestamp/metrics.ts'
import { Stamper } from '../../../src/apps/timestamp/stamper.ts'
import { nativeSuite } from '../../../src/base/crypto/native.ts'
import { machineClock } from '../../../src/client/transport/environment.ts'
import { EtalonClient } from '../../../src/entries/client.ts'
import { decodeFrame } from '../../../src/protocol/codec/frame.ts'
import { inProcess } from '../../cli/support.ts'
import { type InProcessNetwork, silent, until } from '../../support/in-process.ts'
import { isLevel, observedNetwork, VOTERS } from '../../support/observed-network.ts'
import { testRecovery } from '../../support/recovery.ts'

const OBSERVER = 4
const CUT_OFF = 'it is cut off from 4 of 4 voters, or they are down'
let network: InProcessNetwork

const stale = (id: number) => network.get(id).replica.status().stale
const staleCode = (id: number) => network.get(id).replica.status().staleCode
const behind = (reason = CUT_OFF) => ({ code: 'read/behind', message: expect.stringContaining(reason) })

function cutOff(id: number, from: readonly number[]) {
  for (const other of from) network.network.disconnect(id, other)
}

/** Keeps a replica from fetching blocks, and returns a function that ends this. */
function holdBack(id: number) {
  const { transport } = network.get(id)
  const send = transport.send.bind(transport)
  transport.send = (to, traffic, frame) =>
    decodeFrame(nativeSuite.sha256, frame)?.kind === 'fetch' || send(to, traffic, frame)
  return () => Object.assign(transport, { send })
}

/** Returns a clock that skips a client's pauses, but not its timeouts. */
function hastyClock() {
  let skippedMs = 0
  return {
    ...machineClock,
    monotonicMs: () => performance.now() + skippedMs,
    after(afterMs: number, callback: () => void) {
      if (afterMs > 1_000) return machineClock.after(afterMs, callback)
      skippedMs += afterMs
      return machineClock.after(0, callback)
    },
  }
}

describe('a replica', () => {
  afterEach(() => network.close())

  it('reports itself as stale and logs a warning once a quorum of voters is unreachable', async () => {
    network = await observedNetwork()
    const warnings: string[] = []
    await network.stop(3)
    await network.start(3, { warn: (_, text) => void warnings.push(text) })
    await isLevel(network, 3)
    cutOff(3, [1, 2])
    // Replica 0 relays only one of the two.
    const counts = ({ relayed = [], silent, voting }) => [voting, relayed.length, silent.length].join()
    await until(() => counts(network.get(3).replica.network()) === '3,1,1', 'it misses two voters')
    expect(stale(3)).toBeUndefined()
    cutOff(3, [0])
    await until(() => warnings.includes('this replica may be behind the network'), 'it warns')
    expect([stale(3), stale(0)]).toEqual(['it is cut off from 3 of 4 voters, or they are down', undefined])
    expect([staleCode(3), staleCode(0)]).toEqual(['cut-off', undefined])
    network.network.reconnect(3, 0)
    await until(() => stale(3) === undefined, 'it hears a voter again')
  })

  it('reports itself as stale while it is catching up', async () => {
    network = await observedNetwork()
    const release = holdBack(OBSERVER)
    await network.append(0, 'not fetched')
    await until(() => stale(OBSERVER) === 'it is catching up', 'the lag is noticed')
    expect(staleCode(OBSERVER)).toBe('catching-up')
    release()
    await until(() => stale(OBSERVER) === undefined, 'it has caught up')
  })

  it('is not ready until it has executed the blocks that precede a recovery', async () => {
    network = await observedNetwork()
    holdBack(OBSERVER)
    await network.append(0, 'below the base')
    await network.written(VOTERS)
    const { replica, ledger } = network.get(0)
    const { networkId, views } = replica.context
    const keys = new Map(VOTERS.map((id) => [id, network.keys(id).forRecovery()]))
    const link = await testRecovery({ networkId, ledger, old: views.current.view, keys, signers: VOTERS })
    await Promise.all([...VOTERS, OBSERVER].map((id) => network.stop(id)))
    for (const id of [...VOTERS, OBSERVER]) {
      const stopped = await network.openLedger(id)
      await stopped.recover(link)
      await stopped.close()
    }
    await network.start(OBSERVER, { observer: {} })
    const release = holdBack(OBSERVER)
    await Promise.all(VOTERS.map((id) => network.start(id)))
    await until(() => network.get(OBSERVER).replica.network().voting === 4, 'it hears the voters')
    const url = await network.serve(OBSERVER)
    expect(await (await fetch(`${url}/v1/ready`)).json()).toEqual({
      ready: false,
      reason: 'This observer is catching up.',
    })
    expect(stale(OBSERVER)).toBe('it is still executing the blocks before a recovery')
    expect(staleCode(OBSERVER)).toBe('recovering')
    release()
    await expect.poll(async () => (await fetch(`${url}/v1/ready`)).status, { timeout: 200_000 }).toBe(200)
  })
})

describe('when an observer is cut off from the voters,', () => {
  const KEY = 'identity/organizations/org0'
  let url = ''
  let voter = ''
  let oldTip = 0
  let newTip = 0

  beforeAll(async () => {
    network = await observedNetwork()
    cutOff(OBSERVER, VOTERS)
    await until(() => stale(OBSERVER) === CUT_OFF, 'the observer notices')
    await network.append(0, 'not for the observer')
    oldTip = await network.written([OBSERVER])
    newTip = await network.written(VOTERS)
    url = await network.serve(OBSERVER)
    voter = await network.serve(0)
    writeFileSync(join(network.folder, 'genesis.json'), JSON.stringify(network.genesis))
  })
  afterAll(() => network.close())

  function clientOf(urls: readonly string[], more = {}) {
    const warnings: Error[] = []
    const onStale = (warning: Error) => void warnings.push(warning)
    const options = { genesis: network.genesis, identity: network.identity(0), suite: nativeSuite, timeoutMs: 200_000 }
    return { client: new EtalonClient({ ...options, urls, clock: hastyClock(), onStale, ...more }), warnings }
  }

  const etalon = (...args: readonly string[]) =>
    inProcess(...args, '--url', url, '--genesis', join(network.folder, 'genesis.json'))

  it('the API marks as stale only the responses that newer blocks could change', async () => {
    const mark = async (path: string) => (await fetch(url + path)).headers.get('etalon-stale')
    for (const path of [`/v1/state/${KEY}`, '/v1/blocks/latest', `/v1/blocks/${newTip}`, '/v1/entries?prefix=i'])
      expect(await mark(path), path).toBe(CUT_OFF)
    for (const path of ['/v1/blocks/1', '/v1/genesis', '/nowhere']) expect(await mark(path), path).toBeNull()
    expect(await (await fetch(`${url}/v1/health`)).json()).toMatchObject({ healthy: false, stale: CUT_OFF })
    expect(await (await fetch(`${url}/metrics`)).text()).toMatch(/^etalon_stale 1$/m)
  })

  it("a client does not mistake the observer's height for the network's height, and reads stale state only if told to", async () => {
    const { client, warnings } = clientOf([url])
    await expect(client.height()).rejects.toMatchObject(behind())
    await expect(client.state(KEY)).rejects.toMatchObject(behind())
    expect(await client.state(KEY, { rejectStale: false })).toMatchObject({ height: oldTip })
    expect(await client.block(1)).toMatchObject({ height: 1 })
    expect(warnings).toMatchObject([behind()])
    await expect(client.receipt('0'.repeat(64))).rejects.toMatchObject({ ...behind(), code: 'transaction/unknown' })
  })

  it('a client prefers an up-to-date replica', async () => {
    const { client, warnings } = clientOf([url, voter])
    expect(await client.height()).toBeGreaterThanOrEqual(newTip)
    expect((await client.state(KEY)).height).toBeGreaterThanOrEqual(newTip)
    expect(warnings).toEqual([])
  })

  it('a client still gets the height if the replica with the newest block falsely reports itself as stale', async () => {
    const swapped = async (address: string, init: RequestInit) => {
      const response = await fetch(address, init)
      if (!address.endsWith('/v1/status')) return response
      const { finalized } = await response.json()
      return Response.json({ finalized, stale: address.startsWith(voter) ? 'it lies' : undefined })
    }
    expect(await clientOf([url, voter], { fetch: swapped }).client.height()).toBeGreaterThanOrEqual(newTip)
  })

  it("a client's timeout error says that the observer may be behind, not that the network is stalled", async () => {
    const timingOut = (address: string, init: RequestInit) =>
      init.method === 'POST' ? Promise.reject(new Error('timeout')) : fetch(address, init)
    const { client } = clientOf([url], { fetch: timingOut })
    await expect(client.submit('logbook', 'append', { category: 'c', subject: 's', payload: 'p' })).rejects.toThrow(
      `${url} may be behind the network: ${CUT_OFF}. Transaction`,
    )
  })

  it('the time-stamp service saves the blocks that are available, and reports itself as unhealthy', async () => {
    const trust = () => ({ anchors: [], revocationLists: [] })
    const folder = new StampFolder(join(network.folder, 'stamps'), network.genesis)
    const stamper = new Stamper({ authorities: [], trust, everyMs: 1_000, renewBeforeMs: 0 }, folder, silent)
    await stamper.pass(new BlockReader(network.genesis, [url], { clock: hastyClock() }), true)
    expect(stamper.kept.height).toBe(oldTip)
    expect(healthOf(stamper)).toMatchObject({ healthy: false, failures: [expect.stringContaining(CUT_OFF)] })
  })

  it('a client that follows blocks gets an onOutage callback, and an export fails after writing the available blocks', async () => {
    const stop = new AbortController()
    const onOutage = (error: unknown) => stop.abort(error)
    const blocks = clientOf([url]).client.blocks({ from: oldTip + 1, wait: true, onOutage, signal: stop.signal })
    const out = join(network.folder, 'export')
    const [, exported] = await Promise.all([blocks.next(), etalon('export', '--out', out)])
    expect(stop.signal.reason).toMatchObject(behind())
    expect(exported).toMatchObject({ exit: 1, stderr: expect.stringContaining(CUT_OFF) })
    expect(readFileSync(out, 'utf8').trim().split('\n')).toHaveLength(oldTip)
  })

  it.each([[['state', KEY]], [['query', 'identity', 'organization', '{"id":"org0"}']], [['org', 'list']]])(
    'etalon %j fails, and with --allow-stale warns once that the replica may be behind',
    async (args) => {
      const refusal = { exit: 1, stdout: '', stderr: expect.stringMatching(/^error read\/behind.*\n.*--allow-stale/) }
      expect(await etalon(...args)).toMatchObject(refusal)
      const { exit, stderr } = await etalon(...args, '--allow-stale')
      expect([exit, stderr.split(`warning: ${url} may be behind the network`).length]).toEqual([0, 2])
    },
  )
})

describe('when only one of four voters is running,', () => {
  const ALONE = 'it is cut off from 3 of 4 voters, or they are down'
  let url = ''
  let tip = 0

  beforeAll(async () => {
    network = await observedNetwork()
    await network.settled(VOTERS)
    for (const id of [1, 2, 3, OBSERVER]) await network.stop(id)
    await until(() => stale(0) === ALONE, 'it notices')
    tip = await network.written([0])
    url = await network.serve(0)
    writeFileSync(join(network.folder, 'genesis.json'), JSON.stringify(network.genesis))
  })
  afterAll(() => network.close())

  const clientOf = (more = {}) =>
    new EtalonClient({ genesis: network.genesis, urls: [url], clock: hastyClock(), timeoutMs: 200_000, ...more })

  it('a client without rejectStale reads all blocks up to client.height(), and gets a staleness warning', async () => {
    const warnings: Error[] = []
    const client = clientOf({
      suite: nativeSuite,
      rejectStale: false,
      onStale: (warning: Error) => void warnings.push(warning),
    })
    const heights: number[] = []
    for await (const { height } of client.blocks({ from: 1, to: await client.height() })) heights.push(height)
    expect(heights).toHaveLength(tip)
    expect(warnings).toMatchObject([behind(ALONE)])
    await expect(client.height({ rejectStale: true })).rejects.toMatchObject(behind(ALONE))
  })

  it('it sends the reason both as a code and as a sentence', async () => {
    for (const path of ['status', 'health'])
      expect(await (await fetch(`${url}/v1/${path}`)).json()).toMatchObject({ stale: ALONE, staleCode: 'cut-off' })
    for (const path of ['blocks/latest', `blocks/${tip + 1}`]) {
      const { headers } = await fetch(`${url}/v1/${path}`)
      expect([headers.get('etalon-stale'), headers.get('etalon-stale-code')]).toEqual([ALONE, 'cut-off'])
    }
  })

  it('an export and a list of events fail at their open end', async () => {
    const source = ['--url', url, '--genesis', join(network.folder, 'genesis.json')]
    const failure = { exit: 1, stderr: expect.stringContaining('error read/behind') }
    for (const words of [['export', '--out', join(network.folder, 'cut')], ['events']])
      expect(await inProcess(...words, ...source)).toMatchObject(failure)
  })

  it('exports succeed with --allow-stale, and warn', async () => {
    const source = ['--url', url, '--genesis', join(network.folder, 'genesis.json')]
    for (const format of [[], ['--format', 'csv']]) {
      const exported = await inProcess(
        'export',
        '--out',
        join(network.folder, `out-${format.length}`),
        '--allow-stale',
        ...format,
        ...source,
      )
      expect(exported).toMatchObject({ exit: 0, stderr: expect.stringContaining(`warning: ${url} may be behind`) })
    }
  })

  it('client.height() fails once the voter learns that it is missing final blocks', async () => {
    const { views } = network.get(0).replica.context
    views.learn({ ...views.newest, id: views.newest.id + 1 })
    await expect(clientOf().height()).rejects.toMatchObject(behind('it lacks final blocks'))
    expect(staleCode(0)).toBe('cut-off-and-behind')
  })
})
