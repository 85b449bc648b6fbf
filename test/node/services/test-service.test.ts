import { randomBytes } from 'node:crypto'
import { json } from 'node:stream/consumers'
import { setImmediate } from 'node:timers/promises'
import { afterEach, describe, expect, expectTypeOf, it, vi } from 'vitest'
import { defineLog } from '../../../src/contracts/index.ts'
import { type LogBlock, type LogCommand, type ReplicateOptions, TestService } from '../../../src/index.ts'

const plain = defineLog({ name: 'notes' })
const notes = defineLog({ name: 'notes', version: '1.1.0', checkpointEvery: 100 })

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text)
const text = (value: Uint8Array): string => new TextDecoder().decode(value)
const parse = (parts: AsyncIterable<Uint8Array>) => json(parts) as Promise<[Store['values'], Store['changes']]>

/** A correct service with two tables. `KEY=VALUE` sets a key, and `KEY` deletes it. The reply counts its changes. */
class Store {
  values: Record<string, string> = {}
  changes: Record<string, number> = {}

  apply({ commands }: LogBlock): string[] | Promise<string[]> {
    return commands.map((command) => this.execute(text(command.bytes)))
  }

  execute(command: string): string {
    const [key = '', value] = command.split('=')
    if (value === undefined) delete this.values[key]
    else this.values[key] = value
    this.changes[key] = (this.changes[key] ?? 0) + 1
    return `change ${this.changes[key]}`
  }

  save(): Uint8Array {
    return bytes(JSON.stringify([this.values, this.changes]))
  }

  async load(parts: AsyncIterable<Uint8Array>): Promise<void> {
    ;[this.values, this.changes] = await parse(parts)
  }

  query(request: Uint8Array): Uint8Array {
    return bytes(this.values[text(request)] ?? '')
  }
}

/** Tests a store with some methods replaced. */
const storeWith = (changes: Partial<ReplicateOptions<unknown>> & ThisType<Store> & { execute?: Store['execute'] }) =>
  new TestService(notes, () => Object.assign(new Store(), changes))
/** Tests a service without a state. */
const replying = (reply: (command: LogCommand, block: LogBlock) => unknown, log = plain) =>
  new TestService(log, () => ({ apply: (block) => block.commands.map((command) => reply(command, block)) }))

const failure = (code: string, message: RegExp = /./) => ({ code, message: expect.stringMatching(message) })
const diverged = (message: RegExp) => failure('checkpoint/diverged', message)

afterEach(() => vi.useRealTimers())

