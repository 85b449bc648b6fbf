import { setImmediate } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { LAST_ADDRESSES_MS_MAX, Names } from '../../src/net/names.ts'

const HOUR_MS = 3_600_000

/** Lookups of a name without a record never end. */
function setup(records: Map<string, readonly string[]>) {
  const asked: string[] = []
  const time = { ms: 0 }
  const lookUp = (name: string): Promise<readonly string[]> => {
    asked.push(name)
    const addresses = records.get(name)
    return addresses === undefined ? new Promise(() => {}) : Promise.resolve(addresses)
  }
  return { names: new Names(lookUp, () => time.ms), asked, time }
}

it('the name resolver does not repeat a DNS lookup that hangs, and does not make later callers wait for it', async () => {
  const { names, asked, time } = setup(new Map([['live', ['192.0.2.1']]]))
  void names.find('silent', HOUR_MS)
  expect(await names.find('live', HOUR_MS)).toEqual(['192.0.2.1'])
  time.ms = HOUR_MS
  expect(await names.find('silent', HOUR_MS)).toEqual([])
  expect(await names.hasAddresses('silent')).toBe(false)
  expect(asked).toEqual(['silent', 'live'])
})

it('the name resolver follows DNS changes, and keeps the last addresses for a while if lookups fail or hang', async () => {
  const records = new Map([['a', ['192.0.2.1']]])
  const { names, time } = setup(records)
  const later = (): Promise<readonly string[]> => {
    time.ms += HOUR_MS
    return names.find('a', HOUR_MS)
  }
  expect(await later()).toEqual(['192.0.2.1'])
  records.set('a', ['192.0.2.2'])
  expect(await later()).toEqual(['192.0.2.2'])
  records.set('a', [])
  expect(await later()).toEqual(['192.0.2.2'])
  expect(await names.current('a')).toEqual([])
  records.clear()
  expect(await later()).toEqual(['192.0.2.2'])
  time.ms += LAST_ADDRESSES_MS_MAX
  expect(await later()).toEqual([])
})

it('the name resolver notices when a name that failed to resolve starts resolving again', async () => {
  const records = new Map<string, readonly string[]>([['a', []]])
  const { names, time } = setup(records)
  expect(await names.hasAddresses('a')).toBe(false)
  records.set('a', ['192.0.2.1'])
  time.ms += HOUR_MS
  expect(await names.hasAddresses('a')).toBe(false)
  await setImmediate()
  expect(await names.hasAddresses('a')).toBe(true)
})

it('the name resolver gives a socket the addresses for its IP version, or an error that includes the host name', async () => {
  const { names } = setup(
    new Map([
      ['both', ['2001:db8::1', '192.0.2.1']],
      ['old', ['192.0.2.1']],
    ]),
  )
  const { lookup } = names.socketOptions()
  const answer = (name: string, options: object): Promise<unknown> =>
    new Promise((resolve) => lookup(name, options, (error, found) => resolve(error?.message ?? found)))
  expect(await answer('both', { all: true })).toEqual([
    { address: '2001:db8::1', family: 6 },
    { address: '192.0.2.1', family: 4 },
  ])
  expect(await answer('both', { family: 4 })).toBe('192.0.2.1')
  expect(await answer('old', { family: 6 })).toBe('the name old does not resolve')
})
