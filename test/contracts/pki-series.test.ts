import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { Random } from '../../src/base/random.ts'
import { BUILT_IN_CONTRACTS, canonicalBytes, codeHashOf } from '../../src/contracts/index.ts'
import { VERSIONS } from '../../src/contracts/pki/versions.ts'
import { timedRecordStatement } from '../../src/metrology/rules/pki/statements.ts'
import { shortOrLong } from '../support/search.ts'
import { MeterChain, testKey } from './pki-support.ts'
import { genesisOf } from './support.ts'

/** Where the versions of pki keep counters. */

const [one, two] = [testKey('p256', 1), testKey('p256', 2)]

function chainOf(pki: string): MeterChain {
  const chain = new MeterChain(BUILT_IN_CONTRACTS, genesisOf({ contracts: { pki } }))
  chain.enliven('meter', one)
  return chain
}

function switchTo(chain: MeterChain, version: string): void {
  const [code] = BUILT_IN_CONTRACTS.filter((it) => it.name === 'pki' && it.version === version).map((it) =>
    codeHashOf(it, nativeSuite),
  )
  const approved = [{ version, code: code ?? '', from: chain.height, proposal: 0 }]
  chain.state.apply([{ key: 'governance/contracts/pki', value: canonicalBytes(approved) }])
}

const stored = (chain: MeterChain, key: string) => JSON.parse(new TextDecoder().decode(chain.state.get(key)))

const changed = ({ changes }: MeterChain) => changes.map(({ key, value }) => `${value ? '+' : '-'}${key}`)

async function countersOf(chain: MeterChain): Promise<unknown[]> {
  const answer = await chain.ask('pki.instrument', { instrument: 'meter' })
  return (answer as never as { value: { keys: never[] } }).value.keys.map(({ counters }) => counters.record?.counter)
}

const APART = ['+pki/counters/meter/1', '+pki/records/meter']
/** The code of an accepted record, and its changes. */
const ONE_ROW = ['', '+pki/records/meter']
const TIDIED = ['', '-pki/counters/meter/1', '+pki/records/meter']

it('in pki 2.1.0, anchoring a record changes only one state key', async () => {
  const chain = chainOf('2.1.0')
  for (const counter of [1, 9]) {
    expect(chain.own('meter', one, counter).code).toBe('')
    expect(changed(chain)).toEqual(['+pki/records/meter'])
  }
  expect(chain.own('meter', one, 9).code).toBe('pki/counter-replayed')
  expect(chain.own('meter', one, 11).value).toMatchObject({ previous: 9, gap: 1 })
  expect(await countersOf(chain)).toEqual([11])
})

it('once a batch is anchored, pki 2.1.0 also writes the separate counter entry of pki 2.0.0', async () => {
  const chain = chainOf('2.1.0')
  chain.own('meter', one, 1)
  expect(chain.batch(chain.batchOf('meter', 1, 9), one).code).toBe('pki/counter-replayed')
  for (const send of [() => chain.batch(chain.batchOf('meter', 2, 9), one), () => chain.own('meter', one, 10)]) {
    expect([send().code, changed(chain)]).toEqual(['', APART])
  }
  expect(await countersOf(chain)).toEqual([10])
})

it("an old key's counters are kept when the first batch is signed by a new key", async () => {
  const chain = chainOf('2.1.0')
  chain.own('meter', one, 5)
  chain.rotate('meter', one, two)
  expect(chain.batch(chain.batchOf('meter', 1, 3), two).code).toBe('')
  expect(await countersOf(chain)).toEqual([5, 3])
})

it('pki 2.1.0 continues the counters and the record chain that 2.0.0 stored', async () => {
  const chain = chainOf('2.0.0')
  const { entry } = chain.own('meter', one, 5).value
  switchTo(chain, '2.1.0')
  expect(await countersOf(chain)).toEqual([5])
  expect(chain.own('meter', one, 5).code).toBe('pki/counter-replayed')
  const { value, events } = chain.own('meter', one, 6)
  expect([value.previous, events[0]?.data]).toMatchObject([5, { inInstrument: { counter: 2, previous: entry } }])
  expect(changed(chain)).toEqual(APART)
  expect(chain.own('meter', one, 6).code).toBe('pki/counter-replayed')
})

it.each(['2.1.0', '2.2.0'])(
  'pki %s keeps separate counters for an old and a new key whose records arrive alternately',
  async (version) => {
    const chain = chainOf(version)
    chain.own('meter', one, 5)
    const timeMs = chain.timeMs
    chain.rotate('meter', one, two)
    const late = (counter: number) => {
      const signature = one.sign(`etalon pki record 2\nmeter\n${counter}\n${timeMs}\nsynchronized\n42`)
      return chain.own('meter', one, counter, { key: 1, format: 'etalon-2', timeMs, clock: 'synchronized', signature })
    }
    const results = [
      chain.own('meter', two, 1),
      late(5),
      late(6),
      chain.own('meter', two, 1),
      chain.own('meter', two, 2),
      late(6),
    ]
    const replayed = 'pki/counter-replayed'
    expect(results.map(({ code }) => code)).toEqual(['', replayed, '', replayed, '', replayed])
    expect(await countersOf(chain)).toEqual([6, 2])
  },
)