describe('a correct service', () => {
  it('gives its replies and answers, in the order of the calls', async () => {
    const service = new TestService(notes, () => new Store())
    const calls = [service.submit(bytes('a=ä')), service.query(bytes('a')), service.submit(bytes('a'))] as const
    expectTypeOf(calls[0]).toEqualTypeOf<Promise<string>>()
    expect(await Promise.all(calls)).toEqual(['change 1', bytes('ä'), 'change 2'])
    expect(await service.submitBlock([bytes('a=1'), bytes('b=2')])).toEqual(['change 3', 'change 1'])
  })

  it('sees the callers, and shared transactions', async () => {
    const service = replying(({ bytes: _, ...sender }) => sender)
    const callers = [
      undefined,
      'maker',
      'maker',
      { organization: 'maker', kind: 'operator' },
      { organization: 'utility', member: 'alice' },
      { organization: 'utility', client: 'alice' },
    ] as const
    const senders = (await service.submitBlock(callers.map((caller) => ({ bytes: bytes(''), caller })))) as LogCommand[]
    expect(senders.map(({ organization, member, mode }) => `${organization} ${member} ${mode}`)).toEqual([
      'nmi admin signed',
      'maker admin signed',
      'maker admin signed',
      'maker operator signed',
      'utility alice signed',
      'utility alice vouched',
    ])
    const ids = senders.map(({ transaction }) => transaction)
    expect(ids.map((id) => ids.indexOf(id))).toEqual([0, 1, 1, 3, 4, 5])
    expect(ids).not.toContain(((await service.submit(bytes(''))) as LogCommand).transaction)
  })

  it('sees the time, and may change or keep the bytes of a command', async () => {
    const service = replying((command, { height, timeMs }) => [height, timeMs, text(command.bytes.reverse())])
    const [command, start] = [bytes('ab'), service.timeMs]
    const first = service.submit(command)
    command.fill(0x63)
    service.advance(1_000)
    expect([await first, await service.submit(command)]).toEqual([
      [1, start, 'ba'],
      [2, start + 1_000, 'cc'],
    ])
    expect(() => service.advance(-1)).toThrow('not negative')
  })

  it('switches versions, and is saved only under those with checkpoints', async () => {
    const saved = new Set<string>()
    const factory = (): ReplicateOptions<string> => ({
      apply: ({ version }) => [version],
      save: ({ height, version }) => {
        saved.add(`${height} ${version}`)
        return []
      },
      load: () => undefined,
      query: (_, { version, organization, member }) => bytes(`${version} ${organization} ${member}`),
    })
    expect(await new TestService([plain, notes], factory).submit(bytes(''))).toBe('1.1.0')
    saved.clear()
    const service = new TestService([plain, notes], factory, { version: '1.0.0' })
    expect(await service.submit(bytes(''))).toBe('1.0.0')
    await service.switchVersion('1.1.0')
    expect(text(await service.query(bytes(''), { organization: 'maker', member: 'bob' }))).toBe('1.1.0 maker bob')
    expect(await service.submit(bytes(''))).toBe('1.1.0')
    await service.switchVersion('1.0.0')
    expect(await service.submit(bytes(''))).toBe('1.0.0')
    expect([...saved]).toEqual(['2 1.1.0', '3 1.1.0'])
    await expect(service.switchVersion('2.0.0')).rejects.toMatchObject(failure('client/bad-arguments', /2\.0\.0/))
  })

  it('may read the clock and random numbers without using them, and reuse a buffer in `save`', async () => {
    const service = storeWith({
      async apply(block) {
        // A forced number that came again after each `await` would make this loop endless.
        while (Math.random() === 0 || Date.now() === 0) await setImmediate()
        return Store.prototype.apply.call(this, block)
      },
      async *save() {
        const buffer = new Uint8Array(1)
        for (const byte of Store.prototype.save.call(this)) yield buffer.fill(byte)
      },
    })
    for (const count of [1, 2, 3]) expect(await service.submit(bytes('a=1'))).toBe(`change ${count}`)
  })

  it('leaves the clock of other code alone, even while `apply` waits', async () => {
    const real = [Date, Date.now, Math.random]
    const [waiting, resume] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    const reply = storeWith({
      async apply() {
        waiting.resolve()
        await resume.promise
        return [null]
      },
    }).submit(bytes(''))
    await waiting.promise
    expect([Date, Date.now, Math.random]).toEqual(real)
    resume.resolve()
    await reply
    expect([Date, Date.now, Math.random]).toEqual(real)
  })

  it.each([Symbol.dispose, Symbol.asyncDispose])('has each instance disposed of once, through %s', async (method) => {
    let open = 0
    const service = new TestService(notes, async () => {
      open += 1
      return Object.assign(new Store(), { [method]: () => (open -= 1) })
    })
    for (let count = 0; count < 5; count++) await service.submit(bytes('a=1'))
    expect(open).toBe(3)
    await service[Symbol.asyncDispose]()
    await service.stop()
    expect(open).toBe(0)
    await expect(service.submit(bytes(''))).rejects.toMatchObject(failure('replica/stopping'))
  })
})

