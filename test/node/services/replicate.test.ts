import { setImmediate } from 'node:timers/promises'
import { afterEach, beforeEach, describe, expect, expectTypeOf, it, vi } from 'vitest'
import { defineContract, defineLog } from '../../../src/contracts/index.ts'
import { OutcomeUnknownError } from '../../../src/entries/client.ts'
import type { LogBlock } from '../../../src/index.ts'
import { BUFFERED_BYTES_MAX } from '../../../src/node/services/log-reader.ts'
import { replicate } from '../../../src/node/services/replicate.ts'
import { COMMAND_BYTES_MAX, PACKED_COMMANDS_MAX } from '../../../src/protocol/codec/commands.ts'
import { Submissions } from '../../../src/replica/intake/submissions.ts'
import { PATIENT, testSigner, until } from '../../support/in-process.ts'
import { invoices, Journal, orders, PATIENTLY, ServiceNetwork } from '../../support/replicated.ts'

let network: ServiceNetwork
beforeEach(async () => {
  network = await new ServiceNetwork(1, PATIENT).embed(0)
})
afterEach(async () => {
  vi.restoreAllMocks()
  await network.close()
})

const codeOf = (promise: Promise<unknown>) => promise.catch((error) => error.code)
const transactions = () => network.get(0).counters.get('transactions')
const makeBusy = () => vi.spyOn(Submissions.prototype, 'room', 'get').mockReturnValue(0)