it('pki 2.2.0 writes every counter to two state keys, in the layouts of both 2.0.0 and 2.1.0', () => {
  const chain = chainOf('2.2.0')
  const sends = [
    [1, () => chain.own('meter', one, 1)],
    [9, () => chain.batch(chain.batchOf('meter', 2, 9), one)],
    [10, () => chain.own('meter', one, 10)],
  ] as const
  for (const [counter, send] of sends) {
    expect([send().code, changed(chain)]).toEqual(['', APART])
    expect(stored(chain, 'pki/counters/meter/1')).toMatchObject({ record: { counter } })
    expect(stored(chain, 'pki/records/meter')).toMatchObject({ key: 1, counters: { record: { counter } } })
  }
})

it.each(['2.0.0', '2.1.0'])(
  'counters carry over when the network switches from pki %s to 2.2.0 and back',
  async (version) => {
    const chain = chainOf(version)
    chain.own('meter', one, 5)
    switchTo(chain, '2.2.0')
    expect(chain.own('meter', one, 5).code).toBe('pki/counter-replayed')
    chain.rotate('meter', one, two)
    expect(chain.own('meter', two, 3).events[0]?.data).toMatchObject({ inInstrument: { counter: 2 } })
    expect([1, 2].map((key) => stored(chain, `pki/counters/meter/${key}`).record.counter)).toEqual([5, 3])
    switchTo(chain, version)
    expect([3, 4].map((counter) => chain.own('meter', two, counter).code)).toEqual(['pki/counter-replayed', ''])
    switchTo(chain, '2.2.0')
    expect(await countersOf(chain)).toEqual([5, 4])
  },
)

describe('pki 2.5.0', () => {
  it('writes one row for a reading, and both for a batch, whose callers read the second', () => {
    const chain = chainOf('2.5.0')
    const reading = (counter: number) => [chain.own('meter', one, counter).code, ...changed(chain)]
    expect([reading(1), reading(2)]).toEqual([ONE_ROW, ONE_ROW])
    expect([chain.batch(chain.batchOf('meter', 3, 9), one).code, changed(chain)]).toEqual(['', APART])
    expect(stored(chain, 'pki/counters/meter/1')).toMatchObject({ record: { counter: 9 } })
    expect([reading(10), reading(11)]).toEqual([TIDIED, ONE_ROW])
  })

  it.each(['2.0.0', '2.2.0', '2.4.0'])('deletes the second row of pki %s, which would go stale', (version) => {
    const chain = chainOf(version)
    chain.own('meter', one, 5)
    switchTo(chain, '2.5.0')
    expect(chain.own('meter', one, 5).code).toBe('pki/counter-replayed')
    const results = [6, 7].map((counter) => [chain.own('meter', one, counter).code, ...changed(chain)])
    expect(results).toEqual([TIDIED, ONE_ROW])
  })

  it('returns the receipts of pki 2.4.0', () => {
    const [before, now] = ['2.4.0', '2.5.0'].map((version) => {
      const chain = chainOf(version)
      const readings = [1, 2, 5, 5].map((counter) => chain.own('meter', one, counter))
      const ids = new RegExp(readings.map(({ receipt }) => receipt.transaction).join('|'), 'g')
      return JSON.stringify(readings.map(({ code, value, events }) => [code, value, events])).replaceAll(ids, 'id')
    })
    expect(now).toBe(before)
  })
})

it.each(shortOrLong([1, 2, 3], [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12]))(
  'no vote between pki 2.1.0 and the newest version lets a replay pass or breaks the chain: seed %i',
  async (seed) => {
    const random = new Random(seed)
    const votable = VERSIONS.map(({ version }) => version).filter((version) => version !== '2.0.0')
    let version = random.pick(['2.0.0', ...votable])
    const chain = chainOf(version)
    const timeMs = chain.timeMs
    chain.rotate('meter', one, two)
    const model = { counters: [undefined, undefined], length: 0, last: null }
    for (let step = 0; step < 60; step++) {
      if (random.chance(0.25)) {
        version = random.chance(0.5) ? '2.5.0' : random.pick(votable)
        switchTo(chain, version)
      }
      // The first key can only sign for the time before its rotation, which a batch cannot do.
      const index = random.below(2)
      const last = model.counters[index] ?? 0
      const counter = Math.max(1, last + random.pick([-1, 0, 1, 1, 1, 3]))
      const isBatch = index === 1 && random.chance(0.25)
      const signature = one.sign(timedRecordStatement('meter', counter, timeMs, 'synchronized', '42'))
      const late = { key: 1, format: 'etalon-2', timeMs, clock: 'synchronized', signature }
      const { code, events, receipt } = isBatch
        ? chain.batch(chain.batchOf('meter', counter, counter), two)
        : chain.own('meter', two, counter, index === 0 ? late : {})
      expect(code).toBe(counter > last ? '' : 'pki/counter-replayed')
      if (code !== '') continue
      expect(events[0].data.inInstrument).toEqual({ counter: model.length + 1, previous: model.last })
      model.counters[index] = counter
      Object.assign(model, { length: model.length + 1, last: receipt.transaction })
      expect(await countersOf(chain)).toEqual(model.counters)
      if (version === '2.5.0' && !isBatch) expect(chain.state.get(`pki/counters/meter/${index + 1}`)).toBeUndefined()
    }
  },
)