describe('a service that is not deterministic', () => {
  const START = Date.UTC(2026, 0, 1)
  const SOURCES: [string, () => unknown, RegExp][] = [
    ['Math.random()', () => Math.random(), /random numbers/],
    ['a rare random event', () => Math.random() < 1e-9, /random numbers/],
    ['Date.now()', () => Date.now(), /clock/],
    ['seconds', () => Math.floor(Date.now() / 1_000), /clock/],
    ['the day', () => new Date().toISOString().slice(0, 10), /clock/],
    ['the weekday', () => new Date().getUTCDay(), /clock/],
    ['a deadline', () => Date.now() > START, /clock/],
    ['the time zone', () => new Date(START).getHours(), /time zone/],
    ['the locale', () => (1234.5).toLocaleString(), /locale/],
    ['random bytes', () => randomBytes(16), /something outside/],
  ]

  it.each(SOURCES)('fails at the first reply with %s, while the real clock stands still', async (_, read, cause) => {
    vi.useFakeTimers({ toFake: ['Date'] })
    const service = replying(({ bytes }) => (bytes.length === 0 ? null : read()))
    const message = `^.*command 2 \\('go' from admin of nmi\\) of block 1 .*\nLikely cause: .*${cause.source}`
    await expect(service.submitBlock([bytes(''), bytes('go')])).rejects.toMatchObject(diverged(new RegExp(message)))
  })

  it.each(SOURCES)('fails at the first saved state with %s after an `await`', async (_, read, cause) => {
    const service = storeWith({
      async apply() {
        await setImmediate()
        this.values.at = String(read())
        return ['ok']
      },
    })
    const message = `bytes saved after block 1 .*'go'.* from byte \\d+\nLikely cause: .*${cause.source}`
    await expect(service.submit(bytes('go'))).rejects.toMatchObject(diverged(new RegExp(message)))
  })

  it('fails for a clock that the factory has captured, or that only `save` reads', async () => {
    const day = (now: () => number): number => Math.floor(now() / 86_400_000)
    const captured = new TestService(plain, (now = Date.now) => ({ apply: () => [day(now)] }))
    await expect(captured.submit(bytes(''))).rejects.toMatchObject(diverged(/Likely cause: .*clock/))
    const stamped = storeWith({
      *save() {
        yield bytes(`${day(Date.now)}`)
      },
    })
    await expect(stamped.submit(bytes(''))).rejects.toMatchObject(diverged(/Likely cause: .*clock/))
  })

  it('fails for the time between two blocks, in a log without checkpoints', async () => {
    const service = new TestService(plain, () => {
      let first: number | undefined
      return {
        apply() {
          first ??= Date.now()
          return [Date.now() - first > 3_600_000]
        },
      }
    })
    await service.submit(bytes(''))
    await expect(service.submit(bytes(''))).rejects.toMatchObject(diverged(/block 2 .*\nLikely cause: .*clock/))
  })

  it('fails for a variable that its instances share, and keeps failing', async () => {
    let count = 0
    const service = replying(() => (count += 1))
    const error = await service.submit(bytes('')).catch((error: unknown) => error)
    expect(error).toMatchObject(diverged(/differ: 1 and 2\nLikely cause: .*instances share/))
    await expect(service.query(bytes(''))).rejects.toBe(error)
  })
})

describe('a faulty checkpoint', () => {
  async function forgetful(this: Store, parts: AsyncIterable<Uint8Array>): Promise<void> {
    ;[this.values] = await parse(parts)
  }

  it.each([notes, plain])('is found if `load` forgets a table, under version $version', async (log) => {
    const service = new TestService(log, () => Object.assign(new Store(), { load: forgetful }))
    const message = /block 1 .*'a=1'.*"a":1.* from byte 12\nLikely cause: `load` does not restore/
    await expect(service.submit(bytes('a=1'))).rejects.toMatchObject(diverged(message))
  })

  it('is found at the next reply if `save` forgets the table too', async () => {
    const service = storeWith({
      save() {
        return bytes(JSON.stringify([this.values]))
      },
      load: forgetful,
    })
    await service.submit(bytes('a=1'))
    const message = /block 2 .*'change 2' and 'change 1'\nLikely cause: state that `save` leaves out/
    await expect(service.submit(bytes('a=2'))).rejects.toMatchObject(diverged(message))
  })

  it('is found if `load` keeps old rows', async () => {
    const service = storeWith({
      async load(parts) {
        const [values, changes] = await parse(parts)
        Object.assign(this.values, values)
        this.changes = changes
      },
    })
    await service.submit(bytes('a=1'))
    await expect(service.submit(bytes('a'))).rejects.toMatchObject(diverged(/Likely cause: `load` adds to the old/))
  })

  it('is found if `load` expects a single part', async () => {
    const service = storeWith({
      async load(parts) {
        for await (const part of parts) [this.values, this.changes] = JSON.parse(text(part))
      },
    })
    await expect(service.submit(bytes('a=1'))).rejects.toMatchObject(failure('replica/halted', /`load` failed.*parts/))
  })
})

