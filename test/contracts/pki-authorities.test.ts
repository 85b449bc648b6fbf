import { describe, expect, it } from 'vitest'
import { canonicalBytes } from '../../src/contracts/index.ts'
import { ENTRY_LENGTH, HISTORY_MAX } from '../../src/contracts/pki/instruments/history.ts'
import { standingOf, statusAt } from '../../src/metrology/rules/pki/key-status.ts'
import { suspensionsOf } from '../../src/metrology/rules/pki/suspensions.ts'
import { OPENED, RecallChain } from './pki-recall-chain.ts'
import { key } from './pki-station.ts'
import { testKey } from './pki-support.ts'
import type { Result } from './support.ts'

/** Market surveillance and reserved suspensions in pki 2.3.0. pki-recall-chain.ts produces each refusal. */

const other = testKey('p256', 905)
const names = ({ events }: Result) => events.map(({ name }) => name)
const standing = (chain: RecallChain, number = 1) => standingOf(chain.stored(), number)
const holders = (chain: RecallChain) => suspensionsOf(chain.stored()).map(({ by }) => by)

describe('market surveillance', () => {
  describe.each(Object.entries(OPENED))('that calls %s', (method, args) => {
    function codeOf(from: string, operators: readonly string[], version?: string): string {
      const chain = new RecallChain(version)
      chain.suspend('station')
      for (const operator of operators) expect(chain.life('transfer', 'inmetro', { operator }).code).toBe('')
      return chain.life(method, from, args).code
    }

    it("succeeds on another organization's instrument, but only since 2.3.0", () => {
      expect([codeOf('watch', ['office']), codeOf('watch', [], '2.2.0')]).toEqual(['', 'identity/not-authorized'])
    })

    it('is refused on an instrument that it operates or has operated', () => {
      expect(codeOf('watch', ['watch'])).toBe('pki/own-instrument')
      expect(codeOf('watch', ['watch', 'grid', 'maker'])).toBe('pki/own-instrument')
    })

    it('is not restricted if it is also a notified body', () => {
      expect(codeOf('both', ['both'])).toBe('')
    })
  })

  it('is refused on an instrument that it registered for another operator', () => {
    const chain = new RecallChain()
    chain.register('own', other, { operator: 'grid' }, 'mixed')
    expect(chain.life('setVerification', 'mixed', { instrument: 'own' }).code).toBe('pki/own-instrument')
  })

  it('gains no other method', () => {
    const methods = new RecallChain().runtime.describe().contracts.find(({ name }) => name === 'pki')?.methods ?? []
    const open = methods.filter(({ roles }) => roles !== 'any' && roles.includes('surveillance'))
    expect(open.map(({ name }) => name).sort()).toEqual([
      'enter',
      'inspect',
      'license',
      'renewSeal',
      'resume',
      'revokeLicence',
      'setVerification',
      'suspend',
    ])
  })
})

describe('an ordinary suspension', () => {
  it('has the same receipts and history as in 2.2.0', () => {
    const [before, now] = ['2.2.0', '2.3.0'].map((version) => {
      const chain = new RecallChain(version)
      const results = [chain.suspend('station', {}, 'watch'), chain.suspend('station'), chain.lift('rival')]
      return [[...results, chain.lift('body')].map(({ code, value, events }) => [code, value, events]), chain.stored()]
    })
    expect(now).toEqual(before)
  })
})