/** Starts a service whose `apply` waits until it is released. */
function openSlow() {
  const journal = new Journal()
  const [entered, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  let running = 0
  const apply = async (block: LogBlock) => {
    expect(++running).toBe(1)
    entered.resolve()
    await released.promise
    running -= 1
    return journal.apply(block)
  }
  return { ...network.open(0, journal, { apply }), entered: entered.promise, release: released.resolve }
}

describe('commands', () => {
  it('share transactions, keep their order, and are copied when they are submitted', async () => {
    const { submit, journal } = network.open(0)
    const texts = ['', 'same', 'same', 'x'.repeat(COMMAND_BYTES_MAX), ...Array(PACKED_COMMANDS_MAX + 1).fill('y')]
    const replies = texts.map((text) => {
      const bytes = Buffer.from(text)
      const reply = submit(bytes)
      bytes.fill(1)
      return reply
    })
    expect(await Promise.all(replies)).toEqual(texts)
    expect(journal.texts).toEqual(texts)
    expect(transactions()).toBe(4)
    expect(await codeOf(submit(new Uint8Array(COMMAND_BYTES_MAX + 1)))).toBe('transaction/too-large')
  })

  it('reach every service of their log, and no other, once their block is written', async () => {
    const written = Promise.withResolvers<void>()
    const { ledger } = network.get(0)
    const append = ledger.append.bind(ledger)
    vi.spyOn(ledger, 'append').mockImplementation((run) => written.promise.then(() => append(run)))
    const services = [network.open(0), network.open(0), network.open(0, undefined, {}, invoices)]
    const replies = Promise.all(services.map(({ send }, i) => codeOf(send(`from ${i}`))))
    await until(() => network.get(0).replica.finalHeight > 0, 'a block is final')
    await setImmediate()
    const early = services.flatMap(({ journal }) => journal.texts)
    written.resolve()
    expect([early, await replies]).toEqual([[], ['from 0', 'from 1', 'from 2']])
    await Promise.all(services.map(({ sync }) => sync(PATIENTLY)))
    const both = ['from 0', 'from 1']
    expect(services.map(({ journal }) => journal.texts)).toEqual([both, both, ['from 2']])
  })

  it('are removed if they are cancelled before they are sent, and affect no others', async () => {
    const { send, journal } = network.open(0)
    const abort = new AbortController()
    const replies = [send('a'), send('b', abort), send('c'), send('d', { timeoutMs: 0 })].map(codeOf)
    abort.abort()
    expect(await Promise.all(replies)).toEqual(['a', 'client/cancelled', 'c', 'client/cancelled'])
    expect(journal.texts).toEqual(['a', 'c'])
  })

  it.each(['vouched', 'signed'])('keep their order if some are cancelled at a busy replica (%s)', async (mode) => {
    const signer = testSigner('client 0')
    const sign = (statement: Uint8Array) => setImmediate().then(() => signer.sign(statement))
    const caller = mode === 'signed' ? { key: { organization: 'org0', signer: { ...signer, sign } } } : {}
    const { send, journal } = network.open(0, undefined, caller)
    const busy = makeBusy()
    const aborts = Array.from({ length: 9 }, () => new AbortController())
    const replies = []
    for (const [i, abort] of aborts.entries()) {
      replies.push(codeOf(send(`${i}`, abort)))
      if (i % 3 === 2) await setImmediate()
    }
    for (const i of [0, 3, 4, 5, 2, 7]) {
      aborts[i]?.abort()
      await setImmediate()
    }
    busy.mockRestore()
    const outcomes = aborts.map(({ signal }, i) => (signal.aborted ? 'client/cancelled' : `${i}`))
    expect(await Promise.all(replies)).toEqual(outcomes)
    expect(journal.texts).toEqual(['1', '6', '8'])
  })

  it('have an unknown outcome if they are cancelled after they were sent', async () => {
    const { send, journal, entered, release } = openSlow()
    const abort = new AbortController()
    const [a, b] = [send('a', abort), send('b')]
    await entered
    abort.abort()
    await expect(a).rejects.toBeInstanceOf(OutcomeUnknownError)
    release()
    expect(await b).toBe('b')
    expect(journal.texts).toEqual(['a', 'b'])
  })

  it('keep their order across callers, and fail alone if their caller is refused', async () => {
    const { send, journal } = network.open(0)
    const stranger = { ...network.identity(7), organization: 'org0' }
    const replies = [send('a', { key: network.identity(0) }), send('b', { key: stranger }), send('c')].map(codeOf)
    expect(await Promise.all(replies)).toEqual(['a', 'identity/unknown-key', 'c'])
    expect(journal.texts).toEqual(['a', 'c'])
  })
})

describe('a slow service', () => {
  it('does not hold up the replica, and reads from the ledger what exceeds its buffer', async () => {
    const slow = openSlow()
    const fast = network.open(0)
    const first = slow.send('first')
    await slow.entered
    const large = Array.from({ length: 32 }, (_, i) => `${i}`.padEnd(COMMAND_BYTES_MAX))
    for (let bytes = 0; bytes <= BUFFERED_BYTES_MAX; bytes += large.length * COMMAND_BYTES_MAX)
      await Promise.all(large.map((text) => fast.send(text)))
    const last = slow.send('last')
    await fast.send('very last')
    expect(await codeOf(slow.sync({ timeoutMs: 50 }))).toMatch(/^(read\/behind|client\/no-quorum)$/)
    const whole = vi.spyOn(network.get(0).ledger, 'whole')
    slow.release()
    expect([await first, await last]).toEqual(['first', 'last'])
    await slow.sync(PATIENTLY)
    expect(slow.journal.rows.join() === fast.journal.rows.join()).toBe(true)
    expect(whole).toHaveBeenCalledWith(fast.journal.last?.height)
    expect(whole).not.toHaveBeenCalledWith(2)
  })

  it('finishes its running `apply` when it is stopped, and fails the other commands', async () => {
    const { send, sync, stop, journal, entered, release } = openSlow()
    const running = send('running')
    await entered
    const sent = send('sent').catch((error) => error)
    await until(() => transactions() === 2, 'the second command is final')
    const others = [send('unsent'), sync(PATIENTLY)].map(codeOf)
    const onStopped = vi.fn()
    const stopping = stop().then(onStopped)
    expect(await sent).toBeInstanceOf(OutcomeUnknownError)
    expect(await Promise.all([...others, codeOf(send('late'))])).toEqual(Array(3).fill('replica/stopping'))
    await setImmediate()
    expect(onStopped).not.toHaveBeenCalled()
    release()
    await stopping
    expect(await running).toBe('running')
    expect([journal.texts, journal.halts]).toEqual([['running'], []])
    await network.open(0, journal).sync(PATIENTLY)
    expect(journal.texts).toEqual(['running', 'sent'])
  })
})

describe('a service halts', () => {
  const boom = new Error('boom')
  it.each([
    ['throws', () => Promise.reject(boom), 'boom'],
    ['returns too few replies', () => [], '0 replies for the 1 commands'],
    ['returns too many replies', () => ['a', 'b'], '2 replies for the 1 commands'],
    ['returns nothing', () => undefined as never, 'no array'],
  ])('alone if `apply` %s', async (_, apply, message) => {
    const { send, sync, journal } = network.open(0, undefined, { apply })
    await expect(send('a')).rejects.toBeInstanceOf(OutcomeUnknownError)
    const [error] = journal.halts
    expect(journal.halts).toMatchObject([{ code: 'replica/halted', message: expect.stringContaining(message) }])
    expect(error?.cause).toBe(message === 'boom' ? boom : undefined)
    await expect(send('b')).rejects.toBe(error)
    await expect(sync()).rejects.toBe(error)
    expect(network.logError.mock.calls).toMatchObject([[{ log: 'orders' }, 'a replicated service halted']])
    expect(await network.open(0).send('c')).toBe('c')
  })

  it.each([1, 2])('if the network lacks the block in `after`, at height %i', async (height) => {
    await network.open(0).send('a')
    const onHalt = vi.fn(() => {
      throw boom
    })
    const { sync, journal } = network.open(0, undefined, { after: { height, hash: '0'.repeat(64) }, onHalt })
    expect(await codeOf(sync(PATIENTLY))).toBe('block/left-behind')
    expect([journal.texts, onHalt.mock.calls.length]).toEqual([[], 1])
  })

  it('if its replica halts', async () => {
    const { send, journal } = network.open(0)
    vi.spyOn(network.get(0).ledger, 'append').mockRejectedValue(new Error('the disk failed'))
    await codeOf(send('a'))
    await until(() => journal.halts.length > 0, 'the halt')
    expect(journal.halts).toMatchObject([{ code: 'replica/halted', message: expect.stringContaining('disk failed') }])
  })
})

it('a service applies a block that no replica had written before a crash only afterwards', async () => {
  const { send, journal } = network.open(0)
  const failed = Promise.withResolvers<void>()
  vi.spyOn(network.get(0).ledger, 'append').mockImplementation(() => failed.promise)
  const sent = codeOf(send('unwritten'))
  await until(() => network.get(0).replica.finalHeight > 0, 'the block is final')
  failed.reject(new Error('power failure'))
  await network.crash(0)
  await sent
  expect(journal.texts).toEqual([])
  await network.embed(0)
  const resumed = network.open(0, Object.assign(journal, { halts: [] }))
  expect(network.get(0).ledger.tip().header.height).toBe(0)
  await resumed.sync(PATIENTLY)
  expect(await resumed.send('later')).toBe('later')
  expect([journal.texts, journal.halts]).toEqual([['unwritten', 'later'], []])
})

it('a service ends without a halt when its node stops', async () => {
  const { send, sync, stop, journal } = network.open(0)
  await send('a')
  makeBusy()
  const queued = codeOf(send('b'))
  await setImmediate()
  await network.stop(0)
  expect(await Promise.all([queued, codeOf(send('c')), codeOf(sync())])).toEqual(Array(3).fill('replica/stopping'))
  await stop()
  expect([journal.halts, network.logError.mock.calls]).toEqual([[], []])
  expect(() => network.open(0)).toThrow(expect.objectContaining({ code: 'replica/stopping' }))
})

it('bad arguments are rejected', async () => {
  const bad = expect.objectContaining({ code: 'client/bad-arguments' })
  const hash = '0'.repeat(64)
  const afters = [5, { height: 1 }, { height: -1, hash }, { height: '1', hash }, { height: 1, hash: 'abc' }]
  const invalid = [{ apply: undefined }, { onHalt: 1 }, { from: 1 }, { key: 'a' }, { client: 1 }]
  for (const options of [...invalid, ...afters.map((after) => ({ after }))])
    expect(() => network.open(0, undefined, options as never)).toThrow(bad)
  const others = [defineLog({ name: 'other' }), defineLog({ name: 'orders', roles: ['nmi'] })]
  for (const log of ['orders', null, defineContract({ name: 'orders' }), ...others])
    expect(() => network.open(0, undefined, {}, log as never)).toThrow(bad)
  const { submit, send, sync } = network.open(0, undefined, { after: null })
  await expect(submit('text' as never)).rejects.toEqual(bad)
  for (const options of [5, null, { timeoutMs: -1 }, { signal: {} }]) {
    await expect(send('a', options as never)).rejects.toEqual(bad)
    await expect(sync(options as never)).rejects.toEqual(bad)
  }
  await expect(send('a', { idempotencyKey: 'k', validUntil: 1 } as never)).rejects.toEqual(bad)
})

it('`submit` resolves to the type of the replies', async () => {
  const { submit } = replicate(network.modules[0] as never, orders, {
    apply: async ({ commands }) => commands.map(({ bytes }) => ({ size: bytes.length })),
  })
  expectTypeOf(submit).returns.toEqualTypeOf<Promise<{ size: number }>>()
  expect(await submit(new Uint8Array(3))).toEqual({ size: 3 })
  const withPromises = () =>
    replicate(network.modules[0] as never, orders, {
      // @ts-expect-error A promise is never a reply.
      apply: ({ commands }) => commands.map(async () => 1),
    })
  expectTypeOf(withPromises).toBeFunction()
})