describe('the rules of a node', () => {
  const cause = new Error('broken')
  const thrower = (): never => {
    throw cause
  }

  it.each<[RegExp, object]>([
    [/returned 0 replies for the 1 commands of block 1/, { apply: () => [] }],
    [/no array of replies/, { apply: () => undefined }],
    [/a promise as a reply/, { apply: () => [Promise.reject(cause)] }],
    [/`save` failed at block 1: it must return a `Uint8Array`/, { save: () => 'text' }],
    [/`save` failed at block 1: each part must be/, { save: () => ['text'] }],
  ])('halt a service: %s', async (message, changes) => {
    await expect(storeWith(changes).submit(bytes(''))).rejects.toMatchObject(failure('replica/halted', message))
  })

  it.each(['apply', 'save', 'load'])('report what `%s` threw, and for which command', async (name) => {
    const expected = {
      ...failure('replica/halted', new RegExp(`\`${name}\` failed at block 1.*broken\n.*'go'`)),
      cause,
    }
    await expect(storeWith({ [name]: thrower }).submit(bytes('go'))).rejects.toMatchObject(expected)
  })

  it('refuse commands and queries, which then reach no service', async () => {
    const organizations = [
      { id: 'shop', roles: ['utility'] },
      { id: 'guest', roles: ['owner'] },
      { id: 'nmi', roles: ['nmi'] },
    ] as const
    const guarded = defineLog({ name: 'notes', version: '1.2.0', roles: ['utility'] })
    const service = new TestService([plain, guarded], () => new Store(), { organizations })
    for (const call of ['submit', 'query'] as const) {
      await expect(service[call](new Uint8Array(32_769))).rejects.toMatchObject(failure('transaction/too-large'))
      await expect(service[call]('a' as never)).rejects.toMatchObject(failure('client/bad-arguments'))
      await expect(service[call](bytes('a'), 'guest')).rejects.toMatchObject(failure('identity/not-authorized'))
      await expect(service[call](bytes('a'), 'nobody')).rejects.toMatchObject(failure('identity/unknown-key'))
    }
    const vouched = { organization: 'shop', client: 'app' }
    await expect(service.query(bytes('a'), vouched)).rejects.toMatchObject(failure('client/no-identity'))
    await expect(service.submitBlock([])).rejects.toMatchObject(failure('client/bad-arguments'))
    const mixed = service.submitBlock([bytes('a'), { bytes: bytes('a'), caller: 'guest' }])
    await expect(mixed).rejects.toMatchObject(failure('identity/not-authorized'))
    const largest = new Uint8Array(32_768)
    expect(await service.submitBlock([largest, largest, bytes('a')])).toEqual(['change 1', 'change 2', 'change 1'])
    await service.switchVersion('1.0.0')
    expect(await service.submit(bytes('a'), 'guest')).toBe('change 2')
  })

  it('refuse a log or a service that is not valid', async () => {
    const store = new Store()
    const apply = (): null[] => [null]
    for (const log of ['notes', [], [plain, defineLog({ name: 'other' })]])
      expect(() => new TestService(log as never, () => store)).toThrow('`log`')
    expect(() => new TestService(notes, store as never)).toThrow('`factory`')
    const factories: [() => ReplicateOptions<unknown>, RegExp][] = [
      [() => ({ apply }), /`save` is required/],
      [() => ({ apply, laod: apply }), /laod/],
      [() => store, /same service twice/],
      [() => Object.assign(new Store(), { after: { height: 1, hash: '' } }), /has `after`/],
    ]
    for (const [factory, message] of factories)
      await expect(new TestService(notes, factory).submit(bytes(''))).rejects.toThrow(message)
  })

  it.each<[string, object]>([
    ['reply/query-failed', { query: thrower }],
    ['reply/unusable', { query: () => 'text' }],
    ['reply/unusable', { query: () => new Uint8Array(2 ** 20 + 1) }],
    ['reply/no-service', { query: undefined }],
  ])('fail only the query with %s', async (code, changes) => {
    const service = storeWith(changes)
    await expect(service.query(bytes(''))).rejects.toMatchObject({ code })
    expect(await service.submit(bytes('a=1'))).toBe('change 1')
  })
})

describe('a faulty query', () => {
  it('is found if its answer depends on the clock', async () => {
    const service = storeWith({ query: async () => bytes(new Date().toISOString().slice(0, 10)) })
    const message = /answers to the query 'day' after block 0 .*\nLikely cause: .*clock/
    await expect(service.query(bytes('day'))).rejects.toMatchObject(diverged(message))
  })

  it.each([true, false])('is found if it changes the state, and its answer shows that: %s', async (shows) => {
    const service = storeWith({
      query() {
        const reply = this.execute('read=1')
        return bytes(shows ? reply : '')
      },
    })
    if (!shows) await service.submit(bytes('a=1'))
    await expect(service.query(bytes(''))).rejects.toMatchObject(diverged(/Likely cause: `query` changes the state/))
  })
})