describe('a reserved suspension', () => {
  it.each(['watch', 'inmetro'])('is lifted by %s, but by no other authority', (from) => {
    const chain = new RecallChain()
    expect(chain.reserve('watch').events[0]).toMatchObject({ name: 'pki/suspended', data: { reserved: true } })
    for (const it of ['body', 'office']) expect(chain.lift(it).code).toBe('pki/suspension-reserved')
    expect([names(chain.lift(from)), standing(chain)]).toEqual([['pki/resumed'], 'active'])
  })

  it('is recorded beside others, once per organization, and only the last lifting resumes the instrument', () => {
    const chain = new RecallChain()
    chain.suspend('station')
    const codes = ['watch', 'office', 'watch'].map((it) => chain.reserve(it).code)
    expect(codes).toEqual(['', '', 'pki/already-suspended'])
    const own = chain.lift('watch')
    expect(own.events).toMatchObject([{ name: 'pki/suspension-lifted', data: { imposedBy: 'watch' } }])
    expect(own.value.remaining).toEqual([
      { key: null, by: 'body', reserved: false },
      { key: null, by: 'office', reserved: true },
    ])
    expect(chain.lift('rival').events).toMatchObject([{ name: 'pki/suspension-lifted', data: { imposedBy: 'body' } }])
    expect([standing(chain), holders(chain)]).toEqual(['suspended', ['office']])
    const suspendedMs = chain.timeMs
    expect(names(chain.lift('office'))).toEqual(['pki/resumed'])
    expect([statusAt(chain.stored(), 1, suspendedMs), standing(chain)]).toEqual(['suspended', 'active'])
    expect(chain.stored().history.filter(({ event }) => event === 'resumed')).toHaveLength(1)
  })

  it('survives an NMI lifting its own suspension', () => {
    const chain = new RecallChain()
    chain.suspend('station', {}, 'inmetro')
    for (const it of ['watch', 'office']) chain.reserve(it)
    chain.lift('inmetro')
    expect(holders(chain)).toEqual(['watch', 'office'])
    chain.lift('inmetro')
    expect([holders(chain), standing(chain)]).toEqual([[], 'active'])
  })

  it('can be backdated to before a suspension in force', () => {
    const chain = new RecallChain()
    const sinceMs = chain.timeMs - 5_000
    chain.suspend('station')
    chain.reserve('watch', { sinceMs })
    expect([-1, 0].map((ms) => statusAt(chain.stored(), 1, sinceMs + ms))).toEqual(['active', 'suspended'])
  })

  it('of a key stays in force when the instrument is resumed', () => {
    const chain = new RecallChain()
    chain.suspend('station')
    chain.reserve('watch', { key: 1 })
    expect(chain.lift('body').value.remaining).toEqual([{ key: 1, by: 'watch', reserved: true }])
    expect([chain.lift('body', { key: 1 }).code, standing(chain)]).toEqual(['pki/suspension-reserved', 'suspended'])
  })

  it('outlasts a verification, a new seal, a transfer and a new key', () => {
    const chain = new RecallChain()
    chain.reserve('watch')
    expect(chain.rotate('station', key, other).code).toBe('pki/suspended')
    const results = [
      ...[chain.life('setVerification', 'body'), chain.renewSeal('station'), chain.life('transfer', 'maker')],
      ...[chain.retire('station'), chain.addKey('station', other)],
    ]
    expect(results.filter(({ code }) => code !== '')).toEqual([])
    chain.endorseKey('station', 2)
    expect(standing(chain, 2)).toBe('suspended')
  })

  it('can be imposed before the endorsement, unlike an ordinary one', () => {
    const chain = new RecallChain()
    chain.register('new', other)
    expect([chain.suspend('new').code, chain.suspend('new', { reserved: true }).code]).toEqual(['pki/wrong-state', ''])
    chain.endorseKey('new', 1)
    expect(standingOf(chain.stored('new'), 1)).toBe('suspended')
  })
})

describe('lifting', () => {
  it.each([
    ['2.0.0', 'pki/history-full'],
    ['2.2.0', 'pki/history-full'],
    ['2.3.0', ''],
  ])('an ordinary suspension in a full history under %s gives the code "%s"', (version, code) => {
    const chain = new RecallChain(version)
    chain.suspend('station')
    while (chain.renewSeal('station').code === '');
    expect(chain.lift('body').code).toBe(code)
  })

  it('succeeds in a full history, and leaves room for a revocation', () => {
    const chain = new RecallChain()
    chain.suspend('station')
    chain.reserve('watch')
    while (chain.renewSeal('station').code === '');
    expect(chain.reserve('office').code).toBe('pki/history-full')
    expect([chain.lift('body').code, chain.lift('watch').code, standing(chain)]).toEqual(['', '', 'active'])
    expect(chain.withdraw('station', 0).code).toBe('')
  })

  it('succeeds without storing its reason if the history has reached its maximum length', () => {
    const chain = new RecallChain()
    const reason = '\u{1f600}'.repeat(128)
    const from = ['watch', 'office', 'mixed', 'both']
    for (const it of from) chain.reserve(it, { reason })
    const record = chain.stored()
    const entry = { event: 'seal-renewed', key: null, by: '', height: 1, timeMs: 1, sinceMs: 1, reason }
    const filler = { ...entry, by: 'b'.repeat(ENTRY_LENGTH - JSON.stringify(entry).length) }
    const history = [...record.history, ...Array(HISTORY_MAX + 2 - record.history.length).fill(filler)]
    chain.state.apply([{ key: 'pki/instruments/station', value: canonicalBytes({ ...record, history }) }])
    const results = from.map((it) => chain.lift(it, { reason }))
    expect(results.map(({ events }) => events[0]?.data.reason)).toEqual(from.map(() => reason))
    expect([standing(chain), chain.stored().history.at(-1)?.reason]).toEqual(['active', ''])
  })
})
